# Cortex 1.21.1, three zones, ingesters stay in the ring. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T10:01:58Z
    from: 127.0.0.24:7946
    nodes:
      alertmanager-0-078753eb: {addr: '127.0.0.24:7946'}
      alertmanager-1-8fd2ca8e: {addr: '127.0.0.25:7946'}
      compactor-0-de6dfacd: {addr: '127.0.0.22:7946'}
      compactor-1-864d6e2c: {addr: '127.0.0.23:7946'}
      distributor-0-5aa1f70f: {addr: '127.0.0.17:7946'}
      distributor-1-cc2f9f2b: {addr: '127.0.0.18:7946'}
      ingester-zone-a-0-d0f2f005: {addr: '127.0.0.11:7946'}
      ingester-zone-a-1-715c0455: {addr: '127.0.0.12:7946'}
      ingester-zone-b-0-b6be772c: {addr: '127.0.0.13:7946'}
      ingester-zone-b-1-d233f533: {addr: '127.0.0.14:7946'}
      ingester-zone-c-0-5bf7d827: {addr: '127.0.0.15:7946'}
      ingester-zone-c-1-aae1412b: {addr: '127.0.0.16:7946'}
      parquet-converter-0-e9068ec6: {addr: '127.0.0.28:7946'}
      querier-0-a67989a7: {addr: '127.0.0.29:7946'}
      ruler-0-3118242f: {addr: '127.0.0.26:7946'}
      ruler-1-1b807c9d: {addr: '127.0.0.27:7946'}
      store-gateway-0-e82c5086: {addr: '127.0.0.19:7946'}
      store-gateway-1-b0876b81: {addr: '127.0.0.20:7946'}
      store-gateway-2-2e61d101: {addr: '127.0.0.21:7946'}
    processes:
      alertmanager-0-078753eb: {host: 127.0.0.24, id: alertmanager-0, node: '127.0.0.24:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.24:8080'}
      alertmanager-1-8fd2ca8e: {host: 127.0.0.25, id: alertmanager-1, node: '127.0.0.25:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.25:8080'}
      compactor-0-de6dfacd: {host: 127.0.0.22, id: compactor-0, node: '127.0.0.22:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.22:8080'}
      compactor-1-864d6e2c: {host: 127.0.0.23, id: compactor-1, node: '127.0.0.23:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.23:8080'}
      distributor-0-5aa1f70f: {host: 127.0.0.17, id: distributor-0, node: '127.0.0.17:7946', product: cortex, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.17:8080'}
      distributor-1-cc2f9f2b: {host: 127.0.0.18, id: distributor-1, node: '127.0.0.18:7946', product: cortex, roles: [distributor], settings: {target: distributor}, traffic: {calls: [{failed: 0, instance: ingester-zone-a-0, total: 1}, {failed: 0, instance: ingester-zone-a-1, total: 1}, {failed: 0, instance: ingester-zone-b-0, total: 0}, {failed: 0, instance: ingester-zone-b-1, total: 2}, {failed: 0, instance: ingester-zone-c-0, total: 2}, {failed: 0, instance: ingester-zone-c-1, total: 0}], writes: {failed: 0, total: 2}}, url: 'http://127.0.0.18:8080'}
      ingester-zone-a-0-d0f2f005: {host: 127.0.0.11, id: ingester-zone-a-0, node: '127.0.0.11:7946', product: cortex, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.11:8080'}
      ingester-zone-a-1-715c0455: {host: 127.0.0.12, id: ingester-zone-a-1, node: '127.0.0.12:7946', product: cortex, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.12:8080'}
      ingester-zone-b-0-b6be772c: {host: 127.0.0.13, id: ingester-zone-b-0, node: '127.0.0.13:7946', product: cortex, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-b}, url: 'http://127.0.0.13:8080'}
      ingester-zone-b-1-d233f533: {host: 127.0.0.14, id: ingester-zone-b-1, node: '127.0.0.14:7946', product: cortex, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-b}, url: 'http://127.0.0.14:8080'}
      ingester-zone-c-0-5bf7d827: {host: 127.0.0.15, id: ingester-zone-c-0, node: '127.0.0.15:7946', product: cortex, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-c}, url: 'http://127.0.0.15:8080'}
      ingester-zone-c-1-aae1412b: {host: 127.0.0.16, id: ingester-zone-c-1, node: '127.0.0.16:7946', product: cortex, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-c}, url: 'http://127.0.0.16:8080'}
      parquet-converter-0-e9068ec6: {host: 127.0.0.28, id: parquet-converter-0, node: '127.0.0.28:7946', product: cortex, roles: [parquet-converter], settings: {target: parquet-converter}, url: 'http://127.0.0.28:8080'}
      querier-0-a67989a7: {host: 127.0.0.29, id: querier-0, node: '127.0.0.29:7946', product: cortex, roles: [querier], settings: {target: querier}, url: 'http://127.0.0.29:8080'}
      ruler-0-3118242f: {host: 127.0.0.26, id: ruler-0, node: '127.0.0.26:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.26:8080'}
      ruler-1-1b807c9d: {host: 127.0.0.27, id: ruler-1, node: '127.0.0.27:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.27:8080'}
      store-gateway-0-e82c5086: {host: 127.0.0.19, id: store-gateway-0, node: '127.0.0.19:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.19:8080'}
      store-gateway-1-b0876b81: {host: 127.0.0.20, id: store-gateway-1, node: '127.0.0.20:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.20:8080'}
      store-gateway-2-2e61d101: {host: 127.0.0.21, id: store-gateway-2, node: '127.0.0.21:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.21:8080'}
    rings:
      alertmanagers/alertmanager:
        alertmanager-0: {addr: '127.0.0.24:9095', registered: 1798279293, state: ACTIVE}
        alertmanager-1: {addr: '127.0.0.25:9095', registered: 1798279293, state: ACTIVE}
      collectors/compactor:
        compactor-0: {addr: '127.0.0.22:9095', registered: 1798279293, state: ACTIVE}
        compactor-1: {addr: '127.0.0.23:9095', registered: 1798279293, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.17:9095', registered: 1798279293, state: ACTIVE}
        distributor-1: {addr: '127.0.0.18:9095', registered: 1798279293, state: ACTIVE}
      collectors/parquet-converter:
        parquet-converter-0: {addr: '127.0.0.28:9095', registered: 1798279293, state: ACTIVE}
      collectors/ring:
        ingester-zone-a-0: {addr: '127.0.0.11:9095', registered: 1798279293, state: ACTIVE, zone: zone-a}
        ingester-zone-a-1: {addr: '127.0.0.12:9095', registered: 1798279293, state: ACTIVE, zone: zone-a}
        ingester-zone-b-0: {addr: '127.0.0.13:9095', registered: 1798279293, state: ACTIVE, zone: zone-b}
        ingester-zone-b-1: {addr: '127.0.0.14:9095', registered: 1798279293, state: ACTIVE, zone: zone-b}
        ingester-zone-c-0: {addr: '127.0.0.15:9095', registered: 1798279293, state: ACTIVE, zone: zone-c}
        ingester-zone-c-1: {addr: '127.0.0.16:9095', registered: 1798279293, state: ACTIVE, zone: zone-c}
      collectors/store-gateway:
        store-gateway-0: {addr: '127.0.0.19:9095', registered: 1798279293, state: ACTIVE}
        store-gateway-1: {addr: '127.0.0.20:9095', registered: 1798279293, state: ACTIVE}
        store-gateway-2: {addr: '127.0.0.21:9095', registered: 1798279293, state: ACTIVE}
      rulers/ring:
        ruler-0: {addr: '127.0.0.26:9095', registered: 1798279293, state: ACTIVE}
        ruler-1: {addr: '127.0.0.27:9095', registered: 1798279293, state: ACTIVE}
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
      distributor.extend_writes: false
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
      ingester.lifecycler.ring.zone_awareness_enabled: true
      ingester.lifecycler.unregister_on_shutdown: false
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
      alertmanagers/alertmanager alertmanager-0: AOmVrgEZFGgCYpGxA/rHaAUyW1AG9CbDCKXd8QkUt/MKbebyCpkMphAS4TYRVum1Ej9gNRY3+HMXOuO+GbxCqBsXgfIbJYn1G3vipR4WvdQepI9cIfVI8yT9VzUlKFELKM4dWypSz7srp0zCLOn9TC6SlLgx0Xt1Mkuo1zKnalQ0nBTXNhhDjjaRz6A62fx5P9ABtkFSduhBqSAgRXO9/kch2rBHfh4BSLFb/EpLDVBOoJLDTv8M2VFZnedU7Fq3VXrz2FahhkVa+YBPXY9TG2AuID1hq48UZLx99WcIKhdocK2taPU8n2nLDclstMS1bNy7523Ru+pum9fIb0W/XHEhshdzNXgvc3wrp3N9rOx1ZH6wdoPIIHhRDKx6dtAeepx/aXvmUgx8l6uLfRJEFX4b4cB+S5J7foYH439YUomAnydYggg7BIrGJISNzYw8jkGod5AKoDCQQYTRkK/655J7djmShZWQlJhlNZbYa0CXXIFloZiO5aVfqg2urervtX5SwrZIXj+3ZXeNuGwb1rjqGuG6lFn1usCcN7uXn6u8KU8fv2WNocXYU8HOQp7N0EcsAtF+gAXVNsRS1bXNlNzCY5bdL9V93edES97y3VjhHywx4cH8xuOpuPDk2iDj66vHq+xKoc7sy13+701+GfMX2WD4qknB+tpJCv61J/Q=
      alertmanagers/alertmanager alertmanager-1: AMHXmQFHK0ID+7oqBBKotQl59zMJiCJuCZO57wxDneUOdHAlDsJqVRLcN94S+72xE46OzROt3+oUaU5aFrOTNRcEJhUXPI6DGzftkB12FX4fdpWCJcYstCpmSOgsc/EBLYSTeC5C26cvQTMQMJIorDRJqGE3SF8XONjxETpcZDA6m+e/O15gQDxbxQk/O3XLQB4FqEQzYwNGD3SQSIm4/0jqN1ZLUSkKTHNyIU9Ctd9R1XsZVKtTw1YNnUNYJqcgXb2RxmGMGtdjOa/RY5k4dGPA4JxkqzbEZbcLymjnxxFqPVWcbHbC+G3DrTxujTMCb+Z3aXFJLwh0LfIEdFRgDHa4GDZ4RJfqeucrxHtLQ21/rtM1f93Tv4IywLuDojhkhQeZy4XzqaCJ74ySlO3HLpaHYqyatg7rm6sFy5xyHBWf6z2coVerq6Q6K7iofqRLqSany6wnfXOsL7jxr+LyeLSS1Lu2TWyCtzogBrlxA9a8JENGvcvF0L7laK3BZMdAwaWkxsTkEFLHEefIxyCUUMeQDejHyF+1yBN1dsg32hnIQj63yPo4csz99NbNEUgKzUK54tAA35TQAugz0NY4U9P9q6LZztlW3t6kDt+JZPHhK3pD4vCB9ePZ49Lmbq775nTJJOgm97HoPMyu7nqMU/MGPfj2CvFm+Bkalvor/MU=
      collectors/compactor compactor-0: AAj85QCWWXsAmOCUAK3K8gJLI3cCto9IA4btMQTjtTUGApo/BgXMYQYF1LAGqQI3BtaLVAeMX2QHqEJ0B7j1yAhiCtwIdciGCRNG1gqqoXsKrIlTCvtSPws9eusLVkT/C4MHbgvk4kUNTML9DcgFJg4BlIIO1oNLD3eylA+QUPAQK0HtEIdXahE+w/YRS6KaEXpAYBIKb70TaqPaFEuGQhR79ZoVDeRyFVi5XRWuf9kWCClxFjZpzhbRe98Xc0t8GDSV/RiYKsIZo/k9Gl9VoRqwsb8bRTrSG5Bq5hxNTnYcUGFXHHAVRhzbO/8c6LjxHRy/Sh1I+uQdlqawHbPrAx3sP3cfG4jIH3WvwR+x+DMgqY/lIL8L+SFVrHchnLeYIeKwFyKbwlsi6khvIvcCtyOWAXojtA7dJILuHSTfpywlnDDwJfVs0yYO3YwmJXYNJssF5ibjJEsntVCRKEK6vShdiRcpFg7HKivCPipgE84qdNx2KulMdirvdDYsi81dLJ2Lny1610suK4J1LlQYni5boiIujo2VLv49Hy+ZuCMxCJF8MS0e/zGTV8Azh2KGNC3G4jRBGac0UsO5NJBsFTUkXOw2vdC4OGYfgTh1qgg6Ux7aO2gvqzuIOZc8h7/NPcLcKT3YD0I+XMqAPpkaSD7816A/yEGGQShNNkEtJoVBjTBpQeshO0IizOVCYMUWQnFjBUOFt4VDmg5xQ/dxbkSEysVEo+YpRKduukUJm+pFfsjdRY3yCEWvU6pF/eNPRitlkkZXwXFGpbpHRsWpPEd+7y1HyidkR8rZI0iDyVNI5/G2SjYQdkqYK/JLB5aBS0uUOEtQNOBMiMccTf54NE42ny9PM+mOT68yXE/oRc9QgK8AUU77a1GfL2pRvNoiUq7gzVK+vfNTB8ugU304ElOWgZJUWbIaVNwngFVNjYdVjuZ5VZO2Y1X7/xNWc4gsVqHEtFbO6hJXQMpMWJUTcVksEzdZqvCGWdpj3Vrrj7Rb9MTrW/TdRFwBOZJcnMOmXQAiaF1acs1eJ7SyXkblLl9yMXxfz1sXYApqtGAUO/dgZuwMYIPCbGEwf31hQ4W6YV36RGF0N0NhtnzJYeeSo2HpL4xiKtrLYmSdeGJ49cpjJEsgY0PkOGN4ohFj8jNfZXxumGYvG+5mgUk9ZotAambjIHxm81eZZxIg6GcjxSRnu59AaBRquWhR6Odoy02faQfPr2kcyzxqaeE9a0AHFWuCf5ZsXglobSHlwm1l7nptrU1Ibb8xV24FCNVuMSYubpoYTG9DjDFvn/mycE5Pp3BfXwdwvdAscYrq3nG+xvZyhop8cz+TPHSg0Mp0pdiwdQC8jHWBtVl2E0kxdxKbLngHHKh4oRGoeNzAmXqA3mx6jZZMepzWQnqokLh64A4NezLTFXuil+B7utD1fLRv4HzjXAh9/iywfkcHNH50wdp+yHC1fxVJAn8vLi+AYGbXgxkR14NQiZaDu/0vhFRD8IXmx82GVjpShqRaEYc+zMmHr/SxiBNQ94iRWoyJCnZbiRJrGYlDjYaJgrOzidvG6onu5RqJ+BqGijPPR4q8MRqLrDcEi9v6CowpiVKM36C7jQGscY31AFCN/ACmjr9bV46/1BCP37SwkCVbzJBzrtaQfHXkkIYZepC5W6ORL8lgkU/luJFqvbORfUntkd7hX5IsgB2S2v1DlTtJlpWU7qqV5sX7ljFAKJaPw5KWqlXplybfN5ivXxqY2/xVmfJL75uQTXGctMkEnn/VqJ6SG9afbniLn6KozqBRTFmhPIwboXR0RKGzZTKhtkxeocn9O6LwbJ6jiYeHo7ggLKTe9n+k7uDWpVGio6bMNBmnly/Vp7zcyagA7PSoddVQqLsIy6jrtQWpShcsqXzsoamFyReq1dLzrFaI960YPk2tskM6rgiSfK5T++au82/IrwZLD68aFzSvXVRdr84z2rFinrCxi/aUsameU7Ikly21iMNEtvy07rb9JqC3tzuOuATu4rgrDH25D91auSYjW7lFbSu55Cf1umG4NbrUIuS7Bxqfu0ecwLtSxwq8eFvYvUfiqb3Ij8m+AeIfvmYi677A0+K/zkKvwBILwsAT9m3AHYUpwRv1lsGaoTrC/Ul7wwt4yMM/SrrDgL8jw8jYssQXhMjEXuPOxHhoD8iRoePJa1foyfIR/ssLH73LKcVly1ZfLMu0CnLL4/YpzR+/xs1LYO/NdSByzYppIs4woyTPRZDPz0XqhM9l147P7tQmz/0lDNAsj0XQS0Ml0SCC+tICn/rSgO8g0/ZhSdSwX1vU/R+m1YlpetXeAAfXI8pe1yeWRtdozX7XsHpN2GkXM9i1CQrZf7fA2ZKGkNmhDb/ajY2b27vZo9xlzGrduIIP3cpeSN4uPB7emr2+3wLIet/bFfvgjsfj4ZEPoOMDI0HjEIan44LY4uQghR/lKh/W5TxjyeWWM3nmPbms5mE3HOZ+FJfmvaYl51X+SOjyAP7o/Y6Q6a7b3+nvjUzp+QY+6zzex+0fhBbtnbWo7hidue+n8dbvz+CW8EokXPFoCSrxceqz8huNOfKZT+by097X8tsw+vMufOD0r3pl9QBRgfUPN/j1D68v9W3nTfWbjL716xX59gp2yvdKvZj3tWSS9+062Pg84uL42lk3+YhruPpQWa76mbjD+pt8ifsXsqL73Xsr/CzSH/yZUyT920i4/ji2yf5M3Sb+dxPJ/yAx1P+ENVQ=
      collectors/compactor compactor-1: AMN3LwDdDVAA7leBARyULgF+dioBiHOmApMu6QNMsaQDzs4zA/bRiwRu7LgEgWbwBRSawwYumc8GPL1aB0VOOgd6MhYHp8IYB6nzjQotlDkKcLFWCtbj6QxpPTYMtR8bDNy6DgznL7kM6DtKDT0DWw1ZbCsNbSt/DXqQHQ5qYSgPQw59D5/dCg/V9n8P5XewD+p0nhCX2GERYlaCEd+sJBJ3EL8S0jn1EwrS+RND2zMTTt3MFH7uuBS+6H8U6CqoFRXWMRX7MekWI1LGGAOwGhhmQ+oYdIkeGOxuyBkrJy0aE43mGkBSzRqPmkEapUHGGtRcfxsJVxEb7M8+HAh95xzYCeEdEbI8HdIGJh4OUyIeHbUYHp0HySCOAssg1rwDINkAAyEH+I8hC83ZIdQ4/SNMMk8kArlDJA0V4STBoS8lY8nBJbWScSX77/cm3m7qJurwEiceq/0n1gMgKNROMijXuJYo2D4WKYbHsynTPpcp+J6UKf9VIioP2uwq7AYRKu+wlyueeOMrs6kOK7d2dCvg5MssBNSQLHRddCyyM3wtI6VrLZVYFi3xWsAvfZr4L5XqSjBG1hYwn/2dMVZF2zGatRIxxI8xMcZ4zzJrrOAytwWpM824CTQ9XPw0SNpYNEoDfzS9MtE0/w/ZNa4sdDXgyLs2f0gSNs1yRzbr0CQ3B+3MOXLSOjmVD/Q6hINaOtsEwjsmr1w9jDvXP/bgoUBRcGJA1HunQYgfdUHQTQtCtW7OQxZUvUPFPBZDxdoCRD+UEURAgRtES/HJRLzwlUVFjB5FX7jaRW2n8kV9f/9G5dq+R2LutknelqNKjWbjSymjg0ts+jxN/tdOTm/7a08TKTZPUpglT7TSjVAHGcBQJYIPUO0riVEABYdRI284UWqpllG2RKZSRRNLUlbth1NBxdBT0q2uU+RC51P0ejxUVHQJVMJwaVXENPZWJwpaVi2D7lZ3tnlWf3DlVwSLIFc6j5RY0tHBWjPwpVpIpKxae6b0Wwhjolwlzshc54NiXPQRQl8gJ3pfROiuX0hizl9T4flfc+dwX7F6s2AwRxNgu7WIYSQYHmHVYPdilvk/YrhEA2NJqgRjTlIRY+UyYGTi0bhlNv+xZlzKLWZewJJnQ9HnZ1p0dmdvdZVoHAP7aE2AmmhkcJlo/xQ+ag60a2qsKqVsZATIbLXcDWy2+fptGETQbaIcuW5gUTtvHpMvcOQGKnJ5Vwtyg0d2crSwTHK15b9zHr5odAnGEHRUAWB1QvrRdgOd1HYSh8p2Eq8YdjJSTnZJDyd3K+oleAc2U3g0mhZ4X3PkeHUqR3izT8p4vOHHeTxiBno18Ul6TSCFetPcxHtsxft7n5Yye6Sy9HxfCjp9bCx4fdqDuH6CHKx+wcOWfzQ1Yn+9vTV/z+g+gX950oGIexWCIQx3giS+nYJCU7aCXTvlgtyw04NSUViDjbiwhCBJuIRHmSuEeQKRhLsUS4VRpjOGHjzjhqzXv4hG98uIdJrxiQJ4bYludFOJmr8DicPezYn9nJKKTBzri5aOjovk4qWNKL1TjcCV7I4GVGmOb/JCjoo+6o6OY9uOuqjqju/yxo9yIPKP3NP0j+UxMY/tFL2Qf7nzkJJveJFX/9GSF6G8klB3k5JpnByTHcg4k03IH5NTfTyUy8gKlUgDh5WFdWaV3rjcljacw5gY83eYq+inmc4g/ppfyuOar6EMm3sxX5w2p5GcRpLrnF1we5xs/n+cskXTnMeck5zp+E+eGSLOntGBKZ8yv3Wfe5j5oD6YVaEjNBqhcOC7oqLu+aLeHl2jYNxho4O4H6P8KEmkJfbjpNEpAqTTVeWk/NaDpdoPfqYbI6qmNhFIpjqWfqaiDXqnPrcGp4pNQKeKcDWnxchmp/21H6hKIWWpVVanqiTm6attjr6toSrrr1ANla9hF8uvaYqPsCins7HJYX2ymH0gsqLbqLKxqKCy4/bXtECOYLTFLXy1FJAHtUUoyrVu/EC12wb8te6w8LYTeCW3LELGuRbQ4bmkWkS68fgxvBIq2L0yX+q9v4X9vhTkb76nBkS+rNxAv0VaBL+lGiC/tAfAv8gt1MBh62HAr/hWwUWm3sFshM3BoHRRwk+c0sJ5Z4XCiMbVwokz28KS0LbDSjIVxDgXXsQ7kj/ESmocxPxx08XYIRzF7pYixqbqXMa8ogDIJiJ9yHTEeMm3nW/JwDiPyh3JxsrFDJHMAu8yzOFP1c3xj87OHc6NzmhNj853k5fOlLJhz8ME3M/L6qvQm1te0phln9KzJzzU9uaM1jsX2dZd85HWenjN1rGo+ddTo3zYmfoC2f9pr9q2DxHa1ExC2yYSPduOgCPcu7ib3OENO9z03eTeDpUu3vEJ0d+5H9Phm2f74ror1uNGuZvjVh0v438OxeOK1jjjoelO48cjYOQkp+jkSoYB5NUj7+WG3NLmyssi5wTmlOdgd07noExP560IM+e92X3oTZ086GntY+n6GofqRqDQ6st4U+rsd8Ds2n7u7XD03u3Y3IjurKUq71GJEO/NNYjv2oYF8APBIvDA9azw8LMG8bn3zfIj4PTzCcyM8x7+H/O48H7zzbWB8+WuY/QtAsb0p3He9LAxy/U3OzH1aZEO9dyDFfZ17LX22am995SUuvfD75D36oOL+IZgyfiKwL/5ClvA+XMr8fnnc9H5+ISz+qEk7/vQaAH7564p/Ituw/zGn3/9mVPg/oDxTP9wFwk=
      collectors/distributor distributor-0: aFTIEA==
      collectors/distributor distributor-1: xFjcYA==
      collectors/parquet-converter parquet-converter-0: AAqkSQCIm8oAudxxASCWzgKUjq8C27PQBMyBJAUgvW4Fl232BbDb/gbU/3IG4zHdBvYIiwb/Dy4HFHHLByZkNwdlF4EH2+1FCAnwKghO/zIIVPEFCKBalQjNo+QJ66WDCufNTQroYxULZl0ODEptQAx15+sNNxphDeeuEA5iiLcO5jFND0vnUxATljcQTf+JESca4hIW9xcSGe4hEjQUcBMKox0TP1+7FCg8eRRjfNYU/+nSFh/1lxaRuIoWo9y0F/r+uhf83M0YSFvzGP8EdhnFiswZ1IeIGeEZdxpBb+IaWUcFGuNZNRs8bssev7/XH35HWSBXqlUgifn0IUxtuCFW7p8haw+iIbvO9SJj8i8kUjThJJlVYCUzRpMlfq4eJcpyPyZfAJ4nKKisJ+0CQif1Ay8oo048KP+4eyken90pbbSoKpprzSvnCeYr9xW3LBmrwSwuqxUsYBDcLPgdpi1PqpQuoExILs65+y8xuWEvTglxL5KVyzAGYvowpxpFMQLYezFJgvYxnN7DMceIrDI0Rw8ygAx9MoCgVjLSnTQzgl7PM4YOjzOLXbozwH5PNH3ylTUmzFA1Wa5mNd6dcDYcBL82mZ/BNquFLjcsah03URM1N1sGFDhpK644vKcYONkJYDjdTPc5q5t7ObUrTzm1RDc6Fr0MOyNwvDt3N/Y8R/mmPWlz+D3jI7s+foKmPqhvxz/pHRI/8xlyQB1/80CZPG1AuOk8QoSAYUOKjdxD+iAyRCQ2zERMphtEUy02RMoN9UVx13dGFhheRt8quUcsN9pIOTeMSEMCDkhhJLhJPr9iSaSUK0n5eWtKDHjSSoLw9ksqf+dLspV1TFiybkxjOxhNtdBdTmbYFk6GyZ5OsJkuT6djzVA8+shQm0kfUNtslVDtQ1BQ/BDSUcVBuFIAFdRSYZ33Umeo/lLR4aJUMGQnVXlpT1WEZVFVwPdCVeDSTlaWBJJW9HRCVzJh1Fd9Kp5XzD2QV/0LUFg1N9BZVb+KWWLamVnJURtaCLR8WieiClpLXmBaXs1vWxBYk1s1J31cp53IXLShjV0la8leBXTuXku1219RWC1fU1cNX52xjl/9AlhgsTLeYTF8k2FZnQZivEKXY1IPbmOjW2xjp53AZKkMqmVIiQxlSwzZZWOHimYHa+lmHAiUZ1ui4mef2exn5u+zaA49kWkq+oZqaJ2wanx3T2q0cmFq6Qhja161yGvBo6NsOiKebLpK+21BdrBtq9rTbganVHD3DjxxXYEpclWkWHKNgbx0cDqMdUK1cXWFCPp1uVgYdhICNXYkGzx2MWeydom+/XapzG93b+cEeDzuhHld47t5dC5TeaO+HHnCw+h55Zx7ei4QVnx3kv58gwX+fJpOh3zRV3588FMufi4/2X4wgvF+bj/wfpsrp38Z0Pd/1IGbf9vWJ4AsWsCAsm5HgOxwwoEC+GGBjNwHgdjuqYHzAuGCxSi/gtPUsYLXWMyDQf+Ug0WAT4RvL9uEnG8chY8ilIYo5xWGaqSWhoEKr4c1HpuH5TIjh/pFJ4gUk+eIFR3TiE6fAYjUD6qJJWSiiqYtFYtQvOiL8u4zjCD58YwozXSNixjIji2M7JAMEY6QPP3wkSMXz5GZgrmSdBx+koe84JKIwpOSxk8PkwRr1pMZh6iTSXJxk5XHeZOzl7+UJhQLlHXKIZR5yCqUtTsLlYUob5WtdZKVuEcHlpj0YpahPNWXmV7Fl/HeZ5iM9GuYpmP5maigqJmuDLGbG3OAm9ymvpzmjN6dH78KnblG9532DQKesw9Lnw9uk6BqCf2gmapSoPxcVaGEo7ihl+42of+BPaL9AjijUkTwo+sD36Qoid+khsk/pSNV56YZXVKm27gIqCMdD6kzukKpUHwVqZB++Knq3Q+rE4Haq5iBKaxz3Mesu3uqrO58Sq2xInWvALNHr5JHaa/nOVev77kfsJ96ObEanP2xR+DYsXSk1rILfu6yJo7Jst8nCbM1AiuzThlctA8f3rQ+jNm0YlfttNKlMLTrvEW4FNTDuCmZqLkJDV26IGkRu8tQWLvr/Jy8i7MuvOKTwrznB0C9XJMava062L3MFn291z7RvnR7Qr8kFIm/OSL8v4QBt7/7V5DAfoPJwRcLRMEySOrBTLDkwb4RmMH7CLXCQBhDwpyBMcKsfa7C2tHvw1PFdcNT7BfHxSbGx9J+rMf8F4HIUWvByOUSYskkkuXJiBxcyt8ShMv594PMXfhvzbgfGs3ZjEnOBHTkzkH6Jc7A7ivO8vpr0DIAQ9DiHJ/SWSQK0p5tKtPqPd3T8OcZ1mOPN9Z4Kw/Wn8SO1towcNgOYDrYH8392E5SddsHggzbgcL/3JU/F9zRl/zdcFpV358eq+DHwE3hS7cB4YkUiOGL+knia5r24qjOtOK2up3jfCIj45imt+QRh9DkKnIf5FT3KuTfdGjlOC8S5W38LOWckLPmDeKp5ibDz+bcp7bnH5Pw6HseT+lbYDbpaBk36iZMT+p+ubTq8+s56zDfquteAX/rvt2u68jDauvS8r3sWEtm7NmUWO12/pPtxkXE7gGPSu4xgO/v8nkb8DzZlvDWu/byfrJO8ofZzPKvC6bzBZlm8xmRLfQco0v0Q2/L9JLPh/Uce5X1wrAg9fk0bvX7Ufn2O++P9xTuBPeODfP3l+/a+SvMK/pNjNn6aZGF+r/LpvuGqxX8D5B5/EWFgvxm/4X+VSCj/nEAqf8x6vE=
      collectors/ring ingester-zone-a-0: AG2hAAONfXIDtlIZCPdfYA4iJ+cOZzJ0DpHb7BKyhVwZPcqCGtRhHR6xukgfoJbyICHkvSRU+bwodgzfKlO7jStCLcQreYMGLPdu9i0Aefkv1hV8MiuNVTZ7h1A28VqUPkyggkENWlNFO1huR1tkQkenURxJZAhcSbQTeknCRWxJ1vQ1SgE3sEqAzXFOZaXkTqRr3k70E6NS2nqSU2GlQFpxGitcwAc3XsodDV7eYbZhHK8QY5JjAWOgTapkA4JAa18Edm0y2SFu+zlacBXX83NLPVJ1uVoJeAG6mHpC5v97mCsdfwgjaYB2kLCCJprqg/8qX4W0CUWItpd/jUBSqY+g6vSQ0iM5kRWNx5FAgTmRw6ivkyv+aJOEH6aUI8i4lWPuB5ffg7GcFCGXn8JuyqFM8S2hWsyYo02BFaNtSt+q6n4AqvpJNayVUGysx3CorSPfy63RuASwciN0srLxbbMb7+i0SLLntt/TB7cyWiC83HQLwMWB7sGRSUDC6XDAxYjhBM0JAd3SF6gS1DacKtSJL17Uwr2s1TDbjtZ3sD7Z9qxu2ou559vWRizdddUc4h4lk+Nxm1/jpGaB5cFarObpV//pVUuh7DL7Ru07awPuHPLs76RPLO/CAlrwcxyG8JkLvPLdx4n1AiFi9SLgaPimmef5ZFH/+zHwUf+Xh+o=
      collectors/ring ingester-zone-a-1: AZ0XuALjAtgEhtT/DdlTthCcKMQScfkqEoB6YRKWtIQTXDoVFEaGfRVU+q0VdZBIFucObRnSMxkaKxFRG4/KuhvC+8Qddo+tIfXl7iQcbqEmZkXJJ9QeMS1/eiUtvqSBMWOuETHgeR8073ZuNrY1vzvpKt895DWgPolIYEDEa/1DbHCFRcbCnUfphLdJo69bTcf8vVAICkVUnGq+Vy//rFglJpJcb6x+XUZHO18RNpZjgCCBY7xkhmQ63mplZJcwZ1COLGeqPgRr0/Nkb8fEum/QdeNxTrBXcYxBinOUMXp0KRCcdDdR+HUmnM52XovNd72sGHxa54V8u84AgbNBPIIwnyuFHw04hTn4qIvdowSNp2yxjb0fRI91JHWRwwZvk/bH+JUIy5SX+EjrmN0SlJqN+X6a6rUcm4iAfpuQImqdSsacndSfE53/2KieeKpfn8Tw5qDWqX2i4qhlrIi/t7BRzmuxTTPOsmivw7UnIdy2BFYwuKUhKbpTVUa7U8FNu6i6Y739R6C+hbsrwSojNcL7KJLDPP6IyD7YcMizS9zMSRtl0JBsTdEvsyDRbnyn0ntlUdSUUEzZOe7C2ZrPeODgOxPhTw245BLIbeffBqTo3+Py67p12O746dnxdCgP8zIJO/PS2Nnz9H5y9S5dcPovL6P9OXSa/VO8Gv1bYII=
      collectors/ring ingester-zone-b-0: AWFESQIpS2UCfxOgAy2b1QhrQkwJQOd3CgTPrQvuE2IN+HKcEo7bMxMdMA8TqaXPFBJbGRTR4GoWEb+PF7Fy6hm57P4cuIP6Ht93GSEmKeEksz8vJqtm5SlSjwEuKMKQLlNCbjFejV4yyzWxM7fcvTWg9JE7at+WQdt5nkgu6q5J3ko4SfxTgkvwEeRPei3yUXlQ3FH0iK5VIqs9VqlZZ1hps/RaGTlBWtNxc1rl001bDKL+XLIEel3I5n1eT6j+YdJTiGJowa1iePx5ZZLivWckrU9rqoMbbTWW8XGc7f512kKyd2FzyXu5+hV719ayg1WhDYlqHOeLiDrLjGfeKIx52wyMxgHTjXEyKpO8ehSXeJyYmReFR5s+R0ScTPPqnR6I/qSk2jCmCd1wpow/4KeJ60ioOw2fqUQ3kamoqFOpq3JNqhEcEqz2k16xIEoIsdHm1LNCAVu1hpKttY3Mt7Zoy0+3Hxg2tyt3g7v/jwq8fFOdwx4+tMM66B7EnsExx9faDsf9SU/IIID9yxQ4v87Wwv7Tc2+n06lvENQ315LWHwQO2TLH9tmj+znbMEhl209iSNxwGvDdbnQF4ZBu1ONx3W/j1WHr49rkzuS/rBjr39bD7ar/E+3x0arx/eI98rQiEPL/Opbz5GeH+o4nLvqyEx37kYNo++tkJv1fbo0=
      collectors/ring ingester-zone-b-1: AAwKoABEzHgAXw+NAbc75QoiEjcLv/HxEXw/sBJaiPoS5nqHFZMHSRgralcbctUfG6NZ1x0M0Y4hbaD0I+Yn/iT91iAlFIg0J0V7SCjbY40pflRPKoRm1iucLrMvnLlJMvQebjO0VG41lOToNdDNXUBgzhVB42kXQuVe/kM3vAREUud6RVHUukVcsNJHLB24R1wTOUykvm9R2VVUUyz1mlNtq1pUSjGyVFYXw1SFlQJVVTfRVWyd4lZYd1BXMPigWQ3rWlyGFTpgb1IzYP9ezGKdweVo3cMzaQ/hompCBSRq9ANga21V4GzuUwRzqluRdGhCT3fdbFd6J5Gdeqkbbn8GK0N/5hxfgBkgV4UsGMWF6YC6hwA0yohCpaiIrSN6ieqpkYoX9FmKYfeMipSjIYq6NBGPTRzUlaKmFpe7TcqagvKJn8/GtaFJQvuj3buUqflMi6oeLPStAh8NrjRIK7AH+yG5XkqWv08GbcKsZEbEqSmDx0HEW8gQLxHKL8ksy43WGsvudfDOsVMjzuLX9dIC0Y/VvDc02QykSdtOfBbbt2DY3CncWNz95TfdTHgc4GdUreDQb5ji/K0l5BiopuZ8xj/oaw9X6bqCH+qkgfrq0GaA6zV6A+wrqT7taSWK8pE2FfOj//b1/qUr+t2DVPzqfQ3+UN65/nbp6/8vwfM=
      collectors/ring ingester-zone-c-0: AR0H1wGIic0Ed8aKBdcwhQiJcK0KLtaaC9Dk+AyvulsM9rudDTeVtg7AsPwQf88/ETbCFBFqsBYURNR2FiTivBcUUqsYxWX9Gwjbsxy43BIe4N4bH8t2MiBUjCIhTMI8I5lvgCQuRyUmN49gJuHreidyuCwo3q5SKTIF0ylIBkUrR3lRLPYe6i7PwKkwDB69M0yntzPD7ZI2EDugOSFxUTud4JA+zAklQLOxm0Go+e5EYHqmR6N/tkn4C1lKS/J3Tv4r5VGzZjxSAQaJVGOHtldKZ99a+DdgWyVIklxmbCddz9F7XxmiwmGNhxxj/WijZm2cA2uWeSBtiAy8bxErD2/KrEBzCLhdc9LBJ3rJPRx7u4pGfXfiFH4W6Jd+c5dNfxLtd4J6gHyEY8GehVO5WYZxPlSKOQ8Viq0Hb47P8Y6SLC5plJ0ngJaHpqWZhUPjnor39aWeaLKmn8JZpy1oG6kOVzuqeGzMqqI6qasyGFGruDf9rE0YPa2tkgezrXpytNmVJLc70eq5Y430ue0kgb04p5K+DYphv05w+MTfpjbFR9FZxjpJ7MdfTI/J1iZxzjw7b9PVH9PUj6Xd1OsNQ9ZwDoXXELCy3Uyx79+Bn6DfxJ5I4pmkqOQBUH3oBaIt66E26e0Itsb3NViU+k3f5P1Ybn3+W12u/rho0P/NKMU=
      collectors/ring ingester-zone-c-1: AVQjPwYY1sIHtdb2CCU/5whoQh4MZ6nSDdj7zw4f0l4PgpcVEADf0hWWlQIVoENfFg4elBZ9lL4ZnNcQG0KW/yGeC9UiK7VGI+opYSQJzO8nv3f8KFTItyydGEQt7t1hLsAmBzNKpW41Djx5O3aM4D+ZbURAlnpfQN/KT0ShR9tFoj86Ra+UaErKtI1MxgjUTvG7KE8j7QVPYrotU7T85VkD90BZB56FWuTXiGBCuA1geyYxYc6XCGL/n6pkHXUKZ5VI9GeV6KpphnjUbDVOtG6UOJ5vLcu8cqiaxXLefP53g5C8d7QnyngYEqF4qIHYe+8lCHyBO4t+NE/vf/Bka4DEXoeBXmyWgzAUToVkiLmHGlsWhz9LlIz7BieQPgBZkxmnz5Ncxb+UFvoblZRTuplZLmScwlGdoFedvKBez/ii1NZmo/cZPKWbTCSm4WmgqFjC9a4mqA6uPzVCrloXPbIP/BKyMIYCsqdgdLRWJEa3CQF4tzDT/LexRZe4DTrauC5a/rrHVT67wyOovCutlr0XlyG9uouHv9UPkb/xC1HAhk7kxWhZt8Y8OMDG3NeYyiAjUcpyFFbPgRjV0P8vXdKot+7TH+fM1YHhh9oA5M3aj0EM26VzSt0WcPTiMevz42IjwuQEb/ruR0S67n482vEQhMn0GD8m94Ihcff09hQ=
      collectors/store-gateway store-gateway-0: AFTijABeahIA0CtJAOmOfgE8FeQB5UGrAktKpQLa8IoDR6crA4u1/QSmRWcFwZXKBkijewaRxMMG5VEaBvjIFQeNGHMING2MCO4xGgkckfAJYYMFCXvWAgmEQT0KPUzACkOL1AqSEhoLT4xwC2TCfwve6hkL4tQvDBhREAw9t+QMYMhUDGWwyQ1CflINkpDNDbhACA4i5mwPu6/9D+PJaRAmDOoRRbxrEUiUpBHPCicSJxhIEph/ABKp5aUSqqKtE+oyLRP34cUVwwfUFefrZRYXE/wWKKz7Fn1UeRb23lcYU2xwGJ6uSBisuQUZOgcbGT4qdBleKe4agR3UGqInlBq1INAbX84BG/3GvRzIc8EdW0AzHWp+0B6vTfAfl9YdIMJH4yDorN8hWg6lIjB4niLjEPwkWYDxJWQTzieaAxUn1qqBKPAfUikmYeMpMazIKdVTKioBvUQqJrcqKm1/9CsRuqQrYkijK438jyup1xkrwu6mLV0rGy2Crpcu+0u6LxZvgy+l5UswOu8lMHe5RzCCO0Ew4N77MUL06DSS8sU0xLjeNuDlmjcHFfc3EGudN7QN9jjJ0Jc5Dh5cOXKsqDmfuME6eaJ8Ow6TSDtGLpg7wC7oPJsHBT0Aibw9a/DTPckffD36NXQ/Bmx8PxZRdD8sS88/l0kaP6khzUAVthJA6ry4QQ/5b0FXkW9Bv+anQjv85kLeuXxC4P+1Q4+15EPw8tdEcEE2RJDKvESSSGdGE7n+RqLhjEa4ciRHDqF0R2NqWkdjd2FIK7DASUanSElI20RJb/sESYdiIkqRm5ZKxLLJSwJypEvWrrdNIy7zTl5FS08QU01PP04qUCjbo1GUf31Smi0pUq0rEFLxmTpTFD1fU0cciFOSu8RUfbB+VKv/6lUMoOJVRjZrVYEvrVYPbqtWXpp9VmICDlZ00sZWrqw3V2x6lFd83atYF9tIWFV421jo7M5ZNg2mWkSVglqssyRb5xDnXDkgzFxhz1xcbeTyXHWDhFzdD+ddEqABXZR30F6gMBVfUYZDX1GWQV+uLGhgV774YLocqWDNWOJg5GbrYQECA2EQJ6xhatWMYf/NIWIuVN1ktvoBZO0RJmU6Wrxl4fOCZuafcGc6RzJn3t5LaK2IgGlpspdp6f7gaqbf02q2NUZrLAz6bLfBQW0wPjJu9FpbbvvxM2+e/1Nws9QpcN8REnFVM95xY36rcWjFp3F3brJxhR0pcgV1d3I71qRzACi3c4Vpz3RyjFJ1BGwldXhIjnXuEt92MIXPdqMsa3a9Y2V2+grLd4ZxX3eIwYB3697ceLE5Enjhfud5E68bekUJ9HqtRWF7kYQZfAqLwn1Bk+B+Fwamfy1EW3/L6l6AJWN5gHbcY4E4bZaBX6uagWhZEYI/kBaCaIyFgzadgoNTnjGDaCNlg3VxZIPN4pSEs9BMhO+FD4X6uguGcAtohnz/QofxDnaJKMeUiUcLp4lPP+GKlerviqrWpYrwlMOLjk6di/tYNozDeEuN+ER6jjmiEY5HltKOlthJjtcbFo7XdMWPDcqKkDdc3JFmHhWRbPAkkaJW+JGkq42SlzyfkuMBSJMn09uTnQF2lAz83ZRCXv6UraY8lMWnIZTHdgyVD/zClmfTpJblPEqYDsmomOZxfZk1dyeZr86qmxW4PZut1F2cUHdhnIfr35yRd+udxlP8nkCJCp9WtL2foHu5oGnWi6ElMCehrWTiodF4L6HvtVOiCZffox6RTaVZcyqlYPfqph69+acG1L+oCA6aqCe2cag/yYOpFwPPqczuwaooW1aqinXdqyvp2avvdrCsIFl9rIkYPKyduo6s+aU3rSKUna0k1jKt6VU/rfjI/a5hIXKu5u8LsJIJBrIdA1SyMooEszgd27N12ZSzsKektHUw/LST9Jq0vEZ2tMCocrVbg0K11uC8tiYW57bcxpq3Ra2lt2SNmbgizUa4MOjzuG55f7h2p3C5EpIiuSJrc7mrlsq5vnRnuhIW97oZUI66ZF6fvFcRqbxlUYa9VZHwvaXGyL2pUTG+gNc+v5GXDb/AzpC/0BHiv+l3Z8B3z9TBRiPqwU1MTcLKOv7C6hNHw1O/NcOdAyXEKjADxGR+oMVU/LHFV3NhxW7G/8ZLGNDGmLxCxzYPM8eO6gLHxMRox/s/88hwWIfIcHFkyL7yt8ugL3HLxb7vy8duJsxmZRrMpb10zcDKO86l8lLPUMtZz469d8/o5wfP/9Sa0EIciNBcXH/QlAmp0LoEbtF4tobSaDDZ0qJxK9NIY5vUH96S1IkX6dSv2RTVF1eY1Z+JHNY1jbPWQELE1mSNMdZzE83WzhBe2V4EJdmPX+7aE5y+2kh6adtYqYncXGr53QQ4nN7Ch1PfdVIf4bbie+G3jcnirSiy4rj7YONyJrDj6+dd4/dUX+QE02vkW2Vv5JxZR+W2iEjmVPyR5l7KMecN9m3nMFui53gH/ud9VN7oMSsI6E5YjOi7g9fpC4Vq6eheDOoyx27qZLj26n3gYusatoTrRo/K7AGE0OweTIPshqlH7XDe0+9cSJXwV76H8Kp8JfEsbnTyEmwh8kzfd/NaRgb0LjBV9ISa2fUDrnj1tcno9dcnG/XbWwP1+7dy9qeL3vcpxDj3NRyR9+Q4Yvg92Tz4pBql+QpDjvlOyAv5gCxm+ceZofpTUKb6rBFQ+rA0xPtDrkL7vCMf++vc1/wPQVT85MWB/kgjw/7t3Io=
      collectors/store-gateway store-gateway-1: AEnYngDTfE4A32mMAPI5tQHwwXECG68EAiPnHQJkapECg+w/A3OZBwTkaV4E5ZS3BelRYQa3Y+sHqyj2B/KGKAf6zU8ICJ2zCBoh4QlArG0J1MewCi98YAtEsxkMOqUIDJju2A0yW6INg+BQDaZsHA+jvDwQE2F+ECTdVxEsSvIRvgGsEn5+SRKNzFwSlbDbEyYX9hOE90AU61AyFSzAgBXY4bAWKFyZFisLMhZmJf8XGGiyF1YznRfn1S4X/OVqGCPzZBgrwpkYMGjkGa5faRnXv5MaKIqMHB7O1xxyPZwdBA8oHnKH9iAtEV4hOZfBIdIxPyIj5X4ieVCOIpsSDiOrjpkkaIgQJOp2IyUcC70lrqXjJmC3vCayZMQmzY+PJyDJaigPh2goabA3KG7XZimVt2wpubghKiNvpypUGAAqwA1GKyAU6yt7decrhjR/LDk1YixBktssZrDVLQJy9y0fbRQtYF59Lqe7By88BJUvYK6cL6o2RDD5LjQxAsPHMQQWfDEHWYoxwjTdMeb1rjHw4A4yyJefNAVnsDVP2qY1W4BxNa/H4zXCdho127bpNe0/EjZrnU03LcFuN4DhMzesvg83ylAWOBZzMDjfpoQ49TumOV7Suzlsxnc5kxGpOfhpvzoPDHw6K+WlOjeugTpQD+U6nzETOqo4yjwZ/Bo8WZQnPX6oMz26EfQ+JM//PpAfWz6xuHU+zsSjPxBYP0CyON1A/AbpQZ2qhUKOk89DMYgPQ7o6E0PEh4hEN0XYRG4FJUR4TZhEh2ADROWDLkV/qSNFhka/Rex050X8KFNGNR+7Rm/3TUbl6PJG54JrRuoATkdiTuFHzD2USIXK9UiLu5BJQfj3SUxJcEphRVZLEaZ6S2Q4/kt48BdLeaocS6it0EvdaYhMBE0jTGtQ4UxxJ9lNFnfgTwPjqk8tuz9Pd08iT5X3MU/30XNQe0zlUOn1zFD9/OBSXcK4Uqx3llPqs1FV36RYVhi+xFYa2v5WTA1rVoXmB1c8xr5YFcYQWPIHMlj1Pm1ZDjknWVNWLlp2iIBaokahWuOZQVwr3KldFcAkXbo5gl3KLuJd0NNDXg2zBV5jbGhe91++Xy27JV9h1Dhfk2PUYDbW8mGRxoRhzUc3YdAquGKNbT1ij1SOYsVTnWMU9GBjPKxNY1w1n2QXACFk7wI9ZP99M2UUIthlF4ZgZazuhWd9ZEln15gxaH4+oWjt8E1pLFleaVQETWnzMCJqs0xQbgL6pG+LpPRvufpIcBTxaXCYUlBxVGe+ccd+oXJEnrt0wwgudXtswHbGhxN3e/XbeCz3PniQW1V5PHbJeaXT/nmuIhJ7gO3yfM2mhn1/ozF9tltVff/OpX822ZN/RI20f48oxIB54v2AlUAZgO8ilIEw9AyBPQ59gT/Vm4GAq+iBt5ckggHXIoLTOXaDfByihTGjTIVfVNmIOcBRiGMDYolPGtaKOhG0i5KyRowDLIuNPPumjblSJ43d/MCOHOHOjlEpHY51hQGPKorRkRZDvpINNSySrP9WkxKReJNvJVaUQN9alNPggZVix4mVck/3lag14pXdn6SWL0o+lo7uVpa9LBuWzruul51WvZf/pkSYOplZmFBbVphxWyKZbjk1mcmpyJoB0MCaOYOUmwnbJpuQ4R6b5XP7nDQo/506oPud9fC8nkK8tp6ZUBSetI5tn6YGw6G74sSh3KxsohpBc6JnCVKj3jUOpAzMpaR+BKWk5SMmpZID16cD+BKpjKWeqfEF76vJ3aatLdIMrTb5mK1LdjqtjQNurklORK635FyvFBVmr8auU7AgazmwUZq/sQ+wmLEStm6xJH05sTI/lrHLa1CyG2sjsii/DrKlpvOy5ET+tH0sfrULUoW1mbo5tcKGeLX78Sa3oO2qt9X4mLfXASK4V5j1uJacV7o6t/K6pUvou0NbULvwdSW8JDJvvLEkO7y56xS8vh7CveXlj732Omi+COULvk2L+L6vSuO+yUKlvxBwab8kt83AHVxEwN2h2MFQQEbB2lTZwhKhiML8b5jEHIzxxCYf4MQqQ8rESEC5xKDg2MZtaKrHVK1Px6Tk+MfP0UDH6Dx9yBcOAsiiVlrJMA7lyZSqL8oyhEjKTNRMym6lwcqVIdnK1Ergyucdn8thTaDL9WNQzCAtZsxJUnPNij2FzffjV84D/sLOGbMczlYrr88swnzQFiAg0E96U9EdR3nRQZGX0UGbf9FOiSzSVLQD0yiO8tNkkufTcD0Z1QUA59VJt/LVotbT1ktvr9ZNzh3WWK5W1nentdcejyDXKrpZ2Tpy29lRL9DZ3oM42fqVvNqIzHra4S4n2w32Qtxy5m7dyDzn3fKm5OB04hDge5Nj4RelPOG4ujLiGZ5l4nDKE+KngfLj0dR55S1I2OVPLxzlpSdt5a+0UuYCRGXmEaPO5oduE+bWAlfnwqxP58PUdOkjoAnqEBzo6iQGo+3SWmbufEwx703QAu9q4rjvkFsb8E5GnvC9cKLxBXO98aQnJ/HhOw7yOim98lV3SvKS8Zvzq3oD9H07sfSg2sD0r3u/9Maq9vTNaln08rXK9RPRkvVTSeT1vW0I9jVafvZvQTP23mqR943iRffko6v4X7Ce+PsYBPlfrbf5kzqj+ZdYF/nOVYH5+/cr+nH1+fqVTo77wK4D+8KePfyFZOj8wAeP/ST9W/2pFnz96ZAB/g8Btv7lKij/e+R3/9rm1v/eU48=
      collectors/store-gateway store-gateway-2: AGMjqQB/Cd8BFcqkARjhTAG80UcBvhUIAdkfXwIEN0MC3YnPAwgPMwM8WbsDmtu+BB+l3wYfGQYHRhwyB/dWYAgI4W8JE8SUCn8edQsd2L4LTUmyDyN+Xg95hMkP6uP+EARKlhA6YXMQToqxEThyIBJGLnQSSylmEmz6pRLo/K4TKbeQFHnV2RbLiHAXgGgIGG6ghhl/o4kZtbfSGd7zERniYaMaWOJcGoViThvNvZccEw1RHCV7xxyDrJodmJSXHhKtCB9Ls7UfuDvfH8UJKB/r3Zkf+B5CIEBFGCBUYNwhHFyaITCBXSFFDBghWbutIkJPJiQf8rUkYBaiJMw09CUE0CMlihwvJaeYgCbvYzInzJc+KKTBaSjGTVoo2vpvKS2xtCmUg/wplRj8KsRsKyt1bVYrlAb2K6kWPCzyTCItAwu0LbYMHS5TQDMuiyiPLo3VoC82o9QvZKZuL4/jsi+o5HswIE4pMEX4ijBXC9IwWTkVMjbeHDJyt7AzbrV8NKO3wjUC9l01Fv2yNT0TnTYJvzI2JLDSNv7jZDejLsg4XjG+ONqgejjceaA5OgXAOabKjzmsXhQ6hsO4Ot1mjjrdd4M7HCrBOx3BzztcB207Y/NpO4SLIjvQvGc8G6W9POMh9TzoEQU9Piv1PbrAKD6/+Ak/D0+pP0vrrT+xFZI/y0TyQFXtJ0Co1tVBtc3kQcEdYUH8vaBCPUxYQmWpOkKbM4hCm9ixRAMXLkRvfyJGzRwmR0Lzn0dlLa1KBccFSg8iMkpJ7fRK8h6jS9oFjkxS5tRMgEqrTM/9d00s7yNNdzG7TaxTfU3czBBOupmpTwQh0k+PzIJQMhH4UDTZYlA/CsNQRCfxUR2cdVHvK81SBcm7UqZtOlL0gAVTpRz9VPk5jFUQtoRVLBvkVkwPhFZxkmpWvcZEVvQB+Fd6WXVXoobxV7Je7Fe6pqBX9Wl4WIvOiVlHsndbh0vwW5Be2lvBgddbxCmNXQzNj12VwBxd4HJZXlK2n16FvuRfMLa6X3DzlmCXAxdhFYTUYXGo7GG7Dr9jMlvPY9H7b2PdlJZlaEM3Zgv43GZy6E1nAKiOZxEYnGfBlI5n2dPoZ/X9r2gEMlZoXGiPaHnaKGiaMnFop6k6ag5Ok2qEyMtq+CJwaxM2AmuI8N5rk3vCa56Zomx3WwlsqRhpbQKprW1Wf3ttcjQ9bYKMb22eE35vMaB/b3fE6G/arr5wKCQPcG0ukXCTsmhwnfescKfNJHFwbKFxqodIcuBzqXLsX2FzzPahdE4w2HWf40d17F9td3XBvHeZ7VZ4ywoieyuQ/HwK5bt8Fq0yfOpQnXz2vvx9TVCgfsCBb37W/A9/0+Mwf9a1k3/teGmAiX7ygUIoCYGyj2SB5fBbgjYBz4KXkimDLrrshA/I5oXxyAWGat+th47tcofrlQeH/d8hiBKNK4iaKmCJKkUPidv4LYw0GkeNcyAXjadDBY4GSLePEeGDkCNwCZHLTWKSiHcuk5KdlpP8nhqUHtX4lDWBcZRtoI2UiqSblLtmCpUWmOGVoNiZlobkpZe9nfSX1FFImAXMbJij3lKZTUP+mffKUpo85sKaZ8B6mo28/pqlRZSbS5rqnHQoYZz1NHydSBRsnVV3sp8FJTafBShRnx+ZhZ/8uw2gC715oa8M/6HDuBOjgc3Ko7MzFKUb0fSmCUsDpgv3QqZqqsWnBB4rpyfCp6dX7+un8Kl3qC/svqiTf2KpD57Bqd+y46peYzWqwF16qs4E1KrskyKrRR/Sq3XRsqueYvKsYSQYrKSuGK2NYseu2F++rwK/pq8qA0SvYqqgr9adB7CtNb6xtuQNszEkVrObxLq0fbcctWhgzLYtvAu2Rj0gtnmId7am/+e28XdVtxiG7rghihW5CNyeuSCdYblxeWq5fnHtucAduboJU/O6jBbQuozcSbuonRy72jOqvGUohLxno+e85YDUvRJYub0/o5e9k/kMvkCc8L6ilRe+/ZcIv1d5lL9o3Pm/12tewCYVrsA6mYTAT7ZswSq57cFgJFPBg3OewdlO1sHnZxfDGRMsw32LbcR7GejEgO8uxTef+cWMuxzFjRAXxakV3cYp19jGNFh6xtyGD8fNxBTH7wMryM6pdMk1OV3JqQlrydgbi8py8avLEn3YyxLcssskasrLlC8+zB5Cb8yNvN3M9sArzQgdfM6rO5TOsvIfz2JUwM/RIX/P2aTV0Ewy4NGYVP3R+gt40jebBNJscDHS3A6u0zEYstRSGSbVzG7t1jPVktZyhuvYpAM52XJeHNlzsYTbX9u329jyMNvboebchSKU3XSoSd3cgzveIoWM3u6gU98Xt6zgA4fA4DfKMuDseT3hOIxC4b5KH+LA+0fjFSPu4xZInuQei+PkP6715KUv3eTw7pDlFlwA5XNLjOV/Fvnme6mf5q2VtOc1lH7n96Z76Cx5GOhbSZHpEg3E6RvBIelpkp3p/8Ku6jT59eqFxKLrC45I696PvuvxqqPsAhU47BG/VuxVdmrufwrj7p+/Su7IKG7vUUgZ73ZS1O/tMGbwe3UC8YR48fKjSBnzFDZj8/FeUvQEoMf0Iw529JUCYvTsYfb1CLGP9bvPBvbV24/3jKyK+BfWtPh6gwT4vKi5+PaoW/k/WDD5T/eE+YpV1PmxG4/56ttm+gCtL/qMPSj6qXA4+rpdKvsa47b7M8q/+7rkrvydfrn+i0HK/yC32f+SjpA=
      rulers/ring ruler-0: Ahp+sgRB/+sKLr8vCneFJQu1fKcMH6ddD0XJkxF1ZVMRnxrREp41YhRsx3sWUFM2FsOJEBfRoRgYMr47HBNV0B/SsgUgMjK1JWjqZi7CbLgvgo9/L6lxMjARZOIwOV14MJFPdDPIsHc1jVsLNpWkUTgng3s4V45COr5iBD/6wRdAU3bMRV6hz0clAOpHxLg8SyPhu01wNeFOqNgIT06Zlk/0ElBRkLUSUgl2nlJhVw9UoJnLWHCxVGMNFalvk/PaceWr0XWQD1x2Zf9CeGm9KXyh2NZ9wWlPfmJBNoGi5NuDYJDbhecz5YceSA2IfKFtiTmYgYpuAu+KrbxRi8x+DY5rjcKOco/ik40gmpPMZbOUbeANlptLJ5eyiW6Y+LrVm+2d66CnY/agviS6oMVVhaEyu6Sicktao9tPSaX4kgenzfhOqlDrfaqSeQarJEIerXL4hq19FZiuD5f/sJMM9bG3m9qxvNmht0DTnbgRatu6duqTu9kibL6P9fW/kt38w6ME6cQxXvbGxk+ayMC/dckOne3JvXDJzVVKBM3ThwbO2oKq0KlHAdNKnDDUO/+d1I3+7dYDc5LXKacJ1+aECtgYjYvcK+H05kTlyOfBuETrAr7D7TTWfe9h/IjzRYdH9FvW3PThM2T38qo6+Ty3ovrMCE384vUO/xZZBP+w3gU=
      rulers/ring ruler-1: AgSNugOxLbgFvMfDBjTXyQeFRwcL4WN+DxBVmxK05eITeMqtFS8+ihcBRoUe66sXH7hccCAK31giyh6AI4C1NiXU3G4n1W/VLpAUli+3jnQzCeCfNI40vjWcjzo1ywXVNpPtRzgZku04p/9TPPnjpT56Glo/wCfDQE7/qER6xS1FP5KVR1QAiUiCtJRI/f3WSyQLHEvGKSdMx5nlTNAw5k2+lXxPvQQ0V9o2hVnH9Ida02ffXT2Pdl4Zy7ZgvVrsZKYHwWVmg7Vl2k/YZxW0d2qbD2Z0oaGKderMw3Z3CVR33/q7eDDu/3p1Yxx9v2JkfsHEIH+YGGyCHPV0gnZpB4NJbU6DwZaciDL1/IhvnUeMuYjykM0ihJFYX4GR2F4zmCem0ZhvO/OYjJsDmxd5q5wRnQ6eQI+bn51r9aHPUJ6i6jlCpARg7qVKKSqopNVpqwVLw648S4+vj5mCsYpdJbM1CtizTaLgt6/rxbmnJp+6J3AGwkI6msMfmafFmaZpxo0Xfci8zQPK9dRKzenctc/dwyHRhDLk0kimWNJZLwTT/4+z1dwhpNhHgcrY1b9/3G0dut0sb2PeKeRQ4qWpqeMjLF/kw9hL6UrsR+oEHITuKJSc72VCivDdc/XyJHQ887DSF/YKI2T7Zsuy/d8Scv31htP/ByG2/9D3Yf/c5iQ=
  now: {writes: 30, failedWrites: 0, queries: 5, failedQueries: 0, missing: 0}
  healthy: true
- step: restart a zone and one of each other target
  change:
    at: 2026-12-26T10:02:05Z
    processes:
      distributor-1-cc2f9f2b: {traffic: {calls: [{failed: 0, instance: ingester-zone-a-0, total: 0}, {failed: 0, instance: ingester-zone-a-1, total: 0}, {failed: 0, instance: ingester-zone-b-0, total: 0}, {failed: 0, instance: ingester-zone-b-1, total: 0}, {failed: 0, instance: ingester-zone-c-0, total: 0}, {failed: 0, instance: ingester-zone-c-1, total: 0}], writes: {total: 0}}}
  stop: [alertmanager-1, compactor-1, distributor-0, ingester-zone-a-0, ingester-zone-a-1, parquet-converter-0, ruler-0, store-gateway-1]
  by: restart
  after: {writes: 78, failedWrites: 0, queries: 17, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of a zone and one of each other target
  change:
    at: 2026-12-26T10:02:17Z
    nodes:
      alertmanager-1-8fd2ca8e: {state: left}
      compactor-1-864d6e2c: {state: left}
      distributor-0-5aa1f70f: {state: left}
      ingester-zone-a-0-d0f2f005: {state: left}
      ingester-zone-a-1-715c0455: {state: left}
      parquet-converter-0-e9068ec6: {state: left}
      ruler-0-3118242f: {state: left}
      store-gateway-1-b0876b81: {state: left}
    processes:
      alertmanager-1-8fd2ca8e: null
      compactor-1-864d6e2c: null
      distributor-0-5aa1f70f: null
      ingester-zone-a-0-d0f2f005: null
      ingester-zone-a-1-715c0455: null
      parquet-converter-0-e9068ec6: null
      ruler-0-3118242f: null
      store-gateway-1-b0876b81: null
    rings:
      alertmanagers/alertmanager:
        alertmanager-1: {age: 10, state: LEFT}
      collectors/compactor:
        compactor-1: {age: 10, state: LEFT}
      collectors/distributor:
        distributor-0: {age: 10, state: LEFT}
      collectors/parquet-converter:
        parquet-converter-0: {age: 10, state: LEFT}
      collectors/ring:
        ingester-zone-a-0: {age: 10, state: LEAVING}
        ingester-zone-a-1: {age: 10, state: LEAVING}
      collectors/store-gateway:
        store-gateway-1: {age: 10, state: LEFT}
      rulers/ring:
        ruler-0: {age: 10, state: LEFT}
    tokens:
      alertmanagers/alertmanager alertmanager-1: null
      collectors/compactor compactor-1: null
      collectors/distributor distributor-0: null
      collectors/parquet-converter parquet-converter-0: null
      collectors/store-gateway store-gateway-1: null
      rulers/ring ruler-0: null
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: restart a zone
  change:
    at: 2026-12-26T10:02:28Z
    nodes:
      alertmanager-1-821601cf: {addr: '127.0.0.25:7946'}
      compactor-1-7900e74b: {addr: '127.0.0.23:7946'}
      distributor-0-e92db9d5: {addr: '127.0.0.17:7946'}
      ingester-zone-a-0-1f01447f: {addr: '127.0.0.11:7946'}
      ingester-zone-a-1-adb3e932: {addr: '127.0.0.12:7946'}
      parquet-converter-0-43228904: {addr: '127.0.0.28:7946'}
      ruler-0-54f66a7e: {addr: '127.0.0.26:7946'}
      store-gateway-1-0cdd78b7: {addr: '127.0.0.20:7946'}
    processes:
      alertmanager-1-821601cf: {host: 127.0.0.25, id: alertmanager-1, node: '127.0.0.25:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.25:8080'}
      compactor-1-7900e74b: {host: 127.0.0.23, id: compactor-1, node: '127.0.0.23:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.23:8080'}
      distributor-0-e92db9d5: {host: 127.0.0.17, id: distributor-0, node: '127.0.0.17:7946', product: cortex, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.17:8080'}
      distributor-1-cc2f9f2b: {traffic: {calls: [{failed: 0, instance: ingester-zone-a-0, total: 1}, {failed: 0, instance: ingester-zone-a-1, total: 3}, {failed: 0, instance: ingester-zone-b-0, total: 2}, {failed: 0, instance: ingester-zone-b-1, total: 2}, {failed: 0, instance: ingester-zone-c-0, total: 3}, {failed: 0, instance: ingester-zone-c-1, total: 1}], writes: {total: 4}}}
      ingester-zone-a-0-1f01447f: {host: 127.0.0.11, id: ingester-zone-a-0, node: '127.0.0.11:7946', product: cortex, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.11:8080'}
      ingester-zone-a-1-adb3e932: {host: 127.0.0.12, id: ingester-zone-a-1, node: '127.0.0.12:7946', product: cortex, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.12:8080'}
      parquet-converter-0-43228904: {host: 127.0.0.28, id: parquet-converter-0, node: '127.0.0.28:7946', product: cortex, roles: [parquet-converter], settings: {target: parquet-converter}, url: 'http://127.0.0.28:8080'}
      ruler-0-54f66a7e: {host: 127.0.0.26, id: ruler-0, node: '127.0.0.26:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.26:8080'}
      store-gateway-1-0cdd78b7: {host: 127.0.0.20, id: store-gateway-1, node: '127.0.0.20:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.20:8080'}
    rings:
      alertmanagers/alertmanager:
        alertmanager-1: {age: null, registered: 1798279341, state: ACTIVE}
      collectors/compactor:
        compactor-1: {age: null, registered: 1798279341, state: ACTIVE}
      collectors/distributor:
        distributor-0: {age: null, registered: 1798279341, state: ACTIVE}
      collectors/parquet-converter:
        parquet-converter-0: {age: null, registered: 1798279341, state: ACTIVE}
      collectors/ring:
        ingester-zone-a-0: {age: null, state: ACTIVE}
        ingester-zone-a-1: {age: null, state: ACTIVE}
      collectors/store-gateway:
        store-gateway-1: {age: null, registered: 1798279341, state: ACTIVE}
      rulers/ring:
        ruler-0: {age: null, registered: 1798279341, state: ACTIVE}
    tokens:
      alertmanagers/alertmanager alertmanager-1: AN01qAHCrlIL0LKuDprKBBCIjMcWhVexFrnvYBbJA54YFBoLGDk0EhnC6AYZ7wVKGnhI8RtzE0cfsVRpI+jEbCUcp2woLDj0KPCDVikpNLUsvd2DLNbcnS0mt5wvNsguL6eB8zF8y5oyBfd6M0ivBjQaoes0H6BhNHYVwTStkmc4CjHjOrQHCj6+laZAKs8kQuksIkOWFD5F0njMR1hAa0e7uLpKdOp2UZRIaFJX809Sq4PEVAxAT1UhPKdXSdcTYPWK6GGa3rxih5IqZGNIN2sAmapufOVBcCDUZ3R4Krd2jeZXecOrO3tILBB/0IjjgY3EOIQN/0KIHTWbiW3CtImoEW+NbnGPjoXB349wLtCRs/k0kno03JP+F7aUef1TlUPM7JVyrY+YGoC4md3WGZ+/IKWgAi2DoFQ5tKMd3NKjqeNFp8N7N6qASdSqrW5WrIbMeK35RoquH13LrnjkOK6qId2wSz2Esx4HX7RKC1i2vE0HttfPJLesYym4Gymwu0DoRsF8vwPB6g9bw1Y/58N0xLHGX/ejysnI3srfq0HLrvaMzOnS5M1H5DPOyXUwzuzAZM+kUzrXdrSg22uJituTwCLbtR003Hi4BNyraBPdUW0r4K/zruJuPKXjiO4K4+dwDeamhhjzFZdE8/cBUvkm2V36liVj/81jpf/fgIs=
      collectors/compactor compactor-1: AEkWRwELsHEBE0KnAahYpAHkXQ4Cc3SXAqDvJgLoHfIDLLT2A57xtAOgpSEE8MeCBbBZWgW+9wYFxApDBh1KUAaQpWQGtbW9B2QwuwhG4zsIxjrICb46DQoHmMUKYt0LCwWpiwuStbMLqmBzDBJ2OQwhqWwMZhWkDOQ7eg1qNqsOZtD/DnHv7Q8xw/QPoWbEEoyKHRKNzB0S/svzExaQ9BOr+IkUhKZeFJXc/xSXHNoU3I8fFTGthxU47zkWWAPEF5NgexfxpGUYx0hUGfJxmhoPvBcag0dZG1aR4RuRJY0cwb+bHQeGsh6Mh7ce+jm+H36iTiFFw3MhnOygI5rW/yRlMuUkz2azJPnWMyXpv78mUXpkJlbTiCbU7+wnM/phJ54YBCjfdf4o4LvEKc0b2ipNiOcqiPOrKoqHsiqetYErn47ZK8lrjSwBtG8sKKSVLEM1rCyx6L8s+mFtLZA41S24o3ot2pJ1LerEuS3/kvouB3oALzhreC9WuqAw4WlpMOHUpzEsv5YxN6Z3MbfBjTHOogkzqQyjM9Z9qjPcHkgz35X+M+jTXTQgpLs06o2+NW+LxDXWOlc4K22jOUpeYDm16ag533dWOjHhzDsaRGQ7qt0/PANZLTwqb/E9SguXPVCWsD1cYOQ9kphGPbig7j4zvQc/XbbkP8iG9D/4f05AhGi9QKBhCkE2iaNBXLWwQW4u5kHLMY9CyjdwQw2gQEPpr79EUKBjRGqhd0TTon1E3U3kRPvqREVkSERFbNg8RmjTHkaFvhRG0iLrRwwC3UgfiyZIKPlpSKcZEkj3DMtJD3sCSxde6EtPhkhLb3B5TAoTsUyyIa1MvyPDTM2470zXsshNeOqMTZIlTk3u5tlPBCtOT6Af6k+xKmBQx+6xUSw+CFFgwWZR1KSPUwFVklMBinZTD5yrU8eVKFPUfgZUZsmBVLkC01Ul/AZViZdWVd6/HFZzbh1W74BnV9Io6lgbuUVYzIZwWM8veFjmgGlY/HcZWVeO0lmJZkVc7a8GXPkt2F5VquFecEFqXytXj1+rqqRf4TjGX+y9XWAj4bpgsy91YSGRl2FUCVVhVhbDYbT/OGHZERFiZRGvYsYFOWLpIW9jJGXjY8SbAmPqBjxkPJWRZQCCHmUwg6VlR9/gZfvKJ2aKis5mkJjxZyTWmmc46f1n9ZrbaNwBNGk2gBFpQ9GWamt0LGunSQ9r5xEwbCa3c206NiJvMvaObz2ytW9QUBVvWj/Gb3ISUm+Lbs5voJxIb+OmS3AOQ35wVxrdcKUj5nIzrzNznlubdZfG33YkQtR2nYGAdt5v5nbt8SR3uk4zeCx3nXlKTz16ENX8ek/SKXpXZ9h7YiVYe4pdHnwlNFx8fOL6fJScnn0EVft9DMDLfQ4fOn5PAe1+mkWwft8gi38APbd/H1Rhf53B7oAHzECACDuEgCG/dYAsK5WAQQdOgKcHGoEm9nSBUq9xgqhrboKy7G+CwmnAgs39WoMDRvSE7K6khYAeaIW9jZCGCQqEhjAfioa+nuaG3W9dhuqeNopP5LOLcqFYi4IDNovHaT2L/lzFjCNOZI0VpqiOYslVjsyGLo7XeKmQPN1UkEFavpHQlyuSCSPAkihf9pJCrpeSerECk+gRS5PwYLqUDFolla2Vu5X9AAqWXUfNloWOw5bZzI2YBF2DmGB2o5kOfU6ZDtAsmbgJ2Zniyvaa+TAKmyZCc5s4zxabWVZrm4/LHpxLy3ac0ZVqnTVLEZ1IAdaeU8rDnoNflp/9jpGggxiMoXMFEKGp2W2ijRbzosZv+qLW3b+jEXm5o2C1FKN+v+2jl3sPpBwU7qQ4Zkekm6CnpZEUgahK0PmowhxmqNh4XqjcIJ2qTqn0qwpSnas/h6Crirdsq9e896zGHtGs7bdErWZuLq2B07Stqe0yrcozha3sFOCutBrzr/QHzbGlqCSyWOkisqWwrrLUIACy5d7jsvTljLNeKRa0rnbPtN8blLU82+i2NOJ4tx7kR7eDyZa46V1fuSdQ/rlKdZ+5sn+6ujflX7qmXpi6tU6vu1M1bbu6Cxi8JS/tvJwx5bzGTLm89PS3vRjuK72Mly6+MOd6vqn9eb670Xy/ZonTv8Bd/sAdx7XAI0scwFZo3sDRtffCLHFqwjDtDcLWhe/Dh/zCxGB5zcX813PHBdF8x3OwLMeKGjjH12PhyECDfcjzKWPJmMWCyjc67crLTsbK7VLjzTbifM1WtnbNdCd6zZ09E82oL4vODrRSzk+82855O9bPg/2I0H1xgtItvjLSePKU0tY0ntMG7HnTUoi5011HbNPYx1DUBpnf1KwdPdULWDjVEPOI1hDJAdbyqnzXS05Q1060wdfirkbYKypp2Rt2P9qJXHbbTckW3GAu8ty03Cver7yH3rE8i97TtXre4+u/32sSpOAlNJzgi4W+4Vvj2+G8E7XiRLz+4w2hSuOt94fkOblp5PFh1OVPGtDlUw6y5ZPID+Yl/B7nDjzm50kZo+d5UyvnlTON58wqreieoYDo01zR6S3Ca+kv5nrpYr0V6Z76rOrdBIDrUYid62b2zuuIJ5HspI9B7N3Ydez1L/Tt6Xyk7oisKe60Aw3wSeVo8K6lafDKdT3xH2Qt8aFS2/Ihibjz+RZ/9DQwMfUPccb2Lw149wKcAfgIKRf4DWII+DIbh/iJYzr5HU2P+Skwd/qrD/b7ikXc/GWknPyxfpD9ZjhQ/XUGTf3exoo=
      collectors/distributor distributor-0: mlbZcA==
      collectors/parquet-converter parquet-converter-0: AAJ8eACYHCYBhkQiAckzgAKhW9IDoQJzBArq9gQ0kicEWSV6BScQiwVOV50FVV9EBV/S3QWPLaQFnyG8BvTbPAg3aP4JupQgCwHpZwtoeNcLfGy+C6g3FwvnLisNA0yADRsY3A6rgfAO0RT5D4CHOQ+mPkYP6Y+uEfj4pBISvJESWT0CEl7VkRK2DgkTGkpQEzA19RR48wMVIYZIFXamahWe2E0VqARPFbbBbxbEUacXEQ38FzZ5yRdOqG0X9s7yGGkgKRh4GXIYeRzxGTTUwRmmom4ZuOp/GeNsXxnzetsalSwuGwmEVBuLZpwcZtaWHGnExh1+e3AdmXC0Hlht7x6cXLkeqOXLHwq8rx/YXGggGiYwIJji+yHvoRQiIuw0IjlR/yJOBcoilr9eIyR2HSNotc4jnL8nJA6YUySrIhck3JFMJQ+7rSU2nAAlfZM5Jlt4uSZp+NcmkpsoKDG/OyhBYccouJWsKUvW/SmMOJwppUihKd71hSobgmUqvuewLAOSSix83TMtOip8LXjr1S3g1VUuJW9cLkdT5C8ecWkwNozoMMD0mDE1dWQxWbnNMbFImjIxJXoykdSbM9iMRDPrfRs0MPy4NGePWTdixys4YeX0OI8idTj8z8c6HNhNOrHzeTu0w748V//NPJX7rTzO/ns9zx7oPeeQ6T8fFK4/uCCtP8FNIT/SInhALvuQQDdReUCHMstAzLiRQSFZg0FUTTVBwzG6Qe64E0HyZdRDUfuZQ7nA3EP4DE1EkN0ZRLU1DEZe9TZGX9xmRssypEcCnxJH0cMWSBrI0Egb1BpKMFaoSo4BMUqjXatK0fRqTb6jn0+EH/lPiENTT5v4D0/npoRQ0wX0UPjHwVF5hDBTlhB2VAKH0lUF+btVhqw0VilmYFY/1TpWSeD1V3YnXFeH4pZX7hQ8WFkkvViO/3dYksinWStXLlk7GzpZmAJPWhHtHlpAx5taWPftW9vYxVxLcSxcX2ChXGLMGFymg0pdBbJTXUTXCF1H2VFdZCsfXX37al27sSVe30hDXwtz01/aYpFgcrPQYI6FfmC+uxtgvwajYNS2kGF0FGdiEnHgYryx9GMJU/xjGeuTY/RuBGQ//KxkRCF9ZF4aPGSkbEBkuANPZSMhDWVDMPZmh/uUZqThrGdeQu1nZPsQZ2U40mgiRYRohhWlaNO41GmObL1qWkAebAjQ/WwMRKRsMkqLbESxtGz8qz5tUXkLbViH622O/3xt+b5AbnsUk25/VFBvMSdScKLaqnF5pr1yAMuncjyH7XJF0ANyViu/cm/le3KyzVxy2Huxc414CnP5Zf11m2/YdeHkC3X7Bzh2O9NmdnkpEXbg7q54SATCeWC1sHnTlz555eg3ee3biXpo9xt7IX9keywosXtnjv97mDtwe/6tRHxsSrt8gEEBfI7rinyuFll9EMexfhS3N35SlV5+mte2f/QwWIABSSCAsC83gZqJuoJlcIWDFM9Ig5GK4oPIew6EHwQ3hfKwqIZUmPuH1op7h9hRM4nM3dyKS6LXiojZhIrD6bOLAuuai2lqBIvP8qeMRNHmjFeN3Y2WeSGPwGHkkHfQnpEMlKCRuBeWkvavrZMcgmeTYSPnk+h0c5P8WWyUbHiYlL4vm5TasVyVOzlvlfhIkpcIiYGXcfIUmBwRvpjJD0qZLTpama0Q+5nEsymZ27h4meSV2Jp0hB6aeoTRm0I00Zt5puKbwUnWnAWWM5w5QFCcqOzcngT7+J7AAEWfcQ7AoXUwG6GdgSShpxA/oaqxBaHwrv+h8nyHolAQdKKo2+ukMdAvpS9DfaVE/yWlvxRVpc6idKYibf2mRlrypog3r6afDT+mq689qHDwDaia0sGo6sJPqZ6Pq6utdTus7xZOrP4vtq1B7EWtYBoGrcE4h66eQDyu1uIur7qJyq/6IeawgLpWsRd7GrFde3WyRFlast52KbOmaR2zwznss+EoDLTPrQ61i29htjp7erZd7pG29EOWtvkPLrcaITa3XeSouAIh8bogc7u6RIGKulDmebp03Gi6rBCouueDBbusLxy8gPN9vY4Vq72XLZC98e75vibe6r4v9NS+qm4Rvsq3pb+jvpPACns/wQZdscEKKyzBHewLwR7sJsEgCqDBfCL7wvokscNrAmXDgo7+xCVHVsSgnxPFB0ltxW03xcX+HxvGeHWoxnzfqscN55nIRVdIyFLMrsiFPmzJYGjhyi53DsqQfPLKyf8sy7PSGc0RUFbNpm3zzbe6/c5BNVTPGjCi0V+Y9tFlpZ3SsTV605uEBdOt4z/UKZAM1M6HcNXrmLfW2ypW1uFYhdkdurvZiiG32grcrtoae0HalJF13M+BTtzToqndJvXY3XWHy92l8n/eA9B/3jK2298OPirfIaRM33ZKF9+XvBff/YNx4FYqjuCxRBLg5h0M4R3Gs+GSa4Ph767G4vdoY+N0km/kFmrI5GOF9+RvJJ7lSNfk5epfGOZMLmPnq3FC5+funujVPsLqZYeU6v/r9esPor7rezZ57RWk8+2FiWDvtcTY8BNBAfBIo83wiDk+8bJbDPIWbo3zl/ju9LCXUPVTxnH1Wxzx9bsM1/XPu3z2Gf+69tWLAPcKDan3PLIU9z4V0vdjgHP4BarB+Q0XpfmTaDj50iO6+xoNjft1QKH7ju3s+68bKfzN5WX81RR2/NyeZP3yP3b9/UoN/o0cz/6SJ4D+sc9b/tGIrP+lw8o=
      collectors/store-gateway store-gateway-1: AI+sJgDB7ZMCLfoAAwgABgO5988EltogBQs2+QVD5isFaDw0BcgujAY9j2sGkE2TCRxQHgmMNooJp1KeCcpcxgpMKn4KWCZNCmaqdQsgkDMMFvXWDDTHGwyOBKMMw6ICDSzZaQ2o6ZUPH6WJDyjWUQ9iG40Po9FKEE8BsRCIFf4Qjj47EVRVTBHHyG4R2NNiElf3MBMrAO8TXnxGFEUwPhTBwlwVAbATFbcFpReKPxEYXxjsGM/psxkJR/IZZAUqGYC5LxnixZobO/ZnG7KSEhu1NKcb1CLZHBWh9xwqYtgdCDpxHSIPOh0zlwMdjZ9nHdPUiB3tWigeUjt/Hrr42B9pyDUfnCSvH678+CHE8+sh0QpIJEv/diRkXxskqehjJKvoHyUEAZwlZSidJpL2cicPRAAnM3LvJ0egjSde1JkoBQvpKDY9yyjPWHMpIoneKnbGhSsJuKErHrlzKzq6ISuyHbcs/B7ELTIVAy09ZJQtUKgSLVy+ZC2v/pAt+rLhLizIYS5y3e8wF0RgMC1+ZDA9p/cwzdcBMQhoXTFq+R8xjadoMwx+DzPCbXY0bajpNS7xozWAC8Y2ULcINyMGrzdYsMs3ypGNOF4uuTiPipk4qtxhORb+NzlWX+U5mAAeOfZL4TqlA7o69+xQO0n9bTtqXBw7rl8eO7yWXDv14jc7/3WFPIlMsTyUC7U8zd/LPP7Ynz3NrG4+1G7wPxyw/j/OJiZAVp/fQHa2/ECXIHlC3kxXQ1TVekOy1C5Dt2GaRUcJmEVSrMxFvdf8RgeLd0ahf5RGzaD6RtP8WkdQF+dHhysVR6qWNEe7wAxH6NyvSB7owUhjlh9J0wSPSi60uksMkBZLHvOWS6fT6kwD80NMiwOYTJ216UyuLudNZxOwTYY5bU3cg1JObecyTn0Hrk8DmHJPUM7cUDacdFEE6VVRLpBaUtb2plO3FqBUuptVVMD6PFVsMYhWPZIMVlmyKlZhLm9WjUFiVuH/Xlc6l1BX2LghWH6i7lh/oRdYi7XUWKI4NFoNsTNaKhGaWzKBq1tWRK5bVss5W3BIn1uhML5cTXNbXSb0Jl2jbJdeRGynXsL4qF/NwgFf/OSeX//qKWDC0mJh3GgsYmXaHGKvM1tjMkjHY0UejGOwENRjvfzwZBiFVWSaJ5plWd5gZkFt5WZuKsdnB4egaA7z8miOiCRoyQ+RaUPWAml1Q71pfVyfakx4+WqsG7xrB9mka8+1eGy7emFs29n7bRIaoW1vtANt1vHSbg/com7aJbRvm31VcEO96nDBpwhxAKLucU/2+nGdSFhyAPIccyLn/HQMsUF0O+EndJYfpXS6u7t1kvFwdaLrF3XZlFh2F6uedn87HnagM8J2sUm6dws7SXeGBEF5XT2VeiES5XrkkYl7AgwVfRCAVX0T32Z9LLhMfUsgdn4QRWN+Fhjnf0t7BH9OOgR/8MmHgEG3bYMEhMGDJX1BgzMAbIRDlDCEW2YKhI92VoTNnweFZbgJhW7/7IW9T4SF6gNXhfHVUIb0QuqHIaC4h9Rxk4jUK46MGpk3jC1BKo02jBmNlOQpjuKA+o8GdlCPGspwj8W3AJETPWCRgC2Ckm6TfpNCQq+VKS9alTOfXJXoTDWV6XM9llK1bJaBjg6WulJolwLxgJhBcOSY1lXqmQBTZpkD6GWaSoTZmqVYbZq7J1eaw0NsmtrFM5uIQXSbp34znMG7Pp3hZ6GeRXs9nn5y558cP/Wff0u3oFjmfaCUNoyiXdFfowK4jqPmszyli5d7pfbet6ZtsF2mbz7ap8Zh76hT+EaocUdxqKKcXaiz4JeozDbdqOjN5KnBGrGpxL3wqd+pVKplJpqrhW7Vq6bi9KvLjr+r6RLvrPIfIa0+Cx2txSCKrwddha+e9vCvyVRqsGgmabCM4x2w4woSsfJsdLMUmg2zbTZvtGq2lLTGqBy0zZtOtTQthrby1ga3NKQxtzcksLdUCwW4CqkZuNUqu7jlOgG55CGhuepiTrozfYu668MNu31aELv5kFW9AcO2vUBSOb1NnlO9Ums8vVaoLr2kXLq/m8xewUCSaMFLXgjCGQ/3wx2kY8PVDCTFDbjRxUPqPsWmOajGgZyRxpT6v8aaEgrHXnUdyM0E/clhp/zJa18YycQ2UMoN8UnKY1Q7ywjA3stp1SPLalqsy41GUsuPgszLrOU1y8+7j8wiOfjMa79VzMxqsMzg4VLNLLsTzbioFM5v5szOn8pRzrkmxc7l/qDPaH1nz4YUo8/h3trQRm2J0MbqcNDwv9DRgwdY0YSSXNLauAzT7HOi1Cpp29RgB8TVKTqn1kx8hdZi2GXYZo862IXvRdi4IS7Zrp0K28gut9wiEnjceNco3uoxDN70IC/iAkEb4h+8+eMuP6HjVXuV4/mv4uT3M17lAYvE5Tt0IeVew03lYeMd5fLvM+dntsfnlWm55/OsP+i2J0zpewG76Y+YH+nYVprq3XYa7Ei72eyzFVHtY4yw7arJau6Y0eXutaxm7raEvO77gOHwdVUJ8Q28PfGGjiTxura48dypFPH+bsnyC6CQ8xcAkfMef7nzKSZT8y3hWfNTOq7zWr319CLbuPQsr+f0MMo79fG6M/YaWSb2fcIh9pxQU/a2fsv3RrqE92i+F/fXTeP4F67M+DbXQ/jMtWj6cxcg+vWmrPu5uB/8bcKZ/M6guP0VxJn9XzVR/b8Ybv7UwtX/AHwY/wTUHP84iWs=
      rulers/ring ruler-0: AbWG/wRXLRgFxvjKCAPQQgg65v8InLeQC7a1qhLpK/EUpvPzFQJfQRUtQ9sWy+XtFu2hsBcUK+0Y71auGQMnCB+7LBQh8vC+I9X2VyQPokEoNJasKLdXQyxZPGYt4i6JMK2SSDL7OLE6HQJqPCYkND1fBcI/pHF8QNqefUE8lftCZMgbQ+wPtESpKNJG4K4mR0DxT0fYz7VOkTHdUIimD1NXFBtWprIJV5IiQFmuA/5Z/5+JWmxFm1t1CTRct9znXalmymJ2wx5lLzXsZhMhqGlahIxpxw3SbUBzjm/1tRJz6RvxdAlHfHehX8Z6XJHOeyQh4nvHflp8R8WtfTinlH3R0fKAY5cPg0HuF4OARyCIKN6qia5YLYxTJNeN5nZnjnkeV5DL7deRbZA4kXvZcZKgVlWTysZ0lmYpGZjyV52cDyScnWD0kJ7GDP+jyv/EpGK8RqT+2q6lUDTEpuyK1KoFDk6sTE30rMt8ra3efZWuAPwUrg+lOa8vvVKvn4H3sFBmY7KwU5m0Mknstm/Forxfw/28+QPEvT26a748BB3A5wNiwtx838RpFcfFw2ANyK4kWMjeBrDQKdaR0M8LM9gne+TYSC/82UVxCNmaIP/cNU1M3dCK8eEssDDmAvB3552rv+mEGKjsqfMn8X05HfOZoCn1UKUn9sUjuPl8sKo=
  stop: [ingester-zone-c-0, ingester-zone-c-1]
  by: restart
  after: {writes: 84, failedWrites: 0, queries: 18, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of a zone
  change:
    at: 2026-12-26T10:02:43Z
    nodes:
      ingester-zone-c-0-5bf7d827: {state: left}
      ingester-zone-c-1-aae1412b: {state: left}
    processes:
      distributor-0-e92db9d5: {traffic: {calls: [{failed: 0, instance: ingester-zone-a-0, total: 1}, {failed: 0, instance: ingester-zone-a-1, total: 1}, {failed: 0, instance: ingester-zone-b-0, total: 2}, {failed: 0, instance: ingester-zone-b-1, total: 0}, {failed: 0, instance: ingester-zone-c-0, total: 0}, {failed: 0, instance: ingester-zone-c-1, total: 0}], writes: {failed: 0, total: 2}}}
      distributor-1-cc2f9f2b: {traffic: {calls: [{failed: 0, instance: ingester-zone-a-0, total: 1}, {failed: 0, instance: ingester-zone-a-1, total: 3}, {failed: 0, instance: ingester-zone-b-0, total: 1}, {failed: 0, instance: ingester-zone-b-1, total: 3}, {failed: 0, instance: ingester-zone-c-0, total: 0}, {failed: 0, instance: ingester-zone-c-1, total: 0}]}}
      ingester-zone-c-0-5bf7d827: null
      ingester-zone-c-1-aae1412b: null
    rings:
      collectors/ring:
        ingester-zone-c-0: {age: 10, state: LEAVING}
        ingester-zone-c-1: {age: 13, state: LEAVING}
  now: {writes: 12, failedWrites: 0, queries: 2, failedQueries: 0, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T10:02:56Z
    nodes:
      ingester-zone-c-0-23c46993: {addr: '127.0.0.15:7946'}
      ingester-zone-c-1-4e581863: {addr: '127.0.0.16:7946'}
    processes:
      distributor-0-e92db9d5: {traffic: {calls: [{failed: 0, instance: ingester-zone-a-0, total: 0}, {failed: 0, instance: ingester-zone-a-1, total: 0}, {failed: 0, instance: ingester-zone-b-0, total: 0}, {failed: 0, instance: ingester-zone-b-1, total: 0}, {failed: 0, instance: ingester-zone-c-0, total: 0}, {failed: 0, instance: ingester-zone-c-1, total: 0}], writes: {total: 0}}}
      distributor-1-cc2f9f2b: {traffic: {calls: [{failed: 0, instance: ingester-zone-a-0, total: 0}, {failed: 0, instance: ingester-zone-a-1, total: 0}, {failed: 0, instance: ingester-zone-b-0, total: 0}, {failed: 0, instance: ingester-zone-b-1, total: 0}, {failed: 0, instance: ingester-zone-c-0, total: 0}, {failed: 0, instance: ingester-zone-c-1, total: 0}], writes: {total: 0}}}
      ingester-zone-c-0-23c46993: {host: 127.0.0.15, id: ingester-zone-c-0, node: '127.0.0.15:7946', product: cortex, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-c}, url: 'http://127.0.0.15:8080'}
      ingester-zone-c-1-4e581863: {host: 127.0.0.16, id: ingester-zone-c-1, node: '127.0.0.16:7946', product: cortex, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-c}, url: 'http://127.0.0.16:8080'}
    rings:
      collectors/ring:
        ingester-zone-c-0: {age: null, state: ACTIVE}
        ingester-zone-c-1: {age: null, state: ACTIVE}
  stop: [alertmanager-0, compactor-0, compactor-1, distributor-0, ingester-zone-a-0, ingester-zone-a-1, parquet-converter-0, ruler-0, store-gateway-0, store-gateway-1]
  by: kill
  after: {writes: 120, failedWrites: 0, queries: 24, failedQueries: 0, missing: 0}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T10:03:15Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.12:7946: refused
      127.0.0.17:7946: refused
      127.0.0.19:7946: refused
      127.0.0.20:7946: refused
      127.0.0.22:7946: refused
      127.0.0.23:7946: refused
      127.0.0.24:7946: refused
      127.0.0.26:7946: refused
      127.0.0.28:7946: refused
    from: 127.0.0.25:7946
    nodes:
      alertmanager-0-078753eb: {state: suspect}
      alertmanager-1-8fd2ca8e: null
      compactor-0-de6dfacd: {state: suspect}
      compactor-1-864d6e2c: null
      distributor-0-5aa1f70f: null
      distributor-0-e92db9d5: {state: suspect}
      ingester-zone-a-0-d0f2f005: null
      ingester-zone-a-1-715c0455: null
      ingester-zone-a-1-adb3e932: {state: suspect}
      parquet-converter-0-43228904: {state: suspect}
      parquet-converter-0-e9068ec6: null
      ruler-0-3118242f: null
      store-gateway-0-e82c5086: {state: suspect}
      store-gateway-1-0cdd78b7: {state: suspect}
      store-gateway-1-b0876b81: null
    processes:
      alertmanager-0-078753eb: null
      compactor-0-de6dfacd: null
      compactor-1-7900e74b: null
      distributor-0-e92db9d5: null
      ingester-zone-a-0-1f01447f: null
      ingester-zone-a-1-adb3e932: null
      parquet-converter-0-43228904: null
      ruler-0-54f66a7e: null
      store-gateway-0-e82c5086: null
      store-gateway-1-0cdd78b7: null
    rings:
      alertmanagers/alertmanager:
        alertmanager-0: {age: 17}
      collectors/compactor:
        compactor-0: {age: 19}
        compactor-1: {age: 19}
      collectors/distributor:
        distributor-0: {age: 19}
      collectors/parquet-converter:
        parquet-converter-0: {age: 19}
      collectors/ring:
        ingester-zone-a-0: {age: 19}
        ingester-zone-a-1: {age: 19}
      collectors/store-gateway:
        store-gateway-0: {age: 19}
        store-gateway-1: {age: 19}
      rulers/ring:
        ruler-0: {age: 19}
  now: {writes: 18, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill two ingesters
  change:
    at: 2026-12-26T10:03:29Z
    failed: null
    from: 127.0.0.24:7946
    nodes:
      alertmanager-0-0300be29: {addr: '127.0.0.24:7946'}
      alertmanager-0-078753eb: null
      compactor-0-8ef31a0f: {addr: '127.0.0.22:7946'}
      compactor-0-de6dfacd: null
      compactor-1-7ce041c4: {addr: '127.0.0.23:7946'}
      compactor-1-7900e74b: {state: suspect}
      distributor-0-6a259697: {addr: '127.0.0.17:7946'}
      distributor-0-e92db9d5: null
      ingester-zone-a-0-1f01447f: {state: suspect}
      ingester-zone-a-0-46f12ca5: {addr: '127.0.0.11:7946'}
      ingester-zone-a-1-3d72bfc2: {addr: '127.0.0.12:7946'}
      ingester-zone-a-1-adb3e932: null
      ingester-zone-c-0-5bf7d827: null
      ingester-zone-c-1-aae1412b: null
      parquet-converter-0-43228904: null
      parquet-converter-0-80860572: {addr: '127.0.0.28:7946'}
      ruler-0-ec2e8df1: {addr: '127.0.0.26:7946'}
      store-gateway-0-e82c5086: null
      store-gateway-0-fc3bd57f: {addr: '127.0.0.19:7946'}
      store-gateway-1-0cdd78b7: null
      store-gateway-1-444b69bf: {addr: '127.0.0.20:7946'}
    processes:
      alertmanager-0-0300be29: {host: 127.0.0.24, id: alertmanager-0, node: '127.0.0.24:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.24:8080'}
      compactor-0-8ef31a0f: {host: 127.0.0.22, id: compactor-0, node: '127.0.0.22:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.22:8080'}
      compactor-1-7900e74b: {host: 127.0.0.23, id: compactor-1, node: '127.0.0.23:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.23:8080'}
      distributor-0-6a259697: {host: 127.0.0.17, id: distributor-0, node: '127.0.0.17:7946', product: cortex, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.17:8080'}
      distributor-1-cc2f9f2b: {traffic: {calls: [{failed: 0, instance: ingester-zone-a-0, total: 1}, {failed: 0, instance: ingester-zone-a-1, total: 1}, {failed: 0, instance: ingester-zone-b-0, total: 1}, {failed: 0, instance: ingester-zone-b-1, total: 1}, {failed: 0, instance: ingester-zone-c-0, total: 1}, {failed: 0, instance: ingester-zone-c-1, total: 1}], writes: {total: 2}}}
      ingester-zone-a-0-1f01447f: {host: 127.0.0.11, id: ingester-zone-a-0, node: '127.0.0.11:7946', product: cortex, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.11:8080'}
      ingester-zone-a-1-3d72bfc2: {host: 127.0.0.12, id: ingester-zone-a-1, node: '127.0.0.12:7946', product: cortex, roles: [ingester], settings: {ingester.lifecycler.availability_zone: zone-a}, url: 'http://127.0.0.12:8080'}
      parquet-converter-0-80860572: {host: 127.0.0.28, id: parquet-converter-0, node: '127.0.0.28:7946', product: cortex, roles: [parquet-converter], settings: {target: parquet-converter}, url: 'http://127.0.0.28:8080'}
      ruler-0-54f66a7e: {host: 127.0.0.26, id: ruler-0, node: '127.0.0.26:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.26:8080'}
      store-gateway-0-fc3bd57f: {host: 127.0.0.19, id: store-gateway-0, node: '127.0.0.19:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.19:8080'}
      store-gateway-1-444b69bf: {host: 127.0.0.20, id: store-gateway-1, node: '127.0.0.20:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.20:8080'}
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
        ingester-zone-a-0: {age: null}
        ingester-zone-a-1: {age: null}
      collectors/store-gateway:
        store-gateway-0: {age: null}
        store-gateway-1: {age: null}
      rulers/ring:
        ruler-0: {age: null}
  stop: [ingester-zone-a-0, ingester-zone-b-0]
  by: kill
  after: {writes: 210, failedWrites: 18, queries: 34, failedQueries: 25, missing: 112}
- step: after the kill of two ingesters
  change:
    at: 2026-12-26T10:03:49Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.13:7946: refused
    nodes:
      ingester-zone-a-0-46f12ca5: {state: suspect}
      ingester-zone-b-0-b6be772c: {state: suspect}
      ruler-0-54f66a7e: {state: suspect}
    processes:
      distributor-0-6a259697: {traffic: {calls: [{failed: 0, instance: ingester-zone-a-0, total: 0}, {failed: 0, instance: ingester-zone-a-1, total: 3}, {failed: 0, instance: ingester-zone-b-0, total: 0}, {failed: 0, instance: ingester-zone-b-1, total: 1}, {failed: 0, instance: ingester-zone-c-0, total: 2}, {failed: 0, instance: ingester-zone-c-1, total: 1}], writes: {failed: 0, total: 3}}}
      distributor-1-cc2f9f2b: {traffic: {calls: [{failed: 0, instance: ingester-zone-a-0, total: 0}, {failed: 0, instance: ingester-zone-a-1, total: 1}, {failed: 0, instance: ingester-zone-b-0, total: 0}, {failed: 0, instance: ingester-zone-b-1, total: 2}, {failed: 0, instance: ingester-zone-c-0, total: 0}, {failed: 0, instance: ingester-zone-c-1, total: 2}], writes: {error: status_code 500, failed: 1, total: 3}}}
      ingester-zone-a-0-1f01447f: null
      ingester-zone-b-0-b6be772c: null
    rings:
      collectors/ring:
        ingester-zone-a-0: {age: 20}
        ingester-zone-b-0: {age: 20}
  now: {writes: 18, failedWrites: 1, queries: 3, failedQueries: 3, missing: 0}
