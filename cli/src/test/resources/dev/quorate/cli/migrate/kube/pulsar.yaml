# ZooKeeper in the shape of Pulsar's chart: a variable lists the Pods without domain or ports, and the only Service is
# headless. The servers refuse conf.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zookeeper}
spec:
  replicas: 3
  podManagementPolicy: Parallel
  serviceName: zookeeper
  selector:
    matchLabels: {app: zookeeper}
  template:
    metadata:
      labels: {app: zookeeper}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: pulsar-zookeeper
          image: quorate/test-zookeeper:1
          args: [dev.quorate.e2e.migrate.ZooKeeperContainer, dataDir=/pulsar/data/zookeeper]
          env:
            - {name: ZOOKEEPER_SERVERS, value: "zookeeper-0,zookeeper-1,zookeeper-2"}
          ports:
            - {name: client, containerPort: 2181}
            - {name: follower, containerPort: 2888}
            - {name: election, containerPort: 3888}
          readinessProbe: {tcpSocket: {port: client}, periodSeconds: 2}
          resources: {requests: {cpu: 100m}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /pulsar/data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: zookeeper}
  ports:
    - {name: client, port: 2181}
    - {name: follower, port: 2888}
    - {name: election, port: 3888}
