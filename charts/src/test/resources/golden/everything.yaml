---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "ClusterRole"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
  name: "quorate-system-quorate-quorate-operator-edit"
rules:
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensemblebackups"
  - "ensembles"
  - "ensembles/scale"
  - "ensembletenants"
  verbs:
  - "create"
  - "update"
  - "patch"
  - "delete"
  - "deletecollection"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "ClusterRole"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-system-quorate-quorate-operator-nodes"
rules:
- apiGroups:
  - ""
  resources:
  - "nodes"
  verbs:
  - "get"
- apiGroups:
  - ""
  resources:
  - "persistentvolumes"
  verbs:
  - "get"
- apiGroups:
  - "storage.k8s.io"
  resources:
  - "csidrivers"
  verbs:
  - "get"
- apiGroups:
  - "storage.k8s.io"
  resources:
  - "volumeattachments"
  verbs:
  - "list"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "ClusterRole"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
    servicebinding.io/controller: "true"
  name: "quorate-system-quorate-quorate-operator-service-bindings"
rules:
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensembles"
  - "ensembletenants"
  verbs:
  - "get"
  - "list"
  - "watch"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "ClusterRole"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
  name: "quorate-system-quorate-quorate-operator-view"
rules:
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensemblebackups"
  - "ensemblebackups/status"
  - "ensemblerollouts"
  - "ensemblerollouts/status"
  - "ensembles"
  - "ensembles/status"
  - "ensembles/scale"
  - "ensembletenants"
  - "ensembletenants/status"
  verbs:
  - "get"
  - "list"
  - "watch"
- apiGroups:
  - "coordination.k8s.io"
  resources:
  - "leases"
  resourceNames:
  - "quorate-quorate-operator"
  verbs:
  - "get"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "ClusterRoleBinding"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-system-quorate-quorate-operator-nodes"
roleRef:
  apiGroup: "rbac.authorization.k8s.io"
  kind: "ClusterRole"
  name: "quorate-system-quorate-quorate-operator-nodes"
subjects:
- kind: "ServiceAccount"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
---
apiVersion: "v1"
kind: "ConfigMap"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    grafana_dashboard: "1"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator-dashboard"
  namespace: "quorate-system"
data:
  quorate.json: |-
    (files/dashboard.json)
---
apiVersion: "apps/v1"
kind: "Deployment"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: "quorate-operator"
      app.kubernetes.io/instance: "quorate"
      app.kubernetes.io/component: "operator"
  template:
    metadata:
      labels:
        app.kubernetes.io/component: "operator"
        app.kubernetes.io/instance: "quorate"
        app.kubernetes.io/managed-by: "Helm"
        app.kubernetes.io/name: "quorate-operator"
        app.kubernetes.io/part-of: "quorate"
        app.kubernetes.io/version: "0.11.0"
        helm.sh/chart: "quorate-operator-0.11.0"
        team: "a"
      annotations:
        note: "b"
    spec:
      serviceAccountName: "quorate-quorate-operator"
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 10
      imagePullSecrets:
      - name: "pull"
      priorityClassName: "high"
      securityContext:
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: "RuntimeDefault"
      containers:
      - name: "operator"
        image: "quorate/operator@sha256:0000000000000000000000000000000000000000000000000000000000000000"
        imagePullPolicy: "Never"
        env:
        - name: "QUORATE_NAMESPACES"
          value: "one,two"
        - name: "QUORATE_LEASE"
          value: "quorate-quorate-operator"
        - name: "QUORATE_LEASE_DURATION_MS"
          value: "15000"
        - name: "QUORATE_LEASE_RENEW_DEADLINE_MS"
          value: "10000"
        - name: "QUORATE_HTTP"
          value: ":8081"
        - name: "QUORATE_BUSY_POLL_MS"
          value: "200"
        - name: "QUORATE_SETTLED_POLL_MS"
          value: "5000"
        - name: "QUORATE_SERVER_IMAGE"
          value: "quorate/ensemble:0.11.0"
        - name: "QUORATE_TOOLS_IMAGE"
          value: "quorate/tools:0.11.0"
        - name: "QUORATE_RESTRICTIONS"
          value: "{\"backupDestinations\":[],\"forbiddenFields\":[],\"ownSecrets\"\
            :[\"pull\"],\"ownServiceAccounts\":[\"quorate-quorate-operator\",\"quorate-quorate-operator-ensemble\"\
            ]}"
        - name: "QUORATE_LOG_LEVEL"
          value: "INFO"
        - name: "QUORATE_LOG_FORMAT"
          value: "text"
        - name: "JAVA_TOOL_OPTIONS"
          value: "-Xlog:gc"
        ports:
        - name: "http"
          containerPort: 8081
          protocol: "TCP"
        startupProbe:
          httpGet:
            path: "/livez"
            port: "http"
          periodSeconds: 1
          timeoutSeconds: 2
          failureThreshold: 1800
        livenessProbe:
          httpGet:
            path: "/livez"
            port: "http"
          periodSeconds: 10
          timeoutSeconds: 5
          failureThreshold: 6
        readinessProbe:
          httpGet:
            path: "/readyz"
            port: "http"
          periodSeconds: 2
          timeoutSeconds: 2
          failureThreshold: 3
        resources:
          limits:
            memory: "512Mi"
          requests:
            cpu: "50m"
            memory: "256Mi"
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop:
            - "ALL"
        volumeMounts:
        - name: "tmp"
          mountPath: "/tmp"
      volumes:
      - name: "tmp"
        emptyDir:
          sizeLimit: "64Mi"
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: "operator"
                  app.kubernetes.io/instance: "quorate"
                  app.kubernetes.io/name: "quorate-operator"
              topologyKey: "topology.kubernetes.io/zone"
            weight: 100
      topologySpreadConstraints:
      - maxSkew: 1
        topologyKey: "kubernetes.io/hostname"
        whenUnsatisfiable: "ScheduleAnyway"
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: "quorate-operator"
            app.kubernetes.io/instance: "quorate"
            app.kubernetes.io/component: "operator"
---
apiVersion: "networking.k8s.io/v1"
kind: "NetworkPolicy"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: "quorate-operator"
      app.kubernetes.io/instance: "quorate"
      app.kubernetes.io/component: "operator"
  policyTypes:
  - "Ingress"
  - "Egress"
  ingress:
  - ports:
    - port: "http"
  egress:
  - ports:
    - port: 53
      protocol: "UDP"
    - port: 53
      protocol: "TCP"
    - port: 5353
      protocol: "UDP"
    - port: 5353
      protocol: "TCP"
  - ports:
    - port: 443
    - port: 6443
  - ports:
    - port: 8080
    - port: 15008
    to:
    - namespaceSelector: {}
      podSelector:
        matchLabels:
          app.kubernetes.io/name: "quorate"
          app.kubernetes.io/component: "member"
---
apiVersion: "policy/v1"
kind: "PodDisruptionBudget"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: "AlwaysAllow"
  selector:
    matchLabels:
      app.kubernetes.io/name: "quorate-operator"
      app.kubernetes.io/instance: "quorate"
      app.kubernetes.io/component: "operator"
---
apiVersion: "monitoring.coreos.com/v1"
kind: "PodMonitor"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    release: "prometheus"
    team: "a"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: "quorate-operator"
      app.kubernetes.io/instance: "quorate"
      app.kubernetes.io/component: "operator"
  podMetricsEndpoints:
  - port: "http"
    path: "/metrics"
    interval: "30s"
    honorLabels: true
---
apiVersion: "monitoring.coreos.com/v1"
kind: "PodMonitor"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator-members"
  namespace: "quorate-system"
spec:
  namespaceSelector:
    matchNames:
    - "one"
    - "two"
  selector:
    matchLabels:
      app.kubernetes.io/name: "quorate"
      app.kubernetes.io/component: "member"
  podTargetLabels:
  - "quorate.dev/ensemble"
  - "quorate.dev/member-id"
  podMetricsEndpoints:
  - port: "admin"
    path: "/metrics"
    interval: "30s"
---
apiVersion: "monitoring.coreos.com/v1"
kind: "PrometheusRule"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
spec:
  groups:
  - name: "quorate"
    rules:
    - alert: "QuorateUnavailable"
      annotations:
        description: "There is no quorum, no member Pod is Ready, or no member responds\
          \ to the operator. Run kubectl describe ens {{ $labels.ensemble }} to see\
          \ which."
        summary: "Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} is not serving\
          \ clients"
      expr: "max by (namespace, ensemble) (quorate_ensemble_condition{condition=\"\
        Available\"}) < 1 and max by (namespace, ensemble) (quorate_ensemble_condition{condition=\"\
        Initialized\"}) == 1 unless max by (namespace, ensemble) (quorate_ensemble_desired_members)\
        \ == 0"
      for: "1m"
      labels:
        severity: "critical"
    - alert: "QuorateNoQuorum"
      annotations:
        description: "The members report this themselves, independently of the operator.\
          \ Run kubectl describe ens {{ $labels.quorate_dev_ensemble }} to see what\
          \ is needed to restore the quorum."
        summary: "No member of Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble\
          \ }} is in a quorum"
      expr: "max by (namespace, quorate_dev_ensemble) (in_sync{quorate_dev_ensemble!=\"\
        \"}) < 1 and max by (namespace, quorate_dev_ensemble) (epoch{quorate_dev_ensemble!=\"\
        \"}) > 0"
      for: "1m"
      labels:
        severity: "critical"
    - alert: "QuorateOperatorAway"
      annotations:
        description: "Running members keep serving, but lost members are not restarted\
          \ and spec changes are not applied. Check the operator's Deployment, its\
          \ Lease and its scrape target."
        summary: "No replica of the Quorate operator is reconciling, or none is being\
          \ scraped"
      expr: "absent(quorate_operator_reconcile_seconds_count) or max by (namespace,\
        \ job) (quorate_operator_active) == 0 or on () (sum(increase(quorate_operator_reconcile_seconds_count[5m]))\
        \ == 0 and count(quorate_ensemble_condition) > 0)"
      for: "15m"
      labels:
        severity: "warning"
    - alert: "QuorateDegraded"
      annotations:
        description: "Something is broken or a member is missing. The Ensemble's Degraded\
          \ condition gives the cause and the next step."
        summary: "Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} is degraded"
      expr: "max by (namespace, ensemble) (quorate_ensemble_condition{condition=\"\
        Degraded\"}) == 1"
      for: "5m"
      labels:
        severity: "warning"
    - alert: "QuorateNotReady"
      annotations:
        description: "Check the Ensemble's Ready condition to see what it is waiting\
          \ for."
        summary: "Ensemble {{ $labels.namespace }}/{{ $labels.ensemble }} is not ready\
          \ or does not match its spec"
      expr: "max by (namespace, ensemble) (quorate_ensemble_condition{condition=\"\
        Ready\"}) < 1 unless max by (namespace, ensemble) (quorate_ensemble_desired_members)\
        \ == 0"
      for: "15m"
      labels:
        severity: "warning"
    - alert: "QuorateStepFails"
      annotations:
        description: "The usual causes are a quota, an admission policy or a missing\
          \ permission. Check the Ensemble's events for the API server's response."
        summary: "The API server is rejecting the operator's requests for the rule\
          \ {{ $labels.rule }}"
      expr: "sum by (namespace, pod, rule) (increase(quorate_operator_step_failures_total[10m]))\
        \ > 3"
      for: "10m"
      labels:
        severity: "warning"
    - alert: "QuorateReconcileFails"
      annotations:
        description: "The API server is unreachable or rejects the operator. Running\
          \ members keep serving, but lost members are not restarted. Check the operator's\
          \ log."
        summary: "The operator {{ $labels.namespace }}/{{ $labels.pod }} keeps failing\
          \ to reconcile"
      expr: "sum by (namespace, pod) (increase(quorate_operator_reconcile_errors_total[10m]))\
        \ > 5"
      for: "10m"
      labels:
        severity: "warning"
    - alert: "QuorateStepStands"
      annotations:
        description: "Check the Ensemble's Progressing condition to see what the operator\
          \ is waiting for."
        summary: "The operator has been stuck at rule {{ $labels.rule }} of Ensemble\
          \ {{ $labels.namespace }}/{{ $labels.ensemble }} for 15 minutes"
      expr: "max by (namespace, ensemble, rule) (quorate_ensemble_step_seconds{rule!~\"\
        done|wait\"}) > 900"
      labels:
        severity: "warning"
    - alert: "QuorateNoSpareVoter"
      annotations:
        description: "Only a bare majority of the voters is in sync. Bring back the\
          \ missing voters before any maintenance."
        summary: "Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble\
          \ }} will lose its quorum if one more voter fails"
      expr: "(synced_followers{quorate_dev_ensemble!=\"\"} + 1 <= floor(quorum_size{quorate_dev_ensemble!=\"\
        \"} / 2) + 1) and on (namespace, pod) (role{role=\"leader\", quorate_dev_ensemble!=\"\
        \"} == 1) and on (namespace, pod) (quorum_size{quorate_dev_ensemble!=\"\"\
        } > 1)"
      for: "5m"
      labels:
        severity: "warning"
    - alert: "QuorateElectionsRepeat"
      annotations:
        description: "Check for crashing members, stalled disks and packet loss."
        summary: "Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble\
          \ }} has frequent leader elections"
      expr: "avg by (namespace, quorate_dev_ensemble) (increase(unplanned_elections{quorate_dev_ensemble!=\"\
        \"}[15m])) > 3"
      labels:
        severity: "warning"
    - alert: "QuorateWritesRefused"
      annotations:
        description: "No quorum of voters has free disk space. Raise spec.storage.size,\
          \ or delete data that is not needed."
        summary: "Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble\
          \ }} is rejecting writes because its disks are full"
      expr: "max by (namespace, quorate_dev_ensemble) (writes_refused{quorate_dev_ensemble!=\"\
        \"}) == 1"
      for: "1m"
      labels:
        severity: "critical"
    - alert: "QuorateDiskShort"
      annotations:
        description: "All members hold the same data, and they reject writes once\
          \ no quorum has free space. Raise spec.storage.size."
        summary: "Disk space is low on {{ $labels.namespace }}/{{ $labels.pod }}"
      expr: "max by (namespace, pod, quorate_dev_ensemble) (disk_short{quorate_dev_ensemble!=\"\
        \"}) == 1"
      for: "5m"
      labels:
        severity: "warning"
    - alert: "QuorateTreeNearLimit"
      annotations:
        description: "At the limit, writes that grow the tree fail. Delete znodes,\
          \ or raise spec.resources.limits.memory."
        summary: "The tree of ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble\
          \ }} is above 75% of its size limit"
      expr: "max by (namespace, quorate_dev_ensemble) (tree_size_bytes{quorate_dev_ensemble!=\"\
        \"} / (tree_size_limit_bytes{quorate_dev_ensemble!=\"\"} > 0)) > 0.75"
      for: "5m"
      labels:
        severity: "warning"
    - alert: "QuorateTreeFull"
      annotations:
        description: "Reads and deletes still work. Delete znodes, or raise spec.resources.limits.memory."
        summary: "Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble\
          \ }} is rejecting writes because its tree is at the size limit"
      expr: "max by (namespace, quorate_dev_ensemble) (increase(tree_size_refusals{quorate_dev_ensemble!=\"\
        \"}[5m])) > 0 or max by (namespace, quorate_dev_ensemble) (quorate_problem{code=\"\
        TreeFull\"})"
      for: "1m"
      labels:
        severity: "critical"
    - alert: "QuorateClosedToClients"
      annotations:
        description: "An import from ZooKeeper has not committed, or the ensemble\
          \ is fenced for an export."
        summary: "Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble\
          \ }} refuses clients because of a migration"
      expr: "max by (namespace, quorate_dev_ensemble) (quorate_problem{code=\"ClosedToClients\"\
        })"
      for: "15m"
      labels:
        severity: "critical"
    - alert: "QuorateTreesDiffer"
      annotations:
        description: "Clients may read wrong data. The status command names the members.\
          \ Keep their files for a bug report."
        summary: "Members of ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble\
          \ }} have different trees"
      expr: "max by (namespace, quorate_dev_ensemble) (quorate_problem{code=\"TreesDiffer\"\
        })"
      labels:
        severity: "critical"
    - alert: "QuorateMemberExcluded"
      annotations:
        description: "Stop no other voter meanwhile. The status command gives the\
          \ cause."
        summary: "Member {{ $labels.quorate_dev_member_id }} of ensemble {{ $labels.namespace\
          \ }}/{{ $labels.quorate_dev_ensemble }} is excluded from the quorum"
      expr: "max by (namespace, quorate_dev_ensemble, quorate_dev_member_id) (quorate_problem{code=\"\
        MemberExcluded\"})"
      for: "5m"
      labels:
        severity: "warning"
    - alert: "QuorateMemberNotInSync"
      annotations:
        description: "Check that the members reach each other's peer port."
        summary: "Member {{ $labels.quorate_dev_member_id }} of ensemble {{ $labels.namespace\
          \ }}/{{ $labels.quorate_dev_ensemble }} is not in sync with a quorum"
      expr: "max by (namespace, quorate_dev_ensemble, quorate_dev_member_id) (quorate_problem{code=\"\
        MemberNotInSync\"})"
      for: "5m"
      labels:
        severity: "warning"
    - alert: "QuorateUnusableFile"
      annotations:
        description: "The status command names the file. Correct it before the member\
          \ restarts."
        summary: "Member {{ $labels.quorate_dev_member_id }} of ensemble {{ $labels.namespace\
          \ }}/{{ $labels.quorate_dev_ensemble }} cannot reload a secret or TLS file"
      expr: "max by (namespace, quorate_dev_ensemble, quorate_dev_member_id) (quorate_problem{code=\"\
        UnusableFile\"})"
      for: "5m"
      labels:
        severity: "warning"
    - alert: "QuorateSlowLink"
      annotations:
        description: "kubectl quorate status names the two members. Check the network\
          \ between their nodes."
        summary: "A link between members of ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble\
          \ }} is slow or flapping"
      expr: "max by (namespace, quorate_dev_ensemble) (quorate_problem{code=\"SlowLink\"\
        })"
      for: "5m"
      labels:
        severity: "warning"
    - alert: "QuorateTwinMember"
      annotations:
        description: "kubectl quorate status names its address. Stop it, or block\
          \ its access to the peer ports."
        summary: "A second process claims to be a member of ensemble {{ $labels.namespace\
          \ }}/{{ $labels.quorate_dev_ensemble }}"
      expr: "max by (namespace, quorate_dev_ensemble) (quorate_problem{code=\"TwinMember\"\
        })"
      for: "1m"
      labels:
        severity: "warning"
    - alert: "QuorateSeparateTrees"
      annotations:
        description: "The member refuses clients. Run quorate status on that host\
          \ for the next step."
        summary: "Member {{ $labels.instance }} and a server in its zoo.cfg have separate\
          \ trees"
      expr: "quorate_problem{code=\"SeparateTrees\"}"
      for: "1m"
      labels:
        severity: "critical"
    - alert: "QuorateUnlistedServer"
      annotations:
        description: "quorate status on that host names the server. Stop it, or add\
          \ it to the ensemble."
        summary: "Member {{ $labels.instance }} reports an unlisted server that gets\
          \ no data"
      expr: "quorate_problem{code=\"UnlistedServer\"}"
      for: "1m"
      labels:
        severity: "warning"
    - alert: "QuorateServerLinesNotApplied"
      annotations:
        description: "Apply them with quorate members --config zoo.cfg, or undo the\
          \ edit."
        summary: "The edited server lines of member {{ $labels.instance }} have not\
          \ changed the membership"
      expr: "quorate_problem{code=\"ServerLinesNotApplied\"}"
      for: "15m"
      labels:
        severity: "warning"
    - alert: "QuorateAtLimit"
      annotations:
        description: "The member's log names the client. The status command gives\
          \ the next step."
        summary: "Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble\
          \ }} refuses clients because of the limit {{ $labels.limit }}"
      expr: "max by (namespace, quorate_dev_ensemble, limit, tenant) (quorate_problem{code=\"\
        AtLimit\"})"
      labels:
        severity: "warning"
    - alert: "QuorateNearLimit"
      annotations:
        description: "At the limit, clients are refused. The status command gives\
          \ the next step."
        summary: "Ensemble {{ $labels.namespace }}/{{ $labels.quorate_dev_ensemble\
          \ }} has used 75% of the limit {{ $labels.limit }}"
      expr: "max by (namespace, quorate_dev_ensemble, limit) (quorate_problem{code=\"\
        NearLimit\"})"
      for: "15m"
      labels:
        severity: "warning"
    - alert: "QuorateTenantAtLimit"
      annotations:
        description: "Its requests are refused or delayed, and other tenants are unaffected.\
          \ Reduce its use, or raise the limit."
        summary: "Tenant {{ $labels.tenant }} of ensemble {{ $labels.namespace }}/{{\
          \ $labels.quorate_dev_ensemble }} is at its limit on {{ $labels.limit }}"
      expr: "max by (namespace, quorate_dev_ensemble, limit, tenant) (quorate_problem{code=\"\
        TenantAtLimit\"})"
      labels:
        severity: "warning"
    - alert: "QuorateTenantNearLimit"
      annotations:
        description: "At the limit, its requests are refused. Reduce its use, or raise\
          \ the limit."
        summary: "Tenant {{ $labels.tenant }} of ensemble {{ $labels.namespace }}/{{\
          \ $labels.quorate_dev_ensemble }} has used 75% of its limit on {{ $labels.limit\
          \ }}"
      expr: "max by (namespace, quorate_dev_ensemble, limit, tenant) (quorate_problem{code=\"\
        TenantNearLimit\"})"
      for: "15m"
      labels:
        severity: "warning"
    - alert: "QuorateMemberUnreachable"
      annotations:
        description: "The status command names a member that is down. If it names\
          \ none, a NetworkPolicy may keep Prometheus from port 8080."
        summary: "A member of ensemble {{ $labels.namespace }}/{{ $labels.ensemble\
          \ }} cannot be reached or scraped"
      expr: "max by (namespace, ensemble) (quorate_ensemble_problem{code=\"MemberUnreachable\"\
        } or label_replace(1 - (up{quorate_dev_ensemble!=\"\"} == 0), \"ensemble\"\
        , \"$1\", \"quorate_dev_ensemble\", \"(.+)\"))"
      for: "5m"
      labels:
        severity: "warning"
    - alert: "QuorateWrongCluster"
      annotations:
        description: "A PVC is bound to the volume of another ensemble. The Degraded\
          \ condition names it."
        summary: "The members of Ensemble {{ $labels.namespace }}/{{ $labels.ensemble\
          \ }} hold the data of different ensembles"
      expr: "max by (namespace, ensemble) (quorate_ensemble_problem{code=\"WrongCluster\"\
        })"
      for: "1m"
      labels:
        severity: "critical"
    - alert: "QuorateMajorityOnOneNode"
      annotations:
        description: "The ensemble stops if that node fails. The Ensemble's status.problems\
          \ names it."
        summary: "One node has a majority of the voters of Ensemble {{ $labels.namespace\
          \ }}/{{ $labels.ensemble }}"
      expr: "max by (namespace, ensemble) (quorate_ensemble_problem{code=\"MajorityOnOneNode\"\
        })"
      for: "15m"
      labels:
        severity: "warning"
    - alert: "QuorateMajorityInOneZone"
      annotations:
        description: "The ensemble stops if that zone fails. A cluster with fewer\
          \ than three zones cannot avoid this."
        summary: "One zone has a majority of the voters of Ensemble {{ $labels.namespace\
          \ }}/{{ $labels.ensemble }}"
      expr: "max by (namespace, ensemble) (quorate_ensemble_problem{code=\"MajorityInOneZone\"\
        })"
      for: "15m"
      labels:
        severity: "info"
    - alert: "QuorateTenantNamespaceUnreadable"
      annotations:
        description: "Passwords of deleted tenants stay valid. The Ensemble's status.problems\
          \ names the namespace."
        summary: "The operator cannot read a namespace of the tenants of Ensemble\
          \ {{ $labels.namespace }}/{{ $labels.ensemble }}"
      expr: "max by (namespace, ensemble) (quorate_ensemble_problem{code=\"TenantNamespaceUnreadable\"\
        })"
      for: "15m"
      labels:
        severity: "warning"
    - alert: "QuorateHeapShort"
      annotations:
        description: "All members hold the same data, and they exit when it no longer\
          \ fits in the heap. Raise spec.resources.limits.memory, or delete data that\
          \ is not needed."
        summary: "The heap of {{ $labels.namespace }}/{{ $labels.pod }} is nearly\
          \ full"
      expr: "min_over_time(jvm_memory_bytes_used{area=\"heap\", quorate_dev_ensemble!=\"\
        \"}[15m]) / jvm_memory_bytes_max{area=\"heap\", quorate_dev_ensemble!=\"\"\
        } > 0.85"
      for: "5m"
      labels:
        severity: "warning"
    - alert: "QuorateSlowDisk"
      annotations:
        description: "Each write waits for a quorum of disks. Move the volumes to\
          \ a faster StorageClass."
        summary: "The mean fsync time on {{ $labels.namespace }}/{{ $labels.pod }}\
          \ is above 100 ms"
      expr: "rate(fsynctime_sum{quorate_dev_ensemble!=\"\"}[5m]) / rate(fsynctime_count{quorate_dev_ensemble!=\"\
        \"}[5m]) > 100"
      for: "10m"
      labels:
        severity: "warning"
    - alert: "QuorateCertificateExpiring"
      annotations:
        description: "New connections fail once it has expired. Renew the certificate,\
          \ or rotate the CA."
        summary: "The {{ $labels.use }} certificate of {{ $labels.namespace }}/{{\
          \ $labels.pod }} or its CA expires within 7 days"
      expr: "min by (namespace, pod, use) (quorate_tls_certificate_expiry_timestamp_seconds{kind!=\"\
        trusted\"}) - time() < 7 * 86400"
      for: "15m"
      labels:
        severity: "warning"
    - alert: "QuorateCaOverlap"
      annotations:
        description: "A client that has only the old CA cannot connect afterward.\
          \ Restart the TLS clients, also those of tenants, with the current ca.crt."
        summary: "Clients of Ensemble {{ $labels.namespace }}/{{ $labels.ensemble\
          \ }} must load a new CA before {{ $value | humanizeTimestamp }}"
      expr: "max by (namespace, ensemble) (quorate_ensemble_ca_switch_timestamp_seconds)"
      labels:
        severity: "warning"
    - alert: "QuorateCertificateReloadFailed"
      annotations:
        description: "The member keeps its previous certificates. Its log names the\
          \ file and the cause."
        summary: "Member {{ $labels.namespace }}/{{ $labels.pod }} cannot load its\
          \ new {{ $labels.use }} certificate files"
      expr: "max by (namespace, pod, use) (quorate_tls_reload_failed) == 1"
      for: "5m"
      labels:
        severity: "warning"
    - alert: "QuorateBackupTooOld"
      annotations:
        description: "Scheduled backups fail or do not start. kubectl get ensemblebackups\
          \ shows the recent ones."
        summary: "The last good backup of {{ $labels.namespace }}/{{ $labels.ensemble\
          \ }} is older than spec.backup.maxAgeHours"
      expr: "max by (namespace, ensemble) (quorate_ensemble_backup_age_seconds) >\
        \ max by (namespace, ensemble) (quorate_ensemble_backup_max_age_seconds)"
      for: "15m"
      labels:
        severity: "warning"
    - alert: "QuorateBackupPruneFailed"
      annotations:
        description: "The storage keeps growing. The Pruned condition of the newest\
          \ EnsembleBackup gives the cause."
        summary: "Old backups of {{ $labels.namespace }}/{{ $labels.ensemble }} are\
          \ not deleted"
      expr: "max by (namespace, ensemble) (quorate_ensemble_backup_prune_failed) ==\
        \ 1"
      for: "15m"
      labels:
        severity: "warning"
    - alert: "QuorateRolloutHalted"
      annotations:
        description: "An ensemble failed a check or a wave is empty, and no update\
          \ starts. The Stalled condition names it."
        summary: "EnsembleRollout {{ $labels.rollout }} is halted"
      expr: "max by (rollout) (quorate_rollout_condition{condition=\"Stalled\"}) ==\
        \ 1"
      for: "1m"
      labels:
        severity: "warning"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "Role"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator"
  namespace: "one"
rules:
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensembles"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "patch"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensembles/status"
  verbs:
  - "get"
  - "patch"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensembles/finalizers"
  verbs:
  - "update"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensemblebackups"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "delete"
  - "patch"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensemblebackups/status"
  verbs:
  - "get"
  - "patch"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensembletenants"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "patch"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensembletenants/status"
  verbs:
  - "get"
  - "patch"
- apiGroups:
  - ""
  resources:
  - "namespaces"
  verbs:
  - "get"
- apiGroups:
  - "batch"
  resources:
  - "jobs"
  - "cronjobs"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - ""
  resources:
  - "pods"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - ""
  resources:
  - "pods/status"
  verbs:
  - "patch"
- apiGroups:
  - ""
  resources:
  - "pods/eviction"
  verbs:
  - "create"
- apiGroups:
  - ""
  resources:
  - "persistentvolumeclaims"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - ""
  resources:
  - "services"
  - "serviceaccounts"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - ""
  resources:
  - "configmaps"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - ""
  resources:
  - "secrets"
  verbs:
  - "get"
  - "create"
  - "update"
  - "patch"
  - "delete"
- apiGroups:
  - "cert-manager.io"
  resources:
  - "certificates"
  verbs:
  - "get"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - "networking.k8s.io"
  resources:
  - "networkpolicies"
  verbs:
  - "get"
  - "list"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - "policy"
  resources:
  - "poddisruptionbudgets"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - ""
  resources:
  - "events"
  verbs:
  - "get"
  - "list"
  - "create"
  - "update"
  - "patch"
- apiGroups:
  - ""
  resources:
  - "resourcequotas"
  verbs:
  - "list"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "Role"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator-lease"
  namespace: "quorate-system"
rules:
- apiGroups:
  - "coordination.k8s.io"
  resources:
  - "leases"
  verbs:
  - "create"
- apiGroups:
  - "coordination.k8s.io"
  resources:
  - "leases"
  resourceNames:
  - "quorate-quorate-operator"
  verbs:
  - "get"
  - "update"
  - "patch"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "Role"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator-rollouts"
  namespace: "quorate-system"
rules:
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensemblerollouts"
  verbs:
  - "get"
  - "list"
  - "watch"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensemblerollouts/status"
  verbs:
  - "get"
  - "update"
  - "patch"
- apiGroups:
  - ""
  resources:
  - "events"
  verbs:
  - "get"
  - "create"
  - "patch"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "Role"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator"
  namespace: "two"
rules:
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensembles"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "patch"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensembles/status"
  verbs:
  - "get"
  - "patch"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensembles/finalizers"
  verbs:
  - "update"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensemblebackups"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "delete"
  - "patch"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensemblebackups/status"
  verbs:
  - "get"
  - "patch"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensembletenants"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "patch"
- apiGroups:
  - "quorate.dev"
  resources:
  - "ensembletenants/status"
  verbs:
  - "get"
  - "patch"
- apiGroups:
  - ""
  resources:
  - "namespaces"
  verbs:
  - "get"
- apiGroups:
  - "batch"
  resources:
  - "jobs"
  - "cronjobs"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - ""
  resources:
  - "pods"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - ""
  resources:
  - "pods/status"
  verbs:
  - "patch"
- apiGroups:
  - ""
  resources:
  - "pods/eviction"
  verbs:
  - "create"
- apiGroups:
  - ""
  resources:
  - "persistentvolumeclaims"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - ""
  resources:
  - "services"
  - "serviceaccounts"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - ""
  resources:
  - "configmaps"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - ""
  resources:
  - "secrets"
  verbs:
  - "get"
  - "create"
  - "update"
  - "patch"
  - "delete"
- apiGroups:
  - "cert-manager.io"
  resources:
  - "certificates"
  verbs:
  - "get"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - "networking.k8s.io"
  resources:
  - "networkpolicies"
  verbs:
  - "get"
  - "list"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - "policy"
  resources:
  - "poddisruptionbudgets"
  verbs:
  - "get"
  - "list"
  - "watch"
  - "create"
  - "patch"
  - "delete"
- apiGroups:
  - ""
  resources:
  - "events"
  verbs:
  - "get"
  - "list"
  - "create"
  - "update"
  - "patch"
- apiGroups:
  - ""
  resources:
  - "resourcequotas"
  verbs:
  - "list"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "RoleBinding"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator"
  namespace: "one"
roleRef:
  apiGroup: "rbac.authorization.k8s.io"
  kind: "Role"
  name: "quorate-quorate-operator"
subjects:
- kind: "ServiceAccount"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "RoleBinding"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator-lease"
  namespace: "quorate-system"
roleRef:
  apiGroup: "rbac.authorization.k8s.io"
  kind: "Role"
  name: "quorate-quorate-operator-lease"
subjects:
- kind: "ServiceAccount"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "RoleBinding"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator-rollouts"
  namespace: "quorate-system"
roleRef:
  apiGroup: "rbac.authorization.k8s.io"
  kind: "Role"
  name: "quorate-quorate-operator-rollouts"
subjects:
- kind: "ServiceAccount"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
---
apiVersion: "rbac.authorization.k8s.io/v1"
kind: "RoleBinding"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator"
  namespace: "two"
roleRef:
  apiGroup: "rbac.authorization.k8s.io"
  kind: "Role"
  name: "quorate-quorate-operator"
subjects:
- kind: "ServiceAccount"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator-metrics"
  namespace: "quorate-system"
spec:
  clusterIP: "None"
  selector:
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/component: "operator"
  ports:
  - name: "http"
    port: 8081
    targetPort: "http"
---
apiVersion: "v1"
kind: "ServiceAccount"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
automountServiceAccountToken: false
---
apiVersion: "monitoring.coreos.com/v1"
kind: "ServiceMonitor"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: "quorate-operator"
      app.kubernetes.io/instance: "quorate"
      app.kubernetes.io/component: "operator"
  endpoints:
  - port: "http"
    path: "/metrics"
    interval: "30s"
    honorLabels: true
---
apiVersion: "monitoring.coreos.com/v1"
kind: "ServiceMonitor"
metadata:
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "quorate-quorate-operator-members"
  namespace: "quorate-system"
spec:
  namespaceSelector:
    matchNames:
    - "one"
    - "two"
  selector:
    matchLabels:
      app.kubernetes.io/name: "quorate"
      app.kubernetes.io/component: "member"
  podTargetLabels:
  - "quorate.dev/ensemble"
  - "quorate.dev/member-id"
  endpoints:
  - port: "metrics"
    path: "/metrics"
    interval: "30s"
---
apiVersion: "admissionregistration.k8s.io/v1"
kind: "ValidatingAdmissionPolicy"
metadata:
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    helm.sh/resource-policy: "keep"
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "claim-policy.quorate.dev"
spec:
  failurePolicy: "Fail"
  matchConstraints:
    matchPolicy: "Equivalent"
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups:
      - "quorate.dev"
      apiVersions:
      - "*"
      operations:
      - "DELETE"
      resources:
      - "ensembles"
      scope: "*"
  validations:
  - expression: "oldObject.?status.?claimPolicy.orValue('Retain') == 'Retain' || oldObject.?spec.?storage.?claimPolicy.orValue('Retain')\
      \ == 'Delete' || request.?options.?propagationPolicy.orValue('') == 'Orphan'\
      \ || namespaceObject.?status.?phase.orValue('') == 'Terminating'"
    message: "the operator has not applied claimPolicy Retain yet, so deleting the\
      \ Ensemble would delete its PVCs. Check that the operator runs and try again,\
      \ or keep the PVCs and the Pods with kubectl delete --cascade=orphan"
    reason: "Forbidden"
---
apiVersion: "admissionregistration.k8s.io/v1"
kind: "ValidatingAdmissionPolicy"
metadata:
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    helm.sh/resource-policy: "keep"
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "size-policy.quorate.dev"
spec:
  failurePolicy: "Ignore"
  matchConstraints:
    matchPolicy: "Equivalent"
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
    - apiGroups:
      - "quorate.dev"
      apiVersions:
      - "*"
      operations:
      - "CREATE"
      - "UPDATE"
      resources:
      - "ensembles"
      scope: "*"
  validations:
  - expression: "!object.?spec.?storage.?size.orValue('').matches('^[0-9]{1,8}([.][0-9]+)?$')"
    messageExpression: "'spec.storage.size has no unit, so it means ' + object.spec.storage.size\
      \ + ' bytes. Write a size such as 10Gi'"
  - expression: "!object.?spec.?storage.?log.?size.orValue('').matches('^[0-9]{1,8}([.][0-9]+)?$')"
    messageExpression: "'spec.storage.log.size has no unit, so it means ' + object.spec.storage.log.size\
      \ + ' bytes. Write a size such as 5Gi'"
---
apiVersion: "admissionregistration.k8s.io/v1"
kind: "ValidatingAdmissionPolicyBinding"
metadata:
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    helm.sh/resource-policy: "keep"
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "claim-policy.quorate.dev"
spec:
  policyName: "claim-policy.quorate.dev"
  validationActions:
  - "Deny"
---
apiVersion: "admissionregistration.k8s.io/v1"
kind: "ValidatingAdmissionPolicyBinding"
metadata:
  annotations:
    argocd.argoproj.io/sync-options: "Prune=false,Delete=false"
    helm.sh/resource-policy: "keep"
  labels:
    app.kubernetes.io/component: "operator"
    app.kubernetes.io/instance: "quorate"
    app.kubernetes.io/managed-by: "Helm"
    app.kubernetes.io/name: "quorate-operator"
    app.kubernetes.io/part-of: "quorate"
    app.kubernetes.io/version: "0.11.0"
    helm.sh/chart: "quorate-operator-0.11.0"
    team: "a"
  name: "size-policy.quorate.dev"
spec:
  policyName: "size-policy.quorate.dev"
  validationActions:
  - "Warn"
