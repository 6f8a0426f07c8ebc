# ZooKeeper in the shape of the Bitnami chart, with a Service port that differs from the container's. The tests replace
# NAMESPACE. The image is the one that KubernetesMigrationTest builds.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zookeeper
  labels: {app.kubernetes.io/managed-by: Helm}
  annotations: {meta.helm.sh/release-name: store, meta.helm.sh/release-namespace: NAMESPACE}
spec:
  replicas: 3
  podManagementPolicy: Parallel
  serviceName: zookeeper-headless
  selector:
    matchLabels: {app.kubernetes.io/name: zookeeper, app.kubernetes.io/instance: store}
  template:
    metadata:
      labels: {app.kubernetes.io/name: zookeeper, app.kubernetes.io/instance: store}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: zookeeper
          image: quorate/test-zookeeper:1
          args: [dev.quorate.e2e.migrate.ZooKeeperContainer]
          env:
            - {name: ZOO_PORT_NUMBER, value: "2182"}
            - name: ZOO_SERVERS
              value: >-
                zookeeper-0.zookeeper-headless.NAMESPACE.svc.cluster.local:2888:3888::1
                zookeeper-1.zookeeper-headless.NAMESPACE.svc.cluster.local:2888:3888::2
                zookeeper-2.zookeeper-headless.NAMESPACE.svc.cluster.local:2888:3888::3
          ports:
            - {name: client, containerPort: 2182}
            - {name: follower, containerPort: 2888}
            - {name: election, containerPort: 3888}
            - {name: metrics, containerPort: 9141}
          readinessProbe: {tcpSocket: {port: client}, periodSeconds: 1}
          resources: {requests: {cpu: 100m}, limits: {memory: 1536Mi}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper-headless}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: zookeeper, app.kubernetes.io/instance: store}
  ports:
    - {name: tcp-client, port: 2181, targetPort: client}
    - {name: tcp-follower, port: 2888, targetPort: follower}
    - {name: tcp-election, port: 3888, targetPort: election}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper}
spec:
  selector: {app.kubernetes.io/name: zookeeper, app.kubernetes.io/instance: store}
  ports:
    - {name: tcp-client, port: 2181, targetPort: client}
    - {name: tcp-follower, port: 2888, targetPort: follower}
    - {name: tcp-election, port: 3888, targetPort: election}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper-metrics}
spec:
  selector: {app.kubernetes.io/name: zookeeper, app.kubernetes.io/instance: store}
  ports:
    - {name: http-metrics, port: 9141, targetPort: metrics}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: zookeeper}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: zookeeper, app.kubernetes.io/instance: store}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 2182}]
      from: [{podSelector: {matchLabels: {zookeeper-client: "true"}}}]
    - ports: [{port: 2888}, {port: 3888}]
      from: [{podSelector: {matchLabels: {app.kubernetes.io/name: zookeeper}}}]
