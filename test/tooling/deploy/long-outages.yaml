# Outages that are longer than every window in the rules. The rules run only twice a day, which keeps the test cheap, and is
# also what they see if Prometheus itself is down in between.
rule_files:
  - ../../../deploy/prometheus/alerts.yaml
evaluation_interval: 12h
tests:
  - name: static targets without labels are down for ten days, and return
    interval: 12h
    input_series:
      - series: up{job="logs", instance="a"}
        values: 1 0x19 1
      - series: sexton_build_info{job="logs", instance="a"}
        values: 1 _x20 1
      - series: up{job="gateway", instance="g"}
        values: 1 0x19 1
      - series: sexton_gateway_ready{job="gateway", instance="g"}
        values: 1 _x20 1
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10d
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonAllNodesDown", severity="critical", job="logs"}
            value: 1
          - labels: ALERTS{alertstate="firing", alertname="SextonNodeDown", severity="warning", job="logs", instance="a"}
            value: 1
          - labels: ALERTS{alertstate="firing", alertname="SextonGatewayDown", severity="warning", job="gateway", instance="g"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10d12h
        exp_samples: []
  - name: one pod of a cluster is gone for ten days, and all pods of another
    interval: 12h
    input_series:
      - series: sexton_peer_heard{job="logs", instance="a", peer="2"}
        values: 1x20
      - series: sexton_peer_heard{job="logs", instance="a", peer="3"}
        values: 1 0x19
      - series: sexton_build_info{job="logs", instance="a"}
        values: 1x20
      - series: sexton_build_info{job="logs", instance="b"}
        values: 1x20
      - series: sexton_build_info{job="logs", instance="c"}
        values: 1 stale
      - series: sexton_build_info{job="other", instance="a"}
        values: 1 stale
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10d
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonMembersNotScraped", severity="warning", job="logs"}
            value: 1
          - labels: ALERTS{alertstate="firing", alertname="SextonAllNodesDown", severity="critical", job="other"}
            value: 1
