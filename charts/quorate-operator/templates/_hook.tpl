{{- /*
A hook Pod that runs a class of the operator's image. Takes a dict of root (the context), name, annotations,
serviceAccount, class and arguments.
*/ -}}
{{- define "operator.hookPod" -}}
{{- $hook := . -}}
{{- with .root -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "operator.fullname" . }}-{{ $hook.name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "operator.otherLabels" (list . $hook.name) | nindent 4 }}
  annotations:
    {{- toYaml $hook.annotations | nindent 4 }}
    # A sidecar would keep the Pod from completing.
    sidecar.istio.io/inject: "false"
    linkerd.io/inject: disabled
spec:
  restartPolicy: Never
  serviceAccountName: {{ $hook.serviceAccount }}
  automountServiceAccountToken: true
  enableServiceLinks: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    {{- include "operator.podSecurityContext" . | nindent 4 }}
  containers:
    - name: {{ $hook.name }}
      image: {{ include "operator.image" . }}
      imagePullPolicy: {{ include "operator.pullPolicy" . }}
      command: [/opt/java/bin/java, -cp, /opt/quorate/lib/*, dev.quorate.operator.{{ $hook.class }}]
      args:
        {{- range $hook.arguments }}
        {{- /* The kubelet would expand $(NAME). */}}
        - {{ replace "$" "$$" . | quote }}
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
