# Jobs for a Prometheus that runs in Kubernetes without the Prometheus Operator. Copy them into prometheus.yml.
#
# Put the certificate authority (ca.crt) and the token of a `reader` (prometheus.token) beside that file. A job that only follows the
# pods' annotations is refused, because it has neither. Prometheus must be allowed to list and watch the pods.

scrape_configs:
  - job_name: sexton
    scheme: https
    tls_config: { ca_file: ca.crt, server_name: sexton.sexton.svc }
    authorization: { credentials_file: prometheus.token }
    kubernetes_sd_configs:
      - role: pod
        namespaces: { names: [sexton] }
        selectors: [{ role: pod, label: app.kubernetes.io/name=sexton }]
    relabel_configs:
      - { source_labels: [__meta_kubernetes_pod_container_port_name], regex: http, action: keep }
      - { source_labels: [__meta_kubernetes_namespace], target_label: namespace }
      - { source_labels: [__meta_kubernetes_pod_name], target_label: instance }
      - { target_label: sexton_process, replacement: member }
  # Only beside Parseable.
  - job_name: sexton-gateway
    metrics_path: /sexton/metrics
    kubernetes_sd_configs:
      - role: pod
        namespaces: { names: [sexton] }
        selectors: [{ role: pod, label: app.kubernetes.io/name=sexton-gateway }]
    relabel_configs:
      - { source_labels: [__meta_kubernetes_namespace], target_label: namespace }
      - { source_labels: [__meta_kubernetes_pod_name], target_label: instance }
      - { target_label: sexton_process, replacement: gateway }
