# ZooKeeper in the shape of Altinity's manifests. Their script writes zoo.cfg; here the arguments do. No object lists the
# servers, server 1 is a quorum by itself, and the headless Service has no client port.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zookeeper}
spec:
  replicas: 3
  podManagementPolicy: OrderedReady
  serviceName: zookeepers
  selector:
    matchLabels: {app: zookeeper}
  template:
    metadata:
      labels: {app: zookeeper}
    spec:
      enableServiceLinks: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: kubernetes-zookeeper
          image: quorate/test-zookeeper:1
          args:
            - -Djute.maxbuffer=8388608
            - dev.quorate.e2e.migrate.ZooKeeperContainer
            - dataDir=/var/lib/zookeeper/data
            - dataLogDir=/var/lib/zookeeper/datalog
            - maxClientCnxns=2000
            - maxSessionTimeout=60000000
            - standaloneEnabled=false
            - 4lw.commands.whitelist=*
          env:
            - {name: WEIGHTS, value: "10,1,1"}
          ports:
            - {name: client, containerPort: 2181}
            - {name: follower, containerPort: 2888}
            - {name: election, containerPort: 3888}
          readinessProbe: {tcpSocket: {port: client}, periodSeconds: 2}
          resources: {requests: {cpu: 100m}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /var/lib/zookeeper}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Service
metadata: {name: zookeepers}
spec:
  clusterIP: None
  selector: {app: zookeeper}
  ports:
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
