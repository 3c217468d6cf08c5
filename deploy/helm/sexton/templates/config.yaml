# The settings that all members share. A change restarts them, one at a time.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  {{- range $name := list "SEXTON_MEMBER_ID" "SEXTON_MEMBERS" "SEXTON_ADVERTISE" "SEXTON_JOIN" "SEXTON_PREFER_STORED_ID" "SEXTON_PEER_PORT_OFFSET" }}
  {{- if hasKey $.Values.settings $name }}
  {{- fail (printf "settings.%s: the chart sets this variable for each member" $name) }}
  {{- end }}
  {{- end }}
  {{- range $name := list "SEXTON_CLUSTER_ID" "SEXTON_OBJECT_STORE" }}
  {{- $_ := required (printf "settings.%s is required" $name) (get $.Values.settings $name) }}
  {{- end }}
  {{- if and (not .Values.tls.secret) (not .Values.settings.SEXTON_INSECURE) }}
  {{- fail "tls.secret is required. Without TLS, set settings.SEXTON_INSECURE to 'true': whoever reaches the port can then delete every stream" }}
  {{- end }}
  {{- if and (not .Values.accessSecret) (not .Values.settings.SEXTON_INSECURE) }}
  {{- fail "accessSecret is required. Without it, set settings.SEXTON_INSECURE to 'true': whoever reaches the port can then delete every stream" }}
  {{- end }}
  {{- range $name, $value := .Values.settings }}
  {{ $name }}: {{ $value | quote }}
  {{- end }}
---
# Which member each pod runs on an empty volume. A pod reads its file when it starts, so a change here restarts no other member.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-members
data:
  {{- range $pod := list "1" "2" "3" }}
  {{- $id := get $.Values.memberIds $pod | default $pod | toString }}
  {{ $.Release.Name }}-{{ $pod }}: |
    SEXTON_MEMBER_ID={{ $id }}
    {{- if ne $id $pod }}
    SEXTON_JOIN=true
    {{- end }}
  {{- end }}
