{{- $name := include "operator.fullname" . }}
{{- $labels := include "operator.labels" . }}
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
  podTargetLabels: [quorate.dev/ensemble, quorate.dev/member-id]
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
  podTargetLabels: [quorate.dev/ensemble, quorate.dev/member-id]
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
  {{- with .docsUrl }}
  {{- $spec := $.Files.Get "files/alerts.yaml" | fromYaml }}
  {{- $runbooks := printf "%s/operate/runbooks.md" (trimSuffix "/" .) }}
  {{- range $spec.groups }}
  {{- range .rules }}
  {{- $_ := set .annotations "runbook_url" (printf "%s#%s" $runbooks (lower .alert)) }}
  {{- end }}
  {{- end }}
  {{- toYaml $spec | nindent 2 }}
  {{- else }}
  {{- $.Files.Get "files/alerts.yaml" | nindent 2 }}
  {{- end }}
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
