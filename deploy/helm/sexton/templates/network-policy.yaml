{{- if .Values.networkPolicy.enabled }}
# Without TLS and an access file, any program that reaches port 7401 can delete streams. Port 7411 is read-only.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: {{ .Release.Name }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: {{ .Release.Name }}
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              sexton.io/client: 'true'
      ports:
        - port: grpc
    - ports:
        - port: http
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: {{ .Release.Name }}
      ports:
        - port: peer
{{- end }}
