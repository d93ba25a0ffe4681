# promtool test rules guard-alerts-test.yaml
rule_files: [../ringctl/files/guard-alerts.yaml]
tests:
  - name: an upgrade of the nodes that makes progress, with one response that was too late
    interval: 1m
    input_series:
      - {series: 'ringctl_guard_leases{namespace="NAMESPACE"}', values: 2+0x60}
      - {series: 'ringctl_guard_evictions_total{namespace="NAMESPACE", outcome="refused", cause="unsafe"}', values: 0+12x60}
      - {series: 'ringctl_guard_evictions_total{namespace="NAMESPACE", outcome="allowed", cause="safe"}', values: 0+0x20 2+0x20 4+0x20}
      - {series: 'ringctl_guard_evictions_total{namespace="NAMESPACE", outcome="refused", cause="undecided"}', values: 0+0x47 1+0x12}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', eval_time: 60m, exp_samples: []}

  - name: a guard that cannot read the rings
    interval: 1m
    input_series:
      - {series: 'ringctl_guard_leases{namespace="NAMESPACE"}', values: 0+0x60}
      - {series: 'ringctl_guard_evictions_total{namespace="NAMESPACE", outcome="refused", cause="undecided"}', values: 0+12x60}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: [{labels: '{alertname="RingctlGuardUndecided"}', value: 1}]
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="RingctlGuardUndecided"}', value: 1}
          - {labels: '{alertname="RingctlGuardBlocksDrain"}', value: 1}

  - name: too many dead instances
    interval: 1m
    input_series:
      - {series: 'ringctl_guard_leases{namespace="NAMESPACE"}', values: 0+0x60}
      - {series: 'ringctl_guard_forgets_total{namespace="NAMESPACE", outcome="skipped"}', values: 0+8x60}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{alertname="RingctlGuardNotForgetting"}', value: 1}]

  - name: only the guard of another namespace runs
    interval: 1m
    input_series:
      - {series: 'ringctl_guard_leases{namespace="other"}', values: 0+0x60}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="RingctlGuardDown"}', value: 1}]
