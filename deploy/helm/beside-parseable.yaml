# Example values for Sexton beside Parseable's own Helm chart, version 3.2.10, installed as the release `parseable` in the namespace
# `parseable`. That chart sets P_INGESTOR_ENDPOINT and P_QUERIER_ENDPOINT itself.
# "Beside Parseable" in docs/operating/kubernetes.md has the commands.

image:
  # Where you have pushed the image of deploy/Dockerfile.
  repository: example.com/sexton

settings:
  SEXTON_CLUSTER_ID: logs-eu-1
  # From s3.bucket, s3.url and s3.region in Parseable's Secret.
  SEXTON_OBJECT_STORE: s3://logs?endpoint=https://s3.example.com&region=eu-central-1
  # Backups are kept below .sexton/backups/ in that bucket. A separate bucket is better, because it survives the loss of the first.
  # SEXTON_BACKUP_TO: s3://logs-backup/sexton?endpoint=https://s3.example.com&region=eu-central-1

tls:
  secret: sexton-tls
  # To let cert-manager create that Secret, name your issuer:
  # issuerRef: { name: logs-ca, kind: ClusterIssuer }
accessSecret: sexton-access

parseable:
  enabled: true
  tokenSecret: sexton-operator
  # For deploymentMode: distributed. The helper finds new pods by itself. After you have scaled down, release each pod that is gone:
  #
  #   kubectl -n sexton exec deployment/sexton-helper -- \
  #     sexton parseable release parseable-ingestor-2.parseable-ingestor-headless.parseable.svc.cluster.local:8000
  discover: true
  # If your cluster has another domain than cluster.local, correct these names.
  queryNode: http://parseable-querier-service.parseable.svc.cluster.local
  ingestNodes: [http://parseable-ingestor-service.parseable.svc.cluster.local]
  # For deploymentMode: standalone, use this instead of queryNode and ingestNodes:
  # standaloneNode: http://parseable-standalone-service.parseable.svc.cluster.local
