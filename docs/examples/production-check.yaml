# Checks production.yaml with a client and a backup. Edit the lines marked CHANGE.
# The client connects as your application will: from its namespace, with TLS, and with the login in app-tenant.
apiVersion: batch/v1
kind: Job
metadata:
  name: zk-check
  namespace: shop # CHANGE: your application's namespace
spec:
  template:
    spec:
      restartPolicy: Never
      # imagePullSecrets: [{name: registry}]
      containers:
        - name: client
          image: REGISTRY/tools:0.11.0 # CHANGE: your registry
          args: [stat, /, --cacert, /etc/zk/ca.crt]
          env:
            - name: QUORATE_SERVER
              valueFrom: {secretKeyRef: {name: app-tenant, key: connection-string}}
            - name: QUORATE_SASL_USER
              valueFrom: {secretKeyRef: {name: app-tenant, key: username}}
            - name: QUORATE_PASSWORD
              valueFrom: {secretKeyRef: {name: app-tenant, key: password}}
          volumeMounts: [{name: zk, mountPath: /etc/zk}]
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
      volumes: [{name: zk, secret: {secretName: app-tenant}}]
---
apiVersion: quorate.dev/v1alpha1
kind: EnsembleBackup
metadata:
  name: zk-check
  namespace: quorate-system
spec:
  ensemble: zk
