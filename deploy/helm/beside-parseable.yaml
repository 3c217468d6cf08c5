# Example values for Sexton beside Parseable's own Helm chart, version 3, installed as the release `parseable` in the namespace
# `parseable`.
#
# Parseable must use a bucket: set parseable.store.type in its chart, here to s3-store. Its default, local-store, keeps the data on
# a volume of Parseable's pod, which Sexton's three members cannot reach.
#
# Sexton cannot use Parseable's Secret, because its keys have other names. Copy the login from it:
#
#   value() { kubectl -n parseable get secret parseable-env-secret -o "jsonpath={.data.$1}" | base64 -d; }
#   kubectl create namespace sexton
#   secret() { kubectl -n sexton create secret generic "$@"; }
#   secret sexton-parseable --from-literal=P_USERNAME="$(value username)" --from-literal=P_PASSWORD="$(value password)"
#
# Create the other Secrets, and install the chart. The keys for the store need more permissions than Parseable's: see
# "Permissions" in docs/reference/object-stores.md. The principal `pods` lets you run `sexton` in the members' pods.
#
#   sexton token create --name alice --role admin --token-to alice.token --entry-to access.json
#   sexton token create --name parseable --role operator --token-to parseable.token --entry-to access.json
#   jq '.principals += [{name: "pods", role: "admin", certificates: ["sexton.sexton.svc"]}]' access.json >access.new
#   mv access.new access.json
#   secret sexton-access --from-file=access.json
#   secret sexton-admin --from-file=token=alice.token
#   secret sexton-operator --from-file=token=parseable.token
#   secret sexton-object-store --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
#   helm install sexton deploy/helm/sexton --namespace sexton --values deploy/helm/beside-parseable.yaml
#
# Then point Parseable's clients and its Ingress at the Service sexton-gateway.sexton.svc, port 8080.

image:
  # Where you have pushed the image of deploy/Dockerfile.
  repository: example.com/sexton

settings:
  SEXTON_CLUSTER_ID: logs-eu-1
  # From s3.bucket, s3.url and s3.region in Parseable's Secret.
  SEXTON_OBJECT_STORE: s3://logs?endpoint=https://s3.example.com&region=eu-central-1
  SEXTON_BACKUP_TO: s3://logs-backup/sexton?endpoint=https://s3.example.com&region=eu-central-1

tls:
  secret: sexton-tls
  # Your issuer in cert-manager. Without cert-manager, remove this line and create the Secret as sexton/values.yaml describes.
  issuerRef: { name: logs-ca, kind: ClusterIssuer }
accessSecret: sexton-access
initialPolicy:
  tokenSecret: sexton-admin

parseable:
  enabled: true
  tokenSecret: sexton-operator
  # For deploymentMode: distributed. The helper finds new pods by itself. After you have scaled down, release each pod that is gone:
  #
  #   kubectl -n sexton exec sexton-helper-0 -- \
  #     sexton parseable release parseable-ingestor-2.parseable-ingestor-headless.parseable.svc.cluster.local:8000
  discover: true
  queryNode: http://parseable-querier-service.parseable.svc
  ingestNodes: [http://parseable-ingestor-service.parseable.svc]
  # For deploymentMode: standalone, use this instead of queryNode and ingestNodes:
  # standaloneNode: http://parseable-standalone-service.parseable.svc
