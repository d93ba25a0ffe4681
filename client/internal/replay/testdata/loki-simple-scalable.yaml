# Loki 3.7.6, simple scalable. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:38:54Z
    from: 127.0.0.15:7946
    nodes:
      backend-0-fa50fdff: {addr: '127.0.0.15:7946'}
      backend-1-b17d21c4: {addr: '127.0.0.16:7946'}
      backend-2-889b9462: {addr: '127.0.0.17:7946'}
      read-0-67de4491: {addr: '127.0.0.18:7946'}
      write-0-2375c0b0: {addr: '127.0.0.11:7946'}
      write-1-a1b83a20: {addr: '127.0.0.12:7946'}
      write-2-5d0f4983: {addr: '127.0.0.13:7946'}
      write-3-e84e5083: {addr: '127.0.0.14:7946'}
    processes:
      backend-0-fa50fdff: {host: 127.0.0.15, id: backend-0, node: '127.0.0.15:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.15:3100'}
      backend-1-b17d21c4: {host: 127.0.0.16, id: backend-1, node: '127.0.0.16:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.16:3100'}
      backend-2-889b9462: {host: 127.0.0.17, id: backend-2, node: '127.0.0.17:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.17:3100'}
      read-0-67de4491: {host: 127.0.0.18, id: read-0, node: '127.0.0.18:7946', product: loki, roles: [read], settings: {target: read}, url: 'http://127.0.0.18:3100'}
      write-0-2375c0b0: {host: 127.0.0.11, id: write-0, node: '127.0.0.11:7946', product: loki, roles: [write], url: 'http://127.0.0.11:3100'}
      write-1-a1b83a20: {host: 127.0.0.12, id: write-1, node: '127.0.0.12:7946', product: loki, roles: [write], url: 'http://127.0.0.12:3100'}
      write-2-5d0f4983: {host: 127.0.0.13, id: write-2, node: '127.0.0.13:7946', product: loki, roles: [write], url: 'http://127.0.0.13:3100'}
      write-3-e84e5083: {host: 127.0.0.14, id: write-3, node: '127.0.0.14:7946', product: loki, roles: [write], url: 'http://127.0.0.14:3100'}
    rings:
      collectors/compactor:
        backend-0: {addr: '127.0.0.15:9095', registered: 1798277917, state: ACTIVE}
        backend-1: {addr: '127.0.0.16:9095', registered: 1798277917, state: ACTIVE}
        backend-2: {addr: '127.0.0.17:9095', registered: 1798277916, state: ACTIVE}
      collectors/distributor:
        write-0: {addr: '127.0.0.11:0', registered: 1798277916, state: ACTIVE}
        write-1: {addr: '127.0.0.12:0', registered: 1798277916, state: ACTIVE}
        write-2: {addr: '127.0.0.13:0', registered: 1798277916, state: ACTIVE}
        write-3: {addr: '127.0.0.14:0', registered: 1798277917, state: ACTIVE}
      collectors/index-gateway:
        backend-0: {addr: '127.0.0.15:9095', registered: 1798277917, state: ACTIVE}
        backend-1: {addr: '127.0.0.16:9095', registered: 1798277917, state: ACTIVE}
        backend-2: {addr: '127.0.0.17:9095', registered: 1798277916, state: ACTIVE}
      collectors/ring:
        write-0: {addr: '127.0.0.11:9095', registered: 1798277916, state: ACTIVE}
        write-1: {addr: '127.0.0.12:9095', registered: 1798277916, state: ACTIVE}
        write-2: {addr: '127.0.0.13:9095', registered: 1798277916, state: ACTIVE}
        write-3: {addr: '127.0.0.14:9095', registered: 1798277917, state: ACTIVE}
      collectors/scheduler:
        backend-0: {addr: '127.0.0.15:9095', registered: 1798277917, state: ACTIVE}
        backend-1: {addr: '127.0.0.16:9095', registered: 1798277917, state: ACTIVE}
        backend-2: {addr: '127.0.0.17:9095', registered: 1798277916, state: ACTIVE}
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
      collectors/compactor backend-0: zj2tXQ==
      collectors/compactor backend-1: rOFetQ==
      collectors/compactor backend-2: qra46Q==
      collectors/distributor write-0: UkXxrg==
      collectors/distributor write-1: w87uvg==
      collectors/distributor write-2: hRAEtw==
      collectors/distributor write-3: yZiAhA==
      collectors/index-gateway backend-0: A1dBGQVjxIYMZLcmDSBIXxJA8jQTjNqHGJtu0xl8A/0cpfSoHNI71h2ncQ4fEaXWIaSk7Caj5NonxroULJVGMyyi8hgwDwdnMOTnujVU/I019VV/NvioODnHdGk6KedYO0WBLju8n3M9B5iqPi5/cUOHzgNKcoS5Spg9VEtp0MdPRHJxUDoyVFFTt4VRxqeoU3NbllhCQKFcm32TXNGUbl9uysBgjlOdYcmaHGOtpapkRMfSZO9iXGjObrZrQ5Jja2PXN25Rz65znzjfdrF61ng/mpF8rEAwf+xVMICPDP6D07I8hGB0JYVdVtuGXn32hoWj3or/lfKLtt2SjBgeC4xH3rqM4eNZkT00dpFtfKaR3D6+k9RrEpW9+SeWZyT+lznI+Zog9bOaq2FCnSPdc53lHP+g5Dt4ordJ8KPoRxqkoOt9pfF6bKgcadmqNUzNq40QLayGcuGvBpuYr9tqx7OuCyu034oCtdWS5bYFij22fl3tuIVxfr//lRfC1HogwuXA2sMQItPEwF1HyNmXmc09qgLOA3nhz87W09CMnnLRUDJM0752pdWnL+bXZ4YU15WO69r2X/LdGyiF3Zp4nODRc5HlyNtD6uFPje1hiArvnj889B7oPPSDg7b2TZHa99T9D/fpD4z4A62Q/DdgVvy6mN79Cc0F/cvujv/H/qI=
      collectors/index-gateway backend-1: BAKGEQY4zS0GT6xjBnohjQuxt1YMP/IXDGT/yA5Yv7MSoagnEuO43RVVjEoVh5ZCGKzAexmTRzMcZ7dnHIpb6iDKEXEhSsvoJVfAtiWKZBEltVs3KboOUCsmg+wrp4LCLVFBky2QNPQtsJ0eMcR+XjcuP5k3ZmtLN6Hx6TgpK7k7VA4vPANt4TwXxzA8UgKQPfSLeD96BV9AgqPGQX84PEaxRItIrwBVT3dIEVBFl0hToGALVV5rlVjuNMZc2pPiYVFXFmJDaEtlHGV3aYqzfmoUTyRr+PBhbY7TBXA2HNd0IMyye/yxQXxN+Rt9O95jfu3xbIFPHaWE3uDAhiOw3YcNaXOHfaQIiRh/AY70IYCTKY0Flpi7t5gnQ9+cRcgNnFzDip3u8umeUeFznwUMM5+1gJaha7m2ptHOk6bXZYqoyWI9qNeM+6q42W2rrIMZrXSQQ638KISusFELsdYPObh4vF+4vJCevLfr0r6oduvAqrkZwasQxcP8WwTGbfjFx8wh+8fRbHDKSMM0zUTCHNL1zMPTnkv+2fGIU9s5xY/c/TMX3k10Ed87RBPfc/X14QAFmeNC7YflLFHk5cjHCOj7yEfrswOD7UvvIe4cyVDvJQSE8MfK3/GCtVDyQtzA83LER/SJDRL00vNb9iQHmvkghjr8vE/H/nlpI/61wE4=
      collectors/index-gateway backend-2: AGCDsgGYekQFJFnjBhTe0wk7SXgK05tGCy/GdwymHtEM19ktDblkuQ4AAlsPGq+3EFq19RRm0OsVwVnyFlMRkhf3C+IYvJsCGeQ5dBoxc4way4RgHSspPB5+Zg0j8lOvJHNWJiiO1UUrIEcZK/fPDi6BBTQvweWvMQeO4jEd0cUyNLY/NMgrBzZ4f5U20+baOVaCVznEzGFANSopQFa4KEHZ7F9CEwLpR8JkAUkK8CpKmlulUQgfDlO6K5lUtX4gVd7JZVmQ9AVZkgDRWupVXFu9/FpeXQ1TXp5KOWCq1BFhjpedYZWevWNbvURkAYokZmDldmaxwbZpi8nIbUExtHBywNpxAV14cRmzuXUuX/x60c7lf4wxDYB42PuBGpCxgYlm8YZih9aGqrBmh07LvIgYrgCIp6qZiTx5mongB++LxiQmj+2ef5K7FXSUPovJlhbkKpa2Zl6XzogNmMcE9ZrAfdSbL3OUnlMbUaEv06Wi8GOZqfb3x6tjfXOsrC53rhmY+a6a+6ivbWflsPYSDbGq/7OyIOK1spSZWbNRiOCz148qthMEtrjnDoy5NwHTui92kb3a97O+a65OwRrNjsRX2aHFIZorx8Qpac23FQXVGSxp4OoonOWX2ijmVVeu55xTAer2/4/rQE2J631HOOv/c//su8em9hm8R/ZlXYU=
      collectors/ring write-0: Ae1WNgSpvdYFv/gpDnZ6iRDuTa4UR5ihFNXrcBipTGkaHZAeHAPtYSfm4e4tbCdDMw93YDOiDaE1e457NaGtvzZtEKM2wEnMNtXh/Dm+rGs6FpOEPWNapz5AozJA+qm7QaobL0HBTnZCFP2tQ81lbEW+CTFFzz/oR358nUeQOBBH2996Slr2AkphHPZLrLITTKxhY02kfflO/pQZT/RgxFD0LzJW4ha5V34PIFpvQZlbue6MXlz0vl8m/PtgRCO/YPB/KGGLp+Flbk4jZu4rw2c/e9xqUrFCa5skmmvg4xFr6zmYa/B62HATDTlwuHSSccibeHU2ZF98IEt0fHicMIDWWgiCtWdWha3T9oYtEtKGQ0dfh6ZoLIgWxpCJYk1ZipwDOo0BwLyQeIz2kYP325IuuEaS9eezk/MNgJcUHQOYUGOVmMK8IJ3xh7aeKh1qoP54HaFLmxChVDq2oybGiqTixLqmYSpjqKZ/K6ixthGqlD+Iq6GYV61no76vtc3ysdOKkrSYBhm4zSA/u50j67x+BwC+mPJZwGn75cEAz1bCp5iJxaXvsdHQFinUa1gQ2dsPqd0kwV3ddI7S3aLSXOA2YAzgc8q04itzoeaoZkro62jY7lp8qPAMN33yBX179cqZBPdVT9n4nJJ6+iSEafqc1oD6+1LK+9l2t/5KqUE=
      collectors/ring write-1: AJ9RXAJJY0sCWRZmBt2NFAjNYSoJ6UtlD4YxZhAcxIcU1dJRFUtsPhePEHkbOuo1HGNaeyCshG8hryGlItcvpiQ8HZEmO1SVJ8JJ4yhRo84obxmgKep9DyocADYstIhHLr19QTDWPTQxrImVNJDVKDY4LnU48rR4PMFRI0C9Ce1BVu87Q2ZzI0aDhcJJgCaSSpz2LE1AvjxPlj2DUTG7z1XPYDpaytzoXS+0i13slhRe7xMZXyfDpF9uX7xhko6vYiTMxmP15ElkQf1SZXpItGXQ2Dhri+VFa+UsXG6mTMBvTYnrcH1DmHHHKRt02XA4dQ6UTHgNaGd8kwyEfYmZbIBN0C6Bivo/hHTKnISh1Y6HeUEDiJeOE4sEdv2LRpmhktKDB5MKUVWUtfWumfF6zJxCvyaciUIkoRayTaFoM0ml+zUXq6IPBqyIO2ytsGy6sIFVbrF/MAKxyeXft66zkrgA7JS84EWmvOHdJcBZ7/nFTw3hxshbQckyp4zKF3L3zRkcyM1x8GDOz+PDzyhVidHRZPbUb89V23lXbNuCwhbcA2gD3TRKP+ACjpjhcrwO4cRQBeJ8xmzjkH3o49DPnuQZDyrkS0qQ566qIei9x4HpW8va6X861fHFqcfyeDyc9HzPmPaOZs7210E9+Ge4QfwZmc/8rVnj/5SZ8P/wwRc=
      collectors/ring write-2: ATUdHwJ84uwDQCGPBeaQCQndLosKOCyICovcFQsJ0wwL3t8/DDa2aw5n3VUPYfU/D/9I/BCEGiIUdbsMGgZMPR33mF8e09WPH5XfAiJDWjIji7uLJXnY9SV9pk8nfFCZKTQTwinaPqwtzL3NLtttEDPUSrY3oIZQORWwnDnd47Q+j0Z7Pwpa8z8N8TNAVSxMQIrVfUPQqAJHtv7HS6Q8dEwCFolSps0jWcu2WlrznVldjyhtXrrH3l9B/qli0KfiZGEU0mXZI0Bnfnyiau/v9HJHq3F1eiGJddKPtnuFUZJ9dw52fgR6Mn5aXNV+fLjVf4bqt4Ec7OWDwG9UhPLs9ovMEG+M+a7jjwrA/JADeQSTJpWTlWYJgpiqvs2Y2+5cmRQKVJmUBXGbOuftnEQHW5xpNk2dQYEpoF58aqFQsXmkjJccqGUh16ylaXmwGmWXs5HZireCd+G65YvrvAvH6726J+m/lkiqv7m5/sK7XXfElpCWxltdsMcgCCXHvyxbyS26+cm99TrJ9LdiyfhfmcoIW/nK7Q04y/weF847skzRVWWD1Uo+R9eu1EnYPoWD2cXow9rVeHfbJjVi22tl5tukyhjdRG+M3aWix96RKhTgvw3/6K+ACek8iODstds47WLF1O/JnDz0lgtj92U8ivj87cn5ROQQ+qKG/fu3E5k=
      collectors/ring write-3: AWItoAJhe54CYucbBLQ0bQY4XZAHmb/bB9+Y3wjkKz4JD2cfC78mAgwPNSMNEuTkD39GLRVy0uwXsOsdF7MtRRmmo4ocIsIMHKyh+xznYs8h6BApIwvuiCYpRKAyZx1PNJhLozZ3YE85UabxPN+6IUKlCOBGccKTTJw8JkzMF2hOUeXnUCrvR1DSLcRUab9eVYz7R1ZQZUtXe4OoWE0YRVix9gZbfaTqX0l6YmKTvyhjqNYcZHsd8mUGjhllvbLoZqN4P2a8jI9nx/DRaH9qzmmyGWhrqaaSbMAc/28o9+lwvQ2oc3JtuHUhoGR2ENTbd1vI2XkHgE557r3Kf/A7QYDBJRKCAufig5DHBoTW0sKGIVGhhie1gpAOXceQiNmckYKoxJP+bPiUHA0olB3jV5RIXASXU1f8l325l5kUHs2ZnNJDmxnuPZw1rtqgIBetoEmlf6Cv1uehm0f3qy0fdrENawiyNaU9smhEnLJt3AW1QTdStoj2srpuqdK77r+Hu/sfiL4fp/2+nfAqwW7648f34RnIxZKPzulnK9DxoCbVCgZM1WOVR9iIh6DZQrya2eRmbtpLRwHdfkJ83n00s+DHnaPjyJ3y5A8XveYygavnCRWv5ywR7+d71I7q3aaS7E2etu9bZ7v0x0li9jOjnfhgCqP+yhg0/tI+Sv/qmNQ=
      collectors/scheduler backend-0: EKhP2Q==
      collectors/scheduler backend-1: UddR5g==
      collectors/scheduler backend-2: fd0KIg==
  now: {writes: 30, failedWrites: 0, queries: 5, failedQueries: 0, missing: 0}
  healthy: true
- step: restart one of each target
  change:
    at: 2026-12-26T09:38:59Z
  stop: [backend-0, write-3]
  by: restart
  after: {writes: 72, failedWrites: 0, queries: 16, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of one of each target
  change:
    at: 2026-12-26T09:39:08Z
    from: 127.0.0.16:7946
    nodes:
      backend-0-fa50fdff: {state: left}
      write-3-e84e5083: {state: left}
    processes:
      backend-0-fa50fdff: null
      write-0-2375c0b0: {traffic: {calls: [{failed: 0, total: 14}], writes: {failed: 0, total: 5}}}
      write-2-5d0f4983: {traffic: {calls: [{failed: 0, total: 6}], writes: {failed: 0, total: 3}}}
      write-3-e84e5083: null
    rings:
      collectors/compactor:
        backend-0: {state: LEFT}
      collectors/distributor:
        write-3: {state: LEFT}
      collectors/index-gateway:
        backend-0: {state: LEFT}
      collectors/ring:
        write-3: {state: LEFT}
      collectors/scheduler:
        backend-0: {state: LEFT}
    tokens:
      collectors/compactor backend-0: null
      collectors/distributor write-3: null
      collectors/index-gateway backend-0: null
      collectors/ring write-3: null
      collectors/scheduler backend-0: null
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: pause one of each target
  change:
    at: 2026-12-26T09:39:21Z
    from: 127.0.0.15:7946
    nodes:
      backend-0-c667a08d: {addr: '127.0.0.15:7946'}
      backend-0-fa50fdff: null
      write-3-4dff01c9: {addr: '127.0.0.14:7946'}
      write-3-e84e5083: null
    processes:
      backend-0-c667a08d: {host: 127.0.0.15, id: backend-0, node: '127.0.0.15:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.15:3100'}
      write-0-2375c0b0: {traffic: {calls: [{failed: 0, total: 6}], writes: {total: 2}}}
      write-2-5d0f4983: {traffic: {calls: [{failed: 0, total: 9}]}}
      write-3-4dff01c9: {host: 127.0.0.14, id: write-3, node: '127.0.0.14:7946', product: loki, roles: [write], url: 'http://127.0.0.14:3100'}
    rings:
      collectors/compactor:
        backend-0: {registered: 1798277954, state: ACTIVE}
      collectors/distributor:
        write-3: {registered: 1798277953, state: ACTIVE}
      collectors/index-gateway:
        backend-0: {registered: 1798277954, state: ACTIVE}
      collectors/ring:
        write-3: {registered: 1798277953, state: ACTIVE}
      collectors/scheduler:
        backend-0: {registered: 1798277954, state: ACTIVE}
    tokens:
      collectors/compactor backend-0: 2mpN0g==
      collectors/distributor write-3: 88U33Q==
      collectors/index-gateway backend-0: AokIzgcSjQwJ7ioZCjEcEArGS0AOxNzTEXm4mxYkWh0YlHtcGRTc/Bpowf4btQVpHAhYXB6scOQexmDvHybWCyI0o8wkNNQmKAnwxTKFRlszsFjJM77pqzb6CrE34nQ1OIVEBzrTsQs+tIGVQ3OUeURJqiFE48xuRPKkN0jdHWRJoG1bSphYAFWW5HhV8cGtVqIebVj4Sl9btZIOXz5vcGKG+VhjgkLBZIJCamXx0xlp2tmia68yAWy3hdhtd4Ybbz+6o2/jX/dwZUQPcaWxGnHMm8F38w0zeAUmXns7S1WAAeAVgMyRF4FauPyB5jN+ggwF9oWqWn2MMNc0jnj2ho/E65yRo0K4k/+u45QAjgyV0q0umLnJVZvkPj6czXRMnWO57J+e77ejo47lpiYk8KjyGNWpOXwqqkhpc6pmyn6rTr38rfswMLD2nam0XzVDtS3Hhrd1CqW32UIfuHzVQLoP1py68bQru4c2gbziI1O9RNQ3vm1eTr7dn9jCtSARxKzeTcUv6dvIBSskyG0fBsrdXBHLHsVnzg+3BNRAUpHUnhB1174px9qfmzjeUWa73uyuqOBhFNnhvyI35Tcv9+YGSQTm7Nus57yNwOgKFQzoSPgS6Y4+9e4tqRzxwnIi8dUNB/Othnn11pdB9xwE8vmlHEf709mI/PYJ/v+eEQE=
      collectors/ring write-3: BwXw1AflxcoKaRRSCxH7EAwof7wMo0EODN/tXw3dkZ0PU+61ELI9+BIGdisS+2gXGJSuKhlXt8AbQqdlHNvzCx3N92QeCBjxHg4b5x/txFwgcT/qIlj7iiWeYqwole+ILTpSTzHZqrM5xlImPl90mECiaUBBrHrbRdQMT0dkQ4xPE2+MUfJDMFScxzpVlaILVZuedVcGXu5YIVChWGxoO1jWn51Y5XhdW90/+VvfyGlh15SHYdoHwmHn7bJljO3yaBR1hWpN+TluW1e0cG3NcHNdG/B1AXh0dy3Q9nf0NMF5xLqIgE2snYF42iWDmGe6hcsMbob6MiiHKkRUidbgh4s0DxmLuOI4i/1rzY8HeTWQlF8KkddWGpTPxpuVo76xltMYtJgXdU2ZPdZtmXoFN5mnRtycOnefomNedKSrmHOlK/zCqlaVnavH26GxV9Jxsmyy0rQssea2FBxet9RtfLqpBOi67B+wvoo96MJ95MvDnN5Vw9HBe8RlmM3E9gQ5yHK/hs5IXGfPSc0A0DEym9HGlqDSJY3A1YXXztn5OhjZ+3uQ2pcs+dq/ho3chT673MelVt8epEfhZQQz4bWIN+KLLd7j8SaO6+UUnu8OHuzxLu/W8qqcIvORRgbzuuZC9BusovbgiiT3Wi5p+D4yv/vgyKb9t+Tl/hYzmv/qEHM=
      collectors/scheduler backend-0: 7/oEqA==
  stop: [backend-0, write-3]
  by: pause
  after: {writes: 156, failedWrites: 0, queries: 30, failedQueries: 4, missing: 0}
  routine: true
- step: after the pause of one of each target
  change:
    at: 2026-12-26T09:39:41Z
    failed:
      127.0.0.14:7946: unanswered
      127.0.0.15:7946: unanswered
    from: 127.0.0.16:7946
    nodes:
      backend-0-c667a08d: {state: suspect}
      backend-0-fa50fdff: {addr: '127.0.0.15:7946', state: left}
      write-3-4dff01c9: {state: suspect}
      write-3-e84e5083: {addr: '127.0.0.14:7946', state: left}
    processes:
      backend-0-c667a08d: null
      write-0-2375c0b0: {traffic: {calls: [{failed: 0, total: 0}], writes: {total: 0}}}
      write-1-a1b83a20: {traffic: {calls: [{failed: 0, total: 0}], writes: {failed: 0, total: 0}}}
      write-2-5d0f4983: {traffic: {calls: [{failed: 0, total: 1}], writes: {total: 1}}}
      write-3-4dff01c9: null
    rings:
      collectors/compactor:
        backend-0: {age: 18}
      collectors/distributor:
        write-3: {age: 19}
      collectors/index-gateway:
        backend-0: {age: 18}
      collectors/ring:
        write-3: {age: 19}
      collectors/scheduler:
        backend-0: {age: 18}
  now: {writes: 30, failedWrites: 0, queries: 5, failedQueries: 1, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T09:40:08Z
    failed: null
    from: 127.0.0.15:7946
    nodes:
      backend-0-c667a08d: {state: null}
      backend-0-fa50fdff: null
      write-3-4dff01c9: {state: null}
      write-3-e84e5083: null
    processes:
      backend-0-c667a08d: {host: 127.0.0.15, id: backend-0, node: '127.0.0.15:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.15:3100'}
      write-0-2375c0b0: {traffic: {calls: [{failed: 0, total: 3}], writes: {total: 1}}}
      write-1-a1b83a20: {traffic: {calls: [{failed: 0, total: 6}], writes: {total: 2}}}
      write-2-5d0f4983: {traffic: {calls: [{failed: 0, total: 6}], writes: {total: 2}}}
      write-3-4dff01c9: {host: 127.0.0.14, id: write-3, node: '127.0.0.14:7946', product: loki, roles: [write], url: 'http://127.0.0.14:3100'}
    rings:
      collectors/compactor:
        backend-0: {age: null}
      collectors/distributor:
        write-1: {registered: 1798277998}
        write-2: {registered: 1798277998}
        write-3: {age: null}
      collectors/index-gateway:
        backend-0: {age: null}
      collectors/ring:
        write-3: {age: null}
      collectors/scheduler:
        backend-0: {age: null}
  stop: [backend-0, backend-1, write-0]
  by: kill
  after: {writes: 120, failedWrites: 0, queries: 24, failedQueries: 0, missing: 0}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T09:40:28Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.15:7946: refused
      127.0.0.16:7946: refused
    from: 127.0.0.17:7946
    nodes:
      backend-1-b17d21c4: {state: suspect}
      write-0-2375c0b0: {state: suspect}
    processes:
      backend-0-c667a08d: null
      backend-1-b17d21c4: null
      write-0-2375c0b0: null
      write-1-a1b83a20: {traffic: {calls: [{failed: 0, total: 8}], writes: {total: 4}}}
      write-2-5d0f4983: {traffic: {calls: [{failed: 0, total: 3}], writes: {total: 1}}}
      write-3-4dff01c9: {traffic: {calls: [{failed: 0, total: 2}], writes: {failed: 0, total: 1}}}
    rings:
      collectors/compactor:
        backend-0: {age: 20}
        backend-1: {age: 18}
      collectors/distributor:
        write-0: {age: 19}
      collectors/index-gateway:
        backend-0: {age: 20}
        backend-1: {age: 18}
      collectors/ring:
        write-0: {age: 19}
      collectors/scheduler:
        backend-0: {age: 20}
        backend-1: {age: 18}
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill both elected schedulers
  change:
    at: 2026-12-26T09:40:45Z
    failed: null
    from: 127.0.0.15:7946
    nodes:
      backend-0-c667a08d: {state: suspect}
      backend-0-cfbab8d0: {addr: '127.0.0.15:7946'}
      backend-1-611e5fbe: {addr: '127.0.0.16:7946'}
      backend-1-b17d21c4: null
      write-0-2375c0b0: null
      write-0-76097d68: {addr: '127.0.0.11:7946'}
    processes:
      backend-0-c667a08d: {host: 127.0.0.15, id: backend-0, node: '127.0.0.15:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.15:3100'}
      backend-1-611e5fbe: {host: 127.0.0.16, id: backend-1, node: '127.0.0.16:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.16:3100'}
      write-0-76097d68: {host: 127.0.0.11, id: write-0, node: '127.0.0.11:7946', product: loki, roles: [write], url: 'http://127.0.0.11:3100'}
      write-1-a1b83a20: {traffic: {calls: [{failed: 0, total: 6}], writes: {total: 2}}}
      write-2-5d0f4983: {traffic: {calls: [{failed: 0, total: 0}], writes: {total: 0}}}
      write-3-4dff01c9: {traffic: {calls: [{failed: 0, total: 6}], writes: {total: 2}}}
    rings:
      collectors/compactor:
        backend-0: {age: null}
        backend-1: {age: null}
      collectors/distributor:
        write-0: {age: null}
      collectors/index-gateway:
        backend-0: {age: null}
        backend-1: {age: null}
      collectors/ring:
        write-0: {age: null}
      collectors/scheduler:
        backend-0: {age: null}
        backend-1: {age: null}
  stop: [backend-0, backend-1]
  by: kill
  after: {writes: 150, failedWrites: 0, queries: 25, failedQueries: 0, missing: 0}
- step: after the kill of both elected schedulers
  change:
    at: 2026-12-26T09:41:04Z
    failed:
      127.0.0.15:7946: refused
      127.0.0.16:7946: refused
    from: 127.0.0.17:7946
    nodes:
      backend-0-c667a08d: {state: dead}
      backend-0-cfbab8d0: {state: suspect}
      backend-1-611e5fbe: {state: suspect}
      backend-1-b17d21c4: {addr: '127.0.0.16:7946', state: dead}
      write-0-2375c0b0: {addr: '127.0.0.11:7946', state: dead}
    processes:
      backend-0-c667a08d: null
      backend-1-611e5fbe: null
      write-3-4dff01c9: {traffic: {calls: [{failed: 0, total: 3}], writes: {total: 1}}}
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
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
