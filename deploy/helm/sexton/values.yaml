# The three members need three Kubernetes nodes. With fewer, pods stay Pending and `helm install` times out.
# Build and push the image of deploy/Dockerfile. Then create the Secrets, and install the chart:
#
#   peers=sexton-peers.sexton.svc
#   sh deploy/certificates.sh certificates sexton.sexton.svc,sexton-1.$peers,sexton-2.$peers,sexton-3.$peers
#   sexton token create --name alice --role admin --token-to alice.token --entry-to access.json
#   jq '.principals += [{name: "pods", role: "admin", certificates: ["sexton.sexton.svc"]}]' access.json >access.new
#   mv access.new access.json
#   kubectl create namespace sexton
#   secret() { kubectl -n sexton create secret generic "$@"; }
#   secret sexton-tls --from-file=certificates/ca.crt \
#     --from-file=tls.crt=certificates/sexton.sexton.svc.crt --from-file=tls.key=certificates/sexton.sexton.svc.key
#   secret sexton-access --from-file=access.json
#   secret sexton-object-store --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
#   helm install sexton deploy/helm/sexton --namespace sexton --set image.repository=example.com/sexton \
#     --set settings.SEXTON_CLUSTER_ID=logs-eu-1 \
#     --set settings.SEXTON_OBJECT_STORE='s3://parseable-logs?region=eu-central-1' \
#     --set settings.SEXTON_BACKUP_TO='s3://logs-backup/sexton?region=eu-central-1' \
#     --set tls.secret=sexton-tls --set accessSecret=sexton-access
#   kubectl -n sexton exec sexton-1 -- sexton status

image:
  repository: sexton
  # Default: the version of the chart's application.
  tag: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The variables of `sexton serve`, the same for all members; sexton.env.example explains each of them. The chart sets
# those that name a member: SEXTON_MEMBER_ID, SEXTON_MEMBERS, SEXTON_ADVERTISE and SEXTON_JOIN. Use strings.
# A change restarts the members one at a time. After a change in the Secret credentialsSecret, use `kubectl rollout restart`.
# For pods with IPv6 addresses, set SEXTON_LISTEN: '[::]:7401' and SEXTON_HTTP_LISTEN: '[::]:7411'.
settings:
  # Required. Can never be changed.
  SEXTON_CLUSTER_ID: ''
  # Required.
  SEXTON_OBJECT_STORE: ''
  SEXTON_LOG_LEVEL: info
  # The leader's scan of the bucket for damage, residue and storage use. 'off': only on request.
  SEXTON_SCAN_EVERY: 24h
  SEXTON_SCAN_REQUESTS_PER_SECOND: '50'

# An existing Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Empty: no Secret, for example with a web identity.
credentialsSecret: sexton-object-store
# An existing ServiceAccount, for a web identity.
serviceAccountName: ''

# For the pods of the members. Azure's workload identity needs the label azure.workload.identity/use: 'true'.
podLabels: {}
podAnnotations: {}
# For example the private certificate authority of an S3 server, with settings.AWS_CA_BUNDLE: /etc/store-ca/ca.crt:
#   extraVolumes: [{name: store-ca, configMap: {name: store-ca}}]
#   extraVolumeMounts: [{name: store-ca, mountPath: /etc/store-ca, readOnly: true}]
extraVolumes: []
extraVolumeMounts: []

tls:
  # The name of a Secret with tls.crt, tls.key and ca.crt. For a release `sexton` in the namespace
  # `sexton`, the certificate must have these names: sexton-1.sexton-peers.sexton.svc, the same for sexton-2 and sexton-3,
  # and sexton.sexton.svc. Empty: plain text, which also needs settings.SEXTON_INSECURE: 'true'.
  secret: ''
  # Lets cert-manager create and renew that Secret, for example {name: logs-ca, kind: ClusterIssuer}. The issuer must supply
  # ca.crt, as the CA and Vault issuers do. Empty: the Secret must exist.
  issuerRef: {}
# An existing Secret with access.json: who may do what. Needs TLS. The principal `pods` above lets `sexton`
# work in the members' pods. Empty: everybody who reaches the port may do everything, which also needs
# settings.SEXTON_INSECURE: 'true'.
accessSecret: ''

# The policy of a cluster that has none. A Job sets it after `helm install`, which waits for that. The chart never changes
# an existing policy: use `sexton policy set`. Write the values as strings.
initialPolicy:
  enabled: true
  defaultGracePeriod: 7d
  # No delete gets less.
  minGracePeriod: 1d
  # Further purges wait for an admin's approval.
  maxPurgesPerHour: '20'
  # An existing Secret whose key `token` has the token of an admin. Empty: the Job shows the certificate in tls.secret.
  tokenSecret: ''

# The helper and the gateway for a Parseable that you run. Its clients and its console then use the Service sexton-gateway, on port
# 8080. Let only these pods and Parseable's own reach its nodes: a delete that reaches a node directly cannot be undone.
# deploy/helm/beside-parseable.yaml is an example for Parseable's own chart.
parseable:
  enabled: false
  # The URL of a Parseable that runs as one process.
  standaloneNode: ''
  # Or the URLs of its nodes. Without `discover`, name each ingest pod, and not a Service: the helper must reach every one.
  ingestNodes: []
  queryNode: ''
  # The helper asks queryNode for all pods, and only the gateway uses ingestNodes. Recommended; the login must be an admin.
  discover: false
  # An existing Secret with Parseable's P_USERNAME and P_PASSWORD. Only the helper gets them.
  credentialsSecret: sexton-parseable
  # With tls.secret: an existing Secret whose key `token` has the token of an operator.
  tokenSecret: ''
  # As for the members. With a private certificate authority, set SEXTON_CA_FILE in both `settings`.
  podLabels: {}
  podAnnotations: {}
  extraVolumes: []
  extraVolumeMounts: []
  helper:
    # More variables of `sexton parseable sync`. Use strings.
    settings: {}
    resources:
      requests:
        cpu: 50m
        memory: 128Mi
      limits:
        memory: 512Mi
  gateway:
    replicas: 2
    # More variables of `sexton parseable gateway`. Use strings.
    # For pods with IPv6 addresses, set SEXTON_LISTEN: '[::]:8080'. The port is always 8080.
    settings: {}
    resources:
      requests:
        cpu: 250m
        memory: 256Mi
      limits:
        memory: 1Gi

# The ids of members that replaced a lost one, by the number of the pod: {'2': 4} means that pod 2 now runs member 4. The
# first three pods start as members 1 to 3.
memberIds: {}

# The user may be any but root. On OpenShift, set runAsUser, runAsGroup and fsGroup to null: the platform chooses them.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# No CPU limit: a throttled leader ticks late and loses its leadership.
resources:
  requests:
    cpu: 500m
    memory: 512Mi
  limits:
    memory: 1Gi

storage:
  # The size and the class count only at installation: Kubernetes refuses a `helm upgrade` that changes them. To grow the volumes,
  # keep this value, and edit the claims data-sexton-1 to data-sexton-3. Their class must allow expansion.
  size: 10Gi
  # Empty: the default class of the Kubernetes cluster.
  className: ''

nodeSelector: {}
tolerations: []

# The policy opens port 7401 only to members and to pods with the label sexton.io/client=true.
networkPolicy:
  enabled: true

# For the Prometheus Operator. `labels` are those by which your Prometheus selects monitors and rules.
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}
  # With accessSecret: an existing Secret whose key `token` has the token of a reader.
  tokenSecret: ''
prometheusRule:
  enabled: false
  labels: {}
