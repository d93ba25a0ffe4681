# Values for the prometheus-adapter chart: offers the signals in autoscaling.yaml to autoscalers.
rules:
  custom:
    - seriesQuery: tempo_distributor_bytes_received_total{namespace!="",pod!=""}
      resources: {overrides: {namespace: {resource: namespace}, pod: {resource: pod}}}
      name: {as: distributor_received_bytes_per_second}
      metricsQuery: sum(rate(<<.Series>>{<<.LabelMatchers>>}[2m])) by (<<.GroupBy>>)
    - seriesQuery: tempod_recent_received_spans_total{namespace!="",pod!=""}
      resources: {overrides: {namespace: {resource: namespace}, pod: {resource: pod}}}
      name: {as: ingester_received_spans_per_second}
      metricsQuery: sum(rate(<<.Series>>{<<.LabelMatchers>>}[5m])) by (<<.GroupBy>>)
    - seriesQuery: tempodb_compaction_outstanding_blocks{namespace!="",pod!=""}
      resources: {overrides: {namespace: {resource: namespace}, pod: {resource: pod}}}
      name: {as: worker_outstanding_blocks}
      metricsQuery: sum(min_over_time(<<.Series>>{<<.LabelMatchers>>}[30m])) by (<<.GroupBy>>)
  external:
    - seriesQuery: tempod_query_frontend_job_seconds_total{namespace!=""}
      resources: {overrides: {namespace: {resource: namespace}}}
      name: {as: query_jobs_in_progress}
      metricsQuery: sum(rate(<<.Series>>{<<.LabelMatchers>>}[5m]))
