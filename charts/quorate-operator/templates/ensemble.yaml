{{- if (.Values.ensemble).create }}
{{- $namespace := include "operator.ensembleNamespace" . }}
{{- if not (or .Values.watch.allNamespaces (has $namespace (include "operator.namespaces" . | splitList ","))) }}
{{- fail (printf "ensemble.namespace is %s, which the operator does not watch: add it to watch.namespaces" $namespace) }}
{{- end }}
{{- /*
Helm cannot install a CRD and one of its objects together, so the install that brings the CRD creates the Ensemble as a
hook. The meta.helm.sh annotations let the next upgrade adopt it as an ordinary object. helm template knows no kinds,
not even Namespace, and gets an ordinary object.
*/}}
{{- $apis := .Capabilities.APIVersions }}
{{- $asHook := and .Values.ensemble.installHook .Release.IsInstall ($apis.Has "v1/Namespace") (not ($apis.Has "quorate.dev/v1alpha1/Ensemble")) }}
{{- if $asHook }}
{{- /* Without --wait, Helm runs hooks before the API server serves a new CRD. An active operator shows that it does. */}}
{{- $first := dict "helm.sh/hook" "post-install" "helm.sh/hook-weight" "-1" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{ include "operator.checkPod" (list . "wait" $first list) }}
---
{{- end }}
apiVersion: quorate.dev/v1alpha1
kind: Ensemble
metadata:
  name: {{ default "zk" .Values.ensemble.name | quote }}
  namespace: {{ $namespace | quote }}
  labels:
    {{- include "operator.otherLabels" (list . "ensemble") | nindent 4 }}
  annotations:
    # Removing the release must not stop the service or delete its data.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false,SkipDryRunOnMissingResource=true
    {{- if $asHook }}
    helm.sh/hook: post-install
    meta.helm.sh/release-name: {{ .Release.Name | quote }}
    meta.helm.sh/release-namespace: {{ .Release.Namespace | quote }}
    {{- end }}
spec:
  {{- default dict .Values.ensemble.spec | toYaml | nindent 2 }}
{{- end }}
