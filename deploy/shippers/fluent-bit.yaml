# Fluent Bit sends a file to Parseable through the gateway (docs/parseable/shippers.md). Use version 4.0.9 or newer.
# Older ones may lack a setting, or retry after 410 for ever.
#
# Replace /var/log/web.log, the stream web, gateway-1:8080, USER and PASSWORD, and create /var/lib/shipper.
# The lines and sections with a comment protect your events, so add those to a configuration that you already have.
# Give each stream its own output.
#
# While one stream is refused, all streams stop once about 16,000 chunks wait: after 4.5 hours at one chunk a second. Run a
# separate Fluent Bit for the streams that must not wait.
#
# Do not use the output named opentelemetry. It sends protobuf, and drops what Parseable refuses: beside 3.2.10, a whole
# request for one byte that is not UTF-8, and beside the open-source 2.9.5, every request. For OTLP, use the Collector.
# If you change from that output to this one, choose a new stream, because a stream that has had OTLP refuses these events.

service:
  flush: 1
  storage.path: /var/lib/shipper/waiting # Events wait here during an outage.
  scheduler.cap: 30 # Continue soon after a long outage.
pipeline:
  inputs:
    - name: tail
      path: /var/log/web.log
      db: /var/lib/shipper/web.db
      read_from_head: true
      tag: web
      buffer_max_size: 1M # Read lines of more than 32 KiB.
      skip_long_lines: true # Do not abandon the file at a still longer line.
      storage.type: filesystem # Keep waiting events across a restart.
  outputs:
    - name: http
      match: web
      host: gateway-1
      port: 8080
      uri: /api/v1/ingest
      format: json
      header: X-P-Stream web
      http_user: USER
      http_passwd: PASSWORD
      http.response_timeout: 300s # Do not send twice to a busy Parseable.
      retry_limit: no_limits # Never give up.
