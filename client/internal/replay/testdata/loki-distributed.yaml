# Loki 3.7.6, distributed. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:41:51Z
    from: 127.0.0.23:7946
    nodes:
      compactor-0-f199e69f: {addr: '127.0.0.23:7946'}
      compactor-1-b7432a42: {addr: '127.0.0.24:7946'}
      distributor-0-d0767daf: {addr: '127.0.0.15:7946'}
      distributor-1-e56d859f: {addr: '127.0.0.16:7946'}
      index-gateway-0-a926acfc: {addr: '127.0.0.20:7946'}
      index-gateway-1-a09693e9: {addr: '127.0.0.21:7946'}
      index-gateway-2-31c892f7: {addr: '127.0.0.22:7946'}
      ingester-0-c64d5a75: {addr: '127.0.0.11:7946'}
      ingester-1-26b342af: {addr: '127.0.0.12:7946'}
      ingester-2-dc6c444d: {addr: '127.0.0.13:7946'}
      ingester-3-d456fe6f: {addr: '127.0.0.14:7946'}
      pattern-ingester-0-af122370: {addr: '127.0.0.27:7946'}
      pattern-ingester-1-a3477e17: {addr: '127.0.0.28:7946'}
      querier-0-325bb8b9: {addr: '127.0.0.29:7946'}
      query-frontend-0-862fc390: {addr: '127.0.0.30:7946'}
      query-scheduler-0-b99c3d06: {addr: '127.0.0.17:7946'}
      query-scheduler-1-303ea261: {addr: '127.0.0.18:7946'}
      query-scheduler-2-cade4d44: {addr: '127.0.0.19:7946'}
      ruler-0-20d9a036: {addr: '127.0.0.25:7946'}
      ruler-1-46140659: {addr: '127.0.0.26:7946'}
    processes:
      compactor-0-f199e69f: {host: 127.0.0.23, id: compactor-0, node: '127.0.0.23:7946', product: loki, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.23:3100'}
      compactor-1-b7432a42: {host: 127.0.0.24, id: compactor-1, node: '127.0.0.24:7946', product: loki, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.24:3100'}
      distributor-0-d0767daf: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: loki, roles: [tenant-configs, distributor], settings: {target: 'tenant-configs,distributor'}, url: 'http://127.0.0.15:3100'}
      distributor-1-e56d859f: {host: 127.0.0.16, id: distributor-1, node: '127.0.0.16:7946', product: loki, roles: [tenant-configs, distributor], settings: {target: 'tenant-configs,distributor'}, url: 'http://127.0.0.16:3100'}
      index-gateway-0-a926acfc: {host: 127.0.0.20, id: index-gateway-0, node: '127.0.0.20:7946', product: loki, roles: [index-gateway], settings: {target: index-gateway}, url: 'http://127.0.0.20:3100'}
      index-gateway-1-a09693e9: {host: 127.0.0.21, id: index-gateway-1, node: '127.0.0.21:7946', product: loki, roles: [index-gateway], settings: {target: index-gateway}, url: 'http://127.0.0.21:3100'}
      index-gateway-2-31c892f7: {host: 127.0.0.22, id: index-gateway-2, node: '127.0.0.22:7946', product: loki, roles: [index-gateway], settings: {target: index-gateway}, url: 'http://127.0.0.22:3100'}
      ingester-0-c64d5a75: {host: 127.0.0.11, id: ingester-0, node: '127.0.0.11:7946', product: loki, roles: [ingester], url: 'http://127.0.0.11:3100'}
      ingester-1-26b342af: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: loki, roles: [ingester], url: 'http://127.0.0.12:3100'}
      ingester-2-dc6c444d: {host: 127.0.0.13, id: ingester-2, node: '127.0.0.13:7946', product: loki, roles: [ingester], url: 'http://127.0.0.13:3100'}
      ingester-3-d456fe6f: {host: 127.0.0.14, id: ingester-3, node: '127.0.0.14:7946', product: loki, roles: [ingester], url: 'http://127.0.0.14:3100'}
      pattern-ingester-0-af122370: {host: 127.0.0.27, id: pattern-ingester-0, node: '127.0.0.27:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.27:3100'}
      pattern-ingester-1-a3477e17: {host: 127.0.0.28, id: pattern-ingester-1, node: '127.0.0.28:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.28:3100'}
      querier-0-325bb8b9: {host: 127.0.0.29, id: querier-0, node: '127.0.0.29:7946', product: loki, roles: [querier], settings: {target: querier}, url: 'http://127.0.0.29:3100'}
      query-frontend-0-862fc390: {host: 127.0.0.30, id: query-frontend-0, node: '127.0.0.30:7946', product: loki, roles: [query-frontend], settings: {target: query-frontend}, url: 'http://127.0.0.30:3100'}
      query-scheduler-0-b99c3d06: {host: 127.0.0.17, id: query-scheduler-0, node: '127.0.0.17:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.17:3100'}
      query-scheduler-1-303ea261: {host: 127.0.0.18, id: query-scheduler-1, node: '127.0.0.18:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.18:3100'}
      query-scheduler-2-cade4d44: {host: 127.0.0.19, id: query-scheduler-2, node: '127.0.0.19:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.19:3100'}
      ruler-0-20d9a036: {host: 127.0.0.25, id: ruler-0, node: '127.0.0.25:7946', product: loki, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.25:3100'}
      ruler-1-46140659: {host: 127.0.0.26, id: ruler-1, node: '127.0.0.26:7946', product: loki, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.26:3100'}
    rings:
      collectors/compactor:
        compactor-0: {addr: '127.0.0.23:9095', registered: 1798278091, state: ACTIVE}
        compactor-1: {addr: '127.0.0.24:9095', registered: 1798278091, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.15:0', registered: 1798278091, state: ACTIVE}
        distributor-1: {addr: '127.0.0.16:0', registered: 1798278091, state: ACTIVE}
      collectors/index-gateway:
        index-gateway-0: {addr: '127.0.0.20:9095', registered: 1798278091, state: ACTIVE}
        index-gateway-1: {addr: '127.0.0.21:9095', registered: 1798278091, state: ACTIVE}
        index-gateway-2: {addr: '127.0.0.22:9095', registered: 1798278091, state: ACTIVE}
      collectors/pattern-ring:
        pattern-ingester-0: {addr: '127.0.0.27:9095', registered: 1798278091, state: ACTIVE}
        pattern-ingester-1: {addr: '127.0.0.28:9095', registered: 1798278091, state: ACTIVE}
      collectors/ring:
        ingester-0: {addr: '127.0.0.11:9095', registered: 1798278091, state: ACTIVE}
        ingester-1: {addr: '127.0.0.12:9095', registered: 1798278091, state: ACTIVE}
        ingester-2: {addr: '127.0.0.13:9095', registered: 1798278091, state: ACTIVE}
        ingester-3: {addr: '127.0.0.14:9095', registered: 1798278091, state: ACTIVE}
      collectors/rulers:
        ruler-0: {addr: '127.0.0.25:9095', registered: 1798278091, state: ACTIVE}
        ruler-1: {addr: '127.0.0.26:9095', registered: 1798278091, state: ACTIVE}
      collectors/scheduler:
        query-scheduler-0: {addr: '127.0.0.17:9095', registered: 1798278091, state: ACTIVE}
        query-scheduler-1: {addr: '127.0.0.18:9095', registered: 1798278091, state: ACTIVE}
        query-scheduler-2: {addr: '127.0.0.19:9095', registered: 1798278091, state: ACTIVE}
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
      ingester.lifecycler.ring.zone_awareness_enabled: false
      ingester.lifecycler.unregister_on_shutdown: true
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
      collectors/compactor compactor-0: R6IUMQ==
      collectors/compactor compactor-1: /J88/A==
      collectors/distributor distributor-0: 5jvpoA==
      collectors/distributor distributor-1: 4zSnJA==
      collectors/index-gateway index-gateway-0: AI2q/AGvL7ACrDD7A3y81gOjFRMGAoM+B4D1EgrjdagLnFj2DSNI0xTLZPoWRftYF/UYMxpyQH8bsfE7HPvOIBz9338d0E+MH4vG0yJEQjgjc3rVJHwb8CT5oOclYhLfJYZQnCYd5I4nz0BNKUeV7imb5UkrvadmLGC11C3bubIvPPEFMFzKHDFaFOYzU2SiOB2oiDjblaw6kUM0PaSUNkBD2FJAcgTUQ+Z+40To9TNHivEyTZnxmE+pUJVQdKOaUIPd0VH1ceZSwBC+VBn1s1TJrPFVGglhVplkq1dMNgpaD4w4WpzbTGaaiXduHaBUb8d5PXEB7f90K/hIdC8eb3hXG5p50tBKe/3M3H4pxH+BcRv1hSpzSYV+mcKKXzcbjOKxDo9WTm2RKD58mnJh5pra/r6bCoARnwFu+aDzRn+hJ9g/o3FT8aR3MLGlAz9Opw5DYqem9fGrAO1arIyzma7TeuKv3RGQsd6TDLLzw9K0RTzHtR/qCLgJnF64TVlIuL4xE7nPoETAfczlwTNeWMGKQPzCNPtmw0/EycXzMWrHSVIbygQgcctsB/PLg5L2y9Gqes8X/5HTRhtv1C3sSNcc16/YqtzD2sBNeNxdDt/dQw1V638iCfGscVLx9a7B89bn+/Y2dqn5LVFE+Wi2+Pmo4iz9BgGr/Wi3I/4OT44=
      collectors/index-gateway index-gateway-1: Ao7YpAWqEJAHpmtoC+5NNw0MUd8NSXX8DYVX2A+X8XUPqouzENUJWRLAJp0TudQ0FI3ljRVSgvUWJWn1F7M9xRtUARgcy2lUHbJ+jB5LgMcfI0fqH4yp1SQdvtkmyt/iKspt5yrygcUvL2ywMK4fBTIZat4ymOkONUJySTcHGlA3YFApOjWzVzsPCJw8q6FAPnJxf0jOVIRJ4Mg1TFcqQ03xSxpOwkizT/3xEVD2HyZR9J95V7a9UVn/kGpaIuJ2XPjZX2J1CtJljZaZZeLeFmYumDRqOhkdapuIAGuFPERri80ubMhapW9c3GpzpBphc+W3/3h9HmB59VqsfSRaZn8KKlp/WKAsf4Nfz4G+VrWGrGfjhu/F4ocZLB6HJDnpiGGUh5BbqnCV8PIvmKaqdZjMD0yZmA9CofC7BKIQcdyi20XVpC63SKc87Bmow8q7qS6E06qaw16tvg2prlCKHLLuFx6z0f7OtZ0HzrdOAnC8MvrRvI1AnryWrCS9/a3Yvw5SJsP30FPEO1agx7xcqMgU9CTLTi5py+wDo81QFqXPcR5az3o+KtCq9TTSAjgd1IHA/9ZiYr7X+ABM2ByZCduPleffQszw4tc2zOeOQjbpGm767WcGde1vS+Hz/mHf9AjskPXGUJX1yPGK9iMubfjfeFP81r2A/aL30v7VSIc=
      collectors/index-gateway index-gateway-2: AULxtgctDcwHR85VCctsbQnWB94K6GW+DALloA3KdyIOH3kuDx+FaRJ1IuEUEn9NFBph3xRzQa0VExFUFizIPRgx//0bRDZkIYRSPiH8lmci7sPuJMprZCZclVIm7NBeKaurmynCgrAqdLQyL6ZqqjApQsg2MmW4N00Pmzdj20k3zU+VOSwAwDoAAmY8sGLKQAk9zUMMVD5FuU3KRteRyUkioPpKVBVDTQMW4FAp4j1TBIsxU3DrMlQT5EtVxWoFV7hUYV6LiCpfzzrtYzY0Q2P+831kQd6IZf8uomaNBelm7EMZaX0BwGvSYdJvU1OXb5vP1HMvq+t0Gg1UdFsbzHdiAmR3pusieXmU+H1iJFl9ZSGof5EePoCAFdqC6HotgvLmrIOqZ52E0e22hodpIod7cmeO6WkokZVMDZddjJKZvoatmxqed5ssu2Wb7Cypn45/YqipBBCtGXoDrWVk5LDWgvm0lzXtt/vWmbpxAIO6hblpvU/nS8Qwz1LFIwT6xVcob8VwQkLH8nKKyS0oP8tRnbfQ36ta0SeOUNMM1HfTEJU/1YFJEdYWudfXKyjq13Cx0NlbLMXZXyY83tHVR97xvurfU5yG4X0Pi+MqUcrjss1e5AIS3ujebxDpia427G3zAez3w+DuXslR8QoNBfIGuJT5gMNv+hlfo/2hxz0=
      collectors/pattern-ring pattern-ingester-0: BK6GWgTBPGAGPnkRCtolmA4q5xMQITb6EEHMGxJlQpwSyMZuFQpKuBeqzw4YmkpnGLLfTxqsrzIbiFR8HEn8Jh4aENgeOtedIDd3WyHKrbMiliGyI4aRaiQ20jElemRCJvo3GClM+uUunYesLttP5C/IXXI0rpbJNZzkTTwuKV4+kplVPqvuKD7gpjNDnZOCRF8MIUXIw7BGpjyaSmnQX1C6OP9RpUoFUyoztlUkikRVhD/FWL9Zx1vPh5xcBA7UXmO2E2DWNpFjfNDrZM1lSWlOQ1dq3GNrbJGVE21QcTltvcr+bnrChW+Q9O1xBbJdevC+BnxPkOx86tcFfmqWXn7OuNZ++ISqgYXZ64Jh9jKC+Cj9hUYTBIZC6LeJMiv7iXuUFouu4bGZFVa7nI7BZ6LoXNGjberoo4M4YKpZ0Kyr51PYrsFP/q9zQ1qy1vyEtDRTkbUHVaC1v3BNtcrvELYhklq7bidNu4B/WLzfBNW+ZsiSwSePicKlGCvGu2d6x9f42cmf2DzJxz4PyfK2jsxFN0HPmB1I0Vy0ndK+DIXTS7N01jTce9oBpe3aK1Rg26Vds91In1TgOZjN4Rjh4+flEBfouGZS7cGt+PAy+MvxqJ9J8f26xvJ/ki30I8j593G34vmyYnD6stlV+vQPlvsz6Dz77UWV/3Xne//0sn0=
      collectors/pattern-ring pattern-ingester-1: AdR0SgHYxKME15OUBRfuSgbgFxQIw/9RCnlRjArfqjkORhHZEVP++hMIRR0WN74FGBSSCxmjot4dQqCdHWmEkR2BH2wgP6klIm1HaiPApfYnlXTrKVyd0Crqx2oq/QcDLenw7TIhwZgyJKZQMrVGQDLEpnk2eixwPvcdIT+u7hA/z4zzQjNqfkLRBlxGL25ZSc+EZUyqsatM4BWXTgbDqE/f6tZR3nP4UnM5x1J1IY9XHoPOWjVpwlzj9tpfUaSTX2xPG1+VNtxonq4yaYW1b2xo2W1xF/jPc6CHQXkqqK96WiJzf+gBNYHII8CCvtJQgyL0KIW1MjeIE3/xiPcsKIqmD1+OB5qNkcGLzpSCLCKWPkbPluew6ZkouCmeOhDqn1aUz6Dd+keiDQiWp0l1Kai4i0eqQM4MqmTeuKrqvgKzd5xLtQQRYLhLtdC4WM0+uUgfPLpGW3u8FoQMwL23ocFZIZbBiAeDxQ6NqsWY1b/Jzu8Eyf5bTMr2grvLfC7IzfrZS89n9GbSWTbv05CupNOkLgvVOOEx1X7k2txdLBneoMuD4MP5ieFAs83iJ2534rWHzuSu3ZfksPZv5MAcSeTihu/mUw3a5nOLM+mDjtXq/LZU6wog0vAMqu/zaI1h88KF/PWDqv76chVx/EC7TfyuVlj9Jtdz/niiAP6kPQE=
      collectors/ring ingester-0: Af+MYwIm5PsDfo3ZBJJU9AVrltUIDkpYCQ/QJAkwzo0LiucLDCDRXRDgeTAUsZuLF1rplxgMYYwYwS7aHPeokx0lQBoeQx6THxA8qSHODiolDMyBJx6BjymhrKYt5ctyLrFxRC9V3SoxGBQENuv8LTlDc9E5gHXuOzUr0DvAXfM+AYo6P1BBY0BobUND+AmHRP2hdUcVbNtKInLSSkdviUzRQ/BN2Tj6T1ihI1Dt3AJTQdK3VPHaGlWYsK5Vo7dSVa0uAlfg+QFYS4ERWitZcFwE9idftpziYU3wdGRw829oYJLqarMqT2z9vrxtbEi9beMG4m8MC3Z0OOljdNaMP3tei1h+Z78UhYIy8owWFjKRaQtUkzXiqJPCs3+Ws8d3l9uOwZoQny6fEGnfn7FutqFUXeSkYUETpKpv4qdLWJ2qUyVTrCqhzqw8q7Ss8mQBrPUMz6/0BpywNQ4VsfIeNbLyAIez0jwss/dDLberIxe673F8vNy7U70kenS+ENIcv6oc4sBBB/jBbviQzi8B/M71LqPU+oyp1msZk9nQ98PawC/d2z1HqNwdik3clLtZ3p9ElN7z0vDe+89h4abVZ+a6pK3ottoo7MqAN+1L3YHxZVne8f3oYPLBqK3zCaQE9N0NEfU1+AD34tCe+vbPgftDzOH8B2EE/R8T6v6ACD0=
      collectors/ring ingester-1: AyY3ngSTA24IhR/KDWi/Zw9ds60R8ecsE94VeRPl0LMVLbNMG2+x/xvSUBchKYT1I8KNbCWc86Ql9axiJ7SPoCmEN3AtsQCkLhZNZi5iWd8xrenMMxq8uDSB+p02rC3XO+QeKUAWn1BBrRExQe+p+EPs3IlE8gYkRdpT2kbWivpJOIKUSakCkkxcQh1PzrDpUNGYMlFR3pVRoB77Uc4qPVNZzL9UaLtuVU3aQl4R0mlgrNLFYSahUGQgqnVkrkE5ZuVs8WnBpElqIElSazo8rGtID+JsfMhFcxxPM3Zg2v522NB6ek7WdXwZqY18Rh7ufdMp24A5YQeAYKmZgPC3MYVMYlyFVG68h+Y3+Yp+ZAmKkxc0jjBE24+FvfKR3AVDkiUempPnB+eUTwD6lSEnfZo11FebWF9inM44DJ6myzSfLIqun72/NaOr28ymAuLFrw0Lba8TiWy1T+GHttfs3rfUMwC42ZvTujYSl7pMV126kOkAvNfPILzmLeu9eor9vYfLM72kCBm95zYxvoVYcMBUz2/I60rpyP2V+8kUvaTKB4TPymTiwc+09OfP1dMT0YCd99HNvDXWEX7i2iFaGNpK0mvdnmFe3n1K6t59swTf1vkW4Rv/9OQk+PHl123S8TcIvfJJm632ppQ89yBOY/euugT4zngn+SpPw/7AYPI=
      collectors/ring ingester-2: AZCbvAOokPMHDqlmB2eyHQlZdwIPTFwLETQJ4hHOIfwTdd3LFU0ElRZr9m0XQ5xrGrLXQxuh00McdqlwHiCY8R5pM0cfmYMbH6x7fCFNH/4hn/ihIddObSXv3KMrMnbFL2B0YzACIzoxG0SoMYFAUjMMWGIzWFqCNHsvCjda69s3u3nWOPylTjw+QpY/F2BFP1pnjURf/9FE4snHRZ8GHEaVrD5GqDSQULcE61G+zbBXatysWXogzlsLYxJcVShJYGWJiWDh0U1igsJ1YyJnX2UD4itloLb3ajBZTmv7zN9s9vjHbi/ICG49syFvWAsocSD913MGT9l512creksBYIFaT9SFMb00ha9mR4aH7l6G+2dzihQUMotmcTaMNOvLj6l+DpDQPBKT0kYIlLMLjJde5UKaULXxnW3GlaEkp/GlDSMEpwGKTqhaZW+paJxPq4HCw7AJRWaxcvGSsgOu27IMgeuydnlgsrou5LWR1ly8CAKkvVkJ9b4vs6u+6MejxOWeg8W8hETGMPHVx9UjWMfgsmTK20kRzFdDzszXUXrO8g7402EpcNP98AHUxs1t1SsmYNWuVCjaindz22ykk9zwcz/dun6U4K6GhOMTOVblFKpl5ZwgSO0kxVTwnjvv89+ks/k9j2r5dWLU/eELFP5dxO/+xPPG/0jmM/+hc44=
      collectors/ring ingester-3: ALZwkQE58iMEQ8CxBSAjbwaVQMMJ0msvDjejExB4uV8ReRl/En/AexPLthUXXxEPF8Each7Y+8kjreZ0JRHtTyWbwUApM9ZaKfmonSv0IWcs+e7OLVvG/i2jWNgurFVKMoBt+DMhWPAzlb4HNaW+GjkaqIQ7zH8qP9SWnEGzEM5CMi2+RRBXZ0aCSbFIV/7oSHMsuUmdq4ZK7soXTcMHaU3XfzNQM3mMV6rkBVszKptcb7HdXbYLEF4sDX1fLsWrYcr76GLdk0Zi6XZlZUghzmaJZsdnJM+2aEWBFWtNP3FxNX0McdhzGHKp2Vdyyhdnc7MH6HQy0np2G6qzdmoLEHdhF914p1tGeu2um33dYbt93xlahQ14LYcQZaWH4s5JiHGv6olYtr+MPFddkdkOSZWSFYKWOzuelt/gW5iP+QGcX7NbnNZQrp+z4kOmyLtSqXyQHKwjl8muzU5usnNlRrKEA1a1qaCZt9MZ9rgBCZa56/YTuqpmPLtTqf67VD1ZvDHjcry5bJq/JHomxhsWWcZXZ1bGg2OuyVamxdbT+GXXCFIx2U0QjNmsnmfd2hIL4CaDcOTS3uDk13lZ5uej+OrQS8rrbG6y7ezBqO5uZTTv39UZ8Gr3qvFPxs7zhtNm9wGclPnuWQf6prH3/BKtzvwrbRr8pAm3/PHTu/4tKO8=
      collectors/rulers ruler-0: BQkIiAoOZR8LGnCsDhoRxRGSkoYUwyh3FSXhGhX4dUcZYfgDGgCZIh1E6J4dipTUHzkIeSZtHsUnZnr8KbViASqAmikqzy7PKuwX6St4Dm8rlvy6LfE6azB4aR4xnVWmN1fWpThpffo4mTLaOTwk3jovncM6tsVdPS9bbT4m3mY+tvmTPvmzsD/eT7lBzOOeQv8RVEV2fBpG8XTmSm5/J0tfNV1N3/ZMUDTpc1IQWiJSLOHjUkdG11TNau1XU0nCXB49sl6gptJiyCUnZXSI62w2s/pvsIb/cTsJvXWjUwl2xjBnd1vbJH6ma+KDmZCPg97QxYW03EaGzDHriBNayYiM8AuJdRPqjCuopY0TAh6O6KL0k8j+1JPONNyT9OPNlXtL+5bjJVOW/zTll8k5DpitbTqaqP7Rm23Cn56YFJyfjzydppq2fKhf2ySqeO+Lq6AQWK5N6FKvdvqAsOJjIbJDaBmzuHvUtJItA7gBaWa6DCOju37GjL7dnP+/2cylxGxxjMV3tHrI/rPjy3CVr87DCHPPi7gXz7HTldDIifrV6tQL1uppYd5gwADe8WD03zuXPt/AYkvgQtAw5PWh8eVRMOfoilMv6aiVAuvSrLnsaAa77v/Ai/A5Dz7xVikD80FbUPQSZjL09QCO9UCkxvfcr1L50JAY+1J0fv7CaIc=
      collectors/rulers ruler-1: AcJlrAKsMZsEclodB2W4VwdvtFcKCRoADyo21Q9XTDIPd3QmEHEauhO5rMgVvuDIHZ/AGR8VDFkfSSAVH8AYjiHOqQQiywVgJMF5dynBT3YqY4PFKxDgWCw5MXYtIUW7LU0wJzIN8QEyhDDbNHk6njZVy0k2qL0YNsr3gTh9TBI8nZAPPtgt0kMrAcNDp5pmRr18zkc3xzhNQhqvTlDdd08uGuhP8SvfVARQT1e5KwpbQPPVYMdLxGEsHX5iMnCwYreWjmMEgUdjwy86ZG0FFGpWj7Brl4X9cS99T3G97tZy+qYCdTRQynVVGIB2auYyeE84U3heM+d4oKUCeNdq/XkKvjB64LELe+WHmoQ2teCEsV+njDee144X71qRILx8kejpFZMZVA+UuApBl5tPW5lOkFmZp2RlnFohhZ4SRoyfd/GgoWtBx6Q52jaluexipcn2qqgLbtGoF/QZqTQnFKk812+qHDG7qiEMdrDEdSK0143Otx5AELdmGXu4NV6UuSTOz74hlfS+Nowjv5CF28Bi05rBa3UvwZu+AcHXz4XF5H9fx9Fet83Fw0zQ4uMI1bQ3y9cCcMjXOZ+k153GFNfjAYncF8xh30xNI+KyF3PjI1/75eaTKedU7/7nrj2Q8fgV1PMPWAfzQjKB9yqMCfijIYr5OLQD+VXV4f1Wmkk=
      collectors/scheduler query-scheduler-0: 6l9NLw==
      collectors/scheduler query-scheduler-1: V0KrOQ==
      collectors/scheduler query-scheduler-2: CL4R7A==
  now: {writes: 30, failedWrites: 0, queries: 5, failedQueries: 0, missing: 0}
  healthy: true
- step: restart one of each target
  change:
    at: 2026-12-26T09:41:56Z
  stop: [compactor-0, distributor-0, index-gateway-0, ingester-1, pattern-ingester-0, query-scheduler-1, ruler-1]
  by: restart
  after: {writes: 84, failedWrites: 0, queries: 18, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of one of each target
  change:
    at: 2026-12-26T09:42:06Z
    from: 127.0.0.24:7946
    nodes:
      compactor-0-f199e69f: {state: left}
      distributor-0-d0767daf: {state: left}
      index-gateway-0-a926acfc: {state: left}
      ingester-1-26b342af: {state: left}
      pattern-ingester-0-af122370: {state: left}
      query-scheduler-1-303ea261: {state: left}
      ruler-1-46140659: {state: left}
    processes:
      compactor-0-f199e69f: null
      distributor-0-d0767daf: null
      distributor-1-e56d859f: {traffic: {calls: [{failed: 0, total: 18}], writes: {failed: 0, total: 6}}}
      index-gateway-0-a926acfc: null
      ingester-1-26b342af: null
      pattern-ingester-0-af122370: null
      query-scheduler-1-303ea261: null
      ruler-1-46140659: null
    rings:
      collectors/compactor:
        compactor-0: {state: LEFT}
      collectors/distributor:
        distributor-0: {state: LEFT}
      collectors/index-gateway:
        index-gateway-0: {state: LEFT}
      collectors/pattern-ring:
        pattern-ingester-0: {state: LEFT}
      collectors/ring:
        ingester-1: {state: LEFT}
      collectors/rulers:
        ruler-1: {state: LEFT}
      collectors/scheduler:
        query-scheduler-1: {state: LEFT}
    tokens:
      collectors/compactor compactor-0: null
      collectors/distributor distributor-0: null
      collectors/index-gateway index-gateway-0: null
      collectors/pattern-ring pattern-ingester-0: null
      collectors/ring ingester-1: null
      collectors/rulers ruler-1: null
      collectors/scheduler query-scheduler-1: null
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: pause one of each target
  change:
    at: 2026-12-26T09:42:22Z
    from: 127.0.0.23:7946
    nodes:
      compactor-0-33746ce0: {addr: '127.0.0.23:7946'}
      compactor-0-f199e69f: null
      distributor-0-b115057c: {addr: '127.0.0.15:7946'}
      distributor-0-d0767daf: null
      index-gateway-0-4f52ae7b: {addr: '127.0.0.20:7946'}
      index-gateway-0-a926acfc: null
      ingester-1-26b342af: null
      ingester-1-5646b2fb: {addr: '127.0.0.12:7946'}
      pattern-ingester-0-33c7cb20: {addr: '127.0.0.27:7946'}
      pattern-ingester-0-af122370: null
      query-scheduler-1-303ea261: null
      query-scheduler-1-a386f52a: {addr: '127.0.0.18:7946'}
      ruler-1-46140659: null
      ruler-1-e91d02d3: {addr: '127.0.0.26:7946'}
    processes:
      compactor-0-33746ce0: {host: 127.0.0.23, id: compactor-0, node: '127.0.0.23:7946', product: loki, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.23:3100'}
      distributor-0-b115057c: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: loki, roles: [tenant-configs, distributor], settings: {target: 'tenant-configs,distributor'}, url: 'http://127.0.0.15:3100'}
      distributor-1-e56d859f: {traffic: {calls: [{failed: 0, total: 0}], writes: {total: 0}}}
      index-gateway-0-4f52ae7b: {host: 127.0.0.20, id: index-gateway-0, node: '127.0.0.20:7946', product: loki, roles: [index-gateway], settings: {target: index-gateway}, url: 'http://127.0.0.20:3100'}
      ingester-1-5646b2fb: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: loki, roles: [ingester], url: 'http://127.0.0.12:3100'}
      pattern-ingester-0-33c7cb20: {host: 127.0.0.27, id: pattern-ingester-0, node: '127.0.0.27:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.27:3100'}
      query-scheduler-1-a386f52a: {host: 127.0.0.18, id: query-scheduler-1, node: '127.0.0.18:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.18:3100'}
      ruler-1-e91d02d3: {host: 127.0.0.26, id: ruler-1, node: '127.0.0.26:7946', product: loki, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.26:3100'}
    rings:
      collectors/compactor:
        compactor-0: {registered: 1798278133, state: ACTIVE}
      collectors/distributor:
        distributor-0: {registered: 1798278133, state: ACTIVE}
      collectors/index-gateway:
        index-gateway-0: {registered: 1798278133, state: ACTIVE}
      collectors/pattern-ring:
        pattern-ingester-0: {registered: 1798278133, state: ACTIVE}
      collectors/ring:
        ingester-1: {registered: 1798278133, state: ACTIVE}
      collectors/rulers:
        ruler-1: {registered: 1798278133, state: ACTIVE}
      collectors/scheduler:
        query-scheduler-1: {registered: 1798278133, state: ACTIVE}
    tokens:
      collectors/compactor compactor-0: KkS7fQ==
      collectors/distributor distributor-0: dsTItw==
      collectors/index-gateway index-gateway-0: AFzZ8gDRrbsBWx0jBFC2zwcPpWkL2+nxDR8jARFtK7USQjxHErJWORXLiywYFzBoGDhGTxkF7pQZ/MmxHb1w1B3HGisd6XA+HnZfuyBXBgIgoos0IMZeLCNMsA4oNfv2KLdjZypBWJosLHp0Lee2Ri8L/NovU5BvL8dWuTFEdE8zmRejM676ZDTs8HA4AjtYOAoZlT4Bnrs/BYWDQpXQiENg0PRHrMh/R+5/jUljRkJPNmoiUJ2sFFMQTwJUuVgLVPN2rVlbh/daJEY5WjMK5lpw1cVdKNIPXmvhUl9AdW1gqtwDYX/Rs2S5vXRqItKyanncTWqt2xlrl+fWbfq4nG8vB79whhrlceUv2n1Hh9GEIzYphQDGEIZBniCJnKKii5NNpJBCM9GR9h+ikiuO4pUf16OVzxCslidFBJh62cucK4RKnfgBXJ6hSgafEi2NoCPYyaJCasKicSNCpxQcoKepy2SozX2YqpeWO699wzqxKslluDER1LitV/S7GYgSu8dsLL2+U4u+p/6OvznfrsE1+8zCNhjbxHel9cc4Z27JR2lYystP5NPPnWbT8fFc1ABi+tdchrnYym142Oh9/d2tsHXergXM33n0KuBaj+rgdj/Z4OqIz+FbAZHltr245sMHa+vTew3tx4LA7rU4Ju71pHHzYgTL9ZL05vftEoo=
      collectors/pattern-ring pattern-ingester-0: AiWNkgQbwnQG0kwKCR2BMQvBFBEM49nhE8HvMRRFRpQUbr6dGKOsxxlUwocbjLD2G/JvuR9iGAsiqbMuJZb4uykdz4sqNBUBLU4pKy7+Ig4vAIfPMBdvTzGoFy0yelzLNPfXAzYOLeU33+GDOLdLnj8oc2Q/mjzbQiN9BET19atG2VJQSVVz2k66K/FQ9W/7UjWeg1a2XTNbxg4bXO6PIGAdsIVikPgSYpjshmK3/DRjC5XtZrC4aGeO1rtnveiPaMO8CWjjQCBpW2n5byjrqHAUzcZwFjZzcF/OoHDD1zNyDpOvc0KE+3PVa4d3TAZ5d78xfHkxZvB5VaozecC0dX3oZfCAOTDAiD+Ka4iYG+WJZA+iiiuJrotfJomQEm1okJETH5JcC3iUUuY3ldLYmZjnPl2ZZu52mmzEVpxa802ciDh1omeSY6L5unijWrhZo91g46ll+EyrBI4Jrxh7zK/jlaOxunWIsdsT+rJwHBGyy+ZXsuKuA7MBxPuzzrlztC+Eg7hWxs645ON1vCnXDryPoxO+ceJ9vuP8TsATByHCQrM9z7mcO8/LGRHRHw5h08V06NQVGGfUpd8j1SPzztcLWaXXkdj42K17jtsh/eTcoL8u4Gu1neFppdjhucJ85OX9puhlPznxmT8T8k4Qw/ifTzL+AECc/ko2eP9zKfk=
      collectors/ring ingester-1: AQhHkAIgvR0DqOFZCeedaQ54IkkQ5Y3/EZy6FhHK8DQV0aS3F+ZqPxoRRawdmxwGHch7XR6ZtScfW45/H5w6zSAZ+pkqbqtlKm+ZfS+q3CIvs56TMCCvejHb2NszEZxXNpH2lzeD4fM3v5gUOQ5FKDqAwhU76VCMPpGgC0cpCHNIH2ZYSH3Egk6oRm5UB4TqVBdjIlRSTUpX0cvnV/+g9FnQ7KhcO749XVx4Nl4mDDNfUDh7X394eWE5K0BpRbB8aWMPTGm2FK5rv1CmbR6fwm/5tTFwpWNTcPGvWngnxvd4/LZpfidJ5YKiP+SDRkePhdyB3obUrB6HFSB2hyhbKYeFFbmKxrigjCW+9o0M/wuOUswlj4BDPZAIGmmQK87AkN068ZDgBj+Sbg4fkzPxopXQk5Ke/HVdoNSGUqGNIlulNunBrGqdeq6w7k2xA1WtsU6I97Ud3KO2GYg9ts2UlLdemRK6MmSXvBIQWr6wBt/AN53TwWr398N+Ab3E96ySxRx41MfnHpfKDN/7y8QDbcyVSkfOlsxmzs03tNmFkjbaet7R4GhNDOEL7nTiwXUO5IXn0+VUNvjnC4cO57xSS+pT7U/qkwuz7HVYD/KPf3Tykpml82rSxvYCUoX3FRhg+IB4DviX+fv7fxna/MgJ3P0yQy/9a3a8/Y+rgf64+Ko=
      collectors/rulers ruler-1: AQuacQhEv0oIVhT/CNhGJgmyzu0KB/yfCjcsxQzJOcANWYedD6DA3xLEoE0eEP0JHl7J+R5kNH8jQ+wDI91HZycW3mYoCK7lKu64sivWFaor36GELX3oqjLSOfg0BoZdNAavfTSXZPQ6LTXZOwzkCztoFaE8KhLIP7gcBj/nurJDOrM/RBbw10bkzKJInGpmSSX56klJnKtLYDIRTUvLhFJvoc5TT+GDVNzy3FXi14hYKkRMW6OvIlxEsw5dBnDsXw+aRGBYModkknBuZlAAg2cO8RFsYUZUd3SQxHd/OP99K8QcfTzP/35tGRx/Ja3ef4ablYAlXC+DmXIOh2GaUIe9Cr6LAWarjFQD4Y0W1nqNr2WAkZip+ZMq7KmYjGHCmZm5w5swhS2cf+U0nm5+O6Hk5aKiIZFJoy2wcaOwweylFlcCpxx3waf0N9GpM8Hdqm8/YqyF0sCyOS19tlJK7rcBntXAhFtqwcn9osNRdJ3D+F7Zw/oIt8U9eT/FbabwxaGXncdPCfzHc5TVyJe2esqcyefLOC4oy5FQvsux7qLMw4bYzpixQs+FD9zQkWiE0MFT0tJfTzTSbyr/2esag9r37XzcvOW83VVEbt8K1rnfamaG4RHMXuURB/rpOPJ17q78b+7WZSf3CSLR9w5vvff3YgT543GF+zHsMv1sXxE=
      collectors/scheduler query-scheduler-1: 9wX24w==
  stop: [compactor-1, distributor-1, index-gateway-0, ingester-1, pattern-ingester-1, query-scheduler-0, ruler-0]
  by: pause
  after: {writes: 162, failedWrites: 0, queries: 31, failedQueries: 5, missing: 0}
  routine: true
- step: after the pause of one of each target
  change:
    at: 2026-12-26T09:42:43Z
    failed:
      127.0.0.12:7946: unanswered
      127.0.0.16:7946: unanswered
      127.0.0.17:7946: unanswered
      127.0.0.20:7946: unanswered
      127.0.0.24:7946: unanswered
      127.0.0.25:7946: unanswered
      127.0.0.28:7946: unanswered
    nodes:
      compactor-1-b7432a42: {state: suspect}
      distributor-1-e56d859f: {state: suspect}
      index-gateway-0-4f52ae7b: {state: suspect}
      ingester-1-5646b2fb: {state: suspect}
      pattern-ingester-1-a3477e17: {state: suspect}
      ruler-0-20d9a036: {state: suspect}
    processes:
      compactor-1-b7432a42: null
      distributor-0-b115057c: {traffic: {calls: [{failed: 0, total: 12}], writes: {failed: 0, total: 6}}}
      distributor-1-e56d859f: null
      index-gateway-0-4f52ae7b: null
      ingester-1-5646b2fb: null
      pattern-ingester-1-a3477e17: null
      query-scheduler-0-b99c3d06: null
      ruler-0-20d9a036: null
    rings:
      collectors/compactor:
        compactor-1: {age: 18}
      collectors/distributor:
        distributor-1: {age: 18}
      collectors/index-gateway:
        index-gateway-0: {age: 18}
      collectors/pattern-ring:
        pattern-ingester-1: {age: 18}
      collectors/ring:
        ingester-1: {age: 18}
      collectors/rulers:
        ruler-0: {age: 18}
      collectors/scheduler:
        query-scheduler-0: {age: 18}
  now: {writes: 30, failedWrites: 0, queries: 5, failedQueries: 0, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T09:43:10Z
    failed: null
    nodes:
      compactor-1-b7432a42: {state: null}
      distributor-1-e56d859f: {state: null}
      index-gateway-0-4f52ae7b: {state: null}
      ingester-1-5646b2fb: {state: null}
      pattern-ingester-1-a3477e17: {state: null}
      ruler-0-20d9a036: {state: null}
    processes:
      compactor-1-b7432a42: {host: 127.0.0.24, id: compactor-1, node: '127.0.0.24:7946', product: loki, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.24:3100'}
      distributor-0-b115057c: {traffic: {calls: [{failed: 0, total: 6}], writes: {total: 2}}}
      distributor-1-e56d859f: {host: 127.0.0.16, id: distributor-1, node: '127.0.0.16:7946', product: loki, roles: [tenant-configs, distributor], settings: {target: 'tenant-configs,distributor'}, traffic: {calls: [{failed: 0, total: 12}], writes: {failed: 0, total: 4}}, url: 'http://127.0.0.16:3100'}
      index-gateway-0-4f52ae7b: {host: 127.0.0.20, id: index-gateway-0, node: '127.0.0.20:7946', product: loki, roles: [index-gateway], settings: {target: index-gateway}, url: 'http://127.0.0.20:3100'}
      ingester-1-5646b2fb: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: loki, roles: [ingester], url: 'http://127.0.0.12:3100'}
      pattern-ingester-1-a3477e17: {host: 127.0.0.28, id: pattern-ingester-1, node: '127.0.0.28:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.28:3100'}
      query-scheduler-0-b99c3d06: {host: 127.0.0.17, id: query-scheduler-0, node: '127.0.0.17:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.17:3100'}
      ruler-0-20d9a036: {host: 127.0.0.25, id: ruler-0, node: '127.0.0.25:7946', product: loki, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.25:3100'}
    rings:
      collectors/compactor:
        compactor-1: {age: null}
      collectors/distributor:
        distributor-0: {registered: 1798278181}
        distributor-1: {age: null}
      collectors/index-gateway:
        index-gateway-0: {age: null}
      collectors/pattern-ring:
        pattern-ingester-1: {age: null}
      collectors/ring:
        ingester-1: {age: null}
      collectors/rulers:
        ruler-0: {age: null}
        ruler-1: {registered: 1798278181}
      collectors/scheduler:
        query-scheduler-0: {age: null}
  stop: [compactor-0, compactor-1, distributor-0, index-gateway-0, ingester-0, pattern-ingester-0, pattern-ingester-1, query-scheduler-0, query-scheduler-1, ruler-0]
  by: kill
  after: {writes: 138, failedWrites: 0, queries: 27, failedQueries: 0, missing: 0}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T09:43:30Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.15:7946: refused
      127.0.0.17:7946: refused
      127.0.0.18:7946: refused
      127.0.0.20:7946: refused
      127.0.0.23:7946: refused
      127.0.0.24:7946: refused
      127.0.0.25:7946: refused
      127.0.0.27:7946: refused
      127.0.0.28:7946: refused
    from: 127.0.0.16:7946
    nodes:
      compactor-0-f199e69f: {addr: '127.0.0.23:7946', state: left}
      distributor-0-d0767daf: {addr: '127.0.0.15:7946', state: left}
      index-gateway-0-4f52ae7b: {state: suspect}
      index-gateway-0-a926acfc: {addr: '127.0.0.20:7946', state: left}
      ingester-0-c64d5a75: {state: suspect}
      ingester-1-26b342af: {addr: '127.0.0.12:7946', state: left}
      pattern-ingester-0-33c7cb20: {state: suspect}
      pattern-ingester-0-af122370: {addr: '127.0.0.27:7946', state: left}
      query-scheduler-0-b99c3d06: {state: suspect}
      query-scheduler-1-303ea261: {addr: '127.0.0.18:7946', state: left}
      query-scheduler-1-a386f52a: {state: suspect}
      ruler-1-46140659: {addr: '127.0.0.26:7946', state: left}
    processes:
      compactor-0-33746ce0: null
      compactor-1-b7432a42: null
      distributor-0-b115057c: null
      distributor-1-e56d859f: {traffic: {calls: [{failed: 0, total: 0}], writes: {total: 0}}}
      index-gateway-0-4f52ae7b: null
      ingester-0-c64d5a75: null
      pattern-ingester-0-33c7cb20: null
      pattern-ingester-1-a3477e17: null
      query-scheduler-0-b99c3d06: null
      query-scheduler-1-a386f52a: null
      ruler-0-20d9a036: null
    rings:
      collectors/compactor:
        compactor-0: {age: 20}
        compactor-1: {age: 20}
      collectors/distributor:
        distributor-0: {age: 17}
      collectors/index-gateway:
        index-gateway-0: {age: 20}
      collectors/pattern-ring:
        pattern-ingester-0: {age: 20}
        pattern-ingester-1: {age: 20}
      collectors/ring:
        ingester-0: {age: 17}
      collectors/rulers:
        ruler-0: {age: 20}
      collectors/scheduler:
        query-scheduler-0: {age: 20}
        query-scheduler-1: {age: 17}
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill index-gateway-0 and index-gateway-1
  change:
    at: 2026-12-26T09:43:51Z
    failed: null
    from: 127.0.0.23:7946
    nodes:
      compactor-0-1f997d50: {addr: '127.0.0.23:7946'}
      compactor-0-33746ce0: null
      compactor-0-f199e69f: null
      compactor-1-b7432a42: null
      compactor-1-d8c3a107: {addr: '127.0.0.24:7946'}
      distributor-0-b115057c: {state: suspect}
      distributor-0-d0767daf: null
      distributor-0-dffa779a: {addr: '127.0.0.15:7946'}
      index-gateway-0-1f6dbb1c: {addr: '127.0.0.20:7946'}
      index-gateway-0-4f52ae7b: null
      index-gateway-0-a926acfc: null
      ingester-0-071ca7bf: {addr: '127.0.0.11:7946'}
      ingester-0-c64d5a75: null
      ingester-1-26b342af: null
      pattern-ingester-0-33c7cb20: null
      pattern-ingester-0-988b376a: {addr: '127.0.0.27:7946'}
      pattern-ingester-0-af122370: null
      pattern-ingester-1-654a89d7: {addr: '127.0.0.28:7946'}
      pattern-ingester-1-a3477e17: {state: suspect}
      query-scheduler-0-49ed123d: {addr: '127.0.0.17:7946'}
      query-scheduler-0-b99c3d06: null
      query-scheduler-1-303ea261: null
      query-scheduler-1-a386f52a: null
      query-scheduler-1-d60b3a27: {addr: '127.0.0.18:7946'}
      ruler-0-9def4a8a: {addr: '127.0.0.25:7946'}
      ruler-1-46140659: null
    processes:
      compactor-0-1f997d50: {host: 127.0.0.23, id: compactor-0, node: '127.0.0.23:7946', product: loki, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.23:3100'}
      compactor-1-d8c3a107: {host: 127.0.0.24, id: compactor-1, node: '127.0.0.24:7946', product: loki, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.24:3100'}
      distributor-0-b115057c: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: loki, roles: [tenant-configs, distributor], settings: {target: 'tenant-configs,distributor'}, url: 'http://127.0.0.15:3100'}
      index-gateway-0-1f6dbb1c: {host: 127.0.0.20, id: index-gateway-0, node: '127.0.0.20:7946', product: loki, roles: [index-gateway], settings: {target: index-gateway}, url: 'http://127.0.0.20:3100'}
      ingester-0-071ca7bf: {host: 127.0.0.11, id: ingester-0, node: '127.0.0.11:7946', product: loki, roles: [ingester], url: 'http://127.0.0.11:3100'}
      pattern-ingester-0-988b376a: {host: 127.0.0.27, id: pattern-ingester-0, node: '127.0.0.27:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.27:3100'}
      pattern-ingester-1-654a89d7: {host: 127.0.0.28, id: pattern-ingester-1, node: '127.0.0.28:7946', product: loki, roles: [pattern-ingester], settings: {target: pattern-ingester}, url: 'http://127.0.0.28:3100'}
      query-scheduler-0-49ed123d: {host: 127.0.0.17, id: query-scheduler-0, node: '127.0.0.17:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.17:3100'}
      query-scheduler-1-d60b3a27: {host: 127.0.0.18, id: query-scheduler-1, node: '127.0.0.18:7946', product: loki, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.18:3100'}
      ruler-0-20d9a036: {host: 127.0.0.25, id: ruler-0, node: '127.0.0.25:7946', product: loki, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.25:3100'}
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
        ingester-0: {age: null}
      collectors/rulers:
        ruler-0: {age: null}
      collectors/scheduler:
        query-scheduler-0: {age: null}
        query-scheduler-1: {age: null}
  stop: [index-gateway-0, index-gateway-1]
  by: kill
  after: {writes: 120, failedWrites: 0, queries: 15, failedQueries: 5, missing: 0}
- step: after the kill of index-gateway-0 and index-gateway-1
  change:
    at: 2026-12-26T09:44:12Z
    failed:
      127.0.0.20:7946: refused
      127.0.0.21:7946: refused
    nodes:
      distributor-0-b115057c: {state: dead}
      index-gateway-0-1f6dbb1c: {state: suspect}
      index-gateway-1-a09693e9: {state: suspect}
      pattern-ingester-1-a3477e17: {state: dead}
      ruler-0-20d9a036: {state: suspect}
    processes:
      distributor-0-b115057c: null
      distributor-0-dffa779a: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: loki, roles: [tenant-configs, distributor], settings: {target: 'tenant-configs,distributor'}, url: 'http://127.0.0.15:3100'}
      distributor-1-e56d859f: {traffic: {calls: [{failed: 0, total: 6}], writes: {total: 2}}}
      index-gateway-0-1f6dbb1c: null
      index-gateway-1-a09693e9: null
    rings:
      collectors/index-gateway:
        index-gateway-0: {age: 18}
        index-gateway-1: {age: 20}
  now: {writes: 12, failedWrites: 0, queries: 2, failedQueries: 2, missing: 0}
