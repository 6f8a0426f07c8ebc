# With a group of its own, the member needs fsGroup to read its Secret.
apiVersion: quorate.dev/v1alpha1
kind: Ensemble
metadata: {name: scg}
spec:
  replicas: 1
  image: quorate/ensemble:0.11.0
  podTemplate:
    securityContext: {runAsUser: 10001, runAsGroup: 10001}
