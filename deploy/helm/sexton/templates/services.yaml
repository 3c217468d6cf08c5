# Gives each member a name. Addresses of members that are not ready are published too: a member is ready only when there
# is a leader, and the members can elect one only when they find each other. The leader must also reach a new member, which
# is not ready until it has a vote.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-peers
  labels:
    app.kubernetes.io/name: {{ .Release.Name }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: {{ .Release.Name }}
  ports:
    - name: grpc
      port: 7401
      targetPort: grpc
      appProtocol: {{ ternary "https" "kubernetes.io/h2c" (ne .Values.tls.secret "") }}
---
# The address for clients: any ready member accepts any call.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels:
    app.kubernetes.io/name: {{ .Release.Name }}
spec:
  selector:
    app.kubernetes.io/name: {{ .Release.Name }}
  ports:
    - name: grpc
      port: 7401
      targetPort: grpc
      appProtocol: {{ ternary "https" "kubernetes.io/h2c" (ne .Values.tls.secret "") }}
    - name: http
      port: 7411
      targetPort: http
