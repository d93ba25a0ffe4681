# Loki 3.7.6, distributed, three zones, ingesters stay in the ring. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:47:39Z
    from: 127.0.0.25:7946
    nodes:
      compactor-0-5a260b68: {addr: '127.0.0.25:7946'}
      compactor-1-686f42ee: {addr: '127.0.0.26:7946'}
      distributor-0-7744f031: {addr: '127.0.0.17:7946'}
      distributor-1-78468311: {addr: '127.0.0.18:7946'}
      index-gateway-0-072dab71: {addr: '127.0.0.22:7946'}
      index-gateway-1-c19823ba: {addr: '127.0.0.23:7946'}
      index-gateway-2-a8858b1e: {addr: '127.0.0.24:7946'}
      ingester-zone-a-0-41cfadcb: {addr: '127.0.0.11:7946'}
      ingester-zone-a-1-a2a320d2: {addr: '127.0.0.12:7946'}
      ingester-zone-b-0-4cff992e: {addr: '127.0.0.13:7946'}
      ingester-zone-b-1-0c31bfaf: {addr: '127.0.0.14:7946'}
      ingester-zone-c-0-d379600e: {addr: '127.0.0.15:7946'}
      ingester-zone-c-1-3593c584: {addr: '127.0.0.16:7946'}
      pattern-ingester-0-7bc63936: {addr: '127.0.0.29:7946'}
      pattern-ingester-1-c73eef58: {addr: '127.0.0.30:7946'}
      querier-0-9422127d: {addr: '127.0.0.31:7946'}
      query-frontend-0-e54e8a8b: {addr: '127.0.0.32:7946'}
      query-scheduler-0-8a58fd84: {addr: '127.0.0.19:7946'}
      query-scheduler-1-702e6f0f: {addr: '127.0.0.20:7946'}
      query-scheduler-2-39f3b6b7: {addr: '127.0.0.21:7946'}
      ruler-0-af020537: {addr: '127.0.0.27:7946'}
      ruler-1-f87cfa9a: {addr: '127.0.0.28:7946'}
    processes:
      compactor-0-5a260b68: {host: 127.0.0.25, id: compactor-0, node: '127.0.0.25:7946', product: loki, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.25:3100'}
      compactor-1-686f42ee: {host: 127.0.0.26, id: compactor-1, node: '127.0.0.26:7946', product: loki, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.26:3100'}
      distributor-0-7744f031: {host: 127.0.0.17, id: distributor-0, node: '127.0.0.17:7946', product: loki, roles: [tenant-configs, distributor], settings: {target: 'tenant-configs,distributor'}, url: 'http://127.0.0.17:3100'}
      distributor-1-78468311: {host: 127.0.0.18, id: distributor-1, node: '127.0.0.18:7946', product: loki, roles: [tenant-configs, distributor], settings: {target: 'tenant-configs,distributor'}, url: 'http://127.0.0.18:3100'}
      index-gateway-0-072dab71: {host: 127.0.0.22, id: index-gateway-0, node: '127.0.0.22:7946', product: loki, roles: [index-gateway], settings: {target: index-gateway}, url: 'http://127.0.0.22:3100'}
      index-gateway-1-c19823ba: {host: 127.0.0.23, id: index-gateway-1, node: '127.0.0.23:7946', product: loki, roles: [index-gateway], settings: {target: index-gateway}, url: 'http://127.0.0.23:3100'}
      index-gateway-2-a8858b1e: {host: 127.0.0.24, id: index-gateway-2, node: '127.0.0.24:7946', product: loki, roles: [index-gateway], settings: {target: index-gateway}, url: 'http://127.0.0.24:3100'}
      ingester-zone-a-0-41cfadcb: {host: 127.0.0.11, id: ingester-zone-a-0, node: '127.0.0.11:7946', product: loki, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-a, ingester.lifecycler.ring.zone_awareness_enabled: false}, url: 'http://127.0.0.11:3100'}
      ingester-zone-a-1-a2a320d2: {host: 127.0.0.12, id: ingester-zone-a-1, node: '127.0.0.12:7946', product: loki, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-a, ingester.lifecycler.ring.zone_awareness_enabled: false}, url: 'http://127.0.0.12:3100'}
      ingester-zone-b-0-4cff992e: {host: 127.0.0.13, id: ingester-zone-b-0, node: '127.0.0.13:7946', product: loki, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-b, ingester.lifecycler.ring.zone_awareness_enabled: false}, url: 'http://127.0.0.13:3100'}
      ingester-zone-b-1-0c31bfaf: {host: 127.0.0.14, id: ingester-zone-b-1, node: '127.0.0.14:7946', product: loki, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-b, ingester.lifecycler.ring.zone_awareness_enabled: false}, url: 'http://127.0.0.14:3100'}
      ingester-zone-c-0-d379600e: {host: 127.0.0.15, id: ingester-zone-c-0, node: '127.0.0.15:7946', product: loki, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-c, ingester.lifecycler.ring.zone_awareness_enabled: false}, url: 'http://127.0.0.15:3100'}
      ingester-zone-c-1-3593c584: {host: 127.0.0.16, id: ingester-zone-c-1, node: '127.0.0.16:7946', product: loki, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-c, ingester.lifecycler.ring.zone_awareness_enabled: false}, url: 'http://127.0.0.16:3100'}
      pattern-ingester-0-7bc63936: {host: 127.0.0.29, id: pattern-ingester-0, node: '127.0.0.29:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.29:3100'}
      pattern-ingester-1-c73eef58: {host: 127.0.0.30, id: pattern-ingester-1, node: '127.0.0.30:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.30:3100'}
      querier-0-9422127d: {host: 127.0.0.31, id: querier-0, node: '127.0.0.31:7946', product: loki, roles: [querier], settings: {target: querier}, url: 'http://127.0.0.31:3100'}
      query-frontend-0-e54e8a8b: {host: 127.0.0.32, id: query-frontend-0, node: '127.0.0.32:7946', product: loki, roles: [query-frontend], settings: {target: query-frontend}, url: 'http://127.0.0.32:3100'}
      query-scheduler-0-8a58fd84: {host: 127.0.0.19, id: query-scheduler-0, node: '127.0.0.19:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.19:3100'}
      query-scheduler-1-702e6f0f: {host: 127.0.0.20, id: query-scheduler-1, node: '127.0.0.20:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.20:3100'}
      query-scheduler-2-39f3b6b7: {host: 127.0.0.21, id: query-scheduler-2, node: '127.0.0.21:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.21:3100'}
      ruler-0-af020537: {host: 127.0.0.27, id: ruler-0, node: '127.0.0.27:7946', product: loki, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.27:3100'}
      ruler-1-f87cfa9a: {host: 127.0.0.28, id: ruler-1, node: '127.0.0.28:7946', product: loki, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.28:3100'}
    rings:
      collectors/compactor:
        compactor-0: {addr: '127.0.0.25:9095', registered: 1798278442, state: ACTIVE}
        compactor-1: {addr: '127.0.0.26:9095', registered: 1798278443, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.17:0', registered: 1798278442, state: ACTIVE}
        distributor-1: {addr: '127.0.0.18:0', registered: 1798278443, state: ACTIVE}
      collectors/index-gateway:
        index-gateway-0: {addr: '127.0.0.22:9095', registered: 1798278443, state: ACTIVE}
        index-gateway-1: {addr: '127.0.0.23:9095', registered: 1798278443, state: ACTIVE}
        index-gateway-2: {addr: '127.0.0.24:9095', registered: 1798278442, state: ACTIVE}
      collectors/pattern-ring:
        pattern-ingester-0: {addr: '127.0.0.29:9095', registered: 1798278443, state: ACTIVE}
        pattern-ingester-1: {addr: '127.0.0.30:9095', registered: 1798278443, state: ACTIVE}
      collectors/ring:
        ingester-zone-a-0: {addr: '127.0.0.11:9095', registered: 1798278443, state: ACTIVE, zone: zone-a}
        ingester-zone-a-1: {addr: '127.0.0.12:9095', registered: 1798278443, state: ACTIVE, zone: zone-a}
        ingester-zone-b-0: {addr: '127.0.0.13:9095', registered: 1798278443, state: ACTIVE, zone: zone-b}
        ingester-zone-b-1: {addr: '127.0.0.14:9095', registered: 1798278443, state: ACTIVE, zone: zone-b}
        ingester-zone-c-0: {addr: '127.0.0.15:9095', registered: 1798278443, state: ACTIVE, zone: zone-c}
        ingester-zone-c-1: {addr: '127.0.0.16:9095', registered: 1798278442, state: ACTIVE, zone: zone-c}
      collectors/rulers:
        ruler-0: {addr: '127.0.0.27:9095', registered: 1798278443, state: ACTIVE}
        ruler-1: {addr: '127.0.0.28:9095', registered: 1798278442, state: ACTIVE}
      collectors/scheduler:
        query-scheduler-0: {addr: '127.0.0.19:9095', registered: 1798278442, state: ACTIVE}
        query-scheduler-1: {addr: '127.0.0.20:9095', registered: 1798278443, state: ACTIVE}
        query-scheduler-2: {addr: '127.0.0.21:9095', registered: 1798278442, state: ACTIVE}
    settings:
      compactor.compactor_ring.heartbeat_timeout: 16s
      compactor.compactor_ring.instance_addr: $host
      compactor.compactor_ring.instance_availability_zone: ""
      compactor.compactor_ring.instance_id: $id
      compactor.compactor_ring.instance_port: 0
      compactor.compactor_ring.kvstore.consul.host: localhost:8500
      compactor.compactor_ring.kvstore.etcd.endpoints: []
      compactor.compactor_ring.kvstore.multi.primary: ""
      compactor.compactor_ring.kvstore.prefix: collectors/
      compactor.compactor_ring.kvstore.store: memberlist
      compactor.compactor_ring.replication_factor: 1
      compactor.compactor_ring.zone_awareness_enabled: false
      dataobj.consumer.lifecycler.address: $host
      dataobj.consumer.lifecycler.availability_zone: ""
      dataobj.consumer.lifecycler.id: $id
      dataobj.consumer.lifecycler.port: 0
      dataobj.consumer.lifecycler.ring.excluded_zones: ""
      dataobj.consumer.lifecycler.ring.heartbeat_timeout: 16s
      dataobj.consumer.lifecycler.ring.kvstore.consul.host: localhost:8500
      dataobj.consumer.lifecycler.ring.kvstore.etcd.endpoints: []
      dataobj.consumer.lifecycler.ring.kvstore.multi.primary: ""
      dataobj.consumer.lifecycler.ring.kvstore.prefix: collectors/
      dataobj.consumer.lifecycler.ring.kvstore.store: memberlist
      dataobj.consumer.lifecycler.ring.replication_factor: 3
      dataobj.consumer.lifecycler.ring.zone_awareness_enabled: false
      distributor.ingester_writes_enabled: true
      distributor.kafka_writes_enabled: false
      distributor.ring.heartbeat_timeout: 16s
      distributor.ring.instance_addr: $host
      distributor.ring.instance_id: $id
      distributor.ring.instance_port: 0
      distributor.ring.kvstore.consul.host: localhost:8500
      distributor.ring.kvstore.etcd.endpoints: []
      distributor.ring.kvstore.multi.primary: ""
      distributor.ring.kvstore.prefix: collectors/
      distributor.ring.kvstore.store: memberlist
      index_gateway.mode: ring
      index_gateway.ring.heartbeat_timeout: 16s
      index_gateway.ring.instance_addr: $host
      index_gateway.ring.instance_availability_zone: ""
      index_gateway.ring.instance_id: $id
      index_gateway.ring.instance_port: 0
      index_gateway.ring.kvstore.consul.host: localhost:8500
      index_gateway.ring.kvstore.etcd.endpoints: []
      index_gateway.ring.kvstore.multi.primary: ""
      index_gateway.ring.kvstore.prefix: collectors/
      index_gateway.ring.kvstore.store: memberlist
      index_gateway.ring.replication_factor: 3
      index_gateway.ring.zone_awareness_enabled: false
      ingest_limits.lifecycler.address: $host
      ingest_limits.lifecycler.availability_zone: ""
      ingest_limits.lifecycler.id: $id
      ingest_limits.lifecycler.port: 0
      ingest_limits.lifecycler.ring.excluded_zones: ""
      ingest_limits.lifecycler.ring.heartbeat_timeout: 16s
      ingest_limits.lifecycler.ring.kvstore.consul.host: localhost:8500
      ingest_limits.lifecycler.ring.kvstore.etcd.endpoints: []
      ingest_limits.lifecycler.ring.kvstore.multi.primary: ""
      ingest_limits.lifecycler.ring.kvstore.prefix: collectors/
      ingest_limits.lifecycler.ring.kvstore.store: memberlist
      ingest_limits.lifecycler.ring.replication_factor: 3
      ingest_limits.lifecycler.ring.zone_awareness_enabled: false
      ingest_limits_frontend.lifecycler.address: $host
      ingest_limits_frontend.lifecycler.availability_zone: ""
      ingest_limits_frontend.lifecycler.id: $id
      ingest_limits_frontend.lifecycler.port: 0
      ingest_limits_frontend.lifecycler.ring.excluded_zones: ""
      ingest_limits_frontend.lifecycler.ring.heartbeat_timeout: 16s
      ingest_limits_frontend.lifecycler.ring.kvstore.consul.host: localhost:8500
      ingest_limits_frontend.lifecycler.ring.kvstore.etcd.endpoints: []
      ingest_limits_frontend.lifecycler.ring.kvstore.multi.primary: ""
      ingest_limits_frontend.lifecycler.ring.kvstore.prefix: collectors/
      ingest_limits_frontend.lifecycler.ring.kvstore.store: memberlist
      ingest_limits_frontend.lifecycler.ring.replication_factor: 3
      ingest_limits_frontend.lifecycler.ring.zone_awareness_enabled: false
      ingester.kafka_ingestion.partition_ring.kvstore.consul.host: localhost:8500
      ingester.kafka_ingestion.partition_ring.kvstore.etcd.endpoints: []
      ingester.kafka_ingestion.partition_ring.kvstore.multi.primary: ""
      ingester.kafka_ingestion.partition_ring.kvstore.prefix: collectors/
      ingester.kafka_ingestion.partition_ring.kvstore.store: memberlist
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
      ingester.lifecycler.ring.replication_factor: 3
      ingester.lifecycler.ring.zone_awareness_enabled: true
      ingester.lifecycler.unregister_on_shutdown: false
      ingester.max_chunk_age: 2h0m0s
      memberlist.advertise_addr: $host
      memberlist.advertise_port: 7946
      memberlist.bind_port: 7946
      memberlist.cluster_label: ""
      memberlist.left_ingesters_timeout: 5m0s
      pattern_ingester.lifecycler.address: $host
      pattern_ingester.lifecycler.availability_zone: ""
      pattern_ingester.lifecycler.id: $id
      pattern_ingester.lifecycler.port: 0
      pattern_ingester.lifecycler.ring.excluded_zones: ""
      pattern_ingester.lifecycler.ring.heartbeat_timeout: 16s
      pattern_ingester.lifecycler.ring.kvstore.consul.host: localhost:8500
      pattern_ingester.lifecycler.ring.kvstore.etcd.endpoints: []
      pattern_ingester.lifecycler.ring.kvstore.multi.primary: ""
      pattern_ingester.lifecycler.ring.kvstore.prefix: collectors/
      pattern_ingester.lifecycler.ring.kvstore.store: memberlist
      pattern_ingester.lifecycler.ring.replication_factor: 1
      pattern_ingester.lifecycler.ring.zone_awareness_enabled: false
      querier.query_ingesters_within: 3h0m0s
      querier.query_partition_ingesters: false
      query_scheduler.scheduler_ring.heartbeat_timeout: 16s
      query_scheduler.scheduler_ring.instance_addr: $host
      query_scheduler.scheduler_ring.instance_availability_zone: ""
      query_scheduler.scheduler_ring.instance_id: $id
      query_scheduler.scheduler_ring.instance_port: 0
      query_scheduler.scheduler_ring.kvstore.consul.host: localhost:8500
      query_scheduler.scheduler_ring.kvstore.etcd.endpoints: []
      query_scheduler.scheduler_ring.kvstore.multi.primary: ""
      query_scheduler.scheduler_ring.kvstore.prefix: collectors/
      query_scheduler.scheduler_ring.kvstore.store: memberlist
      query_scheduler.scheduler_ring.replication_factor: 2
      query_scheduler.scheduler_ring.zone_awareness_enabled: false
      ruler.ring.heartbeat_timeout: 16s
      ruler.ring.instance_addr: $host
      ruler.ring.instance_id: $id
      ruler.ring.instance_port: 0
      ruler.ring.kvstore.consul.host: localhost:8500
      ruler.ring.kvstore.etcd.endpoints: []
      ruler.ring.kvstore.multi.primary: ""
      ruler.ring.kvstore.prefix: collectors/
      ruler.ring.kvstore.store: memberlist
      server.grpc_listen_port: 9095
      server.http_listen_port: 3100
      storage_config.tsdb_shipper.resync_interval: 5m0s
      target: ingester
      ui.ring.heartbeat_timeout: 16s
      ui.ring.instance_addr: $host
      ui.ring.instance_availability_zone: ""
      ui.ring.instance_id: $id
      ui.ring.instance_port: 0
      ui.ring.kvstore.consul.host: localhost:8500
      ui.ring.kvstore.etcd.endpoints: []
      ui.ring.kvstore.multi.primary: ""
      ui.ring.kvstore.prefix: collectors/
      ui.ring.kvstore.store: memberlist
      ui.ring.replication_factor: 3
      ui.ring.zone_awareness_enabled: false
    tokens:
      collectors/compactor compactor-0: Ns6U9w==
      collectors/compactor compactor-1: fctAsw==
      collectors/distributor distributor-0: i1FOVg==
      collectors/distributor distributor-1: khcq2g==
      collectors/index-gateway index-gateway-0: AbvgbgLsi6UHDbb8B9n1+wppIgQL9xJYDLpxYw03zbURhBdoEZH67hJ+BRsS5RAKFE/eGxSnAQEYGuECGEvAyhqBPoAcqWMhHhBhSyJLwAkjXvFfJFqfsSdtK5wngaitKOUyziuhNNYsCBE6LUXvny4u5owvlRCDMJ+eQzCoWJIyKfvSNtk6ujk9jfo+pPRyPsdWdUFmLONBngsxQgPbCkUgL6RIsflcSoAo+kumiwBMgeDzTlYYvVGygjRTPFsUU3q9e1O5Y3dXwUllWWnTA1ltm/Fe5cDrYWpklmMlEI5jhzIkZBzH6WT38AFl6P2Aae6/S2s5iyNyWQXQc6+ZtXYIVaF2X7DEfW5UnH4zP/2C3T9BhCWFt4frlY+H9rC4jwLIGI/S9GKP2Uh1krQO35QFh4iZHy3mmT1G3ZnZDzOcs6EmoG4SF6Dil8ah/GSAolHTBaLckwukHzFJpiUSK6a7/9qnAsRCqmA3T62TsgCzSh9FuDASMrnYu6m6fZ9Bv705kMJCGmfDs7RIxQXGd8U4FgnG+LH3x1ayjskJgz/K7iqkzNTYrc9ffA3b1QPi3BUcydxLBszcV7UR36JuJuHMGFnh4PTg4yz6UObdKrrnHZQY7DvQ6O/yVn7yX6U89SyFmfaA88L2lS53+UCnKvtc7c77ouED/R8g7/01StE=
      collectors/index-gateway index-gateway-1: AcEu4ATzJKIFvfUjB8ittwqL50YLhhBLDkwGURC345UUma47FwAWRxjolnQa/dqCHssssiDJn9YjygfkJYAiOSfm3wcpiOM/K3YEPi4xwnIurSWnM105RDV9py04jhwyOP0okDt/xNU9hEWnP0fRNz9M+UdALsUDQkl19EJRVplElJogRJZ3PkchljZHUbJkR/kQc0hatRdLpFIMTm0cjVApeRxQrMdUU1Dse1P/uMBWStgJV7IOBlpmgT1bMbfrYBtwZWV9hvtnGuhyaCFXcWgt8XVvebkLb+N0DHCtmXFxM+OActxZk3Mm/El1r3AOduQEd3leET1/h+7lg24ENIPQmOOD0/k9jWfNMo3PQMeP6+JJk+Qo1pXB7Vyaz5xWm21hipx6D6+cx2WInY92Wp4KFb+eFanEoV0UgqIB05ei8ZE0o4mTBKXT6WynkR7Yp8LhiqkF3xKpSECVqqzorK1Kh3Ctf047rhJgMrUF4bm3EYNptyiO1bhe6OG47XN/vMeQjL9JjMbEpbN5xLwuVMXMkvHHa+hfyR3SDsr94VLNMsKyz+zaLdL4s3DVNKn/2G2Z3th+4efYtZe72lhR6Nt7RQjdEReA3W4XgeUFC8PrMsij7UjnAu28aoTzhDUr9jzXJ/ZkVZ33Z0AO+ix7tfpS6D38ucvO/UgWxP6g23c=
      collectors/index-gateway index-gateway-2: Bsk4jAv9LBkM0Wd4DgH00BBtbOoQ1Hw5E0UGkRWN84oWFD/eF503Kxh3HMgZdILpGix1cxqW1Y0b/8laJAEhKCU9Wm8lohqIJ9fldyoAClgstqm5LvyNUTIPhes1MrYfNr+JkDbQEzc+cFA3QaDPzkN0PHNFG3q+RZybO0XNoc1OHmx8UaIN+lLz1ktUSGgeWBG/p1lpOo9druIBXfSgfF9OPKBf1H09YbVkimG8zJtlCCLaZqU0vGbcs3ZpGnmBbGN3kGx4gGdv0c+pcW2fO3pfX+d7J+KGe9Mm/ny8z/J9fVNcf+pXUYFh7YKCkMULhEW80IWd6DeHQi6LirCmiovrIjaRNT6LkT2JtpFc4PaT09OtlPgSo5hMETmbnPVJm6AMxpvKYi6cImQZnnPtyqFJlfihuK7DojKvJqSSoxWop/dGqNgEWKjjhzCqu8qSrzQGmLDfw2yxHA7JsVbc+bMovNG1SsjRthAA8rYgRFa98WwMvqEpz79U5KjAEjgEwCVp6MCJfkzCEh8Vwy00lMR5YeLHY6jk0R/nt9GtidTRvjcQ1LsqHtdF3W/Zldjh2jWCl9qyIZnbzxBS3K+kNdzrHEHdxUm43pIuUuT04ZvlUD+p6j2WsOp0RIrr6taX7Kz0Ne7CQAbwr9TT8OZj6/Fws1H2ySLT+F86t/0kZQI=
      collectors/pattern-ring pattern-ingester-0: AXEhqgKV2kIC6QKrBKpWOwVNhlcIJt6KCVfYcgtLHqENFa1eFHezthZD3AcbZCx2G3RtXhwHDt0cvDWdHg1CpiAykPkhQxG0JCPD5SRXhlsk7hqeJb6WVSny4YgtRElGLjOUXTBxQCgw3pF9NLbeeTnnZ2w6CdTmO0jlnDtc1rM9LQ2YPr8O7UDx9l9Ipo39Sl6lOktne/xMjlCDTJaR4VMFilhTlE8yVBC4oFuQYhdfNwRPYEe/5WKNOWdlVn0IZ17P0mhYwrJoWcbYauaJsWzCSh5uXahabstQYG/0bc1y62G4dj7eFHZS0jJ9DwpNgKEL44D4DOCCvPlPhF7JgoTXtNuGZ4ZkhpYc5IfiFoSIT8Opij1b3Iq+Gd6MMJrFjQnM+o2q6MmN0oenj3CnspT2qymZ3+Dnme0pS59O6vOhqMt4o7k62KPumQKmSDW7qTTTB6n78G2qm93Dq9an+69CIcexSOFWsa3ny7Ho6RWyvTrGs/wETbeFeQ+36Ze5uTS0lrvfvvS+7GZVwDOLk8J/2DHFJyimxW9QBcj2oNzLB6sny8On3s6BCCLP79p+0CLMKdSAXJXV3MvQ1jHc2tZzvoPZCMop2kK/5uEFn07lDryl6VvPkutu5qztAq9i70fQa/H8yqTyvHPV95Lravvu9KL84Nb0/OfQq/66Kk8=
      collectors/pattern-ring pattern-ingester-1: CjGkNg60uiAPjf3OEQnynhS58aIYmt0UGJ3kmhrXJYwdzr9vHeOb/R4zD5YfBF+jIJ5miyFckKkivhGHJj/joSbThKcnUhQ/J6DQ7ieuSZYwKATeMlek2zVV6yA11qFvOA+S4ziKll45MiYWOVUCPDmsAaA83C13PQMzyz380gM+VlHYPrDuYT7qJO1A2jz3Qumqr0NYvM9FG4CnRSY1CUYSkYpIVVT6SgUDL0yPvu5P6RNyUqxw6VcjR6FXYCUhWHXs11sG6LFcYVncYEoczGCgG7xlpBwqayPjQGuXJ6Nr1gnTa+d/8Wywf6ptlne9cB6Q9HJCCAByWhNIdZlJQ3iZlBqAyL77gvMwL4RTwFaJDhtLjLY/ZI3jVMuTG3qRlaI0zZe+67WaGOgjnoxNLp+GwuqmF/DxqCm+MKo3RlSrc6tarvW00rEuwy2yJC1LsmRyvLLwdHy1qa4iul8a37pszJy7DflMvtWvLcAa+cPCa6luxNxaucdss0HHrxMEyC4QtsmV5HvKh7u9zMunDczmoaPNBmMpzTtUOdCAKMTR8TR60k5IttOhWBrW0GO/2uZAN9y0ae3dCCs03hAezd6ighbfJOLi3z8AzuH4OQ3ltAr+6HYRp+pD8HXu3xA284uhRPPU6db0FCY99JnIk/URyZX8lmvL/vQb0//2hPg=
      collectors/ring ingester-zone-a-0: AzmA6wN6Xe8FHeqECPi0ZQl64i4Lc9hRDQobJQ2OBjYOyGA8D3Wv9Q96FgQPi20GD7DGlxCOHTkSkW4LFB5YhxZAuRYYA0BoGYKAkxo37boa+7aOH1E9qSGYFboinOQRJnCOWivcApottFRNLcNEQi3eDtIve5XaMQPuhTLwvGEz5+JTNYYuyDdXN183zio7O8kERz1LhtM96kYhPksmcD5Y+EE+cjN9Pv+z6z9Icg4/dzDYQ3puAkRRGiNFm1nrRfg4C0uPa91NErNgUJb3A1MeWzlULFV0VXxrZ1kEDLRZsj5QWcTRyVyx/nFeQkVaYTplYGNhv4Jk/hBOagwiGGwPwDRtFjrFbjfiKW+DEotvi1kcb8FahnBpj6tzRD9tdqQt6nduo4Z8AHUzgyxNzYevIdGLVdcPk7EDAZlykYKZ3AYFmoa9XKBJHkWiyzzKowgz/6VL3VKlZ4m6qu8t5qs9/ZquS2HjsBPY1LNcmhK04KcUukXjSbyRcTi9wlpcwzNBxMOaQ3TFgoZXytrIAMvkxibPOeze0hyQ+dVFV2HVk1hq2Rqhg93oYf7ekvaM3xXga+I1jPfiWuat5C0aAeU+3Mvq+olm6wmmxfJmHXTy9OuP808y5/QsRbf1mfSt9arLgfYtk5r3CLgh90aboffU/tP5vHbw+yLdkf2QwUM=
      collectors/ring ingester-zone-a-1: AHevjQK2pTcCzYqEBCZVtwaVAyQJxUCHCvrwig9lvK8QyqdpEyYzyxQk9DwU4VAiFnrqmRcloyYX8YgRGzJ1ziO1fx8lC734Jy/7oivOwwssQOVkLOQi+jVwM8s4B1diOLXYT0CRvcRB/BmcQ/TsPURiASxEwtHLRqMAZE2bpM1Np8d/Ubian1HwfA5SDJAZVOu7HFWC+W5VyOVlVspueFgoFeFaCY5uWiPc0F/K8OljuavrZKvywma9qxtnpz2IZ+q67mhDpSFon0xxaNFVcWrjgcds6gA4bU5Cg2427cFuh4Xhb0ughW9v4QNyn+cadrC1SHi6LK5+gRRnftueT38TI92DGrEsh6t8UYstZXuOhtgcj43egZCXpcuRdGnikezL35IfDFiT4Nj/lBnTP5QqtriYUHiemiJlKJrapoya6APAm+PMkpy5xmueSOrzoIihn6HovPih+35WougH5qknNuWqRynLrHn2Sa1BhmqxaSzDuC6EzrvVmTq+hql7vovtmMAA263F9oj7zFOWQ80cgVXNe78Hz00y49B8YdbSoC0d1MkUDtkLBOvdvuq73ke9IN7PYLfi4p9y5Nar/uUniSXlqMow5x2ssOk31UXtPWQo7yAw2u81gzHwYRAs8IGsCvG+00r29End+T26nPrEJrX8xZCf/ZHjkv2zK5E=
      collectors/ring ingester-zone-b-0: AF5KjwFccmcDNCWOA/kChAoEYZILbKoiDbgAYw65ZkMQ5CfSEXTrTxGtawER1irtEeBPpxV+5+cWoN2nF2TeZRiz6AQd6JSmHo31iR66cXIexjSCHxEHoCay134mw3++KP7WKy8HgxYxCZXwMQqPqzMU2I82b/2EN4dsVzg6mJY6skDeOvPW9Tu2JBk9l5kiQebSfEJeDwRCkzGCRw7u+0eeZI1J3rzxShaAZksTYUpPNZldT2aBEFAUoeNSfRh/VVA8tFbIlKFW69d0WWGvB14zT6pmhfcFZ940q2jvxkBr2NTTbaka43GZMGpyhpJ9cwFoN3aAvj92hD8pd/eB0nf5H596rf7Ye6hiqX1oOGKA1B/LgbFKfIRtdH2EjSNQh33OdI/feNOSCWGDk763c5dffkGXue4umoqKwpr8PC6eWxo3oGm8VqEM/Z+hbQBUo1zBwaQuO5WpOPGHqpteqbBNvVuyl94ZspjdkLOIQo22rplTuC9crbwqg/i9R9q7vhNSRb5gv+nD6zeoxSRrVssDNU/LVBvOzEP468zdZ9zSRvwI0milUdL9PmnTIJAw1BqZe9TRmF7V/Tla1mC/Gtb2GBnbLUhl3i2QcN+L4RvmA1lD6ML76erZbzrxGgTS8mRMFPNLsS/1ofEY9sURr/bNOtD3gkGK+pKQWv2hofM=
      collectors/ring ingester-zone-b-1: AwzIMgU8RBUFYWr/B2IguAfIULwH5WXECBvjKgo7OKUNLqVHEDH84RA6iXERuRuzFPnVABaOsQQa/5oMG0SNjx2mUc8fTmBJIYLXKiglsW8r6vNjLExoCC9J4kYxkoY8MrlNmjRP6/c4ABq0PpiTKEF7m7JI9vEXSeSMnUuJAL9OSGODUO6gElFIQbBSx1SrVloUe1iDZWRYr7mPWVgJ+V5ehwNf+EotYD727GaExDdmm112Z4sUZGoMOYNrIZkzbeD84W3un8tvkT2DdoMZAnb6Lex3Q9yZd4FcFHghLJd48rwFeYsAfIA2MQCAOiibhKt41IXYW76K/94YiwHqb4yGI3yM4SlPk1kl+pSlugmUt7LRlQQBQZVA6pyZSAWYmcR7YZxZryefbG0Rn55ADaniBCuqCJtLq5TCn6v6aZGuq5KEsNnKnreW7Ii5M/kIvWLb2r2VSSTAb8r1wJqUJcDQM/TBWJ0bwZiAS8I3zvLDuYEKxVxVEMaPkf7H041/yBhHNszdH6vNIy3Fzr7gR89YJtfPsO+I0KNtrtEzG4DUAAW+14x6v9gAkmHa6DVN3MJe6900iNLe74zx4N03c+H26Gzi3wnt4vJtwuRWgtvlhoPA6Bo3VOiiXBvuPG+Y7n4cNu90Ly7xtRqB85jZi/W7GNf8W3vT/QQT6/0TPzM=
      collectors/ring ingester-zone-c-0: ArU2CQeuHz0KO06fCw35fwtH4QgNvFUFDnToFhImYW8S0FIBFhP/AxYeDrsWrn6bF9WINhl4jQsaLO80HRpaWx9LNQshb1/SIaAC7ybExB4o0jNgKQFTsynfjcYreV5jLYEzzS47G0Mydf/FMtwt8TSzGDc1sPTuO3mijTzGXXhBGYGkQU2FrEOiLHVFKnaER8UJxE70pRJQASeFUb/uIFIDRVFUX75YVKUX/lUq4mxYQJpiWWpBMFvQ+ZpeECanXj8o8GAsREVi9RH6ZIk8BGfQBjBo+GKgazDL2G33sjRvwxZncxPIIHNGvxl0Iz6Rdn6Jg3gRWu14pJDkecf4A3ogD5CAf7lWgeeXe4N356eEYpjch+5ZhIxqn0+N8yw3j6e/k5EWu+uTYPjllllItaPEuESk4ulOqHKqBKmJdFGqAtFJquSGcKzyxaOutyBorzOPrrSOVBS1md48tyv5VrjR8xy8A9ZgvgsZLcBPuKXBJyZhxIe6jsWf5MXHz5PeyWeuTMpL9QTKzFzozLiXUM48XTnOdjJWzoZnss7v0nDRIkdq1NZ1b9VDaY/V/bnM1sEF2dge4YzYTmwh3BD5Ld2Ai7HemI824fCF/+P8QbTnQ2Ik6EssT+vDbDXukAlL8aEqsPRpTMj3MyKv+DiLJ/npwyL6KM6K+sMFCP0snUo=
      collectors/ring ingester-zone-c-1: ADBLMgEN9xwGrnXrByZShgdFFC0IDYVrCBO6rwj61MYJcKyZESiQJhIllasT5ZwjFEjZuRpAYEQc9jVlHqZyrCFM13Mh5nsIIwnJ1CWZlxwo9V4dLHjTfDL1+dIzCsRZM2RxCjTBJtU4Xk9KOkiHWjqXfEU+TFPYP+s0AkCxZ35Av7iXQ5riQEOg7MJEWvItRZR6PUqle0JO/8kIT7cToVMZq0dZcLSEXGPVaFyFSfJed6JRYFg5HGDObtNhmRQbZRDr7WYIZwppjjFTarZIWGwm+FhsjR7mbvx7R2/Q8SpwLBtkcmrz7XLC/tty8c75c5wO9XPTsB9z2AbPd9weIHg09kR5rPRSe19DmXxws1987C8ygx9qe4MphmGF+pLkhjYme4ZpkbqITVgziPyOgIz+rB2NTUHuj8b43ZTegleV51V0lrLm+5op/lCcmy/tnejaEZ4qcmug0Q8ioYdEmKHdbsqmmFIsqSxC7KpsaLOrZzStrDskH6649vu3wdmXugSndbrK3868BPrVvclZY74bNua+eWw+wKfZA8C7AfjCfPbBxUlA5MfgB7PIOWnjyHm6NMmR8QnLklzszYWx2M2U6oPQvxTT0coDQdfJuGPZyus13dsrs+KltiDkjzfv57qd+uff9xzwE0E28/9zBvTyGh/43RpB/KD1P//lGCo=
      collectors/rulers ruler-0: AE54UQLDAcsGBSXUDUTERxFgZTcSY4I1EoeaohLyh/gTM7dAE/geixRYWxMWew+RFoG6aBp2NokcPkWnHTD8TR1/GdUhTOTaJCeo3yW5KzUnw2gOJ82aUSloKS0qZNhyKu5VUSwNXHMsSXrHL8DOWDD0GT8xbVbwMaiNZjXs2dg31fBSQFXoKkWoWw5LenWLTDIJZk5fMypOpr8OUrcxslM/SyVTbdNyVCKhfFRdz2VVM7a4VZNm5VkR2P1Zi6RBXGMPEVy7m0VduwrSYWRRQmKxmrFnhBk5Z5Y6vGka2XFpJ/Hna41pJWxmINhs4cd1byXrbW93I2J1qZtReXy/HYIYS4iE4+/ehXC1G4Z56naJ5ytjixmtRI/qw42QIYLjkEycCZk2gfycKi1pnQkWfKAzTxSjuZy/pNGMwKXoo4KnHFUaqQe1eKk2enepWhbUqoL4MatS67OwGtxOtLg3GrV6iEW27xjttwH9l7t/2Sa719JkvL14j7zbEhG+ZXZvwF5dVcFMo9DBwA62w8HRA8RpdDvF6LgAyYSAks0d4V3P1snw0GMYINCDhjXQh/Mf2PjDHdyqC+newUUw3uOQL+KT4ITi7Cic40s8X+ihwOvpoRWB6ftMaOtHujftUlDo7w2aGu95D/nvibV58V7T5PGTkkbz4zD9/S9TQf1gZUU=
      collectors/rulers ruler-1: AT/50ALU6R4EMd9nBKnNGQZt1PANrQUPDlm7IA5626wVct4OFin11Bcv7SMkaQ1oKM+bjivJapYuL932MNGL5zf4aP44eWz6OreERjuuVN48gPcbPlDf8j6acOk/sEMrQCStCUBNz0pAVq5VQNJ0/EEgMxNEyEgbRgq+7kdET9tIKipXS9pMcE0H2yRNddvbThMhjE8rR55PqfMtUm96lFTDpv1Y0osFW7Skj13r3Q5eYXmQX2bKomD6SklhPYWYYUb4d2HyK/1jenrrZNhWcmU2Z2dpRdHqa5y09G0rrXZuC7Whbkm33W5r/stvx8bycMBJiXEJFLJytHBudCsdaHTzCOR2oKlKeJS6V3j1yaJ5T20yekUkj3xeTQl+seILft3R/YKEqqCFHl85hVYJmYg8oTaI8V5ciPLGkYm9vHmK60DPj1uWgZdDX5KZ9hU0mocFvJuVO7edKupvn8bcAKeg2bOoFUisqi25raqNzzaqmll6sgkN8bKm6ua2SRc0trXEd7rV17XAYverwI/1OcFWvfDDhPJ0xIOiYMdcpkLMxQ9bziDv9ND480nVW+Sf1bLQQNX6UBvV+o1728VVPN3aEa3fAE8m4UxtUuI7OGvnOtDq6SIubvBTHrzyCSvs9RzMdvXMjgb335gw+EjgNPjT7gT6nA2j/CFxDf4WP1M=
      collectors/scheduler query-scheduler-0: SvHO3w==
      collectors/scheduler query-scheduler-1: gYWhjg==
      collectors/scheduler query-scheduler-2: T6WGJA==
  now: {writes: 30, failedWrites: 0, queries: 5, failedQueries: 0, missing: 0}
  healthy: true
- step: restart a zone and one of each other target
  change:
    at: 2026-12-26T09:47:44Z
  stop: [compactor-0, distributor-1, index-gateway-0, ingester-zone-c-0, ingester-zone-c-1, pattern-ingester-1, query-scheduler-2, ruler-1]
  by: restart
  after: {writes: 84, failedWrites: 0, queries: 18, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of a zone and one of each other target
  change:
    at: 2026-12-26T09:47:55Z
    from: 127.0.0.26:7946
    nodes:
      compactor-0-5a260b68: {state: left}
      distributor-1-78468311: {state: left}
      index-gateway-0-072dab71: {state: left}
      ingester-zone-c-0-d379600e: {state: left}
      ingester-zone-c-1-3593c584: {state: left}
      pattern-ingester-1-c73eef58: {state: left}
      query-scheduler-2-39f3b6b7: {state: left}
      ruler-1-f87cfa9a: {state: left}
    processes:
      compactor-0-5a260b68: null
      distributor-1-78468311: null
      index-gateway-0-072dab71: null
      ingester-zone-c-0-d379600e: null
      ingester-zone-c-1-3593c584: null
      pattern-ingester-1-c73eef58: null
      query-scheduler-2-39f3b6b7: null
      ruler-1-f87cfa9a: null
    rings:
      collectors/compactor:
        compactor-0: {age: 9, state: LEFT}
      collectors/distributor:
        distributor-1: {age: 9, state: LEFT}
      collectors/index-gateway:
        index-gateway-0: {age: 9, state: LEFT}
      collectors/pattern-ring:
        pattern-ingester-1: {age: 9, state: LEFT}
      collectors/ring:
        ingester-zone-c-0: {age: 9, state: LEAVING}
        ingester-zone-c-1: {age: 9, state: LEAVING}
      collectors/rulers:
        ruler-1: {age: 9, state: LEFT}
      collectors/scheduler:
        query-scheduler-2: {age: 9, state: LEFT}
    tokens:
      collectors/compactor compactor-0: null
      collectors/distributor distributor-1: null
      collectors/index-gateway index-gateway-0: null
      collectors/pattern-ring pattern-ingester-1: null
      collectors/rulers ruler-1: null
      collectors/scheduler query-scheduler-2: null
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: pause a zone and one of each other target
  change:
    at: 2026-12-26T09:48:08Z
    from: 127.0.0.25:7946
    nodes:
      compactor-0-0fe4fa94: {addr: '127.0.0.25:7946'}
      compactor-0-5a260b68: null
      distributor-1-5167b7f2: {addr: '127.0.0.18:7946'}
      distributor-1-78468311: null
      index-gateway-0-072dab71: null
      index-gateway-0-14613ee9: {addr: '127.0.0.22:7946'}
      ingester-zone-c-0-d638b168: {addr: '127.0.0.15:7946'}
      ingester-zone-c-0-d379600e: null
      ingester-zone-c-1-3593c584: null
      ingester-zone-c-1-d6a12a3b: {addr: '127.0.0.16:7946'}
      pattern-ingester-1-ba5bcae2: {addr: '127.0.0.30:7946'}
      pattern-ingester-1-c73eef58: null
      query-scheduler-2-39f3b6b7: null
      query-scheduler-2-213820c6: {addr: '127.0.0.21:7946'}
      ruler-1-40b00051: {addr: '127.0.0.28:7946'}
      ruler-1-f87cfa9a: null
    processes:
      compactor-0-0fe4fa94: {host: 127.0.0.25, id: compactor-0, node: '127.0.0.25:7946', product: loki, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.25:3100'}
      distributor-1-5167b7f2: {host: 127.0.0.18, id: distributor-1, node: '127.0.0.18:7946', product: loki, roles: [tenant-configs, distributor], settings: {target: 'tenant-configs,distributor'}, url: 'http://127.0.0.18:3100'}
      index-gateway-0-14613ee9: {host: 127.0.0.22, id: index-gateway-0, node: '127.0.0.22:7946', product: loki, roles: [index-gateway], settings: {target: index-gateway}, url: 'http://127.0.0.22:3100'}
      ingester-zone-c-0-d638b168: {host: 127.0.0.15, id: ingester-zone-c-0, node: '127.0.0.15:7946', product: loki, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-c, ingester.lifecycler.ring.zone_awareness_enabled: false}, url: 'http://127.0.0.15:3100'}
      ingester-zone-c-1-d6a12a3b: {host: 127.0.0.16, id: ingester-zone-c-1, node: '127.0.0.16:7946', product: loki, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-c, ingester.lifecycler.ring.zone_awareness_enabled: false}, url: 'http://127.0.0.16:3100'}
      pattern-ingester-1-ba5bcae2: {host: 127.0.0.30, id: pattern-ingester-1, node: '127.0.0.30:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.30:3100'}
      query-scheduler-2-213820c6: {host: 127.0.0.21, id: query-scheduler-2, node: '127.0.0.21:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.21:3100'}
      ruler-1-40b00051: {host: 127.0.0.28, id: ruler-1, node: '127.0.0.28:7946', product: loki, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.28:3100'}
    rings:
      collectors/compactor:
        compactor-0: {age: null, registered: 1798278481, state: ACTIVE}
      collectors/distributor:
        distributor-1: {age: null, registered: 1798278481, state: ACTIVE}
      collectors/index-gateway:
        index-gateway-0: {age: null, registered: 1798278481, state: ACTIVE}
      collectors/pattern-ring:
        pattern-ingester-1: {age: null, registered: 1798278481, state: ACTIVE}
      collectors/ring:
        ingester-zone-c-0: {age: null, state: ACTIVE}
        ingester-zone-c-1: {age: null, state: ACTIVE}
      collectors/rulers:
        ruler-1: {age: null, registered: 1798278481, state: ACTIVE}
      collectors/scheduler:
        query-scheduler-2: {age: null, registered: 1798278481, state: ACTIVE}
    tokens:
      collectors/compactor compactor-0: k5EA8A==
      collectors/distributor distributor-1: fgksxA==
      collectors/index-gateway index-gateway-0: ABcNVgCmv/QFzcRVByIyYQhMqzMI2MyjDOuG+A7aUnERKhI0ExKCFRah+G4WuF1BHx+Z5CApB3gm8yxYJwzv8ym1PTsvGX02MUCeqzObjn02kgWjNzmvnDqfGLU6538oP6wjrEGWNJVDFHKERFJrF0RgjfJJdVcJSYpFXU6OX4VQ0RrSUS58L1E6E6VUibhzVK9T+lTcKvxVBK2PVczNpVgFBUtZwwt7XCeM+V7Nn7xhfvEPYaoNsmQ0R8hmHlM1ZjrTiGZuK21nwQDaaA1DC2uOYONssuLobW/hUXIh7G11s9yndjCYP3iTxBt8XHc6gJWYvoEZGx2BXv+Igt3P7oRxf62F55vQhiqwuohiKGmI2XmLiUolL4oQ+hGM7QFzkH2v9JHqU+aYtYoenGl9D5xxmcmejelbntgShp946PWgDMwFoGhF2KCfU+ihgghUpkHmO6nVY3iqN1vkqpfNS62aVH+yb1e8tRbnILWb+Ju1o4hQt2z7Q7fJHWi5CVVYuRAql7mMZvK6H/lCvHvkaMAomKHCeDUCw1x4uMjI03rJruC0ych1/80gmr/OFlWd2CkxhdkBw+faHGPQ2sveRNtb5QbcEP733Cbbtd06sbnlRyY/5WFwQehJbzPoT+lH6IsBQOnj5u/sblbB8DW1OvUljeD27B6X/PlTbf91BpM=
      collectors/pattern-ring pattern-ingester-1: Aj4a4wUD8LoFTydjBZUHbgyPh7sNaikZDdXnRQ60psgR3p4eEuYS2RLnb4gTdna1E+o9yBeiBHobXe0+Htxj1h8R4uojkhQ+KEF4hCkXTZss947hLuJPRTBeeeY1m/feNaD7ZT7AOBM/lgPtP5uTW0Ec1JhBfOufQhSookIYIXpCH9OPQmMYtkK66B1FnW3HRcpzDEdYajlMrnG7TOG+QVHOb+FR6EIhUvv5YVfUW8laoF7oW+yRmV+wl2lgOokbYLJx72DU6Mdjc3oGZI7zK2SosoBlm8+uZ+55DGjatU9sVQIWbH+q6G/ORHNwe/RxcNPa3HNvzxJ0ePKhdf9TUnfg4vB5jg6KfU8LeH9PXJOBGNQUgeXTAoU0+6yFWhOAhce224drKuWIdBfAiSycWI1c05yOJfXYkHZv7pInUIuTZbjTlQvdm5g3zH2YR7nkmN+wbpnrPguafF9sm3gIUp5y73SgF8dTonMpPqMXl4KlEItCpZOiZqb/TbOpC7L/rOBNRa+7pCe2xhqQuhKVz7rRDom9CRc3vWtkI79SEjDBYLiNwYkhtsK75WDOMex7zm0VJtHLArLSpVj+1UsWedW5WX3V/EJD2VwnotoLQr/cPnUF3IRmleOPUj7lZDqd5t0Yq+rQtlrufYG19Q069f2Ffwr+hStJ/qJkKf//snY=
      collectors/rulers ruler-1: Ao+uuAXuNAYG56pJBxntlAcgHogL4t00C/mu0Q1NpzwR/vwNE+2pCxS/+DYXLOenF3H5JxfcfdIZkMTuHywXNh88maEfrzN1H9AO6yDN5CckqTEKLMwDzy6S11oyZ1XGNCOw2DUpVQk1YN7rNXTxDzY/V044lKx8OSbsPzlf1pE5mkaMPhR4PEefJzVKS2C3SzaBW0x0JdpPt4qDVMoklFUGJstYKsmFWUIjTlmZPVlZxKoEW0D2kFtR47RcogtiXklBk18W7L1h40oiYnJKY2WUTZBmWfAgZv/J6mdiAL5r4p6FbwI1BnL3CMJ0EW+AdEOC43UM/kR2VXvrdlbLAHcekWN6ZhaffTOQWIN/UyyGNEZBhmuG34m0rvCMnEK5jZSAcZCAjSiQi3VakYcq4peIiiqZT/MHnHy1W50iT9iko5/TpjxtXagJ+VqvN3J0r5EWGrHm2Q6yJemdskPaMbZt3ea2+rQgtx9f7bnJAMW8Fg36vaAeuL8mFOG/8fCswn4c18gEmxrIu0I/yRp95MvKZR/NE7Eqzdru386nyX3RjmrS00cirdZIDfzWxXF+1tTbkdwtMsTc0YHS3p+mc9/4JqDhlAuV4cCizeTaf9vlYMCV5fpir+ep3SDp0/UU6yh8pOwRb3/sKXgJ7+Sw2fJy2Af05J8G9fA06PtNu1c=
      collectors/scheduler query-scheduler-2: eixghw==
  stop: [compactor-1, distributor-0, index-gateway-0, ingester-zone-b-0, ingester-zone-b-1, pattern-ingester-0, query-scheduler-2, ruler-0]
  by: pause
  after: {writes: 156, failedWrites: 0, queries: 30, failedQueries: 2, missing: 0}
  routine: true
- step: after the pause of a zone and one of each other target
  change:
    at: 2026-12-26T09:48:27Z
    failed:
      127.0.0.13:7946: unanswered
      127.0.0.14:7946: unanswered
      127.0.0.17:7946: unanswered
      127.0.0.21:7946: unanswered
      127.0.0.22:7946: unanswered
      127.0.0.26:7946: unanswered
      127.0.0.27:7946: unanswered
      127.0.0.29:7946: unanswered
    nodes:
      compactor-1-686f42ee: {state: suspect}
      index-gateway-0-14613ee9: {state: suspect}
      ingester-zone-b-0-4cff992e: {state: suspect}
      ingester-zone-b-1-0c31bfaf: {state: suspect}
      pattern-ingester-0-7bc63936: {state: suspect}
      query-scheduler-2-213820c6: {state: suspect}
      ruler-0-af020537: {state: suspect}
    processes:
      compactor-1-686f42ee: null
      distributor-0-7744f031: null
      distributor-1-5167b7f2: {traffic: {calls: [{failed: 0, total: 12}], writes: {failed: 0, total: 6}}}
      index-gateway-0-14613ee9: null
      ingester-zone-b-0-4cff992e: null
      ingester-zone-b-1-0c31bfaf: null
      pattern-ingester-0-7bc63936: null
      query-scheduler-2-213820c6: null
      ruler-0-af020537: null
    rings:
      collectors/compactor:
        compactor-1: {age: 19}
      collectors/distributor:
        distributor-0: {age: 20}
      collectors/index-gateway:
        index-gateway-0: {age: 20}
      collectors/pattern-ring:
        pattern-ingester-0: {age: 19}
      collectors/ring:
        ingester-zone-b-0: {age: 19}
        ingester-zone-b-1: {age: 19}
      collectors/rulers:
        ruler-0: {age: 19}
      collectors/scheduler:
        query-scheduler-2: {age: 20}
  now: {writes: 30, failedWrites: 0, queries: 5, failedQueries: 0, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T09:48:53Z
    failed: null
    nodes:
      compactor-1-686f42ee: {state: null}
      index-gateway-0-14613ee9: {state: null}
      ingester-zone-b-0-4cff992e: {state: null}
      ingester-zone-b-1-0c31bfaf: {state: null}
      pattern-ingester-0-7bc63936: {state: null}
      query-scheduler-2-213820c6: {state: null}
      ruler-0-af020537: {state: null}
    processes:
      compactor-1-686f42ee: {host: 127.0.0.26, id: compactor-1, node: '127.0.0.26:7946', product: loki, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.26:3100'}
      distributor-0-7744f031: {host: 127.0.0.17, id: distributor-0, node: '127.0.0.17:7946', product: loki, roles: [tenant-configs, distributor], settings: {target: 'tenant-configs,distributor'}, url: 'http://127.0.0.17:3100'}
      distributor-1-5167b7f2: {traffic: {calls: [{failed: 0, total: 9}], writes: {total: 3}}}
      index-gateway-0-14613ee9: {host: 127.0.0.22, id: index-gateway-0, node: '127.0.0.22:7946', product: loki, roles: [index-gateway], settings: {target: index-gateway}, url: 'http://127.0.0.22:3100'}
      ingester-zone-b-0-4cff992e: {host: 127.0.0.13, id: ingester-zone-b-0, node: '127.0.0.13:7946', product: loki, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-b, ingester.lifecycler.ring.zone_awareness_enabled: false}, url: 'http://127.0.0.13:3100'}
      ingester-zone-b-1-0c31bfaf: {host: 127.0.0.14, id: ingester-zone-b-1, node: '127.0.0.14:7946', product: loki, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-b, ingester.lifecycler.ring.zone_awareness_enabled: false}, url: 'http://127.0.0.14:3100'}
      pattern-ingester-0-7bc63936: {host: 127.0.0.29, id: pattern-ingester-0, node: '127.0.0.29:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.29:3100'}
      query-scheduler-2-213820c6: {host: 127.0.0.21, id: query-scheduler-2, node: '127.0.0.21:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.21:3100'}
      ruler-0-af020537: {host: 127.0.0.27, id: ruler-0, node: '127.0.0.27:7946', product: loki, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.27:3100'}
    rings:
      collectors/compactor:
        compactor-1: {age: null}
      collectors/distributor:
        distributor-0: {age: null}
        distributor-1: {registered: 1798278523}
      collectors/index-gateway:
        index-gateway-0: {age: null}
      collectors/pattern-ring:
        pattern-ingester-0: {age: null}
      collectors/ring:
        ingester-zone-b-0: {age: null}
        ingester-zone-b-1: {age: null}
      collectors/rulers:
        ruler-0: {age: null}
        ruler-1: {registered: 1798278523}
      collectors/scheduler:
        query-scheduler-2: {age: null}
  stop: [compactor-0, compactor-1, distributor-0, index-gateway-0, ingester-zone-a-0, ingester-zone-a-1, pattern-ingester-0, pattern-ingester-1, query-scheduler-0, query-scheduler-1, ruler-0]
  by: kill
  after: {writes: 132, failedWrites: 0, queries: 26, failedQueries: 0, missing: 0}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T09:49:12Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.12:7946: refused
      127.0.0.17:7946: refused
      127.0.0.19:7946: refused
      127.0.0.20:7946: refused
      127.0.0.22:7946: refused
      127.0.0.25:7946: refused
      127.0.0.26:7946: refused
      127.0.0.27:7946: refused
      127.0.0.29:7946: refused
      127.0.0.30:7946: refused
    from: 127.0.0.18:7946
    nodes:
      compactor-0-0fe4fa94: {state: suspect}
      index-gateway-0-14613ee9: {state: suspect}
      pattern-ingester-1-ba5bcae2: {state: suspect}
      query-scheduler-0-8a58fd84: {state: suspect}
      query-scheduler-1-702e6f0f: {state: suspect}
      ruler-0-af020537: {state: suspect}
    processes:
      compactor-0-0fe4fa94: null
      compactor-1-686f42ee: null
      distributor-0-7744f031: null
      distributor-1-5167b7f2: {traffic: {calls: [{failed: 0, total: 12}], writes: {total: 6}}}
      index-gateway-0-14613ee9: null
      ingester-zone-a-0-41cfadcb: null
      ingester-zone-a-1-a2a320d2: null
      pattern-ingester-0-7bc63936: null
      pattern-ingester-1-ba5bcae2: null
      query-scheduler-0-8a58fd84: null
      query-scheduler-1-702e6f0f: null
      ruler-0-af020537: null
    rings:
      collectors/compactor:
        compactor-0: {age: 17}
        compactor-1: {age: 19}
      collectors/distributor:
        distributor-0: {age: 20}
      collectors/index-gateway:
        index-gateway-0: {age: 17}
      collectors/pattern-ring:
        pattern-ingester-0: {age: 19}
        pattern-ingester-1: {age: 17}
      collectors/ring:
        ingester-zone-a-0: {age: 19}
        ingester-zone-a-1: {age: 19}
      collectors/rulers:
        ruler-0: {age: 19}
      collectors/scheduler:
        query-scheduler-0: {age: 20}
        query-scheduler-1: {age: 19}
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill two ingesters
  change:
    at: 2026-12-26T09:49:30Z
    failed: null
    from: 127.0.0.25:7946
    nodes:
      compactor-0-0fe4fa94: null
      compactor-0-a8ff3340: {addr: '127.0.0.25:7946'}
      compactor-1-cea49d9f: {addr: '127.0.0.26:7946'}
      distributor-0-7744f031: {state: suspect}
      distributor-0-d9aa3ef7: {addr: '127.0.0.17:7946'}
      index-gateway-0-14613ee9: null
      index-gateway-0-bb75aba2: {addr: '127.0.0.22:7946'}
      ingester-zone-a-0-8c83bb58: {addr: '127.0.0.11:7946'}
      ingester-zone-a-0-41cfadcb: {state: suspect}
      ingester-zone-a-1-85bb6e3e: {addr: '127.0.0.12:7946'}
      pattern-ingester-0-7bc63936: {state: suspect}
      pattern-ingester-0-87db2b2a: {addr: '127.0.0.29:7946'}
      pattern-ingester-1-4808cfe7: {addr: '127.0.0.30:7946'}
      pattern-ingester-1-ba5bcae2: null
      query-scheduler-0-8a58fd84: null
      query-scheduler-0-e88c8658: {addr: '127.0.0.19:7946'}
      query-scheduler-1-642e614f: {addr: '127.0.0.20:7946'}
      query-scheduler-1-702e6f0f: null
      ruler-0-97de3a67: {addr: '127.0.0.27:7946'}
      ruler-0-af020537: null
    processes:
      compactor-0-a8ff3340: {host: 127.0.0.25, id: compactor-0, node: '127.0.0.25:7946', product: loki, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.25:3100'}
      compactor-1-686f42ee: {host: 127.0.0.26, id: compactor-1, node: '127.0.0.26:7946', product: loki, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.26:3100'}
      distributor-0-7744f031: {host: 127.0.0.17, id: distributor-0, node: '127.0.0.17:7946', product: loki, roles: [tenant-configs, distributor], settings: {target: 'tenant-configs,distributor'}, url: 'http://127.0.0.17:3100'}
      distributor-1-5167b7f2: {traffic: {calls: [{failed: 0, total: 0}], writes: {total: 0}}}
      index-gateway-0-bb75aba2: {host: 127.0.0.22, id: index-gateway-0, node: '127.0.0.22:7946', product: loki, roles: [index-gateway], settings: {target: index-gateway}, url: 'http://127.0.0.22:3100'}
      ingester-zone-a-0-41cfadcb: {host: 127.0.0.11, id: ingester-zone-a-0, node: '127.0.0.11:7946', product: loki, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-a, ingester.lifecycler.ring.zone_awareness_enabled: false}, url: 'http://127.0.0.11:3100'}
      ingester-zone-a-1-85bb6e3e: {host: 127.0.0.12, id: ingester-zone-a-1, node: '127.0.0.12:7946', product: loki, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-a, ingester.lifecycler.ring.zone_awareness_enabled: false}, url: 'http://127.0.0.12:3100'}
      pattern-ingester-0-7bc63936: {host: 127.0.0.29, id: pattern-ingester-0, node: '127.0.0.29:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.29:3100'}
      pattern-ingester-1-4808cfe7: {host: 127.0.0.30, id: pattern-ingester-1, node: '127.0.0.30:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.30:3100'}
      query-scheduler-0-e88c8658: {host: 127.0.0.19, id: query-scheduler-0, node: '127.0.0.19:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.19:3100'}
      query-scheduler-1-642e614f: {host: 127.0.0.20, id: query-scheduler-1, node: '127.0.0.20:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.20:3100'}
      ruler-0-97de3a67: {host: 127.0.0.27, id: ruler-0, node: '127.0.0.27:7946', product: loki, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.27:3100'}
    rings:
      collectors/compactor:
        compactor-0: {age: null}
        compactor-1: {age: null}
      collectors/distributor:
        distributor-0: {age: null}
      collectors/index-gateway:
        index-gateway-0: {age: null}
      collectors/pattern-ring:
        pattern-ingester-0: {age: null}
        pattern-ingester-1: {age: null}
      collectors/ring:
        ingester-zone-a-0: {age: null}
        ingester-zone-a-1: {age: null}
      collectors/rulers:
        ruler-0: {age: null}
      collectors/scheduler:
        query-scheduler-0: {age: null}
        query-scheduler-1: {age: null}
  stop: [ingester-zone-a-0, ingester-zone-b-0]
  by: kill
  after: {writes: 120, failedWrites: 35, queries: 14, failedQueries: 14, missing: 0}
- step: after the kill of two ingesters
  change:
    at: 2026-12-26T09:49:50Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.13:7946: refused
    nodes:
      compactor-1-686f42ee: {state: suspect}
      ingester-zone-a-0-8c83bb58: {state: suspect}
      ingester-zone-a-1-a2a320d2: {state: suspect}
      pattern-ingester-0-7bc63936: {state: dead}
    processes:
      distributor-0-7744f031: {traffic: {calls: [{failed: 0, total: 5}], writes: {error: status_code 500, failed: 2, total: 4}}}
      distributor-1-5167b7f2: {traffic: {calls: [{failed: 0, total: 5}], writes: {total: 2}}}
      ingester-zone-a-0-41cfadcb: null
      ingester-zone-b-0-4cff992e: null
      pattern-ingester-0-7bc63936: null
      pattern-ingester-0-87db2b2a: {host: 127.0.0.29, id: pattern-ingester-0, node: '127.0.0.29:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.29:3100'}
    rings:
      collectors/ring:
        ingester-zone-a-0: {age: 19}
        ingester-zone-b-0: {age: 18}
  now: {writes: 12, failedWrites: 5, queries: 2, failedQueries: 2, missing: 0}
