# Alerting rules for the metrics of `ringctl serve` (or of `ringctl status --format prometheus` in a textfile collector).
# Severity "critical" is meant to page the operator: users notice the problem, or data is at risk. The alerts about a
# ring depend on its verdict (0 is OK, 1 is WARNING), because a single process has no margin by design, and no request
# passes an unused ring. Each annotation names the command to run first. Tested by ringctl-rules-test.yaml.
groups:
  - name: ringctl
    rules:
      - alert: RingctlBlind
        expr: ringctl_up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: ringctl serve has no fresh view of any member; every other alert about rings is silent.
          command: ringctl status

      - alert: ClusterRequestsFailing
        expr: ringctl_cluster_requests_failing == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Some or all {{ $labels.requests }} fail."
          command: ringctl doctor

      - alert: RingQuorumLost
        expr: ringctl_ring_quorum_margin < 0 unless ignoring (operation) ringctl_ring_verdict < 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Ring {{ $labels.ring }} has no {{ $labels.operation }} quorum for some keys."
          command: "ringctl explain quorum {{ $labels.ring }}"

      - alert: RingQuorumThin
        expr: ringctl_ring_quorum_margin == 0 unless ignoring (operation) ringctl_ring_verdict == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The next failure costs ring {{ $labels.ring }} its {{ $labels.operation }} quorum."
          command: "ringctl explain quorum {{ $labels.ring }}"

      - alert: RingMemberUnhealthy
        expr: ringctl_ring_unhealthy_members > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} members of ring {{ $labels.ring }} are unhealthy."
          command: "ringctl members {{ $labels.ring }} --state unhealthy"

      - alert: RingFutureHeartbeat
        expr: ringctl_ring_future_heartbeats > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Ring {{ $labels.ring }} has {{ $value }} heartbeats from the future."
          command: ringctl doctor --rule future-heartbeat

      - alert: RingViewsDiffer
        expr: ringctl_ring_versions > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Members see {{ $value }} different versions of ring {{ $labels.ring }}."
          command: ringctl views

      - alert: RingClusterSplit
        expr: ringctl_islands > 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The cluster is split into {{ $value }} groups that do not know each other."
          command: ringctl views

      - alert: RingMemberUnreached
        expr: ringctl_views_missing > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} living gossip members give no view."
          command: ringctl doctor --rule unreached-member

      - alert: RingDuplicateTokens
        expr: ringctl_ring_duplicate_tokens > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} tokens of ring {{ $labels.ring }} are held by more than one member."
          command: ringctl doctor --repair

      - alert: RingClockSkew
        expr: ringctl_clock_skew_seconds > 10
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The cluster's heartbeats are ahead of the clock of the exporter's machine.
          command: ringctl doctor --rule clock-skew

      - alert: PartitionWithoutOwner
        expr: ringctl_partitions_unowned{state="ACTIVE"} > 0 unless ignoring (state) ringctl_ring_verdict < 2
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} ACTIVE partitions of {{ $labels.ring }} have no healthy owner: what is written there cannot be read."
          command: ringctl partitions

      - alert: NoActivePartition
        expr: ringctl_partitions{state="ACTIVE"} == 0 unless ignoring (state) ringctl_ring_verdict < 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No partition of {{ $labels.ring }} is ACTIVE: writes have nowhere to go."
          command: ringctl partitions

      - alert: RingFinding
        expr: ringctl_findings{severity="critical", rule!~"future-heartbeat|undecodable"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "ringctl doctor finds {{ $labels.rule }}."
          command: "ringctl doctor --rule {{ $labels.rule }}"
          runbook: "docs/doctor/{{ $labels.rule }}.md"

      - alert: ClusterDegraded
        expr: |
          ringctl_findings{severity="warning", rule=~"writes-refused|.*-stalled"} > 0
          or ringctl_findings{rule="undecodable"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "ringctl doctor finds {{ $labels.rule }}."
          command: "ringctl doctor --rule {{ $labels.rule }}"
          runbook: "docs/doctor/{{ $labels.rule }}.md"
