# The volume's root is root:root 0755, as on a fresh ext4 disk. Only fsGroup lets the member write to it.
apiVersion: v1
kind: PersistentVolume
metadata: {name: fresh-disk}
spec:
  capacity: {storage: 10Gi}
  accessModes: [ReadWriteOnce]
  storageClassName: fresh-disk
  local: {path: /var/lib/fresh-disk}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node2]}]}]}}
---
apiVersion: quorate.dev/v1alpha1
kind: Ensemble
metadata: {name: scv}
spec:
  replicas: 1
  image: quorate/ensemble:0.11.0
  storage: {className: fresh-disk}
  podTemplate:
    securityContext: {runAsNonRoot: true}
