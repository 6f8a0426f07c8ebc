{{- /*
A Pod that waits until an operator is active. Takes the context, a name, the hook's annotations, and a list that is
empty or holds the namespace and name of an Ensemble to wait for.
*/ -}}
{{- define "operator.checkPod" -}}
{{- $name := index . 1 -}}
{{- $annotations := index . 2 -}}
{{- $arguments := index . 3 -}}
{{- with first . -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "operator.fullname" . }}-{{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "operator.otherLabels" (list . $name) | nindent 4 }}
  annotations:
    {{- toYaml $annotations | nindent 4 }}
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
    - name: check
      image: {{ include "operator.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [/opt/java/bin/java, -cp, /opt/quorate/lib/*, dev.quorate.operator.InstallCheck]
      args:
        - {{ include "operator.fullname" . | quote }}
        {{- range $arguments }}
        - {{ quote . }}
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
{{- end -}}
{{- end -}}
