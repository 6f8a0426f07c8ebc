# Every value is described in values.schema.json and in docs/reference/chart-values.md.
replicaCount: 2
image:
  repository: quorate/operator
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
serverImage:
  repository: ""
  tag: ""
  digest: ""
toolsImage:
  repository: ""
  tag: ""
  digest: ""
imagePullSecrets: []
nameOverride: ""
fullnameOverride: ""
watch:
  allNamespaces: false
  namespaces: []
ensemble:
  create: false
  name: zk
  namespace: ""
  spec: {}
crds:
  install: true
  admissionPolicies: true
rbac:
  create: true
  readNodes: true
  aggregateRoles: true
restrictions:
  forbiddenFields: []
  backupDestinations: []
serviceAccount:
  create: true
  name: ""
  annotations: {}
lease:
  durationSeconds: 15
  renewDeadlineSeconds: 10
poll:
  busyMs: 200
  settledMs: 5000
logLevel: INFO
logFormat: text
resources:
  requests:
    cpu: 50m
    memory: 256Mi
  limits:
    memory: 512Mi
podDisruptionBudget:
  enabled: true
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  seccompProfile:
    type: RuntimeDefault
commonLabels: {}
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""
extraEnv: []
networkPolicy:
  enabled: false
  apiServerPorts: [443, 6443]
  metricsFrom: []
metrics:
  alertLabels: []
  podMonitor:
    enabled: false
    labels: {}
    interval: 30s
  serviceMonitor:
    enabled: false
    labels: {}
    interval: 30s
  memberPodMonitor:
    enabled: false
    labels: {}
    interval: 30s
  memberServiceMonitor:
    enabled: false
    labels: {}
    interval: 30s
  prometheusRule:
    enabled: false
    labels: {}
    docsUrl: ""
    alerts: {}
  dashboard:
    enabled: false
    labels:
      grafana_dashboard: "1"
