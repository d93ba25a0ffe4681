# promtool test rules tempod-kafka-rules-test.yaml
rule_files: [tempod-kafka-rules.yaml]
evaluation_interval: 30s
tests:
  - name: one block-builder hangs, one live-store restarts
    interval: 30s
    input_series:
      - {series: 'tempo_ingest_group_partition_lag{group="block-builder",partition="0"}', values: '0+100x60'}
      - {series: 'tempo_ingest_group_partition_lag_seconds{group="block-builder",partition="0"}', values: '0+30x60'}
      - {series: 'tempo_ingest_group_partition_lag_seconds{group="block-builder",partition="1"}', values: '45x60'}
      - {series: 'tempo_ingest_group_partition_lag_seconds{group="live-store-a",partition="0"}', values: '600x60'}
      - {series: 'tempo_ingest_group_partition_lag_seconds{group="live-store-b",partition="0"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 20m
        alertname: TempodBlocksLate
        exp_alerts:
          - exp_labels: {severity: critical, partition: "0"}
            exp_annotations:
              summary: "Spans of partition 0 have waited for a block-builder for 20m 0s. They are lost when the retention of the topic ends."
              command: ringctl partitions --lag
      - {eval_time: 20m, alertname: TempodRecentSpansLate}
      - {eval_time: 20m, alertname: TempodNoBlockBuilder}

  - name: the last block-builder is gone, and retention deletes spans
    interval: 30s
    input_series:
      - {series: 'tempo_ingest_group_partition_lag{group="live-store-a",partition="0"}', values: '0x60'}
      - {series: 'tempod_block_builder_records_lost_total{partition="2"}', values: '0x20 7x40'}
    alert_rule_test:
      - eval_time: 12m
        alertname: TempodNoBlockBuilder
        exp_alerts:
          - exp_labels: {severity: critical, group: block-builder}
            exp_annotations:
              summary: No block-builder is running. Spans are lost when the retention of the topic ends.
              command: ringctl doctor
      - eval_time: 12m
        alertname: TempodSpansLostInKafka
        exp_alerts:
          - exp_labels: {severity: critical, partition: "2"}
            exp_annotations:
              summary: "Kafka has deleted records of partition 2 that were in no block. The retention of the topic is too short for the backlog."
              command: ringctl partitions --lag

  - name: a broker restarts, and from the twentieth minute one process has both findings about the topic
    interval: 1m
    input_series:
      - {series: 'tempod_risk{kind="kafka-topic",instance="a"}', values: '0 1x4 0x13 1x30'}
      - {series: 'tempod_risk{kind="kafka-retention",instance="a"}', values: '0x19 1x30'}
      - {series: 'tempod_risk{kind="other",instance="a"}', values: '1x50'}
    alert_rule_test:
      - {eval_time: 19m, alertname: TempodKafkaRetentionShort}
      - eval_time: 22m
        alertname: TempodKafkaRetentionShort
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The retention of the Kafka topic is about to delete spans that are in no block.
              command: ringctl doctor --rule kafka-retention
      - {eval_time: 5m, alertname: TempodKafkaTopicUnsafe}
      - eval_time: 40m
        alertname: TempodKafkaTopicUnsafe
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The Kafka topic can lose acknowledged spans, or tempod refuses to use it.
              command: ringctl doctor --rule kafka-topic
