# The Sexton image: one node, or the command line. Build it from the repository's root:
#
#   docker build -f deploy/Dockerfile -t sexton:4.0.0 .
#   docker run --rm sexton:4.0.0 --help
#
# Settings are SEXTON_* variables (see sexton.env.example). The data directory is a volume and belongs to
# uid 1000 and group 0. Any other uid works too, with group 0. What you mount there must have one of these owners.

# Debian instead of Alpine, because the tests run with glibc.
ARG NODE_IMAGE=node:26.15-bookworm-slim

# --- build: the compiler and the development dependencies stay in this stage ---------------------
FROM ${NODE_IMAGE} AS build
WORKDIR /app

# The dependencies have a separate layer, so that a change in src/ does not install them again.
# `--ignore-scripts`: the package's own `prepare` would compile src/, which is not copied yet. No dependency
# needs an install script.
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts --no-audit --no-fund

COPY tsconfig.json ./
COPY deploy/bundle-program.js deploy/
COPY proto proto
COPY src src
RUN npm run build \
 && npm prune --omit=dev --ignore-scripts --no-audit --no-fund \
 && chmod +x dist/cli/main.js

# --- runtime --------------------------------------------------------------------------------------
FROM ${NODE_IMAGE} AS runtime

# tini is process 1. It reaps the processes that `docker exec` leaves behind, and forwards SIGTERM. Node as
# process 1 would ignore SIGTERM by default. openssl is for certificates.sh, which compose.yaml runs.
RUN apt-get update \
 && apt-get install -y --no-install-recommends tini openssl \
 && rm -rf /var/lib/apt/lists/* \
 && install -d -o 1000 -g 0 -m 0770 /var/lib/sexton

WORKDIR /app
COPY --from=build /app/package.json ./
COPY LICENSE ./
COPY deploy/health-check.cjs deploy/
COPY --from=build /app/node_modules node_modules
COPY --from=build /app/proto proto
COPY --from=build /app/src/addons/page/browser src/addons/page/browser
COPY --from=build /app/dist dist
RUN ln -s /app/dist/cli/main.js /usr/local/bin/sexton

# On a large machine Node lets young objects take about 50 MiB more than this limit does.
ENV NODE_ENV=production \
    NODE_OPTIONS=--max-semi-space-size=16 \
    SEXTON_DATA_DIR=/var/lib/sexton \
    SEXTON_LISTEN=0.0.0.0:7401 \
    SEXTON_HTTP_LISTEN=0.0.0.0:7411 \
    SEXTON_LOG_FORMAT=json

# The `node` user of the base image, by number: Kubernetes can check `runAsNonRoot` only for a number.
USER 1000:1000
VOLUME ["/var/lib/sexton"]
# 7401 gRPC, for clients and peers; 7411 HTTP: the status page, /metrics, /livez, /readyz.
# With SEXTON_PEER_PORT_OFFSET=20, peers use 7421.
EXPOSE 7401 7411

# SIGTERM stops the node in an orderly way: it first transfers leadership, then finishes calls in flight.
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 \
  CMD ["node", "deploy/health-check.cjs", "127.0.0.1:7411", "127.0.0.1:7401"]

# V8's memory reducer frees some memory in an idle node, and makes the next burst of writes a quarter slower.
ENTRYPOINT ["tini", "--", "node", "--no-memory-reducer", "/app/dist/cli/main.js"]
CMD ["serve"]
