{{- if .Values.crds.install }}
{{- $crd := .Files.Get "files/ensembles.quorate.dev.yaml" | fromYaml }}
{{- /* Kept on uninstall, because deleting the CRD would delete every Ensemble. */}}
{{- $_ := set $crd.metadata "annotations" (dict "helm.sh/resource-policy" "keep") }}
{{- $_ := set $crd.metadata "labels" (merge (include "operator.labels" . | fromYaml) (default dict $crd.metadata.labels)) }}
{{- toYaml $crd }}
{{- end }}
