# tempod, Kafka path, two zones. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:55:54Z
    from: 127.0.0.17:7946
    label: tempod
    nodes:
      vm-0c16c10c: {addr: '127.0.0.17:7946', httpPort: 3200, instance: distributor-0}
      vm-2d7a0bf8: {addr: '127.0.0.13:7946', httpPort: 3200, instance: live-store-zone-b-0}
      vm-3b228fa5: {addr: '127.0.0.21:7946', httpPort: 3200, instance: backend-worker-0}
      vm-5a33a17f: {addr: '127.0.0.20:7946', httpPort: 3200, instance: querier-1}
      vm-7ef5ad69: {addr: '127.0.0.18:7946', httpPort: 3200, instance: distributor-1}
      vm-55adf2de: {addr: '127.0.0.16:7946', httpPort: 3200, instance: block-builder-1}
      vm-220ea685: {addr: '127.0.0.22:7946', httpPort: 3200, instance: backend-worker-1}
      vm-617b2ca4: {addr: '127.0.0.24:7946', httpPort: 3200, instance: metrics-generator-1}
      vm-89995c31: {addr: '127.0.0.25:7946', httpPort: 3200, instance: query-frontend-0}
      vm-99873854: {addr: '127.0.0.12:7946', httpPort: 3200, instance: live-store-zone-a-1}
      vm-b73a4352: {addr: '127.0.0.19:7946', httpPort: 3200, instance: querier-0}
      vm-befb3979: {addr: '127.0.0.14:7946', httpPort: 3200, instance: live-store-zone-b-1}
      vm-bfe5713c: {addr: '127.0.0.11:7946', httpPort: 3200, instance: live-store-zone-a-0}
      vm-c85893db: {addr: '127.0.0.15:7946', httpPort: 3200, instance: block-builder-0}
      vm-ec44c3ff: {addr: '127.0.0.23:7946', httpPort: 3200, instance: metrics-generator-0}
    owners:
      collectors/livestore-partitions:
        live-store-zone-a-0: {partition: 0, since: 1798278948, state: OwnerActive}
        live-store-zone-a-1: {partition: 1, since: 1798278948, state: OwnerActive}
        live-store-zone-b-0: {partition: 0, since: 1798278948, state: OwnerActive}
        live-store-zone-b-1: {partition: 1, since: 1798278948, state: OwnerActive}
    partitions:
      collectors/livestore-partitions:
        "0": {since: 1798278949, state: PartitionActive}
        "1": {since: 1798278951, state: PartitionActive}
    processes:
      vm-0c16c10c: {host: 127.0.0.17, instances: [distributor-0], node: '127.0.0.17:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [distributor-0], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [ingester], writePaths: [kafka]}, roles: [distributor], url: 'http://127.0.0.17:3200'}
      vm-2d7a0bf8: {host: 127.0.0.13, instances: [live-store-zone-b-0], node: '127.0.0.13:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-b-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [kafka]}, roles: [live-store], url: 'http://127.0.0.13:3200'}
      vm-3b228fa5: {host: 127.0.0.21, instances: [backend-worker-0], node: '127.0.0.21:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}, block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [ingester], writePaths: [kafka]}, roles: [backend-worker], url: 'http://127.0.0.21:3200'}
      vm-5a33a17f: {host: 127.0.0.20, instances: [querier-1], node: '127.0.0.20:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [querier-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [ingester], writePaths: [kafka]}, roles: [querier], url: 'http://127.0.0.20:3200'}
      vm-7ef5ad69: {host: 127.0.0.18, instances: [distributor-1], node: '127.0.0.18:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [distributor-1], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [ingester], writePaths: [kafka]}, roles: [distributor], url: 'http://127.0.0.18:3200'}
      vm-55adf2de: {host: 127.0.0.16, instances: [block-builder-1], node: '127.0.0.16:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [block-builder-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [block-builder], unused: [ingester], writePaths: [kafka]}, roles: [block-builder], url: 'http://127.0.0.16:3200'}
      vm-220ea685: {host: 127.0.0.22, instances: [backend-worker-1], node: '127.0.0.22:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}, block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [ingester], writePaths: [kafka]}, roles: [backend-worker], url: 'http://127.0.0.22:3200'}
      vm-617b2ca4: {host: 127.0.0.24, instances: [metrics-generator-1], node: '127.0.0.24:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [kafka]}, roles: [metrics-generator], url: 'http://127.0.0.24:3200'}
      vm-89995c31: {host: 127.0.0.25, instances: [query-frontend-0], node: '127.0.0.25:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [query-frontend-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [query-frontend], unused: [ingester], writePaths: [kafka]}, roles: [query-frontend], url: 'http://127.0.0.25:3200'}
      vm-99873854: {host: 127.0.0.12, instances: [live-store-zone-a-1], node: '127.0.0.12:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-a-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [kafka]}, roles: [live-store], url: 'http://127.0.0.12:3200'}
      vm-b73a4352: {host: 127.0.0.19, instances: [querier-0], node: '127.0.0.19:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [querier-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [ingester], writePaths: [kafka]}, roles: [querier], url: 'http://127.0.0.19:3200'}
      vm-befb3979: {host: 127.0.0.14, instances: [live-store-zone-b-1], node: '127.0.0.14:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-b-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [kafka]}, roles: [live-store], url: 'http://127.0.0.14:3200'}
      vm-bfe5713c: {host: 127.0.0.11, instances: [live-store-zone-a-0], node: '127.0.0.11:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-a-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [kafka]}, roles: [live-store], url: 'http://127.0.0.11:3200'}
      vm-c85893db: {host: 127.0.0.15, instances: [block-builder-0], node: '127.0.0.15:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [block-builder-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [block-builder], unused: [ingester], writePaths: [kafka]}, roles: [block-builder], url: 'http://127.0.0.15:3200'}
      vm-ec44c3ff: {host: 127.0.0.23, instances: [metrics-generator-0], node: '127.0.0.23:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [kafka]}, roles: [metrics-generator], url: 'http://127.0.0.23:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-0: {addr: '127.0.0.21:9095', registered: 1798278948, state: ACTIVE}
        backend-worker-1: {addr: '127.0.0.22:9095', registered: 1798278948, state: ACTIVE}
      collectors/block-builder:
        block-builder-0: {addr: '127.0.0.15:9095', registered: 1798278948, state: ACTIVE}
        block-builder-1: {addr: '127.0.0.16:9095', registered: 1798278948, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.17:9095', registered: 1798278948, state: ACTIVE}
        distributor-1: {addr: '127.0.0.18:9095', registered: 1798278948, state: ACTIVE}
      collectors/live-store:
        live-store-zone-a-0: {addr: '127.0.0.11:9095', registered: 1798278948, state: ACTIVE, zone: zone-a}
        live-store-zone-a-1: {addr: '127.0.0.12:9095', registered: 1798278948, state: ACTIVE, zone: zone-a}
        live-store-zone-b-0: {addr: '127.0.0.13:9095', registered: 1798278948, state: ACTIVE, zone: zone-b}
        live-store-zone-b-1: {addr: '127.0.0.14:9095', registered: 1798278948, state: ACTIVE, zone: zone-b}
      collectors/metrics-generator:
        metrics-generator-0: {addr: '127.0.0.23:9095', registered: 1798278948, state: ACTIVE}
        metrics-generator-1: {addr: '127.0.0.24:9095', registered: 1798278948, state: ACTIVE}
      collectors/querier:
        querier-0: {addr: '127.0.0.19:9095', registered: 1798278948, state: ACTIVE}
        querier-1: {addr: '127.0.0.20:9095', registered: 1798278948, state: ACTIVE}
    settings:
      backend_worker.ring.heartbeat_timeout: 16s
      block_builder.ring.heartbeat_timeout: 10s
      distributor.ring.heartbeat_timeout: 16s
      ingester.lifecycler.ring.excluded_zones: ""
      ingester.lifecycler.ring.heartbeat_timeout: 16s
      ingester.lifecycler.ring.replication_factor: 3
      ingester.lifecycler.ring.zone_awareness_enabled: true
      live_store.ring.heartbeat_timeout: 16s
      memberlist.cluster_label: tempod
      metrics_generator.ring.heartbeat_timeout: 16s
      querier.ring.heartbeat_timeout: 16s
      tls.nodes_authenticated: true
    tokens:
      collectors/backend-worker backend-worker-0: AJlO6wEdUZgBHrDnAWSvdgF16ggCC/YWAlahDALUmjQC8+lkA1oj/QPMQjEEgPDXBMX76wU1omQFmw6JBv0tYwfR9G8H77qcB/9BrggKOpkICwWPCFt7ewi0XmMJ+0pxCt3R8AsE9IULlhuYC+wlvQ0vj3ANQr8BDVl8ZQ5gHI4Op5IDDsRy0g7I2xAPSaMWD515lQ/LDmcP23VBD/Fb/xCFPuAQ2ibOENydShEsnCMRhJhKEicTnxJimNYS1GxfE/A4ohQroRgUd1baFOm3LRUBg4wVTwAwFZQjQBZgH2sXL9dwFzPDsRi/UhUY/Ag0GUrFrBrGaGga6J4VGwkVWhyP41EdLVxCHTToMR1laHIdpoB1Hjrk3R5LEMQfDRjQH9QFqSBdGcQgXTITIK30SSDE8nUimjxDIujTlyMyPVkjgQiuJF7nECTeULcmzyp1KDSqyihA3hcoY2+yKTvXtClFtiQpeVHNKfGt/StNIpcrzx91LE7VHS0tOMQucjq2MGgYhTDKfaUxMbOqMgsL4TJG6AgzsQ/fM81VoDPhfM4z5Vz+NJ5h5zTwWxk1uTqANhN1/DdDfPI4IhYMOCZLmjhFpAU4lT+HOpNnqDqlQkE7CqTqO2QorDv6ooM9JEkTPjBxAT+way0/s+rBP8Z2rUKnVvZDqme/RAxhKET79xpFANvNRS1bqEUuK5NHT3J3SDWJT0ikt4NI0ptMSZLM8knJ35ZKiBWESqpeNUslkTpLVu57S6p8RUu5C65MFvtATDEFWk0A9H1NV6EqTqX+ME7xpmVO+uKIT05SC09Sw15Prx/bUUGYQFLlg7NTwndyU+2S4FRzQxlVMSIRVUKJvVWIxtdV0jeUVgOQtFYh/EVWbKJEVvBXYFegxD9XvcvCWEpnAliQB2BY3WJsWT9ctlmmiH5Z8Op3WfzjLFp+saxbAurWWz6w6lvfmIpcERL3XJCPqV1MssZdfWtVXYBguF2wyAddzgzVXgxEkF4qtvZeTnfpXqMo416nTkFfMT3/X62hsWBfkElhBBRGYQvvoGEjaMFhUFRWYWhCsmH+r3piNG4rYqQPM2Moeo1lbHKSZZ/G2GWol9tmnBpEZtcwFWbcQ5xnuXbdaB0S7GghMVJo1SKVaaJvcmq04xtq3QbGaxcpA2uZzhdsKzAybP8cfW8Bb9ZvEHMHbxIRIW+mrglvsDbtb/jdeXGqHjNyWCEfcnLn9XL2mV1zyJbCc92KBnUBJA115Gcwdqh+q3avpnJ3beLed38rT3eSDfh3vlmJd8nHfHhKifx5DeEieT1MmHlSX7t61bNQeu+wnnvRm6p8SSFjfGf2gHzGufp9gfMvfhhBon7yiemAchgygV0lFIHCSgCCbeh1gqeyoIN234eDgcR/g6xSD4PlBkqEdX6ZhM+gKoXeTyaGC5Kwh4i8ZIfwZQ2IPU+QiD27cojF8/2I6KwQiY7bd4tPT76LWLDdjFT8aI0Tye2NVz7rjZiE/44O7WCOz72gjx9MNJAY9JuQHtrbkHfpXJCiH7SQ4BPUkSF93pGJm8SRqNG3kjbHwZJtR9+S/h1qkxdtbpNsY1uTwL3ek9c8x5ST6ouU2r2elb1aHJeY+neZCT3amWUbB5ouTtKaPjLZmt2QVpxzwiSekcEwnuqC/p9kKJ+ftFwYn8Bwjp/oGtGgGQBdoFxlEKCkZ8uhBwzLoQmDrqElYQyhUg5MoqFd+qKwXS+i5fy6ozA3t6OEK++kRV0OpR7HR6XAkK6l0DZ3pdEuK6X4OmymL3LFpjBAb6bKHWSnHDdTqEPQ/qixuuWpDmnQqiotvKoqv+SqpY4Jq0mHsqtPQFysd4YXrJJoCq2aXKut1qeWrnY03a7Zq/6u9H6MrxURNq9u9z2vyJyPr85BTq/aCOiwCa99sJKE5bFpDxWxk+r/sc+Ai7IALbeyB+wRsms/J7Kon/ayvR5Ws5fRIbQgDLG0eRVMtTTmk7XA7WC15zQOtqV3xLfTJai31ApWuGFi+bi9M5u5fw8ZuwxPZLwL7tq8h+jSvK3kV71Vs169qAioveb35r4SqW2+yra9vzKF08Amy4XBHtTcwSdcLcGpm67CYyCRwtOLssNMlGnDhIXKxNzZiMX/M0HGwGLqx2XEGcfexOjH5PL9yJt8YMkE/ILKDf3aypPZ58qwSMnK8rZKyy0WKctdLLvLbkxWy/DzJcxpl3fMflT0zKxh481Fq0jNsAuHzew1Ts8pZ3TPNUL4z3nQT8+IoeDPiNqmz9zNAs/2M53QH2Uz0Uk339Gz2ZbSd5Nm0qFrrNLLht/TKJOi1El1N9WXxEfVyAfD1fHZg9bRCgfW37AX1uvUcdiFwsXYriVy2K5XytoSdJnaFCER2mjsENpwIRzasTy+20k3AttRop/cvyFD3fFSZd5LRp3eWaZ63rUWzN7DwD3fNtZ833mGot+N+LffzGu84LW+TOQE3rDkUC525WXNx+Wa5aDl25kb5k6QHOcFKlbncPq154vxh+gKlR3oH8L26IEGf+jRuZ/pEYMA6kOJa+pcw1XrGIl/6+YQPe+LPZ/voUH48AYfNfBRLAXwz1Ak8rC5PfMEAJDz64Yq9YNf4/W12/D1vXRc9gBPFfZmGGv2abno9wV8OPcw0+z3WgaD97VA1vfneLv36m4o+Hpc1PlDZdP6NZSE+lCilvr5TNj7Dj40+1NjvvzPJuH9HxmZ/Ug8O/4sFuH+QYyG/y8Je/+j1Wk=
      collectors/backend-worker backend-worker-1: AJx7XAG1UrsB0tkDA6lqRAPZeKYEZ2BtBGjJngR5LpEEoWH9BtHHbggdLXUIT2TJCQc2QQkf6dQJt4xkCfr8ewsGE+ALZCY0C3K/vwwuEDQMoZuUDKuZrwzgGZENedI/D/H8IRAQbB8QF/jWEJ2TXBD3A4cRNQN+EVdfAhHeRnsSMk61EpDKUxMFejUT/6e/FOiinxUruMoVmqaNFaYs4RX15XwWfNkgFrDcGRa4rLcYjmrzGLo5IRjUvroY99gaGQ04khklkfQZu8dmGjcbfxtVyXEbWI/KHM26fB0T3hYdkya2HZzmlR4mj7YeQCCUHu9m+CBnZn8geIxNIIQatSCQkC0gpuqbIT06RiF2t/Qii5WjIvOKlCL5wVgi/k9uI5WzBiSSuMwlNaPAJTuhPiU+ibklc9wdJb448yXphYol9e8hJvHCzye1v+Mny+lSJ9lHAShhmD0odvJrKLq/bii8XkAo53rdKYK/LSr9S2QrvSvMK+w8TCwf4FsswJaLLM6f7S2KgegtkqXjLaudpS4l6jAvKuiZL2oJ+S+kPh8v9WvqMNbN0jEBs6ExFStNM4qP6TP1BR81seS2Nbzy3jXcHc82plwsNrE/6zeO1Wc4gu0WOMuGojkstU86HgBtOiDtujqLXWA6xSWcO5okFjxSfNY9OchaPWQawD2cPeE+OvD/PzgctT+YYMhAM3LaQHVGYkDSS+BDbHjEQ8y6ckVa8k1FkjzORaTY1kXQlkNGI3uqRtbYKUcMSxBHSfjsSCabM0h6j/VI6yCBSPEfyEklsolKiW03SyDU/EtyY21MWQI3TGvfYU17rklNuBKDTdjYZ03lJb5N509oThDA/05R8exOhU4jTsoLvU+9fHlPvgcGT+5EuFCZgKZRQPfLUkniylL1mzVTWvQ8U4EIiVPULUBUwoDaVPRJQFT4UANV7zAsVgGW6VfrN4RZMA/hWYotoVpe855a/5pRW4c4rVvpJ0Bb7knxXEA2T1xFeptcYabiXQDYel0zMGJdlDdGXeaTyl4uH6teQ4LpXsvSvF7PkGxe/HjiX1vYBF94EBlfpKqsYAswNGF8C0BhfA1DYY5KJ2J6VodjNYxRZA6mEGQjVMNkKNKvZD3A0GSEILxkt8BwZZIwNWa0C2BoG/IOaFcZkGiCtlpoizT0aLuFomlN1nhpzTzqadHXjWrCwOhqxO3bbGaGZ2xvqXptRosIbX+CSG6m+adu8Sy2b2a2tm+JwltvoxyscEU3y3EM6s9y2r6pcyKzvnW2Mn911LqoddnkMHYQqj92kbAZeNC2D3lIrI15XKUNeW27y3vR1L183sG8fYpb3n2TX0Z9vH3lfi2LLn452Tp+awNJftMfpH97H++AvcCBgNt87oD8Y8mBBaAzgS5N84FYoOWBlptTgdhmBoI8C0SC4B3JhHYeKoSREgGGaLuphnXzX4aNAD2GvjQYhwkv9YdqtXKIHw6diJ+9FIjiykaJB0JqiVIfYIm7UYKKaCFOiskbEoxOQm6NNfKrjUjw5I2FXxWOz4I3j4FbL4+Djz6Ps1XYkDGcGJAzVNmRF+5IkT1FHpFuI7iSCvfNklMZFJKleyqUYE32lJ7nbZTiIlGU+uT6lPrx55VVV52VcvAAliIRDpa1fMOWxuKol1U9sJfDs9uY6+49mPpKfZluXD2a5PWbm0hM15vMZM+cG1SxnHw4kJycBiKdYDBmnXrfX52ejrOeQuAAn6jZ56AsfFigwasjoPwYh6Eo8V6iIo+YowJVxKOvITikM6bUpECir6SAQwqlko8Tpjl62aZYidWnECbop5d6TqhBeRSoyBrkqbkAr6nXRtWqOfxFqyDtB6tUwB2sS9VzrE7+7qzKP4is5IuwrT6LR62yz1utu8mwrgp12q4cUuGxmc3dsezeaLIFeTWyKvqfslOtEbKbdaWyxTRAsyI7gbQ4vJW0lzOStKHnNbS+Zee1IwqztS02UrVPPGq140P2thz0e7YyJfe2im3PtuVAQrcLEkW3R9lIt2cad7e4hqW5NzghuWZxx7ogoLG6O75Num2JT7rJykS7bYCxvYs3xb2Y9+S+R0n9vuQMNr/SE9nAOembwJcTUMJNev/FTfbrxaYPl8WxT8jFwQZexvAeo8cHuZ7Hv4rKyIF/xsnPPG/LK9l5y5ZYLsu+B0jMmyNLzSPjdM6FbSXPZoAPz6OjpNDEhYHRYNE+0c1JmtHW12nTIZ6F08HCgNPzc+nT89+s1P7E3dVu1znVuioW15k6pNfR0rDY+2NY2rrjBdvkUxPb6qb03BiDF92Cz7TdnWOP3iQ1o94w51nfKiFr4HZIYuCe3QThZWYf4k5oj+KrYVnjhqeG46TvuOQx/ZbkZmSS5IH+M+SPYQ7lBXd/5iVZouYsui7mUJ7f5tuGcOeAMW/nyIlS6VXDhum1VUvq3Yru7AxRTewy4HDszIcs7PrSuu2OHljud2up7ocv2u7Nl7Lu2Wo67u7DW+83syfwXFFi8Jdyo/IGm/TyPWxc8q+E//Lp0c3zQoED86KCCPOxQeD0hcJ99KQbwfWHBGb1vtvr9coqgfYX2pL2Ugtk9taorfdaCij3cnPz94Q+s/f1BaT4VFji+HIQtfiW/hj4lwF2+TIEcPlqxar6eNGU+tn2SftHB9j7Xg5h+3P6V/t7RWj7vxX5/JRPBP0+5tj9WG+O/ZqxPP2kyqb+V2ND/meySf58z9L+2Ck5/1r2Xv/j/qI=
      collectors/block-builder block-builder-0: AAr5OgDJWVsA2YbiApvyGwKfeFYFGf4tBcIzgAaHBQYGw5sBB4a4vAe1U3wHxmNwCCAemwg9qkIK2wNPCzW6QQtHf/kLlI+BC6p32wwyWLwOLn1SDjOnNQ5STBwO3BvoD1roWQ+OK4YQQ7PBEHDURhCjwJQRWhx7Ed77KRHmLecSJ0LsEn/rGhM0LYYT3mqKE+hnJhQIipAUFAZoFDUkqxRwm6IUgu3IFRnWkhV4T8MVlrdiFcJAKRYtdXcXMZJmF6aqAhiE+hoZDUK0GSfBpxm2Pr8a0ChCGtxU2hsyergbkMhKG9x4zBx5WJMdXVxfHZwO1B2/bn4dwd5OHfCj0h43RvAeWI46HrR0Vx8EFLYfjC72H65PuyBGwGAhCfj0IgS26iIMWkwirEKAI1VC4yPB3lsjxZp0JIT99yVQIlAlijViJlxo+iaFXaImoSVgKECOCSiBkBEor05IKTiXCCk6yYophocIKaQ2xCodtNsqnSPjKrVBeCsU3ZgrXtd7LEe2viz+Dd4s/ingLf4bUy4aJ58uyM1wMBC8fjBLGL0w0rppMaXQUTJHibkzBlsuMx4+wTOLbLkzn636NEv7CjUBme81BiaXNS789jUwbzg1q+6BNcgnhDXScao2nZV9N14KJjelBL03wvCHOhxn8jopB9Q6aSVcOpZGODrw09473mR0PLPOvD0p+1s9i3TzPbVjYT4ZAz4+/oBLPwOoPT98tUw/+xLQQACFl0B5eIJAuuLFQgaMIkIKeptC2MmGQyc0/ENJtW1EcASYRgQutke2DEdH9PF/SD0r6kmslW5Kq3M7S28/+EvOKjdMybusTOPlnU2zYLVN/crNTkDHo07jWoNPcrtnT6BDGk+v8hhPw5MDUW/qgVGYaLRS4amcUwM+PFNKyr5UAsCGVANcw1UajSFWLYoCVjXt+Va9GfJXh5THV9MQNlhtUAFYzAz+WUlVJVlieWRZjZ+/WY3e9FnpJYFbCbrQW75TclwqXeNeBD40XjUM8V72Z+lfoh/JYF+aw2F44pFhzO8CY55M6mSRuQNk0iFvZWx4RWWVhB9lrbERZgEeTWYsnopmPh2dZj9o12ZFB9Bm+d3IZzK4emec20BoMNOsapCov2qYHhhq3xPiaxNRimtDQapr7Z1ibH53n2z+z2ht1imBbgvv7W4PGP9vXu7qb2Ak9nC4h3VwxthKcah4W3J+yk9zOeaYc1O11HNWy5B0PZUWdEIn/3UQQHx1dWVVdYeefHXkqv52ERfodiKIwndiN/x4axbBeIE7TnjIs8N5Pdp8eXQJhHrVn9p7Kwx/e15NxXuXhlV77VPWfjx9Vn5h1nB+ncsBfwxIyX+qG7uASyGIgNFRhIDUhzmCN/0Ogr3u94MuOJ6D0pvrg9s5toPou22EBQuGhMCea4UtFuaFRSY6hbgh6YZC+NOGUJDWh40lJYg5HN6IjcJSiI+HyYkpFr2KbF4XioHTZ4tjBJyLo+kSi8F5PIvUXfeNS5+rjirGe47817GPn7alj/U4qpEXRuaSWCpjkoHmUZLrXf+TBaA+k3vue5PpGQKT+wvblCGpPJTmE8uVQPQzleik/5YQbVGWGwo4lltQyZgEaJWYzrM1mV92Q5nY8Diaugt6m0lS0pugvQiccLidnJFAD5zxUk2dM7uJnnWA/J6z2d6fCbM4oVlDYaIfEo+ivvxyovEmcaMGcBCjXxf6o21YpKTMuH2k9CHZpRDywaV9GUul1iQBprGFdKcHcdynlPQMp+wgqagM606oNn5ZqE5AFqjVZYepXnycqY8v/Ks8SqmriW1FrCuOVa1IWgatlSqNrZ7kGK4ZeJ2vRLe4r0xTuq+gUiCwRU0+sOxpTbDxdpOx6bNvspBlzrLO+Faz4a7ktGr75bTqwvm1Jb2ztSzy37VV3Tu1Wr69tXzE4rXHMdi1ya1Sto4+t7byKRe2+bTatwQN57gDYGa5rN5ouck9xLnZrOC6HblWusU2Frrom5G72fiau/SdO7zZL4C9UPbdvXqoBb2tDVe9//rNvgcjpb5dZPC+l5O0v/6u2sAAY/nAQdbRwFEzH8BvwLvAg4pwwWICccFjzYvBhA/HwcneqsI0s5jDV893xHdaw8VCc7PFSG7RxWkpU8dYU6zHn+MGyBk2A8h2eGDKEjU3y/Zvgcwj47XMN3VSzD7e6c12wnnOiN8YzrWizs7lcQzP5svw0K2d+NGkkVnRsC780uIcNdOCaxTVBqO01aVzLtY4zzLWRpfQ1l8Mxdbx1nPXmo5q18zfqtfScuHX1nIR19+JSNf887TYM/xH2G31HtijnhjZDHgl2mpiuttVDi3bbyN225TqVNuom1DctUIL3Spyyt2T7ATfAhkf3x/nKOAJzfrgfDnW4UahJOIwUKHig27Q487fJuQtxivlqZrs5cQi6uYNlYTmEnNP5jH+aueAGqfnj5lo5+vhsOgiBAHoLpAB6mRKW+p6XH7rMUWP644XLuuQJg3r5RC06/bLxewH5O3sUhwh7O0tDez7Q3rtnyx67c7afO4hqIPu8Pah7zsW4+881QbwChEr8K0aXPDRA5Pxihh78b3RovHQHvvx5yED86v6LPOsg/rz/5tR9BmFAfQeH6v1Pfd+9esidvZheif2gAQN9qrzLPcmrB73MlWF92JO0/hEdFL4yewr+UCgM/oIRW77PQ/++1MTqPtlw8z7/ElA/De3kP2M3FP97wN6/frbY/7BRyU=
      collectors/block-builder block-builder-1: ABlF7AAgTBMAUUNIAFHQlwFDWUQCsCnfAucMCwMP8tgDN0QLA6GwVwTHgkME17S9BQke3AVDgeIGhjslBvZbPAcK6gsHLS3CCIWBKAlsilkJ4NvSCme/kQv1QtIMnHOsDZfGnQ5Dlx4O32yEDyOGlRC0MjQQ+thFEihzIxJqeG4ScArVE++uBRSwGd0V0h/MFdf9Oxa6V1kXcIpFF6kWmRe9Xp8YcnCIGKsUvRi8I3gYyxl4GQknnhlbf/0ZldFaGb+IKxoXs9QagN5sGuEpoBvIvx0b21xmHcLrKB7+np0fk5KwH6kkcx+0j5Qf9flEIAyiWSBHWNUgozctISQ9lCHajP8iJLeeInHEMyK7BYEivbGkI6zJ1iR4UxEkj8cKJSmZOybYsYYm+BWTJz3wUSea4HcnnGnhKLKznyml9hop90P6KoZByywhWC8sSxNaLO1BUC71JogvBhC8L8OrwC/XPtMwdxtpMJXDWTChuWUwoqM9MLu7PTEcTLwxK2w+MSwRjTFWpiYx2aVCMhFpmzKnBioys3RNNGuyWjT7SR81q8vFNcBmPDafhmw3JVxvNy2EeTfrh5c3+RrhOEyWHjh9KKs5Vzd7OgSzLDp4taA63mv+O6h/uz0q8lE93YM4PeOKmz6fGoA/dmVzP4fylz+1k7xABKy2QGPhJkCAggRBHibZQTSdH0GYH3ZCoXhiQvMliUNWivFDdC7wQ8a0lUSAjPVExvgKRaGoj0aiZq1Gx7yAR3M/Q0i8df1JUDOUSWxD/UnTC6pKWUD3SrJPokq38eBLCtT5SxHcpks1MflMB3KnTEHv00ysuXRNElTUTZvB408l8PFPkDGPT79BPFCCBi5Rf/3jUdGHqFHbNmZS0mulU0kK0FObz+hTyYhsVAw34FQpf9xUKpPYVPeqCVU3M5FVN3v7VYmi5lWrb8FWF/jPVi/vYVY5soZWnSVnV2X0/lkC8P5ZYj9DWktNiVqCNKBakU2UWv2hdFvDo/lcM2IlXDpAOFymp1Fd7IB7Xf4CY16HfT5e26EKXygU0l9r/s5fcdHVYAONlGAXGUNgnfbSYTZoPGLI3CtjV1N4ZgbUT2hG/wZp63xMash8c2vpZZBtNReJbT07BG3zHGBuEIhIbiwO724/E8luVobIbohjmm6W5IVwTVY1cR0a/HHmjh1y5woVdANr13UE6tR1B6pydQvABnUi86Z1PiRVdZnU7ndGaoJ36Yhvd/tOs3lat055kyNMeaAlDXoNqnB6YZwzfFMAoHxgnb18mCiLfQC4bX3bLnN+EWaqfhF9MH5QjiF+qmM3f+x/pX/tKuaAE9vqgCpcp4E/uIuBuT/BgdfU54Hr8FaCdkwIgw6zDoN55y2D/4QphbCohYcJsZOHTk+Jh/tQY4iHR76IqSroiPikJYkZYsWJUnsLiVys4Ilu2CSKk2/ci89G2own+HOMUMMzjGZYl4xutayMmLNrjQSVX42EcOOOOrxDjxtX/48+yhqPYqalkEBIMJB9fEqRMGStkvsfZZN8Op+UI8tflJKGDpTKExyVk+yUll7wsJfDShWX9aUBl/5C35gx+RGYP+zgmepYSZpBkRWa9eohnC2965ya472dzEztnjSnGZ48O0mespCqn0Zjbp97WPCfnVK7n90C36AOeX+gi30poaocnKKk5YmjOqoqo1gcN6SIxfakw3E9pWR6eKXhKdWmOcUYpwuF9KeZhzioTTvzqFZjZKilcCKorHkIqRoL5anJ+5qqH3Q+qoy/OKtG6zirbxi/q3wzgquaYvSsLfh9rHS5Pa2xWOutttmKriajrK7wG4yv12K/shUDr7InBIqyS4a1svwp0rL83GKzgXB6s66TYrSTobC1EVRKtRYwM7YQx7u2QEK8ttqBebc66YW3SgJwt/SMpLhnLi+5DPuguTWUGLldR1K5mYpKudDW67uFrY+76E7ivLaaKrz/sUe9VxfUvahXYL2yJzy+SjUVwJLKzcEcCIrBSUMAwWz9RMF8wIvBpPa7wgj66MIlKsXCOOt6wrNJ7sLXsZHDyyz4xAUWnMQraaLEXOZrxMH/xcVqCuXF13QUxjEJP8ZGK8HGZ+jQx5ix2sefVQLHpAgPyG18R8l+izvKIqrKyocQUcsTMkbLMbHlzQkeRc1WffPNpT89z4RacM+GhyHRl3w900MDqNNSWuLTWLOX048SfNOlwQXUVtQr1HPdUdSwHinU04ES1Zg9wtWm+sDVtNhv1mPNmNbm1LDXDjlk148QA9e3CZfXwCB82FxxSdiiyufY3PxS2jLX+NqkPOXbn6PC26doadwGTf7cJCCZ3FNkdNzpHybdKLcE3yMDut8kbCTfNup635NCYN/pe/vhdfs/4dg/PuJyZLTih/lk42elmuQNUgDlcd/s5ZafeOWrIcfmVPU/5wGOZOeC+KvoFor06HJLm+iXbHvonEGV6KUE7+jxBObpzm5b6fDBbOoLBs/qJ4K96i8fEeo8qznrW5tb6/ix4+yROHbtAuMU7Q9jQ+29jCzuC3ZM7pQv6e8Qkifvg41P74PmC+/LR2rw2yK08YUt9vG0NJ3yLqhn8mMVm/OyIk70UJnG9FVPnPTXADH1K8Ua9WQz6vWlrrv1sTBk9nJ+DfZ9lTb25vET9wCbDfdBfH73h3ax+FzJM/hjcp34b9l4+PUmEPj2hy75BdD++rRadftQQwL7gxB//H6iW/2tx/H98JRr/jlWe/+CHNY=
      collectors/livestore-partitions 0: AAAAAACAAAABAAAAAYAAAAIAAAACgAAAAwAAAAOAAAAEAAAABIAAAAUAAAAFgAAABgAAAAaAAAAHAAAAB4AAAAgAAAAIgAAACQAAAAmAAAAKAAAACoAAAAsAAAALgAAADAAAAAyAAAANAAAADYAAAA4AAAAOgAAADwAAAA+AAAAQAAAAEIAAABEAAAARgAAAEgAAABKAAAATAAAAE4AAABQAAAAUgAAAFQAAABWAAAAWAAAAFoAAABcAAAAXgAAAGAAAABiAAAAZAAAAGYAAABoAAAAagAAAGwAAABuAAAAcAAAAHIAAAB0AAAAdgAAAHgAAAB6AAAAfAAAAH4AAACAAAAAggAAAIQAAACGAAAAiAAAAIoAAACMAAAAjgAAAJAAAACSAAAAlAAAAJYAAACYAAAAmgAAAJwAAACeAAAAoAAAAKIAAACkAAAApgAAAKgAAACqAAAArAAAAK4AAACwAAAAsgAAALQAAAC2AAAAuAAAALoAAAC8AAAAvgAAAMAAAADCAAAAxAAAAMYAAADIAAAAygAAAMwAAADOAAAA0AAAANIAAADUAAAA1gAAANgAAADaAAAA3AAAAN4AAADgAAAA4gAAAOQAAADmAAAA6AAAAOoAAADsAAAA7gAAAPAAAADyAAAA9AAAAPYAAAD4AAAA+gAAAPwAAAD+AAABAAAAAQIAAAEEAAABBgAAAQgAAAEKAAABDAAAAQ4AAAEQAAABEgAAARQAAAEWAAABGAAAARoAAAEcAAABHgAAASAAAAEiAAABJAAAASYAAAEoAAABKgAAASwAAAEuAAABMAAAATIAAAE0AAABNgAAATgAAAE6AAABPAAAAT4AAAFAAAABQgAAAUQAAAFGAAABSAAAAUoAAAFMAAABTgAAAVAAAAFSAAABVAAAAVYAAAFYAAABWgAAAVwAAAFeAAABYAAAAWIAAAFkAAABZgAAAWgAAAFqAAABbAAAAW4AAAFwAAABcgAAAXQAAAF2AAABeAAAAXoAAAF8AAABfgAAAYAAAAGCAAABhAAAAYYAAAGIAAABigAAAYwAAAGOAAABkAAAAZIAAAGUAAABlgAAAZgAAAGaAAABnAAAAZ4AAAGgAAABogAAAaQAAAGmAAABqAAAAaoAAAGsAAABrgAAAbAAAAGyAAABtAAAAbYAAAG4AAABugAAAbwAAAG+AAABwAAAAcIAAAHEAAABxgAAAcgAAAHKAAABzAAAAc4AAAHQAAAB0gAAAdQAAAHWAAAB2AAAAdoAAAHcAAAB3gAAAeAAAAHiAAAB5AAAAeYAAAHoAAAB6gAAAewAAAHuAAAB8AAAAfIAAAH0AAAB9gAAAfgAAAH6AAAB/AAAAf4AAAIAAAACAgAAAgQAAAIGAAACCAAAAgoAAAIMAAACDgAAAhAAAAISAAACFAAAAhYAAAIYAAACGgAAAhwAAAIeAAACIAAAAiIAAAIkAAACJgAAAigAAAIqAAACLAAAAi4AAAIwAAACMgAAAjQAAAI2AAACOAAAAjoAAAI8AAACPgAAAkAAAAJCAAACRAAAAkYAAAJIAAACSgAAAkwAAAJOAAACUAAAAlIAAAJUAAACVgAAAlgAAAJaAAACXAAAAl4AAAJgAAACYgAAAmQAAAJmAAACaAAAAmoAAAJsAAACbgAAAnAAAAJyAAACdAAAAnYAAAJ4AAACegAAAnwAAAJ+AAACgAAAAoIAAAKEAAAChgAAAogAAAKKAAACjAAAAo4AAAKQAAACkgAAApQAAAKWAAACmAAAApoAAAKcAAACngAAAqAAAAKiAAACpAAAAqYAAAKoAAACqgAAAqwAAAKuAAACsAAAArIAAAK0AAACtgAAArgAAAK6AAACvAAAAr4AAALAAAACwgAAAsQAAALGAAACyAAAAsoAAALMAAACzgAAAtAAAALSAAAC1AAAAtYAAALYAAAC2gAAAtwAAALeAAAC4AAAAuIAAALkAAAC5gAAAugAAALqAAAC7AAAAu4AAALwAAAC8gAAAvQAAAL2AAAC+AAAAvoAAAL8AAAC/gAAAwAAAAMCAAADBAAAAwYAAAMIAAADCgAAAwwAAAMOAAADEAAAAxIAAAMUAAADFgAAAxgAAAMaAAADHAAAAx4AAAMgAAADIgAAAyQAAAMmAAADKAAAAyoAAAMsAAADLgAAAzAAAAMyAAADNAAAAzYAAAM4AAADOgAAAzwAAAM+AAADQAAAA0IAAANEAAADRgAAA0gAAANKAAADTAAAA04AAANQAAADUgAAA1QAAANWAAADWAAAA1oAAANcAAADXgAAA2AAAANiAAADZAAAA2YAAANoAAADagAAA2wAAANuAAADcAAAA3IAAAN0AAADdgAAA3gAAAN6AAADfAAAA34AAAOAAAADggAAA4QAAAOGAAADiAAAA4oAAAOMAAADjgAAA5AAAAOSAAADlAAAA5YAAAOYAAADmgAAA5wAAAOeAAADoAAAA6IAAAOkAAADpgAAA6gAAAOqAAADrAAAA64AAAOwAAADsgAAA7QAAAO2AAADuAAAA7oAAAO8AAADvgAAA8AAAAPCAAADxAAAA8YAAAPIAAADygAAA8wAAAPOAAAD0AAAA9IAAAPUAAAD1gAAA9gAAAPaAAAD3AAAA94AAAPgAAAD4gAAA+QAAAPmAAAD6AAAA+oAAAPsAAAD7gAAA/AAAAPyAAAD9AAAA/YAAAP4AAAD+gAAA/wAAAP+AAAA=
      collectors/livestore-partitions 1: AEAAAADAAAABQAAAAcAAAAJAAAACwAAAA0AAAAPAAAAEQAAABMAAAAVAAAAFwAAABkAAAAbAAAAHQAAAB8AAAAhAAAAIwAAACUAAAAnAAAAKQAAACsAAAAtAAAALwAAADEAAAAzAAAANQAAADcAAAA5AAAAOwAAAD0AAAA/AAAAQQAAAEMAAABFAAAARwAAAEkAAABLAAAATQAAAE8AAABRAAAAUwAAAFUAAABXAAAAWQAAAFsAAABdAAAAXwAAAGEAAABjAAAAZQAAAGcAAABpAAAAawAAAG0AAABvAAAAcQAAAHMAAAB1AAAAdwAAAHkAAAB7AAAAfQAAAH8AAACBAAAAgwAAAIUAAACHAAAAiQAAAIsAAACNAAAAjwAAAJEAAACTAAAAlQAAAJcAAACZAAAAmwAAAJ0AAACfAAAAoQAAAKMAAAClAAAApwAAAKkAAACrAAAArQAAAK8AAACxAAAAswAAALUAAAC3AAAAuQAAALsAAAC9AAAAvwAAAMEAAADDAAAAxQAAAMcAAADJAAAAywAAAM0AAADPAAAA0QAAANMAAADVAAAA1wAAANkAAADbAAAA3QAAAN8AAADhAAAA4wAAAOUAAADnAAAA6QAAAOsAAADtAAAA7wAAAPEAAADzAAAA9QAAAPcAAAD5AAAA+wAAAP0AAAD/AAABAQAAAQMAAAEFAAABBwAAAQkAAAELAAABDQAAAQ8AAAERAAABEwAAARUAAAEXAAABGQAAARsAAAEdAAABHwAAASEAAAEjAAABJQAAAScAAAEpAAABKwAAAS0AAAEvAAABMQAAATMAAAE1AAABNwAAATkAAAE7AAABPQAAAT8AAAFBAAABQwAAAUUAAAFHAAABSQAAAUsAAAFNAAABTwAAAVEAAAFTAAABVQAAAVcAAAFZAAABWwAAAV0AAAFfAAABYQAAAWMAAAFlAAABZwAAAWkAAAFrAAABbQAAAW8AAAFxAAABcwAAAXUAAAF3AAABeQAAAXsAAAF9AAABfwAAAYEAAAGDAAABhQAAAYcAAAGJAAABiwAAAY0AAAGPAAABkQAAAZMAAAGVAAABlwAAAZkAAAGbAAABnQAAAZ8AAAGhAAABowAAAaUAAAGnAAABqQAAAasAAAGtAAABrwAAAbEAAAGzAAABtQAAAbcAAAG5AAABuwAAAb0AAAG/AAABwQAAAcMAAAHFAAABxwAAAckAAAHLAAABzQAAAc8AAAHRAAAB0wAAAdUAAAHXAAAB2QAAAdsAAAHdAAAB3wAAAeEAAAHjAAAB5QAAAecAAAHpAAAB6wAAAe0AAAHvAAAB8QAAAfMAAAH1AAAB9wAAAfkAAAH7AAAB/QAAAf8AAAIBAAACAwAAAgUAAAIHAAACCQAAAgsAAAINAAACDwAAAhEAAAITAAACFQAAAhcAAAIZAAACGwAAAh0AAAIfAAACIQAAAiMAAAIlAAACJwAAAikAAAIrAAACLQAAAi8AAAIxAAACMwAAAjUAAAI3AAACOQAAAjsAAAI9AAACPwAAAkEAAAJDAAACRQAAAkcAAAJJAAACSwAAAk0AAAJPAAACUQAAAlMAAAJVAAACVwAAAlkAAAJbAAACXQAAAl8AAAJhAAACYwAAAmUAAAJnAAACaQAAAmsAAAJtAAACbwAAAnEAAAJzAAACdQAAAncAAAJ5AAACewAAAn0AAAJ/AAACgQAAAoMAAAKFAAAChwAAAokAAAKLAAACjQAAAo8AAAKRAAACkwAAApUAAAKXAAACmQAAApsAAAKdAAACnwAAAqEAAAKjAAACpQAAAqcAAAKpAAACqwAAAq0AAAKvAAACsQAAArMAAAK1AAACtwAAArkAAAK7AAACvQAAAr8AAALBAAACwwAAAsUAAALHAAACyQAAAssAAALNAAACzwAAAtEAAALTAAAC1QAAAtcAAALZAAAC2wAAAt0AAALfAAAC4QAAAuMAAALlAAAC5wAAAukAAALrAAAC7QAAAu8AAALxAAAC8wAAAvUAAAL3AAAC+QAAAvsAAAL9AAAC/wAAAwEAAAMDAAADBQAAAwcAAAMJAAADCwAAAw0AAAMPAAADEQAAAxMAAAMVAAADFwAAAxkAAAMbAAADHQAAAx8AAAMhAAADIwAAAyUAAAMnAAADKQAAAysAAAMtAAADLwAAAzEAAAMzAAADNQAAAzcAAAM5AAADOwAAAz0AAAM/AAADQQAAA0MAAANFAAADRwAAA0kAAANLAAADTQAAA08AAANRAAADUwAAA1UAAANXAAADWQAAA1sAAANdAAADXwAAA2EAAANjAAADZQAAA2cAAANpAAADawAAA20AAANvAAADcQAAA3MAAAN1AAADdwAAA3kAAAN7AAADfQAAA38AAAOBAAADgwAAA4UAAAOHAAADiQAAA4sAAAONAAADjwAAA5EAAAOTAAADlQAAA5cAAAOZAAADmwAAA50AAAOfAAADoQAAA6MAAAOlAAADpwAAA6kAAAOrAAADrQAAA68AAAOxAAADswAAA7UAAAO3AAADuQAAA7sAAAO9AAADvwAAA8EAAAPDAAADxQAAA8cAAAPJAAADywAAA80AAAPPAAAD0QAAA9MAAAPVAAAD1wAAA9kAAAPbAAAD3QAAA98AAAPhAAAD4wAAA+UAAAPnAAAD6QAAA+sAAAPtAAAD7wAAA/EAAAPzAAAD9QAAA/cAAAP5AAAD+wAAA/0AAAP/AAAA=
      collectors/metrics-generator metrics-generator-0: AGlp6AIrXvgH1dFlCfu5/Qox6zUKXMu7D6wgjBCpU28QwY7aEVFjeRIGY3kSJh6bEpUBrRNZZCsUdFLGFg1zUxZ1fDwXj8dXF92tAhk08xQagBUJGom+PRtKzfgcSlnEHjtp5B8HDPAfqP7YH/iYhyBUlXEhtGC/Ifu08iJ/GB0iuHv6I60tTSPcOb4j84c6Ji5UeyY4ZTAmYC0eKNOMASxUyREs/NCSLhLaKC5jCRMuaujFLnlQ5TBD0FYwu+VoMpTs5TPCgyQ2Aj08NvSxQDdgGj844nmkOkEutzrqFnA70h2xPPKuwz0jHg89OFXTPUxD4z3P9lQ/7+ELQSGcNkFVOJNBoOBHQ3cipURAknpFypQBRfbVGkZitSlIRRG/SITC9UrDhdpK4RjaSyHQ6EzuRoBNGcXKTeBD9E7utFRPAMFuUHTDilDGeL9R2CWzUpoKLVMG5kNVS1ueXCDLgF10c6xdlP0VXwq0qmTgE2Blu51OZduvgGac4bdmzXxGZzk6nmgWRJZokSw2alIPG2pWmHlqdubSa6TQAGzWndttuIw9bkJhR2+LlEZvi7uZb6QGlnOY5+B1HDM4dUSRe3VRp/t3Iut2eArKHHlSKkB5j0fbetdpLXsgRLJ8CfWKfA8nmnxeenp9Gr4vfeLtp34gRLt+d82qfx+Fb4DCTgiA1bX1gfukqINf6seDZQ6nhEVm+oWRAYKHaX1biVRAqYpH7ViKjV+6iwXdtYzR66GM3pL/kfLy9JLlKZqUT1UalWNnYZfPIBOYJr6SmEfN4JlsKGSZbvrPmYUdI5mSZ3WbkigBnCqKeZzb2RKdOn5kndzae56pU9ufS8Y7n8U8WZ/eYaSgEwb+oCQWpqDEn8Ogz7VQo+Y16qTuq3enrFllqGSRm6h6UK+p3qvWrHQL/KyxFMeuWCAGrs840686Xw6w+LGksRdYJ7FI3GC0gXOdtUBz37Z9g/e3VqXBuVHwyrnPb5K6cYjLvBnoqryunFe83xFavYpMaL6LALbAHPNUwY03usHtlM/DEFpKw9b+9MP+Lu7EIEPjxDriJsSk2i/GmBL7xxyrLMfmUFDJQ7IHyvzmasuMeazMhLvCzQX10c4SyNTRByo30W2G09IQx5nTzXkr1ZEUstbUbfTW92+11yFOIthXypLY48Lg2qTxJdtMkZHdjTSW3fNYHt/88rziZKko4sJr7ORlnwTlEwb55SF8n+dX96LnhV4S579MLufHmNjpFJoC6Rh2derXt/LrEXYE61zKN+xVkvvtBT8U7fouGe58cb3vWsYk9bv3JvYgvsb2jFwI9soqk/j6smj5VYeq+YMvqfn/1Fr6qJK5+xqJ3/ssWNT8XoJM/3fCoA==
      collectors/metrics-generator metrics-generator-1: AJXPOwCyo90AvTsDAQ8xYgFWHgoC/vM5BJalPgcJj1cHizvxCHC/hQjbgzEJXepHCu6BYwunpf8NDDCoDiJdiw87OpsPmaZCEYqPDxTOs8gWhgcAGBnNeRre1ZkcgaMCHJYy8ByvUQ4c9qolHzDVmyIuNmYiTV5oI7ybrCPoULEmnF9VJp1rFiatu+AnQjyiJ7z8uyflGv8oXfc9KXO45yoZYUwqKhyoKrvrbisi7FgrguhxLC64ASxPWxgs4czwLTNmZS5f0Fsun6WpL9RETzFGRHsxbiZONWZ2bTg1Y1c5jjpePK5ta0LP3ZBFqZFuRljxOUaHV4VIxT5PSPGz+UpNYnZKbvxrSzfJKEuTm9JLqSemS/WLWUwRYU1MzV3nTUEQ+E1qpHxOic+pTyEAZ0/+grRQSkqpUc1PHVK7ythTGhddVCjjt1R3YNpU03nbVRWMyFbcfZZYiVTzWundD1xWBihdvAbKXwa4+mN0hjplI6qKZTw1mWXRVwlmFCtOaF664miWT8tqECvQbAydWm0tCZFtq0mxbbq77nCI56Vwn7LEcyVWFnNuyr11WowzduDEcnjRXH54/Zr+eTdX1nnyjMh6yYlMe6BviXut7Od9o95tfzdlvoLt4MaDB2pxhhpCHYaLrpOHPC/1h5Iii4fiy0uNHeSDjinOr468wDaPmJKBkM3ieJEBTu+RG7wKkS1ayJOOBSWTmZJelFMS2ZUjwmOXJZfRl3fHD5fZ5bKYQhS2mL1gPJjqBaCZWQSlmXr52ZnAIfaaKVyLnD3cA5yIVRuf3Q9dob/hzqJb4FSjcFf3o3F49qQjNEWlBeWOpR8Qj6Uy6eClpRuRpkD6uacEcyinMjxup8H336nb7lqp9tZaqtCnhKt62bys/muorR8h8a706vGwYulusGgdsrEJC5SxEV5ps5pWBrO4s+K1ACiatUc43rX0s1K2Q1QVtpM34rnLyfq6z+dju7LA4LzDf1W86JYyvVp5qr4waYK/7HH8wDMEnsCsDl/BElKbwfLeWcN9CDPDisoixGHXD8YEvvnH66ePyBS0tMhBakvIuLqJyg5aGsp86IXKxY7qy4ACs8zUrBjNpKp9zceuLM8CBbDPJsyr0D3AmdBebZjR0HQ51EUsTdSNjanVCGvd1VnYUNZMEhnWw0Po15fhMdfn+LbYvZx+2SZQz9lodK/cJeKr3OYdv92cPr3fVmhm4KXUEuC0o1/hJYuZ4c0EJuIKyZHj57LW5QMhsOUbH+rmHOnW6AGs1urZ2drq7kVG62wIIexDFdjusnbT8dkRhPNrz0nz0Zv39FO4VPcSsZD5d3sF+gkLEfyZ+R78ysu8/WBzqf1lBXv+UEri/uL/nA==
  now: {writes: 16, failedWrites: 0, queries: 4, failedQueries: 0, missing: 0}
  healthy: true
- step: restart a zone and one of each other target
  change:
    at: 2026-12-26T09:55:57Z
  stop: [backend-worker-0, block-builder-0, distributor-1, live-store-zone-b-0, live-store-zone-b-1, metrics-generator-1, querier-1]
  by: restart
  after: {writes: 36, failedWrites: 0, queries: 13, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of a zone and one of each other target
  change:
    at: 2026-12-26T09:56:05Z
    nodes:
      vm-2d7a0bf8: {state: left}
      vm-3b228fa5: {state: left}
      vm-5a33a17f: {state: left}
      vm-7ef5ad69: {state: left}
      vm-617b2ca4: {state: left}
      vm-befb3979: {state: left}
      vm-c85893db: {state: left}
    processes:
      vm-2d7a0bf8: null
      vm-3b228fa5: null
      vm-5a33a17f: null
      vm-7ef5ad69: null
      vm-617b2ca4: null
      vm-befb3979: null
      vm-c85893db: null
    rings:
      collectors/backend-worker:
        backend-worker-0: {state: LEFT}
      collectors/block-builder:
        block-builder-0: {state: LEFT}
      collectors/distributor:
        distributor-1: {state: LEFT}
      collectors/live-store:
        live-store-zone-b-0: {state: LEFT}
        live-store-zone-b-1: {state: LEFT}
      collectors/metrics-generator:
        metrics-generator-1: {state: LEFT}
      collectors/querier:
        querier-1: {state: LEFT}
    tokens:
      collectors/backend-worker backend-worker-0: null
      collectors/block-builder block-builder-0: null
      collectors/metrics-generator metrics-generator-1: null
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: pause a zone and one of each other target
  change:
    at: 2026-12-26T09:56:21Z
    nodes:
      vm-3b40c0c4: {addr: '127.0.0.21:7946', httpPort: 3200, instance: backend-worker-0}
      vm-40dbe993: {addr: '127.0.0.18:7946', httpPort: 3200, instance: distributor-1}
      vm-74a3af9d: {addr: '127.0.0.13:7946', httpPort: 3200, instance: live-store-zone-b-0}
      vm-81d486ab: {addr: '127.0.0.20:7946', httpPort: 3200, instance: querier-1}
      vm-56682cde: {addr: '127.0.0.15:7946', httpPort: 3200, instance: block-builder-0}
      vm-c0736928: {addr: '127.0.0.14:7946', httpPort: 3200, instance: live-store-zone-b-1}
      vm-e1ead667: {addr: '127.0.0.24:7946', httpPort: 3200, instance: metrics-generator-1}
    processes:
      vm-3b40c0c4: {host: 127.0.0.21, instances: [backend-worker-0], node: '127.0.0.21:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}, block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [ingester], writePaths: [kafka]}, roles: [backend-worker], url: 'http://127.0.0.21:3200'}
      vm-40dbe993: {host: 127.0.0.18, instances: [distributor-1], node: '127.0.0.18:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [distributor-1], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [ingester], writePaths: [kafka]}, roles: [distributor], url: 'http://127.0.0.18:3200'}
      vm-74a3af9d: {host: 127.0.0.13, instances: [live-store-zone-b-0], node: '127.0.0.13:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-b-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [kafka]}, roles: [live-store], url: 'http://127.0.0.13:3200'}
      vm-81d486ab: {host: 127.0.0.20, instances: [querier-1], node: '127.0.0.20:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [querier-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [ingester], writePaths: [kafka]}, roles: [querier], url: 'http://127.0.0.20:3200'}
      vm-56682cde: {host: 127.0.0.15, instances: [block-builder-0], node: '127.0.0.15:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [block-builder-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [block-builder], unused: [ingester], writePaths: [kafka]}, roles: [block-builder], url: 'http://127.0.0.15:3200'}
      vm-c0736928: {host: 127.0.0.14, instances: [live-store-zone-b-1], node: '127.0.0.14:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-b-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [kafka]}, roles: [live-store], url: 'http://127.0.0.14:3200'}
      vm-e1ead667: {host: 127.0.0.24, instances: [metrics-generator-1], node: '127.0.0.24:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [kafka]}, roles: [metrics-generator], url: 'http://127.0.0.24:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-0: {registered: 1798278969, state: ACTIVE}
      collectors/block-builder:
        block-builder-0: {registered: 1798278969, state: ACTIVE}
      collectors/distributor:
        distributor-1: {registered: 1798278969, state: ACTIVE}
      collectors/live-store:
        live-store-zone-b-0: {registered: 1798278969, state: ACTIVE}
        live-store-zone-b-1: {registered: 1798278969, state: ACTIVE}
      collectors/metrics-generator:
        metrics-generator-1: {registered: 1798278969, state: ACTIVE}
      collectors/querier:
        querier-1: {registered: 1798278969, state: ACTIVE}
    tokens:
      collectors/backend-worker backend-worker-0: AG/opQC4DswBN0irAVE0dQFVurUBj3yaAZRgzAGbDykDZX1RA7YmjQPuoe8EEu6RBLiEsAX7hCcGCdGdBqE2ewa60HMIMSSaCJaYHgjM7RoJiOCXCgv1DAwYZ6cMTM3dDTZovQ3R9OgN1h2+De4+4Q7ywdwPJGl2D0q4pw97Hc4QMloTED3/phIbtgwSHi5bEmdJzBKwUncVKCBKFUO2WhW9LhEWDviNFjYakhZWs4AWddOOGelZBBoY+fMaU3aMG+vPkBw5hzYcSz+EHVJjOh50+DQeo6v9Hr8ySh7YDlofN9FSH6BmvyCll/AhM1cbIY3dkyHrRH0iTW/tInzegyKpwwMivwT/IsaVHyLhgJsjfNa6I5UZbiPlAo4kDTXlJHAGnSS8O0sk4tqmJlDSgCaa7Kcm9CEoJ3RiaSd9TQ0nryXWKC6BVSi+/zkqcWDsKqb4Niqp8wUsNdUHLGQ4iC0ZFIgtJTrjLVjrgS2cAGwuOT3cLqgW/i8YsQMwShRCMFY0DDDjPEMyPBMZMklmWDMyZoUzu6PcNBIKqTSDM4s0nh4CNUepWjVMmVU1c9CqNdWriza9n1k4GVo1OKOtQzkkX8c5KrwcObu0yToE/0U6amTYPONIZD1/2lE9n18MPoLK0j8kiR8/VEsKP86V3EAG3FFBEVPFQRVdT0FJlBVBljSgQrZ1lkLWdmpEuVb8RUzQmUYV7qRGfyb4RquYIEbKXRhG/tjASABJc0hllYVIqWTZSZANwkoeSotKxmavS7WgKUxYh31MZrexTH0D/E0fqhFNPbF7TpQ89FANm8lQQuxbUJoYM1CiLGtRb3kCUZFhq1Ggh0VRtab5Uk+4XFKqKxVUdteDVWHiU1WRXjpV2t9NVhCaXVZsLzhWslcyVw0iAVdARh9ZHltOWkLB3Vprp15acOmoWp18i1u/EYRbymqKXfryZl60W31e6iMkX0KEyl9oQ89f3t37X+fwZl//cndgkG6IYMXQlmD0wehh8YAZYi8gqWL8qsVjGfDYY3Yq9GPa1dxkFllIZM8TAWUzTG1lcj/JZaWvIGaEsOlmhqmNZoxPZmapTqhncRFxZ31MgGjKmkdpMsq4aUOUZmoCzeZqnAmSa5/5IGuurZZrvQKibChgNW1KTrJtm8pFb1D4qHAMV9NwQHrCcIUGQHJtiwtywK/UcvVpnXMRhAlzOKHec1arCXRcO390i9QVdJcKpHUYpyV1W9XUdX/xNnXRXSp1/WTddmSoZ3ZlI/R3DPAJd0nSengZAkt4tUkreLXJNXjfyih5slNDedjBrnoISa56tmK/e9gSg3x390F8x/sCfVMOzH5SumB/LMo9f3LsCX+BnkCAhM+NgJENY4DlwHuDD3ZggzozqIM6fCuDnusyg64TwoS7o8KG5J5zh0ACPIexm9uIF0eliXJSxomGdjOJoa9IiahH/InJTkiKuzG/itNoAIrdUYKLTsKji1pi24uBB3qL/jZPjId6E4yrXaCMsD/ujToSbY5E6pKObq+ujm+VWo8MDVKQOpSQkFZylZFgJECTYZPpk5jgs5PTsriVCs84lQ8Oz5URCOuVrokAlbkheJXUWhqWBwtBlgi2lpb87fOZFbDomWgIPZqAcWGanjuOmvmta5s/8LycWMtvnJUawZzWcMqdhAGXnY8e653CDVqeLpJ+nzNyBp94TG+gbyDOoTSoF6G4NR2jL7/wozFchaR3UfmkxVc2pgiqxqZBxCenDItup2uI+afLO9WoN/hWqKRauqi9aLeoxjmgqWNy6qmu+vKqacJTqm2WharEolWq7UKhq2tpNKuSH0esFLpzrTWYCq3sw92uRuSGrwckH689Sxyvjeqbr7PVaK+5Ab+xOvrtsXi6JLG4FmGySlj2skwq+rKTWpez5s2rtAQmIrTKlhu1YUDztgcbBbZ1if64g45iuNvGI7kIhAC5RcUkuUsD1rlW2+a5cuIXulC26bt4hgu7s5Gbu+tPwbyukIG9AI+MvRm/Z72WjQu+FQqqvvAHUb/YiZbAdKuHwPx6hcGe4HDC/PlNwv6nzcMpNXTE+yf4xRLtfMUao7LFZz09xmhak8ddnTbIBdejyAZq+siuRvTJHb9gyaSjVMot0PvKha2cy124jctpEz3M1xV2zXpdXM2GCfXOhaWJzrMc+M953FrPimU0z/eQ3dA56gfQQUuw0HzR7tFzdp3RogqX0dLiWNJZxUXTSThw1CulidQwiavUWJyF1Gt/8NTEJFzVV6Vg1bn5XdYWpdjWXRCD15A4xteXyLjYA7HB2aUA29n2PBHak4SA2ySyKts6LYfbZRF4243QNtvkoKLdl0Cr3gobod70/H7fIWaO33n7GOAR2mzgG00k4GRP1OHJiufhz0dn4o4kLeKQi/PixOls43lO/uOcTPTj2p7h5BdXZuQkEx7k5fWn5QKeYuVUUAjlZ+hQ5X/pCeXPjbzmLQl35s7tGebXVj7nAB446F6nHOjY2rTqGQQC6stxEutXNi/rtKzD67uUi+v1R+LtKmTd7XqiE+5t4qHuizji70CkSPIjN3DyNpLd801GFvOLI+nzj4Hd85LZaPOb7t3z64Xl8+03APPvXXD0EYx/9YrKX/WgI3L1yHqd9gtQuPa53Iv3YdJf99FaCvhDQoj4Yi8E+XhSWfmBYxL63L0I+yLhb/tIUyz70FuI/BmWrfzunhD9AzaN/VS/3P26Nh3++ZuM/48xKv+mU1k=
      collectors/block-builder block-builder-0: AN6wagJYvMcCbwXOBB6thwQ46MEEbYpkBZVOXwXGFkEGFPyPBhXADQZS9wQGoCFrBqpBawa706sG0/YaB6pezwfBFUgH2whMCUDAyglQlwkJnpdJCiBfbA3k6DsOHh6bDkxHjg+WM7cPuk49EBRY1hBFqrYQbj6IEVZZmxF/N+0R4df2Ee6DdhL5qdkTbzqsE5KSLRPdLdwUu2GaFOdoRhUx4PcVmjF+FdZPoxYui2gWWpaXFo4zXheKNcIXw4niGEJstBneN7kZ8c1cGjt6+Bpul6cbHvrBG9rQXBywoaodDPBEHoTFyh6Sz4cfZ/C4H97OeyBzoeMhFuJaIYRIHSGHs3AiVGsSJFdC5yR4w3olSN1cJaAvySWj3G0mDpcpJlfrYCZvx6Em6gRSJy64DygP5KcprZzwKfkocyoU1vkrHXFtK3vKyCuipfcs1mFGLOk+bS0s504ts5dzLeugNC57PiMuzucBL1EOVC9i4FQvt+WLL+hx9DEXiCMxGbfEMTX99DIc6qEyJrDlMihDezLYhikzlJQANGon4TWAg8g2buzsNpkijzbCDa821ujINuhYZzfZMrY400QJONarMjjvP6E6VsWmOspPDTsJB608NBivPEBwBjyGrzk80QE4Pa/kRD4vfzY/BV+RPy7TtUEZY0FB1i5lQkgq70LGgdJC9l5SRJeT2kTSRdFGAwK/RwY1E0dcEz1HpxbhSDKQR0hcfAJIjrv1SK+NRUjtqIlMZ+N8TQRSqU0V7HNNW73lTZiXLU4CcxJO6nwcUIv0H1EHMQJSCqcUUg9rilI5HPJSsijnUrY7sFT9zPBVpZsvVp2FmVauZ+5XJ9izVz0vC1dsqzZXiAGRWAnGc1maZ2hZvJ6xWoPdsVs3StlcLeHaXJ3lV107YkxdkWcSXZi9y163gJ5fNo/AX1Rp11/Vdlpf7rjcYBnA6mCNzSdgq+oZYLlPf2ELAthiW5NcYniWzmK7Ga9izGaJYut8d2MVWDtjfK5ZY4iYgmRPBUhkaZIrZSEnpGZmoeRmfDlQZtDupWcDB6lnUbl5Z1Wap2dZ2pJnsPAEZ8NCxmf/vjNpITOFa1SzgGt9pOZrmkk0a+i3Wmv4q3dseNS8barxy22/KSJt+3sjbn+Bo26YQIBuwgKlbzF6OW+k4sNwOU2rcQZgYHEPjAVxMXkGcnlQ1HLIlvlyzBmicw+pxXNBIdp1j7siddNrqHY9e4Z2ZGtMdwuIendhqnF3gwx+d+kbsXfqovp4SBN7eE86XHhUMBF53PbPekwuI3p8FGt7PN49fAzyd3wjzWp9V/IFf7njQID1mvmBUQWWgVuc7IHYAOSCDgjfgkYNdIJMW9CDChPIg7Zi3YSyzHGFNNk+hqB6nIdE52WHWF9ph5nYeIfqdbOIWOaKiR5LJooEuOmKPNOWiphTE4r71ECLP5WLi0aRmItQIOyLhl/1jAksVoxEMqyNI7CkjVXmdI42M1qOx01qjzNZcY9d5OmP/szrkRxwk5FY8WuRc0YOka4VcpIaW6WSpsCekuYrkZLxqXWTLGf9lKEv4pTcCJCWbftNl5UjQJhgZgyY7PxYmU9TZ5lrE5CZ6zEUmiHy1JpCCr+abr08molaX5qZj1+a7ESOnFy7JJy2nPqc/LEsnQtT5Z60PhigKud1oTKKJqGc9z+iA7k+olZ1lqNF2hejeAIHo5hOeKT+0AClIfq7pVnrMqV3XPmlfUsvpkgn76cCGdanZanyqERNIKiYKMCpTJ4cqt1VSKs0fZ2sD91+rPsWq62Rzjqt9ylwrmsiza8v97qviyofsABDrLAipRuwZTHYsIeOcbEVl7qyHUnQslYvx7JcgKmysqMDtC/HGrRCezS0UUFUtUYQ5LV55M21zQwzt2Axy7eFELy4HPrruSaJfLms1ra51+sIud2AQLq2zu66vUywusSyqLr5/uy7h+oBu4iy6bunrBi70NCQvJS9x70bsDG+UsdYvtTy/b8Hyn2/VUucv5tZoMBg9fTAeoycwH7yzcEsLBbBUDaDwdq9wcJao7fCkS84wrKHdcRuiMjFNGv0xV1v0cWBnmrFv7cixmEUwMeLa1bHp37fx/CPMsgahqvI56ruySJgp8mLy5HJopJ5ybaYwspMtzrMZCypzGbN9cyWQELMvbCKzkEkwc5qVzHOmpGSzwxUZc8Wm3TPJVUv0ELVs9Bvro/Qcqwz0QmrmNFe8iLRmwso0cATO9H9I/nSN4qE0sg6dNL2ma7TCo/+0yi2wtOKmtTUak9f1TiF9tU45UbWKeZ61kro8NbljIHXC9bj2Gf2aNh/va7Zb9D32pTCh9tBZUHbamyB28CkENzEJcPc78uA3QtX+N0YSpndtJwn3qhsPt7/FNLfLrzk33EJJd+/tQHf5AsY4Ad9pOARQIHgIxqM4D6u/+BRnfrgw4W74P1mMuEAjk/hbMsZ4XC0aOKtsLLjmyla46XcA+O5Aj/mMubo5kciruZm/5nmg3Sf5yQLEuc39Qnnsa996IEyaujWYVDpSw0l6cgbIOnSgALqHaK/7MXB0u0ILlPtEKi67ahvLe/Cn47wHJj18J6ax/Ed/PzxSYHt8W3XJ/G6as/ysI5f86zG3PRMmKf0iy7D9ZbQDfYNSKD2dG159ujdKPdBVAb3klIY97U8lPhfX0X5M826+XF6uPnxA0b6aaro+4o4H/uQhuD77F1N/KxEEv4meZr+a7Q2/tkhnf+D/mk=
      collectors/metrics-generator metrics-generator-1: AAAmeAE/iMMCeSz9A6kmKwXx4QgK/FnqDj7lABF9lxYRw68LEdXWzRLZ+l4TZ5uoE8/6iRP8rGwU7xeoFPRNWRhZGmAYgcarGLOh0RlniKAZuvCQGc20bxpSBbgavxU9Gt3yLhtEflUbUAdXG1tDvhxbKDscao+rHTsI3B+w9kkgE+LzIIdEmiGkr6QiNKzpImjkUSKEqHIkN1CaKxI2EyuPbK8woaTPMiGUujQ8/oM01Y1tNp4O/Tao5MA3uE6HOBFfojhjvZc5HTtAOXtqkTpWceM6fBIeO+kYlT2c1QY/kz/9QmhNrEJ27dNDcwx2RCEACkdF/w9H+OQISBWKE0s6oG5Lu8HDTBcg9kww/1ROROYITmJ/+FJvGeZTpLlfVHC/CFfut5tX8wF7WDAaOlowL9daoiLoWqdVJFtIRBleGZsUYM32R2MW6Blj7p3rZcsmK2mGFUFp6GIiafbVn2vCO5psO+aebNCypGz8uc1uW4CmbmTbS255ZH5vN0sAb148im9zzURzLheBdJ58sXTXC3J1f3+CdoauKXgR39B6W5GMemKUF3qqe1J7fH35fF06KXylneJ8zddCfPRMIX5+59N+ivwQfuSEqX8Jaxx/pfzbgCCQz4ClfBSEe8bihhK2iYaZ2VyH5NjOiENuEYjH/fuI+wJ5ipAAlItaJviLcPQFjBKheIwbawiNRJGMjqPDQo+Veq2Qn05XkNyWNJEjNdyRW5r/kici15I5KSeTejypk7DIw5O9yl+UcvmSl4pcV5eyYTOYbJ1vmLEGH5jh9F6Y8iKhmtR1IpsY8sGb7QNSneDQcZ5bJguf+4bvoPtTgaNm22SkQdQ1pFmXJKUqXNylRV5apiSaNqZn4gmn56lnp/FP2ajzmNmrC04mq8VImawU4SutiYPsrausd69Sq6uyHnlUtEPu97THCVK1o+U+tkwhGLdn/MO6Z3ROuzwN47tCGt27ZLlHvCSzR74bL3G+z2/evyBHvsE4xhDBlHiSwwRZgMTjrmDE50G4xoiZ+Mc7rf/HXjYmyajg+8p7zzXLFaUezUJoCc1XdAbNoHcEzdRs+c64xTrO9ARt0FWyjNG2UlHTQ6mK08HmHtbB0zXW7pz42IbIUtlniqXZilfw2alrZdqKocfbNXSY24f53dxLpqzcxE4U3Swy6d2G8JzgWnju4YPdb+KxEp3jK86i40h4zeYqQpnmpG0f5zp4y+hSnMXokiEb6J2aIe1OKJLuD9an7hNXNO9pQJvwDJ578FMaePE7fbvxm7gn8jfwv/I7/3bzCKAA8zTRJvUIg171GYgO9ZOpcfWYnpL3ZuBy+EK5GPpziof6+Db4+znXmv4LvKj/N8iN/3I6aQ==
  stop: [backend-worker-1, block-builder-1, distributor-1, live-store-zone-a-0, live-store-zone-a-1, metrics-generator-1, querier-0]
  by: pause
  after: {writes: 80, failedWrites: 0, queries: 24, failedQueries: 0, missing: 0}
  routine: true
- step: after the pause of a zone and one of each other target
  change:
    at: 2026-12-26T09:56:39Z
    failed:
      127.0.0.11:7946: unanswered
      127.0.0.12:7946: unanswered
      127.0.0.16:7946: unanswered
      127.0.0.18:7946: unanswered
      127.0.0.19:7946: unanswered
      127.0.0.22:7946: unanswered
      127.0.0.24:7946: unanswered
    nodes:
      vm-40dbe993: {state: suspect}
      vm-55adf2de: {state: suspect}
      vm-99873854: {state: suspect}
      vm-b73a4352: {state: suspect}
      vm-bfe5713c: {state: suspect}
      vm-e1ead667: {state: suspect}
    processes:
      vm-40dbe993: null
      vm-55adf2de: null
      vm-220ea685: null
      vm-99873854: null
      vm-b73a4352: null
      vm-bfe5713c: null
      vm-e1ead667: null
    rings:
      collectors/backend-worker:
        backend-worker-1: {age: 18}
      collectors/block-builder:
        block-builder-1: {age: 19}
      collectors/distributor:
        distributor-1: {age: 18}
      collectors/live-store:
        live-store-zone-a-0: {age: 18}
        live-store-zone-a-1: {age: 18}
      collectors/metrics-generator:
        metrics-generator-1: {age: 18}
      collectors/querier:
        querier-0: {age: 18}
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T09:56:59Z
    failed: null
    nodes:
      vm-40dbe993: {state: null}
      vm-55adf2de: {state: null}
      vm-99873854: {state: null}
      vm-b73a4352: {state: null}
      vm-bfe5713c: {state: null}
      vm-e1ead667: {state: null}
    processes:
      vm-40dbe993: {host: 127.0.0.18, instances: [distributor-1], node: '127.0.0.18:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [distributor-1], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [ingester], writePaths: [kafka]}, roles: [distributor], url: 'http://127.0.0.18:3200'}
      vm-55adf2de: {host: 127.0.0.16, instances: [block-builder-1], node: '127.0.0.16:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [block-builder-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [block-builder], unused: [ingester], writePaths: [kafka]}, roles: [block-builder], url: 'http://127.0.0.16:3200'}
      vm-220ea685: {host: 127.0.0.22, instances: [backend-worker-1], node: '127.0.0.22:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}, block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [ingester], writePaths: [kafka]}, roles: [backend-worker], url: 'http://127.0.0.22:3200'}
      vm-99873854: {host: 127.0.0.12, instances: [live-store-zone-a-1], node: '127.0.0.12:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-a-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [kafka]}, roles: [live-store], url: 'http://127.0.0.12:3200'}
      vm-b73a4352: {host: 127.0.0.19, instances: [querier-0], node: '127.0.0.19:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [querier-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [ingester], writePaths: [kafka]}, roles: [querier], url: 'http://127.0.0.19:3200'}
      vm-bfe5713c: {host: 127.0.0.11, instances: [live-store-zone-a-0], node: '127.0.0.11:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-a-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [kafka]}, roles: [live-store], url: 'http://127.0.0.11:3200'}
      vm-e1ead667: {host: 127.0.0.24, instances: [metrics-generator-1], node: '127.0.0.24:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [kafka]}, roles: [metrics-generator], url: 'http://127.0.0.24:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-1: {age: null}
      collectors/block-builder:
        block-builder-1: {age: null}
      collectors/distributor:
        distributor-1: {age: null}
      collectors/live-store:
        live-store-zone-a-0: {age: null}
        live-store-zone-a-1: {age: null}
      collectors/metrics-generator:
        metrics-generator-1: {age: null}
      collectors/querier:
        querier-0: {age: null}
  stop: [backend-worker-0, backend-worker-1, block-builder-0, distributor-0, live-store-zone-a-0, live-store-zone-a-1, metrics-generator-0, metrics-generator-1, querier-0]
  by: kill
  after: {writes: 64, failedWrites: 0, queries: 20, failedQueries: 0, missing: 0}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T09:57:17Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.12:7946: refused
      127.0.0.15:7946: refused
      127.0.0.17:7946: refused
      127.0.0.19:7946: refused
      127.0.0.21:7946: refused
      127.0.0.22:7946: refused
      127.0.0.23:7946: refused
      127.0.0.24:7946: refused
    from: 127.0.0.18:7946
    nodes:
      vm-2d7a0bf8: null
      vm-3b228fa5: null
      vm-5a33a17f: null
      vm-7ef5ad69: null
      vm-220ea685: {state: suspect}
      vm-617b2ca4: null
      vm-56682cde: {state: suspect}
      vm-b73a4352: {state: suspect}
      vm-befb3979: null
      vm-c85893db: null
      vm-e1ead667: {state: suspect}
    processes:
      vm-0c16c10c: null
      vm-3b40c0c4: null
      vm-220ea685: null
      vm-56682cde: null
      vm-99873854: null
      vm-b73a4352: null
      vm-bfe5713c: null
      vm-e1ead667: null
      vm-ec44c3ff: null
    rings:
      collectors/backend-worker:
        backend-worker-0: {age: 20}
        backend-worker-1: {age: 18}
      collectors/block-builder:
        block-builder-0: {age: 18}
      collectors/distributor:
        distributor-0: {age: 20}
      collectors/live-store:
        live-store-zone-a-0: {age: 18}
        live-store-zone-a-1: {age: 18}
      collectors/metrics-generator:
        metrics-generator-0: {age: 20}
        metrics-generator-1: {age: 18}
      collectors/querier:
        querier-0: {age: 18}
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill two live-stores
  change:
    at: 2026-12-26T09:57:33Z
    failed: null
    from: 127.0.0.24:7946
    nodes:
      vm-3b40c0c4: {state: suspect}
      vm-9e81b9fc: {addr: '127.0.0.11:7946', httpPort: 3200, instance: live-store-zone-a-0}
      vm-19c95bc0: {addr: '127.0.0.17:7946', httpPort: 3200, instance: distributor-0}
      vm-220ea685: null
      vm-6871bef5: {addr: '127.0.0.23:7946', httpPort: 3200, instance: metrics-generator-0}
      vm-56682cde: null
      vm-0540566d: {addr: '127.0.0.24:7946', httpPort: 3200, instance: metrics-generator-1}
      vm-6394514e: {addr: '127.0.0.12:7946', httpPort: 3200, instance: live-store-zone-a-1}
      vm-32311226: {addr: '127.0.0.21:7946', httpPort: 3200, instance: backend-worker-0}
      vm-90951075: {addr: '127.0.0.15:7946', httpPort: 3200, instance: block-builder-0}
      vm-b73a4352: null
      vm-bdaf7d15: {addr: '127.0.0.22:7946', httpPort: 3200, instance: backend-worker-1}
      vm-bfe5713c: {state: suspect}
      vm-cad45851: {addr: '127.0.0.19:7946', httpPort: 3200, instance: querier-0}
      vm-e1ead667: null
      vm-ec44c3ff: {state: suspect}
    processes:
      vm-0c16c10c: {host: 127.0.0.17, instances: [distributor-0], node: '127.0.0.17:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [distributor-0], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [ingester], writePaths: [kafka]}, roles: [distributor], url: 'http://127.0.0.17:3200'}
      vm-9e81b9fc: {host: 127.0.0.11, instances: [live-store-zone-a-0], node: '127.0.0.11:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-a-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [kafka]}, roles: [live-store], url: 'http://127.0.0.11:3200'}
      vm-6871bef5: {host: 127.0.0.23, instances: [metrics-generator-0], node: '127.0.0.23:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [kafka]}, roles: [metrics-generator], url: 'http://127.0.0.23:3200'}
      vm-0540566d: {host: 127.0.0.24, instances: [metrics-generator-1], node: '127.0.0.24:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [kafka]}, roles: [metrics-generator], url: 'http://127.0.0.24:3200'}
      vm-6394514e: {host: 127.0.0.12, instances: [live-store-zone-a-1], node: '127.0.0.12:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-a-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [kafka]}, roles: [live-store], url: 'http://127.0.0.12:3200'}
      vm-32311226: {host: 127.0.0.21, instances: [backend-worker-0], node: '127.0.0.21:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}, block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [ingester], writePaths: [kafka]}, roles: [backend-worker], url: 'http://127.0.0.21:3200'}
      vm-90951075: {host: 127.0.0.15, instances: [block-builder-0], node: '127.0.0.15:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [block-builder-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [block-builder], unused: [ingester], writePaths: [kafka]}, roles: [block-builder], url: 'http://127.0.0.15:3200'}
      vm-bdaf7d15: {host: 127.0.0.22, instances: [backend-worker-1], node: '127.0.0.22:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}, block-builder: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [ingester], writePaths: [kafka]}, roles: [backend-worker], url: 'http://127.0.0.22:3200'}
      vm-cad45851: {host: 127.0.0.19, instances: [querier-0], node: '127.0.0.19:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [querier-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {block-builder: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [ingester], writePaths: [kafka]}, roles: [querier], url: 'http://127.0.0.19:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-0: {age: null}
        backend-worker-1: {age: null}
      collectors/block-builder:
        block-builder-0: {age: null, registered: 1798279041}
      collectors/distributor:
        distributor-0: {age: null}
      collectors/live-store:
        live-store-zone-a-0: {age: null}
        live-store-zone-a-1: {age: null}
      collectors/metrics-generator:
        metrics-generator-0: {age: null}
        metrics-generator-1: {age: null}
      collectors/querier:
        querier-0: {age: null}
    tokens:
      collectors/block-builder block-builder-0: AEszOwCu32wAxVlaAOqHNQD7GugBJV7jAeP10wI92cgCelBdAoPZ6wKT51cCmoWKA1gVsgPAZloE+i/KBeIOVgXj394F6vMOBoS92gbKYX4HGDnECSOdygm1R7ULHj5vCzg6Twte7XALy0bqDFuRPwzWAOENGAp0DjStlg49IW8OyDyPD70ZeRANSooQ2kA4ES1rAhGxTyoR3ZHjEeGu9hIZaNkSKLNJElho+xJgQUETUj2pE13SbhPVWKYWTfbwF3IMUxhcwSwYduhQGHlTChji2BkZEmDuGdN2XRqbDXEbEN+PG+aT5hzNvM8c2r6bHZmu6h5VlSwfP8BRH2XF0x/mYJcgQF3iIJJxfSCh5RwiRrUnImbJ4yShgzAkrYrGJSO1HyVL3c0lWQd/JV6KIiYJs6gmKe2tJxOtFCc2rhsnUJICKBFAHyghlkAo1UjMKV5ILCn5HzYp+9+8KgF79SoIMTYqGy+2Kogmzyqupr4rDjt1KxqmlixNmJgsqXJLLVTUGy1nHAkugaSqLurqGjFbv+EyLe3YMmRzeDLc934zbIIXM4YuDjQ3GkA0hdPWN5Rh2jeW/EU3wkscOObK+DlNPDs5fywtOd3R1zpcDhg62boOOuk12jsF8Lc7EBhkOyeryDtnbjM7g/wRO6RjjTvgBp08GiYNPUMFfT2fp6Y919R1PdiJ6z5FE1E+s6MaPs8L9z7RWlo/B+lOP+BKWUCtkypCgVuHQrWjVkLj3udC7lsfQ91zSkQ6nRlEphi2RVIZPUWRg6lGB++QRjVPTEZC7rJGWaPMSCL23knyOxxKG2kTSl0yfEqBSO1KsDuHS17aSEwHs4xMsbAJTNt8h00QcEVNLaHUTYBjxU2Oi8xOfvETT0lCLk9oNVJPxR4yT+6eEFARXSRQMqolUFIqHVCCk21QwmmvUUKVXVL/XspTKc4dU0tQvlQ5d0pUb/XXVLrCsFWPWIBWYhkzVocXolaPoJBWsODdVs794VcSRZJXZbqiV8kzYlgDEjRYI0BnWP2fOVkcIb9ZZSWFWmu2tlp0UdFbUTALW3p+01vFyP1b7g6fW/P9NVwBt4tcHq4cXC9F71wv6v5c8gkGXdnYGl3tKKde92b/X3cbNmCqekxiY5e3Ytunm2LmKg9j/gOxZL/02WVL0lVmHbbzaIDbbGkAhPVpDnFSaTJj9WotsRxqlb/FasgFnmtGSnhrb1yzbBmyTG0AHHVtj1JUbbX0GW4nAVpuq4V3btGz627WB4dvfPYjcFzipHIQMeVyGclrczvBDHTdQNR12Kuyde9LEncHGw93QcNzd0f3l3gfK4J4SzyRevSq/Hse7xx7OinYe+IADHwvRGN8XpRifF/6L30ycnh9c50jfdVodH+FUl1/iSnXf5279oEbRkGBvhdfgvYgr4XMOkOGz3eQh0Kcuof64A+Ie5RPiRY/b4pZOUuK6OLtiw2Xf4scuvOOAmpcjuT9Q4+cU6uPqQW0kC2Ur5JWgjSS1kR5kwR015OaGLuUZjpblIoBuJSK4HyUo4fUlPAXJJUbEfKVIcd0lSmfW5YzSKmWqU0xmFHYYZhvBJSYm3VFmKNH15jvphiZhhtrmioKMJpc0+6bb2utm/lki5w8e7ucq2QQnMw5Op56ZSOe/D2Vn1t0pJ+28Pmf6pMZoB7MTaCJ2YehEh7ToS4Vl6HpyKqiNBtpowbiqKQKQ1WkZ8e6pIA/BaWFRTOl1suIphJFEacY7ZanHmNIpyM6kKd4JP6nsEJJp7ROt6g4B2iosGAqqPAeDamx9lSqQXB1qsE2lqrPI3yq11dkq/kLpKw/ZxqsTzQ+rHjLta1Viuyt+EsxrfnTfq+wpjywYCYhsMCBGLHSZcmx3YFitN+b/7UI6KC1DmdHtTvWlrZ/H0K3HNfut5EETLiPDua4rrm9uZPQernJYk66AUH8ujEOrLo1tf+6OAzFum8xxbtezG28QEh+vR8fQL4kega/a50Kv5DUNb/z46XAgJT7wX7eMcHhy7nCnqHIw2KmxcNmC6XD370sw/7MscQ22GfE52voxR9omcVCoQbFf0hlxzXil8hEWWzJyb3MyiLmgstzPhfLm/pYzGE46Mx9AAfNX4kKzYWUz82xYrvOgt8X0DSKDtCyocjQtGkd0N5g0dD0eq3SHz9U0kFbHNJ4oInShuMj0ri/CdNmFMjU402J1VLojtbUqpjW557p15B25deqkIvZNgSP2aUeydm53W/aArSV2jI4PdrazpTa9/bZ23w6Ztvx4M7cZd1x3MejEdziNAfdFjgb3SAaft4io8PfLyGL4Nu1FeEuW1vhVPvu4chC8eKIpfPisUbv41GfMuOBO1Xjl3uF49Hw2+UCc8PlPSjh5dIyJeZS5Y3mVNTu53KE6+hYN0/ohxwr6SKsBuliUafqgSBA6tbZ/euBePjrkawo66N2b+vBrh3r9BYZ7A2JFey5bIrs3DoZ7PRRoOz/tM7wLq9C8FZIM/B2CJfwv+878Up6xfFMNaDxy10M8gFO4fPhCuj0F+mH9FYDhvTop8z1RHiE9Y9V//ZJsYH2j6mq9vHOHPfqChv4HB5B+DWl9/iT8t74qa1b+L98dfmtBfz5t8Xk+e8u0fn4Glv6PvTo+kMVo/rfWnj7GRy9+5PNavvvu0j7/pYn/FOa7fxrPFL8bypB/Lbpu/0iKiL93cfc/d4WSf34v8b+MoiL/jvcYP8HbIv/GwZl/3iSU//1WxU=
  stop: [live-store-zone-a-0, live-store-zone-b-0]
  by: kill
  after: {writes: 100, failedWrites: 0, queries: 25, failedQueries: 25, missing: 0}
- step: after the kill of two live-stores
  change:
    at: 2026-12-26T09:57:51Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.13:7946: refused
    nodes:
      vm-0c16c10c: {state: suspect}
      vm-3b40c0c4: {state: dead}
      vm-74a3af9d: {state: suspect}
      vm-99873854: {state: suspect}
      vm-ec44c3ff: {state: dead}
    processes:
      vm-9e81b9fc: null
      vm-74a3af9d: null
    rings:
      collectors/live-store:
        live-store-zone-a-0: {age: 17}
        live-store-zone-b-0: {age: 18}
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 3, missing: 0}
