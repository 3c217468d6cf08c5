# A Parseable with Sexton beside it, on one machine. `sexton parseable run` runs one member, the helper and the gateway.
# Choose a password for Parseable's user admin:
#
#   export COMPOSE_FILE=deploy/compose.parseable.yaml P_PASSWORD=...
#   docker compose up --build --wait
#   docker compose exec sexton sexton stream list
#
# `docker compose down --volumes` removes both, and deletes all data.
#
# Parseable's console and API are at http://localhost:8080, behind the gateway. Its own port is not published, because a delete
# that reaches it directly cannot be undone. For a bucket, use `s3-store`, and put the P_S3_* variables in the place of P_FS_DIR.
name: sexton-parseable

x-service: &service
  restart: unless-stopped
  stop_grace_period: 60s
  # The same user for both, so that Sexton may delete Parseable's files.
  user: '1000:1000'
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  depends_on:
    create-folders:
      condition: service_completed_successfully

# Sexton reads Parseable's own settings.
x-environment: &environment
  P_USERNAME: admin
  P_PASSWORD: ${P_PASSWORD:?choose a password for Parseable, and export it as P_PASSWORD}
  P_FS_DIR: /var/lib/parseable/data

services:
  # The image has no program for a health check. Sexton waits for Parseable by itself.
  parseable:
    <<: *service
    image: quay.io/parseablehq/parseable:v3.2.10
    command: [parseable, local-store]
    # Parseable names its files after its host. Version 2.9.5 hides or repeats rows if that name changes.
    hostname: parseable
    environment:
      <<: *environment
      P_STAGING_DIR: /var/lib/parseable/staging
      P_CHECK_UPDATE: 'false'
      P_SEND_ANONYMOUS_USAGE_DATA: 'false'
    volumes: ['parseable:/var/lib/parseable']

  sexton:
    <<: *service
    image: sexton:4.0.0
    pull_policy: never
    read_only: true
    command: [parseable, run]
    environment:
      <<: *environment
      SEXTON_NODE: http://parseable:8000
      SEXTON_GATEWAY_LISTEN: 0.0.0.0:8080
      # Only this container can reach the member. Commands in it find their token in /var/lib/sexton, the image's SEXTON_DATA_DIR.
      SEXTON_LISTEN: 127.0.0.1:7401
      SEXTON_HTTP_LISTEN: 127.0.0.1:7411
    ports: ['127.0.0.1:8080:8080']
    volumes: ['sexton:/var/lib/sexton', 'parseable:/var/lib/parseable']
    healthcheck:
      test:
        - CMD
        - node
        - -e
        - "http.get('http://127.0.0.1:8080/api/v1/readiness', (answer) => process.exit(Number(answer.statusCode !== 200)))"
      interval: 10s
      timeout: 5s
      start_period: 60s
      retries: 3

  # Builds the image, runs once and exits. A new volume belongs to root.
  create-folders:
    image: sexton:4.0.0
    pull_policy: build
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    user: '0:0'
    network_mode: none
    volumes: ['parseable:/var/lib/parseable']
    entrypoint: [install, -d, -o, '1000', -g, '1000', /var/lib/parseable/data, /var/lib/parseable/staging]
    restart: 'no'

volumes:
  parseable:
  sexton:
