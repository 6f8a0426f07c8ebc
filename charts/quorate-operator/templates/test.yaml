{{- $arguments := list (include "operator.fullname" .) }}
{{- if (.Values.ensemble).create }}
{{- $arguments = concat $arguments (list (include "operator.ensembleNamespace" .) (default "zk" .Values.ensemble.name)) }}
{{- end }}
{{- $annotations := dict "helm.sh/hook" "test" }}
{{ include "operator.hookPod" (dict "root" . "name" "test" "annotations" $annotations "serviceAccount" (include "operator.serviceAccount" .) "class" "InstallCheck" "arguments" $arguments) }}
