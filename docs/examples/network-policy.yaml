# Limits access to the members of Ensemble zk, on a cluster that enforces NetworkPolicies. Apply it in the same namespace.
# With the annotation quorate.dev/client-namespaces: "*", the operator adds no policy of its own.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: zk-members
spec:
  podSelector:
    matchLabels:
      quorate.dev/ensemble: zk
  policyTypes: [Ingress]
  ingress:
    # Clients: open to all Pods. Add `from` to restrict it.
    - ports:
        - port: 2181
    # Peers.
    - ports:
        - port: 2888
      from:
        - podSelector:
            matchLabels:
              quorate.dev/ensemble: zk
    # The operator; add your Prometheus. Probes come from the node and are always allowed.
    - ports:
        - port: 8080
      from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: quorate-system
