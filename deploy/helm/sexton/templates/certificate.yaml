{{- with .Values.tls.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $.Release.Name }}
spec:
  secretName: {{ required "tls.secret is required with tls.issuerRef" $.Values.tls.secret }}
  issuerRef:
    {{- toYaml . | nindent 4 }}
  dnsNames:
    - {{ $.Release.Name }}.{{ $.Release.Namespace }}.svc
    {{- range $pod := list 1 2 3 }}
    - {{ $.Release.Name }}-{{ $pod }}.{{ $.Release.Name }}-peers.{{ $.Release.Namespace }}.svc
    {{- end }}
  # A member shows the same certificate when it calls another member.
  usages: [digital signature, server auth, client auth]
  privateKey:
    algorithm: ECDSA
    rotationPolicy: Always
{{- end }}
