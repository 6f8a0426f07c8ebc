{{- if .Values.crds.install }}
{{- /* The admission policy belongs to the CRDs: it guards every Ensemble, also after the operator is uninstalled. */}}
{{- $texts := splitList "\n---\n" (.Files.Get "files/claim-policy.yaml") }}
{{- range $path, $bytes := .Files.Glob "files/*.quorate.dev.yaml" }}
{{- $texts = append $texts ($.Files.Get $path) }}
{{- end }}
{{- range $texts }}
{{- $object := fromYaml . }}
{{- /* Deleting a CRD would delete all its objects. Helm and Flux obey the first annotation, Argo CD the second. */}}
{{- $_ := set $object.metadata "annotations" (dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Prune=false,Delete=false") }}
{{- $_ := set $object.metadata "labels" (merge (include "operator.labels" $ | fromYaml) (default dict $object.metadata.labels)) }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
