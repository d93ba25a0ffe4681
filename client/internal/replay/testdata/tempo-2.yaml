# Tempo 2.10.8, replication factor 3. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:44:21Z
    from: 127.0.0.17:7946
    nodes:
      compactor-0-ddc20fbe: {addr: '127.0.0.17:7946'}
      compactor-1-ca44cf46: {addr: '127.0.0.18:7946'}
      distributor-0-e77bfbcf: {addr: '127.0.0.15:7946'}
      distributor-1-7d35ba96: {addr: '127.0.0.16:7946'}
      ingester-0-dce4dfc4: {addr: '127.0.0.11:7946'}
      ingester-1-f157beb1: {addr: '127.0.0.12:7946'}
      ingester-2-54ab5a3b: {addr: '127.0.0.13:7946'}
      ingester-3-16fe4073: {addr: '127.0.0.14:7946'}
      metrics-generator-0-9234718b: {addr: '127.0.0.19:7946'}
      metrics-generator-1-bd166533: {addr: '127.0.0.20:7946'}
      querier-0-c9e669d3: {addr: '127.0.0.21:7946'}
    processes:
      compactor-0-ddc20fbe: {host: 127.0.0.17, id: compactor-0, node: '127.0.0.17:7946', product: tempo, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.17:3200'}
      compactor-1-ca44cf46: {host: 127.0.0.18, id: compactor-1, node: '127.0.0.18:7946', product: tempo, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.18:3200'}
      distributor-0-e77bfbcf: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: tempo, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:3200'}
      distributor-1-7d35ba96: {host: 127.0.0.16, id: distributor-1, node: '127.0.0.16:7946', product: tempo, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.16:3200'}
      ingester-0-dce4dfc4: {host: 127.0.0.11, id: ingester-0, node: '127.0.0.11:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.11:3200'}
      ingester-1-f157beb1: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.12:3200'}
      ingester-2-54ab5a3b: {host: 127.0.0.13, id: ingester-2, node: '127.0.0.13:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.13:3200'}
      ingester-3-16fe4073: {host: 127.0.0.14, id: ingester-3, node: '127.0.0.14:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.14:3200'}
      metrics-generator-0-9234718b: {host: 127.0.0.19, id: metrics-generator-0, node: '127.0.0.19:7946', product: tempo, roles: [metrics-generator], settings: {target: metrics-generator}, url: 'http://127.0.0.19:3200'}
      metrics-generator-1-bd166533: {host: 127.0.0.20, id: metrics-generator-1, node: '127.0.0.20:7946', product: tempo, roles: [metrics-generator], settings: {target: metrics-generator}, url: 'http://127.0.0.20:3200'}
      querier-0-c9e669d3: {host: 127.0.0.21, id: querier-0, node: '127.0.0.21:7946', product: tempo, roles: [querier], settings: {target: querier}, url: 'http://127.0.0.21:3200'}
    rings:
      collectors/compactor:
        compactor-0: {addr: '127.0.0.17:0', registered: 1798278252, state: ACTIVE}
        compactor-1: {addr: '127.0.0.18:0', registered: 1798278251, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.15:0', registered: 1798278252, state: ACTIVE}
        distributor-1: {addr: '127.0.0.16:0', registered: 1798278251, state: ACTIVE}
      collectors/metrics-generator:
        metrics-generator-0: {addr: '127.0.0.19:9095', registered: 1798278251, state: ACTIVE}
        metrics-generator-1: {addr: '127.0.0.20:9095', registered: 1798278252, state: ACTIVE}
      collectors/ring:
        ingester-0: {addr: '127.0.0.11:9095', registered: 1798278251, state: ACTIVE}
        ingester-1: {addr: '127.0.0.12:9095', registered: 1798278251, state: ACTIVE}
        ingester-2: {addr: '127.0.0.13:9095', registered: 1798278251, state: ACTIVE}
        ingester-3: {addr: '127.0.0.14:9095', registered: 1798278251, state: ACTIVE}
    settings:
      backend_worker.ring.heartbeat_timeout: 1m0s
      backend_worker.ring.instance_addr: ""
      backend_worker.ring.instance_id: vm
      backend_worker.ring.instance_port: 0
      backend_worker.ring.kvstore.consul.host: localhost:8500
      backend_worker.ring.kvstore.etcd.endpoints: []
      backend_worker.ring.kvstore.multi.primary: ""
      backend_worker.ring.kvstore.prefix: collectors/
      backend_worker.ring.kvstore.store: ""
      block_builder.consume_cycle_duration: 5m0s
      block_builder.instance_id: vm
      block_builder.partitions_per_instance: 0
      compactor.ring.heartbeat_timeout: 16s
      compactor.ring.instance_addr: $host
      compactor.ring.instance_id: $id
      compactor.ring.instance_port: 0
      compactor.ring.kvstore.consul.host: localhost:8500
      compactor.ring.kvstore.etcd.endpoints: []
      compactor.ring.kvstore.multi.primary: ""
      compactor.ring.kvstore.prefix: collectors/
      compactor.ring.kvstore.store: memberlist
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
      ingest.kafka.address: localhost:9092
      ingest.kafka.sasl_username: ""
      ingest.kafka.topic: ""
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
      ingester.max_block_duration: 30m0s
      ingester.partition_ring.kvstore.consul.host: localhost:8500
      ingester.partition_ring.kvstore.etcd.endpoints: []
      ingester.partition_ring.kvstore.multi.primary: ""
      ingester.partition_ring.kvstore.prefix: collectors/
      ingester.partition_ring.kvstore.store: memberlist
      live_store.partition_ring.kvstore.consul.host: localhost:8500
      live_store.partition_ring.kvstore.etcd.endpoints: []
      live_store.partition_ring.kvstore.multi.primary: ""
      live_store.partition_ring.kvstore.prefix: collectors/
      live_store.partition_ring.kvstore.store: memberlist
      live_store.ring.heartbeat_timeout: 1m0s
      live_store.ring.instance_addr: ""
      live_store.ring.instance_id: vm
      live_store.ring.instance_port: 0
      live_store.ring.kvstore.consul.host: localhost:8500
      live_store.ring.kvstore.etcd.endpoints: []
      live_store.ring.kvstore.multi.primary: ""
      live_store.ring.kvstore.prefix: collectors/
      live_store.ring.kvstore.store: memberlist
      memberlist.advertise_addr: $host
      memberlist.advertise_port: 7946
      memberlist.bind_port: 7946
      memberlist.cluster_label: ""
      memberlist.left_ingesters_timeout: 5m0s
      metrics_generator.ring.heartbeat_timeout: 16s
      metrics_generator.ring.instance_addr: $host
      metrics_generator.ring.instance_id: $id
      metrics_generator.ring.instance_port: 0
      metrics_generator.ring.kvstore.consul.host: localhost:8500
      metrics_generator.ring.kvstore.etcd.endpoints: []
      metrics_generator.ring.kvstore.multi.primary: ""
      metrics_generator.ring.kvstore.prefix: collectors/
      metrics_generator.ring.kvstore.store: memberlist
      query_frontend.metrics.query_backend_after: 30m0s
      query_frontend.search.query_backend_after: 15m0s
      server.grpc_listen_port: 9095
      server.http_listen_port: 3200
      storage.trace.blocklist_poll: 10s
      target: ingester
    tokens:
      collectors/compactor compactor-0: ADKPdQBOES4AUbawAFPnVQCv9/UA6LkxAY5ezQGTpUoByIwmAeSy4wJtRWYCufRqAsdJxAOD/h8DiisTBEc9+wUNEEYFdFFwBlB2zwZo/4sGbBPgBvi39QhZsoQJZwx2CyXFewuU5C8MHuMLDHS/aw0Td50NV8zXDhtlAw47mYgOb7/NDzQAIxA2YS0QzE/TEO3isRDxeSkRhhm2EjfNPhKIepoSoALWEvgq8RR5FtIUzHdTFjrIaxa4ds4W7dWnF/pRlBf+lIIYsrhrGQg30RlvRAoZ3Ol1GuXjsRsdD34bRurKHBXTjxwmFVMcjMLUHMs1Whz1YuUc/xVWHVnrFx1q42YeLDW5H3MPuh+hKqYgAXbrICPCRyA8zVMgRkszILcgCyFi2RghkCaAIvVi9yQ2OQ8lOPL2JaJgAiYzacsm2puUKC+9aSlRmyMpyoZ6KtyazyvzkEUsK9JZLEmG4SxdXYUs79gSLX5mdC3avOUt6FyjLhxBlS5HaJIujcUWLqHloy8e91QvdGYML3uA9y/FyUUwKjsDMIo4LzEEaD0xDKXXMWzFUzGTZ0oyMG88Mkl5qDMDAewzPgjgM1xWbjOAGJwz2CfvNSTbRDYTgi42TADhNo7TNzdMcPQ3l876OCUmXDh8g/E5XONWOpzjcTrlDKY7TVDQO5YfCTuozqQ8uPadPOWYBz2DeKs96UI5PuiEvz79H+k/XwYKP262MD+FV+4/6aheQAI0vEBMVH9A9zw8QZ0kC0Gvi/RB/VK2QqChmEKkUn1DELnvQ05rLENwhHpDgX1nRNzP1UTiqydFIF1BReRMcUYAwvtGKtfARmOPHkbtPs5HZAQRR2kYfkeRbelIo2ymSOohtkmZmDRJ6fm2SyO400ukQMNMKtsLTC1Q/Uzc/hFM+yJyTU8/OU2bQd9OQPfmTkU9gU7ZyzlPbyqsUj+811LkeStS+DcTUyH2f1PYWypUJ4ZIVHpvB1XiYqpWnvnbVqNrBVeSdPpY+yfsWrg06FtC46Ncja6VXSqyxF2xpDRe4WKMXwDbmV91DnhhFIXWYYShLGGJrKNhih3PYxlCI2QY2w5ks2NOZeZzP2Y5kaZmRTCMZsDiS2bTMUhm3LbbZ028+WdzXHdnk/qpaQHe52lUnsRpV3ndao/+xGqvlcdqs+TlbAv4OWwnIWBsX+AdbP+sMm01Tmxto2+abaxGuW3kkhduF7lfbimyP26FUEBv4kifcCM6v3C1AHVw4IgCcQZ2k3EnKKNxMv1qch3Vq3LCWDBzCYeEcxJJzHMVUkZzzm0Oc/65aXRRu2N0/E8vdeI6m3X8ECt3FB1NeGpufHnnUy95+L98ehOKXXpsleF8JXP7fC7IlXyES4Z897Q5fXh7Nn3vxjR/ajjwf49CX3/C2TSAICv4gDBj1YQHLkaFBM/thTLec4WW4zmGjV0Rh5NnAofybBKJ2aAiifqzmIqBwbqKhLV7iqcDx4tJrvOMCWqkjKgagY1YymyOqybqj3103Y+9nZ+QWeF+kfSX2ZKV5WWS/p75k1v5bpNr5U2UJyVslLneIpXKkzCXbme1l3hDHJifYWWYqKKxmQXCKZlOihqZXn6ymhVNAJqudnCbP2A5m/ogopv+gYudKRHBniJ4355bwdSftvkdn8yG/KFdjrqjKlMXo1SG5aN05Uykchw5pKjo46T3kESlBKOHplP06abe7s+nQpVYp06+KKf/zkGotLR9qNsA9qkkaV+pUk3ZqXhmjqmBDKqqTE+Qqnsk/qq+2y2svuhcrUNvR62gSz2tq8JMrl4O7q5zO9qutdbwr3hqYq/aJqyv21ngr/AJfbB4RWGxQHtLsUnfGLGFKxGxng13sfLm7LH36hKzUQqKs8zV1bTU/im06W/ptYWD0bW19Nu1ts/FteJss7YcDhG2yRhCts4eZ7dP+9u3m/59t/0jiLk8cZ65hxFHuYm1qboQcWa6go9Ru3/1p7uP8by8gvhWvL5cAb0Urie9pWy8vbTI9b3meHu+TLBgvnr8JL6k8Cm/fFnCv36G2r+EhKbAHUQXwNjm5cEuqmnB95O1wi0N3cOoQZfDyg1cxUgh1sVzLzbFrh3KxfiwxcYNWgvHqMO8x7obu8hdx17Iii/eyNoXDckwNz7JgYGOyeQrIsoeZuPKmguIyqbPVcsIVmPLmdTCy63Jzsw/3PzMcusFzJ9o6cyhlgvNIXsFzW9PXM2eTlXNqAVvzjgsK86zODzPvnGe0Fr9ptBmn//Qrt4U0WXvRtGPwX7SyOvx1AWvBdR7HO7UkafS1iacbdZS1ZvWWdqZ1sM/fdbU/vPXDZaF13IzgdfW3K7YD9Jm2F+g4NiU6lDYpury2g8L/tpv1V/a9rbu2yMdk9uLXZTcCPxi3HT23N3tKWreTpkO3ys7PODAp6DhbVr94uaB2+NT78zjs7S+5CP2O+Qm5SDkXNvf5GOQFOS4qh3lmS0F5bLAFuXL39PmwMnA504BPOeuQInn0vGT6AAb1OgQcG3p+2Os6ibPKeuBCMXsaAXI7JQEFu0IDubth0SE7wSXwu9wyP/v/Zky8F3f5/DGkTDxUNWG8cbvSvIC6mPyS2iZ8lPfIfMNb/nziXrg8633oPQe1rX0Myl39KUabfViA3j1ZjiJ9dURlfX/tQD29l05+CmTwPiteD74w7kC+QFGMvlm1Yf5nKxp++BiuPygPWD8vOQK/P374v5Lh8r+YApb/x22T//S7tg=
      collectors/compactor compactor-1: AByVLAAcyhAA3N1nAVtGwQIWJG0CGeDsAmkgEgLDfJADW17pA9nvBwSr11gEwZSoBS670wWcHRQGg6rLCNzWXAjzyIYJOphHCUGjmQmPzjwJvpLZCdiMEQqMQ3sLl9jFC+K5ew1VkBkODQyNDq8EbQ630NUPvgGIEDn+sBDTerQQ4faHEPDU+RFxvuISJ6SiEmCrFhOZBG4UNn9oFL7EzhTSTZEU7j5HFaKyeBeqVSIYDwoGGIu2WBjUA9gY86+oGWzRUxqTevUbmp0cHDv41xxCEo8cwss7HNOfohzy2RYdk8UyHZnERB22JVcdzQPSHgt3jx5HAj8egWe5Hsav8B+IxdAhGF56IbNVdiHZcgUiHZb7IkUVXCKRJ6ci4mGnIxoa0iNDWoIjli1nJNo39CY0eHMnRL4wJ2XqqigfG1wppal7Kd51FSqdeXUqy6seKvFHIitLRzwrmI2pK96cNCwm9jUsn2kILRmVey3L9vYuWXgvMBFfqTBYFgcx4hMZMl6PMDKEHcEy2bKHMu+6xzOgXgkzx8++NF279DUOsy01SwhcNbJ3ijXc1Pk1/sr9Nm9koTanCVA3MgxHNzUbFTeB7tg3rxRvOHdIDTkdw+w5IHInOY46UznPy+E58Y6EOlJR0zpWdO07jF/XO+xMdzv0gmk8BvXfPLZmTD4EPsRAt66BQzaTcUOCO3tEEBp/RCZxgUQsewBEzhIARNdBIUT1K9xFYmdqRWYcuEcEt4ZHDO8uRzHTXkfPjPJIieB+SKQAu0jaoohJA2BHSYrXi0mWeKtJ3GMbSuyylku7U0ZMWocjTNdeCU03hExNRCNKTkZjvk8OQ/xPqAduUAHHIFAQ4v9RPEGiUWWR6lFzBiBTDe+iU46/oVOWM3hTwPiqU87CAFQGgLdUSZPHVIMpElU/qQVV8ni7Vk/MKlaQI5NW+/BYWAoRHljM37FZNWQkWX9iPFmI2SpZ1D99W0YYZ1vYNBRccvNZXMedLl0KjZpdbEewXXoM2l5gI9Re+B1gYAAel2Ba6m1gbLWAYdrAKWHj9s9h+nDaYwso7GM0ll9kTJ5hZJQF8GUr7eBmJblHZ0mWXGiNLzFpBbJfagxzqmrvb7RrNNv0a4y9SGyfuZhtpG9cbqKEW27jrN1vR8SCb0hYrm++vxNv65FzcMMzmnFtsX5xynIscz0CknOAlEV1U2Q5deCPKnYbdfJ2UcqUdor4K3bGcmJ3CY/rdzVMmHdToDR3hAY8d9z6rHhDbRF5Su92eU0MoXlY78V5nUgAea3eY3mvqvl6KcFnewmDD3wkUE18VX3vfF7ncnx2p5988Ow5fj3edH8BpNx/3y+KgIj1Z4DA41uBDSjwgU5My4GCu82CIK/tg3hb/YOBVHmD8EECg/mv8YQtzyiFFWLUhjRfxIZYun6HM84oh7jTgYh1pIyI8Q6wiPgqD4klRvmJYJ1Qij4F2opgXZ6LHVx9jGTMN40ZU/6Nqv1HjclzOI6eXJ2O0zLZjuSbE49iAIyP7VUnkDrvVpDRKkCSOVL0knXMEJKbjDOS2oJ8kwzmI5N4lhaTwLr7k/nCnZRKp9eUUpHOlbBCEpYkCDmW1qwFmCfnGJgozlGYXRp2mJnJFJjWxOyY/WmkmR+qCZpOUVyaeNGOmsTW4JucDPOcihKynNoLBp1I57Cdy3MCndYyF58eeJ+fqRJ9oEFZAKCv2Yegywa9oVYme6GSdtehtZ+TohkpXaI5xTaiQCvHonmM7qMvoP2jVwSTo6nFPqUdgW6lcEqMpasJtqYRFmSnAs/6pyCPQKck5T+nkJScp8Dmjafhi7an6IeRqNQtaqjfU9GpCuDxqSH9CaqqLKOrKHkpqzKazqttHWKrfqqLq8BJZKv2nO2sBaEsrBnKjKxWlbCsseOora+1/a3q9XOurk5xr4gBJq/jflewII0+sDuYhrBhW5GxM8/4s+w+ErP6qIS0ndPktSgEYLUsBQS1o9+VtcJQzLYL08u2aDZptn+b4bdEEVi3eAPZt3tmGbgVJum4FT9JuH90nLkDMJ+5NZQMuUxFJblqFNG5srYPuuA+6bt/P9e89hOvvZB1y751YPS+kgOkvzH2Pb/1IHvAxn9AwO+issE2IrLCAQr9wkb1v8JJlqDC5hUUw7FImcRrX97EkxStxNaWmcUNTRXFiF58xi/pc8aMhjLG3TvBxwCpUscn2PfHl3Dgx6taa8hyjMDI2uQsyShau8prW9LLRpWvy1pAMM2MKMHNsS5dzb967s8XMGDQrcJf0SlBPNIA7t3SYf4s0oHYs9QXmaLUTIjS1ntkudb95hjXNRHw13k3dth1LMLZHVaH2cF1kNo78SfacfXB2qWrTdqqkgnax1HU3F/XTNymY7vc1Qlt3P16dt2xs2ffcyMf36E50uAIYSjg+8wn4a2SbOK3qznjOp2Q43245OPW723kUFLI5F4YdOR1pBzkzaU85QCy3eWTI9/lnq1b5oTpqucSxQ3nOeeH53HeVen3NIfqZfgj6yEExetG2A3rfmIU7AUk1OwHmnLsqexR7ccE0O320AbuMkK67ut8yu8q48jv5DHc8NMvGvH0HkHyE1cK8r1WyfRPXOr0XRo09IIC3fSGKmz08neJ9a6pnfXDHFL1yE+n9kVy9/ZvUEf44v8C+O4p8PkmJ/T5L5o0+Xvh1fo+k+v6SJFM+x5Smf1p81H9asYp/kkWQ/5WfiL/XHIb/6msY//i7/A=
      collectors/distributor distributor-0: 28evzg==
      collectors/distributor distributor-1: +TnKwA==
      collectors/metrics-generator metrics-generator-0: ANgx0gIBsvMC/OT8BO5IXAXPLD4F0lQABfA5rQYyNz8G0G5dBv0qqAcE2TIHLWrVB2pGzgkWKiQJI9zfCcTDTwtHKNEMoz0fDk275w9cDfUPtWimEUjgmhF6Sp4SnlJ+Ep8yixOsHtMT2XUkE+Y7bBUDuPcXTmmDGKtYahln3ocdz/EtICd7kCAqPZ8hGR3XIdHsDCOTClQk8tBDJjQteSi7oWYo2Y9wKY5vkCpv6iwrSoHKK4iJJixiGxEt2uy0LkIGUi8i1qgviRBuL520DjBne2EwieYVMMWX+jEmQaoxXL5AMYfl/jKoIcQ3zZZzOANHZDg7oFA4toq6OL5MzDul/Yc8BWz6PDeH5D1F2do9TReOPisRi0EtfURB5ULzQtohW0SYI09FlpmkReWTHEbUHC5IHiWXSviBq0uF2QlL7p7bTB4GU02UyclO2xyOT6AM+0+0zRdRMuRaUTMAI1KcA81VrJsOVdAuslb2ghZXioFRV4qOVlkTiJdZrjWiWgLt9FrDx15d9rlyYKjVsGFQ+8tiPBxeYo+94GLzfEVj4hpwZFQZHmbumWxoxQmEau9x7WxVPYxscmvJbjzbQnCl/UlwuGmXcWB6LHFtAw11ft1IdkrOcnb75Cx3cB2BeMwwdnj2Sdx5hb3VeoPg3nwCaGF9LF3/gBoF2IB7BteBswDqhX0K/oYpeWaGk9Q4hp7F34cbq+uHivM1iN6/+4l7d6qKzPVoiw77povWvhKMACn+jLFsMoy5yhyN/SFKjq+sE49sml6QVYnplFVQN5YuMs6WbR6Ll2V7SpgCQsaYZXtZmd6RKpurG4WbwJ5DnTblrJ2E69qhD4soo+luR6dOk1+ntR3HqGEQ56ljJ56pdg0Bq6dlcKvGxJ6r0E3frUKFmK2Z4iSvRhBrsKZ9ULDJHj+xVHU5soADJrLB5G60scjiuE1Rnbi2Rf24w8xVuTkOoblgHa65bOHFuYM+b7m1N7a6gfwTvhDNDL4wSXO+idFXv8WTVMBdziLBMr1BwrmmLsLwvmPDJ6Exwzj/NcVDN6TFdi1zxhF8acdVxqrIxKc1yhBfVsovNuDKv9GLzN7bs8zkdF/NVbt+zbsx0s3ktLLPW9EU0RaY0dFR6uTRfMJb1M9eItUQkyTVy3ZY1nnuVtbVqdjXtyDx2WPZIdw5Zcbdqj0q30zuqeBFIrXhgl4f4hMWIOJa9gLk2PLZ5P/ZjOVpewflehOt6NI41ekdRxXpxjeM6gM6gOpdOLfqbrDQ7LEKAu2uXO3uJ4z47sQrDu7fAYrwUNpO8cxU2PJUC+DzdcPi8/o4XvQeRtv1uN15+HVpxvmW5dX5xT6q+hUC0PpaDWn7XahH/lc3ag==
      collectors/metrics-generator metrics-generator-1: ACT1ZwGMZcQCeUI1AoOx7gK1Z1sCuddKAwgsGwOW74UE8ykkBPP33Qc04ocHgrL+B/1mpAgNwQIIRYLFC6mGag2Gw+QOyG4UEREISxHKYi8Twn6CFEwi9BTy6HsWbhnXFsu9mReool0YzzElGduFYRoZB4QaWzGrG31QJR1H0NseAGajH0CQJyPsoRok+17ZJiSI2iZKn4wnQzh8J7F3MSg5tt4sXXpvLVcvAC5Y6kIu8NqjMWLKHjN2jUIzhVH/NJEmezTbuP41gMElNYHrxDWu3Wo2PwqvNoS+YDd56TE7iufrPKJKgDzS96o+BixaPzclGECJTgdDhPyuQ6aiG0Pgzw1GAuNNR0PDpUdjHbVIftMZSQgBv0vC0s9MQ/D8TSV6nk032vFNcY+qTyZ2j1Hq+ARSyoTDUtuOwlNZX7lTcVsDVdgtIlYfisZWNjZzWR/iyVqF4dNcDGCrXJ/qSVzQuFldC2aeXQ0/ql1rQ0Jdit5fXttgB1+rJRVf179wYCjP3mHOlxZiZ9mCZOKEx2UH7kVlF0u3ZT+G+2V5lLBmsvwdZ4pKpmk3BmFrt0O9a9Gf3Wv0znJ0k65ZdNLIXnTe/X919NA4dmsDK3bWu9J3b4f0eWileHotbzF6k9H7e74+hXvetch8jqblf8bySIC3c1aA8E4ggRMjpYEVnhmBX/H+hB9r/YaQAjuG1MT5iNvZVYlb9/mKIjAUisYDS4sHiPGLvvApjQkxk43tFHWOAYs2kBibi5A8QHKSQbiVklArSJW7NgyXvO1UmAy3NplCglyZ2gnMm8kykJyZhIie+q2knyveE59fJlCgn4unoMANHaFVlSGiH3e9olUsD6O3j0GkM+dhpZYnCqaGYxGm8nKapz+q76pGsMSqyFO5qyTBDq1av3yvCFAyr6D036/4byOv+KCQsMzpT7F1lh6xpwP9smiQU7VuZ+K2xcbrtu08TLiOfeG4zpe1uWus6rwRZcK8isnwvPcY4L3pov+/Zi6hwI0ZYcLRzlfDUtsbxD88PMTcih/FUp3VxvLNXMfX3M7ITbQjyE3oVco/KbnL3paXzFbK484dT4XPOivqz/vLxtCqt1zR1rrs1XEBbNZTYnjXFjHn2JVysdlOCF3a2Har22e3E9vDKDfddO/23bn/Ot7t1uHf58sL4Xo7JOGtXCjj2L345PwMr+WNSXrlx6fk5s8u5ud7yizoDlow6DwnkenogLrqjKtF6sa1tev+uKzsWGJR7KZVPPA3zAXyTU5B8wUxe/NwqNTzoRUw9KIth/UKMJb1Y0/I9tbHTPbdG5f4N83q+VIWK/nNK2b6RRyD+khkAv0RSaj+F4JF/j0JDv7UnZf+44ze//QjuQ==
      collectors/ring ingester-0: AJVaGACtEn0BPfFTAf3lPwOVYh8F7IlUBmPiXwcGs/QOSHPiDxvkHhKFxoYT1MrYFe+ZFBlMOEoZZ/J4GcLe8htKplcbbhsPHr85bh9VGkojzY80JN0h0CUYbAsl9UMqJ93Qwiof1DIthWaBLmf9Di5oxKcv5eT1NhGwdzcF6sI4zgBjOPbCvjmaoRw6AGHgRqCxi0dshN5H2u9+TDIL7U0+x9FOZ7SrTtGzcVEkVxFRTaBoU8DleVT/drdXmphXWIlZGFmN/QBa82Z7XB8fJ1xvTOFdM8yHXa+uPl6MkUNe0pNnYMcaWmDpdjhid02JYt+fn2QN3/5mZFZaaXBoRmnz+k9rORpVbNpysm2KQw9tzc8Gb7BHQnSLA7919TpId1eVPXscKE5+OWI9g21TqYWhaw6MGm6DjIhDH41A5FWPAN05jxsktZDKKvyRV2WokZRzSpMkH2WTfRDKlCR3bZZPXzuZ4LvHm7JScZvRFxiifO62pp4ML6ofTV+uHsmVscHE87HCY5WzGpClu6zNX8R/7z7GdnOyyB9GvMsCUlrLnXqNzefMms6PV4PRGEJe1N1tv9a82SnW9rTu2B/YQ9ueSM7dCYSj3h3XVuRwzYrmYPXu5/UJeupqbO/sJsqv7G5f7O1G8svvD53Z8kbAq/USHc/8uxaT/WYpqf8ygXY=
      collectors/ring ingester-1: ApCTJARx9nIE9aGQCpCZmA3c4lcOSL+mDm4+qw8wp0ATQjk0FXJIwxeDrGUeJv6IH3FUlSJREj4lQ4ERK83rOyxOtjEtWC+VMEcI7TDjtdAw7MNAMkOqkjJLNRAziAQ7M/au2zjyvig4+4aHOSyLfDmDytY/FBffQD8J+UGghK1GYJc7R1BKhkdqQhBL1TOCTG0xNE1liklW7BBDWmWd1FrIBH9f5jumYT2pSmGwvLZjG0KeZQJhe2U1hLVmP6pEZ3emXWfuTRFoNTHeaJSeZ2lRPF1sEHKzbFpR+nCsjWJxArljcQRLG3NofMN0qE2UeRTwn3kpMC5+a5WUfz1rAIG/P7iDsa3Mhhbxzoch9nuJ2j2ciluVMYqE7biKqkRuirGgm4t3aMSMKUldjEIzSo1cgy2OFPJ0jlDVHo6cSmGOpggBlGZK0JUCp52anrySm0kDvJz9X6WhAgafok9RHqKzmdakig5ppdxrCaZu6tC0JStAtPj2irf2lXi9kkLVwS5UMMK0jx/GMH2txsP6zMk5AfnLQHR+y7h66MyyPnvNSPmy1fUQ4NZCYxjaWhgl4pT/E+O2ZZfly8P055nsbOfhgYDpyZfx6j935OrQzSTrisDb7vSEo/A3RMvxinri84LwuPROhET26EGR+EP3t/j0+5n7boKl/LMiCf3goGk=
      collectors/ring ingester-2: BU9G4AxHAyEMSg7MDolAHRJj8R0To0p/E63BJRPUqIcVYgeGFo2Q4hbZGoAa9IumHrTGvx7fXOofTwcmIHxI6SVci1UnhTcuKTFxbSuWquEsndydLgGq/S6AZdMvsRGEMK/+ajDfIGI0t+J3NhXrYjYcIBY2aibAOqAGvjxqeus9Ua+zRQvG2knjJwhK2bvjTz9YblBv+K9RsA0AVy4Bk1f5BWlaYay0X5DXemHoLrxnSUxJZ2g++Gjajy9qMbyparKqbGzvePptaK4ZcRmY73JbypVyu8mZcu7e2HOjN4p1LLZTfQYfrH6Tc+F/TP9YiDqKN4jrPYOJa7lOiXK5Lo5aEx+OjxSSkIGRbJI3gnaT5PfTlZcmAJhemLybqiGBoObQxqHq9DijmjO0pIHlVKYY25+niittp/TkhqqhEjystNmbrigNoa7gPHawX9jZsGGylrUKa9K10rfjunLrxbtW7UK8cFmqwZVCKcR/MlvElbUUyj0L+M2nLjrUjB0D1dBOk9Y76KLXIUfI2WJiL9qvSqXcu5q73MzN2d1X0vngSXCN4OynnuN2FQjj5l9O6DQ0A+xtvPDx6ENT8wHbfPP84cv1c3LC9lFA9/aHbwn3UK/v91emsPe6VS78Z6fz/M+4lP0CVs79xfHY/jxPgv5t/If+mktY/8Srsf/Wr+8=
      collectors/ring ingester-3: AFyYmAFSmNYGgJl4CDClEAxR2jcORMVYExxEsBT9AQgWZVdtGKf13xlYXHcZxc1LGgDCVBoZnBEal548HEv/Ux1/EqYgC8jzItzCkSTzXL8pZdwKKwBk0S1QAhgt5groL1Z1HzHAqr0x0GcUMrPgTDZrfuM5HFUtOgRqQD5MAmo+zrlNPuRzW0JW4VVFY9RKSDP0WEin7mVOi3oEUJ1sbFDzKo5Q9KRoVB4ImlfFAV1YlVztWsQGpFsotkZblhMKXPlXfmArGS1hXXTAZMu9o2mZ2Slr/7dWbOLxvm0zEshudiiwdfjG5nZnDId7sxdQe/N03XyCDnp/o/EHf/+YhYCKRSCBHnbXgfKFOIWGHaWFsFhzh5z9Z4qceG6MPTmEjUfPrI2GAoqQ520zkhlJAJSGonGWMdOTmJxZpqAMqwqhDE/LoXT8wKexaJqqq6SBrCKTS62rXlCvLQ3MsCS3obC9aD61Ul4jtveodbeY0vi6iWZVu4aiPLynxaS+TsjJvltQur7TnCjDbM83xL/O9NC4OWTSwjnR1CIRr9Ztb7XW03Ew2Z5KJttrNXzbhFgP26Jactuw2fPef4yM3uwGUOB2JrzknRhJ5ROlnugCf1zorjrE7tGIhu90XenwjSFG8nVX5fKxIwTzO4kl9o01CPa99WD3eNsv+NvJ4//xiQE=
  now: {writes: 20, failedWrites: 0, queries: 4, failedQueries: 0, missing: 0}
  healthy: true
- step: restart one of each target
  change:
    at: 2026-12-26T09:44:25Z
  stop: [compactor-0, distributor-0, ingester-1, metrics-generator-0]
  by: restart
  after: {writes: 56, failedWrites: 0, queries: 18, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of one of each target
  change:
    at: 2026-12-26T09:44:37Z
    from: 127.0.0.18:7946
    nodes:
      compactor-0-ddc20fbe: {state: left}
      distributor-0-e77bfbcf: {state: left}
      ingester-1-f157beb1: {state: left}
      metrics-generator-0-9234718b: {state: left}
    processes:
      compactor-0-ddc20fbe: null
      distributor-0-e77bfbcf: null
      ingester-1-f157beb1: null
      metrics-generator-0-9234718b: null
    rings:
      collectors/compactor:
        compactor-0: {age: 10, state: LEFT}
      collectors/distributor:
        distributor-0: {age: 10, state: LEFT}
      collectors/metrics-generator:
        metrics-generator-0: {age: 10, state: LEFT}
      collectors/ring:
        ingester-1: {age: 10, state: LEFT}
    tokens:
      collectors/compactor compactor-0: null
      collectors/distributor distributor-0: null
      collectors/metrics-generator metrics-generator-0: null
      collectors/ring ingester-1: null
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: pause one of each target
  change:
    at: 2026-12-26T09:44:48Z
    from: 127.0.0.17:7946
    nodes:
      compactor-0-3a9cf9d7: {addr: '127.0.0.17:7946'}
      compactor-0-ddc20fbe: null
      distributor-0-71cd3a0d: {addr: '127.0.0.15:7946'}
      distributor-0-e77bfbcf: null
      ingester-1-716e4b0f: {addr: '127.0.0.12:7946'}
      ingester-1-f157beb1: null
      metrics-generator-0-47022e1b: {addr: '127.0.0.19:7946'}
      metrics-generator-0-9234718b: null
    processes:
      compactor-0-3a9cf9d7: {host: 127.0.0.17, id: compactor-0, node: '127.0.0.17:7946', product: tempo, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.17:3200'}
      distributor-0-71cd3a0d: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: tempo, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:3200'}
      ingester-1-716e4b0f: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.12:3200'}
      metrics-generator-0-47022e1b: {host: 127.0.0.19, id: metrics-generator-0, node: '127.0.0.19:7946', product: tempo, roles: [metrics-generator], settings: {target: metrics-generator}, url: 'http://127.0.0.19:3200'}
    rings:
      collectors/compactor:
        compactor-0: {age: null, registered: 1798278282, state: ACTIVE}
      collectors/distributor:
        distributor-0: {age: null, registered: 1798278282, state: ACTIVE}
      collectors/metrics-generator:
        metrics-generator-0: {age: null, registered: 1798278282, state: ACTIVE}
      collectors/ring:
        ingester-1: {age: null, registered: 1798278282, state: ACTIVE}
    tokens:
      collectors/compactor compactor-0: AHRR1gDKTMUA9z3mAS+LdgFg41EByfoeAhbKJAKKc+0DGRH2BFMJnQSR3fAEmIORBSalAQYW9kMG6y3GB4Iy6ge62qgIJ+srCIgLLgj7p2QKRxeVCvJ6bgsm3x4LcVMIC+TMuQxUlewNrO+LDhbu6g5uXoQPPH/zD8cigRALXXARqK+zEyS1ChO3n80VbD8MFbvt5RYct9IWXEqiFlzkvhbyooIXjauPF/PPihgH7NoYM1u1GU7/LxnMNGsahtYxGokg1hqoVtgaubAxG1Ce3xvDY88caQgfHJKbEB2fOxweg4mbH1tG/R/1XZUf9/QSIKSjuCGLZpwhj082IknlHyMkNUwjd1KBJDN1wiRXAKskanN1JivwICaVd4cmphEOJsYtoSdEcqwnsO7OJ+H0mifqj6koqxAAKKvTtiity7kpSK5PKs7N9iwveOkstOgxLUbI6y2XhSwt78srLioysi8vLjQvrQJDMD5wETHDwxkyfNw8Mr47wTMY5jIzOurCNATuBzQviF80UoWpNRd/CDWORWY1o2K6NgN/sDYomjY2MI+ANnL8pTZ+7oc3eiH9N6+vljf6QBw4AIMzOJxEmTjUHVg5KrHvOYJs0jnsGn06MbfxOkFgADpfbfs6mGWoOxfQLj0XkMU9LrTSPempnz5uOTI+9kavQCHNIkFocF9BcK6rQXqAiEHIy+hCclLjQ0r34kNZZvBDwyrsRDMtm0R1EJhHBpNER2emsEgrLq1IX+d1SHYliEiyfP5JGc+HSbf//UrqEztL0O2IS/GHM03IXLVOT+1cTm2FgU8QblpPJGDeTzA3Dk9L3wFPds4sUA63VlGxMf5Sm5PMUyw+11M7ozBTTzCGU48JTlQFzT1UHhvUVDECQFRVDXVUYJliVIISUFSgwrlVQzQbVVn2nlVwKu9VkK3jVhqCBVa3ie1Xgao9V42fcljeSdRZDxiyWclXW1nixLVaQQ5pWnko01qRnlpaotI6W1/gDFzkB0JdBUEAXQrxkF1dJGldeojcXbqizV4T2cFeRV85XrrGCF7KijRfROhUX3LLXV+mrztf2R9oYBD1FWCGZ3pg3EXdYQurZGF0UJ9hdfKmYanI5mMhdbljqGHPY/xx8GQOLRNk72RfZf0vJmYJXIFmLqtWZpL6sWbNEThnJhKXaOCp0GkhTGBpU4z4ajGYTmqBzNRq9NIla4bOWGudVRlsGzvjbRHw4G08jQJtim1Xb4AIznDOoh1xgU0AcZWBO3JCpWVyu9M7c35th3Prrndz9hGgdAzqjnQ7N210T3iZdUm8TnXC/s13FGuud7/8uXfOJpF5I2f8eTEwPXlrOVt6f4v3e3SywXt+Vx979ZO6fForyn0G9Dt9SrZ5fg5q7n9YYbOAMwVOgF0mwoFVR26BwBsbgd7QPYHtujyCIOThgkvFBIKeYUmDgj8xg8wsmYPMPhWD4pVfhE1GdIRkJmeG0vHshwVuaIf5geyIWZSJiH6fb4mWfqeJvNSviebcbYpwdTiKsW0zjIcTBYy23+uNjkVEjjRVIY5T4NuOe3Qojy/4F4+vQ2+P6fMQj/e3xpGMvNuR7dGJkknMwZPRrPSUAN+2lM1GNJTSquWVjiC4laKJlZXv9LqWPL/Vlw/bj5ilAc+YpqNSmNiArpkY3G6Zbc+XmaadKJpoPRKa+LgBmyJbepuBYX2b7Tn6nAalKpw/4dKcbRFvngQLmZ5aC/CenBPen766QaBSQpahU+baoX1yuqGoniKh5Ed+og/b9KJxrRWiwZ/HpL/GOKZumMSmetnWps3PPqgKUy2oSCw/qFStG6keDiqqC5ZaqsdRf6rgej+tKKsSrZh3Ya3hBBGvp9J/r8vsRK/7bh6w/wGQskh/drMR56GzRU34s0YuNrOCR3+0d6GjtI1vQbYZNF62pAGttvvHM7fBAdO4kxPmuWHWpLnm8JG5/vvMugvT5LoPiui6HXB5uiJDlbtLxC28mz5IvXRhpL1+o3S9sygVvcuK6L3+unu+SLRmvk3pYL6j5eW//kZzw0qEYcUglGnGM3+jxjs8d8a2kAvHdDNzx4E1nsgeDzfJXWMMyWEvMMpFHQvKeObbyrhvOMtXse/LWkpny2wLfMvOjFTL1XsnzA/g5MwuFj/NnSwuzlqpv85ttb/O5lASzyKSPM9U7A3PbADy0A1f7dDI4tHQ/5e80RmZSdEa6VzTQ46f1Cp48dRGuMPUxara1VFuK9XtDzfXfhxo2GhPp9iEbIrY/dgI2bqXR9rJITDa1pfa3PcUm92ECXTdo/ML3eEeYt7F6qre2O7X3vRubt9oiUDfh1xo4EzFbOBalqvhb3lA4k1W3OKr2UjivJ5Z4t1nxuL6so3jljex5GBsHeS5UCfk3czB5SX7++VdhFblrjgo5iWVn+ZW+YnmYUnc5nbUaOdpfl3nkspb57i1Xef+koPoUlD56F8UOOkqC73pXY2Z6XlLJen2O/TqMCoJ6v23f+smoH3th9BL7aELcu3DZnTuR1897sLlZu7wXmvvp8qI78yujPBFYRDwnq2K8K4HsfDCTofw80sq8VefB/F6tlzyerkL8soTdPOvq5bzsCTN88dmiPRMqW70h14r9QBNn/U4AZ31i6hZ9Y1XC/YOTT/21aOF9yPIp/dcwc/4hV84+IiK+/nyYRr6l+KP+sq+NPtUh/v7rO67+97e6/zDzFj+YkQ2/p7lI/8w37f/TlDx/8baov/Y6sA=
      collectors/distributor distributor-0: MBODNA==
      collectors/metrics-generator metrics-generator-0: AHWZHgCKh5UBmxmEAZ5pOwH8Yh4FGH0GBViJTgZxlLwGusLjB5bdfwf4yOkJqO6yCg9f6grh8qALDpt3C2wNtw12a8wNe7AjDYlZIhDllYgRH3exETuIpRM4H04TgcHXFGlcHhmDZ0UZnPFYHd519iACto4gzyZlIimbnSIuFtQkllfzJYfnSCbP2hUm1vpGJwHRRCemfFooqiQkKZEdtioJjcQrOnJkK0lOOivrCN4tiszqLfX2Vi4Tk6Iuih7hL53VcjDTsrcySKAaM+eoozS05Xs1PXnDNhXNHDcJRCo65RiwOvyViT2LcaM9oIbiQfyoj0MJB6xFGK1PRSrVCEZkeKtG8mV9Rz1DU0h0Lm1KLoBrSnkLuku2dBZMHdclTE0r9E384tBPfXnvUBcQUVBC/CRQkv4BUOzqDFD8aqhROgsqUXiuuFO8uQtUjVDoVVHyNlXmGKFWKMiOVnJty1Zz7c1XP8HLV6Vn5Fteawhc9/OBXRVWz13apeNgW2EbYYsLH2Gdjwhjr6TuZX7gl2ZSMfhnvPwRaE8BRmrhMldsF12hbSFQO215beBtqyefb3hqsnAVPpZxDjXIcYy8kXHPqJFyqO0ncwjKQHPuP+Z1w5/LdnC01HcV3tx3PyIaedMnaHrsjFR7ZPtGe7xeu3zE+4N+FVuPgG6XDIB7q2KB3tOfgeA0v4IYCYaDke+khe10FYaMZPSGwGO6hxmwWoeyFSOJ01i8ikdcsYpImZ+Llc6ci6qnVIwnd8mNueACjpTFXI8RPU+QUCH7kJMAF5D94a+RFTjekpB32ZM0sfyUOiA4lJxZtJYYum6WgTGcmEpOwJkTb7iZZW9DnAwEgJwS1qqcpRqVnWYPmp1wZbOd4/U/n0M1659SbSCgm064orP2+aOq8Cyll+SUpbeLOKgv+Vqqg5K3rfr4/a60sKGwalu5sNkxJbPE6X600eCXt50sObeqbZK6vnTCuzvBMLuTshS8SH/UvF8tQLxm0VW86dzUvQwBRr1GUvDAahurwIjkMMESTL7BZxDlweBUisKwAv3HMx/KyALNl8gTJRXIWerEyb2NmstnlLHMtsUszVvZ5s1zJJ7N2g1E0FObbdHvv5vTRZcu1Lw2ItWHhS7WGTH91mw0S9ayoHbXlV+H16VYitfrCNTY7WIW2U0Dw9nZQgnaffPm2wJjwdu3JfXcRgPG3WSQCt9bOtrff9Jx4VX5luIHiN7idugd4z81CuVvz7flnq2G5t6xEOg4JtLorbD66WChvepOiInqdydm7zfR2fDDSbjw4Mmo8WWS0fIX47TzMBP68790hvPrBET0jBq39dFsz/gnEH35hs+f/Mscf/+Gahf/vezR/+mfFg==
      collectors/ring ingester-1: A0+fXQc8hZsIT+46CedFXRHCCUsSblJuFMW4SBWpjQMYius6GKzZgBl22mgan+3eGsF6UhtM//oe7c5DH5uGoCBaG9UlCKziJyybaSsJc9orltahK6fd3TB0ZJoxMLp4NH9ctzSa++o3Q8eZN46aVDwaDyk9v3D9PnJIFkDjQQdCD1fxRYF1oUlAJw9JZ6QvSvVnZUyMZ4pPSAHZUexo7Vaq3BxX3x+eWLPfPVi6ROda5XIvXWfIQ16KvaBfSLNpX+ox5WDd7j9hjXRDYcpWamQg6nVoysglabMf/W49/9xuh6F6b9Ots3CPu8lw0diJdW22iHd9NqB3g4qMeC7MgHhX7ZF+AM0Vfxael4HX3mmCADr6gxe5bIPsy1GFlweYhovxd4aZ28SIkppGik8ncot9IZSL65qEjHTkW5WXZKqV4HRwlpmk4pq3mxmevvb6n/YS7KKd9fmkOmk+pGlQyalIlRqrrhPuq8cNnq8dmoCzmEIStMgbnbTI2me2lEadtucG/rlDKb67vVblvBQphb49mifA7JTHxke8w8fCH4fII5ZLygEvO81cXZjNwY9H06M9Ddcu15nbd/EG3zjAOuBVn0TjNOa/5zrwHOet6SbrdHDK64qXGOysd1ftwtzT8i8gDfI0sOXzv+8A+bCEpftPpm/8jQr9/T08d//3oNA=
  stop: [compactor-0, distributor-0, ingester-1, metrics-generator-0]
  by: pause
  after: {writes: 80, failedWrites: 0, queries: 24, failedQueries: 0, missing: 0}
  routine: true
- step: after the pause of one of each target
  change:
    at: 2026-12-26T09:45:07Z
    failed:
      127.0.0.12:7946: unanswered
      127.0.0.15:7946: unanswered
      127.0.0.17:7946: unanswered
      127.0.0.19:7946: unanswered
    from: 127.0.0.18:7946
    nodes:
      distributor-0-71cd3a0d: {state: suspect}
      ingester-1-716e4b0f: {state: suspect}
      metrics-generator-0-47022e1b: {state: suspect}
    processes:
      compactor-0-3a9cf9d7: null
      distributor-0-71cd3a0d: null
      ingester-1-716e4b0f: null
      metrics-generator-0-47022e1b: null
    rings:
      collectors/compactor:
        compactor-0: {age: 19}
      collectors/distributor:
        distributor-0: {age: 19}
      collectors/metrics-generator:
        metrics-generator-0: {age: 19}
      collectors/ring:
        ingester-1: {age: 19}
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T09:45:20Z
    failed: null
    from: 127.0.0.17:7946
    nodes:
      distributor-0-71cd3a0d: {state: null}
      ingester-1-716e4b0f: {state: null}
      metrics-generator-0-47022e1b: {state: null}
    processes:
      compactor-0-3a9cf9d7: {host: 127.0.0.17, id: compactor-0, node: '127.0.0.17:7946', product: tempo, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.17:3200'}
      distributor-0-71cd3a0d: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: tempo, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:3200'}
      ingester-1-716e4b0f: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.12:3200'}
      metrics-generator-0-47022e1b: {host: 127.0.0.19, id: metrics-generator-0, node: '127.0.0.19:7946', product: tempo, roles: [metrics-generator], settings: {target: metrics-generator}, url: 'http://127.0.0.19:3200'}
    rings:
      collectors/compactor:
        compactor-0: {age: null}
      collectors/distributor:
        distributor-0: {age: null}
      collectors/metrics-generator:
        metrics-generator-0: {age: null}
      collectors/ring:
        ingester-1: {age: null}
  stop: [compactor-0, compactor-1, distributor-0, ingester-0, metrics-generator-0, metrics-generator-1]
  by: kill
  after: {writes: 84, failedWrites: 0, queries: 25, failedQueries: 0, missing: 0}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T09:45:38Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.15:7946: refused
      127.0.0.17:7946: refused
      127.0.0.18:7946: refused
      127.0.0.19:7946: refused
      127.0.0.20:7946: refused
    from: 127.0.0.16:7946
    nodes:
      compactor-0-3a9cf9d7: {state: suspect}
      distributor-0-71cd3a0d: {state: suspect}
      metrics-generator-0-47022e1b: {state: suspect}
      metrics-generator-1-bd166533: {state: suspect}
    processes:
      compactor-0-3a9cf9d7: null
      compactor-1-ca44cf46: null
      distributor-0-71cd3a0d: null
      ingester-0-dce4dfc4: null
      metrics-generator-0-47022e1b: null
      metrics-generator-1-bd166533: null
    rings:
      collectors/compactor:
        compactor-0: {age: 17}
        compactor-1: {age: 18}
      collectors/distributor:
        distributor-0: {age: 17}
      collectors/metrics-generator:
        metrics-generator-0: {age: 17}
        metrics-generator-1: {age: 17}
      collectors/ring:
        ingester-0: {age: 18}
  now: {writes: 8, failedWrites: 0, queries: 2, failedQueries: 0, missing: 0}
- step: kill two ingesters
  change:
    at: 2026-12-26T09:45:52Z
    failed: null
    from: 127.0.0.17:7946
    nodes:
      compactor-0-3a9cf9d7: null
      compactor-0-f1ce6a79: {addr: '127.0.0.17:7946'}
      compactor-1-ca44cf46: {state: suspect}
      compactor-1-f7d38f8a: {addr: '127.0.0.18:7946'}
      distributor-0-71cd3a0d: null
      distributor-0-dfc738a3: {addr: '127.0.0.15:7946'}
      ingester-0-29c1601d: {addr: '127.0.0.11:7946'}
      metrics-generator-0-327dfd5a: {addr: '127.0.0.19:7946'}
      metrics-generator-0-47022e1b: null
      metrics-generator-1-5e7cf334: {addr: '127.0.0.20:7946'}
      metrics-generator-1-bd166533: null
    processes:
      compactor-0-f1ce6a79: {host: 127.0.0.17, id: compactor-0, node: '127.0.0.17:7946', product: tempo, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.17:3200'}
      compactor-1-ca44cf46: {host: 127.0.0.18, id: compactor-1, node: '127.0.0.18:7946', product: tempo, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.18:3200'}
      distributor-0-dfc738a3: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: tempo, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:3200'}
      ingester-0-29c1601d: {host: 127.0.0.11, id: ingester-0, node: '127.0.0.11:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.11:3200'}
      metrics-generator-0-327dfd5a: {host: 127.0.0.19, id: metrics-generator-0, node: '127.0.0.19:7946', product: tempo, roles: [metrics-generator], settings: {target: metrics-generator}, url: 'http://127.0.0.19:3200'}
      metrics-generator-1-5e7cf334: {host: 127.0.0.20, id: metrics-generator-1, node: '127.0.0.20:7946', product: tempo, roles: [metrics-generator], settings: {target: metrics-generator}, url: 'http://127.0.0.20:3200'}
    rings:
      collectors/compactor:
        compactor-0: {age: null}
        compactor-1: {age: null}
      collectors/distributor:
        distributor-0: {age: null}
      collectors/metrics-generator:
        metrics-generator-0: {age: null}
        metrics-generator-1: {age: null}
      collectors/ring:
        ingester-0: {age: null}
  stop: [ingester-0, ingester-2]
  by: kill
  after: {writes: 92, failedWrites: 46, queries: 23, failedQueries: 20, missing: 0}
- step: after the kill of two ingesters
  change:
    at: 2026-12-26T09:46:10Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.13:7946: refused
    nodes:
      compactor-1-ca44cf46: {state: dead}
      ingester-0-29c1601d: {state: suspect}
      ingester-0-dce4dfc4: {state: suspect}
      ingester-2-54ab5a3b: {state: suspect}
    processes:
      compactor-0-f1ce6a79: {settings: null}
      compactor-1-ca44cf46: null
      compactor-1-f7d38f8a: {host: 127.0.0.18, id: compactor-1, node: '127.0.0.18:7946', product: tempo, roles: [compactor], url: 'http://127.0.0.18:3200'}
      ingester-0-29c1601d: null
      ingester-1-716e4b0f: {settings: {target: ingester}}
      ingester-2-54ab5a3b: null
      ingester-3-16fe4073: {settings: {target: ingester}}
    rings:
      collectors/ring:
        ingester-0: {age: 18}
        ingester-2: {age: 17}
    settings:
      target: compactor
  now: {writes: 12, failedWrites: 8, queries: 3, failedQueries: 3, missing: 0}
