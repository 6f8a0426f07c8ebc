# ZooKeeper in the shape of the pravega operator. The tests replace NAMESPACE. The image is the one that
# KubernetesMigrationTest builds.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: zookeeper}
spec:
  replicas: 3
  podManagementPolicy: OrderedReady
  serviceName: zookeeper-headless
  selector:
    matchLabels: {app: zookeeper}
  template:
    metadata:
      labels: {app: zookeeper, kind: ZookeeperMember}
    spec:
      securityContext: {runAsNonRoot: true, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: zookeeper
          image: quorate/test-zookeeper:1
          args: [dev.quorate.e2e.migrate.ZooKeeperContainer]
          ports:
            - {name: client, containerPort: 2181}
            - {name: quorum, containerPort: 2888}
            - {name: leader-election, containerPort: 3888}
            - {name: admin-server, containerPort: 8080}
          readinessProbe: {tcpSocket: {port: client}, periodSeconds: 1}
          # The operator's hook waits for the clients to leave.
          lifecycle: {preStop: {sleep: {seconds: 30}}}
          resources: {requests: {cpu: 100m}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /data}, {name: conf, mountPath: /conf}]
      volumes:
        - {name: conf, configMap: {name: zookeeper-configmap}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: zookeeper-configmap}
data:
  zoo.cfg: |
    4lw.commands.whitelist=conf, srvr, mntr, ruok
    dataDir=/data
    standaloneEnabled=false
    reconfigEnabled=true
    skipACL=yes
    syncLimit=2
  env.sh: |
    #!/usr/bin/env bash

    DOMAIN=zookeeper-headless.NAMESPACE.svc.cluster.local
    QUORUM_PORT=2888
    LEADER_PORT=3888
    CLIENT_HOST=zookeeper-client
    CLIENT_PORT=2181
    CLUSTER_NAME=zookeeper
    CLUSTER_SIZE=3
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper-headless}
spec:
  clusterIP: None
  selector: {app: zookeeper}
  ports:
    - {name: tcp-client, port: 2181}
    - {name: tcp-quorum, port: 2888}
    - {name: tcp-leader-election, port: 3888}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper-client}
spec:
  selector: {app: zookeeper}
  ports:
    - {name: tcp-client, port: 2181}
---
apiVersion: v1
kind: Service
metadata: {name: zookeeper-admin-server}
spec:
  selector: {app: zookeeper}
  ports:
    - {name: tcp-admin-server, port: 8080}
