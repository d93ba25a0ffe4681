# Pyroscope 2.0.6, second storage. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:53:47Z
    from: 127.0.0.14:7946
    nodes:
      distributor-0-d8d72b17: {addr: '127.0.0.14:7946'}
      distributor-1-3fb87f75: {addr: '127.0.0.15:7946'}
      query-frontend-0-bbdd0736: {addr: '127.0.0.16:7946'}
      query-frontend-1-13813222: {addr: '127.0.0.17:7946'}
      segment-writer-0-094607de: {addr: '127.0.0.11:7946'}
      segment-writer-1-f3a69bcc: {addr: '127.0.0.12:7946'}
      segment-writer-2-8471361d: {addr: '127.0.0.13:7946'}
    processes:
      distributor-0-d8d72b17: {host: 127.0.0.14, id: distributor-0, node: '127.0.0.14:7946', product: pyroscope, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.14:4040'}
      distributor-1-3fb87f75: {host: 127.0.0.15, id: distributor-1, node: '127.0.0.15:7946', product: pyroscope, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:4040'}
      query-frontend-0-bbdd0736: {host: 127.0.0.16, id: query-frontend-0, node: '127.0.0.16:7946', product: pyroscope, roles: [query-frontend], settings: {target: query-frontend}, url: 'http://127.0.0.16:4040'}
      query-frontend-1-13813222: {host: 127.0.0.17, id: query-frontend-1, node: '127.0.0.17:7946', product: pyroscope, roles: [query-frontend], settings: {target: query-frontend}, url: 'http://127.0.0.17:4040'}
      segment-writer-0-094607de: {host: 127.0.0.11, id: segment-writer-0, node: '127.0.0.11:7946', product: pyroscope, roles: [segment-writer], url: 'http://127.0.0.11:4040'}
      segment-writer-1-f3a69bcc: {host: 127.0.0.12, id: segment-writer-1, node: '127.0.0.12:7946', product: pyroscope, roles: [segment-writer], url: 'http://127.0.0.12:4040'}
      segment-writer-2-8471361d: {host: 127.0.0.13, id: segment-writer-2, node: '127.0.0.13:7946', product: pyroscope, roles: [segment-writer], url: 'http://127.0.0.13:4040'}
    rings:
      collectors/distributor:
        distributor-0: {addr: '127.0.0.14:4040', registered: 1798278817, state: ACTIVE}
        distributor-1: {addr: '127.0.0.15:4040', registered: 1798278817, state: ACTIVE}
      collectors/overrides-exporter:
        query-frontend-0: {addr: '127.0.0.16:0', registered: 1798278817, state: ACTIVE}
        query-frontend-1: {addr: '127.0.0.17:0', registered: 1798278817, state: ACTIVE}
      collectors/segment-writer-ring:
        segment-writer-0: {addr: '127.0.0.11:9095', registered: 1798278817, state: ACTIVE}
        segment-writer-1: {addr: '127.0.0.12:9095', registered: 1798278817, state: ACTIVE}
        segment-writer-2: {addr: '127.0.0.13:9095', registered: 1798278817, state: ACTIVE}
    settings:
      compactor.cleanup_interval: 15m0s
      compactor.sharding_ring.heartbeat_timeout: 16s
      compactor.sharding_ring.instance_addr: $host
      compactor.sharding_ring.instance_id: $id
      compactor.sharding_ring.instance_port: 0
      compactor.sharding_ring.kvstore.consul.host: localhost:8500
      compactor.sharding_ring.kvstore.etcd.endpoints: []
      compactor.sharding_ring.kvstore.multi.primary: ""
      compactor.sharding_ring.kvstore.prefix: collectors/
      compactor.sharding_ring.kvstore.store: memberlist
      distributor.ring.heartbeat_timeout: 16s
      distributor.ring.instance_addr: $host
      distributor.ring.instance_id: $id
      distributor.ring.instance_port: 0
      distributor.ring.kvstore.consul.host: localhost:8500
      distributor.ring.kvstore.etcd.endpoints: []
      distributor.ring.kvstore.multi.primary: ""
      distributor.ring.kvstore.prefix: collectors/
      distributor.ring.kvstore.store: memberlist
      ingester.lifecycler.address: $host
      ingester.lifecycler.availability_zone: ""
      ingester.lifecycler.final_sleep: 0s
      ingester.lifecycler.id: $id
      ingester.lifecycler.observe_period: 0s
      ingester.lifecycler.port: 0
      ingester.lifecycler.ring.excluded_zones: ""
      ingester.lifecycler.ring.heartbeat_timeout: 16s
      ingester.lifecycler.ring.kvstore.consul.host: localhost:8500
      ingester.lifecycler.ring.kvstore.etcd.endpoints: []
      ingester.lifecycler.ring.kvstore.multi.primary: ""
      ingester.lifecycler.ring.kvstore.prefix: collectors/
      ingester.lifecycler.ring.kvstore.store: memberlist
      ingester.lifecycler.ring.replication_factor: 1
      ingester.lifecycler.ring.zone_awareness_enabled: false
      ingester.lifecycler.unregister_on_shutdown: true
      memberlist.advertise_addr: $host
      memberlist.advertise_port: 7946
      memberlist.bind_port: 7946
      memberlist.cluster_label: ""
      memberlist.left_ingesters_timeout: 5m0s
      overrides_exporter.ring.heartbeat_timeout: 16s
      overrides_exporter.ring.instance_addr: $host
      overrides_exporter.ring.instance_id: $id
      overrides_exporter.ring.instance_port: 0
      overrides_exporter.ring.kvstore.consul.host: localhost:8500
      overrides_exporter.ring.kvstore.etcd.endpoints: []
      overrides_exporter.ring.kvstore.multi.primary: ""
      overrides_exporter.ring.kvstore.prefix: collectors/
      overrides_exporter.ring.kvstore.store: memberlist
      querier.query_store_after: 4h0m0s
      query_scheduler.ring.heartbeat_timeout: 16s
      query_scheduler.ring.instance_addr: $host
      query_scheduler.ring.instance_id: $id
      query_scheduler.ring.instance_port: 0
      query_scheduler.ring.kvstore.consul.host: localhost:8500
      query_scheduler.ring.kvstore.etcd.endpoints: []
      query_scheduler.ring.kvstore.multi.primary: ""
      query_scheduler.ring.kvstore.prefix: collectors/
      query_scheduler.ring.kvstore.store: memberlist
      segment_writer.lifecycler.address: $host
      segment_writer.lifecycler.availability_zone: ""
      segment_writer.lifecycler.id: $id
      segment_writer.lifecycler.port: 0
      segment_writer.lifecycler.ring.excluded_zones: ""
      segment_writer.lifecycler.ring.heartbeat_timeout: 16s
      segment_writer.lifecycler.ring.kvstore.consul.host: localhost:8500
      segment_writer.lifecycler.ring.kvstore.etcd.endpoints: []
      segment_writer.lifecycler.ring.kvstore.multi.primary: ""
      segment_writer.lifecycler.ring.kvstore.prefix: collectors/
      segment_writer.lifecycler.ring.kvstore.store: memberlist
      segment_writer.lifecycler.ring.replication_factor: 3
      segment_writer.lifecycler.ring.zone_awareness_enabled: false
      server.grpc_listen_port: 9095
      server.http_listen_port: 4040
      store_gateway.sharding_ring.heartbeat_timeout: 16s
      store_gateway.sharding_ring.instance_addr: $host
      store_gateway.sharding_ring.instance_availability_zone: ""
      store_gateway.sharding_ring.instance_id: $id
      store_gateway.sharding_ring.instance_port: 0
      store_gateway.sharding_ring.kvstore.consul.host: localhost:8500
      store_gateway.sharding_ring.kvstore.etcd.endpoints: []
      store_gateway.sharding_ring.kvstore.multi.primary: ""
      store_gateway.sharding_ring.kvstore.prefix: collectors/
      store_gateway.sharding_ring.kvstore.store: memberlist
      store_gateway.sharding_ring.replication_factor: 1
      store_gateway.sharding_ring.zone_awareness_enabled: false
      target: segment-writer
    tokens:
      collectors/distributor distributor-0: 9jHxHQ==
      collectors/distributor distributor-1: ajtKVw==
      collectors/overrides-exporter query-frontend-0: GjuPCA==
      collectors/overrides-exporter query-frontend-1: 1DKiEw==
      collectors/segment-writer-ring segment-writer-0: CFWOxyvQpkRgRgtuZC6sWQ==
      collectors/segment-writer-ring segment-writer-1: GUytc0cSaTpx1XTGqXrMUg==
      collectors/segment-writer-ring segment-writer-2: d232HbyMuLjbFqjq9u/CyQ==
  now: {writes: 14, failedWrites: 0, queries: 5, failedQueries: 0, missing: 0}
  healthy: true
- step: restart one of each target
  change:
    at: 2026-12-26T09:53:50Z
  stop: [distributor-1, query-frontend-1, segment-writer-0]
  by: restart
  after: {writes: 33, failedWrites: 0, queries: 15, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of one of each target
  change:
    at: 2026-12-26T09:53:59Z
    nodes:
      distributor-1-3fb87f75: {state: left}
      query-frontend-1-13813222: {state: left}
      segment-writer-0-094607de: {state: left}
    processes:
      distributor-1-3fb87f75: null
      query-frontend-1-13813222: null
      segment-writer-0-094607de: null
    rings:
      collectors/distributor:
        distributor-1: {state: LEFT}
      collectors/overrides-exporter:
        query-frontend-1: {state: LEAVING}
      collectors/segment-writer-ring:
        segment-writer-0: {state: LEAVING}
    tokens:
      collectors/distributor distributor-1: null
  now: {writes: 6, failedWrites: 0, queries: 2, failedQueries: 0, missing: 0}
- step: pause one of each target
  change:
    at: 2026-12-26T09:54:10Z
    nodes:
      distributor-1-d6e20b05: {addr: '127.0.0.15:7946'}
      query-frontend-1-e81f3830: {addr: '127.0.0.17:7946'}
      segment-writer-0-79a11b50: {addr: '127.0.0.11:7946'}
    processes:
      distributor-1-d6e20b05: {host: 127.0.0.15, id: distributor-1, node: '127.0.0.15:7946', product: pyroscope, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:4040'}
      query-frontend-1-e81f3830: {host: 127.0.0.17, id: query-frontend-1, node: '127.0.0.17:7946', product: pyroscope, roles: [query-frontend], settings: {target: query-frontend}, url: 'http://127.0.0.17:4040'}
      segment-writer-0-79a11b50: {host: 127.0.0.11, id: segment-writer-0, node: '127.0.0.11:7946', product: pyroscope, roles: [segment-writer], url: 'http://127.0.0.11:4040'}
    rings:
      collectors/distributor:
        distributor-1: {registered: 1798278843, state: ACTIVE}
      collectors/overrides-exporter:
        query-frontend-1: {state: ACTIVE}
      collectors/segment-writer-ring:
        segment-writer-0: {state: ACTIVE}
    tokens:
      collectors/distributor distributor-1: MFXlxQ==
  stop: [distributor-1, query-frontend-1, segment-writer-1]
  by: pause
  after: {writes: 60, failedWrites: 0, queries: 24, failedQueries: 0, missing: 0}
  routine: true
- step: after the pause of one of each target
  change:
    at: 2026-12-26T09:54:28Z
    failed:
      127.0.0.12:7946: unanswered
      127.0.0.15:7946: unanswered
      127.0.0.17:7946: unanswered
    nodes:
      distributor-1-d6e20b05: {state: suspect}
      query-frontend-1-e81f3830: {state: suspect}
      segment-writer-1-f3a69bcc: {state: suspect}
    processes:
      distributor-1-d6e20b05: null
      query-frontend-1-e81f3830: null
      segment-writer-1-f3a69bcc: null
    rings:
      collectors/distributor:
        distributor-1: {age: 19}
      collectors/overrides-exporter:
        query-frontend-1: {age: 19}
      collectors/segment-writer-ring:
        segment-writer-1: {age: 18}
  now: {writes: 9, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T09:54:42Z
    failed: null
    nodes:
      distributor-1-d6e20b05: {state: null}
      query-frontend-1-e81f3830: {state: null}
      segment-writer-1-f3a69bcc: {state: null}
    processes:
      distributor-1-d6e20b05: {host: 127.0.0.15, id: distributor-1, node: '127.0.0.15:7946', product: pyroscope, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:4040'}
      query-frontend-1-e81f3830: {host: 127.0.0.17, id: query-frontend-1, node: '127.0.0.17:7946', product: pyroscope, roles: [query-frontend], settings: {target: query-frontend}, url: 'http://127.0.0.17:4040'}
      segment-writer-1-f3a69bcc: {host: 127.0.0.12, id: segment-writer-1, node: '127.0.0.12:7946', product: pyroscope, roles: [segment-writer], url: 'http://127.0.0.12:4040'}
    rings:
      collectors/distributor:
        distributor-1: {age: null}
      collectors/overrides-exporter:
        query-frontend-1: {age: null}
      collectors/segment-writer-ring:
        segment-writer-1: {age: null}
  stop: [distributor-0, query-frontend-0, segment-writer-0, segment-writer-1]
  by: kill
  after: {writes: 63, failedWrites: 0, queries: 24, failedQueries: 0, missing: 0}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T09:55:00Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.12:7946: refused
      127.0.0.14:7946: refused
      127.0.0.16:7946: refused
    from: 127.0.0.15:7946
    nodes:
      distributor-1-3fb87f75: null
      query-frontend-0-bbdd0736: {state: suspect}
      query-frontend-1-13813222: null
      segment-writer-0-79a11b50: {state: suspect}
      segment-writer-0-094607de: null
    processes:
      distributor-0-d8d72b17: null
      distributor-1-d6e20b05: {settings: null}
      query-frontend-0-bbdd0736: null
      segment-writer-0-79a11b50: null
      segment-writer-1-f3a69bcc: null
      segment-writer-2-8471361d: {settings: {target: segment-writer}}
    rings:
      collectors/distributor:
        distributor-0: {age: 20}
      collectors/overrides-exporter:
        query-frontend-0: {age: 20}
      collectors/segment-writer-ring:
        segment-writer-0: {age: 17}
        segment-writer-1: {age: 20}
    settings:
      target: distributor
  now: {writes: 9, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill all of segment-writer
  change:
    at: 2026-12-26T09:55:15Z
    failed: null
    from: 127.0.0.14:7946
    nodes:
      distributor-0-d8d72b17: {state: suspect}
      distributor-0-f1513fae: {addr: '127.0.0.14:7946'}
      query-frontend-0-af6e4bd4: {addr: '127.0.0.16:7946'}
      query-frontend-0-bbdd0736: null
      segment-writer-0-79a11b50: null
      segment-writer-0-fca0fb96: {addr: '127.0.0.11:7946'}
      segment-writer-1-1d2f9d33: {addr: '127.0.0.12:7946'}
      segment-writer-1-f3a69bcc: null
    processes:
      distributor-0-d8d72b17: {host: 127.0.0.14, id: distributor-0, node: '127.0.0.14:7946', product: pyroscope, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.14:4040'}
      distributor-1-d6e20b05: {settings: {target: distributor}}
      query-frontend-0-af6e4bd4: {host: 127.0.0.16, id: query-frontend-0, node: '127.0.0.16:7946', product: pyroscope, roles: [query-frontend], settings: {target: query-frontend}, url: 'http://127.0.0.16:4040'}
      segment-writer-0-fca0fb96: {host: 127.0.0.11, id: segment-writer-0, node: '127.0.0.11:7946', product: pyroscope, roles: [segment-writer], url: 'http://127.0.0.11:4040'}
      segment-writer-1-1d2f9d33: {host: 127.0.0.12, id: segment-writer-1, node: '127.0.0.12:7946', product: pyroscope, roles: [segment-writer], url: 'http://127.0.0.12:4040'}
      segment-writer-2-8471361d: {settings: null}
    rings:
      collectors/distributor:
        distributor-0: {age: null}
      collectors/overrides-exporter:
        query-frontend-0: {age: null}
      collectors/segment-writer-ring:
        segment-writer-0: {age: null}
        segment-writer-1: {age: null}
    settings:
      target: segment-writer
  stop: [segment-writer-0, segment-writer-1, segment-writer-2]
  by: kill
  after: {writes: 60, failedWrites: 60, queries: 20, failedQueries: 0, missing: 0}
- step: after the kill of all of segment-writer
  change:
    at: 2026-12-26T09:55:34Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.12:7946: refused
      127.0.0.13:7946: refused
    nodes:
      segment-writer-1-1d2f9d33: {state: suspect}
      segment-writer-2-8471361d: {state: suspect}
    processes:
      distributor-0-d8d72b17: {settings: null, traffic: {writes: {error: status_code 500, failed: 2, total: 2}}}
      distributor-1-d6e20b05: {settings: null, traffic: {writes: {error: status_code 500, failed: 1, total: 1}}}
      segment-writer-0-fca0fb96: null
      segment-writer-1-1d2f9d33: null
      segment-writer-2-8471361d: null
    rings:
      collectors/segment-writer-ring:
        segment-writer-0: {age: 21}
        segment-writer-1: {age: 20}
        segment-writer-2: {age: 18}
    settings:
      target: distributor
  now: {writes: 6, failedWrites: 6, queries: 2, failedQueries: 0, missing: 0}
