{{- $name := include "operator.fullname" . }}
{{- $labels := include "operator.labels" . }}
{{- $alertLabels := default list .Values.metrics.alertLabels }}
{{- range $alertLabels }}
{{- if has . (splitList " " "area code condition container endpoint ensemble id instance job kind le limit namespace pod quantile reason role rule severity tenant use zone") }}
{{- fail (printf "metrics.alertLabels: the metrics or alerts already have a label %s: use another key, such as example.com/%s" . .) }}
{{- end }}
{{- end }}
{{- with .Values.metrics.podMonitor }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- merge (dict) (default dict .labels) (fromYaml $labels) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "operator.selector" $ | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      path: /metrics
      interval: {{ .interval }}
      honorLabels: true # keep the Ensemble's namespace label instead of the operator's
{{- end }}
{{- end }}
{{- with .Values.metrics.serviceMonitor }}
{{- if .enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-metrics
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  clusterIP: None
  selector:
    {{- include "operator.selector" $ | nindent 4 }}
  ports:
    - name: http
      port: 8081
      targetPort: http
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- merge (dict) (default dict .labels) (fromYaml $labels) | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "operator.selector" $ | nindent 6 }}
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .interval }}
      honorLabels: true # keep the Ensemble's namespace label instead of the operator's
{{- end }}
{{- end }}
{{- with .Values.metrics.memberPodMonitor }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-members
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- merge (dict) (default dict .labels) (fromYaml $labels) | toYaml | nindent 4 }}
spec:
  namespaceSelector:
    {{- if $.Values.watch.allNamespaces }}
    any: true
    {{- else }}
    matchNames:
      {{- default (list $.Release.Namespace) $.Values.watch.namespaces | uniq | toYaml | nindent 6 }}
    {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/component: member
  podTargetLabels: {{ concat (list "quorate.dev/ensemble" "quorate.dev/member-id") $alertLabels | toJson }}
  podMetricsEndpoints:
    - port: admin
      path: /metrics
      interval: {{ .interval }}
{{- end }}
{{- end }}
{{- with .Values.metrics.memberServiceMonitor }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}-members
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- merge (dict) (default dict .labels) (fromYaml $labels) | toYaml | nindent 4 }}
spec:
  namespaceSelector:
    {{- if $.Values.watch.allNamespaces }}
    any: true
    {{- else }}
    matchNames:
      {{- default (list $.Release.Namespace) $.Values.watch.namespaces | uniq | toYaml | nindent 6 }}
    {{- end }}
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/component: member
  podTargetLabels: {{ concat (list "quorate.dev/ensemble" "quorate.dev/member-id") $alertLabels | toJson }}
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ .interval }}
{{- end }}
{{- end }}
{{- with .Values.metrics.prometheusRule }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- merge (dict) (default dict .labels) (fromYaml $labels) | toYaml | nindent 4 }}
spec:
  {{- $grouping := "by (namespace, " }}
  {{- range $alertLabels }}
  {{- $grouping = printf "%s%s, " $grouping (regexReplaceAll "\\W" . "_") }}
  {{- end }}
  {{- $docsUrl := .docsUrl }}
  {{- $changes := deepCopy (default dict .alerts) }}
  {{- $spec := $.Files.Get "files/alerts.yaml" | replace "by (namespace, " $grouping | fromYaml }}
  {{- range $group := $spec.groups }}
  {{- $rules := list }}
  {{- range $rule := $group.rules }}
  {{- $change := default dict (get $changes $rule.alert) }}
  {{- $_ := unset $changes $rule.alert }}
  {{- with $change.severity }}
  {{- $_ := set $rule.labels "severity" . }}
  {{- end }}
  {{- with $change.for }}
  {{- $_ := set $rule "for" . }}
  {{- end }}
  {{- with $docsUrl }}
  {{- $_ := set $rule.annotations "runbook_url" (print (trimSuffix "/" .) (trimPrefix "docs" $rule.annotations.runbook_url)) }}
  {{- else }}
  {{- $_ := unset $rule.annotations "runbook_url" }}
  {{- end }}
  {{- if dig "enabled" true $change }}
  {{- $rules = append $rules $rule }}
  {{- end }}
  {{- end }}
  {{- $_ := set $group "rules" $rules }}
  {{- end }}
  {{- with keys $changes }}
  {{- fail (printf "metrics.prometheusRule.alerts: there is no alert %s" (sortAlpha . | join ", ")) }}
  {{- end }}
  {{- toYaml $spec | nindent 2 }}
{{- end }}
{{- end }}
{{- with .Values.metrics.dashboard }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- merge (dict) (default dict .labels) (fromYaml $labels) | toYaml | nindent 4 }}
data:
  quorate.json: |-
    {{- $.Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
{{- end }}
