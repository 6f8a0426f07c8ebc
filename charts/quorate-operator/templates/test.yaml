apiVersion: v1
kind: Pod
metadata:
  name: {{ include "operator.fullname" . }}-test
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "operator.otherLabels" (list . "test") | nindent 4 }}
  annotations:
    helm.sh/hook: test
    # A sidecar would keep the Pod from completing.
    sidecar.istio.io/inject: "false"
    linkerd.io/inject: disabled
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "operator.serviceAccount" . }}
  automountServiceAccountToken: true
  enableServiceLinks: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    {{- toYaml .Values.podSecurityContext | nindent 4 }}
  containers:
    - name: test
      image: {{ include "operator.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [/opt/java/bin/java, -cp, /opt/quorate/lib/*, dev.quorate.operator.InstallCheck]
      args:
        - {{ include "operator.fullname" . | quote }}
        {{- if (.Values.ensemble).create }}
        - {{ include "operator.ensembleNamespace" . | quote }}
        - {{ default "zk" .Values.ensemble.name | quote }}
        {{- end }}
      resources:
        {{- toYaml .Values.resources | nindent 8 }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
  {{- with .Values.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
