{{- if .Values.crds.install }}
{{- range $path, $bytes := .Files.Glob "files/*.quorate.dev.yaml" }}
{{- $crd := $.Files.Get $path | fromYaml }}
{{- /* Deleting a CRD would delete all its objects. Helm and Flux obey the first annotation, Argo CD the second. */}}
{{- $_ := set $crd.metadata "annotations" (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false") }}
{{- $_ := set $crd.metadata "labels" (merge (include "operator.labels" $ | fromYaml) (default dict $crd.metadata.labels)) }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
