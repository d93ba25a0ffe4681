# Cortex 1.21.1, one process per component. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:58:28Z
    from: 127.0.0.22:7946
    nodes:
      alertmanager-0-33cbf25c: {addr: '127.0.0.22:7946'}
      alertmanager-1-c656c4c3: {addr: '127.0.0.23:7946'}
      compactor-0-4ea74736: {addr: '127.0.0.20:7946'}
      compactor-1-7facee9d: {addr: '127.0.0.21:7946'}
      distributor-0-0505867e: {addr: '127.0.0.15:7946'}
      distributor-1-f91ca284: {addr: '127.0.0.16:7946'}
      ingester-0-747fe446: {addr: '127.0.0.11:7946'}
      ingester-1-678e3275: {addr: '127.0.0.12:7946'}
      ingester-2-5e489a8a: {addr: '127.0.0.13:7946'}
      ingester-3-ea4b2be3: {addr: '127.0.0.14:7946'}
      parquet-converter-0-eee5f8f1: {addr: '127.0.0.26:7946'}
      querier-0-923a53af: {addr: '127.0.0.27:7946'}
      ruler-0-f81799b9: {addr: '127.0.0.24:7946'}
      ruler-1-db951282: {addr: '127.0.0.25:7946'}
      store-gateway-0-37f1d9d2: {addr: '127.0.0.17:7946'}
      store-gateway-1-120a6969: {addr: '127.0.0.18:7946'}
      store-gateway-2-7d4633fc: {addr: '127.0.0.19:7946'}
    processes:
      alertmanager-0-33cbf25c: {host: 127.0.0.22, id: alertmanager-0, node: '127.0.0.22:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.22:8080'}
      alertmanager-1-c656c4c3: {host: 127.0.0.23, id: alertmanager-1, node: '127.0.0.23:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.23:8080'}
      compactor-0-4ea74736: {host: 127.0.0.20, id: compactor-0, node: '127.0.0.20:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.20:8080'}
      compactor-1-7facee9d: {host: 127.0.0.21, id: compactor-1, node: '127.0.0.21:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.21:8080'}
      distributor-0-0505867e: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: cortex, roles: [distributor], settings: {target: distributor}, traffic: {calls: [{failed: 0, instance: ingester-0, total: 2}, {failed: 0, instance: ingester-1, total: 3}, {failed: 0, instance: ingester-2, total: 2}, {failed: 0, instance: ingester-3, total: 2}], writes: {failed: 0, total: 3}}, url: 'http://127.0.0.15:8080'}
      distributor-1-f91ca284: {host: 127.0.0.16, id: distributor-1, node: '127.0.0.16:7946', product: cortex, roles: [distributor], settings: {target: distributor}, traffic: {calls: [{failed: 0, instance: ingester-0, total: 2}, {failed: 0, instance: ingester-1, total: 3}, {failed: 0, instance: ingester-2, total: 1}, {failed: 0, instance: ingester-3, total: 3}], writes: {failed: 0, total: 3}}, url: 'http://127.0.0.16:8080'}
      ingester-0-747fe446: {host: 127.0.0.11, id: ingester-0, node: '127.0.0.11:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.11:8080'}
      ingester-1-678e3275: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.12:8080'}
      ingester-2-5e489a8a: {host: 127.0.0.13, id: ingester-2, node: '127.0.0.13:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.13:8080'}
      ingester-3-ea4b2be3: {host: 127.0.0.14, id: ingester-3, node: '127.0.0.14:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.14:8080'}
      parquet-converter-0-eee5f8f1: {host: 127.0.0.26, id: parquet-converter-0, node: '127.0.0.26:7946', product: cortex, roles: [parquet-converter], settings: {target: parquet-converter}, url: 'http://127.0.0.26:8080'}
      querier-0-923a53af: {host: 127.0.0.27, id: querier-0, node: '127.0.0.27:7946', product: cortex, roles: [querier], settings: {target: querier}, url: 'http://127.0.0.27:8080'}
      ruler-0-f81799b9: {host: 127.0.0.24, id: ruler-0, node: '127.0.0.24:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.24:8080'}
      ruler-1-db951282: {host: 127.0.0.25, id: ruler-1, node: '127.0.0.25:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.25:8080'}
      store-gateway-0-37f1d9d2: {host: 127.0.0.17, id: store-gateway-0, node: '127.0.0.17:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.17:8080'}
      store-gateway-1-120a6969: {host: 127.0.0.18, id: store-gateway-1, node: '127.0.0.18:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.18:8080'}
      store-gateway-2-7d4633fc: {host: 127.0.0.19, id: store-gateway-2, node: '127.0.0.19:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.19:8080'}
    rings:
      alertmanagers/alertmanager:
        alertmanager-0: {addr: '127.0.0.22:9095', registered: 1798279082, state: ACTIVE}
        alertmanager-1: {addr: '127.0.0.23:9095', registered: 1798279082, state: ACTIVE}
      collectors/compactor:
        compactor-0: {addr: '127.0.0.20:9095', registered: 1798279082, state: ACTIVE}
        compactor-1: {addr: '127.0.0.21:9095', registered: 1798279082, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.15:9095', registered: 1798279082, state: ACTIVE}
        distributor-1: {addr: '127.0.0.16:9095', registered: 1798279083, state: ACTIVE}
      collectors/parquet-converter:
        parquet-converter-0: {addr: '127.0.0.26:9095', registered: 1798279082, state: ACTIVE}
      collectors/ring:
        ingester-0: {addr: '127.0.0.11:9095', registered: 1798279083, state: ACTIVE}
        ingester-1: {addr: '127.0.0.12:9095', registered: 1798279083, state: ACTIVE}
        ingester-2: {addr: '127.0.0.13:9095', registered: 1798279083, state: ACTIVE}
        ingester-3: {addr: '127.0.0.14:9095', registered: 1798279082, state: ACTIVE}
      collectors/store-gateway:
        store-gateway-0: {addr: '127.0.0.17:9095', registered: 1798279082, state: ACTIVE}
        store-gateway-1: {addr: '127.0.0.18:9095', registered: 1798279082, state: ACTIVE}
        store-gateway-2: {addr: '127.0.0.19:9095', registered: 1798279082, state: ACTIVE}
      rulers/ring:
        ruler-0: {addr: '127.0.0.24:9095', registered: 1798279082, state: ACTIVE}
        ruler-1: {addr: '127.0.0.25:9095', registered: 1798279082, state: ACTIVE}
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
      alertmanagers/alertmanager alertmanager-0: AAPlQQEJ2IEB1IN/A+S7awSzyg4E9f5rBa0Ifgduk8ALHICdC1PwYguNFnQO5k2SD1n6MxNkwrEUzH21FkT5ZBlNun4aGFL8IgpuYyPrajEk2Cr+J6llACirbXUpVKkGLyiaJy90VLA3a6kDOMtvdDoJAM0+shh5PwGRjEFeWi5E8WUZR0q4hkjq2iJJIxNcSjanukplraVLEwONURqagVI/3YVSt73bUxevflQIpoxUHM4eVSSDHlcDlkxYt1PbWSwVEFlfOCpbRjfUXr4rI2EG7JJhf8SPYj86vmPPUYNktfwKZQxrZWgoOyJomV0Wau/Wl3MTSuRzbgPZc5gqs3O7Vpp7Q5Mwe2yE43zjD7x93GZrfo0uvn6Nibl+kS3VgSzGr4bUsxSJjNgFiiakLYyJUkmOa2YMkHSO0pEe+A6SECuwktbrQpZxRIibBpw4nFJ7sZ4cUoOeWv/ao5tY/aVjuy6ne7MzqKKqna5ZT7Ou8D2Dr/QbRbDi7L6xYow/soVpHbLIrAOzKAfvtYE3rMZWi7XHgZWuykCbFMvUO9HNqnCGz54z2dDos8DRtoFe1McLU9X632LXE5m418zq+dhM0JrYikzy2KxOZNkJWxzZU3pe2iBYcdvkqAfk+4745Xtuou1EfdntxPfO7pV5e+/Gzhvy99/H9GbOQfp9DUg=
      alertmanagers/alertmanager alertmanager-1: AGb0JwJQV4AEGzxyBU5iygfFcnMNAj55DZudJw2inRYOYZIzD8VMeg/YNooQeP/LFQTnWBZfuRgZeBSPG+BR1BxtFyIjHY6ZI4MK6yRT42Ak27kxJd3gpieHOsYqIliRK8OeGCz5i2UtLC+fLao7RS6VdUA3jDv2OsYXdUAYulpDUZJHTqoHNFEwIOxU4P3mVZjQs1cR1xVX36CzWbyBg1ybhz1fY2VgX3YeSGAhv7BhkaX7YiU0a2JVV05i2MeHaYnQiGpTkHhso6AlbKzX42zbcwZxiwBUcaTIz3IQdKhy2Tp0c48QSHSp1/p1K5J9fD0ldX0bdWF/DTjJgEC784GLqO6E74USiZzexIqPucWLFdP4i9LTPIwh2nGMqgD2jVXb3I7+aQ2P+pK1kbxEK5YHmA2aKQmSmswv0ZuMnx6fQWrSotV9K6M/KgyqSUN/rJx92q8mNP+ytiLnuKmaZLmtbpe+ueu+v/tDMcFDfXzBdQDMwcNPu8JMulnEAIM2yrSACMrhFl3LJ3usy2vowM2Wr+HOR7tCz7hNJNCeh9zQ8xbW0sPd0NMxFTPZFwyW255UjtxEG1nc0nEQ3cMvet6x9FLffMst4EIuleD3ptzhwofN47receRw5CnqckJh6xxqROua4e3udUkd7oHSPPFivBXxrvLW844otPecU8M=
      collectors/compactor compactor-0: AAjV3QFDvKsB/3YqBFFVYQS/ggYEyHZuBirOBQZWhokGgDb0BpOGGgcJolUHJs0lByxZiwdKy/kILIOMCNAHpAlwProKLTQjCmUlfAqJb6cKwCCXCsPQIgrXsHILBDaECwtcBQtW/a8LY20LDJP3vg10OFQOuKcPDsFVFQ8ECtwPE01wD3spLg98M/UPt64pEN777RFQkcwRhIwIEhv4RRJXERcSXG3fEtgW5xLtXd8TCcqdE382qBQbGl8UWQVEFHGVOhS1SYEUzV+mFZM9MRXP9xMV3UUKFk+TAxZVzQ4WfalmF9Uu1BfnjBMYwfgfGOMLthmhFToZ7TziGlTLLxs3O30buKj+HBH3RRyuxs0dSbRTHbhyCR5RFgIeXpP8HppSOx6+R3Qew3qJIAYjYCCp6J4iqQ0ZIzejcSP+BXUlUpScJmZRvCbZKqYm52wbKCq4vCgxNuEpI/hLKh9/RipZCZkqip39K9EK1iywKwEtWA5VLdxVqS3eVocudty0L13AeC+haaEvsxIvMAph8TCDn/oym4A+Mqt+kzN2ZVEz41PKNF+MCjRvYY80ccv2NHt3CTR8ewA0tZA1NLx29zT7cFM1C2kYNX4RzDY6Mjo24K/yNxd6JDfftHI4EEHyOHdIZDi4nWg48/BDOY1A0TnnQuQ6Ymr9OudkFjsD39Q7Cuh9O2KSBTxg2cg9/jFsPmwfST5xX6M+nmOOPrMICT8H5yU/DPO/P7Tv1j/s8LZANndwQMCJGkNYfxNDf5BpQ/RbC0SOwD9EkrjCRRBce0WgeONGoHoERrwcKkchcnhHa704R7Y5p0fGbDNHx7oFSFlj10hiFFBInTBwSS8OQEmfVyVK7w1iTEiOFExjVUhNyYEZTdW9JU6yvYpPXTAEUJH4X1Con+RQ1AYCUP7ib1ELx5hSQHzQU+gag1S5XW5U38OqVY7pC1WYU7hWlKllV9skzlmebUZZnoKrWfSMVlod7ndaNFdOWlISI1pWBFJaXyR1Wsuu21sKMiRbbldmW5fPf1vJB65b+N/cXHZtmV4lVL5fbe/lYBnP/mCoe1li51iGYxpaR2Pf5IZkuolpZRjsAWU4tWtlR0UxZZM/PGXkCh5mLcL7Zl6Jimaj+jVnLD/iZ3eBOGgUaWBonFNWaWPSCmmmedFpsyJbag7q6Go5UOxqkqwnaqmdHGrsYS9rNCwWa48a5mwtZ4dsNRpLbKn4Lm1TKE5ttB39bfyYV24GahpuvnGObvuRCm/VI/twGKRRcK4innDL42RwzRY1cTQxcnJxBmZywoM8ctngVnMNTFFzIQnqdOU2hnTla5R1dDuMdvZtYncl0tV3VskjeAou93j7fvJ5aIdAecTgQXn3c7V7twMIe80fBnvbGTF+Aif+fxhcMoGPRyyBmWqtgfMfGIH+QwqCTKJ0gmhGRIKr48uCtQrugvPt4IOHqcSEDGxAhBJ+h4R1RViFenH2hbQh5oW001qF/agzhklsbIdKmjOHaZVSiBReoohVHk6I8yDaiYhksIr1qGyLAihli20vAowPPaWMTnN5jGDzgYyIvbyM4l3ojQ15R42g3myNvpfbjhE+Ao8pvt2QQcDkkF8NS5BlvH6Qn+llkK+0XJEZSGiRQI+WkW5PVZF14HuR3Xw7kiE3kpLU5Y2S9sFxk4W+mJVDpTyV/0bVlhBoIJZU73GYA91EmGyqYJoZGZybUKtGm7xV/ZvbL/Scdy08nKCqYJy83Z+da3eOncV4Fp8wWIegsdM9oYLscaG0rFOhujl3ocjrv6HQ2kming0KozwZDKNRW+ulAK22pTwTsqVPXCqlVqnzpaOTz6ZV1p6nVF35p3jygae/ZBioKAraqCxqH6ln4pypnaVHqqyy0Kq+GSqrBkGCqxaVqasYaQWrhzr3q/9FWaxd95GtTzoNrwb4569wD9GvgOLfsHtBNLDME2qw5tNzsQkRIrIBhYGzv6R7tJFCk7SX/Uy0obIftLolBLVtnqu1+gSDtg/sxbY+kqy25oP6t2fnrrgAADe5Zuu8uYbi6Lnt2US6Sef0up1kSbroXw269AMMu2CM77t9XWO7qAhau/KVSrx+yuG+Q9lvvoY51b+WWTe/mdwAwD6uB8Cie9XCrNbQwuKBxsMFycXDhMcHxD16G8TX3WPFO5Wjxa+hkMY/ARTGfLTnxn4Yscb5EFPHwaDWx9c9F8grv/HILerkyPsXE8p+L5fLKkkayz4LhMtalDzLnJLPzFfGvc2kiAjNxB4izjpjNs9isgbPc3Ka0KMuPNETOpfRxd0z0ipDkNI0XKvSU5o4065P/dUQNfXVlAZe1bQx9NZzICnXbIXN2BRUUdkBKBPZJiWh2USyCtl+aCDaA4qX2kpsnNpRekPaXQok2patdtrYBhLa+V4v3ZBpV96mq5PetZsa3sUj6N7/akrfEYZi36PS3N+of/Tf3bji4NoA9+D5I3TiGT+n4k6pBOKZJ3vi6ZB54xC6QuPDFznkE/WC5Ft8PuRb/PflpuCo5s+2euenAybn7GcE6DY+eekqftTpeKXC6zSg4ezYBbzs3AD07THjXe4J0/3uN3Uv7mnL4e6/gLDvEIYf7y4eKe+cy0fwaq5A8OHGqPEGoRTxVtoG8jcYzfODOe3zjcX889VL5fPrzAD0C/md9BgzkfY/7Sr3XkeA984jq/jQd3n6tNYf+zWkZ/t+2y/+QeSC/npMOP6QSFr+rp0F/uI2uf/9kj0=
      collectors/compactor compactor-1: AAQoQwDBvmIA0fgAAhEqDAKQFr4CtleNA06irgOPw14EUaUiBH+g7ASj6OME1ChUBSTTtwWJV5IGZvhDBocvJwbDnN4HlD51B/ppbwg15R0IcyZJCTqIQAmlNqcLOMk2C/mVbg2pRNUN2dOWDi5KPA5Zqf0OfIsKDvCQtQ8x2pMQZ6BbEJN5QxFzfFgR6USiEmQNLhLbOZ0TjetOFEr/fBSYg78VZUivFdL48RY6KS0XAucMFyfaPxeX72sXyM/7GATGtBqjy3Ua5nGSGwB5gBuyCUQcJTvXHDZyEhyt/4gcxhYnHUH40B2hY8UdrwnDHvfhqB9GehMfeC+UH9rrKSAKs+4hKBReIV4KXiHwS0kiABoUImYHlCMTB9kj7S7YJBgr3iRA1GMkl+/CJN9Z2Sbnq0Im+hn6J5tphifXc9Mn6ziIKFWPTyjuYigpk9KKKaSCEyqGMM8qugpAK4SxJSxIvtcsSxfLLVRy5S1wR94t540uLfpxny5Xm9suaRKELqtuAC756+kvLj/XL1CEwy9WB5gvhPU3L5OYYC/qaocwGT/pMaOjVDLQS4gz/HTvNLLYmjV9Pvg1n+8bNdElHzXUfCg2TBIGNmjKSjbnaHg2+nZPNxUJdzeBaKs37XW5OG9b4zii6XM5BuP8OcL1OzpTM8Y6nzEdO1UIRDvybx48D0n2PKLyBDzStsY9U+FhPrD79j8G9m4/IyFAPzfthz84tno/u+e/QAObPUB12oZA3EFbQRxV0UIjl61CJ63KQsZNykOPjmNDzs+yRBHg5US0R7pFxcecRdw3+kZAmVRHFYH0RzcnpUdXw3ZIAk3ZSEoXNkhYUoNIjusDSOEV+klxEWtJs4ThShllEkqtB0lK4ENQSucOqUtp7spMxSNDTPzPGk2Q7w5OCpfeTjgi8k7VBWlO4V1cT431v1DSvZpRFsUSUfFnf1I4/EtTJfPGVDGEQlQ1E9tUYqjoVHKjPFSD29FVOMPvVtb2m1dkQjZYGcjVWEUh4lmAv6VZvz2XWkw9fVrNXG9bfR58W9YYCF05U4pdoUDpXblj6V3M7Hde9v+rXv/eUV9co/ZfYkqnX3Nlv1/2OdphKCeaYXndGmGA/tJicceMYoOI02M7bb1j+EcLZAGRu2QLXiFkjjqEZNqxSGUQNqBlIMfLZYlS82Xd9zRmL5tJZk5oMWcJrW5nD57UZzOJ1Gdd2/VnqWdUaHXkUGjsZoZpiA8vajrPn2rYD1Nq3UNXbBTS9mySVKxsqdo+bSvg9m2UFQ5t/1i8bgYiUG8m6WBvdLheb4Veu2+41s1wbwEWcVJm4HLRuSNy1p1lctrleXL47KtzgyYHc+NUtHP8Tft0HYD9dLXZOnXJxF52EupydiGel3Z1kdt3BRvHeEMFwniu9TF5C4SleXJN23pCBw17RXf+e20xE30mAtV9+su8fjG5L34884V+ytpIfuCTcX7uHnl++wbpf7Ax7H+3Ga2ALyVrgEDdR4B2EL6BLTeLgfZ4eIH43C2CcdCtgnQY8oLY1QWDLFw2hRfa0IU2MwCGd0LPh4iK5YhbN6KIiYHliMXhM4jLR7eI4INDiSnuiomqI3mKCYpeikLyGYpfu4WKmzfgiqifz4siX16LKB/Ei6VuE4uoSSeMDDo4jEDis4zyATONa4QkjpEwJJB1hm2QkNH+kXloqpMtn06Ub+xilIZAdZZFv7qWfQLwlsjUw5dlbmSX8o43mENS9ZjVrkOZRwxQmV1t3ZpG1zKbOWuQm2ihapxxX/2c6JMmnhIiHp464kCf0w7Bn972YqCEQ4Sg6DcaodfeUqIx/SGigJheoqZ8IqLl0wqjafEEo6gYd6Q8uauk3IDVpO8In6U/bIamEjp5p3jPGKeo/SipFWZ6qV+QIqotzviqaxzGquk6QqsppU+rt9Ikq8FDgKvuhEOsTAyurNdwNq4RYvauLtt3sWG1aLFiBmuxeuorsYSWcLQ9xZG1Gr5ztbKBV7Zv1km3t730t8sg6bf7yTm4ZonEu5iXHLwIT2S8VstlvGWA7b4N7ES/LRndvzNgR79YwH6/b+nVwA3DysBr+3fAh6wRwLxxI8HUkjLB53q0wqRft8M74jPDVQW+w2+aKMUTjL3FJ62FxllLWsc2aDnHluBByPyETskeqO7J9/PCyjg9ospsUEfLHZKWy4L0e8zygS7OA7DazsbHGM8j47jQsSWA0QNkONEKQhrRq2cV0bnap9Hg9xnSSnQD0wdz0dM1gwrTnFV407zieNQ02BjVH7hz1SDbtNVefX/VhkQa1gMPJdY438zXl1xF2BrIpNgjZUnYKK/T2Gvrxtj6yqLZHlXH2UIRXdnxi6Xay4z13CFOkd5Kxp/et7bJ3sTJ5N8LzSrgMmzQ4GvPDOFhEefhyOUv4d3jOuJIpBPijxTr4vgsouMeAgzjNOOz46Q1+uOn4Kfj+2Jo5ZGk9uY8iEbnLnE850F7pudGO0TnlPdf6ERmC+i9JmXpJZSb6ds+eOnbcVLqAE1K7DHLru0bUV3tJO7Z7Wkrb+3Sg73uLrlN7l/lee96bsrvzGPQ8BK+QvDta77xgSfO8brvhPHMP4Lx2W5h8g3XCPJKSmvyhW428qw3BPPJAwTz9BBf9BDsIfSlYiH037In9YSvl/Wxd2D13YUr9qbBNvbNTZT4cBjD+S/4D/ln86/58ac3+frPGPoFDzL6xz/v/OFTOf3p34/+1ii3/y1AH/85Ik8=
      collectors/distributor distributor-0: fVnsPQ==
      collectors/distributor distributor-1: GLBUGQ==
      collectors/parquet-converter parquet-converter-0: AGP4BQCJV20BABFQASCfrgEphHQBz7dmAeXqzwIi6KgCSxaKAl4PZgK01ekDRefqA1Xw8gPDhXYD6MNjBHPMigR4S/UFsP7YB2gM3AhL2HoIV5DRCIIf/AkKxHEJ26BLCrBZuAuhb2IMA7wADOv77w0XU9QNl0o1DbYrqw7ZrUUQ74X5EP7RnxHN+MES+7cYE1T3PBOkTDcT496wFBC6RxRIPCwUVCV1FFo3ERUFrQUVGU+dFk3qVxaGgH0W2feOF7jPkRg/OS4YpZx5GLOt+xlIhOkZVBGbGyJt+By7qckcw1RZHXZAox2Wt4wd1/4EHnqTTx59WqcgGwLiIE2BfCCgAL8gtWmTIM2IDyDso+EhCHrKIfgUtyKxGoIiy+EqIugczyOsY0ImsEMUJv0V0yc0UgkoK6HAKFyIriiEnH8oyVhBKN7oyyn7BqUqsao7K01a3CvJB00r8l41LXAWxy2vyk0uVQKpLmjI+i56+sAwKEKCMFbAfTCHDiow5oiWMTdwajFfA9gxxOSGMdGMkDHc98ky/zslMyGQNTNPq0gzZjzUNHfbPzUrFEo1tZb/NkaAYDZb9MY2vv1oNuORjjdBVAk4dyqNOV4k8Tsqh+07PG5KO3FnzDxGvBg8kgwJPJaIwT0a+w89PXc8Pb91ED30MR8+ObjZP5WKFT/KOs4/4VWKQOCcMEDwSiVBtLmKQcrcX0HXK9BCbHqaQtp/7UQknDtEUOLVRLIEikWSq4dGOyGmRpoVS0cJwuxIIlFSSJva3kjZwKtI/COXSTyYfkqwb7ZLxk8SS8qxMkvmFkBMIGG/TDTeZ00o4LBNgJofTcCJL05OxqdPQUICT6280U/NxjxP0gEwUKpmDFDu0flRfE7cUhBIAVN3d4VUO3+9VSSpxVWujN9V/dGhVk+SclZlRixWmVPvVuvNNFgVdtFYNNRhWTneklmVqJtZlmRPWaCmA1n+WstaFtVOWkAlDFqjDrdatDbcWvgtj1s5b/lb3FSoXEdL910RoqlfTUSDX2FJFmBJa3Jge9B3YKDlimEOZethT4PNYbOZ1GIePOtiHnquYj7uTWK5rjpjIAKWY1WvCWN0aRlj6mu5ZMl2nmWVn2ZmAcZIZmSJ7mbAcKRnfNCcZ9AmRmjBC5xowlVUaPe9uWk9hlhpa0XJaeHS4GsiCkpsIBwtbEiYhm3TMPVuenc5boTDO26s8jJvdxWib855jHFgYctyKyK5c3QifHOPKqdzwrHUdMi3AXTMeFN1Na/cdVFfKHV9ETp17+MxdsojnHbdEql25XFxd8isankMzJ55OncVeUBLjHpC26R6hljNevcQ+Xs/Mcx7mW94fBMi1HyXTVN8zXlGfUqeMX3GyhN+X3iMfmv/f366BcF+ziWJfuvq4n8PBOd/coovgIu+xYDrn62Ct0yAhSL84oXOIu2G6UFehzLybYeakD+H4sx0iAZj9IipUf6Jg+JKidi6oYnpwkaOdkrdkCQc6ZAobkuQcgcukIgvK5EEqO+RMJpIkaHV45HbRYKSwpyqkuAXF5LjjJiTHX0Qk1hcfpOk05qT7ja0lHfW3JYdTuaWdimzl7T1Xpgby2WYUsaXmF7Br5qMsRibL3m5m1TInJt6kpCcFqSunBg2CJ0P8hqdPfvinZoHE5/Tnu+f9xRioLDtGqDDaKSg7Anso7WID6SscKik3xcfpOfY6KUV2S6lGcXApToVeqXop1ql+h0xpnL3PKcKX02nEz9ppy3LGadWQ/ioAjWlqBwqaaiGMteouVCKqR7tqKp5cVuqhbrCqtNQUKr1s8KsNPS4rDr/dqxfXiWucIEwrnlwUK55yeOvxsz0sJ4NkLIZgAeyegf0soJfVbPciOS0cEc1tJnYqLWwg+23EawFt5EVOrfkRni5gx1GumdjL7p3lOS6qfkourgndLsRr027LmwavD0RlbxxM0+9iI3kvZ2i7b6cokTAZ3IEwVNNo8HA9IXCeKcRwnzjC8K10RXCzDpwwvcaUMNyFcTDn5LkxBOZZMQUYrjFJZnnxeiyV8X1iQjGBsEMxhq2ysYdz4HG0WOhx7f+4MgDg5PImOmjyKsrWMkfOuTKWmafynVOpMp65A3LQz/0y5r+ncvfOWnM3AYnzOO89c4rndbOPRf8zmLFPs9GqZ3QkAAY0NRe5dHquJrTXVuf1IhM2dSg3VLUxHlS1NlVgdT91xDU/9cN1dvIpNYfis3WIylK1jGefNeSnNXXniSx2MLsXdjp9DvZNxgo2X7dMdmR03vbRTdh29p8rdvmUojcTtYf3V/WaN4riWPeNJ2m4KoxqOJQs2Tig+IH4whz/+PC9Mjj/gvL5CMc4ORJYZHkiq0l5Lu5T+TxmxPlg6nZ5b4ztOYhASjmji4O5wtibOcq2NfnNqq353ZRY+eHSCHnjvSy6CNAkugmCS/o1MZP6OOvNelM0h3pkYlX6baYT+n6KEDqJOq76rY5LOsXhojrQR2y7FmchuxdrhHs1dLk7N1Nyu0e3i/tPTWt7qj/ee7wDu/vP5bF8B5AlPA27pXxKkxP8S+tAPE+HLnxfqHI8ZhKh/H2rcbyKXIN878HvvPOpojz+mTt9FAnB/RzJtD1SN179Xtmb/YQp/L2V0ay9218ffg/JN74awxm+KtHm/j2srH5Ca3C+S2qTPltTmT5eSjr+bWeDfohrg36RacJ+z6UtfuG8RP744Cz/XRA1v11Sen9smV5/uDeu/+qErY=
      collectors/ring ingester-0: AxFTygY2XqgGSAUoC0m1KA3QUtMOGCzhDkDFzg9N41gVDsnRF5J/+RjlTUoZALPQHYbufiQ/x3gkpeoCJQwAKCtjcLctL0T4LcNZfC4Q/CcvnlUkMyopIzQuJpc1vpM5Pk681T8PvTQ/g1sVQGLJw0FEMCpEdStOR9lH50oEBFpLHimMTMFI0k4Ay85QWKOrVQz/jVVXUxBXAb6UWQfUolnHFN1bfSK5W9tZgF4w0M1eSsEUXoHjiV/vKdBhT3UnYtBQaGNScn5nZFiJaIXNUWn5FOZwMmhTcQzj0XERSN1yHXwXc9ORAXTpUG53rqAVeN7WhHwpgEV+IX/Hfp/1NX9Q92mAJQq0gsZFIISWWk+E0e/3hQWIpYe7KuKJIVS4jFeJRY3XxWqRaCE/lY4FC5anoTyZDidDmbRt9Zp7pEabFichmx416JtVnN6bngbxm6e7lZvNqDKdBfaUnVVGj54hjm6hDTj/oisC66ra6MSueu4GsJblebV3vA62fv6GuMh8Rbnuu+26p041vctSNb6Ei1W/5gBTyIipx8tUloPMmRzg0rBBS9i2xK7ZEEqP4Lgg0eC/lD3g6bkD4ehQ1+Pr91/qYlPf7mBrhu7crjnvE7o77097Nu+e503vnyX/8BKyfvMiyYP2oZh3+SDzLPlCJ4P7zDvA/Le1/P4TQlI=
      collectors/ring ingester-1: AjqB1wM1YboHzXbPCAZHIQkijE8Jtx6XDpgWdw7nFhQPdZTfD9EzVBD2JtsRv6HME7OldBSRji4XbBDvGUTVIBtVKOsbsZbBIZjGfSJtZ4UimkanIvuIXSQY5fwmHtbjKrN2vyvzP1QutlNQL3f6kTEZVWM10Vw4NdhNODby4zQ5ImrwO9j+Uz2xZGw/mYmpQSjmwkUalmxFZVZLSgNZ+UyBw2hNP45/VZSp7lWh6oRalK+GXDPHQl2tTghhu0YXZCjcXGTdcf9laUTmZlyCQmfybnlos/l6aRo7F2s8fFFrbjMTbF7xxHCGe4xz2UdPdZSSl3Y3WFN2b0VtfV/GXH9ryFqDOLrXg73ImoZ2cP2I3YU9ib5G5It3DtqMh+hujcDiIpH8rBiUCUkpl2V+haFKkJOh0nc/ojfO2aPJWoSkZOKTpMcHhKb+mQGoPGH4sC6BJLL987G0N9QZtyIZrrnO5626J21lvGt+cry2zNi9RaHUvzAuzcBDDI/Da3vCw8VJLcPy4JDHibntx9SpIck+KG7Jri7UzcuP6c4FFu/QFPJr0cXgDtfhW7PcLSnx3/vsFOEdVt/jMghE5BEw3eW5tV3l1ZIW7NMzoO/+5eLwuIqO9uR8kfb3Uh73DNCq96Sw6/jfOSv5A3hA+h5qJ/sumbz+QIot/p3Os/+Phwk=
      collectors/ring ingester-2: AAhnwgJS5tcHtkzYDk4cLQ84e6wUxMsCFTHBuB3M5IMel9gBIEkdCiGAF+wjt4TqJFYTYCXikqUr38XLLaNFZS5zw7Qvf4c8MY2PHzGwqMQyAkdfNESdEDSn1Ro10EvHNof/ADcUIj056r0rPWs6az6mM19B2MjHQi4qEUeGNudLTShoTasFN09ls9NST6oCVceKBVZ4IwxaVBB6WsGViFudpIpcagUlYXigeWJaAsFimjOrZik4UGnYr4BqRDoKa4mrAGvnuqJsdZxSbMmqFnLNQ5N1HuGYdURqjnZVoBB4bxJbeHJuIHqAj/B8+aT0fY1nzX9ZeCGCgAaPhijrJYfr6j6IKZciiORu64nzlTiPebPWkEwEuZULPD+WkZBbmEbH7pqy8GScz6/GoEc2PqSV9CanHHCnqZH3IquB3pqr4v8srL+4RK02Pw+xtOg7s/oCUbVIMsm4MrQ6uKalKLjrZ567IxhevYaiTr8/h9K/78h3wGkJwsLVBDPDBmO5w2K8HcSYPWPFMweIxto30Mcinq3JfomLy59D3s0muRjNXMUcz1gEf9I738rUgB4z1Wo/Mts/koTcUmEA3WBvlePNuQXka2nn7o874+68QI3w02Qd9EEsDPZPaNn3la9+96ESo/kTu3j6cBIu+yxNgPu3PLL8x7eo/ZFba/7Oh94=
      collectors/ring ingester-3: AV/nUwMur04DOvoRBCe9UgWHEh4NDDH8DXeROg585pgO1EThD+vkYxJu2yUU4P/6FPKhCRk45W4a8wBfIDu3ByQZjWElVKUWKdVfRip9ai8xuexuN52XBT0Vo1I+jiAYQDNsC0PKaVlOVaWGUFS8f1D4MwVTNDyYVMhmKVfnjxxYx7LKWglk1VrNIbFcWAhTXdQ1fF5z39xfRmnpYn+Zf2UzkkllpMFSZukY22hVuLVo7fOGbc5NEm4aEp1u3PLVb4nUG2/12NR0G3sGdFV/IXVrzmp9lFT3fa/mS393V6mCTNidgpd/TYMBcnWKIgbqis9ma462+WqP65qSkcHC+JM1a7WUGDiilRoVuZb26V6XjRe5npUheJ6l9f+fxr0Kofq5zKb6AmGnIRHJpzKCxqjcRd+rfEkSq/5FjKwODQytJFthrfIKMrDOVTm0Lv2WuIkW27lH4PG57n2outVmC7yOvWW9kDH1vozc57++Mx3C5vKNxdMyzcaIZX7GmQnzx41pnsfUo/nJnNLYy/Bemsxcdq/MxJkSzOlbLc444BrQzEB60ONSSNGg7gDTg8of07hNGthQtq3a1RIz3k4+xt6tf7fjHW4w5QypDOiHeDDqJvlS7wltbfGWgazyR9kn8qPQp/Kt86/0SAaf+K8mO/kgX1v6Anlz/L3PeP8kEak=
      collectors/store-gateway store-gateway-0: AHbIagEUD2MBKDDuAca/BAHIeJgCZ0MiAzVbgwNDEOcD7ARJBIx64gVTSn8Fgbj/BePazghynd4IuwETCTghpAlTGzkKKvG0Cr2+5QruePcLUm6eDBR4VwwaxpQMsZObDLwwBQ4ulBEO8kEaDyLRRg9UJPEQLqD2EGgMHBB0gxwQxKdVEuLsERMcwakTLCmzEz7GHRPBOcMVKYKrFYnNeBYUNBMWLQQGFkF+pRZE+oQWuV0CFtfPlhfVdRMX/5nzGGH0cRjCCYQYzcokGOJE1xks11UZvl6uGkC3LRqsNKEbovSwG68YpBwONRUcEQ2EHMD5ER5HBVUeZDrZHpVgZB9lh5EgEuceIDSJPSCdCHsgotDjIWsyWiJ+YeQihv7NIpyC4iOG/aQkh9i5JQn4MiULFFIlK0/PJejt/yYfHuMmH+U9JrYbZSa6waMqhOTlK3vj1S0x59ouPYEcLrQOPC8nY7Ivg9tOL6zb6TBYkYsw6FI6MTFLKzEy/PUxvS6mMogv9TLSs0ozyEJ+M+g0nDWATEw1vV+8NnEPTTanN3k3H/mbOS1TmTmDAGc57QMwOgGThzpAO9o6yHPNOtJBmzwv7F08lVA8PMGDmz20NWM+Q6jtPmdgZz6EXm8+laa3QAok7EAiyWZAd3ayQWPK00HjdPhCJ912QoN99EKGjZxDhG7dQ+llT0T7Q3hGxg1+RuE1PUbhc85HC7JSR1bSgUfosodIq2lVSSj+HUlAXbJKBqXtSmJHeEsirY1LytV2S/YtFU2GCBlNjWmsTZKqfk3peSlOH6UOTmxvoU55of5O3Ro9T0o2/E9a6XxPlw1JUA0vjVAi/VtQLxd8UFrmxVEGi7hRCWLiUYqja1HJE2ZSOoKTUqWcqVLowCJS8xZ2U3wjfVPBZMpT0r12VHjCVVSUn1VU8SfkVQp7VVUmv+NVcp+pVcW1xFXRGMxV4jocVlvdbVcSHk9YW/xwWJF6cVi8HupZHdrHWYaZR1rLm2pbW4XUXMy971zab9Bc/rNrXYPG613LenRd0rCCXqP7118BzedfE23pX6DXXF+wXHFgk6LqYKAtWWFWSVdhc7LQYYNQOGHr2Wxik+PuZFH0UWRtW09k4o4XZTHLfGVOTEdmVtVQZqlLh2egFX9n0LMWaBrfdWmWn29pw2Z6ahErz2rMhKdq1xJQaytpsmyJfPdtLqrNbiXv/W5E9NluxtMBbuYFXG87VVdvhDPbb5wJJW/ymw1we0UfcNM1sXD0e5BxE2bPcRV3R3E3HkVxONcTcWzDA3GCYR5yGNGKcsi8y3MFivJz9dXcdQRwPHUQwrZ2QgzudsGHdXbEWWV3Ycfnd6edTne4Xy94rj70eQ1UIXkQXkh5KjZmea3c3nnYobV7+wSQfBa2NHyqcq59lDx/fcpxIX4ANQaAkRoLgcs/6oI6oeSCYWIwgzbR8oNYHTeDZKOFg7wKf4PhyAaEOyN+hI/a5oT23liFxUvyhk9794aNWsKGwcWJh1k8+YikgcuJScIaiWrF+YmwSxKJsXZgimeCOYrQXQmLGVQai68IM4w2MCyMqJAwjWCAyI6efpKOyAQ/jxaNeY81WgiPbf0Xj37ePI/viMKQk1MskVpS+pOZbbiT/Bl/lmPT2JZ04h+Ws/GDlsLYVZbpqceXEC0hl4DY15exSmmYSoRCmc4nRZoF1vmayy4jmvL9LZsbMvGbZtrjm5Xiu5vs9wOcJRWtnNQ7eJzjP5ad6v+QnhAQHJ7UuvugLNgqoFyIY6HLewah2hrgoeM2AaIp57uie4q1ow5YL6Npe0Oju3qbpNYRMqUyNE2l3s8xpiDgyKZGcVamitk4pvI/xqb6V12nuN1lp7mBYaoJLzOqcHFuqp5C+KrVeUCrThL0q9nMn6wIZhCsuGdFrVZtlq2/8Xit1kbFrll7vK/uhPWyTGrhsnyfvbPcurmz/SFVtaOnnbaFJyi2/hNVt1C3ebe3i0y3vOTlt/NoLrgI8+S4LRymuJc50LldNva5c+ZMuX90YbnEL1i593tbuh1pZLpKdqe6gQomuyOi6rss8Ly7pRq5vBZHDLykf2K84Wl5vPb+/r0beby+UwPtvsw1KcBNIwXAm/W9wLd388DNmPDBIQ5SwkcwScNBblfDlE8nw588MsOqiOrE6wmuxV6KVcWrbdrFwH0TxgyHgsa8TnrHkpibyE9wNMjYIIXI7peYyVAdtcoFcc7KhlejyrOX5MsAFjrLIq3cyz79ns28vE/Oz+si0NSe99EFWyjTy+QQ1S64M9VevWTV4efy1iwubdY2mOzWOy/Z1s4YZddlT/PXe8fm171uGNfcg7DYKh382M+sZtkz/SDZcuf52abeBdo+iqfbyoDG3PU04t0Kp8zdKg3E3uBsTOAEI1TgmCL24Nlm3+DpY7ziT0LI4lCO3eJavkfi0C814yuMwOPRpzPj5v6O5DAGNuQ9bi/kjcEl5NdkEuUZM/rlvkIe5hGh/eaLWenm9iom58bHdefs78nodD266IUGfuizVSnprDEX6kCB3eqTCRPrBw246ziTnetdQL7snPvR7UvtWu1QVxPtqROm7blsxu30WPPuQsBJ7mMcUO7ac+HvLEpq8ChKCPElhKLxXJEJ880CMvSy1Oz1jPPz9dFlIvYX8MT2PT9+9ka6/va+4Er5t46b+tetgfseSzf7en1n+8N1Svwdt6b8OR5m/YNeXf221QP+Dvi2/vQaTP8/P0s=
      collectors/store-gateway store-gateway-1: AFrpgwIFDRoC8gOYAzLHPwR16rkEoWUeBWKs6QV9p+kFpHV5BxTm+getnFkIl+bHCPzPCwkYLRkJILUsCVW/cQm0J24J5EIICeUk5grnGbsLCDxKCzXNcgt4SJULhYTrC9DXfQx0+N8M9w6wDbzrmA30nAUO0XbTDxVacQ9yB/UPlH8yD+QIoBBaidEQ0qhPEYo9zRGO0n8SDmHaEuv5GhPpSgwUE8vQFEOS9RSHyYEVgQoFFcOEBhZozn4XF0Y5GDdZABjmg6sY+0NxGU36WBoEfysaWnMvGl9OwhrfEEMbDRxGGzhboBui8iIcVitgHUbXUh1ikakdbW3zHfKNAx31LRMei9L8HowVSx85A0IgdxwuIJeFrCFQm54hUf3/ImWceyRaR/klMkjDJT+tCSXbrQImJFFYJq2NkCcl+Y0nRcMaKNYkvSlMrH8pkD2QKnb7Aip7/LIq2wlCK3PVPizsVI8tB3qfLTIaYy1yQdQt449aLyjBPC863vIva+QOL7BqmDChKbYw+K0zMvsr2jMUfN0zYViRNCczlzTduRw4SmI0OHbLaDkeir06hQDCO0bAvDtxj7g7xIAWPh2yiT7UpLg/YNTHP2f+IT+ppepARWm6QPX7mEEpzORB6pK8Q3xe9UPqcUVESjOdRKZyI0T6Hq5FRv/5SMBif0knQtFJWoMGSWxv3Eq/q71MXt8GTL6swUz3mvpND1zsTXd+2E4D5h5OKv6zTmDXGk7U+IFO27DAT5gru0/0wLFQAG4DUC066lB06OdRRgV7UmPJFFO0+PtVBJhSVQyHE1URUoNVdwwrVX8Cw1WRuaxWWo7mVwI+tlkcTlJZRUE1WUiraVmY7ZJZ80HtWfvum1vDVqtdOzuFXXbvW12b9Q9d0Rz2XhOmuV5YQyVegh2QXqRV+V6lnppfCW/mXxVF11+xQK9gQgTWYFVFwmDsrf1hAeK0YnA0xWMI4lRjZr3oZOGozWZc/gtmwTMyZ0pmWGdkyYxng571Z6qyxGgQ9HtoV/FgaHhfIWh+V/Jpa9Lvah8lL2oxpuJq2dpyavJX3WtZ7udr9WDWbBYCiGxa6Mps6TZnba+IS241kItu3C0Qbuy9c28AAaZvesm3b3sUl2/BuNNxJkk9cUn19HFcxYxxhQGmcelnbnLM0mdza0epc75NE3PlrMR0Q0+ldGA9dnRiz7t1GvlcdWGP4nWU/Y917GLFdyBxR3eXiP93wx0QeOWZFHkN77p57PrUefsO1nrtN6F7Sl1le1t9j3weO5Z8Y+wCfMARIn3o8Tt+XIQrfoDWiH6U9w5+2jn5funeBX8wxip/WeB2f5Q7/n+X13l/0jBgf+hsqIABC9aAkbOhgR8S3YMiK1OEmbY8hLlQr4WOwNaGAm/ThjWzdYaTzU2GvKRihxUNyolUoaOJ5u96ikX57IqmewqLhgGBjKWZ+Y0jvyWNXC6fjnNhL46Hsq2PFHjuj6hQyJCY/M+QtCrkkPhd05GpHjqRuS2gkdOIVpItee2ThNKbk8VVOZP1sLCU86KflRTTB5VP8oCWNBcXlnUTSJaO9Q6XSzxLl2dTJ5dn9eSXnhdnmAJiz5gLowyYeOptmKseH5jCAGWZFrfEml8LwpqBHWubOYUAnUDIep1t1WSdkW7Vnppxdp64RPqeuvbgoNfcKKD0AkCg9ToloWVpyKJUmaOji1qfo+QD3qPpIeOkSwqjpKLFzqUmuLSlJxv5pTmN/qXHDeSmOgIlpwZiF6eVlsqn/g1/qZWFvKoAHB2qIWEPqmD0eKpwAE2qvTrBrBt/gKx0I6ytv3mMroXpPLALuwawGqWXsKQ3qbDUWoyxk94+saMvCLGllnKyArzqsh4SXLJqQKmzHmSbsz4fkrOM2aO0GJ+OtEXydrVEGZ+1RPY3trGsdbdKTt23cNKot9hNvLmepne5zaGoutDtjLrU68G68Bm3uvuPT7sUhJu7Vz3Su1s6Lbvj3g+8y8+nvTvFH71XdwO+eJFGvwpgFL8PwOfAiNI0wKidaMF4g3XBiimmwbbtv8G8A7DCGm0YwnTFhcKQtmLDdyOuxT/pKcc031PHUNqXx7wwq8gwGhXISDuiyFtgnMifW2HIor/iyO8xIskRAgPJxPILydptE8nye3rKEUh7yl6susss1IjLkfZky7nVasv60QHMfAaLzVczF81olAjNhH1zzZuD283588vO3mrEzwZJYc9hEv3QQueR0LJc8tC7VmLRaq4W0foapNIayvbSVn6n0l+rV9KbzPnSxo+f0shjhdSkReXVNkvb1UPPWtXygszWH1Ab1iJYpdbau4XXiFNN16DtAtkKztfZeMPB2akJwdobrS/bQWa+210IadtdJXLbpJGA3AtmOdylXmXdRgAn3jdRNt45svHeSC773unCuN7vB8LfyKNa4g27keI/HsDjfKJf5MgwyuYddDXmnqZg5qTJ+udlWpHnh2lS5+K/xujhgejp+rQI6g3c0uptTSDqcVTw6nvV5+qaNYrqw5At6tix3usbEdTrNNmV6+BMpuyrO47s6aP97Qs7au1oJh7tg5JL7Zfmh+6LQTDvnyjh7+ZWBPA5zLDwekgl8TXowvJGxdfy2M3r8uuSpPNA2Xjz3xqR9ToXM/V1Dqz1fCvI9eZ9xvZ6t6T3H8wp920y5fgz1nr6UgzY+pU7MPqw0if6ujt3+9pOqPxTdzz9pvcr/mru7P5tlrf/K8ff/1F/jP9sjlE=
      collectors/store-gateway store-gateway-2: AMscdwEE1ewCaa93AyxMoQN+q6UDuhMcA8LcJgQ4azUEZPyIBSI/1wV4vZQFs6x8BkemiAZqBbAG7sISB3WYSwerkUMIhfBoCTRd5gntzJcKKuddCvWDXAv7TNsMsyJYDLXOEQ1KATANU7ryDfGNQQ4PfmwPz67pEFXFgxGVe7cSkwlpEv5oDxMEsAYTEHjzE0J0XhOsJrAT1moxFGDssRSJZ8kUviUCFNluNhVTv0IW2LlBGGJJcxmssqcapD0HGwin+hs83Qkb5LPBHGARexxpoqIcnxNZHOpSbB3tB3Qd8lOXHfWgrh5raZgfCOJYHxaYKSB8dVIhn6pmIbbmvyHyVIciOgslIpiueCKsi/8jGzJBIzlRiiQ8QWkkURETJkxN7ycsGwEnr50eKBuJRCnZYn0qmBXQKr3+BCtoMAQrjYddLFeDvCyCSukspOPhLMKu+y0IELQth8nKLfD84y5o4wQus+UgLraPty/KhXIxzPAPMpR/0DLjMUIy+lBtM3LoRDO+Mp0z9/bJNU0DRTWCxR01/CZjNqkhQTgPd4Q4d6VpOeFKHTorp2Y6enWkOrraHDrXUVM62dclOuKiAjsAOKw7bRy6PD/aiT0utJc90CKQPkPX1z5sQwU+98f1P7KovkAQq/ZAreqeQM7Wx0EqoSNBocJ0QhrbbULWmphDAbytQxnBQUMkXVZDcPXvQ4wZuUQTuSJEUK3DRN64N0WUAtpGgIuaRqb7W0dDLmVHtDhFR87oqUg9e2xIfUpnSWiDaEmT8HhKDWI+SumEyUsvrm9LfXECS4oDJkuzd4lMFV1QTaYaX021EKJNxhcWTsDJ7E7noVZPq5qJT/pPnlATXUlQFYcxUUXjBlIqW+hSi4/IU1dVOVNeahJTxsd3VJIpYVSpq4VUsMtmVWisxlV2TIVVfYRkVbBEpVW+8YFWC8wPVnpLOVcYsBJXMuObWQjmH1kiPwRZWZXWWhfEXlot9Ppa+V0qW/ct71zIOKVc1O80XOakm11CBQdeA/6fXovoU16PAqten5e1YH5xPGChGb9hVl44YX6gKmHqQVRiX6PZYtScEWMOOAlkpvG6ZPJAFmUI8VllHKl9ZvxKL2gFNvRpLHafalYhHmpcdI9qlevGa64UjmwLZHBtPRV4bZ0qY26EP0JvGOCQb9/UPXB9dKdwwZbpcOY60XETz81xSOOMcUyZMHJhp4Vyf582cyYt3HNYoLlzmc2qdZ9LxnXFKUZ23KIbdwYT8HcqbDN4KCvreHOzcnih3KZ6NEcretjCjnszZHN8vc91fSFA9X2iEH99o963fuJXeYAwhTGATfJLgFrEnYDhHFeBA3VygRapB4FYaziCADmnggvBXYLTc9mC2FkagxfDSYN2yoqD5RoJhEey64RZHPGFWBKLhWYkGYaoHeaG5s+Hh+/ZSIhmKLyIveV8iSLOwokp2waJc1bSidTz+Iom/LaKbr1Biof+tYqUWC6LLXAMi0V9WIvFkTuMEZlLjD8o6Yx/al6MpBKTjPL6HI5CdUeO1YLTjv38c4+flDCQTsvHkSrgfZSC3s2UlUnJlPTMuJU7wtuVZnp9lZ51NJXY9nCWDDOGlxA3zJcUI72XcteUl4B5JJhnUv6YjSPlmPbmnpn10iGZ/U+im7QbmZxt8RGdWyHhnWOyRJ1tgfidnIt7nZ/5UJ40WASerUUnny+Jv5+mcW+fyUQ3oMSMFKEEN5ehFTMmoSIW0aE/ijChf4tAo7O2o6TCUsalD4E8pZBtV6bsmcuoNIrFqEK69Khw2f+oo+s8qWMClKn4ZraqOyogqrqkuqvmf2er+Za5rHnibKymERWs4rIhrReXxK3iRfiuo+akrtvi+q8pGAivaq0vr5sf4a+3L6+v+r0AsBIto7EmTMWxhmkdsaVvy7HhAmix7HNmsnvBdrKNJxyylpJHtLHk7rTIQhe1HaGvtbgGMradpc64e65WuOUtMrlLFE+5eRBLukLd8bqFk0m6sj2nusDQKrtYT8a8CmBzvMYR770kksy9QcDzvkvOgL6bCAu/qHB/v/vtK8QtvizEXY1fxGi1D8RyrYbFSSAzxYbhhMXS4QXGFtHSxtrcLscCd6LHY+oqx7YHeshNS2zIvTYzyMSeFsnCknXKPxXUyljppMqcHqLKyBDeywqj2csNM2rMB+VtzC1sy8yszpPMu5azzSDJ1s2OTc3OLU7pzoUUtM6vG9jO25Uz0B1dTNBNNHnQws4r0NmnVdEOjSrRVL7U0lFl1NJ1GKjTAIFU0yaqoNN1eGPT/Gmj1J5nNdSsnzDU/Svd1X6MI9Wn6JnWEwI810KVC9gP/fLYNLDm2hk3htrPDs3bVUrm2/FxbNwy18/c6XxW3TSabN2TDkbeWxj53pALp96TwGXe38X63z4dGt+uCxff+1nw4DliCODm92/h652s4mS3YeKZu5LkDuKT5CVcVuUBfLrlznl85gp6xOcbIevnOKeA55NxuuegMxTns2FU6AjH0+mbkPDqdl2C6tWFr+yvc+DtvTC/7eCN9+4VXnHuLq70720IAe/35gfv+ev/8KrSOvDgcFTw56/v8RQptvHkn5HyBMU986jGafPOOFf0HJZC9CFs1fW2+gz2DQGA9l78lfZoEFb2b9rf9wCq3/h0PTL4oPdP+Pzux/mE2d76jjml+uLfPPss7kT7p3y3++cvi/y+ji79FR06/T3NYP0/h8r9aVEy/YBrOf92iX0=
      rulers/ring ruler-0: AI0NqQD920sCAoIoAwJ2twNoiAoHrceoCb7a0gq/DrwNrBRqDkoaUBGx4EkUKlTXGvAKURuN7eIcQpfuHrWY4R+p7q0gC9vgIbKTwCMYX7gkd4jRKtXY1DNh2UE0sCgzNLQuajh+JNE4v/hBPGAayzxvWjE//U6AQw+ickUkCJ5GCbgpRuCKCEg1fsJKhyVSSrevFE7PwflUs0ACVP+7eVgGcgVYnixUWOwfP1mM35xbujhDXLqKSV2h8E5g21TCY2Q/cWSIxfRoZnxwaUM342yK7jxssyqmbL1XBmzqGSxwVMHWcW9KG3ZeskJ200cudvdFYHiJ1np7H0xfe4viN3vUYXp8B5JGfhecFH9HwuaCCy4Uiod+g40GUIONumDYkHth7pH6HV2Uddtsl0/AhZidxYiguHEloyy0lqQJRiCkX0qypGHKfaTCn6qk3eujqaPME6mmxqyq3+BGrIAB9a0oor2t/g0wr8gayLBH6Jq2GcPbuj+itLxQt+G+RKwPvomRc76RJpzAXJ9vwLryMMDGnBTDLjU6w0HRW8rryQXNnlJlzqtkbc/U4EnTukIc1+l2vNkwkmLZ6z2B2vzeJd2fr+TfOaj74DV/vuJL/YDkhM/z50/IMegVB37pDNMd8AS9bPAnq6f2vlBs9wAOQ/vHyrz70qB1/10nEv9xthg=
      rulers/ring ruler-1: AOirvgLzP8UE5EL0BtGuWAb+zcAKtdpGCrnP8wz4ffENiippD8VozhHQY3gWooFsGdZVbx47CF4e71PbI5dX9SRk03omffmAJn+PkyadwtgomFSVLEjdqC08snsvfFd0MGD1NzOXNoszqyulNLbPOjch2cU4h1/gOTRvDT68+AxAPN+cQ4GLkUUfXPRGkMZYRuN7wUmUSIBKpa3xSreicU5EF6dP5t1wUBaIVlFrR7lTBfy2VURpY1oft4dcu3VOXckS6F9AGxJfhDJfYAY+CWV7vhxl8DiRZvzA9WiMXmxqIqUWbA4A8WxKazZtEYA4boCQf3H7SKVyOFzEeoWR9XtqXjd7wPKffU+KWH6pIMqAaToygMb2goLs46aC7UWehFYmnISY/E+N+z/4jnKdsZGpfZiR1y2wlN/xI5ia07GbRkThnRs/jZ082lSpMQZ0qTV+3a0yG0StvjfIsghtRbJmVTGyexGCs2nCNbOo2Di2aMMwtndsT7iMO9q43t80ubkWN7nSism6A/2MvIbKrL5tUYq/7QUawOItC8HAzVrC9U8dxqmkzcazYgrIUmNJyM/EicneC2HLxROLzC/B7Mxwzs3NvmtDzfpAM87f3mrQTzX50r6NE9SMwO7Zg71O2+FHYdw0xBTfcVIr4B8u0ONK1mDl9sUv+5YMqfz5YgI=
  now: {writes: 30, failedWrites: 0, queries: 5, failedQueries: 0, missing: 0}
  healthy: true
- step: restart ingester-1
  change:
    at: 2026-12-26T09:58:34Z
    processes:
      distributor-0-0505867e: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 4}, {failed: 0, instance: ingester-1, total: 4}, {failed: 0, instance: ingester-2, total: 1}, {failed: 0, instance: ingester-3, total: 3}], writes: {total: 4}}}
      distributor-1-f91ca284: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 0}, {failed: 0, instance: ingester-1, total: 2}, {failed: 0, instance: ingester-2, total: 2}, {failed: 0, instance: ingester-3, total: 2}], writes: {total: 2}}}
  stop: [ingester-1]
  by: restart
  after: {writes: 84, failedWrites: 0, queries: 18, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of ingester-1
  change:
    at: 2026-12-26T09:58:47Z
    nodes:
      ingester-1-678e3275: {state: left}
    processes:
      distributor-0-0505867e: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 0}, {failed: 0, instance: ingester-1, total: 0}, {failed: 0, instance: ingester-2, total: 0}, {failed: 0, instance: ingester-3, total: 0}], writes: {total: 0}}}
      distributor-1-f91ca284: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 0}, {failed: 0, instance: ingester-1, total: 0}, {failed: 0, instance: ingester-2, total: 0}, {failed: 0, instance: ingester-3, total: 0}], writes: {total: 0}}}
      ingester-1-678e3275: null
    rings:
      collectors/ring:
        ingester-1: {age: 9, state: LEFT}
    tokens:
      collectors/ring ingester-1: null
  now: {writes: 12, failedWrites: 0, queries: 2, failedQueries: 0, missing: 0}
- step: restart ingester-2
  change:
    at: 2026-12-26T09:58:59Z
    nodes:
      ingester-1-2a892433: {addr: '127.0.0.12:7946'}
    processes:
      distributor-0-0505867e: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 0}, {failed: 0, instance: ingester-1, total: 1}, {failed: 0, instance: ingester-2, total: 1}, {failed: 0, instance: ingester-3, total: 1}], writes: {total: 1}}}
      distributor-1-f91ca284: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 3}, {failed: 0, instance: ingester-1, total: 4}, {failed: 0, instance: ingester-2, total: 5}, {failed: 0, instance: ingester-3, total: 3}], writes: {total: 5}}}
      ingester-1-2a892433: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.12:8080'}
    rings:
      collectors/ring:
        ingester-1: {age: null, registered: 1798279131, state: ACTIVE}
    tokens:
      collectors/ring ingester-1: AQEuXQRGejAEdLFeBON21AbBnKwKwJsWC6dASgu8h4IMhiWWDZSzaQ+BjRIPmt6+EUhK3RVRioQXYF3WGuA4GRythpgdxYSlIJ4AhiCs6HMjhy/8JBgbdSgacfcoyI63Kh1slyyUfdMtuiQhNNRaGTf+Y2c4vN11ObbeoTw4mzw8/a2bPV5QqT+GQnM/kFNbP/knQkLynsdEGrnLRHfAYEz4utBOdfcDTs3fWU9Ya+xPpPhrUEY9G1L/JR1TcErRU4G4BFWfGqZWGSr4WNEYF1t1WLJbroyMXD3uJVxI5U1gV17IYHhPT2lsYKdpd0zfaccZFW38z15wirrQcwlRf3TXmWB2E6uTfTvvjn5JSPeJ5W6ZjBqdw4xGiDyNIPjykGi4GZOgmBCYC516mmn+qpr1BRidA6zPnZW4B55r3eafcdfaobsCeaI9ZOKjYGnOpQBT3KUGCtumDlh5qZz2Ianv9um2Q83ZuMrs97jyaBi9qMX3vfCnUL6bFyy+zHKBw6QC0sQ+DR3GETA80YOss9GiGT/T9myf1JEKG9ZJKKnYVIc+2iTx1d21L+3g4BcW4QgnWeGTg2XifosU4280+OVnFZXmfYhz7CVP2uw/MPXtgqAI7ivXV/MrTbH0biiS9kYjwvgiq+j67453+wkd9vxGFiH+clko/yPfEf9LNx0=
  stop: [ingester-2]
  by: restart
  after: {writes: 78, failedWrites: 0, queries: 17, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of ingester-2
  change:
    at: 2026-12-26T09:59:10Z
    nodes:
      ingester-2-5e489a8a: {state: left}
    processes:
      distributor-0-0505867e: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 0}, {failed: 0, instance: ingester-1, total: 0}, {failed: 0, instance: ingester-2, total: 0}, {failed: 0, instance: ingester-3, total: 0}], writes: {total: 0}}}
      distributor-1-f91ca284: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 0}, {failed: 0, instance: ingester-1, total: 0}, {failed: 0, instance: ingester-2, total: 0}, {failed: 0, instance: ingester-3, total: 0}], writes: {total: 0}}}
      ingester-2-5e489a8a: null
    rings:
      collectors/ring:
        ingester-2: {state: LEFT}
    tokens:
      collectors/ring ingester-2: null
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill ingester-3, beside a full disk
  change:
    at: 2026-12-26T09:59:51Z
    nodes:
      ingester-1-678e3275: null
      ingester-2-b0323b36: {addr: '127.0.0.13:7946'}
    processes:
      distributor-0-0505867e: {traffic: {calls: [{error: status 5xx, failed: 6, instance: ingester-0, total: 6}, {failed: 0, instance: ingester-1, total: 4}, {failed: 0, instance: ingester-2, total: 6}, {failed: 0, instance: ingester-3, total: 5}], writes: {total: 7}}}
      distributor-1-f91ca284: {traffic: {calls: [{error: status 5xx, failed: 13, instance: ingester-0, total: 13}, {failed: 0, instance: ingester-1, total: 11}, {failed: 0, instance: ingester-2, total: 13}, {failed: 0, instance: ingester-3, total: 14}], writes: {total: 17}}}
      ingester-2-b0323b36: {host: 127.0.0.13, id: ingester-2, node: '127.0.0.13:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.13:8080'}
    rings:
      collectors/ring:
        ingester-2: {registered: 1798279154, state: ACTIVE}
    tokens:
      collectors/ring ingester-2: AG1ZoAH3SEcEFjbQBkNczAgpJNgJE7KeDp0E5Q7/cXsRC4vhEpXr5xKlSjsUsbpvFy0ryxemocMYN7q4GyBndx9WO4og7ZyCIX1l1SPlHbkkeDsdJelqhiZTO9gr+uplLH3h8izuv3IxB4jXMpcRIjd1vVo4WyZGORU4dznTYs08DSkiQRxlG0Go04pB1K7XQ8RShFIkfcJUI3ecVETbXFT3O6VX2xNVXjvj/F7qZkpfls0DZGhkbWTOkixmua+AaG6K3Gj4JvVp6s1hanthfWtPVCNsx1zsbWIihHINEEt21OGseXhvH3p01ZZ74b5efU7j8YAOjy6EWqKwhkUxlYbVCXCHSdPyiSS0folhY2KJ4Cd9irDR64wkEzaROlObkYjiyJIcV8qT4JKtlDkwypYlDHmW040in4Ajr5+AmOyhhPz0o1WCpqyhJhOwAyZEsTk6FLGBP6e1neHPtv65kbpk8tC8hPzmvPKCgL2K0w6/l9rawRHIKsF2p5vBz0Tuwf80EMIqOirKg/b2zAphi8zQfL7QkstV0L2YyNFBEcnRqpB62JwBP9loD4fa6Mhy3RFiE90gI+beS5Sy34rtDOB45pPjE+Uj5R93gOhhE5rpO+F17rvcnvFAeCbzz7zB9S6Pafh3QKL4iOKS+qzKCvvEq1D8i4y1/KSRE/2dKKM=
  stop: [ingester-3]
  by: kill
  after: {writes: 582, failedWrites: 340, queries: 20, failedQueries: 0, missing: 0}
- step: after the kill of ingester-3, beside a full disk
  change:
    at: 2026-12-26T10:00:11Z
    failed:
      127.0.0.14:7946: refused
    nodes:
      ingester-3-ea4b2be3: {state: suspect}
    processes:
      distributor-0-0505867e: {traffic: {calls: [{error: status 5xx, failed: 9, instance: ingester-0, total: 9}, {failed: 0, instance: ingester-1, total: 8}, {failed: 0, instance: ingester-2, total: 8}, {failed: 0, instance: ingester-3, total: 0}], writes: {error: status_code 500, failed: 6, total: 11}}}
      distributor-1-f91ca284: {traffic: {calls: [{error: status 5xx, failed: 7, instance: ingester-0, total: 7}, {failed: 0, instance: ingester-1, total: 2}, {failed: 0, instance: ingester-2, total: 6}, {failed: 0, instance: ingester-3, total: 0}], writes: {error: status_code 500, failed: 6, total: 7}}}
      ingester-3-ea4b2be3: null
    rings:
      collectors/ring:
        ingester-3: {age: 19}
  now: {writes: 78, failedWrites: 46, queries: 3, failedQueries: 0, missing: 0}
