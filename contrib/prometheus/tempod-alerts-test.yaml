# promtool test rules tempod-alerts-test.yaml
rule_files: [../../deploy/helm/tempod/files/alerts.yaml]
evaluation_interval: 30s
tests:
  - name: an ingester cannot copy spans for a while, another one only during a restart
    interval: 30s
    input_series:
      - {series: 'tempod_replica_peers_behind{component="ingester",instance="a"}', values: '0x4 2x60'}
      - {series: 'tempod_replica_peers_behind{component="live-store",instance="b"}', values: '0x4 1x6 0x60'}
    alert_rule_test:
      - {eval_time: 8m, alertname: TempodReplicasDiffer}
      - eval_time: 15m
        alertname: TempodReplicasDiffer
        exp_alerts:
          - exp_labels: {severity: warning, component: ingester}
            exp_annotations:
              runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodreplicasdiffer
              summary: "2 replicas of an ingester may have spans that it lacks"
              description: "Metrics queries use other replicas, or return partial results. `ringctl replicas` names them; the log tells why spans cannot be copied."
  - name: a distributor cannot serve for long, and a query-frontend only during a restart
    interval: 30s
    input_series:
      - {series: 'tempod_check_failing{requests="writes",instance="a"}', values: '0x4 1x30'}
      - {series: 'tempod_check_failing{requests="queries",instance="a"}', values: '0x12 1x2 0x30'}
    alert_rule_test:
      - eval_time: 7m30s
        alertname: TempodCannotServe
        exp_alerts:
          - exp_labels: {severity: critical, requests: writes}
            exp_annotations:
              runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodcannotserve
              summary: "A process could not serve writes now"
              description: "Its own check fails, and no other process is known to do better. Run `ringctl doctor`."
  - name: one disk fills within two days, another one in months
    interval: 30s
    input_series:
      - {series: 'tempod_disk_seconds_left{holds="blocks",instance="a"}', values: '172800x60'}
      - {series: 'tempod_disk_seconds_left{holds="wal",instance="a"}', values: '9999999x60'}
    alert_rule_test:
      - {eval_time: 10m, alertname: TempodDiskFillsUp}
      - eval_time: 20m
        alertname: TempodDiskFillsUp
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, holds: blocks}
            exp_annotations:
              runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempoddiskfillsup
              summary: "The disk for blocks of a is full in 2d 0h 0m 0s"
              description: "Enlarge it, shorten the retention, or set backend_worker.compaction.min_free_disk_percent."
  - name: one process has the finding backup-old from the twentieth minute
    interval: 1m
    input_series:
      - {series: 'tempod_risk{kind="backup-old",instance="a"}', values: '0x19 1x30'}
      - {series: 'tempod_risk{kind="other",instance="a"}', values: '1x50'}
    alert_rule_test:
      - {eval_time: 30m, alertname: TempodBackupOld}
      - eval_time: 40m
        alertname: TempodBackupOld
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodbackupold
              summary: "The last complete backup of tempod is too old"
              description: "Run `tempod backup` by hand, and read its output."
  - name: one process has the finding certificate-expiring from the twentieth minute
    interval: 1m
    input_series:
      - {series: 'tempod_risk{kind="certificate-expiring",instance="a"}', values: '0x19 1x30'}
      - {series: 'tempod_risk{kind="other",instance="a"}', values: '1x50'}
    alert_rule_test:
      - {eval_time: 30m, alertname: TempodCertificateExpires}
      - eval_time: 40m
        alertname: TempodCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodcertificateexpires
              summary: "A certificate of tempod expires soon, or has expired"
              description: "`ringctl doctor` names the file. Replace it, or repair what renews it."
  - name: one process has the finding retention-cut-short from the twentieth minute
    interval: 1m
    input_series:
      - {series: 'tempod_risk{kind="retention-cut-short",instance="a"}', values: '0x19 1x30'}
      - {series: 'tempod_risk{kind="other",instance="a"}', values: '1x50'}
    alert_rule_test:
      - {eval_time: 30m, alertname: TempodKeepsTooLittle}
      - eval_time: 40m
        alertname: TempodKeepsTooLittle
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodkeepstoolittle
              summary: "tempod deletes blocks long before their retention ends"
              description: "Enlarge the disk or max_stored_bytes, or lower block_retention."
  - name: one process has the finding bucket-shared from the twentieth minute
    interval: 1m
    input_series:
      - {series: 'tempod_risk{kind="bucket-shared",instance="a"}', values: '0x19 1x30'}
      - {series: 'tempod_risk{kind="other",instance="a"}', values: '1x50'}
    alert_rule_test:
      - {eval_time: 30m, alertname: TempodBucketShared}
      - eval_time: 40m
        alertname: TempodBucketShared
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodbucketshared
              summary: "Another installation uses the bucket of tempod"
              description: "Stop the one with the shorter retention, and give it its own bucket or prefix."
  - name: one replica is down throughout, and from the twentieth minute every export fails
    interval: 30s
    input_series:
      - {series: 'tempo_distributor_push_failures_total{replica="c"}', values: '0+30x60'}
      - {series: tempo_distributor_push_duration_seconds_count, values: '0+30x60'}
      - {series: 'tempo_distributor_refused_exports_total{reason="store_failed",tenant="t"}', values: '0x39 0+30x20'}
    promql_expr_test:
      - eval_time: 19m
        expr: count by (alertname, severity) (ALERTS)
        exp_samples: [{labels: '{alertname="TempodReplicaFails",severity="warning"}', value: 1}]
      - eval_time: 28m
        expr: count by (alertname) (ALERTS{severity="critical",alertstate="firing"})
        exp_samples: [{labels: '{alertname="TempodWritesFail"}', value: 1}]
