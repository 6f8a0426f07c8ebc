# An Ensemble in a namespace that the operator does not watch.
apiVersion: quorate.dev/v1alpha1
kind: Ensemble
metadata: {name: zk, namespace: default}
spec:
  image: quorate/ensemble:0.11.0
