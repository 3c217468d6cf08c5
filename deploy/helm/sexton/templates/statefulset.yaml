{{- $spec := include "sexton.memberPod" . }}
{{- /* A pod reads the settings only when it starts, so they count too. The members restart exactly when this checksum changes. */}}
{{- $checksum := list .Values.settings (.Values.podLabels | default dict) (.Values.podAnnotations | default dict) (fromYaml $spec) | toJson | sha256sum }}
{{- include "sexton.checkRollout" (dict "root" . "checksum" $checksum) }}
# Three members. Volumes are never deleted automatically, because a member that has lost its disk must return as a
# new member and not under its old id: see "Replace a member" in docs/operating/kubernetes.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels:
    app.kubernetes.io/name: {{ .Release.Name }}
spec:
  serviceName: {{ .Release.Name }}-peers
  replicas: 3
  # Member ids start at 1. With this setting the pods are sexton-1 to sexton-3.
  ordinals:
    start: 1
  # Start all pods together. In order, the second pod would wait until the first is ready, but the first is
  # ready only when a majority runs. An update restarts one pod at a time, from the highest number down,
  # and does not look at the lower ones.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  # A new pod has a new address, and is ready once the leader has found it. The third member must find it too before the
  # next pod stops, but the name servers of Kubernetes often keep the old address for 30 s.
  minReadySeconds: 30
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ .Release.Name }}
  template:
    metadata:
      {{- $annotations := dict "prometheus.io/scrape" "true" "prometheus.io/port" "7411" "prometheus.io/path" "/metrics" }}
      {{- if .Values.tls.secret }}
      {{- $_ := set $annotations "prometheus.io/scheme" "https" }}
      {{- end }}
      {{- $_ := set $annotations "checksum/pod" $checksum }}
      {{- include "sexton.podMetadata" (dict "values" .Values "labels" (dict "app.kubernetes.io/name" .Release.Name) "annotations" $annotations) | nindent 6 }}
    spec:
      {{- $spec | nindent 6 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
