# Applied over the same spec without podTemplate, this restarts no member.
apiVersion: quorate.dev/v1alpha1
kind: Ensemble
metadata: {name: zk}
spec:
  replicas: 3
  image: quorate/ensemble:0.11.0
  storage: {size: 1Gi, claimPolicy: Retain}
  podTemplate: {}
