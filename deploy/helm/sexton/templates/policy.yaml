{{- if (.Values.initialPolicy).enabled }}
# Sets the policy of a cluster that has none. The Job also runs after a reinstall on retained volumes, and at each sync of Argo CD.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-policy
  annotations:
    helm.sh/hook: post-install
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  # The members may still be starting.
  backoffLimit: 10
  # `helm template | kubectl apply` ignores the hook, and cannot change a Job that still exists.
  ttlSecondsAfterFinished: 60
  template:
    metadata:
      labels:
        sexton.io/client: 'true'
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      {{- include "sexton.podSettings" . | nindent 6 }}
      containers:
        - name: policy
          {{- include "sexton.containerSettings" . | nindent 10 }}
          args:
            - policy
            - set
            - --if-unset
            - --default-grace-period={{ .Values.initialPolicy.defaultGracePeriod }}
            - --min-grace-period={{ .Values.initialPolicy.minGracePeriod }}
            - --max-purges-per-hour={{ .Values.initialPolicy.maxPurgesPerHour }}
            - --endpoints={{ .Release.Name }}.{{ .Release.Namespace }}.svc:7401
            - --timeout=1m
            {{- if .Values.tls.secret }}
            - --tls-ca-file=/etc/sexton/tls/ca.crt
            - --tls-cert-file=/etc/sexton/tls/tls.crt
            - --tls-key-file=/etc/sexton/tls/tls.key
            {{- end }}
            {{- if .Values.initialPolicy.tokenSecret }}
            - --token-file=/etc/sexton/token/token
            {{- end }}
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
            limits:
              memory: 256Mi
          {{- if or .Values.tls.secret .Values.initialPolicy.tokenSecret }}
          volumeMounts:
            {{- if .Values.tls.secret }}
            - name: tls
              mountPath: /etc/sexton/tls
              readOnly: true
            {{- end }}
            {{- if .Values.initialPolicy.tokenSecret }}
            - name: token
              mountPath: /etc/sexton/token
              readOnly: true
            {{- end }}
      volumes:
        {{- with .Values.tls.secret }}
        - name: tls
          secret:
            secretName: {{ . }}
        {{- end }}
        {{- with .Values.initialPolicy.tokenSecret }}
        - name: token
          secret:
            secretName: {{ . }}
        {{- end }}
          {{- end }}
{{- end }}
