# docs/operating/kubernetes.md has the commands that create the Secrets, install the chart, and change it later.

image:
  repository: sexton
  # Default: the version of the chart's application.
  tag: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The variables of `sexton serve`, the same for all members; sexton.env.example explains each of them. The chart sets
# those that name a member: SEXTON_MEMBER_ID, SEXTON_MEMBERS, SEXTON_ADVERTISE and SEXTON_JOIN. Use strings.
# A change restarts the members one at a time.
# For pods with IPv6 addresses, set SEXTON_LISTEN: '[::]:7401' and SEXTON_HTTP_LISTEN: '[::]:7411'.
settings:
  # Required. Can never be changed.
  SEXTON_CLUSTER_ID: ''
  # Required.
  SEXTON_OBJECT_STORE: ''
  # Backups are kept below .sexton/backups/ in that bucket. A separate bucket is better, because it survives the loss of the first.
  # 'off', in quotes: no backups.
  # SEXTON_BACKUP_TO: s3://logs-backup/sexton
  SEXTON_LOG_LEVEL: info
  # The leader's scan of the bucket for damage, residue and storage use. 'off': only on request.
  SEXTON_SCAN_EVERY: 24h
  SEXTON_SCAN_REQUESTS_PER_SECOND: '50'

# An existing Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Empty: no Secret, for example with a web identity.
# The members read it only when they start: see "Restart the members" in docs/operating/kubernetes.md.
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
# An existing Secret with access.json: who may do what. Needs TLS. Empty: everybody who reaches the port may do
# everything, which also needs settings.SEXTON_INSECURE: 'true'.
# A changed Secret can take two minutes to reach the pods, and a revoked token works until then.
accessSecret: ''

# An existing Secret whose key `url` has the URL to which alarms are posted, such as an incoming webhook of Slack or Mattermost.
# A changed Secret needs no restart. Empty: no webhook.
alarmWebhookSecret: ''
# The same for notices of deletes. It may name the same Secret.
noticeWebhookSecret: ''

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
  # The URL of a Parseable that runs as one process. Give full names here and below, such as logs.parseable.svc.cluster.local.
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

# The id with which a pod starts on an empty volume, by the number of the pod: {'2': 4} lets pod 2 join as member 4. By default, it
# is that number. A volume that has been used keeps its member, even if this value is outdated.
memberIds: {}

# The chart refuses an upgrade that would stop a second member while one is down. The refusal names the number to set here.
# It counts only for that revision of the release. Tools that use `helm template`, such as Argo CD, skip the check.
allowOutageInRevision: 0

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
# The alerting rules. Enable them together with serviceMonitor, or no alert can fire.
prometheusRule:
  enabled: false
  labels: {}
