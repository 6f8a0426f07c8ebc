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
  name: "quorate-system-quorate-quorate-operator"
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
  name: "quorate-system-quorate-quorate-operator"
roleRef:
  apiGroup: "rbac.authorization.k8s.io"
  kind: "ClusterRole"
  name: "quorate-system-quorate-quorate-operator"
subjects:
- kind: "ServiceAccount"
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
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
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
spec:
  replicas: 1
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
    spec:
      serviceAccountName: "quorate-quorate-operator"
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 10
      securityContext:
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: "RuntimeDefault"
      containers:
      - name: "operator"
        image: "quorate/operator:0.11.0"
        imagePullPolicy: "Never"
        env:
        - name: "QUORATE_NAMESPACES"
          value: "*"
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
            :[],\"ownServiceAccounts\":[\"quorate-quorate-operator\",\"quorate-quorate-operator-ensemble\"\
            ]}"
        - name: "QUORATE_LOG_LEVEL"
          value: "INFO"
        - name: "QUORATE_LOG_FORMAT"
          value: "text"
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
  name: "quorate-quorate-operator-members"
  namespace: "quorate-system"
spec:
  namespaceSelector:
    any: true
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
  name: "quorate-quorate-operator"
  namespace: "quorate-system"
automountServiceAccountToken: false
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
  name: "size-policy.quorate.dev"
spec:
  policyName: "size-policy.quorate.dev"
  validationActions:
  - "Warn"
