# Tempo 2.10.8, replication factor 3. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:59:49Z
    from: 127.0.0.17:7946
    nodes:
      compactor-0-f1b8ce38: {addr: '127.0.0.17:7946'}
      compactor-1-0c00605e: {addr: '127.0.0.18:7946'}
      distributor-0-0d46f0c8: {addr: '127.0.0.15:7946'}
      distributor-1-edd0632c: {addr: '127.0.0.16:7946'}
      ingester-0-c48b3f38: {addr: '127.0.0.11:7946'}
      ingester-1-c7a19d5f: {addr: '127.0.0.12:7946'}
      ingester-2-ac1c16a1: {addr: '127.0.0.13:7946'}
      ingester-3-28a7a5c2: {addr: '127.0.0.14:7946'}
      metrics-generator-0-41b2729d: {addr: '127.0.0.19:7946'}
      metrics-generator-1-672ec00e: {addr: '127.0.0.20:7946'}
      querier-0-974b44f7: {addr: '127.0.0.21:7946'}
    processes:
      compactor-0-f1b8ce38: {host: 127.0.0.17, id: compactor-0, node: '127.0.0.17:7946', product: tempo, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.17:3200'}
      compactor-1-0c00605e: {host: 127.0.0.18, id: compactor-1, node: '127.0.0.18:7946', product: tempo, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.18:3200'}
      distributor-0-0d46f0c8: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: tempo, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:3200'}
      distributor-1-edd0632c: {host: 127.0.0.16, id: distributor-1, node: '127.0.0.16:7946', product: tempo, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.16:3200'}
      ingester-0-c48b3f38: {host: 127.0.0.11, id: ingester-0, node: '127.0.0.11:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.11:3200'}
      ingester-1-c7a19d5f: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.12:3200'}
      ingester-2-ac1c16a1: {host: 127.0.0.13, id: ingester-2, node: '127.0.0.13:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.13:3200'}
      ingester-3-28a7a5c2: {host: 127.0.0.14, id: ingester-3, node: '127.0.0.14:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.14:3200'}
      metrics-generator-0-41b2729d: {host: 127.0.0.19, id: metrics-generator-0, node: '127.0.0.19:7946', product: tempo, roles: [metrics-generator], settings: {target: metrics-generator}, url: 'http://127.0.0.19:3200'}
      metrics-generator-1-672ec00e: {host: 127.0.0.20, id: metrics-generator-1, node: '127.0.0.20:7946', product: tempo, roles: [metrics-generator], settings: {target: metrics-generator}, url: 'http://127.0.0.20:3200'}
      querier-0-974b44f7: {host: 127.0.0.21, id: querier-0, node: '127.0.0.21:7946', product: tempo, roles: [querier], settings: {target: querier}, url: 'http://127.0.0.21:3200'}
    rings:
      collectors/compactor:
        compactor-0: {addr: '127.0.0.17:0', registered: 1798279180, state: ACTIVE}
        compactor-1: {addr: '127.0.0.18:0', registered: 1798279180, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.15:0', registered: 1798279180, state: ACTIVE}
        distributor-1: {addr: '127.0.0.16:0', registered: 1798279180, state: ACTIVE}
      collectors/metrics-generator:
        metrics-generator-0: {addr: '127.0.0.19:9095', registered: 1798279180, state: ACTIVE}
        metrics-generator-1: {addr: '127.0.0.20:9095', registered: 1798279180, state: ACTIVE}
      collectors/ring:
        ingester-0: {addr: '127.0.0.11:9095', registered: 1798279180, state: ACTIVE}
        ingester-1: {addr: '127.0.0.12:9095', registered: 1798279180, state: ACTIVE}
        ingester-2: {addr: '127.0.0.13:9095', registered: 1798279180, state: ACTIVE}
        ingester-3: {addr: '127.0.0.14:9095', registered: 1798279180, state: ACTIVE}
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
      collectors/compactor compactor-0: AU1bMgKQqt8Co8UVAylk6wORWm8FWuYzBYaP6gaGwdQHGNB4B3sgXwfC53EIObZRCIfM1Qlh4ZQJdzY2CXdzeQm9osUL3KmDDAS2cwxF3QsMYaNiDTcOvw2CFRYNmkdfDeyT0g4fJrgOJ7VVDwx8iQ8VfrwPQOHCD0MbxA9dJ3oP2bSYEHlVExDR2bsQ/JFTEQjn6BItdSISNO2CEqZDTBMhICQTt7QAE9JWTRUddFQVvSHoFgdbrBYnw10WogiEFrmYBBcJKLkXNXF3GA51wBgRRRMYalZvGIK3zhiNlukYjbZkGS4fXBlrMFoZ2TGaG+0Hvx0bkEwdpQUUHo/ypiC+wcAhHPbiIacGLSHsuuMiNL7JIsPbYiOMLJwky28HJRnX7SV6Mdglqd7fJa4SeCY82oMmeemiJym0ESgQg00oGIS1KOUP6CljUHMpxogIKqx9kytd/Ncrm9vuK/XUsSyXWRYuJ6a/Lqz2Hi8jP/IvWJzKL5H61DA+sSowzkvSMPaR+TEuRmsxysPsMlqyVDLOTFAy/qerM7et3jO+/tYzzXuRNANfgTRAdkA0pIYlNNrOCzUUshg1VGxINW7XJjX/kY02BG2xNgjB4DZW6Tw3UZn0N1xUeDgVk884/G4GOQy0ZjkizDY5aQCnOzN0gjtT0kc7ZsMbO9D1WDv7OFk8aTA8PKsYIzz3v289Q2AdPVIAzT9iTE9AuTzqQyLl9kOqcbdFkyiZRq7jM0cVOCVHrYsbSHAkT0nDaGxLbx2VTDwdGkyGmAhMkYbsTVP/RE2nddJQcM6qUK2BFFI99BJSZjgRUpS6wFLaTylTj6BJU/n3xVR3wjtUxEsRVQTwWFaCdcxW+nAHV1rqbVgADpJaD/IaWnXqaFqMC59ba7r8XAk401xYORdcfA8TXx3hA2BnN/RhhVCNYatF3mJYObNjCTWIY4Do5WP5TehkTr9lZM5zvmVcgX1lilo+ZlUw+WfVhhxoJQokaCjmz2hNAK9ojGi2aJ1bEGjKM0xpAxAwaVub0mll79Jpa+Z5ah5mN2pQundqauesa3snwWu8GotsnfF7bP7ng20nJwdtylypbs4si29yOkJv2vf0cNyhcnEqlxBxnxBWca8xBXH2eRlyMSZwcsICrHM3PPZzrieedJa6YnSxB3d09QfJdZ27fnWlFmN2RfA1dlFngHbv7u93MU9CeGNzyHn0kmB6O94geuNNnntjpl98iVuffNmxrH1Gasl9mi0ufaVItX6ZmzN/dHqEf+zI3oBgKNeA2CasgTEgTYFcxyyBm34ygnZ2hoNNXtqDmNNnhFLyW4SP9CmEwQDAhU7ICIVeJAuGlwn6hxu06Idumo6Hn4NViL1gR4jm3faJXiS+iXL0FYpaE2OK/n1sjO7/tI0Jh9GNiIb2jj7+PY+OUSmPnvm3kMyKQZEBINGRbGHckgy8NZMpnWWTpAKUlEL03JTgKH2VAn95lSk7aJUqUViV9HfDljLj+JZICD+W0kxzl0o89pduYpSXwvNBl9ejjJgxxaqYaWo9mJ4JEZjuZ6WZFsPImZ0HnpmhT3+Z+ZISmf3NzJoDmLmar9v5m3JfJZt6tZecisWNnOPfnp18almdmnACnf11T53+9MmeE6VxniXiiZ50aNKe+X+1n3rViJ+QDNmf7DwhoCMkhKB52uCgi/qooO2yK6G6t0eiV9nVouOxRqQYrSKk79XVpegTiqhbvmeopfz6qK/616j06RSpbPpmqkHuqqqJhsiqwJ01q8DuHqw3JHesQmCYrRkaT64WO8auNnmxrrJBZq7J+uCu1ke6r4XGeLBJJXWwWVv9sIFbvLCO6aew4RtbsOc7GLFQHIiyZR4TsnpS7rKRRRizAfwPswgKfrMZgD+zjwtns6KLqLQIFmu0E1wgtCpxv7RBtkq0z84qtP0MibUPqUq1I04WtTTbU7WfAia2CnKKt2+q0LfJ4f+4oUgfuLNhYrj58kS5E0VmuTQESLlwDd+50514ufxZUbtx6vC75ZbBvBTrdLw9nj29MUiTvTmAoL3RFCW+AD5/vhOLeL5XhcXAGBxYwJ6pwsDaaWLBg8OUwkYQjMJwXmjD5A5Iw+Z1ccP6603ELGBlxEgHP8SLDj3FN9vvxxqw+sd4wLTH9KI5yBt2Lsi8Hz3I6uEjydh6c8r8Fp7MAraVzCQExsxDHTTMb6L1zMo7HM2AbjTNjvi7z9z6QM/pXRPQzAR+0MwvGdD3gI/RmRHs0cHzitJ8X+3Sgeqy0oTrGdKaikfSszJJ0vdfkdOqqNLT/Ua31ESel9R+gY3VK0DF1WpketXXoPbWLsYc1os0+dcBvtbXN6Sk10EmuNdTD2nXryy41+alKdf4tFvZx5OY2gIBGtowQ37aNnhu2lrm4NqE32LcggLu3WTsed+W/uHfuMlw38a6/OBoyFjgdvOV4HwMI+CYicPgqtYX4Q+bTuHhHYLin7SS42ZkO+S3UKzm7B9S6QWt+ulgSnnqpB7a6ugLPeuGak/sJorf7D/hw+z+FOLtggQg7eKmF+4DJSDuSL6G7odWVe8U5VbvHijQ728jufBGmqDwhjKh8T9ZpPFoUgbxhIWU8buPvfH4XjXyr08j8xvZDvM4NC7zWP6H9IdhkfTxrwP1pGqR9hKTQ/YYPr32qTmT9r2bbffphX34QbqL+f0SkvoAq/z6aBYf+rYZYvsdCYj8BZNo/DpQ9fxSco78sqU1/gRQo/6Wpek=
      collectors/compactor compactor-1: ACXGkwBQI08Ad6mEALuiuQDHKswA4YofAXo8jAGY+jYBqfTrAkQX4gUTzvEGMH0xB/J9JwiqHZoJBJF0CaYUFwmoYG8J6CikCre0SQrZ2VwLRvxiC1RTTwuIuskLrCy5DLjuZwzEVv8NSxoiDrXKBxGGZaATAQGcEx0ufxN4tscT+ScqFGGIzxRmPgIU/Mb1FXXI2hXR6nIV2w8OFfqQEBYnX4QWhVCPFt/sRxcsWe0XeYoOF/o+6Bgl8VUY14NhGQmfOhlls8UZoxWNGnuU0xr0D/QbEkSsG+nAMBvwV8sdP3w6HXrl0x3UUrQe0YMhHtMtmh7r49Ee7JqnHyFdbyAYOhshKo1/IUS85yGUldwi+4MgI1VkWSOnR5AkJvwNJMj2qiUN9S8lcJXcJZl4Siai8YUoD+3aKGlVbCkM8NkqN9/UKkB0RypDUskqSuZTKyJyAitOxncse4P2LNTeYS0qnf0t0UWBLd09RC4lonMv//ReMK5//DEOr5kyK8nbMj/9IDKod2oy22IRMyqICjO7US40mqmGNL7moTS/D5Q0/OMZNfpvHzZoi0827851Ny+6DjeF/1k337cDOKeWtDlMEHA6M1HGOmOSWTp/b2k6hilROrLIajrPXV47AdHIOzPapTtMjMA+ASozPkaxmD6yuao/FO7GP4I2PUA1wIpBHGCVQZkmFUIDox5CeuB1Qsv6+kOyl4xEK6V7RfOhtEY3b/NGmHV/RuDJTUbviE5HwX1nSAlNqUgpydBJEM+1SSVsH0nnvXNKqD3WS611V01Bu51NilugTalzrE6TUWNPBf51UITvzVDkf+VQ8KbrUQt5r1Gr01NSWuX7UmisDFMVBs5TWVVNVA8uMFSN9P1Vw2GoVkXArVbhtXtXCuHqWI+u1ViRtBtZJZ40WVQzGFmAcEdbHKQCXGXCLlyC7TdckSDOXKAMglyhODJcs+d4XvmbVmE4+VFht7CgYdhlZ2NnsNpjckkdY8DJKmQDA09kRWTxZEgi8GR5KDxlGjHmZSi/BGU2IdFlVuclZbrc8Wd1KNRnnCnEZ6Hb9minfM5pPNhNaV+iyGl1MuVpxzcdagcisGoIEcNqG2NWaix4amr3XVJrmH0ebDJf9mw1dgNs/ixcbYB5bW42WrFu7kNDbyXRwm+XtSRv9yo3cERi7nCRYNFw2D3ucQ1FfXLJG4FzP6xpc3rSzXQARKp22o+FduHX0Xb27BN3eadXd447K3hgStF7VXHFe8ktHnxbTj99phr/fcUQ8H4R4SV+OwNSfp6FrIA93T+AtTxZgZR+UoH093aCOU7+gk1Ws4JekaSCZFDagvIigIN6IQWDmxpWhG109YTutoyFVuIYhX4LxIXqg+iGmPsPhyxfp4duEQSH64WiiB8xy4if97WJRqwqiVxEIolg/M2KCfHKi1Mjkotyw0uL7b2hjP0RRo1tTwiOAULSjgd+TI6nlmiQe8fHkMp9nJDaRxOSqHEAkrz8S5LGXymTBaCqk9ZmcpSIQ6GUs7P3lzbpEph0ZPSYjmQymJIje5i4J3iY+UImmjeI+5qT3vabNrclm2qZ4pu+AYabxWNGm+MhspvtXyed/4SqnwF5859hlH2f4KCOn+eBd6Aucc2gYq7iofOL66LDr02j9dArpDvtpaUWWiqlhjz5pdz9G6aEMoKmth+Mpsb7e6be0F2m+VOCpvy/0qcBZRuoJwOcqGP0eKiLgIWoqx77qPn01akBoPSqEQvhqh9Y86o1Npuq4pruqx8i5KtlY1utJZ3GrXhmD62yLsqwcEpLsKoBvrD2TqOxf54TsYQPhrJpuAOz0LpatBJ/77Q3EEq0ePDRtMKorbTiYG21MUfetVgIjLWw4hi2GodQtmc7kLcoWKi3/+hRuFe69boKjBC6gq2VuvKOsbs7QB67xHPCvAOiPrxrYTG8dOUMvL+B9rzL5hC85WvjvUlBE71TSsa9+0k0vgRsgL4ogGi/EkOPvyh8OL9WvFm/yiY4v+hQVsDhpqrA9mV1wSem5cFjXIbBrgI4whK4zMIazufDaAZSw5CdtcUh1G/GHUKcxmTGrsalHmjHnWZGx8mlUMhl/uzIqPl6ytTc4st09jPLqTBAy+3tg8v2HPbMtW2PzPlOt81n3JDNh3TIzae3e83e5nnO+tnIzyKLRs9sl/jPtM43z72IMM/fVzXQsbYs0Mc4mtD1/y7SG3Q60u2M69MNUz7Tp+5t07muO9UglyLVWc161jY5Z9d9vi3XmP122D9Fa9hfKnfYt01K2Rgvd9o7o27aVs4J2mJWvtrL15rbMZeb26CFXdwHg83cR0u93JCiltzYjgHc70xT3e/iv94Kji7erM1n3wCndt8KVB3gbJfN4KCFcuDBeSDgxGJw4OAa1uFmntLinYPy4rj9VOMJyojkvYPt5L2uWuTvlYXli5pX5intRuactZXnMAFP5zK9WOfq6yboW0tZ6Qf1ROkll1jpMX0l6gy9x+qDRGbq0t6a7L4YHe032NvtpWSt7cw6a+5YF4Tu6wAA70DfC+9QMj/vrWGb78dFVPBoqGXxBF+D8SRWVPGLnY7xwjlS8ge9ofIIQQLyQtE68mzJXfLD9RDz2hGO9A8opvQhqUv0qduC9KwA5/U/JZP1xpF69nm5gfaPfhj2oDBs99mKK/gPkbT4mbiK+NaEOvlFk3b5y0hw+qDER/wGpdX9heoF/aqsRP28gET+M+RH/uAF9f/cHiw=
      collectors/distributor distributor-0: tzG0Fg==
      collectors/distributor distributor-1: YZGl+Q==
      collectors/metrics-generator metrics-generator-0: AYhdewLb6p4EEFjgBM7xXwXukQMHapeYCIygdwlT7UMJo7ymCaze8g1kU5QNm09SEBFpQhAiTZ4QqbxgEiNd8hWLJAIWI3CqFkInYhiF40IZwALDGd3q8Rt9FQ0dMRN9HV6fAR2dURQfZzkNIOowniDx/cEhFYTQIUeY1CZVAdwmhEuWJsqOPicJZ5MoTU/wKHN0XClF884qp6acKq2q/y2SXi0tmTYbLmdV3i8YBOAvVLdxL1whny+Ti9YwInXFMXgMjTG3nGEywM/gMuKdHzL/Ytk1RiDiNslIBzpJ0Gc7SrTUPPVO4T1lRh9AGaXkQJou60DvhGdBqze6QgEknUKOgJ5CofJEQsr6U0MdrSlD5CHBRH6cSUT7PV5FaTVwR7T0Y0m8Tc5KF1hRSjtYkUsdQLBLcucHS66+vUv6RWlNKoHcTpSjSk8jg+tPmX+GUWyBPVKZARRSqr2cVAoaQVVG+K1b+sdgXAxdVlxVatddLgGtXg7eG16gBLdfYMVoX6a121+s9vlgRAXsYJBWMWFOEHNhU3TZZBEHkWTdVuFl2pr5ZlefJWfrKqFn+AuKaDzaVmpDBd9qlPAwaxQ0FmvaE5hsDx6KbL/gNmzALUxtV5ZLbZg1dm5xCmtv0GyWb9Zz4nAAx1RxJzV+cxyugnP4vul0AZyvdBJzlnbUzZR3HfsKecUgMHtvmbJ8WL6efLsAXYBVX3CArQqzgMUOEIRBq5aEkBZphRUL0YVaQNKG73zKhycM44ggE16Iazf3jSRywI7u1kiPKkGPkGyCE5GAu/aUQSgXlJduR5VMAoOWMzcUl/CoIphklqCZAC7VmZ3FMJoGuGSa4Mitmxg165taeFibfFC8nP+1HZ3o4g2eQKdpnscgWJ+2LnuhDUAWoZmQ6aIzwgOjQtSkpRUgmqiPuH2pr+FJqjUsOq3iOQGw3c/LsPLqjrIFZAmzBUjPswfnnbMc78izv1l7tfSwMLqt+ai6xOVpuyXWlLz3TTK9QCjlvWai2r23RYO+mVZBv+lAWcAzIkbA+6yxwsJJNcLYCp3Dv4GZxHYfqsYUi2HIVSa4ycEv88nVKrXKByAEyt2Iks0G9fDOfJC+zz01+NC33TfRQm020XAZLNH1ZGHSqUNs0wwa8NOsm+7V6Ozh1fG3atX/ty7WZtY218DHb9hYpM7Yg3t52TIZOdnBysvcf4pP3o6qod8AkanfUCnj45a4auSkMqnn4ocE6YRpgOqmd6PqzYic7GzcV+1oJlPtjQ+w8ACAQPMMJiz0msoa9l8/Yvc1krP3SGGV92aq3PgLvXj5CbG++aKLffr/Q3D72/WH/ADDyPyVClP81VAP/OHfgf1dwEz9v+SD/7KlLQ==
      collectors/metrics-generator metrics-generator-1: Act4iQJCgBACaLIYBKhDfwSwlggH/GM2C7rmVg0zs+IPu0JCEAp0QRG/IV0R8qK8EurwThVZZaAVnWBOFj3XSBcFrVYXhEpfF8n43Ri3lk4Y6w3wGYYlWBpN1hYbXP4tHJp57h4rsZUeQCr8IcunByJxOk0iqXMRJIa01ibd/YYnIPFgJ4L0rCfiFOUo9+PnLkhbMC7s/tMwR2vIMNI3BjMlWhQ06qvqNUa9KTbboR024C3VNyrPkTdTJFs5tzzDOpKzVTvfrLw8qo8UPwoMIkDGGP5A3BOUQXYvpEHEREZB34s0Qg+62UJrZWdF5KqHSH6XjkkRyndJltrMSqp+JU1NjG5NWWBSTcuSm1BVbkRRQS1iUoNSAFNAKbRTk4T3VbZngleEOl9YEx7mWCYt01iXXAhY8bxKWVJf91lfkF9ajZMZWo2VqFrFUyVbME6kXPg23WDOdhFhx8qlY09I/GOcXlRm0QjPaekTF2siTNBrPVNXbAM05GxVPbls1NuXbWzQUm3pAs9uJVOrbwj/D3BpeNtxIjq0dJt+/HTeosx2Q8IZdzB6indLxw93YvzbeE/D0XpfGBl6l80pfDa3Cny7sOd+pjJMfuCQAIBokICBQrxwgeh0zYJQj8WCavoTgnWM4oS+h6eF3z25h4aPyYgvRiCKQbHgi5zchox4GqyMgZqyjLhMpozQSzWNglvDjk1ik5AYPrKQIoqFkD9fW5BXUyORKa83k5D9zpZOEuOW4OdUlvwxUpdI00mYbEdFmIzzwpqDJ1Wavrhzm5NZapvetLCc8PFnnPej5Z2ASG2dzzWnnviNvaBsHNSgctldpQeuO6VAcXGl3BXvphhsjqg1OvOol8Z2qOIGV6pr1ACsPIPNrFDG5qx6fDCs0rRNrc+BoK676r6wAJcrsim8HbNV4jC0WT2JtPyV67ZpdPO3W6zht2rR97joMjC5w5w0ueWKnbn5hwi7dHjGu/xCo7yVl+W9/B+QvmleW76Pm4W+0zGxv2DolcAUbnPATF7qwMuUDcESCbbCHKHdwqRWUsN9Y8jEAp6dxPiQ7sX0R/nGWoYdxuRg8sdmkUrLGSNRzDjUAsyM98zNFI5qzopRnM8hJC3P6eyx0BGsl9B3yC/Q6feb0VInttbD3NTXBZtj2CMrutgnn03Yupry2QrYDtlhH03aHkSG2v3Tn9tX1nnbijqf3PrV/t4Kt7ve2qug3+dsfeAT2MvgGDag45639enxsF/r50N06/SBJu1XMhLu/Kbo7ws2NfD4dPHyG6rL8q3QNPMUoNz0geY09T4mjPYR0ff3sb9V+JozU/l6KMT5xz+6/Dek//xg0EH8+g3O/XLZIf3Naq/941Hs/8fuIQ==
      collectors/ring ingester-0: ArAubQTssL4IBoVVCEOnbAhhbOwIhlYaC0tFOwuSDPgMZe9mDPzFqA4585cWNob9F3NHlheLFWEYR4DUHC+tax1WlsAep8riJbN17yeF+yonwDOQKQ5t5StO0hQrWa+NL6aM9C/xugswsXmKNKMu7zYAIlk4cBBzPDiBEjxR33883fhNP/pzWkENIhlBOFFwRPSXikXMGxRGOWn+RpV/MEafJy5HvG5zR+CqnEjjmjxPhn3IUU/8LVJE36VXfYT9V9GaSVrHzyhb+xqiXEY+SVxdA35c8VYDXk/pI2HY1dxitnkFYvk/bmM1yYpkgUQeaWehw2l6v/5sXMdedkPOFHp808F7GMV1e6K22nv3b3l8OABGgKgQZ4hIktCKPojhjB0GQYxiOlKQNXGvkJbzmJHjsP2WGklGmNL5jJnvrnedMICvnjjNap9Yu2+hVhZmo0FXZKQw6FmmAXcnpr7ws6dL0FOnvQeVqJAZ4KkGUEKqvBLmrhYzlLNmbQO1e3Ifuv3bgb0dCa/AdGVewWy6LMFw77rC54bMxRWUCMgfVXTNBWp/zeW6XtFUv1zRnxfW0dq8INNl4rLTnzG32LakodlBSubdU2Tf4CYq5ODqYTLiahAx6o4sWeqWXuXqzfxr68iRUO0DRDXuxEuD8tlg9vRSFFn2yQvD/VhInv5TfG0=
      collectors/ring ingester-1: CSVRhQqbln4KpP7GDcPrCRAqhDUUZbmcFgaQ+Bo6HWEadT7LHG0gMB1txKgid9VvJdaejybpbN4nL6oRKWjGbCn/UEgqx1jZLMsmri0pUPcvPLlFMSa/NDTxibQ2UwLLN2JnaDooIgI8HqdcPTKS2D9S1TQ/fdZtQjOCi0VylMNHX9cFSKAq50kF1ixJj5AuSn1laU4Cv5VORrdJT/iyBlAwJp5Y/D6zXQbQBl6mRHVewx1BYe0WfGZ2EPVm96+xakUEt2t47HZvA3s/b/0nU3P1P2t0vBdhd6YvVXp5usp8Ad70fJ79HoMApTGEgmhPhwBkT4seH1GNYvFWjZBFso7b3aOSnuVsnNGTy50CyRaeqtWPoN3b3qGxFtSiWjy0owHEq6VPImemPjIBqQ3RwKkYVnqpfg8vqepQHqntunirfBzFq8gjOa0RuAGuXHtrsyYkLLUQJcS26fSCvPufTL551+q+vcM2w7TDmMUrfYnFkWExxmsPhsbkZe3H3YXOymmF28ygJyfNAHWuzeu3u8+bEcLRC5id0j2npdWRubLXnuO23UsZoN4pGIPeW4833+y5vOSXAazk+5g35dtyeucpCt3nOCOb6QL2FOr7n1PsLFSM7U1hv/HU39zx8G6v8wvoL/V89w/2QHk/+atNHfycBFn824Ii/9ugHf/gVSs=
      collectors/ring ingester-2: AQfkMwFj1DYFbVGSCr8UTQrpWXgMcfqvDVre6hHyED8SDUMjEuatcxMNkCUTFT0GE9GpxhTKyYIVKym2IC6XPSOPL+Ekmny+KBQf2Sl5o7wwk8aDMcfgyDMckmEz0/WdNFCgwTRSh6s0hRmCNOqv1zZd3802llhDNsdmozj7LIs8jhNHPUkNGz1sa1lDWj3uRmT/skekU79IVzh7TBq7f01TFGpPmc5qT+ZrKVFu4CtUOFtyV2X+XVoxvwtaUMtQW2x9QF0JIYJel7omX+Nf72JgB9ZkJIAsZ0jPP2kewf5p2/L6aek6LW1LNXlv9JadcKWx0nhVGZp92i/PfyKsLoD1qI2HjVUcio1yPpEhWKSR5YAVki8cvpcOIM2XlyutmpQTC510c9KiL3lDovrqq6U7lFqmHX+4pobvDKcSUgiuk5bGsJvxM7GaidGx7TT0sjJtXbNfW2KztlUYtJ/zk7irary4+rsFum6aI70CA8i9B/62vtBehcBMEWrDB/5ExbGdysfs6CnMvQMAzVFb982MiePT++4C1RMoE9cS5d7XEvUN14fx0tyO4mfdoov63otDBt9SWaLhInwX4S7SeOFdYejj7/pq5GVVSuX7nwvoz3v36nRZQ+s3hcPsomrX7ZD/6vOvzmD0udYr9TxJhforfrv9nBEi/nTdjP7DqTs=
      collectors/ring ingester-3: Ad1GgQI0cx4CWlV4Apqd+gLrBtgJ2PcBChyrDQ6xGpYPMTDFElk99xOcTpMZx9Q6IClo8iefH5AqGIq3LQZxai2u9D4vHPv0L6ItZDOUbUk20TErOedvrzuYKkA766BYPCo4GTzl+Uo+hi11PqlFMD8gpMNDoZkxRgDT4UbLi8BINrhzSd1chEoLaQxLoO7xTFv3TE51YD1PqbvrVANm5FQPyoFUlT75VYkKv1b+0hBX0+0wWLirC1nxzZda9iXTYDNpx2LIm/pk7scZZqEtkmnKwN1qw1JmaxX6H2tzsfRuxsUIcc9B4XKfMyB4FQn8epizyHrjf5Z69Z+ye47HYnvpBGOClYmQg+JTZ4QYXJ+EtfouiC24pYs+56+YRfCzm0tolKCHDTSiu0ImpQvosKY2jUOm/vTAp3LyTqeYKGOn7rcPqEtKQaqKddGxgfcrtJo2obVkEku2u7LWvgasjr62wyy/PkaawXyaAsG/Cs3DcgZVxEvmhcaXHvrHNVkYzMLFtM5a4jLOjbYR0NlGG9Jm4ezV75iR1ylkY9qyG9nazRi221hsf9vJEr/fg7ef4JX0o+FKDQvhjOzL5NRsteU7i93nClfZ6QRAs+wxWI/uSGmm7nlbUvEZT+D1TJEU9hm4y/j/CFb5T6Nw+YNga/p8tgn8iJ2L/O4PMP9MTmg=
  now: {writes: 20, failedWrites: 0, queries: 5, failedQueries: 0, missing: 0}
  healthy: true
- step: restart ingester-1
  change:
    at: 2026-12-26T09:59:53Z
  stop: [ingester-1]
  by: restart
  after: {writes: 44, failedWrites: 0, queries: 15, failedQueries: 0, missing: 1}
  routine: true
- step: after the restart of ingester-1
  change:
    at: 2026-12-26T10:00:01Z
    nodes:
      ingester-1-c7a19d5f: {state: left}
    processes:
      ingester-1-c7a19d5f: null
    rings:
      collectors/ring:
        ingester-1: {state: LEFT}
    tokens:
      collectors/ring ingester-1: null
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 1}
- step: restart ingester-2
  change:
    at: 2026-12-26T10:00:14Z
    nodes:
      ingester-1-880b2d88: {addr: '127.0.0.12:7946'}
    processes:
      ingester-1-880b2d88: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.12:3200'}
    rings:
      collectors/ring:
        ingester-1: {registered: 1798279205, state: ACTIVE}
    tokens:
      collectors/ring ingester-1: ASJ99gIRPigCXDxXAyBizgNUMzsGDzHOB0cj3wzEIUkNhAF4DgxHZA6H4ZYP5EthEET3vhIA6DETAdVtE9MVVxdxWjgY3wBIG3yIOx9vkIgheJW/I8LioCSMSpIkjhywJocApSipooAqmIRmKt8I2y9pQRMx2ruxOU5Jsz2Cm5Q95vWRPklC6T5pT/pANXSRQGG1VUOif2ZDzWrJRlr4gkg7tQpLpGUtTaM6T1EUNapRplZNVWmcXldJNtdYR1/RWL3mA1oWtGFcQ8NTXcXVsl5uurle9n9qYKoS5mnb5CRr/K7Xbhvvqm6RnWNulNp6b7bk3HXEOh13D+sDgG85sYJwOmWFZYEEiS1DjYlwrmiMZdtZjxR4MpHWEyCSeMMpk2Z/WpY3BOqXFazAlzBU1JgYBw2bBkA1nABrs5/hij2gaE0cp8t49qh6Hz2qAZPhrM1SNrCu3oC0Lu3Gtgvw17ooEyS7xGvkvGVIIr6mX03Ebut2xYCgB8Wi75jFqfeAxdPHgcYYCP7HyXk3zl2Rms6gJUrP2OnI0WA/XdLLhh7TZQ6h1zDH1ttK+TLb6C553AvK1tzC5+Lh5E8q4os9MeboCGPnZdnX63rE7O7i0+Hv7N9T8Vbt1PQZTRP06GCT9xjNE/koS8v5Z/wZ/FgyH/xaHSr8Xx65/GPmFv5YgoM=
  stop: [ingester-2]
  by: restart
  after: {writes: 48, failedWrites: 0, queries: 16, failedQueries: 0, missing: 1}
  routine: true
- step: after the restart of ingester-2
  change:
    at: 2026-12-26T10:00:22Z
    nodes:
      ingester-2-ac1c16a1: {state: left}
    processes:
      ingester-2-ac1c16a1: null
    rings:
      collectors/ring:
        ingester-2: {state: LEFT}
    tokens:
      collectors/ring ingester-2: null
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill ingester-3, beside a full disk
  change:
    at: 2026-12-26T10:01:01Z
    nodes:
      ingester-1-c7a19d5f: null
      ingester-2-c8f83cc5: {addr: '127.0.0.13:7946'}
    processes:
      ingester-2-c8f83cc5: {host: 127.0.0.13, id: ingester-2, node: '127.0.0.13:7946', product: tempo, roles: [ingester], url: 'http://127.0.0.13:3200'}
    rings:
      collectors/ring:
        ingester-2: {registered: 1798279227, state: ACTIVE}
    tokens:
      collectors/ring ingester-2: AFyPiwMfDYcEmToXBSRFCQYP4VEHlaizB7iaOQk2Zc4JPdIPCgVMrAtxK6ALwc+CDbY5uhF+igUYzylVHBMRbR6FJaYeiAiYH1ThSyDJCocmo1k8JulJWCzus9wtpbUsLbunpTNFL501WG0gNy0IRzctkMo6Oj5wPawVLD/fO5hA8mnIQivBjkfQ5fpQRhxcUOeVHFIdXsJSYPU5U8lE9Fe1TBpbOMRkW2oy31yt5JletZYXYR04E2NJ8ftkAgn7ZWYRnWZwYcZoiZnzaXpKfmmqdTFp+4vDbe/N+XH9xblyMPnxckOUTXWeAdV12Qq9dkS8lXaJdD12uf1GdxorInlSvwF5mVtNfBXWF31bbRV+eAujf2HBgn/9Ik2CK+oLgrNh4ILQkWGDIYFOgzCWT4pCcZONAq+6jvosEpRtg1OUyK80liOmW5ZQUgSYHtDhnWOqO5+jbd2jocDYqADNBKyoPPawfSeIs1ECu7OenZizySRBtmRBSbm9ciq5w20Qun/Dy7tcRxK+8ivCxz3FQsdeGmfHZlbKyRZ2lcptaBfM9TBBzdS8Qc72ggXSWrCX1EToy9Yz10/YFHub2RJeJNuNtKfdf0684AV09OLUCWbjbWuw5dDzxuam0ivpudRu6dJOgOovRg3r5OaY7n9iw+6K0D/vZz3i9QYGF/oXigw=
  stop: [ingester-3]
  by: kill
  after: {writes: 388, failedWrites: 0, queries: 19, failedQueries: 0, missing: 14}
- step: after the kill of ingester-3, beside a full disk
  change:
    at: 2026-12-26T10:01:19Z
    failed:
      127.0.0.14:7946: refused
    nodes:
      ingester-3-28a7a5c2: {state: suspect}
    processes:
      ingester-3-28a7a5c2: null
    rings:
      collectors/ring:
        ingester-3: {age: 18}
  now: {writes: 56, failedWrites: 0, queries: 3, failedQueries: 0, missing: 10}
