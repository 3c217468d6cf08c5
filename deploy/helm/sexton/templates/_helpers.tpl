{{- /* The DNS name of a pod. $(POD_NAMESPACE) is expanded by Kubernetes. */ -}}
{{- define "sexton.address" -}}
{{ .pod }}.{{ .release }}-peers.$(POD_NAMESPACE).svc:7401
{{- end -}}

{{- /* The metadata of a pod: the chart's `labels` and `annotations`, and podLabels and podAnnotations of `values`. */ -}}
{{- define "sexton.podMetadata" -}}
{{- range $name, $_ := .values.podLabels }}
{{- if hasKey $.labels $name }}
{{- fail (printf "podLabels: the chart sets %s, and selects pods by it" $name) }}
{{- end }}
{{- end -}}
labels:
  {{- /* Kubernetes accepts only strings, and `--set NAME=true` gives a boolean. */}}
  {{- range $name, $value := mergeOverwrite .labels (.values.podLabels | default dict) }}
  {{ $name | quote }}: {{ $value | quote }}
  {{- end }}
{{- with mergeOverwrite (.annotations | default dict) (.values.podAnnotations | default dict) }}
annotations:
  {{- range $name, $value := . }}
  {{ $name | quote }}: {{ $value | quote }}
  {{- end }}
{{- end }}
{{- end -}}

{{- /* What all pods share: their user, and where they may run. `moreTolerations` come last, because the first match counts. */ -}}
{{- define "sexton.podSettings" -}}
securityContext:
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $name := list "imagePullSecrets" "nodeSelector" }}
{{- with get $.Values $name }}
{{ $name }}:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}
{{- with concat (.Values.tolerations | default list) (.moreTolerations | default list) }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{- /* What all containers share. If one refuses to start, its last log lines say what to do: the pod's status keeps them. */ -}}
{{- define "sexton.containerSettings" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end -}}
