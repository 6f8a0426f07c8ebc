{{- $ensemble := list }}
{{- if (.Values.ensemble).create }}
{{- $ensemble = list (include "operator.ensembleNamespace" .) (default "zk" .Values.ensemble.name) }}
{{- end }}
{{ include "operator.checkPod" (list . "test" (dict "helm.sh/hook" "test") $ensemble) }}
