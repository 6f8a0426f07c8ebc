{{- /* A release without any other cluster-scoped object must stay installable by a namespace's administrator. */}}
{{- $clusterScoped := or .Values.crds.install .Values.rbac.readNodes .Values.watch.allNamespaces }}
{{- /* The value is absent after helm upgrade --reuse-values from an older chart. */}}
{{- if and .Values.rbac.create (dig "aggregateRoles" true .Values.rbac) $clusterScoped }}
{{- $name := printf "%s-%s" .Release.Namespace (include "operator.fullname" .) }}
{{- $readable := list }}
{{- $writable := list }}
{{- range $path, $bytes := .Files.Glob "files/*.quorate.dev.yaml" }}
{{- $crd := ($.Files.Get $path | fromYaml).spec }}
{{- $readable = concat $readable (list $crd.names.plural (printf "%s/status" $crd.names.plural)) }}
{{- /* A rollout chooses the image of Ensembles in other namespaces, so it needs a role of its own. */}}
{{- if ne $crd.names.kind "EnsembleRollout" }}
{{- $writable = append $writable $crd.names.plural }}
{{- end }}
{{- if (first $crd.versions).subresources.scale }}
{{- $readable = append $readable (printf "%s/scale" $crd.names.plural) }}
{{- $writable = append $writable (printf "%s/scale" $crd.names.plural) }}
{{- end }}
{{- end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-view
  labels:
    {{- include "operator.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [quorate.dev]
    resources: {{ toJson $readable }}
    verbs: [get, list, watch]
  # The plugin and the console read from it whether an operator is active.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [{{ include "operator.fullname" . }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-edit
  labels:
    {{- include "operator.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [quorate.dev]
    resources: {{ toJson $writable }}
    verbs: [create, update, patch, delete, deletecollection]
---
# A controller of the Service Binding Specification aggregates this role, to read status.binding.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}-service-bindings
  labels:
    {{- include "operator.labels" . | nindent 4 }}
    servicebinding.io/controller: "true"
rules:
  - apiGroups: [quorate.dev]
    resources: [ensembles, ensembletenants]
    verbs: [get, list, watch]
{{- end }}
