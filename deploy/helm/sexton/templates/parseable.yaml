{{- /* What the containers of the helper and the gateway share. `part` is the values of one of them. */ -}}
{{- define "sexton.parseable.container" -}}
{{- $values := .root.Values }}
{{- $release := .root.Release.Name }}
{{- include "sexton.containerSettings" .root }}
env:
  - name: POD_NAMESPACE
    valueFrom:
      fieldRef:
        fieldPath: metadata.namespace
  - name: SEXTON_ENDPOINTS
    value: >-
      {{ range $pod := list 1 2 3 }}{{ if gt $pod 1 }},{{ end }}{{ include "sexton.address" (dict "pod" (printf "%s-%d" $release $pod) "release" $release) }}{{ end }}
  {{- if $values.tls.secret }}
  - name: SEXTON_TLS_CA_FILE
    value: /etc/sexton/tls/ca.crt
  - name: SEXTON_TOKEN_FILE
    value: /etc/sexton/token/token
  {{- end }}
  {{- range $name := .credentials }}
  - name: {{ $name }}
    valueFrom:
      secretKeyRef:
        name: {{ required "parseable.credentialsSecret is required" $values.parseable.credentialsSecret }}
        key: {{ $name }}
  {{- end }}
  {{- range $name, $value := .part.settings }}
  - name: {{ $name }}
    value: {{ $value | quote }}
  {{- end }}
resources:
  {{- toYaml .part.resources | nindent 2 }}
{{- if or $values.tls.secret $values.parseable.extraVolumeMounts }}
volumeMounts:
  {{- if $values.tls.secret }}
  - name: tls
    mountPath: /etc/sexton/tls
    readOnly: true
  - name: token
    mountPath: /etc/sexton/token
    readOnly: true
  {{- end }}
  {{- with $values.parseable.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
{{- end -}}

{{- /* What their pods share. */ -}}
{{- define "sexton.parseable.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
terminationGracePeriodSeconds: 60
{{ include "sexton.podSettings" . }}
{{- if or .Values.tls.secret .Values.parseable.extraVolumes }}
volumes:
  {{- with .Values.tls.secret }}
  # Without the key in this Secret: whoever has it is a member.
  - name: tls
    secret:
      secretName: {{ . }}
      items:
        - key: ca.crt
          path: ca.crt
  - name: token
    secret:
      secretName: {{ $.Values.parseable.tokenSecret }}
  {{- end }}
  {{- with .Values.parseable.extraVolumes }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
{{- end -}}

{{- if (.Values.parseable).enabled }}
{{- $parseable := .Values.parseable }}
{{- $helper := printf "%s-helper" .Release.Name }}
{{- $gateway := printf "%s-gateway" .Release.Name }}
{{- if not (kindIs "slice" ($parseable.ingestNodes | default list)) }}
{{- fail "parseable.ingestNodes must be a list, for example --set 'parseable.ingestNodes={http://ingest-1:8000,http://ingest-2:8000}'" }}
{{- end }}
{{- $isStandalone := and $parseable.standaloneNode (not $parseable.ingestNodes) (not $parseable.queryNode) }}
{{- $isDistributed := and (not $parseable.standaloneNode) $parseable.ingestNodes $parseable.queryNode }}
{{- if not (or $isStandalone $isDistributed) }}
{{- fail "set either parseable.standaloneNode, or parseable.ingestNodes and parseable.queryNode" }}
{{- end }}
{{- if and .Values.tls.secret (not (and .Values.accessSecret $parseable.tokenSecret)) }}
{{- fail "with tls.secret, the helper and the gateway need accessSecret and parseable.tokenSecret" }}
{{- end }}
# One helper is enough, and a second one does no harm. Kubernetes can therefore replace it while its node is silent.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $helper }}
  labels:
    app.kubernetes.io/name: {{ $helper }}
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $helper }}
  template:
    metadata:
      {{- include "sexton.podMetadata" (dict "values" $parseable "labels" (dict "app.kubernetes.io/name" $helper "sexton.io/client" "true")) | nindent 6 }}
    spec:
      {{- /* Purges wait for the helper, so it leaves a failed node after 30 s instead of the default 5 minutes. */}}
      {{- $tolerations := list }}
      {{- range $taint := list "node.kubernetes.io/unreachable" "node.kubernetes.io/not-ready" }}
      {{- $tolerations = append $tolerations (dict "key" $taint "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" 30) }}
      {{- end }}
      {{- include "sexton.parseable.pod" (dict "Values" .Values "moreTolerations" $tolerations) | nindent 6 }}
      containers:
        - name: helper
          args:
            - parseable
            - sync
            - --output=json
            {{- if $isStandalone }}
            - --standalone-node={{ $parseable.standaloneNode }}
            {{- else if $parseable.discover }}
            - --discover={{ $parseable.queryNode }}
            {{- else }}
            - --ingest-node={{ join "," $parseable.ingestNodes }}
            - --query-node={{ $parseable.queryNode }}
            {{- end }}
          {{- include "sexton.parseable.container" (dict "root" . "part" $parseable.helper "credentials" (list "P_USERNAME" "P_PASSWORD")) | nindent 10 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $gateway }}
  labels:
    app.kubernetes.io/name: {{ $gateway }}
spec:
  replicas: {{ $parseable.gateway.replicas }}
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $gateway }}
  template:
    metadata:
      {{- $annotations := dict "prometheus.io/scrape" "true" "prometheus.io/port" "8080" "prometheus.io/path" "/sexton/metrics" }}
      {{- include "sexton.podMetadata" (dict "values" $parseable "labels" (dict "app.kubernetes.io/name" $gateway "sexton.io/client" "true") "annotations" $annotations) | nindent 6 }}
    spec:
      {{- include "sexton.parseable.pod" . | nindent 6 }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: {{ $gateway }}
      containers:
        - name: gateway
          args:
            - parseable
            - gateway
            - --output=json
            {{- /* A flag overrides its variable. The Service and the probes need the port 8080. */}}
            {{- $listen := ($parseable.gateway.settings).SEXTON_LISTEN | default "" | toString }}
            - --listen={{ regexReplaceAll ":[0-9]+$" $listen "" | default "0.0.0.0" }}:8080
            {{- if $isStandalone }}
            - --node={{ $parseable.standaloneNode }}
            {{- else }}
            - --ingest={{ join "," $parseable.ingestNodes }}
            - --query={{ $parseable.queryNode }}
            {{- end }}
          ports:
            - name: http
              containerPort: 8080
          livenessProbe:
            httpGet:
              path: /sexton/livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # By default the gateway stays ready while Sexton has no majority, and forwards events.
          readinessProbe:
            httpGet:
              path: /sexton/readyz
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 3
          # The Service needs a moment to stop sending connections to a pod that ends.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          {{- include "sexton.parseable.container" (dict "root" . "part" $parseable.gateway) | nindent 10 }}
---
# The address for Parseable's clients and its console.
apiVersion: v1
kind: Service
metadata:
  name: {{ $gateway }}
  labels:
    app.kubernetes.io/name: {{ $gateway }}
spec:
  selector:
    app.kubernetes.io/name: {{ $gateway }}
  ports:
    - name: http
      port: 8080
      targetPort: http
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $gateway }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $gateway }}
{{- end }}
