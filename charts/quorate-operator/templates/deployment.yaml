apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "operator.fullname" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "operator.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicaCount }}
  selector:
    matchLabels:
      {{- include "operator.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "operator.podLabels" . | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "operator.serviceAccount" . }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 10
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      securityContext:
        {{- include "operator.podSecurityContext" . | nindent 8 }}
      containers:
        - name: operator
          image: {{ include "operator.image" . }}
          imagePullPolicy: {{ include "operator.pullPolicy" . }}
          env:
            - name: QUORATE_NAMESPACES
              value: {{ include "operator.namespaces" . | quote }}
            - name: QUORATE_LEASE
              value: {{ include "operator.fullname" . }}
            {{- $duration := (.Values.lease).durationSeconds | default 15 | int }}
            {{- $deadline := (.Values.lease).renewDeadlineSeconds | default 10 | int }}
            {{- if lt (sub $duration $deadline) 5 }}
            {{- fail "lease.durationSeconds must be at least 5 more than lease.renewDeadlineSeconds" }}
            {{- end }}
            - name: QUORATE_LEASE_DURATION_MS
              value: {{ mul $duration 1000 | quote }}
            - name: QUORATE_LEASE_RENEW_DEADLINE_MS
              value: {{ mul $deadline 1000 | quote }}
            - name: QUORATE_HTTP
              value: ":8081"
            - name: QUORATE_BUSY_POLL_MS
              value: {{ .Values.poll.busyMs | quote }}
            - name: QUORATE_SETTLED_POLL_MS
              value: {{ .Values.poll.settledMs | quote }}
            - name: QUORATE_SERVER_IMAGE
              value: {{ include "operator.otherImage" (list . "ensemble" .Values.serverImage) | quote }}
            - name: QUORATE_TOOLS_IMAGE
              value: {{ include "operator.otherImage" (list . "tools" .Values.toolsImage) | quote }}
            - name: QUORATE_RESTRICTIONS
              value: {{ include "operator.restrictions" . | quote }}
            {{- with .Values.metrics.alertLabels }}
            - name: QUORATE_ALERT_LABELS
              value: {{ join "," . | quote }}
            {{- end }}
            {{- /* The defaults apply to helm upgrade --reuse-values from a chart without these values. */}}
            - name: QUORATE_LOG_LEVEL
              value: {{ .Values.logLevel | default "INFO" | upper | quote }}
            - name: QUORATE_LOG_FORMAT
              value: {{ .Values.logFormat | default "text" | quote }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: http
              containerPort: 8081
              protocol: TCP
          {{- /* Startup needs seconds of CPU time, which can take minutes on a busy node. A restart would only repeat it. */}}
          startupProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 1800
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- /* A spread constraint for zones would make the scheduler ignore the one for nodes where nodes have no zone. */}}
      {{- $affinity := deepCopy (.Values.affinity | default dict) }}
      {{- if not (or .Values.topologySpreadConstraints (hasKey $affinity "podAntiAffinity")) }}
      {{- $term := dict "topologyKey" "topology.kubernetes.io/zone" "labelSelector" (dict "matchLabels" (include "operator.selector" . | fromYaml)) }}
      {{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $term))) }}
      {{- end }}
      {{- with $affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        {{- if .Values.topologySpreadConstraints }}
        {{- toYaml .Values.topologySpreadConstraints | nindent 8 }}
        {{- else }}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "operator.selector" . | nindent 14 }}
        {{- end }}
