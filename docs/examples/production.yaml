# An Ensemble for production, and the login of one application. Edit the lines marked CHANGE.
# docs/handbook/kubernetes/production-checklist.md creates what it needs: the operator, the PriorityClass and two Secrets.
apiVersion: quorate.dev/v1alpha1
kind: Ensemble
metadata:
  name: zk
  namespace: quorate-system
spec:
  # Three members tolerate one failure. Five tolerate a failure during maintenance, and need five nodes.
  replicas: 3

  # Enough for about 700 MiB of znodes. Keep the memory request equal to its limit, and set no CPU limit.
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}

  storage:
    className: fast # CHANGE: a class with WaitForFirstConsumer and allowVolumeExpansion, whose volumes honor fsync
    size: 20Gi
    # Keeps the PVCs when the Ensemble is deleted.
    claimPolicy: Retain
    # With a CSI driver and Kubernetes 1.32 or newer, this keeps a second Pod off a member's volume.
    # accessMode: ReadWriteOncePod

  podTemplate:
    # Omit the next line if you may not create priority-class.yaml.
    priorityClassName: quorate
    # For a private registry. Backup Jobs use it too.
    # imagePullSecrets: [{name: registry}]
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          # Each member needs a node of its own, and prefers the zone with the fewest members.
          - topologyKey: kubernetes.io/hostname
            labelSelector: {matchLabels: {quorate.dev/ensemble: zk}} # CHANGE: this Ensemble's name

  # The operator replaces a member whose node or volume has been lost for 30 minutes. Omit this to decide yourself.
  heal:
    replaceAfterSeconds: 1800

  # Encrypts all connections. The operator runs the CA, and renews the certificate.
  tls: {}

  # Only the superuser and the tenants can log in.
  auth:
    superUserSecret: zk-keys
    required: true
  tenants:
    namespaces: [shop] # CHANGE: your applications' namespaces

  # Admits the tenants' namespaces to the client port, and Prometheus to the admin port.
  networkPolicy:
    admin:
      - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}} # CHANGE: Prometheus' namespace

  # Takes, encrypts and verifies a backup every six hours, and keeps those of a week.
  backup:
    schedule: "0 */6 * * *" # CHANGE: the minute, so that your Ensembles do not all start at once. In UTC
    keep: 28
    maxAgeHours: 13 # an alert fires if the last good backup is older
    destination:
      encryptionSecretName: zk-keys
      s3:
        bucket: backups # CHANGE
        region: eu-central-1 # CHANGE
        prefix: zk # CHANGE: a folder for this Ensemble alone
        credentialsSecretName: s3
        # For another server than Amazon's:
        # endpoint: https://s3.example.com
        # pathStyle: true
---
# Gives the application a subtree of its own. The Secret app-tenant gets its connect string, user name, password and CA.
apiVersion: quorate.dev/v1alpha1
kind: EnsembleTenant
metadata:
  name: app
  namespace: shop # CHANGE: your application's namespace
spec:
  ensemble: quorate-system/zk # CHANGE: the Ensemble's namespace and name
