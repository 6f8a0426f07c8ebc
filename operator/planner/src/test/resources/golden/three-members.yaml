---
apiVersion: "v1"
kind: "PersistentVolumeClaim"
metadata:
  annotations:
    quorate.dev/cluster-id: "cluster"
    quorate.dev/founders: "1,2,3"
    quorate.dev/storage-class: "fast"
    quorate.dev/storage-request: "1Gi ReadWriteOnce class=fast"
  labels:
    quorate.dev/ensemble: "zk"
    quorate.dev/member-id: "1"
  name: "data-zk-1"
  namespace: "prod"
spec:
  accessModes:
  - "ReadWriteOnce"
  resources:
    requests:
      storage: "1Gi"
  storageClassName: "fast"
---
apiVersion: "v1"
kind: "ServiceAccount"
metadata:
  labels:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/managed-by: "quorate-operator"
    app.kubernetes.io/name: "quorate"
    quorate.dev/ensemble: "zk"
  name: "zk-members"
  namespace: "prod"
  ownerReferences:
  - apiVersion: "quorate.dev/v1alpha1"
    kind: "Ensemble"
    blockOwnerDeletion: true
    controller: true
    name: "zk"
    uid: "uid-of-zk"
automountServiceAccountToken: false
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/managed-by: "quorate-operator"
    app.kubernetes.io/name: "quorate"
    quorate.dev/ensemble: "zk"
    velero.io/exclude-from-backup: "true"
  name: "zk-members"
  namespace: "prod"
  ownerReferences:
  - apiVersion: "quorate.dev/v1alpha1"
    kind: "Ensemble"
    blockOwnerDeletion: true
    controller: true
    name: "zk"
    uid: "uid-of-zk"
spec:
  clusterIP: "None"
  ports:
  - appProtocol: "tcp"
    name: "client"
    port: 2181
    protocol: "TCP"
    targetPort: "client"
  - appProtocol: "tcp"
    name: "peer"
    port: 2888
    protocol: "TCP"
    targetPort: "peer"
  - name: "admin"
    port: 8080
    protocol: "TCP"
    targetPort: "admin"
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/name: "quorate"
---
apiVersion: "v1"
kind: "ConfigMap"
metadata:
  labels:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/managed-by: "quorate-operator"
    app.kubernetes.io/name: "quorate"
    quorate.dev/ensemble: "zk"
  name: "zk-config-eb5025c9ec"
  namespace: "prod"
  ownerReferences:
  - apiVersion: "quorate.dev/v1alpha1"
    kind: "Ensemble"
    blockOwnerDeletion: true
    controller: true
    name: "zk"
    uid: "uid-of-zk"
data:
  zoo.cfg: |
    # Written by the operator. Change spec.config of the Ensemble instead.
    dataDir=/data
    clientPort=2181
    admin.serverPort=8080
    quorate.peerKeyFile=/etc/quorate/credentials/peer.key
    quorate.adminTokenFile=/etc/quorate/credentials/admin.token
    server.1=zk-1.zk-members.prod.svc:2888:3888
    server.2=zk-2.zk-members.prod.svc:2888:3888
    server.3=zk-3.zk-members.prod.svc:2888:3888
immutable: true
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/managed-by: "quorate-operator"
    app.kubernetes.io/name: "quorate"
    quorate.dev/ensemble: "zk"
    velero.io/exclude-from-backup: "true"
  name: "zk-client"
  namespace: "prod"
  ownerReferences:
  - apiVersion: "quorate.dev/v1alpha1"
    kind: "Ensemble"
    blockOwnerDeletion: true
    controller: true
    name: "zk"
    uid: "uid-of-zk"
spec:
  ports:
  - appProtocol: "tcp"
    name: "client"
    port: 2181
    protocol: "TCP"
    targetPort: "client"
  selector:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/name: "quorate"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/managed-by: "quorate-operator"
    app.kubernetes.io/name: "quorate"
    quorate.dev/ensemble: "zk"
    velero.io/exclude-from-backup: "true"
  name: "zk-leader"
  namespace: "prod"
  ownerReferences:
  - apiVersion: "quorate.dev/v1alpha1"
    kind: "Ensemble"
    blockOwnerDeletion: true
    controller: true
    name: "zk"
    uid: "uid-of-zk"
spec:
  ports:
  - appProtocol: "tcp"
    name: "client"
    port: 2181
    protocol: "TCP"
    targetPort: "client"
  selector:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/name: "quorate"
    quorate.dev/role: "leader"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/managed-by: "quorate-operator"
    app.kubernetes.io/name: "quorate"
    quorate.dev/ensemble: "zk"
    velero.io/exclude-from-backup: "true"
  name: "zk-metrics"
  namespace: "prod"
  ownerReferences:
  - apiVersion: "quorate.dev/v1alpha1"
    kind: "Ensemble"
    blockOwnerDeletion: true
    controller: true
    name: "zk"
    uid: "uid-of-zk"
spec:
  clusterIP: "None"
  ports:
  - name: "metrics"
    port: 8080
    protocol: "TCP"
    targetPort: "admin"
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/name: "quorate"
---
apiVersion: "policy/v1"
kind: "PodDisruptionBudget"
metadata:
  labels:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/managed-by: "quorate-operator"
    app.kubernetes.io/name: "quorate"
    quorate.dev/ensemble: "zk"
  name: "zk-members"
  namespace: "prod"
  ownerReferences:
  - apiVersion: "quorate.dev/v1alpha1"
    kind: "Ensemble"
    blockOwnerDeletion: true
    controller: true
    name: "zk"
    uid: "uid-of-zk"
spec:
  minAvailable: 2
  selector:
    matchLabels:
      app.kubernetes.io/component: "member"
      app.kubernetes.io/instance: "zk"
      app.kubernetes.io/name: "quorate"
      quorate.dev/voter: "true"
  unhealthyPodEvictionPolicy: "IfHealthyBudget"
---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/managed-by: "quorate-operator"
    app.kubernetes.io/name: "quorate"
    quorate.dev/ensemble: "zk"
    velero.io/exclude-from-backup: "true"
  name: "zk-binding"
  namespace: "prod"
  ownerReferences:
  - apiVersion: "quorate.dev/v1alpha1"
    kind: "Ensemble"
    blockOwnerDeletion: true
    controller: true
    name: "zk"
    uid: "uid-of-zk"
data:
  connection-string: "emstY2xpZW50LnByb2Quc3ZjOjIxODE="
  host: "emstY2xpZW50LnByb2Quc3Zj"
  port: "MjE4MQ=="
  provider: "cXVvcmF0ZQ=="
  type: "em9va2VlcGVy"
  uri: "em9va2VlcGVyOi8vemstY2xpZW50LnByb2Quc3ZjOjIxODE="
immutable: true
type: "servicebinding.io/zookeeper"
---
apiVersion: "v1"
kind: "Pod"
metadata:
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
    kubectl.kubernetes.io/default-container: "member"
    quorate.dev/founded: "true"
    quorate.dev/input-hash: "f71f66f11a"
    quorate.dev/inputs: "{\"image\":\"quorate/ensemble:0.1.0\"}"
    quorate.dev/template-revision: "13"
  labels:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/managed-by: "quorate-operator"
    app.kubernetes.io/name: "quorate"
    quorate.dev/ensemble: "zk"
    quorate.dev/member-id: "1"
  name: "zk-1"
  namespace: "prod"
  ownerReferences:
  - apiVersion: "quorate.dev/v1alpha1"
    kind: "Ensemble"
    blockOwnerDeletion: true
    controller: true
    name: "zk"
    uid: "uid-of-zk"
spec:
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - podAffinityTerm:
          labelSelector:
            matchLabels:
              app.kubernetes.io/component: "member"
              app.kubernetes.io/instance: "zk"
              app.kubernetes.io/name: "quorate"
          topologyKey: "topology.kubernetes.io/zone"
        weight: 100
      - podAffinityTerm:
          labelSelector:
            matchLabels:
              app.kubernetes.io/component: "member"
              app.kubernetes.io/instance: "zk"
              app.kubernetes.io/name: "quorate"
          topologyKey: "kubernetes.io/hostname"
        weight: 100
  automountServiceAccountToken: false
  containers:
  - env:
    - name: "QUORATE_ID"
      value: "1"
    - name: "QUORATE_CLUSTER_ID"
      value: "cluster"
    - name: "QUORATE_CLAIM_UID"
      value: "uid-of-pvc"
    - name: "QUORATE_FOUNDED"
      valueFrom:
        fieldRef:
          fieldPath: "metadata.annotations['quorate.dev/founded']"
    - name: "QUORATE_POD_NAMESPACE"
      valueFrom:
        fieldRef:
          fieldPath: "metadata.namespace"
    - name: "QUORATE_ADMITTED"
      valueFrom:
        configMapKeyRef:
          key: "admitted"
          name: "zk-admission-1"
          optional: false
    image: "quorate/ensemble:0.1.0"
    imagePullPolicy: "IfNotPresent"
    lifecycle:
      preStop:
        sleep:
          seconds: 15
    livenessProbe:
      failureThreshold: 6
      httpGet:
        path: "/livez"
        port: 8080
      periodSeconds: 10
      terminationGracePeriodSeconds: 1
      timeoutSeconds: 5
    name: "member"
    ports:
    - containerPort: 2181
      name: "client"
      protocol: "TCP"
    - containerPort: 2888
      name: "peer"
      protocol: "TCP"
    - containerPort: 8080
      name: "admin"
      protocol: "TCP"
    readinessProbe:
      failureThreshold: 2
      httpGet:
        path: "/readyz"
        port: 8080
      periodSeconds: 2
      timeoutSeconds: 1
    resources:
      limits:
        memory: "1Gi"
      requests:
        cpu: "100m"
        memory: "256Mi"
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - "ALL"
      readOnlyRootFilesystem: true
    startupProbe:
      failureThreshold: 3600
      httpGet:
        path: "/livez"
        port: 8080
      periodSeconds: 1
      timeoutSeconds: 2
    terminationMessagePolicy: "FallbackToLogsOnError"
    volumeMounts:
    - mountPath: "/data"
      name: "data"
    - mountPath: "/etc/quorate/zoo.cfg"
      name: "config"
      readOnly: true
      subPathExpr: "$(QUORATE_POD_NAMESPACE)/zoo.cfg"
    - mountPath: "/etc/quorate/credentials"
      name: "credentials"
      readOnly: true
    - mountPath: "/tmp"
      name: "tmp"
  enableServiceLinks: false
  hostname: "zk-1"
  securityContext:
    fsGroup: 10001
    fsGroupChangePolicy: "OnRootMismatch"
    runAsGroup: 10001
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: "RuntimeDefault"
  serviceAccountName: "zk-members"
  subdomain: "zk-members"
  terminationGracePeriodSeconds: 45
  volumes:
  - name: "data"
    persistentVolumeClaim:
      claimName: "data-zk-1"
      readOnly: false
  - configMap:
      items:
      - key: "zoo.cfg"
        path: "prod/zoo.cfg"
      - key: "zoo.cfg"
        path: "zoo.cfg"
      name: "zk-config-eb5025c9ec"
    name: "config"
  - name: "credentials"
    secret:
      defaultMode: 288
      secretName: "zk-credentials"
  - emptyDir: {}
    name: "tmp"
---
apiVersion: "v1"
kind: "ConfigMap"
metadata:
  labels:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/managed-by: "quorate-operator"
    app.kubernetes.io/name: "quorate"
    quorate.dev/ensemble: "zk"
    velero.io/exclude-from-backup: "true"
  name: "zk-admission-1"
  namespace: "prod"
  ownerReferences:
  - apiVersion: "v1"
    kind: "Pod"
    name: "zk-1"
    uid: "uid-of-pod"
data:
  admitted: "true"
immutable: true
---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/component: "member"
    app.kubernetes.io/instance: "zk"
    app.kubernetes.io/managed-by: "quorate-operator"
    app.kubernetes.io/name: "quorate"
    quorate.dev/ensemble: "zk"
  name: "zk-credentials"
  namespace: "prod"
  ownerReferences:
  - apiVersion: "quorate.dev/v1alpha1"
    kind: "Ensemble"
    blockOwnerDeletion: true
    controller: true
    name: "zk"
    uid: "uid-of-zk"
data:
  admin.token: "dG9rZW4="
  peer.key: "a2V5"
type: "Opaque"
