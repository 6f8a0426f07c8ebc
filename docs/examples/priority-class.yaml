# For the members and the operator. Pods of a higher priority can preempt all members at once, because the scheduler
# does not guarantee a PodDisruptionBudget. Keep the value above that of your applications.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: quorate
value: 1000000
description: The members and the operator of Quorate.
