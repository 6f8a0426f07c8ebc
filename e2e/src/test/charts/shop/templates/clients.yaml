apiVersion: v1
kind: Pod
metadata:
  name: clients
spec:
  restartPolicy: Never
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: clients
      image: {{ .Values.global.image }}
      args:
        - dev.quorate.e2e.migrate.ClientsContainer
        - {{ ternary "zookeeper:2181" .Values.externalZookeeper .Values.zookeeper.enabled }}
        - zookeeper-0.zookeeper-headless:2181
        - "0"
      resources: {requests: {cpu: 100m}}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
