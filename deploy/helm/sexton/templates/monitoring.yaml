{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  {{- with .Values.serviceMonitor.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  # Only the service for clients has the port `http`.
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ .Release.Name }}
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      {{- with .Values.tls.secret }}
      scheme: https
      tlsConfig:
        ca:
          secret:
            name: {{ . }}
            key: ca.crt
        serverName: {{ $.Release.Name }}.{{ $.Release.Namespace }}.svc
      {{- end }}
      {{- with .Values.serviceMonitor.tokenSecret }}
      authorization:
        credentials:
          name: {{ . }}
          key: token
      {{- end }}
{{- if (.Values.parseable).enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}-gateway
  {{- with .Values.serviceMonitor.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ .Release.Name }}-gateway
  endpoints:
    - port: http
      path: /sexton/metrics
      interval: {{ .Values.serviceMonitor.interval }}
{{- end }}
{{- end }}
{{- if .Values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  {{- with .Values.prometheusRule.labels }}
  labels:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  groups:
    {{- (.Files.Get "files/alerts.yaml" | fromYaml).groups | toYaml | nindent 4 }}
    {{- if .Values.serviceMonitor.enabled }}
    # A pod that does not exist has no target, so the alerts need to know how many should run. A job has the name of its Service.
    - name: sexton-declared
      rules:
        - record: sexton:members:declared
          expr: vector(3)
          labels:
            job: {{ .Release.Name | quote }}
            namespace: {{ .Release.Namespace | quote }}
        {{- if (.Values.parseable).enabled }}
        - record: sexton:gateways:declared
          expr: vector({{ .Values.parseable.gateway.replicas | int }})
          labels:
            job: {{ .Release.Name }}-gateway
            namespace: {{ .Release.Namespace | quote }}
        {{- end }}
    {{- end }}
{{- end }}
