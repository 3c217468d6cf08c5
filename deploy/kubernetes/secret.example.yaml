# An example that is not part of the kustomization. Create the real Secret without writing it to a file:
#
#   kubectl apply -f deploy/kubernetes/namespace.yaml
#   kubectl -n sexton create secret generic sexton-object-store \
#     --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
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
