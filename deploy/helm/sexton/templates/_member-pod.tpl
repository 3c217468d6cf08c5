{{- /* The spec of a member's pod. */ -}}
{{- define "sexton.memberPod" -}}
automountServiceAccountToken: false
# Off, because the Service `sexton` would add SEXTON_PORT and similar variables to the environment, from
# which the settings are read.
enableServiceLinks: false
# After SIGTERM the node transfers leadership, finishes calls in flight and closes the database.
terminationGracePeriodSeconds: 60
{{- include "sexton.podSettings" . | nindent 0 }}
{{- with .Values.serviceAccountName }}
serviceAccountName: {{ . }}
{{- end }}
{{- if .Values.tls.secret }}
# The command line must reach this pod's member without a name server. The certificate has this name, but may lack 127.0.0.1.
hostAliases:
  - ip: 127.0.0.1
    hostnames: [{{ .Release.Name }}.{{ .Release.Namespace }}.svc]
{{- end }}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels:
            app.kubernetes.io/name: {{ .Release.Name }}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels:
        app.kubernetes.io/name: {{ .Release.Name }}
containers:
  - name: sexton
    {{- include "sexton.containerSettings" . | nindent 4 }}
    # As in the image, and the id of the member from a file.
    command: [tini, --, node, --no-memory-reducer, --env-file=/etc/sexton/members/$(POD_NAME), /app/dist/cli/main.js]
    args: [serve]
    envFrom:
      - configMapRef:
          name: {{ .Release.Name }}
      {{- with .Values.credentialsSecret }}
      - secretRef:
          name: {{ . }}
      {{- end }}
    env:
      - name: POD_NAME
        valueFrom:
          fieldRef:
            fieldPath: metadata.name
      - name: POD_NAMESPACE
        valueFrom:
          fieldRef:
            fieldPath: metadata.namespace
      # The id in the file counts only for a volume that was never used.
      - name: SEXTON_PREFER_STORED_ID
        value: 'true'
      - name: SEXTON_PEER_PORT_OFFSET
        value: '20'
      - name: SEXTON_ADVERTISE
        value: {{ include "sexton.address" (dict "pod" "$(POD_NAME)" "release" .Release.Name) }}
      - name: SEXTON_MEMBERS
        value: >-
          {{ range $pod := list 1 2 3 }}{{ if gt $pod 1 }},{{ end }}{{ $pod }}={{ include "sexton.address" (dict "pod" (printf "%s-%d" $.Release.Name $pod) "release" $.Release.Name) }}{{ end }}
      {{- if .Values.tls.secret }}
      - name: SEXTON_TLS_CERT_FILE
        value: /etc/sexton/tls/tls.crt
      - name: SEXTON_TLS_KEY_FILE
        value: /etc/sexton/tls/tls.key
      - name: SEXTON_TLS_CLIENT_CA_FILE
        value: /etc/sexton/tls/ca.crt
      # For the command line in this pod. The endpoint is this pod: see hostAliases.
      - name: SEXTON_TLS_CA_FILE
        value: /etc/sexton/tls/ca.crt
      - name: SEXTON_ENDPOINTS
        value: {{ .Release.Name }}.{{ .Release.Namespace }}.svc:7401
      {{- else }}
      # For the command line in this pod. By default, it expects all three members on this machine.
      - name: SEXTON_ENDPOINTS
        value: 127.0.0.1:7401
      {{- end }}
      {{- if .Values.accessSecret }}
      - name: SEXTON_ACCESS_FILE
        value: /etc/sexton/access/access.json
      {{- end }}
      {{- if .Values.alarmWebhookSecret }}
      - name: SEXTON_ALARM_WEBHOOK
        value: file:/etc/sexton/webhook/url
      {{- end }}
      {{- if .Values.noticeWebhookSecret }}
      - name: SEXTON_NOTICE_WEBHOOK
        value: file:/etc/sexton/notice-webhook/url
      {{- end }}
    ports:
      - name: grpc
        containerPort: 7401
      - name: http
        containerPort: 7411
      - name: peer
        containerPort: 7421
    # Five minutes, because a node verifies all checksums of its log when it opens it, and because the
    # first start waits for the other members.
    startupProbe:
      httpGet:
        path: /livez
        port: http
        {{- if .Values.tls.secret }}
        scheme: HTTPS
        {{- end }}
      periodSeconds: 5
      timeoutSeconds: 5
      failureThreshold: 60
    # Allows many failures, because a restart helps only if the process hangs.
    livenessProbe:
      httpGet:
        path: /livez
        port: http
        {{- if .Values.tls.secret }}
        scheme: HTTPS
        {{- end }}
      periodSeconds: 10
      timeoutSeconds: 5
      failureThreshold: 6
    # Makes a linearizable read. Ready means that this member has a vote, and reaches a leader with a majority.
    readinessProbe:
      httpGet:
        path: /readyz?voter
        port: http
        {{- if .Values.tls.secret }}
        scheme: HTTPS
        {{- end }}
      periodSeconds: 5
      timeoutSeconds: 3
      failureThreshold: 2
    resources:
      {{- toYaml .Values.resources | nindent 6 }}
    volumeMounts:
      - name: data
        mountPath: /var/lib/sexton
      - name: members
        mountPath: /etc/sexton/members
        readOnly: true
      {{- if .Values.tls.secret }}
      - name: tls
        mountPath: /etc/sexton/tls
        readOnly: true
      {{- end }}
      {{- if .Values.accessSecret }}
      - name: access
        mountPath: /etc/sexton/access
        readOnly: true
      {{- end }}
      {{- if .Values.alarmWebhookSecret }}
      - name: webhook
        mountPath: /etc/sexton/webhook
        readOnly: true
      {{- end }}
      {{- if .Values.noticeWebhookSecret }}
      - name: notice-webhook
        mountPath: /etc/sexton/notice-webhook
        readOnly: true
      {{- end }}
      {{- with .Values.extraVolumeMounts }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
volumes:
  - name: members
    configMap:
      name: {{ .Release.Name }}-members
  {{- with .Values.tls.secret }}
  - name: tls
    secret:
      secretName: {{ . }}
  {{- end }}
  {{- with .Values.accessSecret }}
  - name: access
    secret:
      secretName: {{ . }}
  {{- end }}
  {{- with .Values.alarmWebhookSecret }}
  - name: webhook
    secret:
      secretName: {{ . }}
  {{- end }}
  {{- with .Values.noticeWebhookSecret }}
  - name: notice-webhook
    secret:
      secretName: {{ . }}
  {{- end }}
  {{- with .Values.extraVolumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}
