# Three members: clients are served as long as two of them are up.
apiVersion: quorate.dev/v1alpha1
kind: Ensemble
metadata:
  name: zk
spec:
  replicas: 3
  storage:
    size: 1Gi
    # Keeps the PVCs when the Ensemble is deleted. A new Ensemble of the same name finds its data on them.
    claimPolicy: Retain
