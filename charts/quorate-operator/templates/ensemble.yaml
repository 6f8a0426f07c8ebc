{{- if (.Values.ensemble).create }}
{{- $namespace := include "operator.ensembleNamespace" . }}
{{- if not (or .Values.watch.allNamespaces (has $namespace (include "operator.namespaces" . | splitList ","))) }}
{{- fail (printf "ensemble.namespace is %s, which the operator does not watch: add it to watch.namespaces" $namespace) }}
{{- end }}
{{- if and ((.Values.ensemble.spec).tenants).namespaceSelector (not .Values.watch.allNamespaces) }}
{{- fail "ensemble.spec.tenants.namespaceSelector needs watch.allNamespaces" }}
{{- end }}
{{- /*
Helm cannot install a CRD and one of its objects together, so a hook applies the Ensemble. The release therefore does
not own it, and uninstalling never deletes it.
*/}}
{{- $account := printf "%s-ensemble" (include "operator.fullname" .) }}
{{- $name := default "zk" .Values.ensemble.name }}
{{- $labels := include "operator.otherLabels" (list . "ensemble") }}
{{- $metadata := dict "name" $name "namespace" $namespace "labels" (default dict .Values.commonLabels) }}
{{- $ensemble := dict "apiVersion" "quorate.dev/v1alpha1" "kind" "Ensemble" "metadata" $metadata "spec" (default dict .Values.ensemble.spec) }}
{{- $annotations := dict "helm.sh/hook" "post-install,post-upgrade,post-rollback" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{ include "operator.hookPod" (dict "root" . "name" "ensemble" "annotations" $annotations "serviceAccount" $account "class" "EnsembleInstaller" "arguments" (list (toJson $ensemble))) }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
  annotations:
    {{- /* Argo CD compares no hooks, so every change of the Ensemble must also change an ordinary object. */}}
    checksum/ensemble: {{ toJson $ensemble | sha256sum | quote }}
automountServiceAccountToken: false
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $account }}
  namespace: {{ $namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [quorate.dev]
    resources: [ensembles]
    resourceNames: [{{ quote $name }}]
    verbs: [create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $account }}
  namespace: {{ $namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $account }}
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
{{- end }}
