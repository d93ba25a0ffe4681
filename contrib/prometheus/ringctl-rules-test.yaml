# promtool test rules ringctl-rules-test.yaml
rule_files: [ringctl-rules.yaml]
evaluation_interval: 30s
tests:
  - name: a healthy cluster is silent, and so is a short restart
    interval: 30s
    input_series:
      - {series: ringctl_up, values: '1x60'}
      - {series: 'ringctl_ring_quorum_margin{ring="ingester",operation="write"}', values: '1x10 0x10 1x40'}
      - {series: 'ringctl_ring_unhealthy_members{ring="ingester"}', values: '0x10 3x10 0x40'}
      - {series: 'ringctl_ring_versions{ring="ingester"}', values: '1x10 2x2 1x48'}
      - {series: ringctl_islands, values: '1x60'}
      - {series: ringctl_views_missing, values: '0x10 3x10 0x40'}
      - {series: 'ringctl_partitions_unowned{ring="livestore-partitions",state="ACTIVE"}', values: '0x60'}
      - {series: 'ringctl_partitions_unowned{ring="livestore-partitions",state="INACTIVE"}', values: '1x60'}
      - {series: 'ringctl_partitions{ring="livestore-partitions",state="ACTIVE"}', values: '2x60'}
      - {series: 'ringctl_partitions{ring="livestore-partitions",state="PENDING"}', values: '0x60'}
      - {series: 'ringctl_findings{rule="zone-restart",severity="warning"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 8m, alertname: RingMemberUnhealthy, exp_alerts: []}
      - {eval_time: 8m, alertname: RingQuorumThin, exp_alerts: []}
      - {eval_time: 8m, alertname: RingViewsDiffer, exp_alerts: []}
      - {eval_time: 8m, alertname: RingMemberUnreached, exp_alerts: []}
      - {eval_time: 30m, alertname: RingctlBlind, exp_alerts: []}
      - {eval_time: 30m, alertname: RingClusterSplit, exp_alerts: []}
      - {eval_time: 30m, alertname: PartitionWithoutOwner, exp_alerts: []}
      - {eval_time: 30m, alertname: NoActivePartition, exp_alerts: []}
      - {eval_time: 30m, alertname: RingFinding, exp_alerts: []}

  - name: the last query-frontend is lost, and writes only may fail
    interval: 30s
    input_series:
      - {series: 'ringctl_cluster_requests_failing{requests="queries"}', values: '0x3 1x20'}
      - {series: 'ringctl_cluster_requests_failing{requests="writes"}', values: '0.5x24'}
    alert_rule_test:
      - {eval_time: 2m, alertname: ClusterRequestsFailing, exp_alerts: []}
      - eval_time: 4m
        alertname: ClusterRequestsFailing
        exp_alerts:
          - exp_labels: {severity: critical, requests: queries}
            exp_annotations: {summary: Some or all queries fail., command: ringctl doctor}

  - name: two zones are lost
    interval: 30s
    input_series:
      - {series: 'ringctl_ring_quorum_margin{ring="ingester",operation="write"}', values: '1x3 -1x60'}
      - {series: 'ringctl_ring_quorum_margin{ring="store-gateway",operation="read"}', values: '0x60'}
      - {series: 'ringctl_ring_unhealthy_members{ring="ingester"}', values: '4x60'}
      - {series: 'ringctl_findings{rule="write-quorum-lost",severity="critical"}', values: '1x60'}
    alert_rule_test:
      - eval_time: 4m
        alertname: RingQuorumLost
        exp_alerts:
          - exp_labels: {severity: critical, ring: ingester, operation: write}
            exp_annotations: {summary: Ring ingester has no write quorum for some keys., command: ringctl explain quorum ingester}
      - eval_time: 20m
        alertname: RingQuorumThin
        exp_alerts:
          - exp_labels: {severity: warning, ring: store-gateway, operation: read}
            exp_annotations: {summary: The next failure costs ring store-gateway its read quorum., command: ringctl explain quorum store-gateway}
      - eval_time: 20m
        alertname: RingMemberUnhealthy
        exp_alerts:
          - exp_labels: {severity: warning, ring: ingester}
            exp_annotations: {summary: 4 members of ring ingester are unhealthy., command: ringctl members ingester --state unhealthy}
      - eval_time: 6m
        alertname: RingFinding
        exp_alerts:
          - exp_labels: {severity: critical, rule: write-quorum-lost}
            exp_annotations: {summary: ringctl doctor finds write-quorum-lost., command: ringctl doctor --rule write-quorum-lost, runbook: docs/doctor/write-quorum-lost.md}

  - name: gossip is in trouble
    interval: 30s
    input_series:
      - {series: ringctl_up, values: '1x5 0x60'}
      - {series: ringctl_islands, values: '2x60'}
      - {series: 'ringctl_ring_versions{ring="ingester"}', values: '3x60'}
      - {series: ringctl_views_missing, values: '2x60'}
      - {series: 'ringctl_ring_future_heartbeats{ring="ingester"}', values: '1x60'}
      - {series: 'ringctl_ring_duplicate_tokens{ring="ingester"}', values: '5x60'}
      - {series: ringctl_clock_skew_seconds, values: '30x60'}
    alert_rule_test:
      - eval_time: 10m
        alertname: RingctlBlind
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: ringctl serve has no fresh view of any member; every other alert about rings is silent., command: ringctl status}
      - eval_time: 3m
        alertname: RingClusterSplit
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: The cluster is split into 2 groups that do not know each other., command: ringctl views}
      - eval_time: 6m
        alertname: RingViewsDiffer
        exp_alerts:
          - exp_labels: {severity: warning, ring: ingester}
            exp_annotations: {summary: Members see 3 different versions of ring ingester., command: ringctl views}
      - eval_time: 20m
        alertname: RingMemberUnreached
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: 2 living gossip members give no view., command: ringctl doctor --rule unreached-member}
      - eval_time: 2m
        alertname: RingFutureHeartbeat
        exp_alerts:
          - exp_labels: {severity: warning, ring: ingester}
            exp_annotations: {summary: Ring ingester has 1 heartbeats from the future., command: ringctl doctor --rule future-heartbeat}
      - eval_time: 20m
        alertname: RingDuplicateTokens
        exp_alerts:
          - exp_labels: {severity: warning, ring: ingester}
            exp_annotations: {summary: 5 tokens of ring ingester are held by more than one member., command: ringctl doctor --repair}
      - eval_time: 6m
        alertname: RingClockSkew
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: The cluster's heartbeats are ahead of the clock of the exporter's machine., command: ringctl doctor --rule clock-skew}

  - name: partitions without owners
    interval: 30s
    input_series:
      - {series: 'ringctl_partitions_unowned{ring="livestore-partitions",state="ACTIVE"}', values: '1x20'}
      - {series: 'ringctl_partitions{ring="livestore-partitions",state="ACTIVE"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: PartitionWithoutOwner
        exp_alerts:
          - exp_labels: {severity: critical, ring: livestore-partitions, state: ACTIVE}
            exp_annotations:
              summary: "1 ACTIVE partitions of livestore-partitions have no healthy owner: what is written there cannot be read."
              command: ringctl partitions
      - eval_time: 2m
        alertname: NoActivePartition
        exp_alerts:
          - exp_labels: {severity: critical, ring: livestore-partitions, state: ACTIVE}
            exp_annotations: {summary: "No partition of livestore-partitions is ACTIVE: writes have nowhere to go.", command: ringctl partitions}

  - name: a single process has no margin, and its unused rings may be in any state
    interval: 30s
    input_series:
      - {series: 'ringctl_ring_quorum_margin{ring="ingester",operation="write"}', values: '0x60'}
      - {series: 'ringctl_ring_verdict{ring="ingester"}', values: '0x60'}
      - {series: 'ringctl_ring_quorum_margin{ring="unused",operation="write"}', values: '-1x60'}
      - {series: 'ringctl_partitions{ring="unused",state="ACTIVE"}', values: '0x60'}
      - {series: 'ringctl_partitions_unowned{ring="unused",state="ACTIVE"}', values: '1x60'}
      - {series: 'ringctl_ring_verdict{ring="unused"}', values: '0x60'}
    promql_expr_test:
      - {eval_time: 25m, expr: ALERTS, exp_samples: []}
