# Cortex 1.21.1, one process per component. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:39:03Z
    from: 127.0.0.22:7946
    nodes:
      alertmanager-0-27ce988b: {addr: '127.0.0.22:7946'}
      alertmanager-1-08f0a544: {addr: '127.0.0.23:7946'}
      compactor-0-cf920e9b: {addr: '127.0.0.20:7946'}
      compactor-1-19a163f0: {addr: '127.0.0.21:7946'}
      distributor-0-432249dc: {addr: '127.0.0.15:7946'}
      distributor-1-6b6cbf4b: {addr: '127.0.0.16:7946'}
      ingester-0-dfe3a697: {addr: '127.0.0.11:7946'}
      ingester-1-63cdd9e3: {addr: '127.0.0.12:7946'}
      ingester-2-6b6c2a54: {addr: '127.0.0.13:7946'}
      ingester-3-79e31fca: {addr: '127.0.0.14:7946'}
      parquet-converter-0-3d270820: {addr: '127.0.0.26:7946'}
      querier-0-16695689: {addr: '127.0.0.27:7946'}
      ruler-0-42fa7345: {addr: '127.0.0.24:7946'}
      ruler-1-449e09dd: {addr: '127.0.0.25:7946'}
      store-gateway-0-502e159a: {addr: '127.0.0.17:7946'}
      store-gateway-1-2113b2d5: {addr: '127.0.0.18:7946'}
      store-gateway-2-3267f1b7: {addr: '127.0.0.19:7946'}
    processes:
      alertmanager-0-27ce988b: {host: 127.0.0.22, id: alertmanager-0, node: '127.0.0.22:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.22:8080'}
      alertmanager-1-08f0a544: {host: 127.0.0.23, id: alertmanager-1, node: '127.0.0.23:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.23:8080'}
      compactor-0-cf920e9b: {host: 127.0.0.20, id: compactor-0, node: '127.0.0.20:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.20:8080'}
      compactor-1-19a163f0: {host: 127.0.0.21, id: compactor-1, node: '127.0.0.21:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.21:8080'}
      distributor-0-432249dc: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: cortex, roles: [distributor], settings: {target: distributor}, traffic: {calls: [{failed: 0, instance: ingester-0, total: 2}, {failed: 0, instance: ingester-1, total: 1}, {failed: 0, instance: ingester-2, total: 2}, {failed: 0, instance: ingester-3, total: 1}], writes: {failed: 0, total: 2}}, url: 'http://127.0.0.15:8080'}
      distributor-1-6b6cbf4b: {host: 127.0.0.16, id: distributor-1, node: '127.0.0.16:7946', product: cortex, roles: [distributor], settings: {target: distributor}, traffic: {calls: [{failed: 0, instance: ingester-0, total: 3}, {failed: 0, instance: ingester-1, total: 3}, {failed: 0, instance: ingester-2, total: 3}, {failed: 0, instance: ingester-3, total: 3}], writes: {failed: 0, total: 4}}, url: 'http://127.0.0.16:8080'}
      ingester-0-dfe3a697: {host: 127.0.0.11, id: ingester-0, node: '127.0.0.11:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.11:8080'}
      ingester-1-63cdd9e3: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.12:8080'}
      ingester-2-6b6c2a54: {host: 127.0.0.13, id: ingester-2, node: '127.0.0.13:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.13:8080'}
      ingester-3-79e31fca: {host: 127.0.0.14, id: ingester-3, node: '127.0.0.14:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.14:8080'}
      parquet-converter-0-3d270820: {host: 127.0.0.26, id: parquet-converter-0, node: '127.0.0.26:7946', product: cortex, roles: [parquet-converter], settings: {target: parquet-converter}, url: 'http://127.0.0.26:8080'}
      querier-0-16695689: {host: 127.0.0.27, id: querier-0, node: '127.0.0.27:7946', product: cortex, roles: [querier], settings: {target: querier}, url: 'http://127.0.0.27:8080'}
      ruler-0-42fa7345: {host: 127.0.0.24, id: ruler-0, node: '127.0.0.24:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.24:8080'}
      ruler-1-449e09dd: {host: 127.0.0.25, id: ruler-1, node: '127.0.0.25:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.25:8080'}
      store-gateway-0-502e159a: {host: 127.0.0.17, id: store-gateway-0, node: '127.0.0.17:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.17:8080'}
      store-gateway-1-2113b2d5: {host: 127.0.0.18, id: store-gateway-1, node: '127.0.0.18:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.18:8080'}
      store-gateway-2-3267f1b7: {host: 127.0.0.19, id: store-gateway-2, node: '127.0.0.19:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.19:8080'}
    rings:
      alertmanagers/alertmanager:
        alertmanager-0: {addr: '127.0.0.22:9095', registered: 1798277916, state: ACTIVE}
        alertmanager-1: {addr: '127.0.0.23:9095', registered: 1798277916, state: ACTIVE}
      collectors/compactor:
        compactor-0: {addr: '127.0.0.20:9095', registered: 1798277916, state: ACTIVE}
        compactor-1: {addr: '127.0.0.21:9095', registered: 1798277916, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.15:9095', registered: 1798277916, state: ACTIVE}
        distributor-1: {addr: '127.0.0.16:9095', registered: 1798277916, state: ACTIVE}
      collectors/parquet-converter:
        parquet-converter-0: {addr: '127.0.0.26:9095', registered: 1798277916, state: ACTIVE}
      collectors/ring:
        ingester-0: {addr: '127.0.0.11:9095', registered: 1798277916, state: ACTIVE}
        ingester-1: {addr: '127.0.0.12:9095', registered: 1798277916, state: ACTIVE}
        ingester-2: {addr: '127.0.0.13:9095', registered: 1798277916, state: ACTIVE}
        ingester-3: {addr: '127.0.0.14:9095', registered: 1798277916, state: ACTIVE}
      collectors/store-gateway:
        store-gateway-0: {addr: '127.0.0.17:9095', registered: 1798277916, state: ACTIVE}
        store-gateway-1: {addr: '127.0.0.18:9095', registered: 1798277916, state: ACTIVE}
        store-gateway-2: {addr: '127.0.0.19:9095', registered: 1798277916, state: ACTIVE}
      rulers/ring:
        ruler-0: {addr: '127.0.0.24:9095', registered: 1798277916, state: ACTIVE}
        ruler-1: {addr: '127.0.0.25:9095', registered: 1798277916, state: ACTIVE}
    settings:
      alertmanager.sharding_ring.heartbeat_timeout: 16s
      alertmanager.sharding_ring.instance_addr: $host
      alertmanager.sharding_ring.instance_availability_zone: ""
      alertmanager.sharding_ring.instance_id: $id
      alertmanager.sharding_ring.instance_port: 0
      alertmanager.sharding_ring.kvstore.consul.host: localhost:8500
      alertmanager.sharding_ring.kvstore.etcd.endpoints: []
      alertmanager.sharding_ring.kvstore.multi.primary: ""
      alertmanager.sharding_ring.kvstore.prefix: alertmanagers/
      alertmanager.sharding_ring.kvstore.store: memberlist
      alertmanager.sharding_ring.replication_factor: 3
      alertmanager.sharding_ring.zone_awareness_enabled: false
      blocks_storage.bucket_store.sync_interval: 5s
      compactor.cleanup_interval: 10s
      compactor.sharding_ring.heartbeat_timeout: 16s
      compactor.sharding_ring.instance_addr: $host
      compactor.sharding_ring.instance_id: $id
      compactor.sharding_ring.instance_port: 0
      compactor.sharding_ring.kvstore.consul.host: localhost:8500
      compactor.sharding_ring.kvstore.etcd.endpoints: []
      compactor.sharding_ring.kvstore.multi.primary: ""
      compactor.sharding_ring.kvstore.prefix: collectors/
      compactor.sharding_ring.kvstore.store: memberlist
      distributor.extend_writes: true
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
      ingester.lifecycler.final_sleep: 2s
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
      memberlist.advertise_addr: $host
      memberlist.advertise_port: 7946
      memberlist.bind_port: 7946
      memberlist.left_ingesters_timeout: 5m0s
      parquet_converter.ring.heartbeat_timeout: 16s
      parquet_converter.ring.instance_addr: $host
      parquet_converter.ring.instance_id: $id
      parquet_converter.ring.instance_port: 0
      parquet_converter.ring.kvstore.consul.host: localhost:8500
      parquet_converter.ring.kvstore.etcd.endpoints: []
      parquet_converter.ring.kvstore.multi.primary: ""
      parquet_converter.ring.kvstore.prefix: collectors/
      parquet_converter.ring.kvstore.store: memberlist
      querier.query_ingesters_within: 0s
      querier.query_store_after: 0s
      ruler.ring.heartbeat_timeout: 16s
      ruler.ring.instance_addr: $host
      ruler.ring.instance_availability_zone: ""
      ruler.ring.instance_id: $id
      ruler.ring.instance_port: 0
      ruler.ring.kvstore.consul.host: localhost:8500
      ruler.ring.kvstore.etcd.endpoints: []
      ruler.ring.kvstore.multi.primary: ""
      ruler.ring.kvstore.prefix: rulers/
      ruler.ring.kvstore.store: memberlist
      ruler.ring.replication_factor: 1
      ruler.ring.zone_awareness_enabled: false
      server.grpc_listen_port: 9095
      server.http_listen_port: 8080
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
      store_gateway.sharding_ring.replication_factor: 3
      store_gateway.sharding_ring.zone_awareness_enabled: false
      target: ingester
    tokens:
      alertmanagers/alertmanager alertmanager-0: AYWgKwL2OE4ETVVCBXYSFggnVFgM7e2DDhVB+Q5MIxARgtArEi96iRI4A3MSj+WPFiQ8AhcpCwYXX7RKGhZEsRptuAEao8A3G9NgDBy3UQQelTM4IFbBgyGkuXEhtN3nJBbMAiV/zMol357MJiiciyadsW4oFgAsKE6wzChttQwpllkgK7XWdy5F6YQ0b0++NcfNkzZNq6A8Yi1YPN9wTUEADwRCZ56uREpCKUZIDEFHDZraSjYaTko463hK5TgoTIPeq04+3k5Zb9/CXlLiiWFDHL9hhYumYgcu/mNVd81j94SpaDkRXGltWPlsjuZtbgIjCW6SSotxd1pidirWrHh85SZ5Z5aQenw6u3zFsNV+IbsMf3NhNYXNouyHBFi7jFc4EozvKVeN4uyUje8FEI8NN1GRFkGGkaidBpixI/CZHigymtaqSpxyVSWeatifnvmKO5/AHxuhlzSQpL0/S6sGQcSs4/ACrcSj9q963Z6yhcmAtDiS2bXVs3C+UecGwyySR8TaJeLJP6nUzOT8Ps06LI3Oy9Xz0IApR9FdbZLVJvwY18bnIdg4zzLYzdB92i6pg93A+9ve4SBo4Flbp+LushLkmsLb5LNr7eZOXDjmh86G7NP17+0D60vwbYgv8RNGgPPxbFr0rEiZ9UuilvWNf//3JF4T/JSBYf5RLWo=
      alertmanagers/alertmanager alertmanager-1: AdbwqQNV1NsFSXlWBbpCwwdsZZkIKkWWDb/PPhI2LxQT3tlaFfSDOxfEPn8YVvZZGgt+GhoUusUcVqYvIVY88SNnR+cmf/DwJs5O6Cq2HSgsOWxsLLoAny7cNkQvE94iMA+AmjFDBEE5C5GNOSmQnjqlYKI76QLSPajQWkVZtEdGgx+TRrvAeknn7dBOPoLjUGmxwlJQ7ftTntk+Vjez0VcVXoVXvAtKWMv001nJVgpaCrL6WhEOI1sXkQFbtvxSYSZvomnUrChtX8U0bz2hk3AhaJlxDaEPcRdkqXNZ2nN1lSAReCirAnhAYMt8e7QyfkogSH7V1YCB+aHoggAz4oI2e66EhsSziu8qeo1n5h+NrmCHkCt9jZA2X4GTm2bBmd0WrJrNeXqbJxvrmzSB6puXYPGcB5ranZDiIKC8f7qjOnz5o9box6P7srOlXRPHqng9N6suW3urfgkurRg5n64vZcKulHp1sTRvv7URyCe2EV4KtyCk8bgTRlq+LJwRv/wf5sAPh4LAWkbuwWjubsR5MkLFjOcEyFlbpchhPEHI1o1R0F7dCNQ6N7LcM8C53DcDYdzRKZvePLIT4JfHMuFN8v3mFnBE6fNg9OqcggDraVOg679qF+77qgjwOzJD8UngvfFtVOn3KE3F91C/4/q4asv61eAR+10Ix/1g20M=
      collectors/compactor compactor-0: AAB5JQD5hIgBe6+DAeLaKQJOGzQDkW+FA6eA+AQpIzAFFMm8BYKMKQYrn9AGWw1rCLiB4QkvZtEJMrlKCbYG5wotm+0KPy+JC05bxQu4JyQMDrCgDC9Drwx+MXoMq7VIDN1MEg3MBH4N41WHDeSVDA4r9boOLuuXDn+uQA6LUcYO67GHDx6Iqg9fd8QP7NNrEJPObhHPo1IUnp0JFQzWDhUpDfoVM4uTFTPfTBVznZ8VqRSxFa5BaRgkbIoaIGlMGoQ1rBsDFGYblsekG8DpmxxqLTQck/3fHUyUtR10ZpYdnbT3HiePEB7uhasfAr5yH8Xl4yAz6iUgYCfKIOLKTiDoq78ijRP0IxGrqiNsCHUkGgT+JThpLCVvK4QmtRJPJwxPPScRIYIoMGCVKJng3ylYoZMpd2TFKYaYdCoXXJ4q4M9JKv0dHCuNrKEsDCNpLPFqLy0Xwdst90nMLnbw1TA109wwx20lMWhafzGe6TgzS9fNNKo/+DUdBEI1MEx4NVFOojWV9/U18BlmNglucDcjODI3VqA8N8VGuDlhUqU5nyy5Oa/EnTqbMQU6prN7OsTycjsCZ/g7GHUyO0AZOztO9Hw8L4XWPDjMNzxdqUs8xFOhPNBSgzzdVWY86EjrPTDRdT2Qkq0+DGgOPnzhyT7Xa/Q+4TxSPz8BeD+xyg5BWC0AQYtpHkG79aJB7T/1Qe/rH0JLRhZCZmbwQrnP3ENZLAtEAp57RCIuIkSBGPtE0mvqRVO+GEXOewBGlsp6RrBTr0b13nZHWBu2SGq3GEiVE3FKcEBCSo5DGErtDohLsFJMS+Gz20wBJhBMRyoqTOHSk1FLezBRwVvHUlR90FJV2eVSbNSLUpPsTlKb9n9S/QVYU2IbyVPT/j1UsiaLVPrisVUZWQhVLowNVVwVDFYW6CJWH6uxVkE9x1ZGAsNWb6/PVwk8EldD+6BXaGvNWGJVhViUvQRYupHAWM9ej1jQb59ZSbhuWirsd1pgRYRaqoQDW2bFS1uLcMtb2FXJXKltZVy/RW5dMqxuXgL73F65+w1e4qSfX4IxVGA6kWpgRR3lYLUmkmDr4eRiLuXxYrR4q2M5pCljjr2uY//VwWQmLIpk1rgcZPnZ2mcENPxnDZfKZz+0XWj+R+lpHncsaab70Go50jxqV6VLaopGT2tLpRlspkMSbLoqPWzF7SttrWu6bjtzn25sJ/huspRsbspfcW7hOElu8fXCbwadKm8qn6tvZGv9cDcQKXBzc6pw0vLEcOL3c3D4KLZxSeeCciTX7nJdT9xyeSEAcqXqnXMNTjhzM+HCc5py8HOlvBd0BYU5dJ43MnTdAOx1J3c4d9cBoHjOcCd5Uk3JegHcBHoB+7F7AOcRfBrHrXxCTR98UrPEfKtBtHzcn8N+ahNOfnJxo36wUdqA3E4WgPmEkIFvroCDVDuhg1wN1YPpS6yEMDgQhIgnMYSlQZ2F5DuCho12noalTrWHDcsKh1Wo3IfD/2yHxktUh97KhIf/XtaIoEnciL5JuYjQq1SJBt1piTi1colMKSyKH8rEiv9LBYw6ag2MprKIjRnLvo3pkLCOd5Uaj4feMo/9PPuQX0/2kH6XwZD+xnGRdl5skfVSGZIFB3uSUCcIkpN9P5NtApCTy7K5lMldoJV0gH6WWqEwlnVGT5Z7IlCYCNz2mGFKTZjK4FGYzs2tmPe8OZlKh0GZUOVdmV+1QJqWa+SbWvORm66j35x4QZact3NwnQiYjZ3XdyKd/w3ZngW3Np4H+D2epTUznr9fuZ7wLU2hT5CuoWERPKH13pGiQzy+osK4SKLuRfei7t5Jo/mkf6RhNI6lroRUpiJHBKZTFtOmqlS5pvd9Pac+kcynUGfGqQ3ugKqmiKOr1TvrrL3BRq2MPEWtr+8arhtpHa6l8NCvBnByr0Gw4q9X1v+wCRMXsGSqT7D+koCxhZ4OsfkhdbIU256yWIDlslj/87N8SKC0Gf0EtKnTabUyshq1b4AKtjKZJ7aUDfG3Q/fxt3+n7Ll9t2e6QVoBuljshrsnbQS7J5D4u1DG4rt8fD28Ar9avLMTEbzvnUS+pPmpvypmBr9cxAW/0PQMv94Ufr/pkre/6ah8wT8hbsFzSuXBfR+cwd83qcJ+3J/DJoBOw8mMkcSNYuLFPmkbxX3zccWZJoPF+WrJxnv5rscwxv3IIv2VyU1pxclXXb/Jc+1RyeitUMr4YbbLWxsSy2TGAsujrtfMUVKzzJCrRs26kw3Oo9Ru0JJmq9E7ixrSQQlB0qNTltMdWcjUGrnV1F3X2NRkiQTVcQXE1mwN5dgBU0fYFVrJ2PD5Oto8GtHa0wBi24WwZdwuTnrcNJDa3VoRD91cj0jdrE7e3h5f+N4vfaXeQw5+3vxXleDiKOTg6Phz4UsI1eFwXOjh5dr74mZFJOOFdNTjmWVt465AjOPdLWvlNsEM5ZTUeOXg1rHmBv6T5m5pg+gCtAnoEKQE6FnUjuh5byboxE5n6l/2UOzzGX3tEDdl7aCvhO4ndm7ueIiN7515iu+muenwXsIV8GS2DPC9dQzwx5B88OTi5PD034Hxr67e8okdz/MMSsbzdKbQ9A8c9vQdow30t2Dw9cHjbPaRMlv22eKq9zSlSvflxf736N0U9/4TXflSq8j6L2kJ+jwSIPq0HFT7XyL2/GDRofzgFvL9I3F1/SPpTv0zOfD9jZOD/aZ9R/4JNt3+ejr5/oOfmf7tB28=
      collectors/compactor compactor-1: AOxpowF0gEMCJ8uZAnoUCQLLljgC3RTAAzSZiAOe+qUE9q+gBP+nMQVRDCIFjOU4BgmnXAcwCqIHnNDuCL+MxwmiCzgKXdmuCpwZvgr5bPcLIRRVDCSi6Qw0XMYM+8eFDVPaKA5EpGAOkR0RDy0knhDsFmsRFV3iEUDaBBLzxDQUQnyLFJIpCxXSvGgWbggFGCBTbBi/idgZuJfkGxRgDBtJkFobsRuCG9F0eBwkgdAcZ6mmHL60IRz67lIdYkfHHgAIHB9g7Q0f3/8yIHZitiNmzVMkECNsJGKtkSR93AUk13m1JNv2HiY5FKgm5k8nJzt8lSft6XUoca9KKKcHsClb5tMrNZ5pK0zhgiufkYgsQkxqLS4xWi03jRotf0vHLbDBLy6ZPwMun+yAL8i+4TG+TXcx9uP3MinSPzLAW00yzj0FM2l4+jN9xyszkZg+NAoM2jR1pAQ0k17FNPJEJDV75xY1qD2cNe8STTaCn6o3HPv8N2/Uyjkb+SQ5XImnObK1LToc3206zXHXOwV1czsonwg7krkqO67EoTvMSOI7+nPkPsK/gj8RBg4/ESKDP4bFhz/TbtlA/v/bQQYnLEEJSsZBoZzzQbUPRUHdmfxCC/DlQ1bLJEQjr51FsqNWRdvBD0YW28VHRG7MR7EgLUl2/WdKdc8hSqzdGksxV4dLS0rYTB6SgEyN+rxNUWGETZtfkU2k84JN1pzqTdjeMU5x00xO2UOcTwe5NE+nIGZQiQQRUJPmJFDmXMtRZJSvUXnETVIkWLJSJXnMUiefQ1M/azxTlQ4sVBq8BFTYekZVCr5CVVeDLVVh1YVWARsnVhbttldorx9Xdwj/V/o6zFhj4e1ZcWtyWdPc+Vob9pxaWPmeWoQWoFrRUM5cYgMGXPFa513gZqZeGHPrXlK/DV5iYAhe9QZiXxW9818f/u1f0Sy6YAJrX2BMTihgb1NuYJNQE2FUjQFheEOXYYWBkWInbLZiVA3pYoRje2KZAQNinbd/ZDaK3GUIjIpmO4O3Zz4PsmdkAclnsTTXZ9tB3GgiHa5pN0ikatk5Y2sBs8hrM73fa4soQmwUGvBsLNY4bJ8z+Gzdw+duEzNhbxAlC3BfDLhwbGMxcNvJ9HEU3rJxMQ6+cV1ZRXLBfWNzK90Mc09PdHSIANB056rydaixmHXBa/x15lkudlQrKHbVAqx4G3PYeDVQ4nlsCfR6SEKueq4/QHu8nBl71rspfVFruX3SQyx+6GvofxyHF38iIwN/XTx6gQpcFII2AUyDUWOVhTOCIIY6+siG88hZh8sKxYgapcWIKazLiF3fE4kBuL+J0UTaikWpzYqCAj+L83YPjHSsBYx2unCMva8djRMoUI0q4YmN4ho3jnRlw458C+yOpgExjuDBBo7pndeO/FYCj1q+249a4PyPxPg7kLVhxZC4iFmRi0L0kbqrdZIFiYmSbdyAkolTaZN4C3iUlXFVlK9+O5TuRW+VUPh1lZOV65aYgveYANW/mAek3phcbXCZUHbwmVrUcZmEPLKZ2r59mf2veppcT+eas4nSmwpTu5sNlXmbPi2um0AePZtdQoybXoqzm3Y2z5u+vrCb7yAcnCk9gpzceCGdyFT1nrdtpZ7hZ8yfMJD4oHwnXKCwai+hFcxAoSZNOqFwMa2hf3ovommaxKK4vDmi0nK0ouaUdKMPjIOkCtwZpP46MKUcSR2mISpIpi6avaZQRNqm6sEGp6ZlJqfETRGoQ8uuqEgwoah5PxGqJQepqpZn1qwUHBusNA1HrEmM5KxpONyseVSdrIUmYqy9+aus6uPUrShSlK2OWgmtsZpbrhfh5K7L9YSvW4T/r4200LAynN+wV1PhsHhN67C+jdCw40+msW5Y77FwO4ixxRdNslfQL7LnAtqzCo6fsyGiHrMuFiOzQaYms6sz9LRVvaW0ev14tcQuErYcBOS3M+6pt1gsCLhs50y4os6juMsdfrjXKlK44avOuZTMabnCfYi52qY5ufpy17r9EDq7VD0Zu/YJXrxBEje8aGF5vfdqtb5xIFi+qdXDwH3thsF25tzBjVUOwfA3FsIEkNvCYDYrwqO2uML3iU/DcYuvw7XltsQFWhvEbtbexKsmkMUh6lPGNsm7x0e33Mgz3S/JGk/DyZpXyMot+Z3KXGhnyw6eXcsTxt3LI0giy6o/A8uvGq3MMB7AzHX+qc149LzO6Z6cz1ULyM9quBvPgj4v0AaledAUIF/QFhJf0C9+/tC9gbnQ0JK+0OOX59DqjRbREtDc0Ye/KtGb3wDSlMeZ0zM9F9Oeia7T5viV1OqSX9Vj7BPVaFfp1f5WJ9ZR/pnWXhPj1l9O/daPpj/YFou92EB/tdiQ6RjZcV3F2eJbQ9oCiMPamJfx2rrse9rPAzDbFiIx23IDld0WWN/d/u963n/O0d8EET3fSSB/302WauAWvs/gHUyl4YQ5eOGok3LiH55Y4i16CeJ7cMbisM044zrOxuOBe3bmA+Fe5gw6Z+YmUt/nTIbR6P9mQekVn53qDdlj6nJtB+sN6ybrGtVX7G69Cuy/57ns7OVD7ScHou26xvvt5eON7hQ7gO87kbHxrz349Ny3YvUqRU/17wWE9p77L/bkiFn3g+Hk9+t1vPmE+mr5n5FD+i1m6fscJpb7JR7C+0Q16/tH21/7/pu0/FnxG/zA4e79CTR1/Y/eef3Hemv918v9/yazw/+ATrX/jVt4/5o/8v+7sT4=
      collectors/distributor distributor-0: 294aMg==
      collectors/distributor distributor-1: Q5+l2Q==
      collectors/parquet-converter parquet-converter-0: AL1vTAEH+/ABT6wCAYtfjwIJf3gCGnEmAmX84QL4t2wDIo24A0yLnQWw6asGCNf4BhA1jAdL+wQHrWQfCIH9hAl6wwMJsoEICm8haQqiuZkK4q6dC3Zh3ww6VlMMZE0EDHnQUgymNYkMui5gDN5v/Q0eWBsNVzAvDpKkIg9cuxkPv3faEDr7hhB/vs8Q22MjETQUYxFTm8YSdFrvFDNCahRZyz4Up+DcFM154RVq0okVoMK+Fm7wxBasKiMW61pKFy2yIxeTCG4XmtqYGCxcUhjpurQZD1HIGWrkvBmLbEEaHlMbGiUPoxpx+UAagIrIGqnG4xrV/jQboPV/G8jpMRwjwn0dGm8cHamoXx3GBUgdzsIfHjNQnx6hReMfSH02H4WLgh+XZtkgmH9qIKclISDnH4Ihpdv3IiJb8SJxIb4jbIKRI3B5byPTf34kHJMvJHy8cSSTrcIk3nauJX2ifyWO7FImC7l9JqAz6CbV7m0nPygPJ0kyLCeeJIcn00/DJ+nyRyhRRC8odjvNKUl16CngWJAqDg1TKk7/8yp2mlYrmiImLDCroy2Y+XctsqzFL07thC+JHO8vqfUdMCX0yTBxwZ4wgOb4MRIT1jEyFsMxacNmMaMwOzHHjsYyOW/ZM6jvCTQnM5w0Qs5JNGXThjTMxsg1bPkONfkUzzYze242Xxb1No3AUDbmU7A3am6eN4wzkzi7LyQ4/4jkOWmNrTyy5Ug80676POHsVj0uzQA9XES1PzW0x0AW6ENAHsskQMSWo0DHWM1A0tYHQRymo0HNXmJB5+ODQiznUkJNYlhCt1+jQugcqUN52D1DmMS4RAY8eEQIEG9EKwvhRDesaEXvCTBGIsAFRiSXQ0Y2nnZGqjcGRrnQw0gVN51KYgkZSn8hqEw2VClMoUrWTQfcP01g6/xNyuy0Th9A7U7DMnFOw3tDUIzV+VCsleZQwBBcUUbf/VFqVo5SZIrSUpKhUFKVaMVTf1f6U6TxkFR4mYVVBB8TVY2hn1Yw3QdXeHlQV+0wClf3kUdYyPSGWPWJyFpF475ar5bgW4nGUlyGDNlc0ZJlXhACr16dgEVes5F9X/NcDmAP5CZgappVYQjWa2Ew1nJh5ClJYg3SgGMGpiljGr97ZAKs+WQRY4JkdqaPZP+K32WWcvply4RjZ4MshmeI41Nn8yoOaiPg5Gp+KbhqxFVJa3TzFmun+YpsaZUSblnvbG6AhSVvRMQvcLUNS3EwOs1xXNx0cbTMxHLW78lzLGRAc6X+pnQTTdJ0HSHZdndDNXafyvZ28NiIdvM6Rnc4faV4LhoZeGO8WXjNNMF6GAjhezUJcXuD+r97wszUfS4+qH2oDZR/RfjrgIiEPoChVZ+BHzcrgSU8J4F8UDSBfYbugYfiHoGmoMOBw6QCgiVSoYJNBBKCYnKWgmWGM4KN9I6DCn4Zgz3R2IQbireE0bJ8hNpHMoVNV/eGRt1KhqHXIIb683SHXwAHiAcMNIhEXFyIekSfiIQREIkYlFaJN7G1iaHMeom476aJ28deifhTjIoDeFWK0tkLi0jh34xvs0aMpLLCjWPR9o1s7N6NbppkjkX+2I982I+QC8p2kOsd0ZKYfHCSsLuQks2O85PRpT+T+FmclFVSO5TqoRWVKeqTlVWSSpWP6+aVsgCglbzi9ZXmz9GWDpZGlmOKP5bMVjOYQTJ2mOIqlpkBcfeZO1WpmY/EFZnCpW2aLwHrmmJcjJqakNycmiClnUEulZ1xe9KdtL0+ndTnb55p96ie6d/sn6Lwc6CQSU+guT5EoL7MD6DvtI6hGDjVofpDf6JnwQ6jDsmKox6N1KPaWNSkb3pypLI0IqVzVT6mQFsNpyz0CqfzTaaobauEqKLGzailxi6pwEllqm5816qh77urGm4Mq0VQ1aveInSsMkV4rJfgnK0Wj5CtV8Jlrbx+pa4KxQivMoihr/lxvLCwNWixRYaEsbeYr7ITN+2y77FIszWc6LNzU9Wzx3eRs9AOYbPck/K0sv/QtMMSL7aDz5W2hwzStuwWKbd52ty4GyA3uKdHwLjL6Ga5UNTTuVpkDLs9UCC8EmBfvDBGErwxee+836YevU1aWr172Zy+bs+/vxVRdr97ZIi/e68iv651/sCVyMbAw2OLwRdJOcJB25HDCT3Rw7L1nMVjQf7FfvP3xbDJmsbnNkjHAGZ5xwy8v8duNYLH5MJOyFqHusjmW2rI6i/jyRxiU8ujTcTN9Yl0zj6du87HCr3PBJ3Yz53SutBWa/DQrkPy0VzK79G+HDPTJ0XV1IOfDtTw+5jVgtFT1deBDdZAgrPWlhAS1vYTD9hpwlPYjgEL2J86BNkpRQDZdaL92YgU39m3BTDbVTpw26X/ydyMPQbc6Ejq3Rg67t08fvfdnuMX3iSdJt6P7TLe77qS3zfXYuAt3HXiDWWC4nnxa+LK08Di9pSj4+ch4uP97P3kWr8l5baoHuXkiWjmKcQf5+AH5+gh+YPoPk7m6WWUrel1Z0HpsfpT60ebKe1LKTbu2eo171nq6/C16DnwwE298g0A5PIt7F3ySO+r8o+WzPMbVrDzzWVw9LxUn/THcFX03nqP9Rj7gvVT7aP2LZ3x9lQicPZ/VzD3G4Af90Mdq/d+79T3nxdq+aoyRvoMndH6NlO2+4/aRvulza/7t0Vy/B2gKPxdh/z88Isr/QEpqv0jNs79bHDq/X3R2P3nrR7/Elwa/7H1dP/JrYc=
      collectors/ring ingester-0: AGbXZAGX96gDFCxaBm8hPQbWWWUHtgWnCCB10gkm4O4PJyS0F4MMHxet6V8X85Z6F/UExht337wdPPa8IipgtyIuGnImnOVOKrdOaCu22vUr2b6QLGzsSC2MBnsx1X1aM2WnRzOlYAM0b88sNI/nizeODp0+KxZhPlufMT+7GoNHRHS9SOlNV0mQRhxL1CxyUG5rEFC7OmNQ2CpmUZduC1I1IZNbNfmWW8TZ7GDeiK9jjmbmaRWiBmlxqB1r2poNbTRInm7pq8FwjF3DcYBRUnGkiW9yJmZxci8333L6Q3FzbPnwdZlRCnvdQld8IsGhgFxMr4HEse+FECm9iVS/xooXBsmKePMtipIor45O5HCO+pCdkUiGzpNTQqGUaVAGlP5N/5d/YYGYRy4anGK1Tp8ulNWhObwzoy8y+qODmzal4VdTq68CGK5pDwCyYZLoswRt6bSlO0m1WLCnt9ynqbpZApW8HalhvQPXqr0kug69NASuvwoY1cLvrLvG/A8XyTnoHclBbhTJrI4zybcPJ8yhTSzNSGyyzZfy1M4CAd7R6oeH1PRV99faZw/bZwkU2691U9y0naTgyQ1/4SHzXOGwul3lyelf5llRiOn3rdrqb6Gp8I0LevFpef7yr7ax85D8OvXRHa/4DdPh+BN1rfhAqj/4o6OC+oZ1ZP93OAg=
      collectors/ring ingester-1: BWuPVgi2pJcIzwGzCb4XXw5GVygPadMNE/7lORUDlxUYfwyKGoh/Dx7SEE8i6WABJ8bxNylSwYcqFkBoMif41TLNx50zG+biNH4nZzfcTnU364+4OmJ/NzsNAME7vMK8PHfkiUBVBcFBLz5DSLrdWExnyPZMi21sTdhF+k5c38pRu4lRUhStB1VDivpW0cgvWKGcpFmoJnBbG6taXSLGrF3itSpeeWSGXyzjrF83vvFgOmgTaJ5UR2tSUA1sQkUHcDLs43LB6Vhy++nCdPbpnHU1Joh3qC5Dd+TlInjQHqR6Bfl0fGVvUn2f33aBf/w4gn2zAIK0Hb2FT6W/iA9rj4wbTfyPRn/5kV9sbpPs4kKVVZV4lqJXg5k4r0ehEf9Dojw+86Wk6Uil3EdWqA1mRqggBmOpsnCprRyGMq/tUdewM7hcsHZ4Y7DG6Kaxovw8sfQ71rNqIiG0ulRotRipRLr7o9m9t2Wqvi/I277QsUjD8ijzxVkxH8a3dtTJ/KzCywfnWMvV9ODU+tHL1x7EEtvirM7cUwTU4t8L7ONPA2jkXDh75gcs8uZbYxLnXr3m6v5ZDOuFLATs0HSq7OveIu/lQUzw4Quj8S0S5fJ33hvykQvp8zw1ePTaGTj1+iwa9rluBfcqQXD3Pp4E+LGlwvwUMKf9TQ4z/tYEPP8LW80=
      collectors/ring ingester-2: AinHPwJAmWkC0050Bf4VTQZ7IWkIcKsBCXlLyQsGl9gQpgOnEZAmzRXGPcYW/ATWHa/SkSEww78hcx5mI6wtcyXPFY4mqebFKHzWrinFDcksA3UAL68nZS+4ht8xyBuLMeGAAzLKF8ozlPeQNGAzKTYNlvs2QVWgN8liuDj5CA05I3JlQFD7VEDmdBpBYo8OQctW0UM7gJhDnDPJRo0hS0ch6UFKAGsDSw90/0tcPxlN8p1nT0SNME/XfXFROK0WUq3kb1Xjf6JWiHsHV/6axlhEV4ZYVowrWFa8oFm5JadambeBXQvoU111phdfr8hGX9evPmB5BZphRiRWYbsp+GdjmVhv8vNicELrAXCK0VBzS/H1dn97snhDJBZ5cckweeKiDnxDD5B8stqEfYmtT3/VzFuA37nBgVado4MO4niKds3ZisKgqY09E3GNpQ/fjycajZCLgtCRbMHrlE7MB5aYQRGY47/wnuTK76BXorWgzrI9o8GQAaXUTkmm7vzWqs8c9autAEush6yqr9Y2M7Dhj0+yJFHdtSzRorvJOwC97m6bvtb+isBS/vfKWB5Ky28fg9MLTpHYUVPd2+QkJuDdRuXhpbXv4+iXXOQoWOTk3nM65lsKKuphg23wNCp78UlSNvFPJwzxnXcu8u6mQ/MFub3zdka/9pgoFPi7hD8=
      collectors/ring ingester-3: Aqok4QV2lU8IhwQbCm+51wvhEokN9ReTD0FZ8g+Lff0Rgh43FFTgxheZ2M8YWrR2HrkQBiFKJHoieF1tJEdgOyhqn4YpeNc+K3fVvCxe1mgwzJYnNHRWLzTG1Xc08l/LNR4b7jYzy1E21K1TNyvRjD8EbjBBKDYYQkRJ/kePLK9H9uQlSRisIkkzATxLPQJWTxEaylR9HwFXA+WtWM4HYlsHgO9c00o4XV4zBl14KpteBqCpYktLHWMTnFtkaU9YZRKs5mWDNpll5+eyZ8CRXWi3EotvDT91cM0bN3IxUNt0yxsGdSv+Dnd3S8V7+ne3faS5hIJ3U96Dygl+hDH/q4aiizaLbbVtj6dSKpApMxWS8Oypl5aK0Jfzv/SY1M8pmc5eqZpXGguc0wEgnOTpHZ0C4Fufwr9VokugLaMxsCujivGKpyTQQ6d7vWyqCtUBrz6H569hN4SwsI+CsLIvjbLUyd61Rg9OtoRt9Lh8GP+4/95fuStvnLnk4ki8eemowy0yrMdHFJ/Hyy99x9Qdosg6HlTKZoUby25jB84f9wPOe//Yz4RCSNLZgabUO5Xs1EQ8W9SwnubV60eJ1sNRVtcXMr7aawm93Nb+SN8eaC3fPMsc5unc9+dOygLnnnDc7M+Zi/BZT07xSnnH8rthAvlXs5P54cEM/HJu8Px6+p4=
      collectors/store-gateway store-gateway-0: ASAtbgFS5XEBkf97AZ4/KAHdqbsCDBSDAj+nmQJLULgCY+TpAoRh5gKnEAUEKSRWBGivEAWlZx4FyW6OBh5Djwb5XkgHxX6eCL6Eegn3h6QKaj68CvXIWgtpa/EMIfMMDFyvIQx8Vn0M76Q1DPFkJg0QEzANPys7DWIEkw6jsXQQyHc9EVTivRIspMkUAfAjFZsJRxZMrFwW+CVmF1AHqhey9NYYFBctGC0uZBhzdx8YhOhqGmIMKxt+3kgc2L3VHN2VlB3Z9t4d7SlsHfhHEh4I0DseOJIhHkYUUx73/LYftl0GIAEGwSCjRjYg9xMWIj0MNiJ9FakiunycIzF71iM0fN0kj/R5JU2ItiWXA7Im4t3XJzUFjyc4EfwnPB3WKFvwqSiMvNMpkkmYKnBEsSp9RyAqv0a5KvVkSysFhD8rDUHOK5BSgyupTKUsNZQgLF0LxCxtmBcsfj/ZLOezXS3uOGAt9KOFLgr2ny5oJq4u2GnaLveT5y+CZi4vlLQqL9oHwi/eaMUxFoFkMS7CbTJMnYUzWCzeM3GYeDPQ+NM07ilbNPJ/1zVhXIc13VO4N00a/jd4w9M3oabyOFbJojhxRNs4oHI3OOd2kTnVzpI6csulPAReHzwrci09RK65PkeDpT6kmtY/CHNbPztPLT9rejs/2iYaQNsdZkFMcB5BUKjJQYa1MkHaz6RC6/b+QvUtXUM3smtD2jnuRHMu0ETpB0xE9BKvRfUsEkY5RVNHjx3+SEG8vkiCUcBJMm/SSUzdl0lvvZBJmjxtSmJs6kp4grlKs4+rSxJHhkvo+pZMTRAJTJwhWkzPOiJNFbtmTaWrrk3xCS9N+LstTkuld05e9PdOsqexTzZoBFAUAcxRGfnoUjV411KZYv5T0BLJVEWTlVTZ4vRVIL/zVUFDUVWPx4RVt5sMVgf+u1Yrk7dWtUUxV1ATXVfXpNpYBOKJWEUCfFkRuxNZPCbiWXJSJFsBvBJbdc2jW5R6PVzp1IJdPUzVXcPz917nc+pfAKRsX8lhuGBSFc9g8mE/YRaZfGG4yxJiMhjvYkUiYmJ6Bctih9gBY8RVzWPnB4NkAXH/ZGILFGR1WyxlH3M4Zog3vWcitHlnQ0a8aPKQGWklxRppcyoiaXNSzGpBEAhq1fLXaygfwWuGA+Vr5BqSbUauBm16SJVuAhmrbs2EDW8GKOtvdIDcb5Tf42/tn45wCb6CcHQeJnK0hZJyyHXQcsvsVHMMOF1zwLoDdO/OEnZM7N12iyYSdw3atHdb4794BM8GePUZSXmTIfZ5xHD5eqJsJXrFRJd7GBnFez3lc3vcui974bGSfB1LTHyyBOR9TzFBfWTGen3I/w998J/VfqQFo36zDit/QgEjgdK9sIIsFxeCssD3gx1fG4MiPbuDn680hJ4f44YQ9YSGRoLuhkehUoZqe8iHCFOQhxIgTodt48KHcfBRh6/AA4fLWmqIRtTYiKogToisIgSJjUONidsiIIphocSKuhOWi0+PcIuIHU6MTT/gjJXJgYzajPSM6zSnjWwDW43ay5iOLWqjjmPq0469sPOPKzpskHJ4cpDGJxeRjMqCkbOk1pPiZqaUOwsBlFJ7WZR3kvSUtBS+lMTZaZT7pK2VEvmOlZvbFJXeESmWdokdl6lyupfcBjmYp0EPmK6XMJj0+56ZXX5lmmk8Y5rNOvKbDfjam+hbuZx/0LGc2n7Ane9OiZ4CBwKeckaVnoVHDp9xztiffLubn/ytYqEyf4ahlnRkoZtLoKIMsoWikaVAopcLHqLuQyWjy2MHpLZBhKTGyZikzpPIpQ+g/6V8TkalmD+npZs2vaWyfIym4qutp65FvKgmJfCoLwdhqd8L+6rj/86ry6tnq/yznqxLxAqshiprrLrDUq4sAQiu1BqKrwXzsa8v0f6wWENksOr9qrFv/gWxfPkdsqIHnLMFVte0KuhxtJ/l0bU0t5i1jsi/tmnmd7bB5YG3abfquK24prlTljS51RI6ugBrAbqRXVq65lM9uwPFDbuWKba7mF+au8XGOLwE/US8EEY8vRguH71g9EC9hhVwviuA2r5xZ8a/J4dOv3foS8ACzu3B4uOBwlObxsL/erbDAq9vwzKR/sNdGhDEI4HsxHwu+sUtaaPFqy2UxsNAsMbD7/HGznrLxxwupsdODV7HWItax+zS9MmxpNvKdMAXy+BYSsv/klbMcg+yzPkVtM1Sh5bNa8/szkkGkM5p/bDOmcyYzs1I+M7kzDLPUjPzz25T+M+M/OTQOuW90M3sa9DQb7TSWpua0rDkN9MKMwnTasU703nOA9RPhcPVCsrF1Z4k5dW9YmTV+/Qi1khNXdcpVzTXcaxU18nN9dgkc1rYqXmx2RC7odkgK5XZxAyK2iWEEdqBwFnakpF13FxrHN1dsS7eI6iL34niBN/YcGbgBH554J2omuC2FBfgxya74Od1F+JDayfiYX3C4pHV5+M1xbblg6Be5a0jjeX14yfmHhR856YuRufWuPHoejMu6IqiLOjQ6pTpBbOx60MZOu0pL4DtW3Fy7fmp8O74aW3vlKqZ7631we/tABjwDSfI8Ksht/EmiQ7xvo5L8jn3gPKhJTry1mZF9HX1cPXj24n2p3VA91EIzPellUL32v4Y+Jy7IPkbAUP5IpVt+Z9w1/mqX8P5zd4M+mPpHfp+ltP6oFA2+2fOK/vDR5j70E7c/JJhBf0NUkH9KM7L/1zbbv+7LvA=
      collectors/store-gateway store-gateway-1: ASgesAFzjHMB7jj/AwwidwMeoWUEJ+zmBQaTBweSABYH96ldCD4k0Qi0sD4JU7c9CqsIjgrtPn0LpNjQC/AdTAwZMKwOPEUoDmK8xg+R6F0P2dPKET8krBHdZWMS6wydEvtHxxQQynAVfljVFaYIqRdW9gcXjpsuF8YLcRghAgMYTyQmGUR2RRm3C74Zy/oTGi1QUxpW4sgaZSYtGyITERuZkEYbxEJcG9wcZBxNG8cch9LrHJXH8RzMldYc30k9HSYQlB2s1D4eafhZHsTsXx+riO8fvhhrH7/vTCAtNtEgeMcmIJkSuyC6zY8gu4SSIPW19yECwAchVzRdIWUCCiGxpboh24jBIlxzgCJ5lwAiq4eYIv9p3yTdLlQlt7/1JcKvjSYKcw0moYr6JxD0lycTfB8nb03DKAwIJShX2FYo1v2+KS8hjymQkAUp6n1TKmfsaCu25xQseJ6hLIshxi1NH04tZqYTLaMpHS28yAgtyA0uLpHc6i6YWZAu72F+LxeyAjBVylwwfdt8Mm5obDKG9pkzADAsNDyFzTRzfLY1JwnYNSclKTZ54fI3wpHRN8gZHTfzCKw4BtVyOEWM2zhKbR44cQebOPZ/7Dmva8E54gSdOeXj3znz/lw6BiK9OmJbPDuZ4yY8/NkFPWH6gz19lt89h+TmParj3z3/u4k/czouP4dYZz/KN8M/zsmeQFwOMEBvYH5BmUPiQcmqykIRElBCQRehQspsuELtmN9Dn3+BQ8Nw10QJnk5EH9sVRJqu10Tqp5lF+X3BRfskY0ZfYOFICHwBSDd9dEhdaFZIt/FXSL/YTUlU/QFJiDEoSiknrEpjX7lKoPe8S2kD10u88ztMNNDxTFvZaEyZglZMtGs0TQh2eU3wwgVOSITgTlgDD09OvVhPpGqAUQytPlEsEylRNH2HUuQqeVPME5JT4rO4U++A41P6wJNUGRaHVG277lTO5PNVQW+uVVac7lXSUBZWfjB2VpHiH1anxzJXjQf0V64mWFf3Q/NZCvqnWTiJ51o5/FNarz0VXKa8hV5XvFdfSQ1XX3B6Ll+uZDRglsh9YNCgAGE5pTViKNQZYqxa7mPwdCdktxMAZYiFkGZbRg1mejUGZxMaK2ddJj5nhMkCaIuAVGl4ZeNph+NLajdJrmquHjJrUHtKa5QyImyqIb9tuxFxbcbRv23xSZtuNXYqb0n/+3A1g2JwOJC4cIi9W3GB43ByI2XpcomyZnLNKOJy2VoUc0nW4nPIc+5z1AeAc+bKRXQdpeR0J4YvdDACF3S3v7p0yf+BdX4MD3bWjqp2/12jeC7jvHnAM3d6LeYPekpyMHulrDZ754z4e/8okHwExDx8FDJFfIcBJHzaDvh9bnn8fjY9MH446CN+OXUQgO/SPoEe7W2BT4U5gVkCeoI9iPSDCI/Tgw7cR4MfvJGDH8Ztg7vzOoRHj8mE+kknhcX4v4XuRk+HPpUbh0dI0oiDiBqIlTdpiQg5vIk6+fSJgoxoiiKle4o2GZWKwVQ0is+gAYsXo7aL8HEhjMK4MY0+KiKOCR5vjh0icY6y08OP95+wkCItxJBp+sSSWsoekqiIUZLZidOS6XRnlE+vx5T8RkSVNdAtljO2V5atOxyW7akUl/NuwJgjVDyYK9PlmKqX0Ji9gf+ZEkvRmSkowJlFVGWa8zopmxXZ8Ju3/4mb/ZuwnMLnMp33b66etPwFn6M4sJ+5FAmf51sJoDeWraCmT6Kh70rrohjL66LSx1GjQ5zgo8yvK6PX6RakUMH5pO1eV6Zwmw2m0HbAqVKOEanvAGeqKfGyqu2r6KtT7BGrqGeDrE7e+6xujU6sc5ZBrIU+j60v2+2tgz4IrYhvj63DkPmt9chPrjYwAa4+9QOufcBJrom+266LtTSu5KXAr+h5qrDyDlax11k0snbwtrLZSWezbHM8s+fJd7Usq1C107qPtdeCgrXwXQC2WFAbtn1ZzLaMqdG2kO7yuCG/2bh79ey4n8BHuUXy0Llh18W5snjlus1aR7r9U+y9pfIQviQKiL5TV6K/PG0GwAUvj8AYMHvANfqiwEcOxMCjz5PAxNN7wZ0BDcG1RsrB+PwNwiMKwsI6Ib7CZ0tixAkL7MRKQE3Ee8QSxNVDTcTvOAvFp4zlxoJsjMaHunjHWmsLx2mInshyM0LJdntrybgRFso2qffKxpYfy5Atwszb68XNLbI3zTT+As22bpjOEr81zhrbRs46HUbOwb2Lzx99Wc+EDhDQSZL80LztGdEKkIHRFfQE0RcIRtFaktTRooFu0ep0tNIvILDSvPuj0sPDXdLi6tXT6xCm0/z/3dReHBbUcQp81MxXn9UP2AXVD+Ya1Tx9ZdZ15bbWhg9X1s9aKNfvvsHYnbfd2WEvfNxrCkjcjAxQ3t0+K98X3XHf7NrS4HG66+CJUJfg/aTR4ui0peOlJO/jw5PF5AIpvuQvc73kUNdU5QepmuZd0vfng6Ha6vDsVuvg/mzr6No77WRr7u3ztLLuOtMI7nc3fO+XSV7vmU/u7/baMPADikTwTJXW8FJkY/CIy5nw+CfJ8gk2i/S0s2T1UWWC9a9rzPXu7W72pohR9xKrkvdDLuj3VzpZ93E+C/fnO/P4k+op+OLAJPkwm8/5sfw6+fZ9BvrlKkj8R+X1/EyNlfxvjcX8iH9m/KyIRv1KLHr97hIj/gbaTv68iqD+9Y2T/v5ksv888+3/YU3C/8K1bv/Gmts=
      collectors/store-gateway store-gateway-2: AA+BbQAjauIAbk9JAfyyUANNaq4DWwGlA3RDygOOvtEDwCR2BBpcOQSnWVEEtQ0vBS04lwU4sWQFs/KuBc6RLwYFKccGF+LSB3U27QepUtwHssQOCErGYwn6/D0K6BxmC6azygvMvQMMNTruDFrqgQy1iWgORMd2Dnbreg9H/60PWrSWD+IKLRCMpJUQ2JYrEP7P6RFkv08RcKgvEjoszxJ7iUwTKxlNE1wF7hSUVA0UnEsRFTUynRYrYrkXTsDHGDjm7BkJeyQZKTv1GSmsnBlqXxoak9OxGzTjrxwG61ccmHT4HLvlBxzxOBUdUqwwHgAW8B4M5MQeKZFvHxUJNB8ryDUfNii/H3V4AiBC2X4gzMBLIdbPbSHciVojjGDkI69ePyTt8vQlC74LJTfaYCWkXvwlqG6qJanNgCXVzpAmDLkRJoKTECa6RuAm/JfnJwrFfyeWC70n06aYKEok5Si+sJ4rkGZhLE+Hhi2w9cQuEoB7Lkl5aC8eiI4vRiMdMGljvDHHRTYx7B7jMlxcdTKHZBEzSF5NM2f+WjOjMu00Ys4YNSIsODVI+mk1XMowNd1iojXykKc2WYdGNnrszzaUvfc3t/f4OB1g6ThQjss4WIgGOGs90zicwho4yOEAOYmG3DnxZ+05+LMtOwuc5DuYJgc7xC8tPEcfHjzBlkw84qEjPUu5mT8aie0/UiTaQRTa6UGKyFRBwabfQdijKUJZeoFDCZePQ/jgoEQNy45EZCIdRQt3n0UTIU9FLRVWRbNpTEYXkWNGktXzRrHnPUft98dIS1gySHqhC0jdvW5I5esZST6ctUoHdSxLpaRkS8Yyw0v5Xf1MFOwETLnAG0z4Vd1NDtPgTVR9Rk18KrJOJ/AiTnHr0U7ITItPFUf9T96PqU/fDUVP89VKT/xWBlA6VRhQZ0XjUNhU6lFy88BSG7NQUuAauFM8OJ5TU+UfU+dtblVI8VBVWa5YVcK4v1XYBjpWWzppVl8UVVd3btJX7VT4WH84oVi2TtVZBJnSWSmcv1nfPthbH0o5W3ocAFuUR5hb4u6PXGRjul0Wz25dppTjXfmnXl7ADjVe5fDAXvn9MV8c5JVfup2uX/jvqmAmdZRg0GDEYZa2NGHiYIJh6d2+YlvbM2JpreJjEMp1YyDL12MuzGZjslpKZFu9ZGUcqTlmk3JKZzTx3GgXailoTUFQaLe1lGl0EcdqMRLJatnEN2sigORrM0vja0WIo2wnZDhsXeHhbJbf8my4sBJt5V+WbpSmmXA5PeZz1U+KdAeVE3TloPV09rFmdak5EXXpgKR2p15Qdq/uXXa4gB52wVfxdt7gbHbs9pJ3vfV5d+di4HhcP0x4eCgCeLNmv3m6oXB58EuWejAannp/pPd6lwKAevlp63uLz6h77sSRfJzeLn3FjCp99H+8f1ycdX9pqIx/4WYZgBorQ4CkfWCBqAjfgd4KjIHykNuC5g8kgwZC34QjDhqERMhRhLdhIIU5SPiFooMchaSZW4X7xYqGyqhYhvXicol+RC+KkkC7jVVbpo2UG2COzSgbjw71uo85bHqPmMQ9j+y8s5BsgySRtjfWkflqx5InCm+SVq0Jklvy95JryFCSsWuwk54g3pTUUPKVD6AClSdlnpU/F2uVouZWlhT8cpcyCUuYnRpvmUjzeJln+P+aDzhkm4EEa5xbd7acmzH6nZKTtp64WU2ffWVBoJgIOKDgbOKhi4d2omnbeqMSMEyjLKPZo+6cMqTXNSSlMpKephrvmaYr6T6m66jmp3YluagXEtioYVBgqGbOHKiXRw6orx4SqdABXaoaj8qqUR0uqpZVQav+itisF7OtrFzm7KytxCitOGJUrVYkgq3Klnauj4Uyr83xF7C7Z+mxbvnOsstIirN/8cizlEkds/xfM7Sn4TC0yvxItPrKPLYxVWS2Om4Xtrm17reGPaS4RBSjuF+m8biKTNG5TJIHuVEfBbqYFBG6zNkfutTWcLraHvO75b2rvCCKprxzO1K8rjMOvU3SPb4bmBe+lO1evy/lQL+BxA3BkNnswfoNz8Iv5IvCWAY5wy4jPMNR7WLEQuL/xG2aEsUBsvDFsGpzxcp8YsX4gX/HrbDax88MO8hBKYPJiFXFydoUt8oW+GzKa49jy25AlMuJcqbL2Y7Ny/9k58xfHrLNMYIwzhJLHM8WwjrPe3nVz7kg+M/CFIvPyKFb0FXjt9BXj6DQeopD0QVgw9ELShvR9ijX0r+c/dLA25HTgy810+3HCNVdpbHVdkuS1ZUg3dX4A97WnFUC1rh699ciSarXRBcT17mqntfcblnX9SAD2FVzXNhcUuTYek0a2NLuZdl1L+DZhUvs2gDsy9rACLrb/dfI3N51KN2G2EXdixH53bJOit3fACHeksjE3t1ndN+IzMffpOUn4GVPOOEYvprh8JFU4lsmYuOq9YbjsYLL5IlcWuSMRZXk0zUi5PWvw+VJdxflbp9f5bUEMuW9dDHmQeMj5znLbOfvCIfn+HXh6DXP8ukJ3T/qhdJ26trqb+soeCPrf/2P7Lw5RO1r4j/tdGS67YUvPe2MRcjuE4uW7oMYje9fCAXwYOop8Ma4BvJLlNnz6dMY8/iGkfR0Py70fZGA9TK0OPZeHSz3gAJu953dB/gTRlT4bvX4+etBEvohY1L6Zv1Q+nJyj/qPEev7C5SF+zdSuvu+4kP8jSeH/ge1YP9xlNf/qihm/6qAVv/mT/0=
      rulers/ring ruler-0: AH2vuwIwLGIDsmXEBF3dZQTEwYEE9RXPBStCYgZ0xcwHMZ3MCoNsZA0t0r0PMjTtECGEnxVAx+UX+cB0GV3yRh/pbhAgd4XwIp5IoCWzplgn6mfkKQ3Y2i0rz+stu52fLcdTxC9JTpYwws7gMM0JLTEsXlsyrqArN4BGMze7Lgo5rtcmPCxovj3gR3s/3hHpR/wn8Ezr0PBOZjFoU4YaNVjinQlZPBBYW1sF+l05/dxgZkJ2YlitMWNPzPljeRqeZK5zQWaGtmxqnWhRayAxwmvUcO5twjq/bitUPm6GW7ZvR6PqcZyI3HfNtKd5RfIqeUcNjXwlelV8dKOgfWmFvn4RpQJ+vkTxf+nY2oBEL/eC3j45guPA44ONSACFF96ThlKr8YcbMDyJ9GRBihyzMIx9ZyKNY4WKjgoj5Y66cT2PGl0lj32qDJOfBz6VH90elY1lGJqoHOqnK8fLqLqRIqlSV5iqYhPXrY/vaK9i5FmvdtxMsXMhhrMmMWi1MXO0uDlCWbnLZ7nA7+HWwsQuOML1EPHExZWPyYeqQsrJDFHLoAqSy+evJc0omPHNU4cP02CTv9Ze3DPY3EXZ2wweTNuitk/iTX144umPnuNUvm7k4i8g6c4tmeoxZGXq/5y07kqARvFI/nzxhm449fOwIvZCX+b7V9OB+7mlSf50waA=
      rulers/ring ruler-1: ASn0DwKYUxwEwxkYBSWV0wWRGAIHtp2FCgmJJhE13/oSszcsGMpdghmpJY8d/FkTHqb0nx8qYRkf8sYGIwimGCMyrYkshBtLLdZV/S/AbkkxHNcIM/7KIzUHeRw2TAt1OCiTfTg3rvM54q3SPN04tz6JmWFCncISSD8FYkkOZGNJfrl5SlmbYkvJFMpOhn4yUSxn6FP9vD9VTbGVVYeAJVjDpetbhYJ4XhcmVmG5NgNiqW6cYtdPGWe757tqncoIceok7HJhBEBz0v1HdJlKDXV6KnWEm/8Xh5ULjYqetyOMd8Yvjtnw8Y+kcKuT9iZrlhMW95YeYAyY7eGQmO5xAZ68+yue5IyCnzevrJ+aQsGh7cg5pAUyrqYidFOoRX21qO3Y/qkXj5+qfyqErS+onq9HcmuvbpMNr4ukTLM7HIO1RrdBt6RPa7gOIZ++qJBMvwbc4cOjI9PGaE1Qx0TmpMsVupHMaTi0zVvbh89KqO/P68540cML5dRPALzVLhcl1fCEjtfeErPYMDZE2IaEUNijQ9zb/hJZ5hSQr+ZTCu/nThVE51EcEeh8XXDp7izn7Py/4+1TTbHtYH4V7evFYO7mBzHxQeqK8YZ5zvSy6sH1bJOO9h/SKvadR7j5kelz+fTKNfp4Dyb7HgNT+5/waPvjmvz8Bz80/DEXPv2T+N8=
  now: {writes: 30, failedWrites: 0, queries: 5, failedQueries: 0, missing: 0}
  healthy: true
- step: restart one of each target
  change:
    at: 2026-12-26T09:39:11Z
    processes:
      distributor-0-432249dc: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 0}, {failed: 0, instance: ingester-1, total: 0}, {failed: 0, instance: ingester-2, total: 0}, {failed: 0, instance: ingester-3, total: 0}], writes: {total: 0}}}
      distributor-1-6b6cbf4b: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 0}, {failed: 0, instance: ingester-1, total: 0}, {failed: 0, instance: ingester-2, total: 0}, {failed: 0, instance: ingester-3, total: 0}], writes: {total: 0}}}
  stop: [alertmanager-1, compactor-1, distributor-0, ingester-1, parquet-converter-0, ruler-0, store-gateway-0]
  by: restart
  after: {writes: 90, failedWrites: 0, queries: 19, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of one of each target
  change:
    at: 2026-12-26T09:39:26Z
    nodes:
      alertmanager-1-08f0a544: {state: left}
      compactor-1-19a163f0: {state: left}
      distributor-0-432249dc: {state: left}
      ingester-1-63cdd9e3: {state: left}
      parquet-converter-0-3d270820: {state: left}
      ruler-0-42fa7345: {state: left}
      store-gateway-0-502e159a: {state: left}
    processes:
      alertmanager-1-08f0a544: null
      compactor-1-19a163f0: null
      distributor-0-432249dc: null
      distributor-1-6b6cbf4b: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 6}, {failed: 0, instance: ingester-1, total: 0}, {failed: 0, instance: ingester-2, total: 6}, {failed: 0, instance: ingester-3, total: 6}], writes: {total: 6}}}
      ingester-1-63cdd9e3: null
      parquet-converter-0-3d270820: null
      ruler-0-42fa7345: null
      store-gateway-0-502e159a: null
    rings:
      alertmanagers/alertmanager:
        alertmanager-1: {age: 12, state: LEFT}
      collectors/compactor:
        compactor-1: {age: 11, state: LEFT}
      collectors/distributor:
        distributor-0: {age: 11, state: LEFT}
      collectors/parquet-converter:
        parquet-converter-0: {age: 11, state: LEFT}
      collectors/ring:
        ingester-1: {age: 9, state: LEFT}
      collectors/store-gateway:
        store-gateway-0: {age: 11, state: LEFT}
      rulers/ring:
        ruler-0: {age: 12, state: LEFT}
    tokens:
      alertmanagers/alertmanager alertmanager-1: null
      collectors/compactor compactor-1: null
      collectors/distributor distributor-0: null
      collectors/parquet-converter parquet-converter-0: null
      collectors/ring ingester-1: null
      collectors/store-gateway store-gateway-0: null
      rulers/ring ruler-0: null
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: pause one of each target
  change:
    at: 2026-12-26T09:39:38Z
    nodes:
      alertmanager-1-ab1a192a: {addr: '127.0.0.23:7946'}
      compactor-1-bd28041e: {addr: '127.0.0.21:7946'}
      distributor-0-ed6d132a: {addr: '127.0.0.15:7946'}
      ingester-1-4ed8d40a: {addr: '127.0.0.12:7946'}
      parquet-converter-0-536371b1: {addr: '127.0.0.26:7946'}
      ruler-0-7c7f8891: {addr: '127.0.0.24:7946'}
      store-gateway-0-31daf118: {addr: '127.0.0.17:7946'}
    processes:
      alertmanager-1-ab1a192a: {host: 127.0.0.23, id: alertmanager-1, node: '127.0.0.23:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.23:8080'}
      compactor-1-bd28041e: {host: 127.0.0.21, id: compactor-1, node: '127.0.0.21:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.21:8080'}
      distributor-0-ed6d132a: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: cortex, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:8080'}
      distributor-1-6b6cbf4b: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 1}, {failed: 0, instance: ingester-1, total: 1}, {failed: 0, instance: ingester-2, total: 2}, {failed: 0, instance: ingester-3, total: 2}], writes: {total: 2}}}
      ingester-1-4ed8d40a: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.12:8080'}
      parquet-converter-0-536371b1: {host: 127.0.0.26, id: parquet-converter-0, node: '127.0.0.26:7946', product: cortex, roles: [parquet-converter], settings: {target: parquet-converter}, url: 'http://127.0.0.26:8080'}
      ruler-0-7c7f8891: {host: 127.0.0.24, id: ruler-0, node: '127.0.0.24:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.24:8080'}
      store-gateway-0-31daf118: {host: 127.0.0.17, id: store-gateway-0, node: '127.0.0.17:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.17:8080'}
    rings:
      alertmanagers/alertmanager:
        alertmanager-1: {age: null, registered: 1798277970, state: ACTIVE}
      collectors/compactor:
        compactor-1: {age: null, registered: 1798277970, state: ACTIVE}
      collectors/distributor:
        distributor-0: {age: null, registered: 1798277970, state: ACTIVE}
      collectors/parquet-converter:
        parquet-converter-0: {age: null, registered: 1798277970, state: ACTIVE}
      collectors/ring:
        ingester-1: {age: null, registered: 1798277970, state: ACTIVE}
      collectors/store-gateway:
        store-gateway-0: {age: null, registered: 1798277970, state: ACTIVE}
      rulers/ring:
        ruler-0: {age: null, registered: 1798277970, state: ACTIVE}
    tokens:
      alertmanagers/alertmanager alertmanager-1: ABGA6QBekvMDyeDkBHIs9gXSwuYH/MQgCScrHglAP6AJQU+ZDGXtbg1LZ/YO83XLEONL0RXFROMV307iGiZk8RrnzhYisvjYJGPfFSoISJ8qUf7zK0QSkDB+nR0446mPOPRyQDq7MA48pl6HPiBZEkBn151DpOGcQ/WDwUX9tTRKTfRhS6qst0xdGyJS1vFEVePlMFak93FYI2GAWwiN3Vvy5tdcl4ZTXKZfxF5Db3RgfAlAa15fa22ruiVuVtIBb2vb43FaMrZxg7L0c8NoF3g2umV4/flBeRE9Y3odTkt71W5SfGPb8oW7Q26Gzzaph/bwWYh3vPOKUDtDjHEjFo4IdimOU755kHQwuZEJZQ+Sbx3LktgQ5JTYmJmZotylosxuu6TlwJ6rJHfkrLv62K0biAmuGCKmsC5jAbEyOyCx8cnnsm1yUbO8KjG2zky5t9lARrhf+My6EBuFvA5Sh7y89XG93Ox3v2r4ar+thmO/y7jQxvPLS85n8w/QtGFn0NgVp9DonczUV4BA2BJltNjjftnamPiV28BZUNyhtrTe091J324B/N/lfEvghCyT4WHt9+HsEfbi5fqF5LZqMedmO4LrhD0l7qw6Mu+Ab0rv6JZQ8LZpWvGvvVXyPgAW8wrGJ/QM+p31J1no9lUVzfikWtv6AMF+/2K/4P/VEP4=
      collectors/compactor compactor-1: AMC8MgEVbyEB2GXYAiGkHAKu3bUDExw9AytczgNOBEADnjY8A+Im+QRlK64FDTbJBdEaCQX7V0kGTF5RBsnghwdBDsgHatlAB/7PiQjd/TwI3sVnCavecwnmeeIKBN52CktICApqxIIKq9ZhCs8LUAti4AkLabf8C3wjxQw/RUIMeSeJDe5Feg41kPgOTpsXDvGUuhAoUN0R1PIuEdgyIxIokNASN+JOErSqxRL+WDsUJLk6FJGdiRT47bEVHSWHFd0LqxivCqsZpNw0GafIxRn0nL0ay7BjG8sicRxZ4QYc4mqfHVepwx1kaVMdwDPIHhztjB7uvzgfJRAWH9lsGR/ooH8gTZbyIGrzAyBylUcgrxwpIhkIKSIpyuwiRm8UI8q/MyU2bM0mgoBlKBvfQygm5NYo493oKWJtISnrZoQp8CFRKf89NiqRswsq4DfDKzzJ3itF298rwguXK8aFqCxeWbksmsppLKbUby1V128uA7HhL4oK7S+rwVMwbvZTMNklWTEXADkxLKYwMTe88jHDejIx89KuMrkh/TOY4jYzycP5NEw+qDT55+g1NyCyNXxf9jYua0g2sn/gNs7V9zbnD/A3SkuPN4nHrzggrZg41iHfOYA1aDnhV6g6AdIZOsmonjzeVeE96k3jPnTFSj9XURQ/e3SvP8Pbcj/Hs8M/5MguQNZHXkGcwvtBnVoBQa0IDkHrXgJCgGugQqehT0LXCe9C2LSZQzIm0UQ+e/hE0VFoRNXDdUVsWrNGxYLCR0isjEdNRLZIHX2QSK6ljElzCERKFBtlSjZ66UqlqNFLSAKiS84KPUv0dgtM1C9vTOe0XU8K/iVQlB5jUJzQ3VEcgCFRtZEOUi0KcFKmCNBTB5jSVSv6rVYQ6V1WcyIQVtPnAFfDuwdYWI6cWG3P21iddZ1Y9pT/WT5fgFmtM8JZsj2/WbpcZln0kUJaCV2FWg5E9VocxRVbQoIEW3pjmlvukchcC151XFT2M1yS1spdP3fpXZ6l4l367f9e8VOfX27z0F+Bv+NgLtS0YFtIFmDEeHFhFitUYoYe1GLbER1jOwPWY2oZP2UdudZlQs2rZoobOGcI0FpnxtjvZ9wBTWiDnmtotpgqaP+scmlsoCdpszVUadN1rGo2dP1rBbMuawjGqGuwm+Rr9KUBa/VAnWy2ZuNsxGDTbPlSzG08Nptt4yolbfbUiW4oBi5ux5oIcFPkJ3F1P9Zx+jZjcpqXy3Mhr7lz9X34dWtW6HXhlhJ2atm6dw5CwXc2TCB3YHaXd9DhNnile9p588Zxekyx+npZ9YJ6YGr0emb2cHvcRCp8bLl5fIA1eHzUz9p9jf7eflVf6X5kEtt+vub4fsoZmn8Czx9/xgpjgBX+AID6tLuBKW7MgcC6woHqeNOCnruegtiMgYLu5zSD2NgJhCydWYSXJwiEn5E2hKJbAYTyK92FH3SyhUDEkoV5a0yGqoL6hvtJ6Yc95NqH6ac7iCdqA4jO1QCLIUiNjeT/H44rHa+PM5KPj3aDNo+BsgqPovHDkEqMYZBMuV+QoCWgkPr3WJFIiQGRULb0kd6YbJIlQvqS1lltkuA92pLhFa2TUu4Ck2x13pOEFgKTpAUvlEfqLZRNlcqUvoB2lPPeDpUc0uyVtnGRlx6T8JdwJYyYcueOmIw63JlwBweaGB10msjZo5zU0RudbAnGnXFMop5BDbOeowKAnuGCOqBjz/KhHdfgoTFRkKFWOyKhuVF6og3FPKJCbVei2cpqoyqMnKO+YX+kDZ5WpBCJRKXxtpemMgRdp1Efsad16Punf6Wap9sbNKgjvw+opIHpqRpP36lGTFqpTrRCqcF1nanQxcmqcUGgquJeyqsWNp2rImjFq7ol06wNEmCsRPpFrZRVpa3wsi+uGA81rnIwUK6akVSw2+6qsTMpiLGUytiyEBxVsmSiYrMW2NWzWSows494nrPFi9az5TSLtG2LqbTqBbK1BPRmtSSi2rXND961/zaCtgNto7ZY43y2pwk8tvjy2rgjhSe5JAboua08hLnVDli6VNTQun+oPrtQ7sm8RJPavOxS+b0J3vu9TPppvWEHb73WvnW+2urfvw24Yb9DzgfAOHkTwECv+MGW0hrC3YD5w4Ihu8OkTmfD15OVxACkBsTO+KHFatVzxsqp68izHP/JKWWTyXfKUsrX0bTLOUITy+77QMwP3CzMv+ivzYvDIc5umO/PNKUh0GG4VdC6NSDQyNTC0TYxLNGYt8fSxEaT0t9u0tPuq73T7/ag0/h3l9TrCrvU7sA01WzU2tWYCSzVrclG1nVBSddPHH/XWVY312I1CtkELZ/ZO3V32VoJNNoFhLDaI5IF2qCJAds100bcUaOS3JrkZ9164VPd7h2P3iioqt4uBYfeQMXj3yTTWd8zDjffQrV236w/q9+/BUvf2XwU4CG+keJj/5/izjp94y0UJeN4FhzkunmC5OGVheVTdu3mWplY5v4WP+dfr5jnhKh757bJYOfyde3odgOQ6Ok/Mek9ASzqSKzg6nZRJusyKWjrt+Jg7AndNew2ajrsS18L7PLrmuz5bt7tB4YL7SOkJu1zn2/tpJu67sMCy+71owLxN61l8UMkXPFzSAPz7nTV9DHud/RX3O700eKo9QlMmvUyr5v3OCyv96JM8vfzJhf4bPW5+LxELvlCo4/5tp85+kmaWfqioQz7duNV/ArL+/1oR3H9rbX8/m1skv+M0CM=
      collectors/distributor distributor-0: akPUFA==
      collectors/parquet-converter parquet-converter-0: ACtPcQBdCb8AYzGnAHVSPQDhuXIBBod5ARENrgKCnSkEs96pBSnkcwXnqnAGmYzOBrL5bwcpMHgHuGf1B+M0qggNLGUIIdOjCferxAoAOf0KCf+5C6M0GAvDWjgL7C0eC/rU0AytVAUNIkbVDXn1Wg4py0UOnhCaDrAygRAKpqgQZw9oELkq+hFZ8pUR9i+vEgSrzxJM5W4SeZ94EpCFMBKj87QS934UE0Rw4RNvGuMTmqRFE57NMBPL1cUUZL05FKTVnhUzqGAYL+GcGLFjyRnU27EZ/f13Ghrd6BrahnAbHuirG+VTpxwkpWsch71zHPzOIB1gp/wdiOuaHbK5lR5gJagfLMtRH3tgDB/e0EIgWv17IIxk9iDxn1khJwnHIiyyqCLjLFQjRURHI1hnQyQqJh8kkbo4JLES7iW2o5gl+yhyJy/42yeRRJonurFiKBrRRyiHjssprf8sKjROOSxWNfQso5JcLS+Wni+RmFEv335KL+sskjAwfhQwh614MVPBMTJxRhwyv4s9MxbYkDNDI64zsMaAM8u4RzQCWME0UXoZNUT5YTVXvsg1aA1GNXUJAjWBMfU2soJvNwI5gzeRRMQ4NEZwOIoT7TmXo+Y6bArfOtrzhjrjPCs7NkMhO4pbxzyDeT4+KfBnPsTgtz8TTyc/Pl2NP0CywD9amH0/1YG3QRbP0EFN5JdBo01+Q5Y9I0RF8JlEbv6dRHPPNESPVuZFhxY/RYpXe0XeqoxGJ3dpRst4kkcALX5HZn8ER67UekhBWy1JRzjESbetCEnk9hxL8Rd4S/uKe0yqX0FNjVCaTgm2A05r/cVPjylqT9Ztf0/l1WhQLKkvUHlyz1GT98VR3Un9U1RMSFNcC9FUHdu6VCTRs1VdcRdVmI1MVmLYHlajRwJXBeKIV+C1NViJis1YjJA5WNEeh1juduFZ5dXmWiayS1o3zWRauHvRWvA21VvHI4Zb+iTRXLOpcl0rRaNdZzStXdhj+13lWINd8oJ1Xfzi615htHVekjWjXvYyDF8bcKtgdnRuYNioWmIkBB1iXE5xZTXn/mU2sgllvc/mZiOdhmZi/4NnHnaaZ1ONv2eckA9onoBEaQBpWmkL1uJqdg2VapbvY2rEs8Jq1Hmia8OBamvNUABr+GZVbDPOYWxMkxNsfEnPbJPAlm1BTdxtlljPbfddI248z4duTsdLbpbAP27n9stvDjqvb8+p0XAhwrtwNPrxcQ6t7nEQ/Y9xIhB+cYf6j3GKOk1xrcV1choqI3MQ63lzOptac13zMXRY0/p00BqtdfrSTXZuwq12e2rOdp8DLHfEETF4biT7eMqlP3nPx8x51wR9eencaHuXUrl8C+rIfKa03X3njid+M+9VfjaWn36PTkN/UB97gOk8YoGAe5GBivLAgiDvjIKa53+CtEI9g0netoQ/g9iFmoMmhdm4OYYYuMqGpRyQh3DbN4fu69eICs36iI3TVolu1Q2JjHrAi3f/m4uV0SGLxciLi+58Vov8MO2L/XskjB17+I0JZWKNDMZwjVp2V42LrM+PaaYgkDPwZ5BMWG6Rzpg2krXlAZLanZaTCmhQkwq5x5OejZeUeTkllZLjF5WTsQ2WFWOwljz4ZJZIA3CXF5c6l95rMJiFWHiYuYaCmSP7opoNcVmaJDUumkfGPZqrmlKa2h3hm7w2X5wCPfucqAp6nRJiUp1jVqad/AYJni5jKp7oZxefJm/VoIymbqC64/KhGJOhoetG1qIO/nGiLvMEookBSqLrJlejFA+Jo16vjKNw9xKjijqgpFAFEqRWpv+lMFTPpXQ3r6Y3rFqmUzOqpzxbPaeMU3Koc9C7qOTOnanLLEaqWZNSqyS9Nqvf4ESszNfRrVZZCK1cl/GtrfZorhKeAa6WGTavUNExsHR20LCJ7ZKwu6RgsScDgrEnpjWxSXDusyNKkLOlYj2z5QdetHsbg7TxSha1nHyYtqDfKLcDC0i3UTiFt48l3rid5fS48myBuRaxl7k7O9m8sVTAvTpnQb3YgNW+FUxdvhWzpb6d2Sq/EAqzvx67E7+C1PbAAOzywCaaq8CQ0wnAwkiFwP/1S8HEu+HC0hI6w05BisPXuV/D80YGxUeTHsWb5nLG7m+axyVk1seWy+PIUA2iyRl6/Ml8FL3JmoioydbL5cosq2zKy8ojyuQldcseNLPMc0uyzLt5as0ngDLNPDpDz3fkc8/i9VPQGPuD0PCJM9FIrd/Rd6sB0ZYhz9GfwFHR9crs0fYhrdH450zSd5EM0unkVNMNSlvTHb1V09vHzdT0GsDWFXwE1okJJNabeC3YNP1C2aYfOdnZ2RvZ5m3U2hmXXtoh3EHbwWwf3bAb8N4eBxveWjsE3rx+TN7Owe3e6Agq3vtdTt8wj13fgZQk36fkvuCV63zhCPCW4WIaDeJmBvHkm4bj5L6L0+anYfbnJF27562Wzue2sPjoWqtB6XYn8emorfzqV3+P6q4+VOrbsLHrPx7x66fNHuvRiCLstDoI7OwE4e2F5Knt0umz7fO5E+7y/UXvDjce7xYslPBgThHwlmDE8RsZCfFo74bxnKIE8ae6MPIEBKXyd6Dk80zE5POeu130cFpR9OrF//T1wdT1ur3e9fYb2PYosTT2NK9j9y0VY/eNAJ/34NNB9+QOePitXYf41dLg+RalKPm7Usj5+Q9I+hNqAfpOOXP6vJzd+2+/Afye6i/+0GsG/2mkmf+Z3Qk=
      collectors/ring ingester-1: APqz+QWcyNkIlY2MCagOiAucHIYPaX3/FOIhBhWharEXsGeUF7oy+BrzR4gb/q/YIAvUpCFQwOAiFvgbIzWGFiYtsWcrB+/VLGG/8C0x+WAtVDxXLhJabC8TXC8vf+v7MJDKsDI48Es3sg6xOwXpDj0HkWA9WfCSQwjaoUXaz95IFqWMScjBrUr0NFVK9U9VS0Zj90wvxkJNkssdTxHpY09IrCFSDjpCUkKsKVLGbDRTrDW9VCPtjVQ8hbRXhJ46WwsG0F2Csm9hkegdYbTOCmSBoddlG7WsZ3K9ZGeMzOZpnjjPaevziGuOyc9tz5d2buMUnm9ill9wGx6ccUsfq3NyMnB71RjdgPeb24HaAwCCeNNdhsoTQ4itj7KJHWpkiT7XOosCmveS+ovWk4lZHJbLWoWXnL2OmDtaRp/9kyWgW5SfpEdyg6cicRSneA6zqm23Z6qeUD+scezxrbvS9a8wsMWxVLArs6mS57fnhsG43IlBveljO8AE/xXABbkRxK2mGMVfFb3GiMeAx4pAucga7azNdXYE0DX5Y9dmcA7XxqwB1//+Q9g3yYjZUyQb2Z2/odowa/naQQp72tpZUNr3HWPdvqCo45+Tme0eKRbt3yXs72szle+Cssrywguo83hEq/eUKNr4GURE+G3qDvvr4Y79px/D/dIDov7IIQQ=
      collectors/store-gateway store-gateway-0: ABN27AA/XScAlW+OAamaCgIzqO4Cm5EAAuJpLQLjl9QDZKtlBuWCDAcHXDMHMbUPB7sSRQf/VNMIdt0qCjG7awqH84YKsHdwCv9KVAvN2/sMQ1zoDSRXxg3JFhYN4E03DhjgRg43tk4OnWLSEXUazhGpkeQR2je8EeQP+xKUltUS2RMSEwYL9BNionQTpfPEFBvqXhTpIEUVh3YHFguO0hcGpCMYw+dMGTXOohllQDYafnQCGof7thrVBgsbfrCoHD6q8RxvGvAcm34WHQaiMx2JVm8eVFUxHuRrMB73ReYfA7D+IPtjHyEfznchbs+6IaDB9SMyIzojfCrcJIBDFCSYI3YkojIqJaHZbicIU6YnrEE1KARuhCgv2VIoZ6OvKHvnfiiilpIo4UDfKttBHiuhHjIs8RQsLdUWmy3ZzQst+0ItLl6RkS/bdWAwd6MfMHtJdDDK0u8w0UP7MQMnHTIfdsEyg2flMqwDjjLMsAoy1vpUM1nk3DO7jJc0iW2dNLQdJjT3oTA1BKkRNQVYDjUv/Zw1/K+mNgaN4zbpwU832UUQODWTNTkQjM85IpkYOrxCqDr4UWk7WI3YPOn6IDzrNoQ88sABPntBdj7GoM4+z7E8QCmxdkGHty5BpssUQz8HHENMAVRDUlDSQ7+1KEPjuthD5CFlQ/2kDkQ44FZEVytyRMg6zUUNfKNFG0yvRV2cUUXVgftF2TC8RgZn9UY4NGZG2Q5sR3owfUecMtNHwvcLSCapWkhJOKBIm+WCSOSARUvdxZ9MICLYTeBXqE5MTfNOgXLbT7rqkFAkLqRQjePMUKBAQFCg3vpRDAZmUosTMlL8I3BTQIlDU7tcFlSC4S1UtKY3VTLVVVWMDfdVofEXVjb/uVaP9RJWo/y7V6BYO1fumRlYwVKNWnIIuVq4Yu1aymdYWzPpAVuxX5pdQm/sXY0nKl4qjTJgy7SAYRyHKWE/6elhoT2gYz73Y2OQBNZj0UncZDiDpmRHm25kZlKkZSSMVWVWCKBlcMHmZX1Ap2W7jwtl+XkZZjayP2aNn+BnDw52ZygYVmeLusdoEXOgaLVsdmlXPylppN5Tacpa92on2Plq6kLra47n82uj4z1r3MvGa/IukGv5d71sgRPobIxVCmySpfds9COFbV5mcm4W5JluwHo3bxHZsG8jtVxvMqGUb4uXim+sDbFwsImGcTYiHHF6C/Vx/2biczjE6HXNhDZ2lp6SeNURsHn1wjB6YQlmem50kHwvnIZ8ZkuMffjf9X5bpn5+YJo/f1BIaYCtjOSAzhhxgT8TEoMA9d2DBFF5hCbEGoSoR6SEtlNvhL7xiITQMqSE8YoGhVRgroWnU0CFyohjhe+AwYYVSnqGJ8TKhnl32Yao/gCG3UcghxBgjYfhZlyIW647iKuyXIjZ30OJOpBUiUD3pYlF632LHmTciz7/0otCgYOLSnKxi1LYpIt76OCL+FIwjA7tw4ylwWONzRERjdcLAI3fAMuOSBJJjrhEdY6+2wuPyXTHkG775pCfSvyRhNq0kkHs55K32ruS1EXhk2eYCZQzInmVSjrZljZezZfCA1iYGLSrmIrXm5i1xdaZNSVrmkX4M5ralb+bQihVnFGEF5xlw+udXgz9ndo0Fp6/LXWeyFeYn99r4qAHLM2gHEdFoOHxwKFpGaShfxbXoYCVVaHIYRyhzyfvo5TxrKP0mDGj/fYxpAfcAqT+lielhDbopZ17oKYOE+6ni5F6p6QI56gIvAqoKCA+qUMtEamvA9yqliRqqtoFMqrv/TOrW+Xpq5YldKvsAoCsIRYtrKOh5q4M+72ucDJ7rnSyGq7GGNWvKyIpr8xgZbBuukCxBfGIsY/vWrHWOD+x/1DXskbUI7My1aSzj/mRs/J4DbTSR5m08W24tSZT47bNiq23gMCKt9CCybgIUfm4LyHIuFG5/7jzwrC49dIBuVZvtrpiwxy6acZrur1MH7v3yFu8HZIjvGNWULx1XTW8hvKuvRlf5b1Jc7m9hD9IvjgV0750ckO+fD+UvtYW97//mAbAcBEhwKkbCMGEvE/DMbr4wzJ7J8Pr5UzFccjixX5Yp8WLiv/GAbpFxicOx8Y3OjnGkYJ4yB9u78gtD7TIRMZpyFkIWMhtKdnJbCpkygP5ncpXgfXLIIZ5y3FVqs3hOr7OHxCJztDMi9AM8oTQhySt0IgOTNDn2CvRVmSh0rybztL3/zzTbPaW1BHw+NTl1c3Y3MEx2P7dydj/X6zZNunC2cGh1tnbnLTafe4Q2oAAj9sp7+zbg68927whStu+TzXcRhfb3PEzO90cxdndL5QE3TiOW92CO2bdvKof3iGDOd5ZLZ3e5ItY30h7/99XRfbfeBHU3986Y+CHfWHgjFwy4fBALeIltz7igetG4o2HyeLCCuzjNRQm5GrjleR0+mLkukYI5WGgEeVhtgflY7AQ5bJkYOaTCgvngvJh5+yU9eguY8vph54i6emJqOoNEwLqK/RV6lOBKeperiTqY87F7CjH+uxi6ovtChXI7c1WCO4Y3vLuy+5p74LAoPAlv4PwzBTS8Q1NHPEtmyPxaIR78c7hQfJBD3f0b4Ul9IKkvPTM0fD1atr+9b5KePZM+MD2Vqbx9s7X3/c7RQH3P2Qf91Q6+ff8jiP6iRlr+tfyVvvWivn8BxL3/GcYXfxrfPP9MoNH/epMkv5UTQX/AAkF/wBuuv9cIrH/fy8x/7DAx//mEFg=
      rulers/ring ruler-0: AoM1rAM5sHIGA0GtDZ+1ug7nJigPHK1xEXL65BOT/xEYQydGGUhREhlUdKYbAQM8G1k0mRxXcLAc9oYdHhQ4rB5P2XYf0xnXH+9IpCALIdsgOicOIXGexCHrO58iSedVJBlAeCYOEsIoLSsEKboM/TsNd6s7990+PdIVoD7OuQQ/H7aSQ8JmqUYPSu1JkdfJSjoAN1S/H+pXwsaOWyWyjlt7pWhcbJUqXcbVN2AMVWBg//X0ZR5k/2wFhfBtT5FIb2NLcHBIeslwqPJZcOOK2HLjvfFzOZ4OdfIBaXXy/lZ6dHxWe5DdY32FF5mB1fHNgdYBb4MkicGIdssVjStAiI16/7GN/eG0kH5cIpOXsbSTzLNGlKJ+ypS5lBKWwB4Cn3oyI6GVt8GjqWlAo9sa/aRGspWlvh+Ap+RdeaoxlJGt6PxysirDd7MaYpSzp2eatMWf/7W4Px22rB7mtu56ZLgOkae56aRFuvcEVLsNPbC7T9qWvHhfFr9oIsq/kVRSwF9nwcDHihfCiC9xwrurc8WX+JzHFotfx5l3Gsm27GPK3NNh0XzSwNGJvGPTme8t1p/799lf2DrbwhuY3gJ1HONhycPk65e05UyoEucSDefuWhNS8ShTTvHLFvTzeZCs9EAYlvaUGnT3ofL69/5OjPgo3d74ZLnH+d//Mvq0uuE=
  stop: [alertmanager-1, compactor-1, distributor-1, ingester-0, parquet-converter-0, ruler-1, store-gateway-0]
  by: pause
  after: {writes: 156, failedWrites: 0, queries: 30, failedQueries: 8, missing: 0}
  routine: true
- step: after the pause of one of each target
  change:
    at: 2026-12-26T09:39:57Z
    failed:
      127.0.0.11:7946: unanswered
      127.0.0.16:7946: unanswered
      127.0.0.17:7946: unanswered
      127.0.0.21:7946: unanswered
      127.0.0.23:7946: unanswered
      127.0.0.25:7946: unanswered
      127.0.0.26:7946: unanswered
    nodes:
      compactor-1-bd28041e: {state: suspect}
      parquet-converter-0-536371b1: {state: suspect}
      store-gateway-0-31daf118: {state: suspect}
    processes:
      alertmanager-1-ab1a192a: null
      compactor-1-bd28041e: null
      distributor-0-ed6d132a: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 0}, {failed: 0, instance: ingester-1, total: 0}, {failed: 0, instance: ingester-2, total: 0}, {failed: 0, instance: ingester-3, total: 0}], writes: {failed: 0, total: 0}}}
      distributor-1-6b6cbf4b: null
      ingester-0-dfe3a697: null
      parquet-converter-0-536371b1: null
      ruler-1-449e09dd: null
      store-gateway-0-31daf118: null
    rings:
      alertmanagers/alertmanager:
        alertmanager-1: {age: 19}
      collectors/compactor:
        compactor-1: {age: 19}
      collectors/distributor:
        distributor-1: {age: 19}
      collectors/parquet-converter:
        parquet-converter-0: {age: 18}
      collectors/ring:
        ingester-0: {age: 18}
      collectors/store-gateway:
        store-gateway-0: {age: 19}
      rulers/ring:
        ruler-1: {age: 18}
  now: {writes: 30, failedWrites: 0, queries: 5, failedQueries: 0, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T09:40:23Z
    failed: null
    nodes:
      alertmanager-1-08f0a544: null
      compactor-1-19a163f0: null
      compactor-1-bd28041e: {state: null}
      distributor-0-432249dc: null
      ingester-1-63cdd9e3: null
      parquet-converter-0-3d270820: null
      parquet-converter-0-536371b1: {state: null}
      ruler-0-42fa7345: null
      store-gateway-0-31daf118: {state: null}
      store-gateway-0-502e159a: null
    processes:
      alertmanager-1-ab1a192a: {host: 127.0.0.23, id: alertmanager-1, node: '127.0.0.23:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.23:8080'}
      compactor-1-bd28041e: {host: 127.0.0.21, id: compactor-1, node: '127.0.0.21:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.21:8080'}
      distributor-0-ed6d132a: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 2}, {failed: 0, instance: ingester-1, total: 2}, {failed: 0, instance: ingester-2, total: 3}, {failed: 0, instance: ingester-3, total: 2}], writes: {total: 3}}}
      distributor-1-6b6cbf4b: {host: 127.0.0.16, id: distributor-1, node: '127.0.0.16:7946', product: cortex, roles: [distributor], settings: {target: distributor}, traffic: {calls: [{failed: 0, instance: ingester-0, total: 1}, {failed: 0, instance: ingester-1, total: 3}, {failed: 0, instance: ingester-2, total: 3}, {failed: 0, instance: ingester-3, total: 2}], writes: {failed: 0, total: 3}}, url: 'http://127.0.0.16:8080'}
      ingester-0-dfe3a697: {host: 127.0.0.11, id: ingester-0, node: '127.0.0.11:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.11:8080'}
      parquet-converter-0-536371b1: {host: 127.0.0.26, id: parquet-converter-0, node: '127.0.0.26:7946', product: cortex, roles: [parquet-converter], settings: {target: parquet-converter}, url: 'http://127.0.0.26:8080'}
      ruler-1-449e09dd: {host: 127.0.0.25, id: ruler-1, node: '127.0.0.25:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.25:8080'}
      store-gateway-0-31daf118: {host: 127.0.0.17, id: store-gateway-0, node: '127.0.0.17:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.17:8080'}
    rings:
      alertmanagers/alertmanager:
        alertmanager-1: {age: null}
      collectors/compactor:
        compactor-1: {age: null}
      collectors/distributor:
        distributor-1: {age: null}
      collectors/parquet-converter:
        parquet-converter-0: {age: null}
      collectors/ring:
        ingester-0: {age: null}
      collectors/store-gateway:
        store-gateway-0: {age: null}
      rulers/ring:
        ruler-1: {age: null}
  stop: [alertmanager-0, compactor-0, compactor-1, distributor-0, ingester-0, parquet-converter-0, ruler-0, store-gateway-0, store-gateway-1]
  by: kill
  after: {writes: 114, failedWrites: 0, queries: 23, failedQueries: 0, missing: 0}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T09:40:43Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.15:7946: refused
      127.0.0.17:7946: refused
      127.0.0.18:7946: refused
      127.0.0.20:7946: refused
      127.0.0.21:7946: refused
      127.0.0.22:7946: refused
      127.0.0.24:7946: refused
      127.0.0.26:7946: refused
    from: 127.0.0.23:7946
    nodes:
      alertmanager-0-27ce988b: {state: suspect}
      compactor-0-cf920e9b: {state: suspect}
      compactor-1-bd28041e: {state: suspect}
      distributor-0-ed6d132a: {state: suspect}
      store-gateway-0-31daf118: {state: suspect}
    processes:
      alertmanager-0-27ce988b: null
      compactor-0-cf920e9b: null
      compactor-1-bd28041e: null
      distributor-0-ed6d132a: null
      distributor-1-6b6cbf4b: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 0}, {failed: 0, instance: ingester-1, total: 4}, {failed: 0, instance: ingester-2, total: 5}, {failed: 0, instance: ingester-3, total: 3}], writes: {total: 6}}}
      ingester-0-dfe3a697: null
      parquet-converter-0-536371b1: null
      ruler-0-7c7f8891: null
      store-gateway-0-31daf118: null
      store-gateway-1-2113b2d5: null
    rings:
      alertmanagers/alertmanager:
        alertmanager-0: {age: 20}
      collectors/compactor:
        compactor-0: {age: 20}
        compactor-1: {age: 20}
      collectors/distributor:
        distributor-0: {age: 20}
      collectors/parquet-converter:
        parquet-converter-0: {age: 19}
      collectors/ring:
        ingester-0: {age: 19}
      collectors/store-gateway:
        store-gateway-0: {age: 20}
        store-gateway-1: {age: 18}
      rulers/ring:
        ruler-0: {age: 20}
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill all of store-gateway
  change:
    at: 2026-12-26T09:40:57Z
    failed: null
    from: 127.0.0.22:7946
    nodes:
      alertmanager-0-27ce988b: null
      alertmanager-0-0665bb4d: {addr: '127.0.0.22:7946'}
      compactor-0-cb328186: {addr: '127.0.0.20:7946'}
      compactor-0-cf920e9b: null
      compactor-1-0dd20e93: {addr: '127.0.0.21:7946'}
      compactor-1-bd28041e: null
      distributor-0-c29c6189: {addr: '127.0.0.15:7946'}
      distributor-0-ed6d132a: null
      ingester-0-7691d94d: {addr: '127.0.0.11:7946'}
      parquet-converter-0-536371b1: null
      parquet-converter-0-a1c8fa87: {addr: '127.0.0.26:7946'}
      ruler-0-7c7f8891: null
      ruler-0-65628784: {addr: '127.0.0.24:7946'}
      store-gateway-0-5bce9885: {addr: '127.0.0.17:7946'}
      store-gateway-0-31daf118: null
      store-gateway-1-2113b2d5: {state: suspect}
      store-gateway-1-412736eb: {addr: '127.0.0.18:7946'}
    processes:
      alertmanager-0-0665bb4d: {host: 127.0.0.22, id: alertmanager-0, node: '127.0.0.22:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.22:8080'}
      compactor-0-cb328186: {host: 127.0.0.20, id: compactor-0, node: '127.0.0.20:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.20:8080'}
      compactor-1-0dd20e93: {host: 127.0.0.21, id: compactor-1, node: '127.0.0.21:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.21:8080'}
      distributor-0-c29c6189: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: cortex, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:8080'}
      distributor-1-6b6cbf4b: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 2}, {failed: 0, instance: ingester-1, total: 2}, {failed: 0, instance: ingester-2, total: 2}, {failed: 0, instance: ingester-3, total: 3}], writes: {total: 3}}}
      ingester-0-7691d94d: {host: 127.0.0.11, id: ingester-0, node: '127.0.0.11:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.11:8080'}
      parquet-converter-0-a1c8fa87: {host: 127.0.0.26, id: parquet-converter-0, node: '127.0.0.26:7946', product: cortex, roles: [parquet-converter], settings: {target: parquet-converter}, url: 'http://127.0.0.26:8080'}
      ruler-0-65628784: {host: 127.0.0.24, id: ruler-0, node: '127.0.0.24:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.24:8080'}
      store-gateway-0-5bce9885: {host: 127.0.0.17, id: store-gateway-0, node: '127.0.0.17:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.17:8080'}
      store-gateway-1-2113b2d5: {host: 127.0.0.18, id: store-gateway-1, node: '127.0.0.18:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.18:8080'}
    rings:
      alertmanagers/alertmanager:
        alertmanager-0: {age: null}
      collectors/compactor:
        compactor-0: {age: null}
        compactor-1: {age: null}
      collectors/distributor:
        distributor-0: {age: null}
      collectors/parquet-converter:
        parquet-converter-0: {age: null}
      collectors/ring:
        ingester-0: {age: null}
      collectors/store-gateway:
        store-gateway-0: {age: null}
        store-gateway-1: {age: null}
      rulers/ring:
        ruler-0: {age: null}
  stop: [store-gateway-0, store-gateway-1, store-gateway-2]
  by: kill
  after: {writes: 120, failedWrites: 0, queries: 20, failedQueries: 20, missing: 0}
- step: after the kill of all of store-gateway
  change:
    at: 2026-12-26T09:41:17Z
    failed:
      127.0.0.17:7946: refused
      127.0.0.18:7946: refused
      127.0.0.19:7946: refused
    nodes:
      ingester-0-dfe3a697: {state: suspect}
      store-gateway-0-5bce9885: {state: suspect}
      store-gateway-1-2113b2d5: {state: dead}
      store-gateway-2-3267f1b7: {state: suspect}
    processes:
      distributor-1-6b6cbf4b: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 1}, {failed: 0, instance: ingester-1, total: 2}, {failed: 0, instance: ingester-2, total: 3}, {failed: 0, instance: ingester-3, total: 3}]}}
      store-gateway-0-5bce9885: null
      store-gateway-1-2113b2d5: null
      store-gateway-2-3267f1b7: null
    rings:
      collectors/store-gateway:
        store-gateway-0: {age: 19}
        store-gateway-1: {age: 19}
        store-gateway-2: {age: 20}
  now: {writes: 12, failedWrites: 0, queries: 2, failedQueries: 2, missing: 0}
