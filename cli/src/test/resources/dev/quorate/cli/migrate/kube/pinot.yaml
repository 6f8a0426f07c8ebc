# One ZooKeeper server in the shape of Pinot's chart: the official image's variables, and the log on a second PVC. The
# server refuses conf. The tests replace NAMESPACE.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zookeeper}
spec:
  replicas: 1
  podManagementPolicy: Parallel
  serviceName: zookeeper-headless
  selector:
    matchLabels: {app: zookeeper}
  template:
    metadata:
      labels: {app: zookeeper}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: zookeeper
          image: quorate/test-zookeeper:1
          args: [dev.quorate.e2e.migrate.ZooKeeperContainer, dataLogDir=/datalog]
          env:
            - {name: ZOO_SERVERS, value: "server.1=zookeeper-0.zookeeper-headless.NAMESPACE:2888:3888;2181"}
            - {name: JVMFLAGS, value: -Xmx256m -Djute.maxbuffer=4000000}
          ports:
            - {name: client, containerPort: 2181}
            - {name: follower, containerPort: 2888}
            - {name: election, containerPort: 3888}
          readinessProbe: {tcpSocket: {port: client}, periodSeconds: 2}
          resources: {requests: {cpu: 100m}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /data}, {name: datalog, mountPath: /datalog}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
    - metadata: {name: datalog}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper-headless}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: zookeeper}
  ports:
    - {name: client, port: 2181}
    - {name: follower, port: 2888}
    - {name: election, port: 3888}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper}
spec:
  selector: {app: zookeeper}
  ports:
    - {name: client, port: 2181}
