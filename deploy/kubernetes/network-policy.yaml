# Port 7401 is open to the members, and to pods with the label sexton.io/client=true in any namespace. Port 7411 is read-only,
# and open to all. On both, a caller also needs a token or a certificate. Only the probes need neither.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: sexton
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: sexton
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: sexton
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
              app.kubernetes.io/name: sexton
      ports:
        - port: peer
