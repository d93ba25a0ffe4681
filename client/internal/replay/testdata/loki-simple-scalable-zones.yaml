# Loki 3.7.6, simple scalable, three zones. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:51:16Z
    from: 127.0.0.17:7946
    nodes:
      backend-0-4a0fdee3: {addr: '127.0.0.17:7946'}
      backend-1-78e7a036: {addr: '127.0.0.18:7946'}
      backend-2-e2d5e890: {addr: '127.0.0.19:7946'}
      read-0-50de67f8: {addr: '127.0.0.20:7946'}
      write-zone-a-0-728bbc96: {addr: '127.0.0.11:7946'}
      write-zone-a-1-c58ea260: {addr: '127.0.0.12:7946'}
      write-zone-b-0-143625be: {addr: '127.0.0.13:7946'}
      write-zone-b-1-e453f9f5: {addr: '127.0.0.14:7946'}
      write-zone-c-0-819a23e0: {addr: '127.0.0.15:7946'}
      write-zone-c-1-38de9cb5: {addr: '127.0.0.16:7946'}
    processes:
      backend-0-4a0fdee3: {host: 127.0.0.17, id: backend-0, node: '127.0.0.17:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.17:3100'}
      backend-1-78e7a036: {host: 127.0.0.18, id: backend-1, node: '127.0.0.18:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.18:3100'}
      backend-2-e2d5e890: {host: 127.0.0.19, id: backend-2, node: '127.0.0.19:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.19:3100'}
      read-0-50de67f8: {host: 127.0.0.20, id: read-0, node: '127.0.0.20:7946', product: loki, roles: [read], settings: {target: read}, url: 'http://127.0.0.20:3100'}
      write-zone-a-0-728bbc96: {host: 127.0.0.11, id: write-zone-a-0, node: '127.0.0.11:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.11:3100'}
      write-zone-a-1-c58ea260: {host: 127.0.0.12, id: write-zone-a-1, node: '127.0.0.12:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.12:3100'}
      write-zone-b-0-143625be: {host: 127.0.0.13, id: write-zone-b-0, node: '127.0.0.13:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-b}, url: 'http://127.0.0.13:3100'}
      write-zone-b-1-e453f9f5: {host: 127.0.0.14, id: write-zone-b-1, node: '127.0.0.14:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-b}, url: 'http://127.0.0.14:3100'}
      write-zone-c-0-819a23e0: {host: 127.0.0.15, id: write-zone-c-0, node: '127.0.0.15:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-c}, url: 'http://127.0.0.15:3100'}
      write-zone-c-1-38de9cb5: {host: 127.0.0.16, id: write-zone-c-1, node: '127.0.0.16:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-c}, url: 'http://127.0.0.16:3100'}
    rings:
      collectors/compactor:
        backend-0: {addr: '127.0.0.17:9095', registered: 1798278659, state: ACTIVE}
        backend-1: {addr: '127.0.0.18:9095', registered: 1798278659, state: ACTIVE}
        backend-2: {addr: '127.0.0.19:9095', registered: 1798278659, state: ACTIVE}
      collectors/distributor:
        write-zone-a-0: {addr: '127.0.0.11:0', registered: 1798278659, state: ACTIVE}
        write-zone-a-1: {addr: '127.0.0.12:0', registered: 1798278659, state: ACTIVE}
        write-zone-b-0: {addr: '127.0.0.13:0', registered: 1798278659, state: ACTIVE}
        write-zone-b-1: {addr: '127.0.0.14:0', registered: 1798278659, state: ACTIVE}
        write-zone-c-0: {addr: '127.0.0.15:0', registered: 1798278659, state: ACTIVE}
        write-zone-c-1: {addr: '127.0.0.16:0', registered: 1798278659, state: ACTIVE}
      collectors/index-gateway:
        backend-0: {addr: '127.0.0.17:9095', registered: 1798278659, state: ACTIVE}
        backend-1: {addr: '127.0.0.18:9095', registered: 1798278659, state: ACTIVE}
        backend-2: {addr: '127.0.0.19:9095', registered: 1798278659, state: ACTIVE}
      collectors/ring:
        write-zone-a-0: {addr: '127.0.0.11:9095', registered: 1798278659, state: ACTIVE, zone: zone-a}
        write-zone-a-1: {addr: '127.0.0.12:9095', registered: 1798278659, state: ACTIVE, zone: zone-a}
        write-zone-b-0: {addr: '127.0.0.13:9095', registered: 1798278659, state: ACTIVE, zone: zone-b}
        write-zone-b-1: {addr: '127.0.0.14:9095', registered: 1798278659, state: ACTIVE, zone: zone-b}
        write-zone-c-0: {addr: '127.0.0.15:9095', registered: 1798278659, state: ACTIVE, zone: zone-c}
        write-zone-c-1: {addr: '127.0.0.16:9095', registered: 1798278659, state: ACTIVE, zone: zone-c}
      collectors/scheduler:
        backend-0: {addr: '127.0.0.17:9095', registered: 1798278659, state: ACTIVE}
        backend-1: {addr: '127.0.0.18:9095', registered: 1798278659, state: ACTIVE}
        backend-2: {addr: '127.0.0.19:9095', registered: 1798278659, state: ACTIVE}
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
      collectors/compactor backend-0: isto3A==
      collectors/compactor backend-1: +iAEEw==
      collectors/compactor backend-2: jxv3qw==
      collectors/distributor write-zone-a-0: /STupA==
      collectors/distributor write-zone-a-1: mrzuWA==
      collectors/distributor write-zone-b-0: M/IW1A==
      collectors/distributor write-zone-b-1: ijDX8A==
      collectors/distributor write-zone-c-0: QQOwOw==
      collectors/distributor write-zone-c-1: hxBnLQ==
      collectors/index-gateway backend-0: BrtspAimqf0Is9IqDNp7Mwz3cvkRkVjBFGarWBbea0MXJ+DnHtJQTCCGNZkh5HUdIoI5dCKnFkwivmanI6dckSUgnaomDZgKJlhgdCbZUbcrtrVeLLlKGy1qNIwt+s11LhRvNzHVvg8zc00HNmna9Da8+DY3Yes/OC/P6TlHTvA87/XTPZKruj26KVw+U6wAQRPnIUEoi5FExVFCRYGTwUlEi5FKGu4/SiH1A06XEfBSK9sUU/gWBlWAslJXu8aEWFIN2lrohK5bkc/nXt8HIF8og3lhffidYimhI2KgYhtipxWFZ74HumhhR0tpgAHvbD+y+W46xUZvNsEXcEFOf3FGU/Bxofgdcmqb5XKM60By7IcPdL+cO3hazIB66jWzewGQOXusoSl+YPhDfqhl+oHdqj6GQV76ho9iDoeC3paIK7xXiHm3cow9J+GP6Hvdkau5QJJhf3qUOxQ2leaqQZYziUKbEX4UnOdWrp3HP4Kj0taTpguJf6fCYb+oRsoNqQb29Kk13gSpvzb/rmgcla5/ll2v+Z8fsqls7bcYBqq3XJVqvUPFyr1rKvLBCt3YwVBzcMT7ax/IIAm6zKBRO9PCNFnUM6BF18zzwttjucfdfIph3aa6Gt71Gkrqof9M7X8f1/JXmOn0ZbpY9HIzJP4uQ4L+VMUK/2/YmP/ejXU=
      collectors/index-gateway backend-1: BLfEVQT7WA4G1tFCCMrW8glAbQAJ21zqCe8qxQqNPqEOqAraDu0VUhC4Go4RgXj/EhZ9bRI4gQkUaKHxFH5KOxTAp4cV874VHKntySMEb90jGY2YJsTUFimqO9gwEkbEMIPALDHp4uwz+tq3NCPbbDcliMs3dEt/PPt1sz7SFEg/NhhsQMr0AEI9bA1GwIYuR20HrEe3+8ZNQOJyUAXRrlTNy8VVRa7lW17USFyAO0VchbmVYEE9NGEv3/NhYqvNY3G3XWmUVLtqVllJa9a+xmxPiOZspSBdbXktU3NZRzV53E72evrsAnud9NJ8xx2RfTN/tX5TSZOE4HU0hZRip4YDWHiG2sjliTj3D44zcRWOc754jwNBgJSpAjWU5HnRlgkvqpYyyQOcYZ1ynbRJQZ9IixOmAHirpkKlgqkQbRqrRmE8q/rtgLI24j2zJTl5s5gV+7UFlRu1TmGquBAiJLyuv6a/44nHwp17bsPwYizEJ0NqxmmkHsaC8L3Jz3qrzF1nvs1irGHPvYxg0gK02tLmkQ7UnlAv1j5XNddMhPDbThLI3VMsq+AtPGXhN/zI4ingYuPN97fkNpQu5ivRPeY5apnm1kU56IWileqElmzqjoIy7393WvCJXYrzv7tm9SUDyfV5e6z1r6Kh9b/pcPbDnQH8ju/e/0wN7f+KKvY=
      collectors/index-gateway backend-2: AVQksAVkjU0IlpdXCyU8jAtRofYP3gcyEJjvxRLH8aoVWYzuGpVB7R0s8yohYiyjIyGGDiUZg14vJZU5Mc4YgDMCd84zGlh0NMXqJDfwlX05GPV+OkvseTpiTHg74TbEPIQLwD4eCpVCBTZaQqeoykNSEatDW7yPRb1g5kdC3GFKTFDITH2Z00yJp1pMvWWBTe+fIFGOfXpT1AcuV19mnFeaz+pX/Zx/Wx6qSFuoLLdg4OOuZlwrcW8KNXNxrTR+c8XiF3eNjPV54+ltelb8zX48QAp+j2K+fq0za3/9S7qBxDHsgzH3k4OPeCaD9+7FhVhbD4lb5+iJjwovjNzcVY07LGiN/i4ajq2YJY/1dZWQrydbmRyHMplb6qeayN9fm1FZhJt/vtOd20uQngs2MKQhd5ikeu2dpyX9FKhBoHiqJmhsrgHcgq4rAsKu0Pfgry1fBrRIx3e0yCwytVQK8bX1vXi2EPmNt3ul4bg3A4G5a2mAudgP+rn6pUa6Bf3Ou2I0cr8t/WXDpmtaxYGkIMaAGlvGvTWgzSK0Ec61fq3Ozhv80TmN3NG1eJfUXI5H2/pejdxXBw3dbTxM3X2G0OC1GIzguWEC4Qx6vOWNGJjoTDCt6+ZnEO7MSTvzIU6t84PrjPPV6s30xL4B9d0HaPZ4Okf6R4n6++lA3v4/ayE=
      collectors/ring write-zone-a-0: AGTOrAEgzswBiyiKAZeWRwele2gIq41YCuUlTw7lFFcPXEMNEa7tTRG3wZAWBAdDF+GrTBf0+GgayKNdGz1iuhv/9Y0cnCICIjgIbiOooDYjvR3VK66KdS5kXa0xsrfKMy5NsjQVJ1U0bhFLNbwvgTkNEPw+EyqfP1RTMkAmaFpC0IYoRBfe+EXARuJGliGCSM3+iUrHw4lM9bQhU1v2eFPGt5xWq/gEWEf9ylqWeYRcA65/YYVk7GJRUAhkWyfSZW5/EWWYMaJn8jDharMX5Gx77Fxzle3TdBq9GnUJJ8V4byp3eZOBTHm/uGt6OPOtf2XWf4Ar8fiARpPJgE5bi4UdvD6FIFDLheTKvIa0lpSK4xV5jk1x+I+xPcKQlNXvkTCyNpI2WRKXsMDTnDBOA5y84Nyf5lnro3Q2gqeztt6o6K9KqxR0cK0BPdqvrbXfsP+bzrEc9lOzjXtptY0Vsrdj3Xy30pGWuJ/FMrnMYLi6AiyUw29XDMPKetrGtVCxxw2zh8csmtfMQ+uQzLDyI80SrJnRDC6A0YPRqdUyZCfXSsLE18vaANf3Jxjabv0S2r1k+ttKmETbizrr2917Hd1Ynofet3C24PWjIORKxC3nfl7o63rhEu+vssLxW4WQ9YxgvPY7msT2Zjp4+IrxcPmiIYX6SNSD/wn9q/9vM8M=
      collectors/ring write-zone-a-1: AZTu1AVnXzcGSRV3Cmsv5Qs4SCQLpoEFDHoAYBRxpnYXKrtuF15tDBtqDTgb5sWNJVSrHCay/c0rjCbpLjVR1C5DmDsu9ABwMI5WujIW1zAyyiWsMyd2sDSYmdU63hefPLEkvj0juFBAIFL+QEAxBEBdDEJDVJiUSqxi700/zhROdAkAT/vlIFQq5JxV/OiZVvDRNFhg7D9YZqgGWZjJXVrQ8TZeB2jHXwP/CWgXyUVpNme7al5HOGxrzsRud1KYb3vU4HYZfc13Eq6keFgJh3hezgx5F0Ple0ZftXyKDTF+Fmf6fnV3QX9/392Av8VlgqvCOoVp9ZqGH1duhyGnHofjB3qJTckui9v0ko5IgBORncY9k+KFg5QhReWVw7AJmL4NUZrWZxia+Lq0nT/8BKDCU6+iTa3Qp/WbrKkCvb2udgeRsOiFObJE7qu1BSrGtXHsNLdabGe6pNJ1u52oor7mv9jApIQxwLvE8sRWg4zFdjbhxje8qsbBTBjHdpbCybWUZcyNy0DMxzzUz4XHYNEflxbTkivN1iW41tkry4Ha9jrG26KzYdzFFWfgfSV44mZBkOQ4n3PncdSO6CgiReiBGUjs+M5H70htce+Vp8nxR9M48WJu8vK7oSrz4N6Q9F128vVfG4P1+bua9hSodPaGdK73m44A+vT5h/sc8tQ=
      collectors/ring write-zone-b-0: AJwu1wGVZw8B6sR6AseoyQQGLs4O3KYkEiz8QBKdAA8UY7SKFPWY3hZZugkY5OSbG99ZxhyDU/4ePaEHH0MiZR/RiiAipE+vKey/+iozrF4qVkL6Ku0Trishs/QsBjcTLd337C84kfcvsMbXMDN/qjEPRdQykiAhM7VDmTaaZXY3YMjkOASW8Titip46VYHxOuW6Pzxc+DxC+9W8Q+GJhUQA7jNFss6qSMtw2U3b8vxOft3cUSvHaVJ3kaVS/ODSVKXzBlnjLwNbRTizXQ1kBl+gpxZkfqofZSpHvWi1ZShpKdetbbkkM25vfR9u1+JzbyOB1HAyEZt11edffL+ARX0kYjaCB5F+h3hMKIfb8sWJFSxsiuZFko0WRx+ORnhFjnh3UJUbX5SXZ8M7mKTQVZi4LUGZufjnmevLwJqWc7ebBld/m+ojeKBL9vajR3Wnp8pTVagxjZepfXsKqYoMi6nmRH6rYJQPrhIqS64mtIyuhgvpsWAs8rG/iSax0jGauKIKvrluZAu57d0BvNFndcM/IiLDjWhbxxrxJsdfmirJHNStzoQZKs6M1PbQ7rnj1KAhKNWzj4bWn6m82jcgG94Xnw3gqqdN4bjS5uSdFX/qx20K8HxoPvIeVqTzYZdW86ceNfSITZH01B2+9dCkTfg3H9v9PSfP/r2Qtv/Xan4=
      collectors/ring write-zone-b-1: ADGKhgMxCT0Ec/qRBdP40wdbvSUIWOSZCWpUSAuEq4AOzuGtDyMhrA9HMYURcZ5cEjKDSxME/vwTNiorGrQU9x4un2UfJ42BIA2SgCBJ9DMlMQ1MJrTdPSdNIRkpQTegKUgNiStskZMv1hjIMJv04TMjVAE3uA0yOMR+Kjl7S2Q7RXOfPONjIEC1Mo9CC8qlQoqj10Tg1eVK0n2ZTepDqE/CQARSu619Xuak1mArToNiHB4QY5kWCWgW0C9oX748aL+Ch2of8iRuuPN0b/Qu53UubL51Yri3dZSYpnj43CZ6SfpifUeDRn7XPpl+7ItXf/x9TIOFCcKJp5+oibiDeYojslmLalwKi8wbGIwH4hKOHQ6Xji7Iv5KZTnWUzV/Km4tXyp38YQmg8nd7olih4aRFRjylLyjgpyPNZqqINLyt6hYErrLy1rC/5omzey3UtmlXQbpNHJi+DYdIv3NbK8HmiZzHAzyAx1P7Z8flgE3Nnggdz14ejc+vJHPTvPMr1c5VuteR2InZskzl2enxTduS+qPfLTnN3+dSuOJf9DPiiNWf44Bo0OSve77kuUdi5ZxeRubEJrznUhRt6HaWX+i4RRfq3bU37GFbieziz+HulK3M8TT04PkVDXn6bqRp+2BYdvz+Ezj9P+ie/UKiJP53Nwz+0HRq/xJsk//UZY8=
      collectors/ring write-zone-c-0: AmkSdwM43yYFK9xQCXx/yQqjutsL+OO6DMcl/Q1LXMwNXlyxD7heORCkC5YRM8LxEpdwXhLWXKMTGjgvFB8gTxjH+DMaqRS3G1AKOCJXrRYiqjTUI+id2yXyC8Qmmi+vLbbeUjjOsrZCQL5JQo/pWEOxMYJFGkHSSCIWs0pWGyNMS7vAUfV/01MmZdtUjHFuVotAzlb5+MhcrjZLYJ7HxmDfbrRhOoKyaJYB921p0xNvZz+fcKN233Dd7fhzkg5OdPIuCXeiVwJ5jWq3e9RYTHzoO3F/ZtRhgUFn+4RRnXqFeajxhY52nYippSSOUW1dj71PU5DxkBCUGGcElPKFrJezjrCYHEWJmiZ3MZsMKQCdsfzcn3sorKB48iehhsmSoaKOj6RPx92nPlmIqLRtR7AscKGz+oOstip1XLbw/eW3NdyouaAQMbshnP27ct00vIsaCr9XfU7DkMyaxvbucsgpDFbI6GOeyQdoCslXO+LLwxVtzNOpTs3iBrLPGnSP04lNwNbRT/jX9apX2KyWldmenB/cpGno3TcE195JVMHeTX8A30GNRN9vsFHg3d4v4jcZZ+VhR2Dlb8vg6UDS2esxBsbsjzli8AI3J/AXRCPxH83V8SYJ4PGFiafxxqat8mp1OPQj4QL4S5Ay+tBC9/zaYJv9hTee/oqmD/7oAPo=
      collectors/ring write-zone-c-1: AnlJrAWFQo4HBUqKCKrkWg0StH4QP0yXEeAk5xRej8UWZYYGHIo8OyBF100gWrJQIQL0ySSOVmwl80+yKc+LKSpOtbor3AqfLKHX+jJfPv808yNiOp1vFj1Ykzo+S+xOQVEJz0PQq4hD98EvRuAo2EdbKelIgY+/STg7i0r+X1VLEN7FS8VRRkymxfJRbgjDU99MFFRbGwdYEFNPWfKsn1pxeKlavllzW9NYyVw/y3ZdpC5kYGo/u2CZZkhj/Jm+aFIaGGiPKR1olZ+pbFk6DGzMULBv/USZcWzNnHF6EXp0ev9XdiIPfnbD+d53GNsOeRvbxH1/YLh+EdxygWdleIGHCnmCtXDUhHcyUYUEM22GYMDQhte1U4hB5H2OseCylFjBRpaHvJKW0cWllyL/VJym0quc/bf9oJ9JlKDU3+WhDDHToRHtcKG1UCWnJNW+qk/04at7N/GuJdNHr9HHR7AyedayB8pftVANurntdqW75iWBvfPMJ77/1m/BZKlDwcyju8IW5HDE0Uo0xPQhhcbjhdnKscyyzW1g/s87/kjRGhoI1mmdx9d3T5baJ3dq20gOHNyHyrnda9u83jboPt8W1W7fqtDM4HQ+TuZtzMLmq7bx5wjcVecJhd3su0pV7hj0Ce5xcHDw8JBt8U7bGfOS7aP16k7S95JDr/+M8zs=
      collectors/scheduler backend-0: G3YXkw==
      collectors/scheduler backend-1: Ch6jyQ==
      collectors/scheduler backend-2: 6DKEAw==
  now: {writes: 24, failedWrites: 0, queries: 4, failedQueries: 0, missing: 0}
  healthy: true
- step: restart a zone and one of each other target
  change:
    at: 2026-12-26T09:51:20Z
  stop: [backend-0, write-zone-a-0, write-zone-a-1]
  by: restart
  after: {writes: 84, failedWrites: 0, queries: 18, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of a zone and one of each other target
  change:
    at: 2026-12-26T09:51:31Z
    from: 127.0.0.18:7946
    nodes:
      backend-0-4a0fdee3: {state: left}
      write-zone-a-0-728bbc96: {state: left}
      write-zone-a-1-c58ea260: {state: left}
    processes:
      backend-0-4a0fdee3: null
      write-zone-a-0-728bbc96: null
      write-zone-a-1-c58ea260: null
    rings:
      collectors/compactor:
        backend-0: {age: 10, state: LEFT}
      collectors/distributor:
        write-zone-a-0: {age: 10, state: LEFT}
        write-zone-a-1: {age: 10, state: LEFT}
      collectors/index-gateway:
        backend-0: {age: 10, state: LEFT}
      collectors/ring:
        write-zone-a-0: {age: 10, state: LEFT}
        write-zone-a-1: {age: 10, state: LEFT}
      collectors/scheduler:
        backend-0: {age: 10, state: LEFT}
    tokens:
      collectors/compactor backend-0: null
      collectors/distributor write-zone-a-0: null
      collectors/distributor write-zone-a-1: null
      collectors/index-gateway backend-0: null
      collectors/ring write-zone-a-0: null
      collectors/ring write-zone-a-1: null
      collectors/scheduler backend-0: null
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: pause a zone and one of each other target
  change:
    at: 2026-12-26T09:51:43Z
    from: 127.0.0.17:7946
    nodes:
      backend-0-4a0fdee3: null
      backend-0-6dfd3991: {addr: '127.0.0.17:7946'}
      write-zone-a-0-93c41800: {addr: '127.0.0.11:7946'}
      write-zone-a-0-728bbc96: null
      write-zone-a-1-c58ea260: null
      write-zone-a-1-d1c5712f: {addr: '127.0.0.12:7946'}
    processes:
      backend-0-6dfd3991: {host: 127.0.0.17, id: backend-0, node: '127.0.0.17:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.17:3100'}
      write-zone-a-0-93c41800: {host: 127.0.0.11, id: write-zone-a-0, node: '127.0.0.11:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.11:3100'}
      write-zone-a-1-d1c5712f: {host: 127.0.0.12, id: write-zone-a-1, node: '127.0.0.12:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.12:3100'}
    rings:
      collectors/compactor:
        backend-0: {age: null, registered: 1798278696, state: ACTIVE}
      collectors/distributor:
        write-zone-a-0: {age: null, registered: 1798278696, state: ACTIVE}
        write-zone-a-1: {age: null, registered: 1798278695, state: ACTIVE}
      collectors/index-gateway:
        backend-0: {age: null, registered: 1798278696, state: ACTIVE}
      collectors/ring:
        write-zone-a-0: {age: null, registered: 1798278696, state: ACTIVE}
        write-zone-a-1: {age: null, registered: 1798278695, state: ACTIVE}
      collectors/scheduler:
        backend-0: {age: null, registered: 1798278696, state: ACTIVE}
    tokens:
      collectors/compactor backend-0: IfSl9Q==
      collectors/distributor write-zone-a-0: QEmiMg==
      collectors/distributor write-zone-a-1: WYdd4Q==
      collectors/index-gateway backend-0: AVdzQwIr0EsE7E3WC2gIKgu7wwYNPf2bDkau3g6HhVAPcVYhECFDbxJcKXQSYRiPE3Bo4hejYMUYMHaZGLgW9Bl68ogc7nddHVBkoyAyeZ8hfXNZIrmwnyQEghUo43RQKyCy1CuNqikrwaO5K+ZS0i5FDSsyFcrOM9Y4hTPWQBM0/vcvNkE2AzdRmKQ4t0P6ObJNmz6qWLM/jjwrSKnwzE03KJBOG2klT8/eT1CMUZRVnhHNV20FxlehgCdYm+j1WhJpl17TO49fC+25Y/dKZmRymoVk/ScVZdyaSWnrz3ds3JgVbOsC5G7CIEtvZ8w2cd5EQHPFb25z7mmDd/2C0XkgPqx7TCUTf03iaYBYvKaA604LhyWs2oncE3OK8SBpjDatyo1rqFKP+oTWkrEHp5NsxqiUGQOFliJ6X5gKChGc14SxoNJyLKIjCBCkKCH/pPVWi6UNNSus4ng1sWIw/7Rvyd22mkeKt5OpM7fk/am5ZUnyuX7tQrmijwq5/JScu8UmscE+XX3BtyxlwflDN8KCOlPEGTSFxGIA+cm10u7Kh436zDDhdM7ZlkbPOYLb0N91+9HkKwjSPq0W1ibIM9gEXUba4cNB3DHjIt6/WQbfMiFd4dq0peeZQMXtIjNn8DZOyfQhW2z5q0ST+mbkEfwGmDf832g8/lnXm/6aW/U=
      collectors/ring write-zone-a-0: AoBc2wVZDFIJv5ilCtdFUQt74SUM8M+xEau+vRIvXzMT2iPhFiUUgBZmCvwXjUaKH6kBjyC6yMslrul6JvqEOinrsCkqbdENLAVn3ywfrG4tE/0SMmHqDTVr1rI1j1yyNeENazYwl782PWjVN6uGHzlgsJA7ef/jP2Gd0D979cs/jLmzQRZ530NTMIVEUuZKROMLiUZybThJQn2XSeRVKkrOV7BNEcAWTrNj7U7nlK1RrOt4Ul2inFJ5MGJS+MF3U+6SPFd6z1tZrA4PXdKGq17lg6Nfa/tuYOqCBGERHRlk1LhAZp2HVmam/UVnBkNkaqfCzWv6xC5t7Z97b/cXxXEEvk9zAXNVdAvnGXcRw4F8M2q8fymvQH979hOCDY71g5aKToVIdLqGPA/fhzTePYyqSfmPHj6Rj5Nhp5A/MfGTcIXMlUx4c51Yb4egota2ocCLQKNkxMyk5lqMpeOUBqXodHqnrtzxqcJ+7q9ZFsyvg10ZtV89pLXvshO9uzAEwRakCcKe0sbGFdE1x4+dD8pp/jDLeqJNy5Jxt8yc9RfNnwhz0j75M9Qfa2rYUXP72yanedtk85vdbE6g3jr2Pd6KzHbemvo23+UBhuIE15bjgRgX5GJfq+bNzOLozsTS63fb6u9RISzyCVpf9Re8ZPgw0YD5prS//eR7Ov/2RGI=
      collectors/ring write-zone-a-1: ADY/HAHBtFICuLYPA5ELdAPsygwHu2S+CIgC+gseOD4Lsv6ED7P+1RKTXPcTgtsPFm1qfReG4/AaacFZG3kDwR4aA70eGt8mHrNBcB/Dp0wf0Lp7IfkX1CKy/2Ei1jg/I6S9rSVVdS0rFju2LP9SEy90ViEvrKG0MPU1GDMFm9M4UNL/PTt/Cj5Bs1Y/1cNLQYAbnkRE4dxFgvozSDLbFUkN8vlRtLK1UtWd01NRSxBWHniaVnRZvlhzuoldfoF7ZcaRLWhPDFRoZK+xauRSTGwZpG1tCTSIbSupI29QrdVv4s1gccmfonJaq8Fy1/j1eRMygnovoER6OkU1e88fiHzwMWJ/iTMmisyyNYrj2ZyMmgOPjNtETY66aWCQc4t3kfnUd5P8X5SU2Ua4lrz/J5cBKOyY8RJ9mpi+X53mhmueNW/+nxewQ6IcfQej/QVNp8D/Oqf2e3OrfLzSrVM8Ea+4/gavzUDvtIJ/BLWOqNe37F+1uAn2Vr5i7I2+e2M5v2sqFsDDm1HBfOkbxOmSZ8UGhkfJt1bryd3x+cw5qATUe18z1Ldjltc8xEPczm+83w2lZ+Bu7Knhlj5I4nunWOPbxHXnXj6t7KzoEu0D89Xua1bQ8XF89vI8B5Lzpw6R9C3DyfT4ijr1EsrI9RaMt/hFnP747FyB+b2O6vvXMvg=
      collectors/scheduler backend-0: i5SEHA==
  stop: [backend-0, write-zone-a-0, write-zone-a-1]
  by: pause
  after: {writes: 156, failedWrites: 0, queries: 30, failedQueries: 5, missing: 0}
  routine: true
- step: after the pause of a zone and one of each other target
  change:
    at: 2026-12-26T09:52:02Z
    failed:
      127.0.0.11:7946: unanswered
      127.0.0.12:7946: unanswered
      127.0.0.17:7946: unanswered
    from: 127.0.0.18:7946
    nodes:
      backend-0-4a0fdee3: {addr: '127.0.0.17:7946', state: left}
      backend-0-6dfd3991: {state: suspect}
      write-zone-a-0-93c41800: {state: suspect}
      write-zone-a-0-728bbc96: {addr: '127.0.0.11:7946', state: left}
      write-zone-a-1-c58ea260: {addr: '127.0.0.12:7946', state: left}
    processes:
      backend-0-6dfd3991: null
      write-zone-a-0-93c41800: null
      write-zone-a-1-d1c5712f: null
      write-zone-b-0-143625be: {traffic: {calls: [{failed: 0, total: 4}], writes: {failed: 0, total: 2}}}
      write-zone-b-1-e453f9f5: {traffic: {calls: [{failed: 0, total: 2}], writes: {failed: 0, total: 1}}}
      write-zone-c-0-819a23e0: {traffic: {calls: [{failed: 0, total: 4}], writes: {failed: 0, total: 2}}}
      write-zone-c-1-38de9cb5: {traffic: {calls: [{failed: 0, total: 2}], writes: {failed: 0, total: 1}}}
    rings:
      collectors/compactor:
        backend-0: {age: 20}
      collectors/distributor:
        write-zone-a-0: {age: 20}
        write-zone-a-1: {age: 18}
      collectors/index-gateway:
        backend-0: {age: 20}
      collectors/ring:
        write-zone-a-0: {age: 20}
        write-zone-a-1: {age: 18}
      collectors/scheduler:
        backend-0: {age: 20}
  now: {writes: 24, failedWrites: 0, queries: 4, failedQueries: 0, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T09:52:27Z
    failed: null
    from: 127.0.0.17:7946
    nodes:
      backend-0-4a0fdee3: null
      backend-0-6dfd3991: {state: null}
      write-zone-a-0-93c41800: {state: null}
      write-zone-a-0-728bbc96: null
      write-zone-a-1-c58ea260: null
    processes:
      backend-0-6dfd3991: {host: 127.0.0.17, id: backend-0, node: '127.0.0.17:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.17:3100'}
      write-zone-a-0-93c41800: {host: 127.0.0.11, id: write-zone-a-0, node: '127.0.0.11:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.11:3100'}
      write-zone-a-1-d1c5712f: {host: 127.0.0.12, id: write-zone-a-1, node: '127.0.0.12:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.12:3100'}
      write-zone-b-0-143625be: {traffic: {calls: [{failed: 0, total: 0}], writes: {total: 0}}}
      write-zone-b-1-e453f9f5: {traffic: {calls: [{failed: 0, total: 0}], writes: {total: 0}}}
      write-zone-c-0-819a23e0: {traffic: null}
      write-zone-c-1-38de9cb5: {traffic: null}
    rings:
      collectors/compactor:
        backend-0: {age: null}
      collectors/distributor:
        write-zone-a-0: {age: null, registered: 1798278738}
        write-zone-a-1: {age: null, registered: 1798278738}
        write-zone-b-0: {registered: 1798278740}
        write-zone-b-1: {registered: 1798278740}
        write-zone-c-0: {registered: 1798278740}
        write-zone-c-1: {registered: 1798278740}
      collectors/index-gateway:
        backend-0: {age: null}
      collectors/ring:
        write-zone-a-0: {age: null}
        write-zone-a-1: {age: null}
      collectors/scheduler:
        backend-0: {age: null}
  stop: [backend-0, backend-2, write-zone-a-0, write-zone-a-1]
  by: kill
  after: {writes: 126, failedWrites: 0, queries: 25, failedQueries: 0, missing: 0}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T09:52:47Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.12:7946: refused
      127.0.0.17:7946: refused
      127.0.0.19:7946: refused
    from: 127.0.0.18:7946
    nodes:
      backend-2-e2d5e890: {state: suspect}
      write-zone-a-1-d1c5712f: {state: suspect}
    processes:
      backend-0-6dfd3991: null
      backend-2-e2d5e890: null
      write-zone-a-0-93c41800: null
      write-zone-a-1-d1c5712f: null
      write-zone-b-1-e453f9f5: {traffic: {calls: [{failed: 0, total: 2}], writes: {total: 1}}}
      write-zone-c-0-819a23e0: {traffic: {calls: [{failed: 0, total: 10}], writes: {failed: 0, total: 5}}}
      write-zone-c-1-38de9cb5: {traffic: {calls: [{failed: 0, total: 0}], writes: {failed: 0, total: 0}}}
    rings:
      collectors/compactor:
        backend-0: {age: 20}
        backend-2: {age: 18}
      collectors/distributor:
        write-zone-a-0: {age: 20}
        write-zone-a-1: {age: 21}
      collectors/index-gateway:
        backend-0: {age: 20}
        backend-2: {age: 18}
      collectors/ring:
        write-zone-a-0: {age: 20}
        write-zone-a-1: {age: 21}
      collectors/scheduler:
        backend-0: {age: 20}
        backend-2: {age: 18}
  now: {writes: 12, failedWrites: 0, queries: 2, failedQueries: 0, missing: 0}
- step: kill two writes
  change:
    at: 2026-12-26T09:53:02Z
    failed: null
    from: 127.0.0.17:7946
    nodes:
      backend-0-6dfd3991: null
      backend-0-a4b9ba5e: {addr: '127.0.0.17:7946'}
      backend-2-d47ffa97: {addr: '127.0.0.19:7946'}
      backend-2-e2d5e890: null
      write-zone-a-0-93c41800: {state: suspect}
      write-zone-a-0-357d621b: {addr: '127.0.0.11:7946'}
      write-zone-a-1-d1c5712f: null
      write-zone-a-1-fdefc947: {addr: '127.0.0.12:7946'}
    processes:
      backend-0-a4b9ba5e: {host: 127.0.0.17, id: backend-0, node: '127.0.0.17:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.17:3100'}
      backend-2-d47ffa97: {host: 127.0.0.19, id: backend-2, node: '127.0.0.19:7946', product: loki, roles: [backend], settings: {index_gateway.mode: ring, target: backend}, url: 'http://127.0.0.19:3100'}
      write-zone-a-0-357d621b: {host: 127.0.0.11, id: write-zone-a-0, node: '127.0.0.11:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.11:3100'}
      write-zone-a-1-fdefc947: {host: 127.0.0.12, id: write-zone-a-1, node: '127.0.0.12:7946', product: loki, roles: [write], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.12:3100'}
      write-zone-b-0-143625be: {traffic: {calls: [{failed: 0, total: 3}], writes: {total: 1}}}
      write-zone-b-1-e453f9f5: {traffic: {calls: [{failed: 0, total: 0}], writes: {total: 0}}}
      write-zone-c-0-819a23e0: {traffic: null}
      write-zone-c-1-38de9cb5: {traffic: null}
    rings:
      collectors/compactor:
        backend-0: {age: null}
        backend-2: {age: null}
      collectors/distributor:
        write-zone-a-0: {age: null}
        write-zone-a-1: {age: null}
      collectors/index-gateway:
        backend-0: {age: null}
        backend-2: {age: null}
      collectors/ring:
        write-zone-a-0: {age: null}
        write-zone-a-1: {age: null}
      collectors/scheduler:
        backend-0: {age: null}
        backend-2: {age: null}
  stop: [write-zone-a-0, write-zone-b-0]
  by: kill
  after: {writes: 114, failedWrites: 33, queries: 14, failedQueries: 14, missing: 0}
- step: after the kill of two writes
  change:
    at: 2026-12-26T09:53:22Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.13:7946: refused
    nodes:
      write-zone-a-0-93c41800: {state: dead}
      write-zone-a-0-357d621b: {state: suspect}
    processes:
      write-zone-a-0-357d621b: null
      write-zone-a-1-fdefc947: {traffic: {calls: [{failed: 0, total: 2}], writes: {failed: 0, total: 1}}}
      write-zone-b-0-143625be: null
      write-zone-b-1-e453f9f5: {traffic: {calls: [{failed: 0, total: 6}], writes: {error: status_code 500, failed: 1, total: 4}}}
      write-zone-c-0-819a23e0: {traffic: {calls: [{failed: 0, total: 0}], writes: {error: status_code 500, failed: 1, total: 1}}}
      write-zone-c-1-38de9cb5: {traffic: {calls: [{failed: 0, total: 0}], writes: {failed: 0, total: 0}}}
    rings:
      collectors/distributor:
        write-zone-a-0: {age: 18}
        write-zone-b-0: {age: 20}
      collectors/ring:
        write-zone-a-0: {age: 18}
        write-zone-b-0: {age: 20}
  now: {writes: 18, failedWrites: 6, queries: 3, failedQueries: 3, missing: 0}
