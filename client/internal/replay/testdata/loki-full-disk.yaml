# Loki 3.7.6, simple scalable, three zones. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:58:31Z
    from: 127.0.0.17:7946
    nodes:
      backend-0-67f2920d: {addr: '127.0.0.17:7946'}
      backend-1-4400a90d: {addr: '127.0.0.18:7946'}
      backend-2-6df442ca: {addr: '127.0.0.19:7946'}
      read-0-74d2608b: {addr: '127.0.0.20:7946'}
      write-zone-a-0-309a34f7: {addr: '127.0.0.11:7946'}
      write-zone-a-1-a6e081b6: {addr: '127.0.0.12:7946'}
      write-zone-b-0-34842403: {addr: '127.0.0.13:7946'}
      write-zone-b-1-51cb3fbd: {addr: '127.0.0.14:7946'}
      write-zone-c-0-721383f9: {addr: '127.0.0.15:7946'}
      write-zone-c-1-c079fc80: {addr: '127.0.0.16:7946'}
    processes:
      backend-0-67f2920d: {host: 127.0.0.17, id: backend-0, node: '127.0.0.17:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.17:3100'}
      backend-1-4400a90d: {host: 127.0.0.18, id: backend-1, node: '127.0.0.18:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.18:3100'}
      backend-2-6df442ca: {host: 127.0.0.19, id: backend-2, node: '127.0.0.19:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.19:3100'}
      read-0-74d2608b: {host: 127.0.0.20, id: read-0, node: '127.0.0.20:7946', product: loki, roles: [read], settings: {target: read}, url: 'http://127.0.0.20:3100'}
      write-zone-a-0-309a34f7: {host: 127.0.0.11, id: write-zone-a-0, node: '127.0.0.11:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.11:3100'}
      write-zone-a-1-a6e081b6: {host: 127.0.0.12, id: write-zone-a-1, node: '127.0.0.12:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.12:3100'}
      write-zone-b-0-34842403: {host: 127.0.0.13, id: write-zone-b-0, node: '127.0.0.13:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-b}, url: 'http://127.0.0.13:3100'}
      write-zone-b-1-51cb3fbd: {host: 127.0.0.14, id: write-zone-b-1, node: '127.0.0.14:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-b}, url: 'http://127.0.0.14:3100'}
      write-zone-c-0-721383f9: {host: 127.0.0.15, id: write-zone-c-0, node: '127.0.0.15:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-c}, url: 'http://127.0.0.15:3100'}
      write-zone-c-1-c079fc80: {host: 127.0.0.16, id: write-zone-c-1, node: '127.0.0.16:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-c}, url: 'http://127.0.0.16:3100'}
    rings:
      collectors/compactor:
        backend-0: {addr: '127.0.0.17:9095', registered: 1798279096, state: ACTIVE}
        backend-1: {addr: '127.0.0.18:9095', registered: 1798279096, state: ACTIVE}
        backend-2: {addr: '127.0.0.19:9095', registered: 1798279096, state: ACTIVE}
      collectors/distributor:
        write-zone-a-0: {addr: '127.0.0.11:0', registered: 1798279096, state: ACTIVE}
        write-zone-a-1: {addr: '127.0.0.12:0', registered: 1798279096, state: ACTIVE}
        write-zone-b-0: {addr: '127.0.0.13:0', registered: 1798279096, state: ACTIVE}
        write-zone-b-1: {addr: '127.0.0.14:0', registered: 1798279096, state: ACTIVE}
        write-zone-c-0: {addr: '127.0.0.15:0', registered: 1798279096, state: ACTIVE}
        write-zone-c-1: {addr: '127.0.0.16:0', registered: 1798279096, state: ACTIVE}
      collectors/index-gateway:
        backend-0: {addr: '127.0.0.17:9095', registered: 1798279096, state: ACTIVE}
        backend-1: {addr: '127.0.0.18:9095', registered: 1798279096, state: ACTIVE}
        backend-2: {addr: '127.0.0.19:9095', registered: 1798279096, state: ACTIVE}
      collectors/ring:
        write-zone-a-0: {addr: '127.0.0.11:9095', registered: 1798279096, state: ACTIVE, zone: zone-a}
        write-zone-a-1: {addr: '127.0.0.12:9095', registered: 1798279096, state: ACTIVE, zone: zone-a}
        write-zone-b-0: {addr: '127.0.0.13:9095', registered: 1798279096, state: ACTIVE, zone: zone-b}
        write-zone-b-1: {addr: '127.0.0.14:9095', registered: 1798279096, state: ACTIVE, zone: zone-b}
        write-zone-c-0: {addr: '127.0.0.15:9095', registered: 1798279096, state: ACTIVE, zone: zone-c}
        write-zone-c-1: {addr: '127.0.0.16:9095', registered: 1798279096, state: ACTIVE, zone: zone-c}
      collectors/scheduler:
        backend-0: {addr: '127.0.0.17:9095', registered: 1798279096, state: ACTIVE}
        backend-1: {addr: '127.0.0.18:9095', registered: 1798279096, state: ACTIVE}
        backend-2: {addr: '127.0.0.19:9095', registered: 1798279096, state: ACTIVE}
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
      ingester.lifecycler.ring.zone_awareness_enabled: true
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
      collectors/compactor backend-0: 3O9Wig==
      collectors/compactor backend-1: YOOYfQ==
      collectors/compactor backend-2: wUrxRw==
      collectors/distributor write-zone-a-0: TjPMfw==
      collectors/distributor write-zone-a-1: O0N//g==
      collectors/distributor write-zone-b-0: i8Hw4w==
      collectors/distributor write-zone-b-1: PRN1Yg==
      collectors/distributor write-zone-c-0: QHcG9Q==
      collectors/distributor write-zone-c-1: bOVvpA==
      collectors/index-gateway backend-0: AMTgngD8LW0Bk4DjAitbxQTgu7MFbkfqB0qEKgfEJscNBfChDkCP0Q6GbNcPpKu3EB/XqRTjQCcWmACnHtlU/CAvdHQhWWt3IX2xxSLB0PcjHX4uJewV/iY1gHEmXJGWKdH+Ayt1t40xHL85MeRWuzS+6tw269IdOnFZOzwwQek+B8KfP1LfgkDWD/FD7PUKRjUjGEamLQxMhsHYTh32DVZ8zaxXIQJRWdSxQ1nfHf9aVDrXXRcVemE/HhBhTRm/ZL6pqW2kSJBuNc8FbyaUOXP9NtR5dhcifYRR/4AAmNyA2HxTgN24XoEklkaCBgTlhGCJ4IfPxB+KXhMkisRan4wFipWPBwYqkGfW9ZFwl8mRnFr2lRSOPpXjMEyXi4aAmCrrmpoCV9ibR8f2m9ykIZweDP+fIrJMo4mTxqTotkGliBQ3p3+hI648OpawsIN2toso/7os0vq6nwOmuupKl73mW5q/GSRMv6/KJMA4GUnDW2fdxQdresylJizM1QnTzrmnA88FX63RW4g80xJ+rNOsvGDTxQRX1p5oKdfUXHLaCtof2j+2GNtJbF3cErxo3BpkStysRs7dM6hS3j572d6T6FnjDhIJ633PC+xtpMbv1Tnl8VhDOfFhr8ny36yA9Tlqx/YZn1n3vF5u+UmZGPzcopP894ol/TH0WP/dono=
      collectors/index-gateway backend-1: AcOuywNo/g4FKhbYBnEbggalDs4HHacCB1oTlwkWlnUJLg8kCjHFVQsdkF8LijcmDewChg5XJisPtoPGE5qcRhbTyycZCMZYGVus9hmqK5UdpPmOHna8Mh7OPpUfPwJCIVm9kSLnbJQj/sALJW7pbyYSRDUmVj0DKniDsS1iAE4tgkx5LiZk+DT9OsI39ycMORIUzzoLEz06pvVOPOtjwz5me4BAhhpHQUx+rUM1RcBD6X/wRC3fh0gIMJlIPyE8ThFj0E8g1KNQAODHUN6fzlEWkwxR4WtUXOAgxGHBj21iFBM7Zo9RhWc8CWltetY7cm2YYXXSkL52tKuTd3/kNnfzhpV6sOxafzThBX+LwU2A1cATgom6s4SibXaGlKvmiQfbYokfsKCJXHRvjGq0npPd0K2Uu32rlfMsBJqx2iCb7M+mnNGqDp5ltq2eZihpnttQtaFs8SSkLpUVpDiZJ6lnD0iqiLCwrkz3Aq6fDdCv63iZsuvfFrNUP8q0PeeLukijELsuqeK/InsOv8I4uMCAU9PBe4PmwgEsX8S4HFXLZTyM0NoxZNIfDeXTdU421PcXjtdobl/YWM9A2mEScNyQRjrdklRD5wdLZed+pCnpFfwl6/yuM+2iX5bwHAMh8IQ3EPFNFCvxToEJ9k1O1fmJ/df5xPJc/Sf9Of/njgY=
      collectors/index-gateway backend-2: AaadAwOEvugDro7tBPHmXwwYuXUTVnIzFGebURYfw8oWuZ0mFt8MlBcFQQ0XTiMcF9a9uhfzARIbO1MfHAcaiB0JpVke7TmJH2HmwSAqA4olSSKeKR7CwykjaUUpenWgKaJAlysLiiQrsjnpK7NNzSxmpf4uJFKdL/rB8zB8KoEzM6CON7cgRDrljINA5qUYQ56xIEdATFxHgwY/SQcvMUrwoEBLwzQLS/Onj01XshVPwGE6VE4pPFYzMfBXq69dWQBfElwdDdZcHRPUXcGYt13Y9kJefJ7bXzpL6l9IgkpfjWTIX6CS5mT9cOZlBtU1ZoB6XmkylL1spXN4bRL4YG5by4lvFLBEcD6WSHHCRJFyYZ/ucuiE/XTCBr51vbDbdtrHlnbaybV3EjPpeA7uwnmx3z16ePMYgHS+XoSW6hyFT4xfhjegqIf/djeJU4HCjkviL4/YYrqRCoV8lDTq15XTMs6gRiZMoU/la6P0EuOm9RRApyKYd6k7nCarkngbrCr7ArBSRyiwwzfAtd27armajAC66GCpu3ZTUrx1TSu/kva1w4z2/sRyUFPH+p1iyC3Tmcv3AS/MmMixzK3B19UM7xDWXBD12D6AftrHfqPceXar4KlRoeE7KH/kD4VQ5Jd5B+kiF5bpVqkX6jdAtvNLsi33UYD6+XGgov84Xn0=
      collectors/ring write-zone-a-0: AA0fugBqd4UAknwaAhWMmQKQaFMD0iYhBDWobgREjroFWDmkCiTboQq1FcEN/x46DvZ0uA77ZIEPDQbtElHHsxnKGJQawi9mHDCefR60jYYgOC6vIq/NFSbnHXwn5oZ4LDgIeC9O5ckwENKxMc8/ITQAaHM0Qqw5NPmx0Dgvrss4YtblPKBFfz01cNJAHrIjQbRxGEIEQMpFPMpISfLuwUrP81xLsjBWTHURIFCa2Z5TFHHbVP6+QVgCCEpaI3XWXE5XLl0vKyxe/vXoX7tnfWGclqdiqgd2ZRR0mGboPUVnUnGyaTXzIWvLub5vBEOpb8YEzHIFymZyIcENdqEG7HiUdFd4sX28e9KBlIB5W62BfPGigZLSCIMnPbOHkfHwh99/gojy/MmKlVP4ixcra43enUWPkCe/kBJJJZOymICT0NkNlCJc+pVYf4yYGZ1wmTjd3JnLmoqd1/ZBny0p0qInIPGjjs5mpF4d8qaSdxunrjPrqPV3RalCMr2qr6QQr1Sfs7ASTQqwmkf4sKjVFrPsR7O0pTGAtRok27p/3Am7OIYlvQNUjMUKoT7HYx/Gy2H6usuJD6LRLjXp2Wmw59vUOYndg/Lg3rnYjOAkNMHhdzOa4mHWp+pQVYjqjiWj8bzNXvQ1Wt/1pFod+9y2Cv2MeB7+h1Dc/xdZzf94SkM=
      collectors/ring write-zone-a-1: APVfHQH3HJoGg7zjBri6Zgs6eMgM3mz4DtJQEhEqSY4Ri/3bFu9mwhdU2+MaEixgHjatLCHmUBIkbfwZJ0oJpysvArQrpGdhLpLSQS696F8u7yaKLy2jRS/nbGoy2l/KM88vizfIwNM4K57cOKhJfzjCxNc+LiC+P2qOlEIX4OpCoj7PQ/9N4kQmhB1ExCVHR6x40kuKdmJLkJxPTcoHFE3UvexOxm/ETyXzB1CUf3FS6tOeVeGwklZ1jw5YZHpsWy4RG19VJAVfbv25YRA/aGRhbpVkcBqSZHM97mVh0BFmL4GGaHRZFGibqVNwbPF1dVo4indFjlp4DuXvfNVtOn5f/sV+jkCAf1Z6LH+AwFaEP75vhYuvRIir76SOIKCpkMrRCZFbusSRbd43lPImjpVIYbaW8zNkmE5BmZkkoHGZRIgWmdima5zDTOCc1GXwnoM0Q58725ilCJ4opfBEB62TVL+vbFpxsAbXSrK6PI60jAnuuBf1krir2FW6iV+cu2ol87u2WYq9TfVOvjHXkb/ERabAuCfUwOHy9ME/elzBrXq2wkcMRcMqQSrEzvn7yFomEMkJ3d3LiLGRzdFQSNEQGZXRx6vl1BCrXNYWLXLWdkCB2e2L/Nq1RPbg6rEi8CCy8fMrhEL0Cy179qEUb/jRJJn44Ugl/KU6mf7TTQY=
      collectors/ring write-zone-b-0: CKJgTAjNa6IKkK2OCucRAwyZVVINnBBHD79IRhBEiegQ5vGAEa5hOBG2CU8SWWYpGZ8M6B7lgakhTnkuIVnobSGgLuIlauN1LFvvQC7aS14v058AMcB7QzHDrc00zuoONxXe6De53L849HL4OQpiFDzOLeA/czJbR4vjzEi0xb5L+SiDTK6DXE6fuvRPf/XYUCTBNlT9gGdVJMjwVZMy0Fi00P5ZLOBsWtkElVsxlgddwpU9Xv34B2OtaNFlLWoWa7GcgW2zQc9uKCOqcDw+d3DpLRpzE71KcyaSA3O45/5zzeq5dOHxT3YjvH52OuR9fFjqu34AUHp+uS2Ifzrbg4B7FTmA5hKtgZyoj4TBqweHDp3Nh0Fh94qFFeqKoxhcjEN2hI79uaiQn62wkZJsuZQDVAWV9uXAlkZVj5h2oPGaNVsFnJeSHpzwdxKfv4C1oFN+QqSZDnymVz25pwjCV6lvAyGqTnwaqmyxn63E0fSu+H4zsW2DcbKtYkey3TPesx4iqbY/qAG36b5YuW5Q9LocPJ687j0uvsTb0sGZ7OvEL8i4xxt2e8dY3aDHnS5bzDNsKs/qKnXRRTfh1Uzp0tWGl5bYE/WO2UhOs9uwHNjgkVEx4uPcGOT4CPnpQNq56o5ZZ+6OuHjusmDZ7tUe1/IKW7X1HEWt9bryof6biXg=
      collectors/ring write-zone-b-1: ArMtwwMfPFoDT0AyA2sRsAfZ/EILgwxtDp+22g68WJYVGsKyGGn4oxwOWdwdIZBAH12T1yAkdI8g5EsqJBDfPiQ54CUnQ7Y1J32FNCiSCF4o4shLKsWqQTAORcsxRHxqMrfsCzMVa9A0empbNM3bmDffNoM4/cpSORc4DzlsSAE6uTrKPBgySz6FRZI+6me9Q/bpOkQ1nfNGOYdpShEA7EsQyLpMyV7qTWBDIE2GpoBNwCiDUC4KgFCj9LVQvo0vVk5cXFbSi9xY6/P2WeEeFFnjeh9aP/X9Wo5KQlrVno9b1U0TX+f9hGFPR+dhZiC6YgGPh2N8nodjwbV0ZjIaE2hxlaNqLVioasg5WmyErghsi5focP+Py3LZK2ZzXWGTdU7QrXd190Z3uOwzeTWaxXqxQJmKNxxEjl1B9Y8HLJSPU5R8kFstPZDqhs2SyaDDlI1IwZa3UJKXogeemMdxnJk+4gqa7VvHmx6gB5vfTVifRtEWoIDGuqJ2yqui02aGqSmwiqznW9iyVxhQtTouWbaRGHS9tMUVxQdhg8Z+riTK9rwIyyfGDM0dLkPOzIGjzzXRqtGeZVnT3RWB1HDQM9hQiBjZfGcn2oPbA99GfkLmHO6z6GzfXurX7j/yGxRv8paToPNENO3zW6nL+CRlj/ks48b8TF1i/0w28f+2Szg=
      collectors/ring write-zone-c-0: ANXwKQIVh0MFDEVaB+atwwg7S5wIYuTMCyIZSQ0uW4cNdDWTDebtFA8DNrkT9vCIFZFrNRcNsAEX9ICSGTFuWx9kO0ojshbxJF72gyR0ouAke7QrJ395dyj9CI8pKQYjKbLceSt6h3ksK7HpLrNPSTRdvqc3aGtHO3C/GD6PJt5CLmAQQrh9w0TLGXJIODpxSIcRLklvkZ9KkYBKSswpSEuZciVP5DjKUIF4IFCQjypQuZp+Ud7v71MrR7BVO2jAWHp2kVjh631ZaNM5WcscLFyeHTxc8SivYTQjKWFu0xhjb6hIZUcN4GW8pbtnYwjza8mXSGwiq79uS5xgcHeteXDOk6JyYknHdSYXanpLJVB6/wO0ezMJgH0WcpGBwUy5hwDBlYvoT8+MeKiIjL5vmoz6IdeOJ+NMkFYI7JG5pQCTZQOdl6fOk5et9nqaw7Z8m5e9HJ1cRb+eh30En4WDZaPsHoSkQcQYpWmwXqtleQurmeCWrFcTyazcbR2yZBDWs08lObU366u1SfbNtXYxsrcWpuy3zdOHuCaZnLk0lpi8gWYfvh2mu78tR5jC3OgixYqh+8dLmRDHVRWOx/tT/8hFgHLMHGEgzG1YStK8GqXXu94G536cfuet5Hjn/Tq96b9L1e0PLvvzYN369HxkcfUtO1/5emF4+3kK7v4ii8A=
      collectors/ring write-zone-c-1: ANTo6AQ8Vo8E6RUUBTVfiQVy51EI2uK9CipgTAuR/L4TOpXuFl6VjRfVbbsZwdFEG3kUZR1XTCUfmTHvICPImCJDrv0jrUtLJyYVwC3FUtEyskTsMvqTdzXgrEo4n+NlOKyHzzpEyXk6/BlfO5tggDvKIIA8d79EPyW5wkAX3nZDVZPSRIBRX0f1Pc5KF7CkTHLkbkz7vJxRylUHUo98BFVxWNVeFENtXu2z6V/sYsZhjkh8YcuEZmHb5Lhl+GkKZwonKGnXIu1rEWmeck5xKXSfuzp08mg2dRQ0EHWYXZ55+9Jke2oQ9n4YI86BJj8Pg5H4FoOVOSKESDklhXUviIZ4yOGGzyvGiMkL8Iza4UiRR/iVkldo0JJyBleW5ShCmLHuHJ7ohFWgMs4toHHUhqWNNiOn9bdYqHmjVKk09z+sINXYrdRDw6903NevtiqRr8N6R6/LUgmytFvetFub8LRmRgm0088YtgzY8rjV2Ky9AeGzvtjvOL9AmurDGO3LxPkgisWGdqbF1ydZyHJdbMrypAHMyVLezXXea9DU0hbSpnBD0/kVPdZkEJ7XUpd415oRodlFosHbUayY2+HTzNxyp4TcnxJg3oTj8OFRKkvqpIe17PXgsO8ch0zxwjoN8084jPXFqHT1/+sU9kwhP/nemav59j55/QHFh/36kdE=
      collectors/scheduler backend-0: l74UOw==
      collectors/scheduler backend-1: BgVVIw==
      collectors/scheduler backend-2: VkdYgg==
  now: {writes: 30, failedWrites: 0, queries: 4, failedQueries: 0, missing: 0}
  healthy: true
- step: kill write-zone-b-0, beside a full disk
  change:
    at: 2026-12-26T09:59:05Z
    processes:
      write-zone-a-0-309a34f7: {traffic: {calls: [{failed: 0, total: 3}], writes: {failed: 0, total: 1}}}
      write-zone-a-1-a6e081b6: {traffic: {calls: [{error: status_code error, failed: 4, total: 14}], writes: {failed: 0, total: 4}}}
      write-zone-b-0-34842403: {traffic: {calls: [{error: status_code error, failed: 3, total: 15}], writes: {failed: 0, total: 5}}}
      write-zone-b-1-51cb3fbd: {traffic: {calls: [{error: status_code error, failed: 2, total: 9}], writes: {failed: 0, total: 3}}}
  stop: [write-zone-b-0]
  by: kill
  after: {writes: 582, failedWrites: 194, queries: 20, failedQueries: 0, missing: 0}
- step: after the kill of write-zone-b-0, beside a full disk
  change:
    at: 2026-12-26T09:59:25Z
    failed:
      127.0.0.13:7946: refused
    processes:
      write-zone-a-0-309a34f7: {traffic: {calls: [{error: status_code error, failed: 3, total: 13}], writes: {error: status_code 500, failed: 3, total: 6}}}
      write-zone-a-1-a6e081b6: {traffic: {calls: [{error: status_code error, failed: 2, total: 11}], writes: {error: status_code 500, failed: 1}}}
      write-zone-b-0-34842403: null
      write-zone-b-1-51cb3fbd: {traffic: {calls: [{error: status_code error, failed: 3, total: 9}], writes: {error: status_code 500, failed: 2, total: 4}}}
      write-zone-c-0-721383f9: {traffic: {calls: [{error: status_code error, failed: 2, total: 10}], writes: {failed: 0, total: 4}}}
    rings:
      collectors/distributor:
        write-zone-b-0: {age: 18}
      collectors/ring:
        write-zone-b-0: {age: 18}
  now: {writes: 84, failedWrites: 27, queries: 2, failedQueries: 0, missing: 0}
