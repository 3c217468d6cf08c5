# Three nodes and an S3 server on one machine, with TLS and access control, to try Sexton out. Not for production.
#
#   docker compose -f deploy/compose.yaml up --build --wait
#   docker compose -f deploy/compose.yaml exec sexton-1 sexton status
#
# `docker compose -f deploy/compose.yaml down --volumes` ends the trial, and deletes all data.
#
# Only this network resolves the names that the members advertise. Therefore run the command line inside it,
# as above. From the host, each of localhost:7401 to 7403 accepts any call and forwards it to the leader.
#
# The status page is at https://localhost:7411. The browser does not know the authority of the certificate, and the page asks for
# a token. These commands print both:
#
#   docker compose -f deploy/compose.yaml exec sexton-1 cat /etc/sexton/ca.crt
#   docker compose -f deploy/compose.yaml exec sexton-1 cat /etc/sexton/admin.token
name: sexton

# `create-secrets` builds the image. Several services that build one tag at the same time can fail.
x-image: &image
  image: sexton:4.0.0
  pull_policy: never

x-node: &node
  <<: *image
  restart: unless-stopped
  # The orderly stop transfers leadership. It must have more time than a slow client call.
  stop_grace_period: 60s
  read_only: true
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  # All three start together, because the first start needs every member for a moment (see docs/operating/deploy.md).
  depends_on:
    create-bucket:
      condition: service_completed_successfully
  healthcheck:
    test: [CMD, node, deploy/health-check.cjs, '127.0.0.1:7411', '127.0.0.1:7401']
    interval: 10s
    timeout: 5s
    start_period: 60s
    retries: 3

x-environment: &environment
  SEXTON_CLUSTER_ID: compose
  SEXTON_MEMBERS: 1=sexton-1:7401,2=sexton-2:7401,3=sexton-3:7401
  SEXTON_PEER_PORT_OFFSET: '20'
  SEXTON_OBJECT_STORE: s3://sexton?endpoint=http://s3:7070&region=us-east-1&path-style=true
  SEXTON_BACKUP_TO: s3://sexton-backup/sexton?endpoint=http://s3:7070&region=us-east-1&path-style=true
  # Shorter than the default of a day, so that `sexton usage` soon has a history.
  SEXTON_SCAN_EVERY: 1h
  # Clients and members must have a certificate of this authority, or a token of the access file.
  SEXTON_TLS_CLIENT_CA_FILE: /etc/sexton/ca.crt
  SEXTON_ACCESS_FILE: /etc/sexton/access.json
  AWS_SHARED_CREDENTIALS_FILE: /etc/sexton/s3-credentials
  # For the command line in the container.
  SEXTON_ENDPOINTS: sexton-1:7401,sexton-2:7401,sexton-3:7401
  SEXTON_TLS_CA_FILE: /etc/sexton/ca.crt
  SEXTON_TOKEN_FILE: /etc/sexton/admin.token

services:
  sexton-1:
    <<: *node
    environment:
      <<: *environment
      SEXTON_MEMBER_ID: '1'
      SEXTON_ADVERTISE: sexton-1:7401
      SEXTON_TLS_CERT_FILE: /etc/sexton/sexton-1.crt
      SEXTON_TLS_KEY_FILE: /etc/sexton/sexton-1.key
    ports: ['127.0.0.1:7401:7401', '127.0.0.1:7411:7411']
    volumes: ['sexton-1:/var/lib/sexton', 'secrets:/etc/sexton:ro']

  sexton-2:
    <<: *node
    environment:
      <<: *environment
      SEXTON_MEMBER_ID: '2'
      SEXTON_ADVERTISE: sexton-2:7401
      SEXTON_TLS_CERT_FILE: /etc/sexton/sexton-2.crt
      SEXTON_TLS_KEY_FILE: /etc/sexton/sexton-2.key
    ports: ['127.0.0.1:7402:7401', '127.0.0.1:7412:7411']
    volumes: ['sexton-2:/var/lib/sexton', 'secrets:/etc/sexton:ro']

  sexton-3:
    <<: *node
    environment:
      <<: *environment
      SEXTON_MEMBER_ID: '3'
      SEXTON_ADVERTISE: sexton-3:7401
      SEXTON_TLS_CERT_FILE: /etc/sexton/sexton-3.crt
      SEXTON_TLS_KEY_FILE: /etc/sexton/sexton-3.key
    ports: ['127.0.0.1:7403:7401', '127.0.0.1:7413:7411']
    volumes: ['sexton-3:/var/lib/sexton', 'secrets:/etc/sexton:ro']

  # Sets a policy if there is none. The grace periods are short, so that a purge can be observed. It then stays, because
  # `up --wait` fails if a service ends that no other one depends on.
  set-policy:
    <<: *image
    init: true
    cap_drop: [ALL]
    depends_on:
      sexton-1:
        condition: service_healthy
    environment: *environment
    volumes: ['secrets:/etc/sexton:ro']
    entrypoint: [/bin/sh, -euc]
    command:
      - |
        until sexton policy set --if-unset --default-grace-period 1m --min-grace-period 30s --max-purges-per-hour 20; do sleep 30; done
        touch /tmp/policy-is-set
        exec sleep infinity
    healthcheck:
      test: [CMD, test, -f, /tmp/policy-is-set]
      interval: 2s
      start_period: 60s
    restart: 'no'

  # Runs once and exits. It creates what must not be in this file: certificates, the token of the user `admin`, and the
  # credentials of the S3 server. Each later start renews the certificates and keeps the rest.
  create-secrets:
    <<: *image
    pull_policy: build
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    # Creates files of root, and gives the nodes those that they need. The key of the authority is not one of them.
    user: '0:0'
    network_mode: none
    working_dir: /etc/sexton
    volumes: ['secrets:/etc/sexton', './certificates.sh:/certificates.sh:ro']
    entrypoint: [/bin/sh, -euc]
    command:
      - |
        sh /certificates.sh . sexton-1 sexton-2 sexton-3
        if [ ! -f s3-credentials ]; then
          rm -f admin.token access.json
          sexton token create --name admin --role admin --token-to admin.token --entry-to access.json
          umask 077
          printf '[default]\naws_access_key_id=sexton\naws_secret_access_key=%s\n' "$$(openssl rand -hex 20)" >new
          mv new s3-credentials
        fi
        chown 1000:1000 sexton-*.key admin.token s3-credentials
    restart: 'no'

  # Versity's gateway: S3 over a directory, with versions and multipart uploads. (MinIO's images left
  # Docker Hub in 2026.)
  s3:
    image: versity/versitygw:v1.8.0
    depends_on:
      create-secrets:
        condition: service_completed_successfully
    entrypoint: [/bin/sh, -euc]
    command:
      - |
        ROOT_SECRET_ACCESS_KEY=$$(sed -n 's/^aws_secret_access_key=//p' /etc/sexton/s3-credentials)
        export ROOT_SECRET_ACCESS_KEY
        exec versitygw posix --versioning-dir /versions /data
    restart: unless-stopped
    environment:
      ROOT_ACCESS_KEY_ID: sexton
      VGW_PORT: ':7070'
      VGW_REGION: us-east-1
      VGW_KEEP_ALIVE: 'true'
      VGW_HEALTH: /_health
    ports: ['127.0.0.1:7070:7070']
    volumes: ['s3-data:/data', 's3-versions:/versions', 'secrets:/etc/sexton:ro']
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, 'http://127.0.0.1:7070/_health']
      interval: 2s
      timeout: 3s
      start_period: 10s
      retries: 10

  # Runs once and exits. Sexton never creates a bucket, because a missing bucket is usually a mistake.
  create-bucket:
    image: amazon/aws-cli:2.32.9
    depends_on:
      s3:
        condition: service_healthy
    environment:
      AWS_ENDPOINT_URL: http://s3:7070
      AWS_REGION: us-east-1
      AWS_SHARED_CREDENTIALS_FILE: /etc/sexton/s3-credentials
    volumes: ['secrets:/etc/sexton:ro']
    entrypoint: [/bin/sh, -ec]
    command:
      - |
        aws s3api head-bucket --bucket sexton 2>/dev/null || aws s3api create-bucket --bucket sexton
        aws s3api head-bucket --bucket sexton-backup 2>/dev/null || aws s3api create-bucket --bucket sexton-backup
    restart: 'no'

volumes:
  secrets:
  sexton-1:
  sexton-2:
  sexton-3:
  s3-data:
  s3-versions:
