# The Secrets that the pods need, as an example that is not part of the kustomization. "Install" in docs/operating/kubernetes.md
# has the commands that create the real ones.
apiVersion: v1
kind: Secret
metadata:
  name: sexton-object-store
  namespace: sexton
type: Opaque
stringData:
  AWS_ACCESS_KEY_ID: replace-me
  AWS_SECRET_ACCESS_KEY: replace-me
---
# The certificate must name sexton.sexton.svc, and sexton-1.sexton-peers.sexton.svc to sexton-3.sexton-peers.sexton.svc.
apiVersion: v1
kind: Secret
metadata:
  name: sexton-tls
  namespace: sexton
type: Opaque
stringData:
  ca.crt: replace-me
  tls.crt: replace-me
  tls.key: replace-me
---
# Who may do what: see "The access file" in docs/operating/security.md.
apiVersion: v1
kind: Secret
metadata:
  name: sexton-access
  namespace: sexton
type: Opaque
stringData:
  access.json: replace-me
---
# Only for parseable.yaml: the token of an operator, for the helper and the gateway.
apiVersion: v1
kind: Secret
metadata:
  name: sexton-operator
  namespace: sexton
type: Opaque
stringData:
  token: replace-me
---
# Only for parseable.yaml: the login of Parseable's nodes.
apiVersion: v1
kind: Secret
metadata:
  name: sexton-parseable
  namespace: sexton
type: Opaque
stringData:
  P_USERNAME: replace-me
  P_PASSWORD: replace-me
