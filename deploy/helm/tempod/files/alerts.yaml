groups:
  - name: tempod
    rules:
      - alert: TempodSpansRejected
        expr: |
          sum by (reason) (rate(tempo_discarded_spans_total[5m])) > 0
          or label_replace(sum(rate(tempod_distributor_tenant_limit_refused_total[5m])) > 0,
            "reason", "max_tenants", "", "")
          or label_replace(sum(tempod_receiver_latest_refused_exports) / sum(tempod_receiver_latest_exports) >= 0.1,
            "reason", "sender_refused", "", "")
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodspansrejected
          summary: "tempod rejects some spans: {{ $labels.reason }}"
          description: "The rejected spans may be lost. `ringctl doctor` names the tenant or the setting."
      - alert: TempodWritesRefused
        expr: |
          sum(tempod_receiver_latest_refused_exports) / sum(tempod_receiver_latest_exports) >= 0.9
          or sum(tempod_distributor_blocked_tenants) / sum(tempod_distributor_sending_tenants) >= 0.9
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodwritesrefused
          summary: "tempod refuses nearly all exports"
          description: "New spans are being lost. `ringctl doctor` names the setting that refuses them."
      - alert: TempodWritesFail
        expr: |
          max(sum without (tenant, reason) (rate(tempo_distributor_refused_exports_total{reason="store_failed"}[2m]))
            / rate(tempo_distributor_push_duration_seconds_count[2m])) >= 0.05
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodwritesfail
          summary: "A distributor cannot store {{ $value | humanizePercentage }} of its exports"
          description: "Senders drop spans when their queues are full. Run `ringctl doctor`."
      - alert: TempodReplicaFails
        expr: sum by (replica) (rate(tempo_distributor_push_failures_total[2m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodreplicafails
          summary: "Pushes to the replica {{ $labels.replica }} fail"
          description: "New spans have one copy less. Run `ringctl doctor`, and restart no other replica."
      - alert: TempodQueriesFail
        expr: |
          sum(rate(tempo_request_duration_seconds_count{
            route=~".*api_(v2_)?(traces|search|metrics).*", status_code=~"50[0-4]"}[2m]))
          / sum(rate(tempo_request_duration_seconds_count{
            route=~".*api_(v2_)?(traces|search|metrics).*", status_code=~"2..|404|50[0-4]"}[2m])) >= 0.5
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodqueriesfail
          summary: "{{ $value | humanizePercentage }} of the queries fail"
          description: "Users cannot read their traces. Run `ringctl doctor`."
      - alert: TempodCannotServe
        expr: max by (requests) (tempod_check_failing) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodcannotserve
          summary: "A process could not serve {{ $labels.requests }} now"
          description: "Its own check fails, and no other process is known to do better. Run `ringctl doctor`."
      - alert: TempodUploadsStalled
        expr: max(tempod_risk{kind="uploads-stalled"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempoduploadsstalled
          summary: "New spans do not reach the bucket"
          description: "The spans are lost if the ingesters' disks are lost. An ingester's log has the bucket's error."
      - alert: TempodBucketWorkStalled
        expr: max by (kind) (tempod_risk{kind=~"(listing|merges|retention)-stalled"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodbucketworkstalled
          summary: "Background work on the bucket keeps failing: {{ $labels.kind }}"
          description: "No span is lost. Run `ringctl doctor --rule {{ $labels.kind }}`."
      - alert: TempodDiskFillsUp
        expr: min by (instance, holds) (tempod_disk_seconds_left) < 3 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempoddiskfillsup
          summary: "The disk for {{ $labels.holds }} of {{ $labels.instance }} is full in {{ $value | humanizeDuration }}"
          description: "Enlarge it, shorten the retention, or set backend_worker.compaction.min_free_disk_percent."
      - alert: TempodBackupOld
        expr: max(tempod_risk{kind="backup-old"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodbackupold
          summary: "The last complete backup of tempod is too old"
          description: "Run `tempod backup` by hand, and read its output."
      - alert: TempodCertificateExpires
        expr: max(tempod_risk{kind="certificate-expiring"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodcertificateexpires
          summary: "A certificate of tempod expires soon, or has expired"
          description: "`ringctl doctor` names the file. Replace it, or repair what renews it."
      - alert: TempodKeepsTooLittle
        expr: max(tempod_risk{kind="retention-cut-short"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodkeepstoolittle
          summary: "tempod deletes blocks long before their retention ends"
          description: "Enlarge the disk or max_stored_bytes, or lower block_retention."
      - alert: TempodBucketShared
        expr: max(tempod_risk{kind="bucket-shared"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodbucketshared
          summary: "Another installation uses the bucket of tempod"
          description: "Stop the one with the shorter retention, and give it its own bucket or prefix."
      - alert: TempodInstanceUnhealthy
        expr: max by (name) (tempo_ring_members{state="Unhealthy"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodinstanceunhealthy
          summary: "{{ $value }} instances of ring {{ $labels.name }} send no heartbeats"
          description: "Run `ringctl members {{ $labels.name }} --state unhealthy`."
      - alert: TempodPartialResults
        expr: sum(rate(tempo_query_frontend_partial_answers_total[5m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodpartialresults
          summary: "Queries return partial results"
          description: "Some blocks or replicas cannot be read. The results and the log of the query frontend name them."
      - alert: TempodReplicasDiffer
        expr: max by (component) (tempod_replica_peers_behind) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodreplicasdiffer
          summary: "{{ $value }} replicas of an {{ $labels.component }} may have spans that it lacks"
          description: "Metrics queries use other replicas, or return partial results. `ringctl replicas` names them; the log tells why spans cannot be copied."
      - alert: TempodCompactionFails
        expr: sum(increase(tempodb_compaction_errors_total[1h])) > 2
        for: 1h
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodcompactionfails
          summary: "Compaction keeps failing"
          description: "Queries get slower while blocks accumulate. The log of the backend worker has the error."
      - alert: TempodOverridesInvalid
        expr: min(tempo_runtime_config_last_reload_successful) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: https://github.com/ringctl/ringctl/blob/main/docs/operations.md#tempodoverridesinvalid
          summary: "The tenant overrides are invalid; the last valid ones remain active"
