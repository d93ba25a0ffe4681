# Loki 3.7.6, simple scalable. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:56:16Z
    from: 127.0.0.15:7946
    nodes:
      backend-0-93c8d023: {addr: '127.0.0.15:7946'}
      backend-1-d520c331: {addr: '127.0.0.16:7946'}
      backend-2-242eb5d6: {addr: '127.0.0.17:7946'}
      read-0-8ac07b23: {addr: '127.0.0.18:7946'}
      write-0-5170c38d: {addr: '127.0.0.11:7946'}
      write-1-16cda375: {addr: '127.0.0.12:7946'}
      write-2-9e59e7b5: {addr: '127.0.0.13:7946'}
      write-3-79c48432: {addr: '127.0.0.14:7946'}
    processes:
      backend-0-93c8d023: {host: 127.0.0.15, id: backend-0, node: '127.0.0.15:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.15:3100'}
      backend-1-d520c331: {host: 127.0.0.16, id: backend-1, node: '127.0.0.16:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.16:3100'}
      backend-2-242eb5d6: {host: 127.0.0.17, id: backend-2, node: '127.0.0.17:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.17:3100'}
      read-0-8ac07b23: {host: 127.0.0.18, id: read-0, node: '127.0.0.18:7946', product: loki, roles: [read], settings: {target: read}, url: 'http://127.0.0.18:3100'}
      write-0-5170c38d: {host: 127.0.0.11, id: write-0, node: '127.0.0.11:7946', product: loki, roles: [write], url: 'http://127.0.0.11:3100'}
      write-1-16cda375: {host: 127.0.0.12, id: write-1, node: '127.0.0.12:7946', product: loki, roles: [write], url: 'http://127.0.0.12:3100'}
      write-2-9e59e7b5: {host: 127.0.0.13, id: write-2, node: '127.0.0.13:7946', product: loki, roles: [write], url: 'http://127.0.0.13:3100'}
      write-3-79c48432: {host: 127.0.0.14, id: write-3, node: '127.0.0.14:7946', product: loki, roles: [write], url: 'http://127.0.0.14:3100'}
    rings:
      collectors/compactor:
        backend-0: {addr: '127.0.0.15:9095', registered: 1798278960, state: ACTIVE}
        backend-1: {addr: '127.0.0.16:9095', registered: 1798278960, state: ACTIVE}
        backend-2: {addr: '127.0.0.17:9095', registered: 1798278959, state: ACTIVE}
      collectors/distributor:
        write-0: {addr: '127.0.0.11:0', registered: 1798278959, state: ACTIVE}
        write-1: {addr: '127.0.0.12:0', registered: 1798278959, state: ACTIVE}
        write-2: {addr: '127.0.0.13:0', registered: 1798278959, state: ACTIVE}
        write-3: {addr: '127.0.0.14:0', registered: 1798278960, state: ACTIVE}
      collectors/index-gateway:
        backend-0: {addr: '127.0.0.15:9095', registered: 1798278960, state: ACTIVE}
        backend-1: {addr: '127.0.0.16:9095', registered: 1798278960, state: ACTIVE}
        backend-2: {addr: '127.0.0.17:9095', registered: 1798278960, state: ACTIVE}
      collectors/ring:
        write-0: {addr: '127.0.0.11:9095', registered: 1798278959, state: ACTIVE}
        write-1: {addr: '127.0.0.12:9095', registered: 1798278959, state: ACTIVE}
        write-2: {addr: '127.0.0.13:9095', registered: 1798278959, state: ACTIVE}
        write-3: {addr: '127.0.0.14:9095', registered: 1798278960, state: ACTIVE}
      collectors/scheduler:
        backend-0: {addr: '127.0.0.15:9095', registered: 1798278960, state: ACTIVE}
        backend-1: {addr: '127.0.0.16:9095', registered: 1798278960, state: ACTIVE}
        backend-2: {addr: '127.0.0.17:9095', registered: 1798278959, state: ACTIVE}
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
      index_gateway.mode: simple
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
      target: write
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
      collectors/compactor backend-0: NC2kYQ==
      collectors/compactor backend-1: SPgvVg==
      collectors/compactor backend-2: /rT+BQ==
      collectors/distributor write-0: dp1eOg==
      collectors/distributor write-1: 8btPYw==
      collectors/distributor write-2: 3sfo3Q==
      collectors/distributor write-3: DcUqqw==
      collectors/index-gateway backend-0: AdSx4QLy6kcDp1usA/qbAwR+u2cHewiCCGWHHwxx0SMNdTycEgjGPxMoc+UTkSA3E8D+jxY7Eo0XAOx7GVGquRnyE7ka9UtNHCfv8yIm9EQlo8iQJbVQKSatnZInGlSYM3OuOzOikXw2YW4ONwQ+IjdBzFk35yRROV1VJDsFY8Y7qbEKPau/c0A+yf5CVBWSQq+KPkQGU4JFE4iBSCWc00nzZuBMR0DrTISRP07kq3dQucdsWS7JWFtLPltbgwauXUetFV5bnBlikps/Y5gFsWWvjeZnf642adv7hnTFGvR1pwijdpl98nbpfrh2+qGBe4EgPX6YsTV/lRSngJvAnIH8wUWHwIbuh+9LMooEECqNylnEjthatZSHpbaVAn4ulgRgupZskReayn79mt2AKZsuU1ucmVU0nmHjD5/lRbChecelpL8DBKdKUBmoZosoqomwS6yMO3GtLpFzsBtzarEEjEmxEhaKswhvJLZoTjO4akwluzIHJbvC+r7AckK9xoeiOsgo3QXK3ATlzMxdlc2NzTjNv0Fzzein9M77vN3PKW8pz54MwtFZDgnSMvtB0x+x5NcoeHvY0H/o2li6veNWN5nlaVFu5yu6w+odY6PsBLMQ7GtfKOy83Frs01Em7VB4eu6ukMLviec/8OPd7Pcu8476RILx+69m1f0LjVc=
      collectors/index-gateway backend-1: AEw2iAKY4DgCteAqAt9UeAOG/EcFJA1YBd97+AbUIzUHjn2zCAYmnAgLLxII21tdCZmzWQuXIQUL/twZDRZhtw2DC5YOr8aCEHQHohOxmScYzR4dGkcV2hvjmpAdPaGlIBhUDSLpEXcjDCV5JGfH/CT/cjQm03bgJzhjDSt4pecsO6mYLsyDfzAwtZ0x8IDYNbDwGTltMEU827VHPi6J0j/rQnBAWHqqRWJVwUX2EeFJAY9pSvO0a04Oc4JOu31PU9IkAVSPv/9VKtcLVVY+vlquLFdb9yzMXP0Ui10w36VegdLAY5qWJWSflaFlhNTJZgvFLWZcPfln/NbKaDOJGmg3T0lqi6HtasQv9W0UnqZusHurcThQ4XJN0eZ0IjKudq/jkH0Qquh+M/2df5cjNoINX76F6AcqhroKIoiPJEGI5is4il9Kq4s4aOqMYW05jxxb2pFq5LuVn6R9lk68GpdooEiZfdQVm8kwdp8MYD+hdptbopfA/qU84vCoJTtxqmsKy6wdi8evbLQ+sD2gJrRv6Xq1cdcpv2bOuMDf6frCX1+Dw3DQ7sN8oTrDvvsmxBEm2sWy3QPGk+UFyuufrMxMrNbR1spo0e/SE9stgsvbRw0O25RQYN7Wy4DiiDqh5l+JX+boMDruUBIg73lkovKk5vrzuDK49RhqCfbIvmg=
      collectors/index-gateway backend-2: AL+wNgKdU94DoFC9BLJNkwdIvaYIvOMrCWyeNw254LwV/I7tFsizjhfZzdAZ1iciGhOwVhu1tE0dxGxDHezVvx8mNEEf1n1YI8ovSiRFT54lFMblJWfATCeLj0YrlIxbLMG4wC0jvm4uDNkZL7epPzKEADw1j9jkNkd/UDca7B83ojKBOHfLYzj+ekk5H3PxOlgZWT4VPJ4+L2R3PumWQ0dAEXlIKWVBSkvQ/Uz0brFOv8h+UJtk9FKjrrRT0e4bU/fKiVXsFq9dLwOnXckz2mAn94ZlSc7uaA0nmWrtvRJr5wQLbvcmX2+GEFByxmyUc5xooHbG1sh3yOTLd/qIi3ltIAF8Bj0JfEGKRX0dqqB9eDTvgLyxmYFVCPiGwmnjinMI0o+E4RaPucUVkOrCcZTd0bSXRjBPmYZ82JuuLxiolM9dqjzm1KypwsyvXKS4sYWUC7GbgiSylsxftadH9bZzKTK52jUQun0ZiLsj1Ey7ke0fwSVlC8QmIB3EKwXPxYJmlMbEEmnIO1WByVqsuMsKAM/NHVid08TG3dVGkqvV/ROa14AJjttMqF7bj7is3Dxji99j0OTioBjF5Gm12OTElPblWgQg5i8RA+f51uzpPMkG6h7EW+q00/frUqIe7X3yI/IS0dDzPR9D/GTYS/zAn/D99iDx/gUE3P49q1w=
      collectors/ring write-0: A2mhMgW1NekGLSlgB2iG0AnapFsKQ9xjCxWe7wvuKQIMF+RJDJhjeQ48/SYTElfjFqGpdxeitckXwswjGF719Bkz2+UcB+tfIdOLsSH0yDcljqhQJsNI3Cd9AxgoVNPVK9LcBCwYYCss9+2jLZhOxC+Ry5MyACR/MirnzzL8BbUzlBwDNNYdEDssqz48apgnPXlI+T2iPdg/xadLQdf2TUH2rUZCMiccQvQIAER/vWlHJrbxSt4ULFMaV59YO7UqWytckV1WMHdeAY4yXgsToF/7MupllqlYZtAHn2dYMJJo6APIaWJO1mmCnvdqiFH6bLmZum5pNndufYHfb7Ll2XCue0dyQKAXdCnBA3ZBEIB28alPfH9DOn0Sqpd9z7PYfsDlnn7o4SeCygddg+lghYRwKb2JVRHGi2Erx43LNOSRHHmzmZ1MG5nuCPubgRWUofb39qPoWX2kM3hOpiX8s6nFcW2stDcbrRlXW61f1BivaqGWsCwBdrz2O9i9UvunxDa4ucR2nLLHMqiBx4tUicofWw7Kkc0VyvSJucsX3C/LYDkVzAFOTsxX0z7Muvn+0eczztI/osvX7A4O2CJ/rdmiurbZ93I42la6ANu98tHiULUp5aovm+oI7KfqLPuc7BnDRe7nGdXw+ZWA94KHe/g5E/D4QiIC+ESkKfyH5V4=
      collectors/ring write-1: Ao9h2AX7bbsGNl2mC0+PmgtpjrcLt+XoEM2AURIXNtcT0wR/FQCYjhrzhywcEmgVHvOnHSQ61MkqXLneK6ecrCwObMEtibnZLd+Z3i3gaf40f1DfNxDjuDwq4YU+Y44pP1Yb1kPu2VZHTPwhR5cFWUmxTm1LSXF4S04q3k1zbaNOUAs9UNUB91EksIVSu9cHV2hS0Vr+wBJcl/EfXJtMemDQwEti+PdXY2uWw2SPwNJoL0sHaaME0Wn1Pi5rFlvrbYD/rnkhc6d6oINxfMOqW32rz099xHurfsEpfH7ERmSAVWTYgMKypIRCg02FKLyxhrQw54eMkdeIV6lgir6Kho2VjPqOVOPZjobDx4+U8GyREwqQkYI8k5M1rKGUw0yVl5RS6pfkcCiYE9n1nLBDy58TlG+gYuuqqG1yGKixgsKsHfIsrJGtoqzw83Oubow+sa6jsLQIixK0u1MUuEHSMLrUwJ29zqDBvhmRLL+VP4XARHzwwip9F8J3GzfEqPcyxhOH9cYVciHGf8z1yYBbWs3Cw4/Q1mZa0/Qrctfpk6vYGwvB3EVsl9/gREjgp/f45dkf1+ZhMiznnWQ457xequfcYvfoc1b/6+ndE+7StTLvfOT18QPJ8/O71zH20AlL9uzScvd2VCL4Ntiw+Yzdkfy/jcz9Oinn/1FT4P+SCXE=
      collectors/ring write-2: A+h9Nwe2wtcIrAaHCMnRpwj6MDAJ9FRkDnmlag7DlaAPHS2gFBz7ihSEJv8XFSAmFzy2ShjOQOAaNNt/HjnmWiE+nEIi5FZmJtOWKygqnRAo/Ee9KRcpdSkayzQp1VgtKxnwrS84aukvw+t1MODJCzYYtVY7eZsPO852YkIBEUZDaOdUQ9mI5klZhT9JkRM6SjRTkkyEjYVNrP9GUHqKbVHhAg5TTQfdVYKKWFnisW9ab9b0W1XmtV3Ij5dgHZOpYM4ypWFKZFNiJaiyaTSnzGliC9BqOhltbC/Udm3Xfwpu4/YDb81IuXJqY6J18YAKdsM+JHnVt+t6eF+ofSq+NH3y3dSAsi0dgYzwUoYiCsqIe+c2iTVd5Ir0YpOLY5GRjUxt+Y5IqFyQL01CkOuVyZJ6LSaTTYXqlXfVDJWBOLeW5G7pmYXigJu0Z6Scn3PNntqTlaBQMaiiNi37ozQwoKN5AlCn+NhEq3Nlp6vkWDO0rdRbtPgVwrXf4Ui2Nm5utpS5Bbi+0Ia7BTFOv066+MEwSNPCpEpKxHg8w8ZAr1LMyBKXzZ+m4tDUaZTRbEpy1JR7udS9OuvVOHaA1mHE69fk+vbZV2p42fBqTtumzOPcjrwq3ZyJu9469sHekldV5wLC5Oqn/EfrYjkk7lKtY/IjXRT2qAfq+afw/vzeJVA=
      collectors/ring write-3: BsV/7ghjW7QJ5qhoDjT1GhN3/rMUITlxFH4N3BUrMhIWDz8rF8XbOxoMlb8futLHIm/R3iKVrcEjIBmjJZuPvyeQXEIpF6S1LiF8VC5kC2sxJRcGMp+zeTR/SMk3B7GJOe0hMj5zK/I/EbIIRGpnY0dDoeZJcCauSjMSPEsRqvBLRGtJTECbq07BnNBO4KmSUyAEMlW1PcVWFhbpVxoAT1hdk3tZW+WXWtiVmV5r+HVjbbQWaJzX/mmKbOxp6sRLbzwmJm+JxalwLDBpdGAOE3wiTrF9/HKGgw/F7INpWomEbx0GhdqagIbEffaJOQESiezbpoqmJjKMKHTZjIsrtY7OuYWSQlizkkMIvJKGa5OS6Aa7lHJ0x5ZKIkyWSp7Iln/wFZlGscWah/ztmwnRQ51HolegqwcHouSMJKYMkWKmKrB3p60aZqmCfiKqvgItq9wmXayyd56u+nmks7yVcbP/8re2WXyut24udbjiLj65Q0epuVtyVrpLEx+6bH4yuzAewL2r6Xi/dPjrxBsOZcZHDf7IWEk9yGIbeMwRQh7Nt5mhzl21l87cxnTQfMaM0RuhqtHnG9fR/3TU07e1Md5nG8LgeinG4P+jouElVjbi1Yk85k/PteeOpPHqRZ/F7RnWx/HGlGn0G7Lr9MFjtfYvnwz5pSqr/jCuDP8vrNU=
      collectors/scheduler backend-0: jksNdA==
      collectors/scheduler backend-1: DOzi0w==
      collectors/scheduler backend-2: kvxXCw==
  now: {writes: 24, failedWrites: 0, queries: 4, failedQueries: 0, missing: 0}
  healthy: true
- step: restart write-1
  change:
    at: 2026-12-26T09:56:20Z
  stop: [write-1]
  by: restart
  after: {writes: 66, failedWrites: 0, queries: 15, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of write-1
  change:
    at: 2026-12-26T09:56:27Z
    nodes:
      write-1-16cda375: {state: left}
    processes:
      backend-0-93c8d023: {settings: {target: null}}
      backend-1-d520c331: {settings: {target: null}}
      backend-2-242eb5d6: {settings: {target: null}}
      write-0-5170c38d: {settings: {target: write}}
      write-1-16cda375: null
      write-2-9e59e7b5: {settings: {target: write}}
      write-3-79c48432: {settings: {target: write}}
    rings:
      collectors/distributor:
        write-1: {state: LEFT}
      collectors/ring:
        write-1: {state: LEFT}
    settings:
      target: backend
    tokens:
      collectors/distributor write-1: null
      collectors/ring write-1: null
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: restart write-2
  change:
    at: 2026-12-26T09:56:38Z
    nodes:
      write-1-9987345f: {addr: '127.0.0.12:7946'}
    processes:
      backend-0-93c8d023: {settings: {target: backend}}
      backend-1-d520c331: {settings: {target: backend}}
      backend-2-242eb5d6: {settings: {target: backend}}
      write-0-5170c38d: {settings: null}
      write-1-9987345f: {host: 127.0.0.12, id: write-1, node: '127.0.0.12:7946', product: loki, roles: [write], url: 'http://127.0.0.12:3100'}
      write-2-9e59e7b5: {settings: null}
      write-3-79c48432: {settings: null}
    rings:
      collectors/distributor:
        write-1: {registered: 1798278991, state: ACTIVE}
      collectors/ring:
        write-1: {registered: 1798278991, state: ACTIVE}
    settings:
      target: write
    tokens:
      collectors/distributor write-1: 4VrwuA==
      collectors/ring write-1: AJzqBQDYMkkDk1E5BQLMaAemi0oKAz9fCoW1wwsUcZkQIl2MEPkzmxHUR5sUnH7iFa/B/hZ8XBoWnZPYFw0dIRmvRqQb6tt7HOlnQCI6pkAif0i0I+xdIyRUd9Mk31RHJpNJtChKqpEplvLtKa1+1yrYRVItF5CfLvfXDC+drMwxct6XOZ0xUznU0+47IVwiOztlDTv6owU9VhCkPpSnlEJuNfJDqiEWRJuCmEVcBgdKHXYvSveRj1HL/yNSTvRLUsBB6lODRR5TyVTwVyVIQFiPiLZiVzXHZVgHOWgN7BdrmEm0bBVeOG1kBfByMnzuc0WYGnkfgiJ6jP7mfI6rpXzEXjiBe6PHgfoFfYTk5waHObsLh8TucIiKK9+LTMPsi/vMeJIljg+Sciwmldv0SpenRi6Ypbx5mYD6R5mYTuCaLRNcmjR98pz7UlmdmKaonhgU4qFb74KkGlmWpQq88aX2yLOrp3oBrsT4JbCGBZ+1wt07tfu0H7dzm9i7+UspvKIn/r4G20/Ay/Ytw6JnHMaM7ovHARXRyjpth8vnuG7NHNki0hM3KtQGkr/VlETA12peddpKJBfbGZsZ26Ht6eK23e3jd5f149B5b+pIANDqb9S97Es+POyqxFbyQTAP8opwq/NnVOX0DzhN9Mhf3vZv5or50YOH+ngw+f/Eya8=
  stop: [write-2]
  by: restart
  after: {writes: 66, failedWrites: 0, queries: 15, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of write-2
  change:
    at: 2026-12-26T09:56:45Z
    nodes:
      write-2-9e59e7b5: {state: left}
    processes:
      backend-0-93c8d023: {settings: {target: null}}
      backend-1-d520c331: {settings: {target: null}}
      backend-2-242eb5d6: {settings: {target: null}}
      write-0-5170c38d: {settings: {target: write}}
      write-1-9987345f: {settings: {target: write}}
      write-2-9e59e7b5: null
      write-3-79c48432: {settings: {target: write}}
    rings:
      collectors/distributor:
        write-2: {state: LEFT}
      collectors/ring:
        write-2: {state: LEFT}
    settings:
      target: backend
    tokens:
      collectors/distributor write-2: null
      collectors/ring write-2: null
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: restart write-3
  change:
    at: 2026-12-26T09:56:57Z
    nodes:
      write-2-292aa02a: {addr: '127.0.0.13:7946'}
    processes:
      backend-0-93c8d023: {settings: {target: backend}}
      backend-1-d520c331: {settings: {target: backend}}
      backend-2-242eb5d6: {settings: {target: backend}}
      write-0-5170c38d: {settings: null}
      write-1-9987345f: {settings: null}
      write-2-292aa02a: {host: 127.0.0.13, id: write-2, node: '127.0.0.13:7946', product: loki, roles: [write], url: 'http://127.0.0.13:3100'}
      write-3-79c48432: {settings: null}
    rings:
      collectors/distributor:
        write-2: {registered: 1798279010, state: ACTIVE}
      collectors/ring:
        write-2: {registered: 1798279010, state: ACTIVE}
    settings:
      target: write
    tokens:
      collectors/distributor write-2: 8gmtkw==
      collectors/ring write-2: AJK4zAIbw5sC8+nWA/8IEAUs1coJFFVzCZnOVgpZINIK+yJNC3zusg4kM5kOkXBDD9xDLhB0AAcQfeycERYhwRIrI3sStaxgGQguNBkpVHoapOlxHTv4NR8DoIQhEUSpI7RqwSZAtPMnqfKvKGU4NC98aUswX4NBMyq5hzSZOwY1n3QfOH2f+TlFL8g/1pmeQejW4EJIb5NDO+a1RKyCyUYQfHhJ2rS+SyZlSEyKzqtNwmCyUAGpNlIA+yhYAUsDWcqmbV3GMUNebMJxYKBnMmENmAdij7ScY0hZdWSm5OBrH4OOa8iL1Wyg9yxyPCyMc4G8uXO8D8N0g588dnXSwHlzhDiANj68gdRTp4hfhj+IylCvicuEcYn0PweMQAPpj++c3ZA31b6ViX3umcWnL5qGbleaiOOinSLd9qANyCiiHSoLomDGIqSD7X+m/mFIpw3flqxwdX+s85EvtHEqDbT8YU61bhyPtpoji7gjg+a7zXScvHpTgr299CO/xKWtwQzoi8GCEYvCQhhNw0T9esOByl7FKZTbxjFKucgYMAXKSt40zC6Mbsy6PMvP8CrE0a8jftMDfhTTSZRg2v/oKNzBi87dxHpR3cr2HOHqHhjiQoYu5YJQAuiR+3no17Lt6qsIG+u7ciTv2nPD8TTSNfUb6Hr2zYbL+gcDSvrBEyc=
  stop: [write-3]
  by: restart
  after: {writes: 66, failedWrites: 0, queries: 15, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of write-3
  change:
    at: 2026-12-26T09:57:04Z
    nodes:
      write-3-79c48432: {state: left}
    processes:
      backend-0-93c8d023: {settings: {target: null}}
      backend-1-d520c331: {settings: {target: null}}
      backend-2-242eb5d6: {settings: {target: null}}
      write-0-5170c38d: {settings: {target: write}}
      write-1-9987345f: {settings: {target: write}}
      write-2-292aa02a: {settings: {target: write}}
      write-3-79c48432: null
    rings:
      collectors/distributor:
        write-3: {state: LEFT}
      collectors/ring:
        write-3: {state: LEFT}
    settings:
      target: backend
    tokens:
      collectors/distributor write-3: null
      collectors/ring write-3: null
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill both elected schedulers
  change:
    at: 2026-12-26T09:57:15Z
    nodes:
      write-1-16cda375: null
      write-3-c274bdc2: {addr: '127.0.0.14:7946'}
    processes:
      backend-0-93c8d023: {settings: {target: backend}}
      backend-1-d520c331: {settings: {target: backend}}
      backend-2-242eb5d6: {settings: {target: backend}}
      write-0-5170c38d: {settings: null}
      write-1-9987345f: {settings: null}
      write-2-292aa02a: {settings: null}
      write-3-c274bdc2: {host: 127.0.0.14, id: write-3, node: '127.0.0.14:7946', product: loki, roles: [write], url: 'http://127.0.0.14:3100'}
    rings:
      collectors/distributor:
        write-3: {registered: 1798279028, state: ACTIVE}
      collectors/ring:
        write-3: {registered: 1798279028, state: ACTIVE}
    settings:
      target: write
    tokens:
      collectors/distributor write-3: ARsq7A==
      collectors/ring write-3: BsGi9wypJCsPPWDtFRK9sRU1cNcWHMWAGneeBRq4ZrgbgHdhHhrbCSC8Ac4iIkJ1Jc198SbM0xsqaMb2LQJzSjHYnxoyyXGhNE6PZjUNWFw7haDoPZlF5D7r/UJCBt/7RIl/3UT+ExdFE9MmRWjpckf5ObBMO/NCVH5hv1ULKUlV7EKzVfKXH1lG3SVakP3OWrzvDVvTygtgzAbyZDPuaGnESQ9qkRg0a0yDBWzSGZRzgyvBc7oSDXUJKWx3uABEeiLmfHpBO296VvD5fVwa+n1/O/V/xMlegKjlwIINZ8yDGveYiHGH1okBR1OM4W6xjfVvwo6cyzuQOhaLkqDLTJNrKQmVB9EllY+B4JYpCHyXECrSmVqedpuGZz2gLo3eoHvGEaEAGw2hXLKkoen2sKMsd1+n7l8AqUE0QqqoVL+tvx4krfm1LK/tkQOyRQxltUxE+bagO6S572uZulsZabtOMPa9KNRgwEs1+8BhlLDCkQPaxGvdv8fzdm/I8dBpyqsYDsv4tNXRHkQB0us3VNO7Y7jXUTNF2BNpWdiuNavZOEkd2vGYVN4/9hrhUo9M5V6XnuWDlF7mPXKG5kYJS+ZrT5LpviHa7MN9be4X4xTve6Ep8BNa8vIy/RbydeXO+Abo7/ojNhD6Tnuk+67DLf0na5n9LN/K/WmnPP3PL6o=
  stop: [backend-0, backend-1]
  by: kill
  after: {writes: 174, failedWrites: 0, queries: 29, failedQueries: 19, missing: 0}
- step: after the kill of both elected schedulers
  change:
    at: 2026-12-26T09:57:34Z
    failed:
      127.0.0.15:7946: refused
      127.0.0.16:7946: refused
    from: 127.0.0.17:7946
    nodes:
      backend-0-93c8d023: {state: suspect}
      backend-1-d520c331: {state: suspect}
      write-2-9e59e7b5: null
    processes:
      backend-0-93c8d023: null
      backend-1-d520c331: null
    rings:
      collectors/compactor:
        backend-0: {age: 19}
        backend-1: {age: 19}
      collectors/index-gateway:
        backend-0: {age: 19}
        backend-1: {age: 19}
      collectors/scheduler:
        backend-0: {age: 19}
        backend-1: {age: 19}
  now: {writes: 12, failedWrites: 0, queries: 2, failedQueries: 2, missing: 0}
