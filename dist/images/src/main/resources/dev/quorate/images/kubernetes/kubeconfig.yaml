apiVersion: v1
kind: Config
current-context: training
contexts:
  - name: training
    context: {cluster: training, user: training}
clusters:
  - name: training
    cluster:
      server: https://127.0.0.1:PORT
      certificate-authority-data: CERTIFICATE
users:
  - name: training
    user:
      client-certificate-data: CERTIFICATE
      client-key-data: PRIVATE_KEY
