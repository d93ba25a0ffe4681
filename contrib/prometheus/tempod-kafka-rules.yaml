# Alerting rules for the Kafka write path of tempod, from the metrics of block-builders and live-stores. Tested by
# tempod-kafka-rules-test.yaml.
groups:
  - name: tempod-kafka
    rules:
      - alert: TempodBlocksLate
        expr: max by (partition) (tempo_ingest_group_partition_lag_seconds{group="block-builder"}) > 300
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Spans of partition {{ $labels.partition }} have waited for a block-builder for {{ $value | humanizeDuration }}. They are lost when the retention of the topic ends."
          command: ringctl partitions --lag

      - alert: TempodNoBlockBuilder
        expr: absent(tempo_ingest_group_partition_lag{group="block-builder"}) and on () count(tempo_ingest_group_partition_lag) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No block-builder is running. Spans are lost when the retention of the topic ends.
          command: ringctl doctor

      - alert: TempodRecentSpansLate
        expr: min by (partition) (tempo_ingest_group_partition_lag_seconds{group!~"block-builder|metrics-generator"}) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "All live-stores of partition {{ $labels.partition }} are {{ $value | humanizeDuration }} behind. Queries over recent data are marked as partial."
          command: ringctl partitions --lag

      - alert: TempodSpansLostInKafka
        expr: increase(tempod_block_builder_records_lost_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "Kafka has deleted records of partition {{ $labels.partition }} that were in no block. The retention of the topic is too short for the backlog."
          command: ringctl partitions --lag

      - alert: TempodRecordsSkipped
        expr: increase(tempod_block_builder_records_skipped_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Records of partition {{ $labels.partition }} could not be decoded. The log of the block-builders has their offsets."
          command: ringctl partitions --lag

      - alert: TempodKafkaRetentionShort
        expr: max(tempod_risk{kind="kafka-retention"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The retention of the Kafka topic is about to delete spans that are in no block.
          command: ringctl doctor --rule kafka-retention

      - alert: TempodKafkaTopicUnsafe
        expr: max(tempod_risk{kind="kafka-topic"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The Kafka topic can lose acknowledged spans, or tempod refuses to use it.
          command: ringctl doctor --rule kafka-topic
