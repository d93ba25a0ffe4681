# Pyroscope 2.0.6, first storage. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:41:43Z
    from: 127.0.0.22:7946
    nodes:
      compactor-0-2107e4af: {addr: '127.0.0.22:7946'}
      compactor-1-91911cb0: {addr: '127.0.0.23:7946'}
      distributor-0-388b481c: {addr: '127.0.0.15:7946'}
      distributor-1-042f4a1a: {addr: '127.0.0.16:7946'}
      ingester-0-9bdcbc76: {addr: '127.0.0.11:7946'}
      ingester-1-54bea847: {addr: '127.0.0.12:7946'}
      ingester-2-d143951f: {addr: '127.0.0.13:7946'}
      ingester-3-f0ba4c4c: {addr: '127.0.0.14:7946'}
      querier-0-8052bd65: {addr: '127.0.0.24:7946'}
      query-frontend-0-f85674fe: {addr: '127.0.0.25:7946'}
      query-frontend-1-76196668: {addr: '127.0.0.26:7946'}
      query-scheduler-0-db16d90b: {addr: '127.0.0.17:7946'}
      query-scheduler-1-953effe6: {addr: '127.0.0.18:7946'}
      store-gateway-0-463913ee: {addr: '127.0.0.19:7946'}
      store-gateway-1-2f0452bd: {addr: '127.0.0.20:7946'}
      store-gateway-2-2d699859: {addr: '127.0.0.21:7946'}
    processes:
      compactor-0-2107e4af: {host: 127.0.0.22, id: compactor-0, node: '127.0.0.22:7946', product: pyroscope, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.22:4040'}
      compactor-1-91911cb0: {host: 127.0.0.23, id: compactor-1, node: '127.0.0.23:7946', product: pyroscope, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.23:4040'}
      distributor-0-388b481c: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: pyroscope, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:4040'}
      distributor-1-042f4a1a: {host: 127.0.0.16, id: distributor-1, node: '127.0.0.16:7946', product: pyroscope, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.16:4040'}
      ingester-0-9bdcbc76: {host: 127.0.0.11, id: ingester-0, node: '127.0.0.11:7946', product: pyroscope, roles: [ingester], url: 'http://127.0.0.11:4040'}
      ingester-1-54bea847: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: pyroscope, roles: [ingester], url: 'http://127.0.0.12:4040'}
      ingester-2-d143951f: {host: 127.0.0.13, id: ingester-2, node: '127.0.0.13:7946', product: pyroscope, roles: [ingester], url: 'http://127.0.0.13:4040'}
      ingester-3-f0ba4c4c: {host: 127.0.0.14, id: ingester-3, node: '127.0.0.14:7946', product: pyroscope, roles: [ingester], url: 'http://127.0.0.14:4040'}
      querier-0-8052bd65: {host: 127.0.0.24, id: querier-0, node: '127.0.0.24:7946', product: pyroscope, roles: [querier], settings: {target: querier}, url: 'http://127.0.0.24:4040'}
      query-frontend-0-f85674fe: {host: 127.0.0.25, id: query-frontend-0, node: '127.0.0.25:7946', product: pyroscope, roles: [query-frontend], settings: {target: query-frontend}, url: 'http://127.0.0.25:4040'}
      query-frontend-1-76196668: {host: 127.0.0.26, id: query-frontend-1, node: '127.0.0.26:7946', product: pyroscope, roles: [query-frontend], settings: {target: query-frontend}, url: 'http://127.0.0.26:4040'}
      query-scheduler-0-db16d90b: {host: 127.0.0.17, id: query-scheduler-0, node: '127.0.0.17:7946', product: pyroscope, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.17:4040'}
      query-scheduler-1-953effe6: {host: 127.0.0.18, id: query-scheduler-1, node: '127.0.0.18:7946', product: pyroscope, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.18:4040'}
      store-gateway-0-463913ee: {host: 127.0.0.19, id: store-gateway-0, node: '127.0.0.19:7946', product: pyroscope, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.19:4040'}
      store-gateway-1-2f0452bd: {host: 127.0.0.20, id: store-gateway-1, node: '127.0.0.20:7946', product: pyroscope, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.20:4040'}
      store-gateway-2-2d699859: {host: 127.0.0.21, id: store-gateway-2, node: '127.0.0.21:7946', product: pyroscope, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.21:4040'}
    rings:
      collectors/compactor:
        compactor-0: {addr: '127.0.0.22:4040', registered: 1798278094, state: ACTIVE}
        compactor-1: {addr: '127.0.0.23:4040', registered: 1798278093, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.15:4040', registered: 1798278093, state: ACTIVE}
        distributor-1: {addr: '127.0.0.16:4040', registered: 1798278093, state: ACTIVE}
      collectors/overrides-exporter:
        query-frontend-0: {addr: '127.0.0.25:0', registered: 1798278094, state: ACTIVE}
        query-frontend-1: {addr: '127.0.0.26:0', registered: 1798278094, state: ACTIVE}
      collectors/query-scheduler:
        query-scheduler-0: {addr: '127.0.0.17:4040', registered: 1798278093, state: ACTIVE}
        query-scheduler-1: {addr: '127.0.0.18:4040', registered: 1798278093, state: ACTIVE}
      collectors/ring:
        ingester-0: {addr: '127.0.0.11:4040', registered: 1798278093, state: ACTIVE}
        ingester-1: {addr: '127.0.0.12:4040', registered: 1798278093, state: ACTIVE}
        ingester-2: {addr: '127.0.0.13:4040', registered: 1798278093, state: ACTIVE}
        ingester-3: {addr: '127.0.0.14:4040', registered: 1798278093, state: ACTIVE}
      collectors/store-gateway:
        store-gateway-0: {addr: '127.0.0.19:4040', registered: 1798278093, state: ACTIVE}
        store-gateway-1: {addr: '127.0.0.20:4040', registered: 1798278093, state: ACTIVE}
        store-gateway-2: {addr: '127.0.0.21:4040', registered: 1798278094, state: ACTIVE}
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
      ingester.lifecycler.ring.replication_factor: 3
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
      store_gateway.sharding_ring.replication_factor: 3
      store_gateway.sharding_ring.zone_awareness_enabled: false
      target: ingester
    tokens:
      collectors/compactor compactor-0: ANc4vQD6gOcBYVRaAYNc5QHqWQ8C4NwKA0JsbQOMdxUEZIaIBfix+QZs8zMG14uZB118iQeJA/4HotFEB9StsAjyTAYKCdK0Crn0lgzA2D0Nn/qLDcdaPg3JO54OB++xDo2bFxADZKEQJaLiEQAG9hGo28gSIJh2Ei6DMBJcunkSasZfEqc2TRLExAwS+OAwFMP/YRXxNTEWMZbRFtULzBbdb/gYnSq6GKkNnBjdN3UZBGsFGUBOchlJdgMZ9RMpGphnuxrysOodzYiyHrBspCAWqtogIj6LIFYJWyFOcAkhyqPxIgmRMCLNteki/8RrI20yhiQJosokHG78JDI/nCRssfolfq8kJZAwpCZ+1P8owW+MKM51UilMU+spj0b9KZwfeSmeIr0quQCxKsScdyuxZh0r05jHLD2SEix0zPksmENjLKkCIyzhvCEtZ3J9LaF7gC3ZPKgt6uowLggRKy4PYAEu6MHsLvThAy/6d7swTQExMFT9wTEJBloxsuKtMivd1DL5j2IzTkbgNC40xzSHLiA0vv76Np8xKTcfdXs3NG9ZNz2pgzg3o/c4qXE1OP89GjkyxXQ5WTKWOccshTqgmG86ydPvO193JztoL3s7x5aCPT87sj3+11k+PwfMPtBszT+RqtQ/zMwLP9GHPUAEKr9AXPQ3Qc+X20MntQ1DMVSJQz1r7kOGJt5DjDZuQ+2PW0QMOldE9Wm+RUNODEX7PatGs7dORvjWuUcp1rtHxQkCSD3HtkivkrVIu5hzSWQ9XUsZRhNMb1GSTG9hq05Es3xOSvnRTldpv08MAOBPUPPBUI9/hlGMgdBR+y0KUiRU0FMMmmNTTOecU5X4C1PKSkxT+c5DVDiFolQ/2OtUf/WVVOKwQFUUm6RXBE6GVzyqn1djZN9X2bF5WcBaplnklf5Z8sB8Wkd2VlrM+nRa7OlJWz3QJVuAdztbyK2MXLfk01zP0QFeD4S8X4RNEV+c7nhfn0NTYAAlNmBddxlgfsgMYh5DTWJlGSJipa+gYrM4b2O1YVpj3qt5Y/t6eGQ5ZA5kxObTZQeH72Vpmx5m4D59Z23BJme37KBosAT/aL22NmjRhaZqAuhrakAjdmq1e89q2CLVauZ1SWtZUWhrelXDa7dV5GvzBr1uNghabkxjL26JzClve6ICb5XE82/78+VwSm/gcNVkFHGEIG5xpA14cd9GdnHy/XVyFDM0cigPV3Iy0QNyuthVc0qXd3Nfwz51rRgQdc6aCXY4yhd2XRvEdoywYXbVFzd4Jcn2eGnU3HjLDZB48NP5ebcxfXnh0ax67nMsevefH3tVeXh7dQdBfNKU6H1jQox9upsXftxkqX9DNEJ/dnSZf6YlBn/13hCAdVfsgJo4Z4FH/tGBcpyDgnAOd4KuWnuCy0eBgs6OA4L5CJqDFSDrg/qMzIT6EcCFUVuLhgYMgYYqcYSGa8SVhpgElobQUu6HbEvwiTLOwoqpQ0OLZzLpi6jhV4xStJSNG1BfjlSujo6ZDCKOrdh9jwyXF5CFs4aQrjQLkMaThpO+OISU+3bglkusoJaDjgmWtjZjlzhQ8Jc+zdeXiKA3l+QS55hyykqch3yAnViOap2o4pGelYlin4eAWqAB912ifNmRpC4FlaUN54ilJhwlph7TaKZZopmnRGfBp5K3P6eje4uoR9Q4qIgbdqiiCguopwK4qL8wZ6kWUlqprvcZqf3zyqqzJrCrj07wrAb3bKxDbnCsonUZrPWv960XOZqtikB9rgSY+q7C982vBcv+rz6/gq+R7K+v8T54sMMHbbGCwJmyN2jwsjpH8bJuytaycwGbstDSb7LxiXOzA/xEs82797TGqSm0zlq+tP/eKLU9hqu1v4RxtnrkLravMQi29M5dt2B70Lipram4ubYjuQBNrrkcwOm5uh+uulQ2lrtg1AW7ZynTu/hs9bwcX3C+AFnXvk2cFb5uAHC/gMR0v5mZFb/VXvzAtBOkwLcaNMFAV6DBbSd1wXmtrcIV9VDDP8iXw4V7U8O4h67EGLeNxQy3PcWwE4/F62NIxpYjEMcAALfHGIqax9aY4Mi0S4LIy8i9yTHkAcnhOQ7KNP1/ypyn9cq8aZTLXohHy3973suNLLDL3huzzM6sXszlZkTOykGgzw1UYs9BdlLPgb1d0Pi1yNEqTijR1b1E0dtwQNIZzfvSP5Mt02Q+R9OeyujUhV+K1Xvd4tXbBB/WNsGN1jeNVdZHv9XWZnDs1vmC39c8qSzXP21212rbstet/4jX/32r2NvvCdlIz03Zy0qJ2kT5I9q1+ibbAtED298g/dyLg/ndEQ9m3YEejN2ceUPdqnYP3dHXzd3SXMLeHAru3oXnJt/Laivgqbem4T51VuFkpqHhoOZG4dfjC+IsMYjiq+0l4uRG7uOe0q3joTNE5TGt6uXabEPmGLWY6Bb5oug2XanoR32W6GkEYujD2KLpJbo26bAyPOoTd2vqoVMa6ucQs+ssh4vrQdW17MldFu3ISMnulx5Q7uAtqO8QPSbvK5qf75G4BPAj7HDwxpJw8RUf+/KAAtPyrSie84FNKPOk/9fz8esH9TAPCfU9Cpn1Qrb89Z4RIfWijfb1uLTu9r1krfa9bq/2zmUo9x5p1vdO3eb3iBlH9+TJu/imKCn5NimQ+byFlPnh56L599Mt+f72kPoAOG/6EI18+00fF/wPhTf8fuHq/JRlGvzJhUv9TTt9/bWchf6WzpQ=
      collectors/compactor compactor-1: ACFqPgAosTcB1fWwAgZcBwN0OjEEHeIPBFHlkARb1PkEbGwzBLa8tATonywGMYA1Btcdkgdz630IE5WKCHUjpQidd2AIrrGBCMNpjAjq5k4JDt+oCirCEworl0sKhbfcCvM8jQsLtfoLqNA6C7/lWgycYUMM5IPrDPESCw4X5zYOIrcMDqVWNw8D26APBPWZDw7HEQ9DuOcPRfrgD1wq4g/YFHkQqFCzELjEzBDGVQ4Q1i8VETBQphFTd/sRXaP7EbXZhhHeQ9MSHx0XEjjyLxNpW6sTxxuWE9/fBRQK16AU2V41FVxH6hY+U/AWQdQNGAnU9RgwE3gYUc6aGZlZMhpPzA8akZBzGwZUaxsZQM8byPbeG9FA+RvZYCMb6fO0G/WqDhy32pYd/LteHhWjMh5Ezb0eSudMH1q5Sh9bzaMfwIFvIgaYwiLp5AUjG+ebI1ZT5SRk300kjCkcJSPC4CcQjTwn29WXKJFZGCjlOfYpFJhDKYKVmCpRh6kqoGnpKqSkfSxScHEtLMq3LjhWhy6VB14vZUiJL2kquy+l3NEwDS/QMC6sMjBXl9UwY8HLMGqF9zCMzI4xDVFIMSLRDzE77Pwx5inaMnXncjKRm5Uyzig4MwGu7zNOuXQzzhJANkfs2jZ75J43KRIoNzYAazc94DE4lihEOKVH7DjOGqs5CuVXOX5J4jmIh9Y62dT6OxLQsjtBfxI7dGddO/5y4T0ATcM9Ox/kPkkcED59Ynw+woFhP9U4Gz/+5lVBpx/BQb7BzEMMJ+tDvqEOQ9E56ES+1bVGgLh6R25Xt0gdq09IYS6rSQppmkl7hvpJofY+SeJmRUnrZEtKp2naSwAKa0s6QwJL9zVkTEpQ1UzgV0RM8vc+TRudNk8OVbZQAv2RUF54QFH3vetSH7TMUljVB1PTZoZT8vuiVFaj7VXPJDhWWNX7VoAJbVbWfjJXZ42oV+sYr1gsHK1Zj8IQWkXSXFqQ+/ha6xmsWvbp5lueJg9bpUmLW/0bVlycNuRc2W+NXSWA612JhnteIW4QXnm2E17dPh1e8VphYCEaY2HDbvZjCuqbYybLtmMqvx5jM09cY0u8eWPyLCJkIO9DZL+MGmUISY5lFIcwZSWm2GVpcBBmAem+Zm+iTmZ3wS5mlYPCZ3wQK2fF9AdorHKdaXelzGmVZyJqErZeajhA3WpnoWxrhIYHa4nPKGu5JH1rxW0VbME0O2zJ9O9tVg8fbWes6G6mWoBvzarvb/Lkcm/1l5VwSpRAcFuaj3DtUJlxVps9cWTPl3HkJk9yAOh8clkNaXNte750noGrdNDn5nU+pvB1rbbzdicTbXb2dRx32CMid969uniFWU14v01ZeO1+3nl1YIl6M6RHeoWXPntQWsh7gkm1e7YhKHz7pAx9yxNSfe2P2X7Z90x/X/nFgnHBY4MvPW2D1XCNhAZLp4SQIsSFSJrshV1DSoVfoOCFie3ghcOSrIYnvIaHCWbBh3jhG4qkQ+WLXsmvjCRgdozsmTWNMRBZjjihmI5sht6OfTO/jqfNN46uv32O4Iyrj7vgepDs6/mSWCYBkl9Ik5Kmsl+Ssfn+ksJ27pLb1QeTGb3gk5oRBZPPrbmT2KjhlDPOyJVOteqVaQSJlaghWZX9TMiWmRWKlwwXXJdGHauXUfQRl5lfJpfRnrmYGpuomDB/mphzWGmY36PBmPoaN5kQovmZPh1DmVF90pnBPLmZ+5lRmjLTI5p2S1eaz6xnm0OmX5tRzgCdPqTLnUQgjJ3obmeeUcsInt8eJp7lgFmfGIQ4oGZBvaEFH6mhGQTCoTB9t6FbgSmhnOJ1ohF9I6IZks2jiRVopDdZeaRPjfqkg+ffpJjDoaYiMLumaGd3pnXEV6aPvXGpL+kVqTmhtamCJO+pu7H3qdN1sKp0+46q0UhNquM3KKs24dauo1G/rruWD67JXFavhGZLsGd3mLDcJ+6xepGAsZr1trLrMXGzw80dtCYz9bSJ+1C0k0OltXbgg7Yu4k+2kC8ttpczxbhOKFW5NsMkub7bP7xPlDm9TrZwvcWD+b3WwRe+VXCZvo1vE77W0yO/Eheev/qxxsBst6rBpCmNwze6GcNRU2vDyR6HxOqs8sX6LkbGL9cLxoAIGsbINWvHjqnnx5b4CMeaGhfH3FfXyT/gdsmwHr3LOF2cy6nZKMwNqnDMQlqKzGIEps0wJO3Nvzp/zmX3JM5w4BXOkuIkz+jYvM/05FvQctyv0NlPGNEeJejRlHHt0b8u9NIKllHSIPEM0jFcKdJ4e2TS/6ad0wOoAtMNcfPTWkTm04Sh/9OIxxbTplyS09xvh9SEBtnUovUD1apymtYHrCTWZJkd1yOOCNfof4zZsYn+2bqm99nU4cvZ4oHI2grYeNorrmbapDrb200uVtzlmtvdA0yI3QVYEt2GKmreFB2O3ibCCN5fZNzelGGu3raNmt+iPx3gbQif4G7m6uCip9riDV8u4uSym+Lrpqjj7VzI5BxLiuQrobjl4Ppz5pSshujqLSnrPep+66BChuxH/LXsaKMB7KfMOu4wF8nuSXU+7ndRPe9ir37vw6xi8ITFefC7wOnww3N/85SF+/SUTOX1GHjQ9iOZxfYotSz2L6i59k1mw/ZPgdr3PZi79z/7qfi/p4L426NV+WxC0vofv5j6gBnc+yjtHfs6Toj7zuis/KEyN/yxg/D8zzAO/NlsxfzioRj9yLod/48diP/sglM=
      collectors/distributor distributor-0: X8mM7w==
      collectors/distributor distributor-1: sUTzoQ==
      collectors/overrides-exporter query-frontend-0: tTMCOQ==
      collectors/overrides-exporter query-frontend-1: IXLqxQ==
      collectors/query-scheduler query-scheduler-0: RUV54w==
      collectors/query-scheduler query-scheduler-1: XfkF9Q==
      collectors/ring ingester-0: AEKL9QJD4BQCxSgpAxKzgwUuxEwF9bwQBkl+4QcRUy8IvfaqCp8w3w3pQGoQ+TKZFfGlDxh6CVcn6c4MKJJVOSiXbUEsyPKdMZJIijQ2hHY1PkLuNYbdgzXHQVQ3tukUOE+XwDjWP9A43uZ6PYjhaD4ZXBk/lXezRSyCNUUxciBH+1+tSM/ZS0kk8tlKf4tbTUkoZlDFii1Q0BYYUYh8Y1HLmE1R3p19VOUFoFT8S+1WF8W2WG9xOFiiqRBcdRMPXKWJfmFI1MVkHKlzZUOdnmVPpzRlfgu2ZdxL+2iUowtpsevca51CAm53JqtxUlg9c4RMlXO6fgt22wtsd2DMBHfC8qV35SzSeRr8ZYCVfJ+CM4Hvg2Fg3oaJOsOIKhG+iy0st5CoHmCSMYw3k64lOpVScPyVr7uanbKIJp5LeXegh3qOpPAYVaX1Ymqo/BN2rIqMtq3usO6ubAHfr2S5Hq+knxizVVu3tZljOLY51GC2lmJ+trpSgLpdL4W6o+y/vxQobr/RgqjDMoAZygUjFcvnsjbMoKwkzmFPl87G6qfPnX0c0ampNtPDmDnVA8b/2SVBpdxU62Tir8jf4xrBKOPFADzmwUus6Ih9zuxYmE7sd7FY7XSXQu+5WKjwTGpi8Yi91fKSKlj3Z2ni+JSDh/qmWrv6zIYb/DmyTv0LibM=
      collectors/ring ingester-1: AMpIcwHNbr0CQCwSBBgWcAXffsUKTitpCwj7Pg3GokQOFJbXDrNEkBJTmQEWkJ59GCtLyBhZOKQcAJ5cHHk6+yFX08kha1eMJUknzykfcvwrcQrrLD7tvi22E8ovzaPNMpcuNTeDPHs7qD/5P50AhT+3KThAyR5pQV1gaUJ58eRCnsd/Q5D7T0XFvMBGGQTCRqk8zkdYORBKDyiaS/FDclLmTolS8eqZVhrhgVZ8iZpc2wNUXypI9mCGOwFj5KQuZP5hpmULyBhnA4qsZx4IKGf3Of5ocgApavlmEWyq2r9v0rDdczd2Q3QygeR1Ej8DduqBUnloDLl6F6VfeoevXIQKfYaERbJThLdv3IWXp/6GQQb+ibbh+4uzSa6NpKLRjnAMSJHO+3WSus2ulHTW2JSi5eGVDHjQlfABu5dWoPWchcU0nda29Z7G/AOhc/OLpAzgoqVcfSivo3MFsf/3q7REevG01XJhtbBcz7l9VE67q6utu7iW7bw19Sm+z0NuwPvHEMIslvnDqv2ExboZKMYIfKrLV2qTzTqn7dIOAeHSrB6c1dZBV9gV0QDaWAGn2yOtI9yjn3PeRhJX4HW1VuDUezThslvN5d/cyeiEzADpo4Yp68KzW+wMHoHvVc2k8E+6SfCWiwzwqE5Q8yhqzPZvq8X382Rr+OjdKPzULk4=
      collectors/ring ingester-2: AZgDKwM+BjgIOm3aCdWqFgybwHIOMaykEVwtFhPIKnQUGezxFzkrpBgdn/cY9ZhDGacqOhqoJaEbgaDMHCx5hx6vlsMf0wAfJRsuVyXqOcEovle9KREmtDD0Dooz++uBNLSeSDXgzik2gQeYNxrnHzkliGg5h3W3OoVwZTuO99A+2CDnQBv+0kgQQ3xI/UUsSrLdFUxHiqBMrJp4Vtmd+1o6szlaSkzeW9aTClx9qxFePA5qY4veEWPItK9kLIIwZFSeG2hLbZZpeBcFadOLN20Ta2RvK0GXcEPMnnXU9kJ2hUTidvykzHijR0173l3ZfIyS6oGx91ODQK8gg+aUpIaGD3eKnM3ajgNtV5BehWqQ/eW9kuFsK5phhi+cbrXpnU9/1J2SLR6eoaq5n4LX1KB0HJmh7kEfof5nEKJLjiui+gT5pd4q16uZgBmsMZnOrV/9UrKysM+zk55qtF/BRrYaNWq2NI6ZuEhEV7urKz+8pm7rvXMlir+E60/ARWZ7wKVqs8FlugfDpiq7xTzWwsgUvGfKXJcVy3pHvdCgxMTRy7SR03LEgtT0eabVngEJ1qd5cdwZBSzdaOmi34iJSONhbVrmN6pG5mvD/ehHOnDp1xsX62C1LuypJITutU5J7+lh2fBosgjxINUO8h3HX/Pk/4X09CmF+sCC0f6dwoE=
      collectors/ring ingester-3: AxvF7AQMSVYFByHUCEP2+AmtrT4KMg8SDxyMRhAbHSAQd+6YEJ7L/hHGDxoTtUQCFjSTchyAkNEcwW+GHnJA/CT8Td0qPwx8Lc6+SDICDPgyKgerONTk1DlkVmI7ICgdO13vWTu5kSw9wFNtPfPwEUSkwEFE/2ReRfvanEYaRAJHppfGSJt9akj5GadJ2FPeSzVArVBqya5Qv1rDUvfBsVkuRYZb+NGaXF0rMV2NN3Vh+hXXZYtWumZn1MNnpn8rb/sO6XC4Ond0OuGzdl/ETXaw/w53o0eYeWtbj3qgKmR+Isjtg2n7OIlGm0+OgllLjtNMLZBr7uyQ48iVk0MpIpZnV26Xsz35mdJaDJoYoNibNiZNoFAmBKCsrZuhotNTof3Dl6JrUk+j0ofupOd5JqjqjgmroVzZrwd/4a9APoqw+HK5sR6PqLKUP6qzETX4tetIqLe+Khq4j+FruLKTh7088ODBIUOgwezdeMKuVQ3Elxy2xMInjsWVVzzJgHBOyrSBVcr9D1nLDQY0zKQfG8y2diXN2U+jzylhxdDLkVHSeBSb1gi9mtdDLc7aFf0r2m3DS9p0GnHdmC343gKOFN4zFkHfDUyv37kr6+BfbKzjWewi5GHSpuW8ChbnuMSi6JJgg+n0MV3qmHRR7b3xa+3PE4/t4Hfp8LSn9/+/f+c=
      collectors/store-gateway store-gateway-0: ANNaeQFc9JcByWsQAi1i4gKLB4MC0oWcBSJ/egZ4l+QG1gZTB1jd6QdecqkIT3J+COyigwmr5LcKBSxODC7d/QwzdDwMRkWdDH5VhgygcMYNFm+aDSpVHg1KKZMOceykDw11dw9zQWsPzeWjD/DZRRIG0JwShx4OE0DrmxN1EuMTt+KhFCm4lxRQBvcVAwTUFTNMxBVIkVAYPrEYGW8euBmrpxEZ3YyTGd9q+RozaRsa1uiZHJkS+R2Nk3gelfs6HvMtQiJNuh4ixo99I0BpjSVETwAlebKxJcI4Liac2WwoOxWnKL9CgCmKQf8ppHnOKjJanio3/PsqTxBpKoXVQis8mCMrhNMfK6RvQyu/LNor1OELLSL7TS2N+6Yup/puMPgw2TJopKUzpf3gM7jlJzRleM40fjbkNQcFaDXzFJA2bIxvNoRzGTd1J9435A5DOCs+mziIkes4rIMEOLimWjoD2G06J9HzOq35sDsl+1I7LnuUO5jPVjwk08A8o9K2PQBUHj1L1yw9um/OPciOOz7WHvk+3MA5PvMi3D8NGkA/mZQzQDoU9kGBDRFCj4wKQpT+sUK5oYFEDoRfRCVnYEUn5sFFQ0IgRXT4pkYG/+BGdguGRx7dV0kIMoFJK/U5SbCSwkrXqeBK4XeYS1dk10u4l4VMgMh4TINyaUyKsYpNVkt2Tdoax04fUmZOILUrTpB7QE6fzQdPpP0nUAWNM1B9YZZQ9M0+US1REVGiUbpR0OOVUhf6OVIfdy1S0qf2UuUJJlLsoW9TMw97U9mTvVQsRoNUMBENVQBonFUk2G1Vh5kbVn1yWFaqe+pX1EFoV/esU1gnxU1Zi+F4WfesAlpFuzxbR7XlW1AJnFuQJhhbpL7BW7xNY1xFSzBdWst/Xf+iSV4Nq8NekmY5YFnvcmPUOdZkXs0+ZGTG32SUzwtkul88ZXVAc2V38AlmGwmSZmX/1maAZjlmo7CgZyTwS2dHdw5nvEu4Z9fgg2hmN5NpFtskaUETFWpmowpqiHGZaw97o2wXWnFsG/YZbD3/9mz6k3ZtAIchb/9BYnAeKpFxLRolce4uIXIru9h04QP2dR+WjHVTlCl1iEUadbJJYHZ95kl3HQ8ddy306XdnnR93cLH1d7AEX3fatKF4BI/seRWOH3luev95b9IteXbsAXl6gz55hh4Mec2h+Xpi/qt7K+AsfF0nu3yy/VZ9H4oafSple32M/xl+XT6IfpJbY37drnt/ADtLf1MANH9jqU5/ZFPxf/oICIGBuWiChi6WgxqxFoOO3nWDr/GNg+1h14QSflyEyEEWhQXj8YUta36FPwwdhU2PnYVtZ5SFgrcTh4qEVoewpQeHv4w3h8OzRogoHYeIi1XoiLOmRIkB3HqKiQ/yiwgS04ufguuL8dmxi/OMCIxsLrqMdKxejIc96YySaFKMu6xijM0oP4zUQoWNL7aKjT+6j47OOkOPRVs+j1pUAY94pA6QNhvgkKhE05CsKjWRqgE0kfUaEpMLOeiTPiLzlF2KhJR7Q2+VEe06ldvippc5orKXy2aWmUfmbZohMU6aSS9CmmCK9pqion6bLVRZm01NJpuUV+Sb/QUenArfAp1N/a+dUmWknXbOJ52Gjzidt2A7n4KP6qAntcugKPZboHVtYKFqxN6iJ8WtokVaH6JM7e2ih+OGoyJ6uaRmnmmlF90tpaxm46adxaKn897qqFO4EKik2PWo6R04qO7dd6kCJL6pkdihqaxPxaoH+0irGO5yrD4dMqx1tJKshdgOrKKnnK6dlfSuxgEYr4L4Aa/FKUyv5E+5sA+UwbBOsSewfGaZsH+JQ7C37ImwwYZRsT4dUrGQ9SOyIXUKsi5E4LPt+me0YgMztMW8m7UIjei1QgqptqRwwbb686e3FTlBtyt2Sbfw8wG4UXiuuGC5objZg6m6Ay+Ku5/+/LujiYC8gZLUvJzeKLzdZ2+92mNQveotLL4dKQu+fa9+vu2gBL/DDr3AOUZKwFvVbMBsJ8bAk0+7wQEZt8GAmiHCYqdTxDgDH8Rz4ITEdZezxIGagcUhZt3FO0AqxZu+FcXixR7HQHy9x5CEs8k9lYTK+mNxzAlC78w7CLPMS4krzGgcVs0EuybNFuTuzVq1mM1fG4nNhbv1zcD5j85EZPjOh9j0zvfjrM82/C3PsIFFz8ZgS8/JCAHPyUtc0A0XWtAxwsLQkkJp0JbF3tCicnLRNZZV0ZJxU9H4pHDSJVHf07Y60dTWzrLU881K1Zljn9bUlzzW8Vh92AXqj9g30/zY7wya2R1hxdk1EvHZXOKz2lMru9wi1M7cMiWc3o/9fN+GIw7fsVRB3/Xew+AWi7XgN9zq4HZV2+CeWaTgz93n4P5O0+F26tDhmXm44nzNNuKO+4bjfXux463mE+RWekblLd875WPuduWKQZDnWQsZ56+hQOgQTmXoz+J86clQxuoHEmPqqFs+6xcmyOuzA8rsAvYi7Kp6RO4/wBzuew8/7tLWWO7d09zu/Eg37ykTk+81Yy/v2GIE8AHjtfDrMXnxKcc78jD+fPJSx3zyj+Sm8qdiuvLGQBHyyN/o8vaQG/PkDBT0VBnZ9HZllvVpkI/12i839gvyKfYzFSn28Wt99+0mIffvCzn4L/cY+VCnBfm3OBH52SS4+iDm//s0MSj7S2OG+7t7ffweCeP8SCO0/FV6vfyZeZL9HB3R/SUfs/3QKt/96GHi/2k/z/+3Ss0=
      collectors/store-gateway store-gateway-1: APPKOwHgRdgCRS0uAmdLPwNLQMgESuJ5BbXaAgcxNhgIVYijCIpHpQiYc3wKbIF9CnMMIQsCMNsLMYQ8DE3HcQyB5mAMjHRYDWeSdQ1+7lwNiih6Dc+nAQ3g1ZAOAQ/LDnytXxCQppwQ05gVEpE7thL0E80TN2y0FJ9lChTP1bEVGXc7FSCGmBVY9scWZjWoFxnzaBgItjwYZb4dGIQGqhid6NIY24YkGWzy4Rmk7RoZpfwUGowsXxqTMpsauzEcG1ktFxuII7ocHqTHHCW09x6MKtgetofHHtKbzSAsBXYgYSnLIJ1xJSEXQkEhGF7hIVXjXyFg9Sshx9EPIiBQSyNdqH0jpMAKJCWXUyVRnPAl1FbvKAArsyhbDEooo7+xKKevFikh0IQpfdLWKbJJNin1c18syWeMLO5bWy02PPYty2+CLsppxC7rQcwwKt1RMcxM2DJKu60ylhoNMpeJizN5DSc06y9NNXK3aDV78C01+aT/NpbvtjcObEg3FbRGOPHu5znz0/06BxFIOqVPsDq5tUg7EvHcPBkhKDy+nZY8wTbXPN7s5zzwzko9BJv7PXY91D19l/493oebPkz9oj5t3ZQ+0IAcPt32aD8fIfw/q8GqP9Z0UkAUi1lA4rj8QXWXt0GEh65BoCbdQb0QrEHt/YlCPvVpQ1AC30OZPEpDoqIAQ7KQfkP+615EAfxcRBirNEREv59Eqnf4RW8pJ0VzGF5F4qp5Rg/6MEZ52yVHqo0dSNFFC0kRbN1JHsriSVByFkpMyvtKysbISwyMB0tHNYFLaU1lS8hQ0ExP08VMgT4YTKHMYkzrLMdNWKg/TfX3Kk6KD41PZqRWUDhtKlByQ4FRBEvoUS3ejlFPmfpRnu7iUizvr1Nup35TgDwTVHPHv1SfydtVA75DVgGraFdZPX9YeGB7WIqrHlieEdhYvjOmWZjtClqU1C1dSX9eXhoCLl7A4adfYOuNX8XUxV/qXElgLNv8YiIHAWLVDgZjDo98Y0fVsWOjCyVjrL6BY7NPmGROpQBk+BNyZXAqy2XYUzVl/tRUZtf/emcUm/Vne46LZ/36PGk+7ShqR0YwanN2aGsYr2FrNOV8a096uWu3/39sEdrYbMHLmm1PXk5uBvzIb7vaGXBmxfpxTejzcfcr6nLcLoVy80grc3Ou23OXAYF0ZwFqdMvfbXWhxaN1yVqWdd10qnYT5Ux2fMRmdsX2O3fxwd14BqAteChFynhWWIN4W1z3eHofVXjZ42F5Joz9eVtmSnpCIU16d5i7evOyVHt5fXV9AhD7fYeofX2lDlV+W3IdfrEb53+2ngaAA/SrgL8rbYIUkzKCYqCVgtBmZIOVWQKD/Mnhg/5HPIQkW4uFO1ZHhmOI1obvWdKHa9Bqh7MKD4gB6iCIcVaOiHcGg4j+BnCJ+BvciiHvRorDtPmLShIbi/UNJIyIZiCNaYX/j9bqJ5AOyh6QwZeMkPD3WpF9yCKSFlQjktnnCpLu2X+TTFUZk40kBpOcUG+UiEjdlcC8vpXgUMiWv09Plsn0LJc2xTOXPPMvl0H/6JevMpCX4anlmCNW5JkYI52ZRl6NmaLY6JoTvReaNoAKmk36SprLi0ybqcIlnCbYlZwu+BmcdsEdnUQp1p1iQVCd7bC4nsP6zaCcovOgylSgoTJjU6FOCTuhvHvpojfzTaJX6SCjC7Yxo3bkXaOg4XGloOZkpdFUYaYWB06mWPRopqS8EKbYBIam/vztp5Iy5Ke7n4Cn/uOIqAd+jKgQQpCo1IrDqNf7J6kuM+6pZC7rqZe+PKq2GwWrH1hCqyZnDasyMlurP/5kq4wLoavkTpSr7EglrJocm6zR6PmtBQtZrTaDWK2Tyfyufe0jrzH2NK8+P0yvokwzsJuWyLDlMHCxqg4tsn6mp7KC4AuyvHPqssEFqrNr/7Kzpe/rs+8RuLVz7W+1mQ7nteQnqrhxcp65ODk9ujY80LpixDu6spUQurrXMbs3tCm7bhEBu3kPhbu1OFu77PjrvBLOabw7HOu8a7aCvY/+E8BdX77BqwZGwiypXcLCLxLDJ2REw44oRcQQrvrEZBnLxIEvm8SZh5vEqYJTxN6c1sXG9ejGCJiHxrr68MbzUALHaOe2x6c+UciB/tzIxjfDyUTyGcncLtLKEWYCyq0FWsrBAwTLA8wVy5dmFsyxvSbMulzTzSYSHc1BnxDNZsT4zXYR683bO03OqyqPz3ec2M+ZSsDPz8RD0BbrJtA80rTRgVvl0b1tS9HMmn7SerIC0205iNQ/IpjVeFXK1ZXIuNZHP+PWR8Fi1oF90tcZH97XRuNy18d3stgRfI3ZnAYw2iVUFtppRGTaaZPN2n710dqqq+Larc6e2tn/p9r0ezfbRDKj25yDt9wI5cDcVpJ93MvI6tzzEOzdY4mP3c1orN3m7SneVWo439K4qt/e+3jgC4Db4CecgeBdElng6gy14ajgH+G7nujh20uc4gE5/OO4SsXlVJUK5YPgaOWiCRjmmPHD5qF9uebOLRDnEfci5xN8v+fVtAHoU3Hf6RQyVeoS7Rjq8Dek6yAWqOtFqe7spPow7UKr2O1FHG/tyIEx72p0V++Jxu3wUmBK8Z3LHvHmJIPyYOmv8rMpgvM9WOb1LBhK9YYsifWuk031zDiD99hn9/g2A9/5AYb9+ogpI/tQUmb7yPKD+8rg8P1T3kr+RS5l/ngSef6T2i7/H/TD/8bpsf/Y9Js=
      collectors/store-gateway store-gateway-2: ADeO+ABLyygBEu1JARfaUQHTlhYB+c26BQLnbQW/GZ8GGcRcBm9L/QZ9NvMHSRxAB4yf6Qffnq0JtMMXCfOJfAojfn4KPc6NC23OjAtuRnwOA6/zDiwTdQ969pgQ1iJuEhd/RxKdyBoS+vFmE1OkXBPrOawUIeP3FGUqixXKHiMV4ekpFjqh7hbDfEoW4lHcFuOhZRcVgFkXMFnmGFjlPxjsM7QZE57fGVVSyBmHBWoZ5F4JG1Aj6BuQHRocr/jnHR6xqB1ymbwedg5EHwmbuB+YLo4f9cwvIFUCYiC8JnshirPuIc6uOiHaCp4h8GqLIig9/SJlqQMjNJWCI0FQAiOS7Z0jyfSaJLGVySVDh2YlTFeUJemcriXrhy4pCZK1KUpXWCmEaGop5V9/K2AswivmlS8r/tdZLH3GRi0/L8YuFmedLnhP+C5/R6suhMI5Lqe54i625Cwu7VcAL4bc5y+nnXowPN19Mcle2zJkxXIywKWPMx4VSjPTeeY0Av+FNGoZyTTKBfc1BESFNTwm+zXFvV02DZydNhk4DTZRNfs2dJcnN7TskzfNOrE47cZsOgNwaTqW1Qc6zF0mOx44DTtlBLY7ri0oO+mVGTv1Dbw9BzSSPd1ZyD3h20k98j0UP8UcuECfD/ZCBDnYQjThrkJxvRRCoCe/QxQVwkM3+9ZDYEeiRLCEyESzu/BE5trvRh3WsEZZrL1HMgywR2O0b0elKJ9Hq1ILSDro/ElAiC9JbPGpSjaH2U0bKpJOBQg9UEC5g1Ey0utRqZ9XUlcbP1KSoshSt9qTU0vx7VOh1m5UUNC7VHAtK1VqTJ1VyFlEV1FKylmGpUBZ7YTdWkihslq2wJtazzq0W4b3sFue9ANbsSYfXFpNoV0kL3tdY4eCXY1eFl2WwcZezx6rXyUSEl9AQSxg++rgYXK4tWHEGG5iEPGTYiyzsGQKNZtkzcItZXrhVGYE1/RnXpb8Z3Iosmdz/9Rnq00naVebx2mKm8dpsO6Qahu3BWsLoTBrOMZga7C3omu+eJ5r3Br8a+/oh2xV6gpsf2QfbNjJcW1LQLduWEBCbtuTmG75fGdvKbLxbzikWm+vlOhw9nW+caeG6HGnxiVyap0rcr4JpHMJ92BzXqkbdAL4zHQdfoB1Itcjdjn1UnZyPxh4SvujeLAjHnmWUd152esje0Gwt3uh2hl8Qd1ZfPTbdXz9qrd9Jjzsflknyn5pK8R+cbQzf4ibR3/UNECBDZkngdQDWIKs46+DbuNFg5gfgYQDwdSEJeXGhDJAhIRHHQCGUrZehphPQYbahhKG8cS4hyTyvoeZvu2IQS4riG6T6oiL6OeJJjwAiWLPiol5dViKZtM/ipT72oqgkJiLpWOFjBxk+Y2sZhqOiM2rjpWaf46XCvSOmlr6jrlUMY+jTvOPtfTvkCNg6JBRofCRRG2BkkJ4BZJJPC2SqBmok7vSAZPZsHeUFlhalFv5o5Rhy3GUYhmhlJ1lXpW4VeSWLFx6li2QXZbw2ymW+9l2l8OLcpig9z2ZRPZHmf3anJoytwqadTN/mvt7kJuQ3DCb1D/rnARUDZwatmacHRLhnC6uDpwxAq+dAmf0nQ0WEJ1S9WCdX4tInZvqS54La7+eFyM9nj4W4p6dUvefKYnSn5t34J+rZimgqhN3odSauqIBMpWiQmCOol9kkaOSquajoR0tpPLXuaUXTHylRkWapYcUXKZu3WKmoRzsprqRm6b1VMWnYLzQp24d7Kd9doGoZdTwqLZgr6nVSe2qGJ/jqj9dnaq5Z22rHK6Aq2ypCauqxdurrakFq8yr6Kwgdu6sIQxdrHA+yayJEjKsl6fUrNshQa5P2L6v5lFIsBe4z7A88xKwb1/osP3k+bEboDCxWjAyskb1j7KFR1OytDinswmf2rPN8Xuz3IICtGE5pLTYVje1c3m7tX4UGLX+1sC2cUFJtxCmQbkpoOq5L44quTyUMrlgiZC5v1KhuwYBjrwxCsy8UAXvvPb06Lz3vV29O1ravWrKh718oXW9q/7Nve9OLb6GQZu+oojJvwnrJb8vcB+/uj5pwEH3fcHp+FnCQtOowq99ZcLU0WzD8POxxDK6f8SEqirExT0yxnDeJcaCphHGnyg9xsYgucb0lAHG/Vtbx9OeXMjbGS/JDoSkyR45isk3qfDJUVtwydoCwMsYe2jMv5B9zMjFZM0hDgHNJ2lczdUc/83mmNbPJAi80FqSXNE/JDvRqbp60jx31dLokrzTNLWV0z5nvdTPHlXVpa6p1hwSddbjPKXW5e1J1vMcaNcvi/HXu52i2ISdj9jZHOHZa9Ry3FWiQN2TmMDdoEox3zQfpd9G+0HfZve934Sret/GvnLgAcnZ4CYDgeBCoBHgfABO4Qb0x+EU2T7hOXBi4dO/oeJFowPiSEbK44t4XuU/aWnlQQTK5Vh33eWj9I7l2qfL5fX6w+Yv5Efme0bD5oFinObWUeLm38YG5wvlkek/MUfpTHQn6ZXDK+oFJVrq+z0X65I9Fe0KCpftOqgg7ckthu41CJ3uvA/T7zU06e9Ic8HvgfcN78NWue/8sVLwYTB18K8xKvI5Vd7yiOT79H1/W/TOPg/026hv9RgjKfVZHHP1akT69b8CKvahGhf27ZZf9yKlQveVSXL329ID+B1AtfhQk6/5OnIP+VXrJflpseH59sjr+p6Th/sEXrH7hzIo+7Mpb/1hvBf93Gud/e9a1P41ev0=
  now: {writes: 15, failedWrites: 0, queries: 4, failedQueries: 0, missing: 0}
  healthy: true
- step: restart one of each target
  change:
    at: 2026-12-26T09:41:49Z
  stop: [compactor-1, distributor-0, ingester-3, query-frontend-1, query-scheduler-0, store-gateway-2]
  by: restart
  after: {writes: 45, failedWrites: 0, queries: 19, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of one of each target
  change:
    at: 2026-12-26T09:41:59Z
    nodes:
      compactor-1-91911cb0: {state: left}
      distributor-0-388b481c: {state: left}
      ingester-3-f0ba4c4c: {state: left}
      query-frontend-1-76196668: {state: left}
      query-scheduler-0-db16d90b: {state: left}
      store-gateway-2-2d699859: {state: left}
    processes:
      compactor-1-91911cb0: null
      distributor-0-388b481c: null
      ingester-3-f0ba4c4c: null
      query-frontend-1-76196668: null
      query-scheduler-0-db16d90b: null
      store-gateway-2-2d699859: null
    rings:
      collectors/compactor:
        compactor-1: {state: LEFT}
      collectors/distributor:
        distributor-0: {state: LEFT}
      collectors/overrides-exporter:
        query-frontend-1: {state: LEAVING}
      collectors/query-scheduler:
        query-scheduler-0: {state: LEFT}
      collectors/ring:
        ingester-3: {state: LEFT}
      collectors/store-gateway:
        store-gateway-2: {state: LEFT}
    tokens:
      collectors/compactor compactor-1: null
      collectors/distributor distributor-0: null
      collectors/query-scheduler query-scheduler-0: null
      collectors/ring ingester-3: null
      collectors/store-gateway store-gateway-2: null
  now: {writes: 6, failedWrites: 0, queries: 2, failedQueries: 0, missing: 0}
- step: pause one of each target
  change:
    at: 2026-12-26T09:42:14Z
    nodes:
      compactor-1-4857c962: {addr: '127.0.0.23:7946'}
      distributor-0-1af24b80: {addr: '127.0.0.15:7946'}
      ingester-3-3468b706: {addr: '127.0.0.14:7946'}
      query-frontend-1-ae31d41d: {addr: '127.0.0.26:7946'}
      query-scheduler-0-c700d2e1: {addr: '127.0.0.17:7946'}
      store-gateway-2-5951c94b: {addr: '127.0.0.21:7946'}
    processes:
      compactor-1-4857c962: {host: 127.0.0.23, id: compactor-1, node: '127.0.0.23:7946', product: pyroscope, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.23:4040'}
      distributor-0-1af24b80: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: pyroscope, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:4040'}
      ingester-3-3468b706: {host: 127.0.0.14, id: ingester-3, node: '127.0.0.14:7946', product: pyroscope, roles: [ingester], url: 'http://127.0.0.14:4040'}
      query-frontend-1-ae31d41d: {host: 127.0.0.26, id: query-frontend-1, node: '127.0.0.26:7946', product: pyroscope, roles: [query-frontend], settings: {target: query-frontend}, url: 'http://127.0.0.26:4040'}
      query-scheduler-0-c700d2e1: {host: 127.0.0.17, id: query-scheduler-0, node: '127.0.0.17:7946', product: pyroscope, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.17:4040'}
      store-gateway-2-5951c94b: {host: 127.0.0.21, id: store-gateway-2, node: '127.0.0.21:7946', product: pyroscope, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.21:4040'}
    rings:
      collectors/compactor:
        compactor-1: {registered: 1798278124, state: ACTIVE}
      collectors/distributor:
        distributor-0: {registered: 1798278124, state: ACTIVE}
      collectors/overrides-exporter:
        query-frontend-1: {state: ACTIVE}
      collectors/query-scheduler:
        query-scheduler-0: {registered: 1798278124, state: ACTIVE}
      collectors/ring:
        ingester-3: {registered: 1798278124, state: ACTIVE}
      collectors/store-gateway:
        store-gateway-2: {registered: 1798278124, state: ACTIVE}
    tokens:
      collectors/compactor compactor-1: AL/nfAG33LcCCL0SA1YRhQNdxlMDqymvA/nR9ASN2HIEojBhBNygPAVZNTkFmzWlBymZqgeak7AIS3RdCYLROQnPG3AJ+LbiCi0eSQpmDuwKdWwzCosulAqaAygKtm+bCyyW0wuiC8sLycSUDIB0AQ1OUsANh+ogDiGzRg6lrK8O2vFdEHLAJhDBLH8QxT8hEPNU7xD3Zm4Rrvs7EjLA0hNQ7mETeICgFNH4shWz5JcWMeIYFqux+BbEHmAXRSvNF1vmrhdeCp0XnBLeF6HCIhi3ujoZXDXXGXcRMxnTKMkaHaZeGiLjCho+bsgaV75wGqVC8xrfIDIbC7xAG2CLSxuFW/8bmUYvG7eiZxwaDQQcQcyiHHyXTx0znzMdZ1AFHaVYHCAb3vAhSDC2IUxG4yG62VAi9vo1I52aXCPECh0koZX/JM0tbiTOA94lP5SPJVs3/CX6tJYmLLolJoiXRibQY0wm37ocJu2uRSgBFx0ojZCHKd0mlSn7e08rv9QAK+kRfSwBdh0uLEdHLjvmGTB/iyAw8AHiMQnguzFHHOYxXgZIMYCXQDHOOa4x5a3lMpqPezKi8E8yyZtuM1RuSTNdoUEzjsCZNBmg7jQkwnU0mM/yNT2M1zYUnx42GZBDNsqg7TbiUPU3BpBLN0Sd4jdNYF43a0Z9N7RV+Tjv+iI5yTlgOeKZtToYdIY6KFAWOjD94TtKM7Q9HoFGPj0VgD8COsI/EomqP66/gkALQDxAV1i5QFfEK0CblnlA1SSaQQttK0MhygJDo4veRGduAkTxL+dFVe2tRdu3Q0Y/VVVGSt8MRtDa7kfkKA5IFYtwSMHZ/EkbX9hJWs2FSdiDUEoeyW1KkBYWSqRGxUs54tZL+KayTKwoMkzUbuRNQGccTtvLyk8TiB1PGnjhT8NUWFANVQZQOndvULiXLVEwAspRVfMHUYo2rFILM1RSeT1EUqh9llQQZINUZchEVGh/qFVHPxtXiY4qWJlvp1j3EL9ZKlCuWW8vkVpirRVar2gLW5STf1u5cWlbvfCeXEFSll2xyrxd21GXXiF0ZF8h3L9fZMD5X9DrBWATUiJgXRMFYUb0AGGVa/thlsxHYdFqW2H2axdiWVo6YmQ3IWNiLsVj6u0wZBbcvGRDZBRlC3sZZTEySmYdDuhmiAy9ZrptKGbUaoFnd73kZ/YTm2k+ZwZpi5x4acc4G2ojb8JqqghVatyxrWwirDJsKa4lbLTvoWz6zIptYQ0mbblmrm+PiwBv6+mFcY8wm3IOJaJyST+8cl7AH3MB0TpzSSgOc9KoB3P/cot0DN/gdEPBa3Ymvut2/1x3dxaPsneYjrB46wsMePc1ynma/U55uTL6efUBUHpW60B6uUVUe1AcC3t9RSN778pXe/TDB3xYksN9dvrVfetMhn7LOzR/Sqkdf1wtXn92zoF//6DWgBTsYIDjnOaBSZIOgVPRiIJbbJiCcLkogs3XboSEIECEq658hPxUWYT/skuGKKoNhtdYFYblgTiHGXShhyJfhoeOqs+IQqSwiKo6eolIBMOJU5dliYgf/4pSZlGKzGEritPLN4uJIp+MYCo/jM7uvY1M0f+NfMYwjf9GrI4bRWiOVsyBkCoO3JBhhx2Q6XLJkP83+5HiryuSARTukj0qspO205WVBCZalZqRXJbsyrmXvYjPl79ugJkAWqGZP02KmU9pDpmEI0SaJUjemjGj8Zo0ot6a3DDmmt0TuZrdisabKVYPnHC2EJ3FUF6e/RWKn7YBEqFJlCOiRmtOooNVzaNNXcSjZEeNo9zDgqQMmFikQM1ApFpMfqRpLBqlDUrIpZrKbabdrEuoDhlyqIu7TakpiWapQDvTqdyOq6nc+COqS6/9qvt7nasE1kirnBEarFsAQazLMAatKko2rY52pa62flWvTDMosJ/QkbJq542yr3DoswouY7NNnQSzYhQRs+aB+LUuRx+1MuDatkK2h7aTiAa22jaBty+7ZLc+5Cq3XB1Nt9Buzbg47AW4foF1uSYtJblYJrq5c7rauX3NALodFuq6PIdGuvpyQ7tsY3u7kY8Ou6w+LLu8eT282s86vNxIYbzxuI++O6z1vnU+Jb7Eagm/ME01v+3DBsCLMZ7BIlU1wVe8F8HD+tLCGUQowjyALcK3/GnDnZdFw6LFKMQ9l0PEpJsexNXA5cUF2U7GX4TNxsc2Wsb43sbHKiPFyUSflslsBHzJ0kU1yt31rcr13IXMYFtNzHKNZsx3AsbNlOVOzeFWc852qSzOr1uCzwfiuM88TO7P4nVi0FS11tC9AwvQzG0l0dCMqdJJ7pTSWwXs0mEJ29KIQr3Sp/xE0wCMZ9NrNyHTcCbb0/sZLtVCZxzV2M/o1kGP6Nb5tPfXC24c2USJLNnJZUPbCYk52zSJ1NwqvlHcZ/d23NtkQtzs0oLdNAgg3ThooN3f75Heh4FR3/40oOCCspvgi8rf4LP6UeDBVJDhl2aQ4fcIvuJzZ9Xi3YW05AtUZ+RaxFrkmvus5QJm3eW3RRHmr4uZ5tYHV+btsqHpIFne6odcperpm4jtRUDi7ZEN1vAqr4bwOO9X8QyUqfGHIzvzp7zl8+YxpfQ5BKL0QkX79Knz5vaqEDr26BxF9u6Ri/hHJOH4sW4i+PNlYfkm8xr5UGpR+X8PZvnEyO757/3b+mEoGvqNs/X6nt/y/MaGjP24ryb9vvpn/h1edP8znrb/RTw0/45SDv/yVls=
      collectors/distributor distributor-0: dNOigg==
      collectors/query-scheduler query-scheduler-0: V6tBtA==
      collectors/ring ingester-3: BrLNmQjiW7MJqUmDCeoeyRC4ibMSRw/cE6rg6BSsK4AV76c5GHV1SxyvoaYh+JfsI/Sl+yr5id0rAFG/K7GAmi2hGDwwUsIXMUov8TSf5dc15EIPN4EVjTqTeU48vcf9PN5SiUKjvjBEf2KtRaHc40hRYANIcUuYT52IgVAq5H5RcU7FVSxqOVYczR1WXzuEVqKj6lhJD6VZ7u0QWosmSF/+dW5gBB5CYDE6fmDLZApiXKfdZ198D2jsyjdqnBNia5WP4mw0a49y/g/UdhJjZneqP8Z49nrBfcfvnYOfk/KFqAgwhbnqHob3ujuJc1pQil+mjoqIuW6Ki/HhjF7Ug44PN+6PK+YOkAtfK5Bf5/iUA0zrlSicWZ0j0KyeLke4o5U76qQk6bWmK/QjpleVCacQs+yn4ZrkqQ80/61I2UitlpP/ssoDMLML/YS6UTB/wgVTD8JFkHDEhDJYxYt9OMoWtBbMuLhwzsBOWc715dzRMn8Z0xoZDNM6D1vT6buM1TFekdXiCI3Ww5Gk2MfzO9lH/ADaN90l20cZyNyfInbfgEoJ4SXVcuJ2iMLjASMb44ZMYOQZ7LXkul4r5NiqR+T6jqnlHzZf5xJ8N+fTFH7vEMLr8FPPt/QKkX/1dqeW+Fpk6Pmew/76ekr++pWWyPr2ZH76/bBi/IG3r//vvmY=
      collectors/store-gateway store-gateway-2: AHn5wgDyhkcBoaInAbfmzwKfOXsDCaRQA0NdxAOoB4wEBgJ7BD4zIgR7HXAEwNFyBUVBewXv11YGQYdLBn5OhgaCb48GqN6CBxT9iAcjEGQHSk6aCNvcVgkUJE0JO3U6CeyCDwotEaMKfQepCrpliwvo+iUMR6LnDFRAfAzpEA4OgTpfDvRmJQ+Zo3EPsxbtEQvyhxGIwOER3d5pEfDWrRJCeu4SdD5cE1ZJnhOc9HQUvOCIFRerVxUbCeAVU19UFXGc+BW3rOQV3FqoFtsNdxcBVEYXEUXRF7HwFBgiE/gY+ZNMGn9z0RruXVIcd6bZHKLwMRzF7Ygc4/CrHSBMVx1oKqYdq2fJHgTT8x4L+YoeYLVdHvBEGx8WboAfla++H88wth/fni0gABYgIC9VUCDm2VQhVvCxIjdFpyPCe8Qj8rYtJN//CiV4lH4lw1XBJdrlOCYozzQmO7rMJrIkcCa5ehUm49I0JxDEUydWu+cnzaQJKH1HpyizuP4pIrOwKbGWlCnQTYAp1HxrKneeTCp+Nvsq9/pqKwFHQSsnx8UskMx1LcnfmC+SGYov3hm6MBAmsjA8820wbh8SMN58ujD2RPwxt6RQMcFdFTIX5FEysjP6M2yE5DORq/Eztjn4NAmTfTRzbzA1fqKJNaZubDX54hY2t1ukNrkdAjfTr/E4bOhYONRgzjjZsQY5FoMgOkYVXDwGG7M9xd8VPueq/D+t8eg/14VMQBxH5UIGYcFCl51sQtzcOELqRXxC+qicQ4y2XUOfvABD/8L8RATlk0Qmp+hEabfARJQ33UTIV1hE4O+URR9XZUVtonRFdRdqRXs9ikWjitFFxvFrRdYx2kYKb2lGkIJCSWxZo0pgrxtK9QUHSxMpKEtwKZVL9wuCTLsjbU0yQplNq1gOTglX8E5644xPDxj9TxRKW08ruGJRLNeSUaymg1L1Nk5S/pntUxktEVMmxrZT0a2kU/A2OlSGds5Us8TlVXkBBFXMKS1WY1uoVoOw3VdebkRY4w0QWUwyRFliZNtZkfyLWj+pxlsSanJbQxMBXEV3UVyaoBFcqNLrXrhTuF/Wm/RgA1cGYNO/cmLGB01ja8dfZFil22SAh5Jmikc2ZuDjC2d40HNngpNPaLkFx2kUO5hqBhCwa8sUOGv4VjxsAJXYbOumGW7Xd3du7ZeLb3lpRW+nxWdv1MvhcEW7YHElisJye9LIcwkQjnNgTbB0Vp6EdKSh5nUTQAp1IW0adbJ6rXWz2bF1448sdtoYFncgFTB3jMOYd+RzpHjsvSh6CbnwevRjInsvaWF7tRI5fA+/AXwRjfF+BLN1fkRMi39WbIp/kB1If6tyEYAHhhWAtLFRgOmBZIE0V76B1GwOggGXdIIMT7yC8v0hgxOhnoOL1K+EBzSihAoVzoQ99bqEw3c3hWOywYZCRzCHz3EFiDCmvYluKpqKoEB9itOxzouTNImLm7K7i+i55436MWyOGxcVjki1eo7CrMaO7pHUj480yo/+53aQ7BVbkTKO8pLYlrOS8EBlk8Qi5pUlHRiVrpVrltmuf5bm9FiXpTnGmC9f+JhYslmYhtGqmN0Cxpjg4AqZrSmZmceiepoT80eaTjX5mvyrIZtHBDObdpQpnFObtpxhkrycsImlnL90mZzH9hidE4vonXcKTp2KmiCe32yHnvBeH6CQ1vegly35oSQuE6FxpIuhq3V3ovtmr6OVKpOjzU2DpIxW8aS5G1ykvCaqpUcy9qXRPoOl89kupiGagqfj74Oou3raqUGBWalIWPqpeQlGqk7FpqrexkCrELt0q89jr6zYu4Otm5fBrxNZvK/2gMSv+F1KsGHsN7BoirOxmMVZshKNE7IhEP2zQHJqs9kY8rPa2Ji0KECytCqpsLQ/kPa0yL2QtP7zGLUzyrm1NMDCtnRM6rZ3r1G3QCjtuA8R+bhG4o65E97cuWmzSblrjaa5m9bIutbIYrrrvn67ebZ+u45zQLyOTDO8o/EMvQRY3L0qPy2+i1N2v1bgTr+CAfrAiUW9wLwNTMDn1NfA9ykxwimkG8LCjefD2jh7w9pnoMYlbafGjYiqyTVUyMmIMqrKI7+Ey4OphsuIBDnLoWyozCxzjsw/yMzMRweUzHS6ZcyLPX/M9l5MzS/Gws2N0pPNyog3zehSxc7ZiEvO4QF3zuPF5s7r4BnPQxlWz7npANDGlS3Q/r2V0QG6vdF18F/R4YvA0hcSaNIxJKvTV0Bq07a6I9WucWPWQEIW1lwCG9dLA3nXbep5140s19e5covX0buo2JCmBNijV+LY2r9n2P5u19kkKEjZc2ux3JJ/H9yUsk3cqe1k3cjXOt3N7Jrd9R7f3iIu395X1IHeW/Vl3v8SV98Tyo7fkJQ637nJgeASpwXgH9P94KyqD+ElSVbhqQIN4eqM6ONjMe/kRVcC5F7XUeRi8SfkjXua5LfzbuUT7/HlcG3p5YTXkeZcfS7myNcp5sqJL+i3/w3pSKaE6egqCOrXCY7rgmqM6//qSOz8BajtM+5n7cAWLe3FOa/uVE0377h6h+/F+1/xKBrB8SpYfvHysObzI+dO84/ytfPOXnf0DQmN9KlQOPTZe5T1r3NF9jpBpPY/rVz2Wu0d9nSc1fdgiuT3eIS9978y/vg1s+D4ch1O+QFIWfo3AzX6cEeZ+oh0BPrbLHT7bGql/EBVfPzP5kH9fAco/jHsRP48YDv/ZAxp/5vXP//bC48=
  stop: [compactor-0, distributor-0, ingester-1, query-frontend-1, query-scheduler-0, store-gateway-2]
  by: pause
  after: {writes: 78, failedWrites: 0, queries: 30, failedQueries: 6, missing: 0}
  routine: true
- step: after the pause of one of each target
  change:
    at: 2026-12-26T09:42:33Z
    failed:
      127.0.0.12:7946: unanswered
      127.0.0.15:7946: unanswered
      127.0.0.17:7946: unanswered
      127.0.0.21:7946: unanswered
      127.0.0.22:7946: unanswered
      127.0.0.26:7946: unanswered
    from: 127.0.0.23:7946
    nodes:
      compactor-0-2107e4af: {state: suspect}
      compactor-1-91911cb0: null
      distributor-0-388b481c: null
      ingester-3-f0ba4c4c: null
      query-frontend-1-76196668: null
      query-frontend-1-ae31d41d: {state: suspect}
      query-scheduler-0-c700d2e1: {state: suspect}
      query-scheduler-0-db16d90b: null
      store-gateway-2-2d699859: null
      store-gateway-2-5951c94b: {state: suspect}
    processes:
      compactor-0-2107e4af: null
      distributor-0-1af24b80: null
      ingester-1-54bea847: null
      query-frontend-1-ae31d41d: null
      query-scheduler-0-c700d2e1: null
      store-gateway-2-5951c94b: null
    rings:
      collectors/compactor:
        compactor-0: {age: 17}
      collectors/distributor:
        distributor-0: {age: 20}
      collectors/overrides-exporter:
        query-frontend-1: {age: 20}
      collectors/query-scheduler:
        query-scheduler-0: {age: 20}
      collectors/ring:
        ingester-1: {age: 18}
      collectors/store-gateway:
        store-gateway-2: {age: 20}
  now: {writes: 12, failedWrites: 0, queries: 4, failedQueries: 0, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T09:42:57Z
    failed: null
    from: 127.0.0.22:7946
    nodes:
      compactor-0-2107e4af: {state: null}
      compactor-1-91911cb0: {addr: '127.0.0.23:7946', state: left}
      distributor-0-388b481c: {addr: '127.0.0.15:7946', state: left}
      ingester-3-f0ba4c4c: {addr: '127.0.0.14:7946', state: left}
      query-frontend-1-76196668: {addr: '127.0.0.26:7946', state: left}
      query-frontend-1-ae31d41d: {state: null}
      query-scheduler-0-c700d2e1: {state: null}
      query-scheduler-0-db16d90b: {addr: '127.0.0.17:7946', state: left}
      store-gateway-2-2d699859: {addr: '127.0.0.21:7946', state: left}
      store-gateway-2-5951c94b: {state: null}
    processes:
      compactor-0-2107e4af: {host: 127.0.0.22, id: compactor-0, node: '127.0.0.22:7946', product: pyroscope, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.22:4040'}
      distributor-0-1af24b80: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: pyroscope, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:4040'}
      ingester-1-54bea847: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: pyroscope, roles: [ingester], url: 'http://127.0.0.12:4040'}
      query-frontend-1-ae31d41d: {host: 127.0.0.26, id: query-frontend-1, node: '127.0.0.26:7946', product: pyroscope, roles: [query-frontend], settings: {target: query-frontend}, url: 'http://127.0.0.26:4040'}
      query-scheduler-0-c700d2e1: {host: 127.0.0.17, id: query-scheduler-0, node: '127.0.0.17:7946', product: pyroscope, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.17:4040'}
      store-gateway-2-5951c94b: {host: 127.0.0.21, id: store-gateway-2, node: '127.0.0.21:7946', product: pyroscope, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.21:4040'}
    rings:
      collectors/compactor:
        compactor-0: {age: null}
      collectors/distributor:
        distributor-0: {age: null}
      collectors/overrides-exporter:
        query-frontend-1: {age: null}
      collectors/query-scheduler:
        query-scheduler-0: {age: null}
      collectors/ring:
        ingester-1: {age: null}
      collectors/store-gateway:
        store-gateway-2: {age: null}
  stop: [compactor-0, compactor-1, distributor-0, ingester-0, query-frontend-0, query-scheduler-0, store-gateway-0]
  by: kill
  after: {writes: 72, failedWrites: 0, queries: 27, failedQueries: 0, missing: 16}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T09:43:16Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.15:7946: refused
      127.0.0.17:7946: refused
      127.0.0.19:7946: refused
      127.0.0.22:7946: refused
      127.0.0.23:7946: refused
      127.0.0.25:7946: refused
    from: 127.0.0.16:7946
    nodes:
      compactor-1-4857c962: {state: suspect}
      compactor-1-91911cb0: null
      distributor-0-388b481c: null
      ingester-0-9bdcbc76: {state: suspect}
      ingester-3-f0ba4c4c: null
      query-frontend-0-f85674fe: {state: suspect}
      query-frontend-1-76196668: null
      query-scheduler-0-c700d2e1: {state: suspect}
      query-scheduler-0-db16d90b: null
      store-gateway-0-463913ee: {state: suspect}
      store-gateway-2-2d699859: null
    processes:
      compactor-0-2107e4af: null
      compactor-1-4857c962: null
      distributor-0-1af24b80: null
      ingester-0-9bdcbc76: null
      query-frontend-0-f85674fe: null
      query-scheduler-0-c700d2e1: null
      store-gateway-0-463913ee: null
    rings:
      collectors/compactor:
        compactor-0: {age: 18}
        compactor-1: {age: 21}
      collectors/distributor:
        distributor-0: {age: 18}
      collectors/overrides-exporter:
        query-frontend-0: {age: 18}
      collectors/query-scheduler:
        query-scheduler-0: {age: 21}
      collectors/ring:
        ingester-0: {age: 19}
      collectors/store-gateway:
        store-gateway-0: {age: 19}
  now: {writes: 9, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill all of query-frontend
  change:
    at: 2026-12-26T09:43:37Z
    failed: null
    from: 127.0.0.22:7946
    nodes:
      compactor-0-4b661c8a: {addr: '127.0.0.22:7946'}
      compactor-0-2107e4af: null
      compactor-1-0433e594: {addr: '127.0.0.23:7946'}
      compactor-1-4857c962: null
      distributor-0-1af24b80: null
      distributor-0-1c8b6c01: {addr: '127.0.0.15:7946'}
      ingester-0-9bdcbc76: null
      ingester-0-25b8598b: {addr: '127.0.0.11:7946'}
      query-frontend-0-0a13089d: {addr: '127.0.0.25:7946'}
      query-frontend-0-f85674fe: null
      query-scheduler-0-c700d2e1: null
      query-scheduler-0-ff2339a0: {addr: '127.0.0.17:7946'}
      store-gateway-0-7c0a52d4: {addr: '127.0.0.19:7946'}
      store-gateway-0-463913ee: null
    processes:
      compactor-0-4b661c8a: {host: 127.0.0.22, id: compactor-0, node: '127.0.0.22:7946', product: pyroscope, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.22:4040'}
      compactor-1-0433e594: {host: 127.0.0.23, id: compactor-1, node: '127.0.0.23:7946', product: pyroscope, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.23:4040'}
      distributor-0-1c8b6c01: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: pyroscope, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:4040'}
      ingester-0-25b8598b: {host: 127.0.0.11, id: ingester-0, node: '127.0.0.11:7946', product: pyroscope, roles: [ingester], url: 'http://127.0.0.11:4040'}
      query-frontend-0-0a13089d: {host: 127.0.0.25, id: query-frontend-0, node: '127.0.0.25:7946', product: pyroscope, roles: [query-frontend], settings: {target: query-frontend}, url: 'http://127.0.0.25:4040'}
      query-scheduler-0-ff2339a0: {host: 127.0.0.17, id: query-scheduler-0, node: '127.0.0.17:7946', product: pyroscope, roles: [query-scheduler], settings: {target: query-scheduler}, url: 'http://127.0.0.17:4040'}
      store-gateway-0-7c0a52d4: {host: 127.0.0.19, id: store-gateway-0, node: '127.0.0.19:7946', product: pyroscope, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.19:4040'}
    rings:
      collectors/compactor:
        compactor-0: {age: null}
        compactor-1: {age: null}
      collectors/distributor:
        distributor-0: {age: null}
      collectors/overrides-exporter:
        query-frontend-0: {age: null}
      collectors/query-scheduler:
        query-scheduler-0: {age: null}
      collectors/ring:
        ingester-0: {age: null}
      collectors/store-gateway:
        store-gateway-0: {age: null}
  stop: [query-frontend-0, query-frontend-1]
  by: kill
  after: {writes: 60, failedWrites: 0, queries: 20, failedQueries: 20, missing: 0}
- step: after the kill of all of query-frontend
  change:
    at: 2026-12-26T09:43:57Z
    failed:
      127.0.0.25:7946: refused
      127.0.0.26:7946: refused
    nodes:
      query-frontend-0-0a13089d: {state: suspect}
      query-frontend-1-ae31d41d: {state: suspect}
    processes:
      query-frontend-0-0a13089d: null
      query-frontend-1-ae31d41d: null
    rings:
      collectors/overrides-exporter:
        query-frontend-0: {age: 19}
        query-frontend-1: {age: 20}
  now: {writes: 6, failedWrites: 0, queries: 2, failedQueries: 2, missing: 0}
