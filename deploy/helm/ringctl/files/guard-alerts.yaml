# Alerts about the guard itself. The chart replaces NAMESPACE. Tested by deploy/helm/testdata/guard-alerts-test.yaml.
groups:
  - name: ringctl-guard
    rules:
      - alert: RingctlGuardDown
        expr: absent(ringctl_guard_leases{namespace="NAMESPACE"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: No guard runs in namespace NAMESPACE, so its evictions fail or are not checked.

      - alert: RingctlGuardUndecided
        expr: sum by (namespace) (rate(ringctl_guard_evictions_total{namespace="NAMESPACE", cause="undecided"}[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The guard in namespace NAMESPACE cannot check the rings in time.

      - alert: RingctlGuardBlocksDrain
        expr: |
          sum by (namespace) (rate(ringctl_guard_evictions_total{namespace="NAMESPACE", outcome="refused"}[5m])) > 0
          unless sum by (namespace) (rate(ringctl_guard_evictions_total{namespace="NAMESPACE", cause="safe"}[5m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The guard in namespace NAMESPACE has refused all evictions in its rings for 30 minutes.

      - alert: RingctlGuardNotForgetting
        expr: sum by (namespace) (rate(ringctl_guard_forgets_total{namespace="NAMESPACE", outcome="skipped"}[5m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The guard in namespace NAMESPACE cannot forget dead instances safely.
