# What each alert must do, for `promtool test rules`: the metrics of a cluster over time, and every alert that must fire
# at a moment. `alerts.slow.test.ts` beside this file runs them, and requires a scenario for each alert. An alert that is not
# listed at a moment must not fire then.
rule_files:
  - ../../../deploy/prometheus/alerts.yaml
evaluation_interval: 1m
tests:
  - name: a healthy cluster raises no alert
    interval: 1m
    input_series:
      - series: up{job="logs", instance="a"}
        values: 1x200
      - series: up{job="logs", instance="b"}
        values: 1x200
      - series: up{job="logs", instance="c"}
        values: 1x200
      - series: sexton_build_info{job="logs", instance="a", version="0.1.0"}
        values: 1x200
      - series: sexton_build_info{job="logs", instance="b", version="0.1.0"}
        values: 1x200
      - series: sexton_build_info{job="logs", instance="c", version="0.1.0"}
        values: 1x200
      - series: process_start_time_seconds{job="logs", instance="a"}
        values: 1000x200
      - series: process_start_time_seconds{job="logs", instance="b"}
        values: 1000x200
      - series: process_start_time_seconds{job="logs", instance="c"}
        values: 1000x200
      - series: sexton_has_leader{job="logs", instance="a"}
        values: 1x200
      - series: sexton_has_leader{job="logs", instance="b"}
        values: 1x200
      - series: sexton_has_leader{job="logs", instance="c"}
        values: 1x200
      - series: sexton_term{job="logs", instance="a"}
        values: 7x200
      - series: sexton_term{job="logs", instance="b"}
        values: 7x200
      - series: sexton_term{job="logs", instance="c"}
        values: 7x200
      - series: sexton_alarms{job="logs", instance="a", kind="member_unreachable", member="0"}
        values: 0x200
      - series: sexton_alarms{job="logs", instance="b", kind="member_unreachable", member="0"}
        values: 0x200
      - series: sexton_alarms{job="logs", instance="c", kind="member_unreachable", member="0"}
        values: 0x200
      - series: sexton_sessions_awaited{job="logs", instance="a"}
        values: 0x200
      - series: sexton_sessions_awaited{job="logs", instance="b"}
        values: NaN
      - series: sexton_disk_free_bytes{job="logs", instance="a"}
        values: 9e11-1e6x200
      - series: sexton_disk_size_bytes{job="logs", instance="a"}
        values: 1e12x200
      - series: sexton_purge_oldest_pending_age_seconds{job="logs", instance="a"}
        values: 0+60x200
      - series: sexton_purge_objects_deleted_total{job="logs", instance="a"}
        values: 0+900x200
      - series: sexton_purge_requests_total{job="logs", instance="a", kind="delete", outcome="ok"}
        values: 0+100x200
      - series: sexton_purge_requests_total{job="logs", instance="a", kind="delete", outcome="transient"}
        values: 0+1x200
      - series: sexton_disk_sync_duration_seconds_bucket{job="logs", instance="a", le="0.005"}
        values: 0+99x200
      - series: sexton_disk_sync_duration_seconds_bucket{job="logs", instance="a", le="+Inf"}
        values: 0+99x200
      - series: sexton_event_loop_lag_seconds_bucket{job="logs", instance="a", le="0.005"}
        values: 0+99x200
      - series: sexton_event_loop_lag_seconds_bucket{job="logs", instance="a", le="+Inf"}
        values: 0+99x200
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3h
        exp_samples: []
  - name: no node knows a leader, and another cluster is not concerned
    interval: 1m
    input_series:
      - series: sexton_has_leader{job="logs", instance="a"}
        values: 1 1 0x20
      - series: sexton_has_leader{job="logs", instance="b"}
        values: 1 1 0x20
      - series: sexton_has_leader{job="other", instance="a"}
        values: 1x20
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonNoLeader", severity="critical", job="logs"}
            value: 1
  - name: one node does not find the leader
    interval: 1m
    input_series:
      - series: sexton_has_leader{job="logs", instance="a"}
        values: 1x20
      - series: sexton_has_leader{job="logs", instance="b"}
        values: 0x20
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonMemberWithoutLeader", severity="warning", job="logs", instance="b"}
            value: 1
  - name: a node is down, and so is another program that is not a node
    interval: 1m
    input_series:
      - series: up{job="logs", instance="a"}
        values: 1x20
      - series: up{job="logs", instance="b"}
        values: 1 1 0x20
      - series: up{job="web", instance="b"}
        values: 0x20
      - series: sexton_build_info{job="logs", instance="a", version="0.1.0"}
        values: 1x20
      - series: sexton_build_info{job="logs", instance="b", version="0.1.0"}
        values: 1 1 stale
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonNodeDown", severity="warning", job="logs", instance="b"}
            value: 1
  - name: all nodes of one of two clusters have disappeared
    interval: 1m
    input_series:
      - series: sexton_build_info{job="logs", namespace="eu", instance="a", version="0.1.0"}
        values: 1x20
      - series: sexton_build_info{job="logs", namespace="us", instance="a", version="0.1.0"}
        values: 1 1 stale
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonAllNodesDown", severity="critical", job="logs", namespace="us"}
            value: 1
  - name: the leader has never been scraped, and its target has no label
    interval: 1m
    input_series:
      - series: up{job="logs", instance="c"}
        values: 0x9
      - series: sexton_peer_heard{job="logs", instance="a", peer="2"}
        values: 1x9
      - series: sexton_peer_heard{job="logs", instance="a", peer="3"}
        values: 1x9
      - series: sexton_build_info{job="logs", instance="a"}
        values: 1x9
      - series: sexton_has_leader{job="logs", instance="a"}
        values: 1x9
      - series: sexton_is_leader{job="logs", instance="a"}
        values: 0x9
      - series: sexton_build_info{job="logs", instance="b"}
        values: 1x9
      - series: sexton_has_leader{job="logs", instance="b"}
        values: 1x9
      - series: sexton_is_leader{job="logs", instance="b"}
        values: 0x9
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonLeaderNotScraped", severity="critical", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonLeaderNotScraped", severity="critical", job="logs"}
            value: 1
          - labels: ALERTS{alertstate="firing", alertname="SextonMembersNotScraped", severity="warning", job="logs"}
            value: 1
  - name: targets with the label have never answered
    interval: 1m
    input_series:
      - series: up{job="logs", instance="a", sexton_process="member"}
        values: 0x9
      - series: up{job="gateway", instance="g", sexton_process="gateway"}
        values: 0x9
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonAllNodesDown", severity="critical", job="logs"}
            value: 1
          - labels: ALERTS{alertstate="firing", alertname="SextonNodeDown", severity="warning", job="logs", instance="a", sexton_process="member"}
            value: 1
          - labels: ALERTS{alertstate="firing", alertname="SextonGatewayDown", severity="warning", job="gateway", instance="g", sexton_process="gateway"}
            value: 1
  - name: a pod gets a new address, a member is removed, and another program of the same job is down
    interval: 1m
    input_series:
      - series: sexton_peer_heard{job="logs", instance="a", peer="2"}
        values: 1x15
      - series: sexton_peer_heard{job="logs", instance="a", peer="3"}
        values: 1x5 stale
      - series: up{job="logs", instance="a"}
        values: 1x15
      - series: up{job="logs", instance="b"}
        values: 1 1 stale
      - series: up{job="logs", instance="b2"}
        values: _ _ _ 1x12
      - series: up{job="logs", instance="c"}
        values: 1x5 stale
      - series: sexton_build_info{job="logs", instance="a"}
        values: 1x15
      - series: sexton_build_info{job="logs", instance="b"}
        values: 1 1 stale
      - series: sexton_build_info{job="logs", instance="b2"}
        values: _ _ _ 1x12
      - series: sexton_build_info{job="logs", instance="c"}
        values: 1x5 stale
      - series: up{job="logs", instance="web"}
        values: 0x15
    promql_expr_test:
      - expr: last_over_time(ALERTS{alertstate="firing"}[15m])
        eval_time: 15m
        exp_samples: []
  - name: declared pods have no targets
    interval: 1m
    input_series:
      - series: sexton:members:declared{job="logs"}
        values: 3x9
      - series: sexton:gateways:declared{job="none"}
        values: 2x9
      - series: sexton:gateways:declared{job="some"}
        values: 2x9
      - series: sexton_gateway_ready{job="some", instance="g"}
        values: 1x9
      - series: sexton:gateways:declared{job="all"}
        values: 1x9
      - series: sexton_gateway_ready{job="all", instance="g"}
        values: 1x9
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonAllNodesDown", severity="critical", job="logs"}
            value: 1
          - labels: ALERTS{alertstate="firing", alertname="SextonGatewaysNotScraped", severity="warning", job="none"}
            value: 1
          - labels: ALERTS{alertstate="firing", alertname="SextonGatewaysNotScraped", severity="warning", job="some"}
            value: 1
  - name: a removed cluster stays forgotten after its declaration is deleted
    interval: 1m
    input_series:
      - series: sexton_build_info{job="logs", instance="a"}
        values: 1 stale
      - series: sexton:members:declared{job="logs"}
        values: _x5 0 stale
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonAllNodesDown", severity="critical", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 15m
        exp_samples: []
  - name: the store of a quiet cluster is away from minute 2 to minute 14
    interval: 1m
    input_series:
      - series: sexton_purge_requests_total{job="logs", instance="a", outcome="ok"}
        values: 1x14 2x15
      - series: sexton_purge_requests_total{job="logs", instance="a", outcome="transient"}
        values: _x2 1+3x12 37x15
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 13m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonStoreErrors", severity="warning", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 17m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 22m
        exp_samples: []
  - name: faults of eight minutes raise nothing afterwards, whether the process recovers or ends
    interval: 1m
    input_series:
      - series: sexton_disk_sync_duration_seconds_bucket{job="logs", instance="a", le="0.25"}
        values: 0x8 100+100x20
      - series: sexton_disk_sync_duration_seconds_bucket{job="logs", instance="a", le="0.5"}
        values: 0+100x29
      - series: sexton_disk_sync_duration_seconds_bucket{job="logs", instance="a", le="+Inf"}
        values: 0+100x29
      - series: sexton_disk_sync_duration_seconds_bucket{job="logs", instance="gone", le="0.25"}
        values: 0x9 stale
      - series: sexton_disk_sync_duration_seconds_bucket{job="logs", instance="gone", le="0.5"}
        values: 0+100x9 stale
      - series: sexton_disk_sync_duration_seconds_bucket{job="logs", instance="gone", le="+Inf"}
        values: 0+100x9 stale
      - series: sexton_event_loop_lag_seconds_bucket{job="logs", instance="a", le="0.25"}
        values: 0x8 100+100x20
      - series: sexton_event_loop_lag_seconds_bucket{job="logs", instance="a", le="0.5"}
        values: 0+100x29
      - series: sexton_event_loop_lag_seconds_bucket{job="logs", instance="a", le="+Inf"}
        values: 0+100x29
      - series: sexton_event_loop_lag_seconds_bucket{job="logs", instance="gone", le="0.25"}
        values: 0x9 stale
      - series: sexton_event_loop_lag_seconds_bucket{job="logs", instance="gone", le="0.5"}
        values: 0+100x9 stale
      - series: sexton_event_loop_lag_seconds_bucket{job="logs", instance="gone", le="+Inf"}
        values: 0+100x9 stale
      - series: sexton_peer_refusals_total{job="logs", instance="a", peer="3", cause="directory_mismatch"}
        values: 0+5x8 40x20
      - series: sexton_peer_refusals_total{job="logs", instance="gone", peer="3", cause="directory_mismatch"}
        values: 0+5x8 stale
    promql_expr_test:
      - expr: last_over_time(ALERTS{alertstate="firing"}[25m])
        eval_time: 25m
        exp_samples: []
  - name: one large file is written to a disk
    interval: 1m
    input_series:
      - series: sexton_disk_size_bytes{job="logs", instance="a"}
        values: 100e9x130
      - series: sexton_disk_free_bytes{job="logs", instance="a"}
        values: 45e9x60 25e9x70
    promql_expr_test:
      - expr: last_over_time(ALERTS{alertstate="firing"}[130m])
        eval_time: 130m
        exp_samples: []
  - name: a failed scrape does not repeat an old internal error
    interval: 1m
    input_series:
      - series: up{job="logs", instance="a"}
        values: 1x16 0 1x20
      - series: sexton_grpc_requests_total{job="logs", instance="a", method="StreamService/CreateStream", code="INTERNAL"}
        values: 1x16 stale 1x20
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 32m
        exp_samples: []
  - name: a sweep removes late objects after the pods were replaced
    interval: 1m
    input_series:
      - series: sexton_late_objects_deleted{job="logs", instance="a"}
        values: 40 40 stale
      - series: sexton_late_objects_deleted{job="logs", instance="b"}
        values: _x50 40x9 52x9
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 60m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonLateObjects", severity="info", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 65m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonLateObjects", severity="info", job="logs"}
            value: 1
  - name: a node restarts again and again
    interval: 1m
    input_series:
      - series: sexton_build_info{job="logs", instance="a", version="0.1.0"}
        values: 1x60
      - series: sexton_build_info{job="logs", instance="b", version="0.1.0"}
        values: 1x60
      - series: process_start_time_seconds{job="logs", instance="a"}
        values: 100 100 200 200 300 300 400 400 500x60
      - series: process_start_time_seconds{job="logs", instance="b"}
        values: 100 200x60
      - series: process_start_time_seconds{job="web", instance="b"}
        values: 0+100x60
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonRestartLoop", severity="warning", job="logs", instance="a"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 45m
        exp_samples: []
  - name: a gateway keeps restarting
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="restart_loop", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonGatewayRestartLoop", severity="warning", job="logs"}
            value: 1
  - name: elections follow each other
    interval: 1m
    input_series:
      - series: sexton_term{job="logs", instance="a"}
        values: 1 1 2 3 4 5 6 7x90
      - series: sexton_term{job="logs", instance="b"}
        values: 1 1 2 2 4 4 6 7x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonFrequentElections", severity="warning", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples: []
  - name: a node refuses the messages of a peer that does not give up
    interval: 1m
    input_series:
      - series: sexton_peer_refusals_total{job="logs", instance="a", peer="3", cause="directory_mismatch"}
        values: 0 0 0+1x60
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 20m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonPeerRefused", severity="warning", job="logs", instance="a", peer="3", cause="directory_mismatch"}
            value: 1
  - name: one member of three is away
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="no_fault_tolerance", member="0"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="no_fault_tolerance", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonNoFaultTolerance", severity="critical", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples: []
  - name: the leader does not hear a member
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="member_unreachable", member="3"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="member_unreachable", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonMemberUnreachable", severity="warning", job="logs", member="3"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []
  - name: two followers do not hear each other
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="members_disconnected", member="2"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="members_disconnected", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonMembersDisconnected", severity="warning", job="logs", member="2"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []
  - name: the state of a member differs
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="digest_mismatch", member="2"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="digest_mismatch", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonDigestMismatch", severity="critical", job="logs", member="2"}
            value: 1
  - name: a member holds entries that the others have lost
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="committed_entries_lost", member="2"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="committed_entries_lost", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonCommittedEntriesLost", severity="critical", job="logs", member="2"}
            value: 1
  - name: a member was started with --insecure
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="insecure", member="1"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 61m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 62m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonInsecure", severity="info", job="logs", member="1"}
            value: 1
  - name: two clocks differ and no third one decides
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="time_unknown", member="0"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="time_unknown", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonTimeUnknown", severity="critical", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples: []
  - name: the clock of a member is wrong
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="clock_offset", member="2"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="clock_offset", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonClockOffset", severity="warning", job="logs", member="2"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []
  - name: entries carry times in the future
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="committed_time_ahead", member="0"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="committed_time_ahead", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonCommittedTimeAhead", severity="warning", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []
  - name: a disk is nearly full
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="disk_nearly_full", member="3"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="disk_nearly_full", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonDiskNearlyFull", severity="critical", job="logs", member="3"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples: []
  - name: a disk fills up within hours, and another one stays half empty
    interval: 1m
    input_series:
      - series: sexton_disk_size_bytes{job="logs", instance="a"}
        values: 100e9x600
      - series: sexton_disk_size_bytes{job="logs", instance="b"}
        values: 100e9x600
      - series: sexton_disk_free_bytes{job="logs", instance="a"}
        values: 45e9-50e6x600
      - series: sexton_disk_free_bytes{job="logs", instance="b"}
        values: 90e9-65e6x400
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1h
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2h
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonDiskFillsUp", severity="warning", job="logs", instance="a"}
            value: 1
  - name: a disk needs half a second for a synced write
    interval: 1m
    input_series:
      - series: sexton_disk_sync_duration_seconds_bucket{job="logs", instance="a", le="0.25"}
        values: 0+90x60
      - series: sexton_disk_sync_duration_seconds_bucket{job="logs", instance="a", le="0.5"}
        values: 0+100x60
      - series: sexton_disk_sync_duration_seconds_bucket{job="logs", instance="a", le="+Inf"}
        values: 0+100x60
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 15m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 17m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonDiskSlow", severity="warning", job="logs", instance="a"}
            value: 1
  - name: one disk hangs, and another needs seconds for each write
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="disk_stalled", member="2"}
        values: 1x10
      - series: sexton_alarms{job="logs", instance="a", kind="disk_slow", member="3"}
        values: 1x10
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 0m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonDiskStalled", severity="critical", job="logs", member="2"}
            value: 1
          - labels: ALERTS{alertstate="firing", alertname="SextonDiskVerySlow", severity="warning", job="logs", member="3"}
            value: 1
  - name: a member refuses calls
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="calls_refused", member="1"}
        values: 1x10
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonCallsRefused", severity="warning", job="logs", member="1"}
            value: 1
  - name: the access files differ
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="access_files_differ", member="2"}
        values: 1x10
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonAccessFilesDiffer", severity="warning", job="logs"}
            value: 1
  - name: the settings differ
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="settings_differ", member="2"}
        values: 1x20
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 14m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 16m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonSettingsDiffer", severity="warning", job="logs"}
            value: 1
  - name: a member does not catch up
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="member_behind", member="2"}
        values: 1x10
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonMemberBehind", severity="warning", job="logs", member="2"}
            value: 1
  - name: the bucket is full
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="storage_not_writable", member="0"}
        values: 1x10
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonStorageNotWritable", severity="warning", job="logs"}
            value: 1
  - name: the timers of a node are late
    interval: 1m
    input_series:
      - series: sexton_event_loop_lag_seconds_bucket{job="logs", instance="a", le="0.25"}
        values: 0+90x60
      - series: sexton_event_loop_lag_seconds_bucket{job="logs", instance="a", le="0.5"}
        values: 0+100x60
      - series: sexton_event_loop_lag_seconds_bucket{job="logs", instance="a", le="+Inf"}
        values: 0+100x60
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 15m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 17m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonEventLoopSlow", severity="warning", job="logs", instance="a"}
            value: 1
  - name: a node cannot write its log
    interval: 1m
    input_series:
      - series: sexton_log_lines_dropped_total{job="logs", instance="a"}
        values: 0 0 0 12x60
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonLogLinesDropped", severity="warning", job="logs", instance="a"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m
        exp_samples: []
  - name: a call fails for a reason that the program does not expect
    interval: 1m
    input_series:
      - series: sexton_grpc_requests_total{job="logs", instance="a", method="StreamService/CreateStream", code="INTERNAL"}
        values: _ _ 1x30 2x30
      - series: sexton_grpc_requests_total{job="logs", instance="a", method="StreamService/CreateStream", code="NOT_FOUND"}
        values: 0+5x60
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonInternalErrors", severity="warning", job="logs", instance="a", method="StreamService/CreateStream"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 30m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 35m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonInternalErrors", severity="warning", job="logs", instance="a", method="StreamService/CreateStream"}
            value: 1
  - name: a purge is blocked
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="purge_blocked", member="0"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="purge_blocked", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonPurgeBlocked", severity="warning", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []
  - name: a purge waits for an ingest node that is down
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="ingest_node_down", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 16m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 17m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonIngestNodeDown", severity="warning", job="logs"}
            value: 1
  - name: the helper is gone
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="helper_gone", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonHelperOrGatewayGone", severity="warning", job="logs", kind="helper_gone"}
            value: 1
  - name: a purge is overdue
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="purge_overdue", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 16m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 17m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonPurgeOverdue", severity="warning", job="logs"}
            value: 1
  - name: clients send to a deleted stream
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="clients_still_sending", member="0"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="clients_still_sending", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 17m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonClientsStillSending", severity="warning", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 16m
        exp_samples: []
  - name: a hot tier keeps purged data
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="hot_tier_remains", member="0"}
        values: 0 0 1x10
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonHotTierRemains", severity="info", job="logs"}
            value: 1
  - name: the object store does not answer
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="storage_not_ready", member="0"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="storage_not_ready", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonStoreNotReady", severity="critical", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 11m
        exp_samples: []
  - name: the bucket belongs to another cluster
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="foreign_marker", member="0"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="foreign_marker", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonForeignMarker", severity="critical", job="logs"}
            value: 1
  - name: purges are paused since a restore
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="purges_paused_after_restore", member="0"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="purges_paused_after_restore", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonPurgesPausedAfterRestore", severity="critical", job="logs"}
            value: 1
  - name: a recovery is not finished
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="recovery_unfinished", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonRecoveryUnfinished", severity="warning", job="logs"}
            value: 1
  - name: no gateway reports
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="gateway_gone", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonHelperOrGatewayGone", severity="critical", kind="gateway_gone", job="logs"}
            value: 1
  - name: a gateway reaches no node
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="gateway_without_nodes", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonGatewayWithoutNodes", severity="critical", job="logs"}
            value: 1
  - name: purges are stopped because members differ
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="purges_stopped", member="0"}
        values: 0 0 1x60
      - series: sexton_purges_stopped{job="logs", instance="a", reason="paused"}
        values: 0x60
      - series: sexton_purges_stopped{job="logs", instance="a", reason="state_in_doubt"}
        values: 0 0 1x60
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 11m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonPurgesStopped", severity="warning", job="logs"}
            value: 1
  - name: an operator has paused purges and forgotten them
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="purges_stopped", member="0"}
        values: 1x400
      - series: sexton_purges_stopped{job="logs", instance="a", reason="paused"}
        values: 1x400
      - series: sexton_purges_paused{job="logs", instance="a"}
        values: 1x400
      - series: sexton_purges_paused{job="logs", instance="b"}
        values: 1x400
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 5h
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6h
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonPurgesPaused", severity="info", job="logs"}
            value: 1
  - name: a fifth of the requests to the store fail
    interval: 1m
    input_series:
      - series: sexton_purge_requests_total{job="logs", instance="a", kind="delete", outcome="ok"}
        values: 0+80x60
      - series: sexton_purge_requests_total{job="logs", instance="a", kind="delete", outcome="transient"}
        values: 0+20x60
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 17m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonStoreErrors", severity="warning", job="logs"}
            value: 1
  - name: scheduled backups fail, until one succeeds
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="backup_overdue", member="0"}
        values: 0 1x5 0x5
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonBackupsFail", severity="warning", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 8m
        exp_samples: []
  - name: the key of a follower is revoked, and then replaced
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="member_without_store", member="2"}
        values: 0 1x5 0x5
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonMemberWithoutStore", severity="warning", job="logs", member="2"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 8m
        exp_samples: []
  - name: writers in a crash loop use up the sessions
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="sessions_refused", member="0"}
        values: 0 1x5 0x5
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonSessionsRefused", severity="critical", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 8m
        exp_samples: []
  - name: a kept stream has the marker of a delete, until somebody removes it
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="delete_pending", member="0"}
        values: 0 1 1 0x5
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonDeletePending", severity="critical", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 8m
        exp_samples: []
  - name: a hold meets a passing problem, and a later one is not confirmed
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="retention_not_suspended", member="0"}
        values: 0 0 1 0 1x5
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonRetentionNotSuspended", severity="critical", job="logs"}
            value: 1
  - name: the retention of a released stream stays suspended
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="retention_not_restored", member="0"}
        values: 0 1x8
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 8m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonRetentionNotRestored", severity="warning", job="logs"}
            value: 1
  - name: a sweep removes objects that were written after the purge
    interval: 1m
    input_series:
      - series: sexton_late_objects_deleted{job="logs", instance="a"}
        values: 40x90 52x200
      - series: sexton_late_objects_deleted{job="logs", instance="b"}
        values: 40x90 52x200
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 90m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 92m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonLateObjects", severity="info", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3h
        exp_samples: []
  - name: a writer creates a purged stream again
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="stream_reborn", member="0"}
        values: 0 0 1x90
      - series: sexton_alarms{job="logs", instance="b", kind="stream_reborn", member="0"}
        values: 0x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonStreamReborn", severity="info", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []
  - name: an audit finds residue, and a later one on another node finds none
    interval: 1m
    input_series:
      - series: sexton_audit_found_objects{job="logs", instance="a", kind="residue"}
        values: 0 0 12x30
      - series: sexton_audit_found_objects{job="logs", instance="a", kind="usage"}
        values: 900x30
      - series: sexton_audit_found_objects{job="logs", instance="b", kind="residue"}
        values: 0x30
      - series: sexton_audit_last_complete_timestamp_seconds{job="logs", instance="a"}
        values: 60 60 120x30
      - series: sexton_audit_last_complete_timestamp_seconds{job="logs", instance="b"}
        values: 0x10 600x20
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonResidueFound", severity="info", job="logs", kind="residue"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 15m
        exp_samples: []
  - name: an audit finds residue, and a later scan replaces its result
    interval: 1m
    input_series:
      - series: sexton_audit_found_objects{job="logs", instance="a", kind="residue"}
        values: 12x10
      - series: sexton_audit_last_complete_timestamp_seconds{job="logs", instance="a"}
        values: 60x10
      - series: sexton_scan_last_complete_timestamp_seconds{job="logs", instance="b"}
        values: 30x3 240x6
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonResidueFound", severity="info", job="logs", kind="residue"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []
  - name: a certificate cannot be used
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="certificate_invalid", member="2"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonCertificateInvalid", severity="critical", job="logs", member="2"}
            value: 1
  - name: a certificate expires soon
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="certificate_expiring", member="2"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 61m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 62m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonCertificateExpiring", severity="warning", job="logs", member="2"}
            value: 1
  - name: a replaced file is refused
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="file_refused", member="2"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonFileRefused", severity="warning", job="logs", member="2"}
            value: 1
  - name: an issuer does not answer
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="issuer_unreachable", member="2"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 11m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonIssuerUnreachable", severity="warning", job="logs", member="2"}
            value: 1
  - name: the access log cannot be written
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="access_log_failed", member="2"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 3m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonAccessLogFailed", severity="warning", job="logs", member="2"}
            value: 1
  - name: the webhook refuses messages
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="webhook_failed", member="2"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonWebhookFailed", severity="warning", job="logs", member="2"}
            value: 1
  - name: deletes exceed the budget
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="purges_await_approval", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonPurgesAwaitApproval", severity="critical", job="logs"}
            value: 1
  - name: deletes ask for less than the minimum grace period
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="grace_period_raised", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonGracePeriodRaised", severity="warning", job="logs"}
            value: 1
  - name: deletes ask for less than the default grace period
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="grace_period_short", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonGracePeriodShort", severity="critical", job="logs"}
            value: 1
  - name: an authority of clients expires in 21 days and 10 minutes
    interval: 1m
    input_series:
      - series: sexton_certificate_expiry_timestamp_seconds{job="logs", instance="b", kind="other_authority"}
        values: 1815000x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 70m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 71m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonClientAuthorityExpiring", severity="info", job="logs", instance="b", kind="other_authority"}
            value: 1
  - name: a scan finds damage, the leader changes, and a later scan is clean
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="streams_damaged", member="0"}
        values: 0 0 1x8 0x30
      - series: sexton_alarms{job="logs", instance="b", kind="streams_damaged", member="0"}
        values: 0x12 1x8 0x20
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonStreamsDamaged", severity="warning", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 28m
        exp_samples: []
  - name: a scan finds damage in a held stream, the leader changes, and a later scan is clean
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="a", kind="held_streams_damaged", member="0"}
        values: 0 0 1x8 0x30
      - series: sexton_alarms{job="logs", instance="b", kind="held_streams_damaged", member="0"}
        values: 0x12 1x8 0x20
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonHeldStreamsDamaged", severity="critical", job="logs"}
            value: 1
      - expr: ALERTS{alertstate="firing"}
        eval_time: 28m
        exp_samples: []
  - name: a scan finds residue
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="residue_found", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonScanFoundResidue", severity="info", job="logs"}
            value: 1
  - name: a stream is too large for the check
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="streams_unchecked", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonStreamsUnchecked", severity="info", job="logs"}
            value: 1
  - name: scans keep failing
    interval: 1m
    input_series:
      - series: sexton_alarms{job="logs", instance="b", kind="scan_failing", member="0"}
        values: 0 0 1x90
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonScanFailing", severity="warning", job="logs"}
            value: 1
  - name: the results of scans cannot be stored
    interval: 1m
    input_series:
      - series: sexton_scan_store_failing{job="logs", instance="a"}
        values: 0 0 1x90
      - series: sexton_scan_store_failing{job="logs", instance="b"}
        values: NaN NaN NaN NaN
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 61m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 62m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonScanResultsNotStored", severity="info", job="logs"}
            value: 1
  - name: two gateways lose the catalog, and one of them refuses events
    interval: 1m
    input_series:
      - series: sexton_gateway_state_known{job="gateway", instance="a"}
        values: 1 1 0x20
      - series: sexton_gateway_ready{job="gateway", instance="a"}
        values: 1x22
      - series: sexton_gateway_state_known{job="gateway", instance="b"}
        values: 1 1 0x20
      - series: sexton_gateway_ready{job="gateway", instance="b"}
        values: 1 1 0x20
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 2m
        exp_samples: []
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - labels: ALERTS{alertstate="firing", alertname="SextonGatewayWithoutCatalog", severity="warning", job="gateway", instance="a"}
            value: 1
          - labels: ALERTS{alertstate="firing", alertname="SextonGatewayRefusesEvents", severity="critical", job="gateway", instance="b"}
            value: 1
