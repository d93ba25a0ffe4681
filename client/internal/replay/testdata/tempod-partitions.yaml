# tempod, partitions path, three zones. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:53:41Z
    from: 127.0.0.17:7946
    label: tempod
    nodes:
      vm-1c71317a: {addr: '127.0.0.19:7946', httpPort: 3200, instance: querier-0}
      vm-2d7b984a: {addr: '127.0.0.15:7946', httpPort: 3200, instance: live-store-zone-c-0}
      vm-4ae617be: {addr: '127.0.0.24:7946', httpPort: 3200, instance: metrics-generator-1}
      vm-6b2f67fc: {addr: '127.0.0.21:7946', httpPort: 3200, instance: backend-worker-0}
      vm-8ad97548: {addr: '127.0.0.16:7946', httpPort: 3200, instance: live-store-zone-c-1}
      vm-0209f065: {addr: '127.0.0.17:7946', httpPort: 3200, instance: distributor-0}
      vm-532e0ef4: {addr: '127.0.0.11:7946', httpPort: 3200, instance: live-store-zone-a-0}
      vm-76137db9: {addr: '127.0.0.20:7946', httpPort: 3200, instance: querier-1}
      vm-89938f1d: {addr: '127.0.0.12:7946', httpPort: 3200, instance: live-store-zone-a-1}
      vm-685068ac: {addr: '127.0.0.22:7946', httpPort: 3200, instance: backend-worker-1}
      vm-a3227933: {addr: '127.0.0.13:7946', httpPort: 3200, instance: live-store-zone-b-0}
      vm-a6783538: {addr: '127.0.0.14:7946', httpPort: 3200, instance: live-store-zone-b-1}
      vm-beb13ec1: {addr: '127.0.0.18:7946', httpPort: 3200, instance: distributor-1}
      vm-c6c4f2cf: {addr: '127.0.0.23:7946', httpPort: 3200, instance: metrics-generator-0}
      vm-d495b62d: {addr: '127.0.0.25:7946', httpPort: 3200, instance: query-frontend-0}
    owners:
      collectors/livestore-partitions:
        live-store-zone-a-0: {partition: 0, since: 1798278816, state: OwnerActive}
        live-store-zone-a-1: {partition: 1, since: 1798278816, state: OwnerActive}
        live-store-zone-b-0: {partition: 0, since: 1798278816, state: OwnerActive}
        live-store-zone-b-1: {partition: 1, since: 1798278816, state: OwnerActive}
        live-store-zone-c-0: {partition: 0, since: 1798278816, state: OwnerActive}
        live-store-zone-c-1: {partition: 1, since: 1798278816, state: OwnerActive}
    partitions:
      collectors/livestore-partitions:
        "0": {since: 1798278817, state: PartitionActive}
        "1": {since: 1798278817, state: PartitionActive}
    processes:
      vm-1c71317a: {host: 127.0.0.19, instances: [querier-0], node: '127.0.0.19:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [querier-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [ingester], writePaths: [partitions]}, roles: [querier], url: 'http://127.0.0.19:3200'}
      vm-2d7b984a: {host: 127.0.0.15, instances: [live-store-zone-c-0], node: '127.0.0.15:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-c-0], lookbackSeconds: 900, notUploadedBytes: 240, phases: {label: {uses: tempod}, stores: {live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [partitions]}, roles: [live-store], url: 'http://127.0.0.15:3200'}
      vm-4ae617be: {host: 127.0.0.24, instances: [metrics-generator-1], node: '127.0.0.24:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [partitions]}, roles: [metrics-generator], url: 'http://127.0.0.24:3200'}
      vm-6b2f67fc: {host: 127.0.0.21, instances: [backend-worker-0], node: '127.0.0.21:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [ingester], writePaths: [partitions]}, roles: [backend-worker], url: 'http://127.0.0.21:3200'}
      vm-8ad97548: {host: 127.0.0.16, instances: [live-store-zone-c-1], node: '127.0.0.16:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-c-1], lookbackSeconds: 900, notUploadedBytes: 720, phases: {label: {uses: tempod}, stores: {live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [partitions]}, roles: [live-store], url: 'http://127.0.0.16:3200'}
      vm-0209f065: {host: 127.0.0.17, instances: [distributor-0], node: '127.0.0.17:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [distributor-0], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [ingester], writePaths: [partitions]}, roles: [distributor], url: 'http://127.0.0.17:3200'}
      vm-532e0ef4: {host: 127.0.0.11, instances: [live-store-zone-a-0], node: '127.0.0.11:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-a-0], lookbackSeconds: 900, notUploadedBytes: 240, phases: {label: {uses: tempod}, stores: {live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [partitions]}, roles: [live-store], url: 'http://127.0.0.11:3200'}
      vm-76137db9: {host: 127.0.0.20, instances: [querier-1], node: '127.0.0.20:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [querier-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [ingester], writePaths: [partitions]}, roles: [querier], url: 'http://127.0.0.20:3200'}
      vm-89938f1d: {host: 127.0.0.12, instances: [live-store-zone-a-1], node: '127.0.0.12:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-a-1], lookbackSeconds: 900, notUploadedBytes: 720, phases: {label: {uses: tempod}, stores: {live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [partitions]}, roles: [live-store], url: 'http://127.0.0.12:3200'}
      vm-685068ac: {host: 127.0.0.22, instances: [backend-worker-1], node: '127.0.0.22:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [ingester], writePaths: [partitions]}, roles: [backend-worker], url: 'http://127.0.0.22:3200'}
      vm-a3227933: {host: 127.0.0.13, instances: [live-store-zone-b-0], node: '127.0.0.13:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-b-0], lookbackSeconds: 900, notUploadedBytes: 240, phases: {label: {uses: tempod}, stores: {live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [partitions]}, roles: [live-store], url: 'http://127.0.0.13:3200'}
      vm-a6783538: {host: 127.0.0.14, instances: [live-store-zone-b-1], node: '127.0.0.14:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-b-1], lookbackSeconds: 900, notUploadedBytes: 720, phases: {label: {uses: tempod}, stores: {live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [partitions]}, roles: [live-store], url: 'http://127.0.0.14:3200'}
      vm-beb13ec1: {host: 127.0.0.18, instances: [distributor-1], node: '127.0.0.18:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [distributor-1], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [ingester], writePaths: [partitions]}, roles: [distributor], url: 'http://127.0.0.18:3200'}
      vm-c6c4f2cf: {host: 127.0.0.23, instances: [metrics-generator-0], node: '127.0.0.23:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [partitions]}, roles: [metrics-generator], url: 'http://127.0.0.23:3200'}
      vm-d495b62d: {host: 127.0.0.25, instances: [query-frontend-0], node: '127.0.0.25:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [query-frontend-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [query-frontend], unused: [ingester], writePaths: [partitions]}, roles: [query-frontend], url: 'http://127.0.0.25:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-0: {addr: '127.0.0.21:9095', registered: 1798278816, state: ACTIVE}
        backend-worker-1: {addr: '127.0.0.22:9095', registered: 1798278817, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.17:9095', registered: 1798278816, state: ACTIVE}
        distributor-1: {addr: '127.0.0.18:9095', registered: 1798278816, state: ACTIVE}
      collectors/live-store:
        live-store-zone-a-0: {addr: '127.0.0.11:9095', registered: 1798278816, state: ACTIVE, zone: zone-a}
        live-store-zone-a-1: {addr: '127.0.0.12:9095', registered: 1798278816, state: ACTIVE, zone: zone-a}
        live-store-zone-b-0: {addr: '127.0.0.13:9095', registered: 1798278816, state: ACTIVE, zone: zone-b}
        live-store-zone-b-1: {addr: '127.0.0.14:9095', registered: 1798278816, state: ACTIVE, zone: zone-b}
        live-store-zone-c-0: {addr: '127.0.0.15:9095', registered: 1798278816, state: ACTIVE, zone: zone-c}
        live-store-zone-c-1: {addr: '127.0.0.16:9095', registered: 1798278816, state: ACTIVE, zone: zone-c}
      collectors/metrics-generator:
        metrics-generator-0: {addr: '127.0.0.23:9095', registered: 1798278817, state: ACTIVE}
        metrics-generator-1: {addr: '127.0.0.24:9095', registered: 1798278817, state: ACTIVE}
      collectors/querier:
        querier-0: {addr: '127.0.0.19:9095', registered: 1798278816, state: ACTIVE}
        querier-1: {addr: '127.0.0.20:9095', registered: 1798278816, state: ACTIVE}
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
      collectors/backend-worker backend-worker-0: AIJCTwFotggCIG/bAnlRCwLdAmgDZsInA/nWaQT1HwsFK6V7BZ1cNgZDfzwGTbf5Blp6sQbQ2UgHh6vaB/LTnAgT0tAJtWXOCiaRQwqpWwsK7rILCwgazQtDA80LR8GfC9ZYdAymnf4NIrYhDVsDrQ1bCrINbBd3DeqTVQ6TGBIOqTMvDwBYkw+zZz0Qn26yEKf/phIKEcgSGbytEjoEfBLlTiITbtKsFEV+NRXvCdIWb/PHF582qhe60RQYNULPGGLTShiPge8ZX1/eGWKHUBloYW4Z2TeEGeVbFRox340aaUtWGt9dThr+mp4bszhQHAajwRw29aYctEFyHbRGbR36ctgem0pyHr/gjh+3sw0f+eRuIAyMhyAax/kgeh6bINkicyEeNM4hU1PGIV5EOSI7QNgiWKBAIpv30SLugygjlFfZJAe19CSJvWsk7hZHJRhtSCV+fP4mcCSBJ+62dyhQ7cspeQ5EKZCyFSoZn7AqMHXHKj7/pCp42OAq5LrFK5d20ywcpq4sT3BDLK17Xiy0X88szHvCLPgJgC2gpmUt0R0OLu723y+U++cw/g5zMXF4JzIc2p0zJj/UM1BWtDSlcls1XIhINaetRTYt7tw2XaruNoR9YjaYP1I2w1+uNvOqUTdJP0o3bgQKN5vb+jhRO284bdAdON+M7zlaMFA5yrQoOg+ZQzxHFMU8xshTPwk0ij/Hc11APYQrQGxW/EB0xVZA6kjZQkLtD0Pqdy1EfAQCRhzUaUZbWGZGmZiIRu3kGUehgqhIb7gGSLsww0jtHOdI7TSiSaqPzEoB3rlKKlrqSsBxsks+NwRMIzzbTDVMbkx0fNZNZ2cSTarDG03Tu49N2v1OTeuT+k3yh05OGuJkUPcC3VHHn+VRz5dAUoiOR1KXL09TGSv6Uy3Q2lN/wb1UTOdQVF3YB1TwOV1VLmevVTYkl1ZW7elWpmqcVtBgXFcgE/lXqDFEV+rgI1f2YaBZNf6aWavE61m34axZ5XsyWkYr+VtOWAlbn5sGXCxwGFxF09hcYCIRXIVz8lyftwhdo4ixXt0iHF8Jj3lfJ6TYX8HcvWEoqbBiH2E1YnuwWmLN5tNjPzOmY2g3pWQLXsxkZgUfZH8WTGT7EIxlHLJZZU6lr2cKveBnySWVZ+gdt2ix6KxpnB05agP2emo8F9VqsR4Fay0XR2yO05hszMeUbdOyA25sEJlubYeub34FQm+Kpx5vtVnTcC7ounBj9zdw7WU1cY50snHC3xByupeRcuWmonM6dQp0GdBzdUDP7HVuKet1ohw4dlPOb3e7iK53361HeQYqknkIL8x5loLQeb0G3XnUnNZ52Hfoe1SManwfARp8Q6rdfTVm+H1W2ZR9tm/tfwDm1X8+Qt5/T6CPf3yPgn/TGs+AgJwcgIZwroGWdd6CT89zgnHUgYK+MEaC46yfg1nL8oOz7a6DvuCvhCV1t4Q6wzyEaEEphHcE4YShgIWEpGwjhWVJM4X5DNqGHvEqhyUh/Ih9J8yKCLOKiyslrouU0YOMHrOpjMZg1Iz8u+2Oey+1jspdIo7rTFaPZCDmj6J354+8KaWSIIenkilnjJMMsxyTEWGckxuCN5P7RUGUvZSQlNqAY5UsLHCVdrv9lahGUZa7tOOXmI8Fl+byaJiquKCZSyFNmh6l15ojk+yaWXgQmoU/YZrWFNaboPPxnJiYtpye+tSc4+9YnO7L8p5gLIWf1EVSn/pD/aABJ+ygq89NoMW5zqGf6JOiYkzDoolEYqKmyl+iwf0lo2lHGqP2nkSkpIZPpK8+GKThVkOmgZ3CptEwpahE3z2oku51qPdpeKlfowCqLu7lqmY016sJwC+rgFYdq6zY66vG4eKsagdUrUh0PK2OenqtjvYQrf6cU64VcMKuGKzNriVxYq5+Nf+vb4SIsfGPjbIPlsWySTY6skqnqbJRH46zmfzwtPMg7bT5qim2BZ7BtisAHLZC+Qy2RPbttpX9SbbLqDm3Eh4Ft7njebhMRwS401ThubaRybozkLa71NfDvI/rNb4KWM2+jgy/vqL9W76sdlK+50VJvzclpb9MV9y/lT2VwNSJYMEVYJPBh7ULwa4zPMG7MWfB95fMwnK13sL+UhnDKab7wzvna8Oroo/EzA7cxZM+asYqkGvIWFkGyI7VPsmWDfLJokSoypqqtcq7yurLWIXay306QcwLT/XMekfRzKz1DcytNurNVW5qzo7iMM9alubPexyO0BQuadEkl1DRxN/u0eYz8dJeThjUEmuf1CWMstRdgbPVPD8s1VLzC9VoaWvVtHQy1fYOwdazQLbW3RPR11AgU9eI3AzXx9uy1+EIf9gXtajYpVXe2OXFHdljLyjbO6IS26kBW9uxiYDcbho63QK3WN9PPyXf9NCe4P8Iv+FeSjzhz4R64hmVVOQFVyrkEZ4x5Ko4d+StSKjkubCm5P4Ta+UDC1blCNpX50Zv1egjtQnoOLpk6K8Zi+k15+LpkAs26fDfZOrUluDrAjJ/63LFFevd9Dzr9s7r7IUhWuyRzjTtwvkT7jeaye6V2ffvKv6F7+OnD/FPBZPxkffC8gGLbvIfPPfyXiko8pgdEfK3N4nz3EHW9XJCHvXHGq/2ITt29jXNlfZPDk72cvts9pj0ePb5Q3b3AngO983tGffu2Cv44E+d+WUlyvl5ljj56gyh+uc7JPxjMpD9DwBf/VkfpP6ejrj/Lygk/3/U+f+qrfk=
      collectors/backend-worker backend-worker-1: AAN0DQDqaH0BCLgFAVkt0AMLMXUDlVwsBCIwTwRrVzYEkxbABbkukQaWYkgGw+PqB3DZQwiK83cJDg1ZCgR/1wpD9t4Ldga3C4d79gw6ElMMRDALDJ75jA3yBNYOUEtMENsdEBDdNU4Q/PtMEZ73bxJNqRASebfqE1JNSxSUeSYUyneYFRMELhWv7+0WFv8AFsFKchdal9EYx2nrGTCY6RmHGpwar4tuG3L/uBvfw9YcewQBHKYiIhz4g0kdYGTBHnW1Oh6jWfoeuhPTHsfobSAqzoEgQNeSIVRxKyKdASkiujl2I0UUayQKsmMkh6JwJLxnXSULVf0lFlEpJZt7ViZAiGMnP1rWJ6S03CfHhBopPM6rKT/edylAC+Iqag0lLGRKay112Qwt7PXVLkFQEi6Z3ucvIDByMCMF+jBEMI4wYFsqMWosCjGGLNkyF8l3Mz4VRjN1VokzjEniM+GRYjScaWg0ng5ANQL8bDbkebU3vb3mN/hvZzgpDSo4XYfzOGSBhziJ3CU5bvVXOjjlsjpCLGI6U6nwOnOEajsaY/c7P6UiO0VnkTtIN1U7dj6CPEPUrjxZWeQ8eY2oQGEhlkJg2LlDqLmQRDyC6UR/TntE473WRbzbtEX/VdlGGlqNRoVi5Ubl7JRG7WrkR0cibEeiaw9IB0oqSJD1VUmvTJJKXb1eSnvjFEqu1mxKx4ZdSyft8UuULktLpEyMTLXfg0zSnnxNORWTTfg/XE5J8LNPYhKlUC/GhFA/7VdRKmcyUWLUqFJUJDxTDBJbUzleMlNfuJNUpIy8VRStl1UqtfZVkuRhVZgJtVZX/8JWYqGeVolBDlbGXHFXwwdtWIwP6lleuSlZ+po0W4XiKlzpPN5eTvzrXuT2Fl+rQltf+LHZYEZsS2DRzQ5hUA8tYfqfTWIqfWZirfUrY0YBZ2Oh+dVjz/IYY9CoRWSR1MhkxuZbZOgYg2UUSIlm+v8dZ0bfnmjIf9ppUgssai1Eo2qx3qxri69Qa/CRJWxp+9VsmkXLbZnhfW5AlcFuiCMMbqjWz2657U1u7ng8cGq7/nB2WEhxnn8CciGI5nIvg4lyW571crO0e3No7VRzchyZc6gJaXPk++t0TdGVdOiH1XWxnVh1/6DIdj6EendqBqt3sTdgeF8rlHh++al4l3F0eRXzLXlEcT55Vr1KeXjp8nnHdKl6h2N8epOHoXrLVZl8RdTSfIj8Un2DycN9s1GOfnSaaX8Ju3J/w9wXf/9AeYBTdS+AzfIPgYMeJIG02t+CrXIogwjgzINLH/SDgLWOhC16C4TfbAqE92wihQK0xYVRdmOFrltfhgmyB4cg/FGHOzP0h/QMTYgx3haIbiimiHSgBolOiLSJgj9fiZBYe4mqBt2J3jXvieEpDYpbA9yKbdTVioj5mIvBfG6L38axjE7bK4xsOAaM6lvujTpN1Y0+4fCOURt4jyN9RY91QtaQzddykQtTOZFqY1iTtIcFlHdrCZTWFyeVz/W7lp0vz5a3FXSXJ/0Rl2rxfJgSBl6YY6yomGpYNpkew+GZzg8TmhCQJpo61oeat1Tmm5ogM51cvtKeI+09nu/L5Z9O6uufUCqYn1EwAZ9xYAafc1Xln45+75++3WygUCQXoL2N4qD0l8Ohfb+eouTJxqPUTlukQhvWpMWPY6YRNfenW1I3p3fuW6eavVinnkLtp6wpMKfeAa6oQ8juqMwY0ajSyYKpuOmOqtYA76umuNKruC5lrP3kRK0SscCtNdTdrbDx5a3/Yx+ubgFUrrgk2K+9eW2v4FQosBXTNrCbfZmwuxJAsOlO4bEsW12x/PiksgRqSrKBmDe0BDwwtXQBbrWmELC10xPeti5bYbdGIkq3TAuKt8KceLfXVsC4NclFuJ69AriqD7G5teoSuhhqQbpEKrS6+1IZuzdNurtxv6q7h6ImvEH3Z7x4cZS91pA4vx0qTL+KHqvBGFGXwU9AecJLq4TCbzDLw2LX8cOLpL3DrgnIxAPOGcQZpffFQIg2xYn90sWqG9HGGu3/xiWmq8Y2HyTGS9VHx64/dckQlpLJ+b47ypuXNMqngt3LdYe6y43ndsyG+FvMm1+qzPgd480oxTfNqqxIzbVZB845tCfO3Rbyz2JCo8+TmzvP74bd0JjpHdFDhnPR3v/p0rh2/NM0wVzTZi671Aylr9QNSCnUK32P1PKczdUa2hfVG79V1W9/Qtacz+zXrLsE2G3TUdiDRSLYkbYv2TLYwtmSlWPZ0Tyb2nqXttuh7pTbr/PQ3X9VGd4DrtHeEG+03iIlEN7Rowre4JcL4Baqj+A5RgjgP3nO4G895eB0zEbgxFYG4ToRE+GAX6Th/jPm4hB6A+JCURriVeka42T74uN3uELjfKYc49U6reSUuyfly8b25pvKS+b8bnTnmAed6UvYZelXmbzprCCN6bychen5WArqD4/O6llowerNUIDrxMH66/wrV+yYtO3s+2Di7Ym7BO3VZV3t5BUN7i3Ak+4+nuLvZ1SN8I2thfC7hOHwzfzu8OezwfD7y1LxIHyD8SC3p/FaAs/xeOHQ8cs7evMHy9zzxPwc8+l+f/Q9ikv0izBR9LFcm/TTCIz2SDy/9lrjYva3pYL2wtYl9vRHNvdCW7D38C2v+A1xWPg2T5/4nScx+ONaSPj72qz54uwg+qmI5/rx9178GQqB/PKBgv3KLk7+T7vy/oiEh/6kOtT/ZWpB/6oWjf/khOU=
      collectors/livestore-partitions 0: AAAAAACAAAABAAAAAYAAAAIAAAACgAAAAwAAAAOAAAAEAAAABIAAAAUAAAAFgAAABgAAAAaAAAAHAAAAB4AAAAgAAAAIgAAACQAAAAmAAAAKAAAACoAAAAsAAAALgAAADAAAAAyAAAANAAAADYAAAA4AAAAOgAAADwAAAA+AAAAQAAAAEIAAABEAAAARgAAAEgAAABKAAAATAAAAE4AAABQAAAAUgAAAFQAAABWAAAAWAAAAFoAAABcAAAAXgAAAGAAAABiAAAAZAAAAGYAAABoAAAAagAAAGwAAABuAAAAcAAAAHIAAAB0AAAAdgAAAHgAAAB6AAAAfAAAAH4AAACAAAAAggAAAIQAAACGAAAAiAAAAIoAAACMAAAAjgAAAJAAAACSAAAAlAAAAJYAAACYAAAAmgAAAJwAAACeAAAAoAAAAKIAAACkAAAApgAAAKgAAACqAAAArAAAAK4AAACwAAAAsgAAALQAAAC2AAAAuAAAALoAAAC8AAAAvgAAAMAAAADCAAAAxAAAAMYAAADIAAAAygAAAMwAAADOAAAA0AAAANIAAADUAAAA1gAAANgAAADaAAAA3AAAAN4AAADgAAAA4gAAAOQAAADmAAAA6AAAAOoAAADsAAAA7gAAAPAAAADyAAAA9AAAAPYAAAD4AAAA+gAAAPwAAAD+AAABAAAAAQIAAAEEAAABBgAAAQgAAAEKAAABDAAAAQ4AAAEQAAABEgAAARQAAAEWAAABGAAAARoAAAEcAAABHgAAASAAAAEiAAABJAAAASYAAAEoAAABKgAAASwAAAEuAAABMAAAATIAAAE0AAABNgAAATgAAAE6AAABPAAAAT4AAAFAAAABQgAAAUQAAAFGAAABSAAAAUoAAAFMAAABTgAAAVAAAAFSAAABVAAAAVYAAAFYAAABWgAAAVwAAAFeAAABYAAAAWIAAAFkAAABZgAAAWgAAAFqAAABbAAAAW4AAAFwAAABcgAAAXQAAAF2AAABeAAAAXoAAAF8AAABfgAAAYAAAAGCAAABhAAAAYYAAAGIAAABigAAAYwAAAGOAAABkAAAAZIAAAGUAAABlgAAAZgAAAGaAAABnAAAAZ4AAAGgAAABogAAAaQAAAGmAAABqAAAAaoAAAGsAAABrgAAAbAAAAGyAAABtAAAAbYAAAG4AAABugAAAbwAAAG+AAABwAAAAcIAAAHEAAABxgAAAcgAAAHKAAABzAAAAc4AAAHQAAAB0gAAAdQAAAHWAAAB2AAAAdoAAAHcAAAB3gAAAeAAAAHiAAAB5AAAAeYAAAHoAAAB6gAAAewAAAHuAAAB8AAAAfIAAAH0AAAB9gAAAfgAAAH6AAAB/AAAAf4AAAIAAAACAgAAAgQAAAIGAAACCAAAAgoAAAIMAAACDgAAAhAAAAISAAACFAAAAhYAAAIYAAACGgAAAhwAAAIeAAACIAAAAiIAAAIkAAACJgAAAigAAAIqAAACLAAAAi4AAAIwAAACMgAAAjQAAAI2AAACOAAAAjoAAAI8AAACPgAAAkAAAAJCAAACRAAAAkYAAAJIAAACSgAAAkwAAAJOAAACUAAAAlIAAAJUAAACVgAAAlgAAAJaAAACXAAAAl4AAAJgAAACYgAAAmQAAAJmAAACaAAAAmoAAAJsAAACbgAAAnAAAAJyAAACdAAAAnYAAAJ4AAACegAAAnwAAAJ+AAACgAAAAoIAAAKEAAAChgAAAogAAAKKAAACjAAAAo4AAAKQAAACkgAAApQAAAKWAAACmAAAApoAAAKcAAACngAAAqAAAAKiAAACpAAAAqYAAAKoAAACqgAAAqwAAAKuAAACsAAAArIAAAK0AAACtgAAArgAAAK6AAACvAAAAr4AAALAAAACwgAAAsQAAALGAAACyAAAAsoAAALMAAACzgAAAtAAAALSAAAC1AAAAtYAAALYAAAC2gAAAtwAAALeAAAC4AAAAuIAAALkAAAC5gAAAugAAALqAAAC7AAAAu4AAALwAAAC8gAAAvQAAAL2AAAC+AAAAvoAAAL8AAAC/gAAAwAAAAMCAAADBAAAAwYAAAMIAAADCgAAAwwAAAMOAAADEAAAAxIAAAMUAAADFgAAAxgAAAMaAAADHAAAAx4AAAMgAAADIgAAAyQAAAMmAAADKAAAAyoAAAMsAAADLgAAAzAAAAMyAAADNAAAAzYAAAM4AAADOgAAAzwAAAM+AAADQAAAA0IAAANEAAADRgAAA0gAAANKAAADTAAAA04AAANQAAADUgAAA1QAAANWAAADWAAAA1oAAANcAAADXgAAA2AAAANiAAADZAAAA2YAAANoAAADagAAA2wAAANuAAADcAAAA3IAAAN0AAADdgAAA3gAAAN6AAADfAAAA34AAAOAAAADggAAA4QAAAOGAAADiAAAA4oAAAOMAAADjgAAA5AAAAOSAAADlAAAA5YAAAOYAAADmgAAA5wAAAOeAAADoAAAA6IAAAOkAAADpgAAA6gAAAOqAAADrAAAA64AAAOwAAADsgAAA7QAAAO2AAADuAAAA7oAAAO8AAADvgAAA8AAAAPCAAADxAAAA8YAAAPIAAADygAAA8wAAAPOAAAD0AAAA9IAAAPUAAAD1gAAA9gAAAPaAAAD3AAAA94AAAPgAAAD4gAAA+QAAAPmAAAD6AAAA+oAAAPsAAAD7gAAA/AAAAPyAAAD9AAAA/YAAAP4AAAD+gAAA/wAAAP+AAAA=
      collectors/livestore-partitions 1: AEAAAADAAAABQAAAAcAAAAJAAAACwAAAA0AAAAPAAAAEQAAABMAAAAVAAAAFwAAABkAAAAbAAAAHQAAAB8AAAAhAAAAIwAAACUAAAAnAAAAKQAAACsAAAAtAAAALwAAADEAAAAzAAAANQAAADcAAAA5AAAAOwAAAD0AAAA/AAAAQQAAAEMAAABFAAAARwAAAEkAAABLAAAATQAAAE8AAABRAAAAUwAAAFUAAABXAAAAWQAAAFsAAABdAAAAXwAAAGEAAABjAAAAZQAAAGcAAABpAAAAawAAAG0AAABvAAAAcQAAAHMAAAB1AAAAdwAAAHkAAAB7AAAAfQAAAH8AAACBAAAAgwAAAIUAAACHAAAAiQAAAIsAAACNAAAAjwAAAJEAAACTAAAAlQAAAJcAAACZAAAAmwAAAJ0AAACfAAAAoQAAAKMAAAClAAAApwAAAKkAAACrAAAArQAAAK8AAACxAAAAswAAALUAAAC3AAAAuQAAALsAAAC9AAAAvwAAAMEAAADDAAAAxQAAAMcAAADJAAAAywAAAM0AAADPAAAA0QAAANMAAADVAAAA1wAAANkAAADbAAAA3QAAAN8AAADhAAAA4wAAAOUAAADnAAAA6QAAAOsAAADtAAAA7wAAAPEAAADzAAAA9QAAAPcAAAD5AAAA+wAAAP0AAAD/AAABAQAAAQMAAAEFAAABBwAAAQkAAAELAAABDQAAAQ8AAAERAAABEwAAARUAAAEXAAABGQAAARsAAAEdAAABHwAAASEAAAEjAAABJQAAAScAAAEpAAABKwAAAS0AAAEvAAABMQAAATMAAAE1AAABNwAAATkAAAE7AAABPQAAAT8AAAFBAAABQwAAAUUAAAFHAAABSQAAAUsAAAFNAAABTwAAAVEAAAFTAAABVQAAAVcAAAFZAAABWwAAAV0AAAFfAAABYQAAAWMAAAFlAAABZwAAAWkAAAFrAAABbQAAAW8AAAFxAAABcwAAAXUAAAF3AAABeQAAAXsAAAF9AAABfwAAAYEAAAGDAAABhQAAAYcAAAGJAAABiwAAAY0AAAGPAAABkQAAAZMAAAGVAAABlwAAAZkAAAGbAAABnQAAAZ8AAAGhAAABowAAAaUAAAGnAAABqQAAAasAAAGtAAABrwAAAbEAAAGzAAABtQAAAbcAAAG5AAABuwAAAb0AAAG/AAABwQAAAcMAAAHFAAABxwAAAckAAAHLAAABzQAAAc8AAAHRAAAB0wAAAdUAAAHXAAAB2QAAAdsAAAHdAAAB3wAAAeEAAAHjAAAB5QAAAecAAAHpAAAB6wAAAe0AAAHvAAAB8QAAAfMAAAH1AAAB9wAAAfkAAAH7AAAB/QAAAf8AAAIBAAACAwAAAgUAAAIHAAACCQAAAgsAAAINAAACDwAAAhEAAAITAAACFQAAAhcAAAIZAAACGwAAAh0AAAIfAAACIQAAAiMAAAIlAAACJwAAAikAAAIrAAACLQAAAi8AAAIxAAACMwAAAjUAAAI3AAACOQAAAjsAAAI9AAACPwAAAkEAAAJDAAACRQAAAkcAAAJJAAACSwAAAk0AAAJPAAACUQAAAlMAAAJVAAACVwAAAlkAAAJbAAACXQAAAl8AAAJhAAACYwAAAmUAAAJnAAACaQAAAmsAAAJtAAACbwAAAnEAAAJzAAACdQAAAncAAAJ5AAACewAAAn0AAAJ/AAACgQAAAoMAAAKFAAAChwAAAokAAAKLAAACjQAAAo8AAAKRAAACkwAAApUAAAKXAAACmQAAApsAAAKdAAACnwAAAqEAAAKjAAACpQAAAqcAAAKpAAACqwAAAq0AAAKvAAACsQAAArMAAAK1AAACtwAAArkAAAK7AAACvQAAAr8AAALBAAACwwAAAsUAAALHAAACyQAAAssAAALNAAACzwAAAtEAAALTAAAC1QAAAtcAAALZAAAC2wAAAt0AAALfAAAC4QAAAuMAAALlAAAC5wAAAukAAALrAAAC7QAAAu8AAALxAAAC8wAAAvUAAAL3AAAC+QAAAvsAAAL9AAAC/wAAAwEAAAMDAAADBQAAAwcAAAMJAAADCwAAAw0AAAMPAAADEQAAAxMAAAMVAAADFwAAAxkAAAMbAAADHQAAAx8AAAMhAAADIwAAAyUAAAMnAAADKQAAAysAAAMtAAADLwAAAzEAAAMzAAADNQAAAzcAAAM5AAADOwAAAz0AAAM/AAADQQAAA0MAAANFAAADRwAAA0kAAANLAAADTQAAA08AAANRAAADUwAAA1UAAANXAAADWQAAA1sAAANdAAADXwAAA2EAAANjAAADZQAAA2cAAANpAAADawAAA20AAANvAAADcQAAA3MAAAN1AAADdwAAA3kAAAN7AAADfQAAA38AAAOBAAADgwAAA4UAAAOHAAADiQAAA4sAAAONAAADjwAAA5EAAAOTAAADlQAAA5cAAAOZAAADmwAAA50AAAOfAAADoQAAA6MAAAOlAAADpwAAA6kAAAOrAAADrQAAA68AAAOxAAADswAAA7UAAAO3AAADuQAAA7sAAAO9AAADvwAAA8EAAAPDAAADxQAAA8cAAAPJAAADywAAA80AAAPPAAAD0QAAA9MAAAPVAAAD1wAAA9kAAAPbAAAD3QAAA98AAAPhAAAD4wAAA+UAAAPnAAAD6QAAA+sAAAPtAAAD7wAAA/EAAAPzAAAD9QAAA/cAAAP5AAAD+wAAA/0AAAP/AAAA=
      collectors/metrics-generator metrics-generator-0: AAWbfwLDjWoDDdxZBGns+AUh1lUF8MVOBqA7lAdhviMHjIxUB5Qq6glGeOcKl2NkC72lyAxguKAOdGtcD3veIRD3ewkTwgkxFLogdxVVhUMVycphFuVdbRe95QYayZ+RGthzbBy7zz8d1wW2Hm99ViCwEm0hAqfZITD9qSKu0eIizWngIykNpSPGuwUlbt9qJunTQSdrjponbQvUKQXMYip9Oe4r09HmMGnNMjFUDwAxyNyWMxnIqjOpdSg0IvnUNIe5CTS2n5w3TW6iN8/UZDhdjVw4iT7SOMcTazk+xlg6GNVkOuRXYTs3wa08isLRQLjQiEC5jcdCETNBRAuJ8EUxeylHQpG6R6KfyEfCSPBIfmrPSJA7P0uc/zJL6ab+TDSNcEyQNwFMy3b9TVnp4k5cdTdPo//dUMXd3VD0ApVRr/8OUkJrGFK/NwpTBb6DVCLkS1RbbL9UiNKwVIriolVEmu9VndRPVbUcKFcKxeBXXyomWEClLVmFtNpa8QfSXQS02l2jlG1eoYDzXqKB9GAcya9gN9I1ZXTIH2fiU45oRPhdaRmaymuNd8JroPSDa+Akk2xyqg9sfJC4batRBm54g4hvvJcocJy3MnFbNbJyoB5acwZ0qXPG+tx1NP8ddYCACnn88tR7lAmSfRYNeH1UClh9VEuFfW9LWH46Xy6ALKp/gtR6O4LawICDjV4zhDJXYYVLUq2F4Yx7h6ImUofC+zSIzpu9iYOphYo29OSLD5lfjTpAxI5vyVCQdlnVkfnCy5KjWsmS/cY8mEEslphEC5qZnyn3mbOldZpirmua7TOBmvCb4JsO7b+bXvuqm/KZ05yO2vqc8bkOnk9LEp6NIIyelwmJn2NA05+J+r6fzXN7o1EhlaSwzcWmZDjIp0Xnxai+YPSo19IuqQpYr6ktZuypTCwqqf0MSquMAO2r+U8arEkOjKx/+sCtfCx9rpzabK7pZ8WvxXgVsrIv3LMviaCzsIVUt8Xo0bpdq628jGc9vYKRSL3US7S+KRrpvrrCf77xu1e/lK9MwENYCMJQSNvCyV5WxEusscVhWKrHa1Xcx4yOfMfsNSnI08SAypsH78rVEDbLrVaHy9iCss2Sce7NqFGEzbSEW85nSUrPVISnz3UJms/UQgfP8Dzo0iY+ydK7wkPTbpNl1ENw99T4HP7V4Prd18K/A9jSXrnZuVyd2st22NuXXd/cawmQ3IpfD9yu7g/dep243spliOFMpGrkDFlr5DBYiOZJYfzpOHKf6pVOre58wTPuycGQ72dm6vDHqH7y/nM080rJh/QPsj70eqxb9VAbcPW4K7L5Its8+fyawvqzjLn7e+nK/QM8e/1Idg7/QI30/08flA==
      collectors/metrics-generator metrics-generator-1: AAVYRAEbAngF3JCEBgcOJQalpOoJ01i3CvfuJwxUtAENJ93dEWfsmBI2YjcS5PTZEvcTURQcUnkUhymwFbq/vhanWNUXjUUqF67qORkcqRUZW0iDGiECMR2d+BwebI2hHoasAB+p5xof7SbtIC4aoiC77HMhoQsJIs8wliNsKC8mLwi0KDnHiCiIV/0ppxC0LDAlyS6LRKwvFdRXML7GVTE8On8xTkD/MWNRdDMEALoz9wdsNObfRjZiDWk2kB8oNvWNxDd1Gsg31DXoOEOZjThI8h06BzEUOjkmMTqamTY76Q4KPCmkpjyL7AE83FgGPioWbz8Gh1hAVN5yQlbZWEOKNQ5D7q1fRBcYC0Th9ntE/sK6RgVFPEdRaTBHU5fsSECKt0hRU7RJgUj0SZZQ40p8b0FLmm16TohTkk841x9PXIGgUq7lV1Kvfc9VgVQ8VjxKhVZeo1NXyCI7V9jiHFsYkydbyR4+W/hfaFwox3ZeKXt6Xj6NiF84+BJf4vawYB0bi2CTo3xhI7vfYgFyGmICpQBibER1YswprWPPkLFnViTsaXroEWmlBkJsXvZjbcep1m4/2oBuZvfgcDzt9XHe1z1y7AizdQnRgHWcVjp1voIndsRixHcrtYR5f2fCe0M893wWKEp8Lpl9fS9aJX1/vap9jK61fwGNWX+l1eyBKOq5gri7oIMQaF2DSNkBhENx7IRqQRGEgJfEhnNeP4dz9FKI0hvDibDrgIm2TFiJzP2gigVfnoqZVV6MNFxUjqaIGo9HMBSPtEUFkTDxvZMaeNaUCaYQlJYi75TyUDyVJhGhlqUbHpl+3OKbCE6SnCFjdp5/QkqeoL0Knsl1U58c38ugZpC9o3CV8aS4dMqlDhU5pW/wGKehACWn0Z4nqE0itapAiiyqWuAAqppnK6rzsR2sih5urkSaD67C3iKvM7ZKr2aFQ6/p/bqywmG2tSQ8PLXekcK2+iNduFUaoLmQcC66FsErvUgnD71h81a+Xdy9wAOvNsMgvLrERYIuxQlbgMVGtprFhS9Px9hEQsmXJWPMKlH/zHKvzcz/iBnNYYHfzibvdc4vdjTPR/TMz3RBVM+hMWDRPkju0howbNJNtrTTC0kI0xFET9NPFczTzO0V1HeD8tWBVOzWk+Cr1+nodtlyVaTZtt7k2je6+tpC+IvaSMLP28d2K9vXnuvemfNs38U7cuDZy5Tg/Ysp4TnS6uFyNA3hhawv4eeKa+OzQ5Xk8LJ05cvSD+aRQxPnDz+h6LWcMepXBnbrEXbA7GkPvfKaVujzBqYO9mWrJva3VKr3VXLy96riX/fuWX36PE5W/OMRL/2mIJD+DA9//3b74/+k70//qRkm/7iqgA==
  now: {writes: 16, failedWrites: 0, queries: 4, failedQueries: 0, missing: 0}
  healthy: true
- step: restart a zone and one of each other target
  change:
    at: 2026-12-26T09:53:45Z
    processes:
      vm-2d7b984a: {report: {notUploadedBytes: 640}}
      vm-8ad97548: {report: {notUploadedBytes: 960}}
      vm-532e0ef4: {report: {notUploadedBytes: 640}}
      vm-89938f1d: {report: {notUploadedBytes: 960}}
      vm-a3227933: {report: {notUploadedBytes: 640}}
      vm-a6783538: {report: {notUploadedBytes: 960}}
  stop: [backend-worker-0, distributor-1, live-store-zone-a-0, live-store-zone-a-1, metrics-generator-1, querier-1]
  by: restart
  after: {writes: 36, failedWrites: 0, queries: 13, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of a zone and one of each other target
  change:
    at: 2026-12-26T09:53:52Z
    nodes:
      vm-4ae617be: {state: left}
      vm-6b2f67fc: {state: left}
      vm-532e0ef4: {state: left}
      vm-76137db9: {state: left}
      vm-89938f1d: {state: left}
      vm-beb13ec1: {state: left}
    processes:
      vm-2d7b984a: {report: {notUploadedBytes: 1200}}
      vm-4ae617be: null
      vm-6b2f67fc: null
      vm-8ad97548: {report: {notUploadedBytes: 2000}}
      vm-532e0ef4: null
      vm-76137db9: null
      vm-89938f1d: null
      vm-a3227933: {report: {notUploadedBytes: 1200}}
      vm-a6783538: {report: {notUploadedBytes: 2000}}
      vm-beb13ec1: null
    rings:
      collectors/backend-worker:
        backend-worker-0: {state: LEFT}
      collectors/distributor:
        distributor-1: {state: LEFT}
      collectors/live-store:
        live-store-zone-a-0: {state: LEFT}
        live-store-zone-a-1: {state: LEFT}
      collectors/metrics-generator:
        metrics-generator-1: {state: LEFT}
      collectors/querier:
        querier-1: {state: LEFT}
    tokens:
      collectors/backend-worker backend-worker-0: null
      collectors/metrics-generator metrics-generator-1: null
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: pause a zone and one of each other target
  change:
    at: 2026-12-26T09:54:08Z
    nodes:
      vm-8a4639f3: {addr: '127.0.0.11:7946', httpPort: 3200, instance: live-store-zone-a-0}
      vm-227cd1ae: {addr: '127.0.0.20:7946', httpPort: 3200, instance: querier-1}
      vm-47245d24: {addr: '127.0.0.24:7946', httpPort: 3200, instance: metrics-generator-1}
      vm-66303a02: {addr: '127.0.0.21:7946', httpPort: 3200, instance: backend-worker-0}
      vm-b23a091e: {addr: '127.0.0.12:7946', httpPort: 3200, instance: live-store-zone-a-1}
      vm-e9dc0c91: {addr: '127.0.0.18:7946', httpPort: 3200, instance: distributor-1}
    processes:
      vm-2d7b984a: {report: {notUploadedBytes: 2640}}
      vm-8a4639f3: {host: 127.0.0.11, instances: [live-store-zone-a-0], node: '127.0.0.11:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-a-0], lookbackSeconds: 900, notUploadedBytes: 3014, phases: {label: {uses: tempod}, stores: {live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [partitions]}, roles: [live-store], url: 'http://127.0.0.11:3200'}
      vm-8ad97548: {report: {notUploadedBytes: 3760}}
      vm-227cd1ae: {host: 127.0.0.20, instances: [querier-1], node: '127.0.0.20:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [querier-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [ingester], writePaths: [partitions]}, roles: [querier], url: 'http://127.0.0.20:3200'}
      vm-47245d24: {host: 127.0.0.24, instances: [metrics-generator-1], node: '127.0.0.24:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [partitions]}, roles: [metrics-generator], url: 'http://127.0.0.24:3200'}
      vm-66303a02: {host: 127.0.0.21, instances: [backend-worker-0], node: '127.0.0.21:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [ingester], writePaths: [partitions]}, roles: [backend-worker], url: 'http://127.0.0.21:3200'}
      vm-a3227933: {report: {notUploadedBytes: 2640}}
      vm-a6783538: {report: {notUploadedBytes: 3760}}
      vm-b23a091e: {host: 127.0.0.12, instances: [live-store-zone-a-1], node: '127.0.0.12:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-a-1], lookbackSeconds: 900, notUploadedBytes: 4238, phases: {label: {uses: tempod}, stores: {live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [partitions]}, roles: [live-store], url: 'http://127.0.0.12:3200'}
      vm-e9dc0c91: {host: 127.0.0.18, instances: [distributor-1], node: '127.0.0.18:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [distributor-1], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [ingester], writePaths: [partitions]}, roles: [distributor], url: 'http://127.0.0.18:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-0: {registered: 1798278836, state: ACTIVE}
      collectors/distributor:
        distributor-1: {registered: 1798278836, state: ACTIVE}
      collectors/live-store:
        live-store-zone-a-0: {registered: 1798278836, state: ACTIVE}
        live-store-zone-a-1: {registered: 1798278836, state: ACTIVE}
      collectors/metrics-generator:
        metrics-generator-1: {registered: 1798278836, state: ACTIVE}
      collectors/querier:
        querier-1: {registered: 1798278836, state: ACTIVE}
    tokens:
      collectors/backend-worker backend-worker-0: AVYsSwH4XXoB/LcKAoInogSb5zcEnSPNBPTuCwUNSzUFWP6zBeqhcwdjVNAHrp+bCBCLvgicTYoIyIVZCpFtdwqrBvYKt+CgCr1kswuzDf4L9ZCIDAxq3wyc6BANfJc8DZU4/A3xVeAOEYK0DsyD+w8Po7gPiAkvD5h73A+bqGwP1/YPEB1mIxC854USKYA5E1Fj3hOB3WUUE4NAFJ0L7xTwzFkU/WAkFP+IHxUFtjAVcI6dFhT3ZBZUfNcXTH82F+EVmBmk82QaO/QlGpohXRqfQ4cazuJ+G2O93Bt1O3Mbq+VvG8oBixw3b1oeMkbrHoWzPx8C7bkfPKY7H6Wdmh/YQGIgceerIIY1tyF8NXIh3PnxIfyJ3yIBSLEiOZ77IkZQjCK1jPQi20y4IxEkNCPFro8lSJxgJZ+8OyX/LNsnVFwuJ+cqWiglS68oV3xKKQO8HCmakgIqx+4BKsigbCr4pcErOcmtK9Ov7CvuwLUsPpMxLEe6liyq5MQs4VNtLUTqoi2bJNwvIGjFL37bhDA5sg8wwFwhMVRf7jHPmz4yN9mjMl593jMHMiw0GZJRNF3MPjSbD+40nGTNNdsSRjb/Qgc4Wf3cONgqFDqu1686vHD7Ox2qqDv2xy4877PDPUpAGj20Ti4+EwsUPhcvjT4cLtc+jm2RPpRq/D61FHs/RvyhQDTvs0DYeHpBVkKuQcpZs0HhB+BCBfV7Qp4xCkMEL9BDsi1bRJBK9EScd5FEt5u/RRtPOUXgMx5GTpkORqrV00cp9/FIwCrqSdKSjUoOeJ1KUEoBSmZoJ0qKo8JLC3kCS6OzRUu3oIlMM4ouTHoXAEyhvuJM0fGPTY9kfk2cS/VNn16uTb08Jk50jkhOlEwqTrvH3FCSEg1RS94pUWVUNlFwi29RiCvDUZv4GVN9Ie5TzfjgU88W7VPvr2ZT+x7fVA8oIlQW691UoRAmVP3K3FUOOFdVGrbgVdLcvFYOGFRXcdbnWEX1n1lgddpZsAUrWb48SlpEOkFaiXTdW0RXG1xDdKJcWVj3XZVoq18MhvxfdAunYFy18GDhIEphyYNwYyNCwWPH2eRjz4TgZAcDN2Qk5FllO+m2ZYCT5GYdBsNm0rHGZuqkK2eK04FnzeO/admnMWqG/9pq9Rr+a5LcPGvS7rtscfpRbKiDRW1GEt1tqjeVbg56om4vKuZud+ypbsQkxG90efBvtJmCb+HxLnBekwhwmx5McXvX73IJZ6Jyq8oKc0if2HPcwSFz6ueZdBeBRXR5i5F0h8gddKB5qXTe0pl1jvYodysL83frJ1h4CgHdeFRYXHi9Lj541G3PeUYag3pTKhB7EAFeez4Y9ntg7v98clIffIlAWXyozwx8q6eefYy9SX4rs5h+P8Aofo4b437Nrw5/oTSggJNP74DtpKiBJA/mgZBCS4HTQA+Cw2hyguedEoNsoMKD312shEU4FYR+QZ2E5uZchZfePIftwfmI5brkiRrRC4lFC1CKNYELivZDBIsScrWMwjgJjT68dY1Df9+NT4bxjZfKF44iKdqPGQmsjxoLXI9PXPqQkdXlkRGZ/pFD3bSRbqnPkkq0fpJPVpOSugP0kuABZpMQ2FaTJuyqlEn8N5RN2KuU6tG/lQIjqpUwWP6VisNbldD5t5ap2t+Xu8SxmF++xJjYf4CZSY/EmmEScprQrtKa/1qSmwL3fpsRtlCbGlCNnA2g15wb6AOcfOVvnKxRQ51XAr+dW11bnXAbjZ20mlqeaMXaoNENUKFRV2ShwnOFovv7aKQF0XGkCcMupFf7tKR9rvykf38kpOsOtKVbLbSleXMgprloEKdsOwaoLnNkqH/Team7/FurAl9Bq6dPdqzTZ4atDTuDrVT36K1YrNqtXxybrYZoZ63M5byuWcNwr/gTH7BTUZuwqJ33saXhTrJXduKyXWOPsqVz37LT6G6ziN6Xs5n+qbO9/++0sqLFtZaMFLa0JiG228MZtwFv6beWKn24McEUuJP2Krjt9165TOOPuXWoAbmySV66YFJ8uoTi/brmwYq69cNUuvjyh7sGpQ+7uvV4u+8j1bvwjIS8LlmdvDxNc7xi2rS86UrGvRfYBb1FhCy+JGi1vqhTgb7e5+K/mtxjwF6AzsByJyrAiRrowI1DdsE/rAPCFDcCwyZf4MQnhH3E/ga0xe+yqsZtvr3GkeLoxrhPqsikqfjJDuFQyaxMGcnhG2rKgNb9y9hZI8xcGnXM5KDxzTqaBs+KMrjP6Vqb0G47RNGy51DTkUV107qlRNPahXzT7osP1axdpNXsUkLWQ9iC13vhCtem+v7X42Np2IeGL9kGmPzZYpwr2gKEmtqfnobbY8bP3lf4F964fEnffL3l34MFDt/BIIrf0Y7y4N26fOH1BkjiN2nl4jlvIeKXGbnimVZR4tLHQuMIuUvjneGS4+i7V+QB8v3kG3Hj5JKnveTcmArlewuS5jX5v+Z9XfnmfqhK5ogJvOaej3Ln1i+06FXe3eielivpa3ph6ZBvkeoVW5HsTjrg7Ja28O0QF7ztIg+r7XKJCu3tcFvt9Li672AyKPAdGXfwgLEY8P4LOPG+nq7x2uKm8hRW7vLiXKHzEBgg9MkDRfbeLIz28Yuu92+E0vhsrTX4g0Z9+M1g/fjvdqj5OeFI+bOLk/oqBO36V9Wt+yHH/ftwJb/7ymJ0/DGdvvxrCxH8g4Py/Lua4/32x3j+eO2P/ocyd/8J+Lk=
      collectors/metrics-generator metrics-generator-1: ABXx/QDul7gBD4UIAa+IgAG/ggoGqiXWBv23ZwkVGvwJ9QknCpe+eQ2UkPoN1jj0D5kzhBEXvpkRawcvEkPasBNJuncThzE6E7qEpRPe9KMUwl1ZFkNmCBb9yf8XhkIzGWkq5xmZgGoaf/GrGwV5YBtfZZ4cQ7GtHKARVBzph8sdCRRFHRZjdB0qBFEeqIQEINFguCGiCkAjFEmfI2vOsCPBjL4nCH1hKAwoNihLzkEqxl1JK5km/SuvJmUuc7QpLpEpXC9GorQv710XMSlG0TIggssyRH1rMn4+gjNFuno046JNNwZm9zecq2k5iNalPBTrDz1QbuQ+7EQ5PyUvFj+fJEhCA0VDQq4zjEL4feRDUochQ+B3MEaFsypHKvijSDXLX0na5T1KIGOwSo9YgEq9KqZL+P1ATQEnxE0BcnJNtbjpTiUOWE58ULNOgwB3TtEl4U8NB9xPLnqkT2VjAFF9hd1Ru95jUpkhVFVn33lWZZuvVmpRUVbSMbNYpFB9WKV0HF2KP89fziBaY/s2NmSGRd5k3Z88ZYEOgWaKhq1oP9Aza1HWpmx8QuNvac7nb4RnbHDRrrZw7ejvcpP1wXLkI35zcjHHdTYNMHVeQV91Y8pudW9MxXhvCHd4hh+ueYKoG3qZKe565KM2fi4TsX9ISOmAJz18gFBElYFkCBaD3AZ3hTZtsIXV8YCG7r9ViVAv+olWGjuJ6Ezhieh9HYvte7uN2viQjw6znY8YYwCQGxk6kTuA9pIOc2KSS2T5ku2o6pM8bqWTf6B4lY81CZXLFyObZT5snFva2JzDEt2dao8tnYAQop4zMxqgIFcioETYR6D2DrOhJslqpE+DoaRzQCCkqmJApL1WVaUxJCincapAqDsLoahv7JOqMCJuqx/QU6s8zJyrYxykrNgz3626FtiuGl4Nr7ADOrBKV+iwVI95shllkrMcLyS0Od1AtKk96bUPghK1Qihtt98Vv7f8t4a4q/ewuVgoPruZaHi8O931vurDSL9UhSPASiv5xJ+CK8Sxs2TFHRJQxaC9UMXzli/HRMedx3SgWcgnMi7KPtg2yuz5sM0LHFnOaJYP0CK/HdCYua3Q2tSD0dBRzdPwWTzUsUiN1QgWWtYhfk3WQxYP1mU8XdcOYZfXPk3s2I5MAtjzDe/Zt5e82qyo3drie3HbEH8B3XIDYN5tse/e6VLq4HFW7uDKj8XiXMyo44prfOZ5XJruMW6/7lSsj+76iL/vtyIE8LKH//EgJ0rxPwwQ8czvWvKJWXfyqV1b8sZSEfO+ynL0me7o9Jn+DPURURT2gWja9wwr0ff6UVT4NyJq+FTrMvns32P6Ddzf/VL/Qf4Y9dD/BkeQ//4DLg==
  stop: [backend-worker-1, distributor-1, live-store-zone-c-0, live-store-zone-c-1, metrics-generator-0, querier-0]
  by: pause
  after: {writes: 80, failedWrites: 0, queries: 24, failedQueries: 0, missing: 0}
  routine: true
- step: after the pause of a zone and one of each other target
  change:
    at: 2026-12-26T09:54:26Z
    failed:
      127.0.0.15:7946: unanswered
      127.0.0.16:7946: unanswered
      127.0.0.18:7946: unanswered
      127.0.0.19:7946: unanswered
      127.0.0.22:7946: unanswered
      127.0.0.23:7946: unanswered
    nodes:
      vm-1c71317a: {state: suspect}
      vm-2d7b984a: {state: suspect}
      vm-685068ac: {state: suspect}
      vm-c6c4f2cf: {state: suspect}
      vm-e9dc0c91: {state: suspect}
    processes:
      vm-1c71317a: null
      vm-2d7b984a: null
      vm-8a4639f3: {report: {notUploadedBytes: 5174}}
      vm-8ad97548: null
      vm-685068ac: null
      vm-a3227933: {report: {notUploadedBytes: 4800}}
      vm-a6783538: {report: {notUploadedBytes: 6720}}
      vm-b23a091e: {report: {notUploadedBytes: 7198}}
      vm-c6c4f2cf: null
      vm-e9dc0c91: null
    rings:
      collectors/backend-worker:
        backend-worker-1: {age: 19}
      collectors/distributor:
        distributor-1: {age: 18}
      collectors/live-store:
        live-store-zone-c-0: {age: 20}
        live-store-zone-c-1: {age: 20}
      collectors/metrics-generator:
        metrics-generator-0: {age: 19}
      collectors/querier:
        querier-0: {age: 20}
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T09:54:47Z
    failed: null
    nodes:
      vm-1c71317a: {state: null}
      vm-2d7b984a: {state: null}
      vm-4ae617be: null
      vm-6b2f67fc: null
      vm-532e0ef4: null
      vm-76137db9: null
      vm-89938f1d: null
      vm-685068ac: {state: null}
      vm-beb13ec1: null
      vm-c6c4f2cf: {state: null}
      vm-e9dc0c91: {state: null}
    processes:
      vm-1c71317a: {host: 127.0.0.19, instances: [querier-0], node: '127.0.0.19:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [querier-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [ingester], writePaths: [partitions]}, roles: [querier], url: 'http://127.0.0.19:3200'}
      vm-2d7b984a: {host: 127.0.0.15, instances: [live-store-zone-c-0], node: '127.0.0.15:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-c-0], lookbackSeconds: 900, notUploadedBytes: 6924, phases: {label: {uses: tempod}, stores: {live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [partitions]}, roles: [live-store], url: 'http://127.0.0.15:3200'}
      vm-8a4639f3: {report: {notUploadedBytes: 6534}}
      vm-8ad97548: {host: 127.0.0.16, instances: [live-store-zone-c-1], node: '127.0.0.16:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-c-1], lookbackSeconds: 900, notUploadedBytes: 9480, phases: {label: {uses: tempod}, stores: {live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [partitions]}, roles: [live-store], url: 'http://127.0.0.16:3200'}
      vm-685068ac: {host: 127.0.0.22, instances: [backend-worker-1], node: '127.0.0.22:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [ingester], writePaths: [partitions]}, roles: [backend-worker], url: 'http://127.0.0.22:3200'}
      vm-a3227933: {report: {notUploadedBytes: 6160}}
      vm-a6783538: {report: {notUploadedBytes: 8560}}
      vm-b23a091e: {report: {notUploadedBytes: 9038}}
      vm-c6c4f2cf: {host: 127.0.0.23, instances: [metrics-generator-0], node: '127.0.0.23:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [partitions]}, roles: [metrics-generator], url: 'http://127.0.0.23:3200'}
      vm-e9dc0c91: {host: 127.0.0.18, instances: [distributor-1], node: '127.0.0.18:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [distributor-1], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [ingester], writePaths: [partitions]}, roles: [distributor], url: 'http://127.0.0.18:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-1: {age: null}
      collectors/distributor:
        distributor-1: {age: null}
      collectors/live-store:
        live-store-zone-c-0: {age: null}
        live-store-zone-c-1: {age: null}
      collectors/metrics-generator:
        metrics-generator-0: {age: null}
      collectors/querier:
        querier-0: {age: null}
  stop: [backend-worker-0, backend-worker-1, distributor-0, live-store-zone-a-0, live-store-zone-a-1, metrics-generator-0, metrics-generator-1, querier-0]
  by: kill
  after: {writes: 68, failedWrites: 0, queries: 21, failedQueries: 0, missing: 0}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T09:55:05Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.12:7946: refused
      127.0.0.17:7946: refused
      127.0.0.19:7946: refused
      127.0.0.21:7946: refused
      127.0.0.22:7946: refused
      127.0.0.23:7946: refused
      127.0.0.24:7946: refused
    from: 127.0.0.20:7946
    nodes:
      vm-1c71317a: {state: suspect}
      vm-0209f065: {state: suspect}
      vm-47245d24: {state: suspect}
      vm-685068ac: {state: suspect}
      vm-b23a091e: {state: suspect}
      vm-c6c4f2cf: {state: suspect}
    processes:
      vm-1c71317a: null
      vm-2d7b984a: {report: {notUploadedBytes: 8524}}
      vm-8a4639f3: null
      vm-8ad97548: {report: {notUploadedBytes: 11720}}
      vm-0209f065: null
      vm-47245d24: null
      vm-66303a02: null
      vm-685068ac: null
      vm-a3227933: {report: {notUploadedBytes: 7760}}
      vm-a6783538: {report: {notUploadedBytes: 10800}}
      vm-b23a091e: null
      vm-c6c4f2cf: null
    rings:
      collectors/backend-worker:
        backend-worker-0: {age: 21}
        backend-worker-1: {age: 19}
      collectors/distributor:
        distributor-0: {age: 20}
      collectors/live-store:
        live-store-zone-a-0: {age: 21}
        live-store-zone-a-1: {age: 21}
      collectors/metrics-generator:
        metrics-generator-0: {age: 19}
        metrics-generator-1: {age: 18}
      collectors/querier:
        querier-0: {age: 19}
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill two live-stores
  change:
    at: 2026-12-26T09:55:21Z
    failed: null
    nodes:
      vm-1c71317a: {state: dead}
      vm-2e85fffe: {addr: '127.0.0.22:7946', httpPort: 3200, instance: backend-worker-1}
      vm-6abe87db: {addr: '127.0.0.19:7946', httpPort: 3200, instance: querier-0}
      vm-97cdca5d: {addr: '127.0.0.24:7946', httpPort: 3200, instance: metrics-generator-1}
      vm-120cc0e0: {addr: '127.0.0.21:7946', httpPort: 3200, instance: backend-worker-0}
      vm-0209f065: {state: dead}
      vm-66303a02: {state: suspect}
      vm-685068ac: {state: dead}
      vm-a2cde48b: {addr: '127.0.0.23:7946', httpPort: 3200, instance: metrics-generator-0}
      vm-aa9b28d6: {addr: '127.0.0.17:7946', httpPort: 3200, instance: distributor-0}
      vm-b23a091e: {state: dead}
      vm-bb6be1a8: {addr: '127.0.0.11:7946', httpPort: 3200, instance: live-store-zone-a-0}
      vm-db862801: {addr: '127.0.0.12:7946', httpPort: 3200, instance: live-store-zone-a-1}
    processes:
      vm-2d7b984a: {report: {notUploadedBytes: 10525}}
      vm-2e85fffe: {host: 127.0.0.22, instances: [backend-worker-1], node: '127.0.0.22:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [ingester], writePaths: [partitions]}, roles: [backend-worker], url: 'http://127.0.0.22:3200'}
      vm-6abe87db: {host: 127.0.0.19, instances: [querier-0], node: '127.0.0.19:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [querier-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [ingester], writePaths: [partitions]}, roles: [querier], url: 'http://127.0.0.19:3200'}
      vm-8a4639f3: {host: 127.0.0.11, instances: [live-store-zone-a-0], node: '127.0.0.11:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-a-0], lookbackSeconds: 900, notUploadedBytes: 10286, phases: {label: {uses: tempod}, stores: {live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [partitions]}, roles: [live-store], url: 'http://127.0.0.11:3200'}
      vm-8ad97548: {report: {notUploadedBytes: 14573}}
      vm-120cc0e0: {host: 127.0.0.21, instances: [backend-worker-0], node: '127.0.0.21:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [ingester], writePaths: [partitions]}, roles: [backend-worker], url: 'http://127.0.0.21:3200'}
      vm-47245d24: {host: 127.0.0.24, instances: [metrics-generator-1], node: '127.0.0.24:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [partitions]}, roles: [metrics-generator], url: 'http://127.0.0.24:3200'}
      vm-a2cde48b: {host: 127.0.0.23, instances: [metrics-generator-0], node: '127.0.0.23:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [partitions]}, roles: [metrics-generator], url: 'http://127.0.0.23:3200'}
      vm-a3227933: {report: {notUploadedBytes: 9761}}
      vm-a6783538: {report: {notUploadedBytes: 13653}}
      vm-aa9b28d6: {host: 127.0.0.17, instances: [distributor-0], node: '127.0.0.17:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: cbf29ce484222325}, instances: [distributor-0], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [ingester], writePaths: [partitions]}, roles: [distributor], url: 'http://127.0.0.17:3200'}
      vm-db862801: {host: 127.0.0.12, instances: [live-store-zone-a-1], node: '127.0.0.12:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [live-store-zone-a-1], lookbackSeconds: 900, notUploadedBytes: 14330, phases: {label: {uses: tempod}, stores: {live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [live-store], unused: [ingester], writePaths: [partitions]}, roles: [live-store], url: 'http://127.0.0.12:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-0: {age: null}
        backend-worker-1: {age: null}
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
  stop: [live-store-zone-a-0, live-store-zone-b-0]
  by: kill
  after: {writes: 92, failedWrites: 35, queries: 23, failedQueries: 21, missing: 0}
- step: after the kill of two live-stores
  change:
    at: 2026-12-26T09:55:39Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.13:7946: refused
    nodes:
      vm-8a4639f3: {state: suspect}
      vm-47245d24: {state: dead}
      vm-bb6be1a8: {state: suspect}
      vm-c6c4f2cf: {state: dead}
    processes:
      vm-2d7b984a: {report: {notUploadedBytes: 11965}}
      vm-8a4639f3: null
      vm-8ad97548: {report: {notUploadedBytes: 16813}}
      vm-97cdca5d: {host: 127.0.0.24, instances: [metrics-generator-1], node: '127.0.0.24:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [ingester], writePaths: [partitions]}, roles: [metrics-generator], url: 'http://127.0.0.24:3200'}
      vm-47245d24: null
      vm-a3227933: null
      vm-a6783538: {report: {notUploadedBytes: 15893}}
      vm-aa9b28d6: {traffic: {calls: [{error: 'connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.11:9095: connect: connection refused"', failed: 8, instance: live-store-zone-a-0, ring: live-store, total: 8}, {error: 'connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.13:9095: connect: connection refused"', failed: 8, instance: live-store-zone-b-0, ring: live-store, total: 8}], writes: {error: 'partitions [0]: 1 healthy owners of 2 needed; unhealthy or missing: live-store-zone-a-0, live-store-zone-b-0', failed: 2, total: 8}}}
      vm-db862801: {report: {notUploadedBytes: 16570}}
    rings:
      collectors/live-store:
        live-store-zone-a-0: {age: 18}
        live-store-zone-b-0: {age: 18}
  now: {writes: 12, failedWrites: 7, queries: 3, failedQueries: 3, missing: 0}
