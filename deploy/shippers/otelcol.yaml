# The OpenTelemetry Collector sends a file to Parseable through the gateway (docs/parseable/shippers.md). Use the contrib
# distribution, 0.131 or newer. Some versions call the receiver and the exporter filelog and otlphttp.
#
# Replace /var/log/web.log, the stream web, gateway-1:8080 and LOGIN, and create /var/lib/shipper.
# The lines and sections with a comment protect your events, so add those to a configuration that you already have.
# Give each stream its own output.
#
# LOGIN is the output of: printf %s 'USER:PASSWORD' | base64 -w0
#
# Set storage in both places. If only the receiver has it, a restart loses the waiting events. With both, they survive,
# although the Collector logs "Dropping data" as it stops. A Collector that is restarted, reloaded or killed while it reads
# a backlog can send some lines twice.

extensions: # Events wait here during an outage.
  file_storage: { directory: /var/lib/shipper }
receivers:
  file_log/web:
    include: [/var/log/web.log]
    start_at: beginning
    storage: file_storage # Keep the position across a restart.
exporters:
  otlp_http/web:
    endpoint: http://gateway-1:8080
    encoding: json
    headers:
      Authorization: Basic LOGIN
      X-P-Stream: web
      X-P-Log-Source: otel-logs
    timeout: 5m # Do not send twice to a busy Parseable.
    retry_on_failure: { max_elapsed_time: 0s } # Never give up.
    sending_queue: # Keep waiting events across a restart, and stay below Parseable's limit.
      storage: file_storage
      sizer: bytes
      queue_size: 1073741824
      block_on_overflow: true
      batch: { flush_timeout: 1s, min_size: 0, max_size: 1500000 }
service:
  extensions: [file_storage] # Start the storage.
  pipelines:
    logs/web:
      receivers: [file_log/web]
      exporters: [otlp_http/web]
