# tempod, replicated path, three zones. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T10:00:29Z
    from: 127.0.0.15:7946
    label: tempod
    nodes:
      vm-2af7cf87: {addr: '127.0.0.14:7946', httpPort: 3200, instance: ingester-zone-b-1}
      vm-3ad44a18: {addr: '127.0.0.11:7946', httpPort: 3200, instance: ingester-zone-a-0}
      vm-6a926dce: {addr: '127.0.0.24:7946', httpPort: 3200, instance: metrics-generator-1}
      vm-8e8cf547: {addr: '127.0.0.18:7946', httpPort: 3200, instance: distributor-1}
      vm-9b1ebcfd: {addr: '127.0.0.20:7946', httpPort: 3200, instance: querier-1}
      vm-057c5a0b: {addr: '127.0.0.15:7946', httpPort: 3200, instance: ingester-zone-c-0}
      vm-66e6e373: {addr: '127.0.0.12:7946', httpPort: 3200, instance: ingester-zone-a-1}
      vm-83b08e0b: {addr: '127.0.0.23:7946', httpPort: 3200, instance: metrics-generator-0}
      vm-454ff2be: {addr: '127.0.0.25:7946', httpPort: 3200, instance: query-frontend-0}
      vm-3101bea1: {addr: '127.0.0.21:7946', httpPort: 3200, instance: backend-worker-0}
      vm-87176127: {addr: '127.0.0.22:7946', httpPort: 3200, instance: backend-worker-1}
      vm-f0fdd7c8: {addr: '127.0.0.17:7946', httpPort: 3200, instance: distributor-0}
      vm-f15dff05: {addr: '127.0.0.19:7946', httpPort: 3200, instance: querier-0}
      vm-f206d305: {addr: '127.0.0.16:7946', httpPort: 3200, instance: ingester-zone-c-1}
      vm-fff25c82: {addr: '127.0.0.13:7946', httpPort: 3200, instance: ingester-zone-b-0}
    processes:
      vm-2af7cf87: {host: 127.0.0.14, instances: [ingester-zone-b-1], node: '127.0.0.14:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {own: {notUploadedBytes: 480, uncopied: [ingester-zone-a-0, ingester-zone-a-1, ingester-zone-b-0, ingester-zone-c-0, ingester-zone-c-1]}, owners: b13b6e00cd99c7ba}, instances: [ingester-zone-b-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [ingester], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [ingester], url: 'http://127.0.0.14:3200'}
      vm-3ad44a18: {host: 127.0.0.11, instances: [ingester-zone-a-0], node: '127.0.0.11:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {own: {notUploadedBytes: 480, uncopied: [ingester-zone-a-1, ingester-zone-b-0, ingester-zone-b-1, ingester-zone-c-0, ingester-zone-c-1]}, owners: b13b6e00cd99c7ba}, instances: [ingester-zone-a-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [ingester], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [ingester], url: 'http://127.0.0.11:3200'}
      vm-6a926dce: {host: 127.0.0.24, instances: [metrics-generator-1], node: '127.0.0.24:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [metrics-generator], url: 'http://127.0.0.24:3200'}
      vm-8e8cf547: {host: 127.0.0.18, instances: [distributor-1], node: '127.0.0.18:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: b13b6e00cd99c7ba}, instances: [distributor-1], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [distributor], url: 'http://127.0.0.18:3200'}
      vm-9b1ebcfd: {host: 127.0.0.20, instances: [querier-1], node: '127.0.0.20:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: b13b6e00cd99c7ba}, instances: [querier-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [querier], url: 'http://127.0.0.20:3200'}
      vm-057c5a0b: {host: 127.0.0.15, instances: [ingester-zone-c-0], node: '127.0.0.15:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {own: {notUploadedBytes: 560, uncopied: [ingester-zone-a-0, ingester-zone-a-1, ingester-zone-b-0, ingester-zone-b-1, ingester-zone-c-1]}, owners: b13b6e00cd99c7ba}, instances: [ingester-zone-c-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [ingester], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [ingester], url: 'http://127.0.0.15:3200'}
      vm-66e6e373: {host: 127.0.0.12, instances: [ingester-zone-a-1], node: '127.0.0.12:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {own: {notUploadedBytes: 480, uncopied: [ingester-zone-a-0, ingester-zone-b-0, ingester-zone-b-1, ingester-zone-c-0, ingester-zone-c-1]}, owners: b13b6e00cd99c7ba}, instances: [ingester-zone-a-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [ingester], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [ingester], url: 'http://127.0.0.12:3200'}
      vm-83b08e0b: {host: 127.0.0.23, instances: [metrics-generator-0], node: '127.0.0.23:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [metrics-generator], url: 'http://127.0.0.23:3200'}
      vm-454ff2be: {host: 127.0.0.25, instances: [query-frontend-0], node: '127.0.0.25:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [query-frontend-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [query-frontend], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [query-frontend], url: 'http://127.0.0.25:3200'}
      vm-3101bea1: {host: 127.0.0.21, instances: [backend-worker-0], node: '127.0.0.21:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [backend-worker], url: 'http://127.0.0.21:3200'}
      vm-87176127: {host: 127.0.0.22, instances: [backend-worker-1], node: '127.0.0.22:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [backend-worker], url: 'http://127.0.0.22:3200'}
      vm-f0fdd7c8: {host: 127.0.0.17, instances: [distributor-0], node: '127.0.0.17:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: b13b6e00cd99c7ba}, instances: [distributor-0], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [distributor], url: 'http://127.0.0.17:3200'}
      vm-f15dff05: {host: 127.0.0.19, instances: [querier-0], node: '127.0.0.19:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: b13b6e00cd99c7ba}, instances: [querier-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [querier], url: 'http://127.0.0.19:3200'}
      vm-f206d305: {host: 127.0.0.16, instances: [ingester-zone-c-1], node: '127.0.0.16:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {own: {notUploadedBytes: 564, uncopied: [ingester-zone-a-0, ingester-zone-a-1, ingester-zone-b-0, ingester-zone-b-1, ingester-zone-c-0]}, owners: b13b6e00cd99c7ba}, instances: [ingester-zone-c-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [ingester], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [ingester], url: 'http://127.0.0.16:3200'}
      vm-fff25c82: {host: 127.0.0.13, instances: [ingester-zone-b-0], node: '127.0.0.13:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {own: {notUploadedBytes: 480, uncopied: [ingester-zone-a-0, ingester-zone-a-1, ingester-zone-b-1, ingester-zone-c-0, ingester-zone-c-1]}, owners: b13b6e00cd99c7ba}, instances: [ingester-zone-b-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [ingester], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [ingester], url: 'http://127.0.0.13:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-0: {addr: '127.0.0.21:9095', registered: 1798279225, state: ACTIVE}
        backend-worker-1: {addr: '127.0.0.22:9095', registered: 1798279225, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.17:9095', registered: 1798279225, state: ACTIVE}
        distributor-1: {addr: '127.0.0.18:9095', registered: 1798279225, state: ACTIVE}
      collectors/metrics-generator:
        metrics-generator-0: {addr: '127.0.0.23:9095', registered: 1798279225, state: ACTIVE}
        metrics-generator-1: {addr: '127.0.0.24:9095', registered: 1798279225, state: ACTIVE}
      collectors/querier:
        querier-0: {addr: '127.0.0.19:9095', registered: 1798279225, state: ACTIVE}
        querier-1: {addr: '127.0.0.20:9095', registered: 1798279225, state: ACTIVE}
      collectors/ring:
        ingester-zone-a-0: {addr: '127.0.0.11:9095', registered: 1798279225, state: ACTIVE, versions: {"1852143392": 1798279225111, "2054123109": 2}, zone: zone-a}
        ingester-zone-a-1: {addr: '127.0.0.12:9095', registered: 1798279225, state: ACTIVE, versions: {"1852143392": 1798279225138, "2054123109": 2}, zone: zone-a}
        ingester-zone-b-0: {addr: '127.0.0.13:9095', registered: 1798279225, state: ACTIVE, versions: {"1852143392": 1798279225135, "2054123109": 2}, zone: zone-b}
        ingester-zone-b-1: {addr: '127.0.0.14:9095', registered: 1798279225, state: ACTIVE, versions: {"1852143392": 1798279225116, "2054123109": 2}, zone: zone-b}
        ingester-zone-c-0: {addr: '127.0.0.15:9095', registered: 1798279225, state: ACTIVE, versions: {"1852143392": 1798279225136, "2054123109": 2}, zone: zone-c}
        ingester-zone-c-1: {addr: '127.0.0.16:9095', registered: 1798279225, state: ACTIVE, versions: {"1852143392": 1798279225138, "2054123109": 2}, zone: zone-c}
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
      collectors/backend-worker backend-worker-0: AFbJNwBmttIAzcadAPgtKgEhQH0BZ9ZyAZ/AJwHj6WUB5hWEAg/jqQJSM6YFWGROBegv8gZAB3YGX0uEBybc2weTaxcIFBtqCNgrrAmYcngKKjFwC6zU6gvKBwEMJg5DDNdgJQ11ElANmOXMDfN6Pg5VLMgOni8ZD947XRBwGbQSRSKQEpYFnBPl7GcUFmLOFPKOPhVM++kV1ZXdFplgeBdtB/kXdKieF8XJIBgVP28ZrTI3GhCT9hodvbUaQW3YGn0A/hr+ICocEcYwHRAgVR1GbgEdonVgHqfvqB79SA0fB0w5H5YRvyBKoysg3nxAIgNv8CI4ZgoiWarYI+4yPCSAnigki/EUJL5GmCUzTuEnE/AEJy4fYyeNb0Yn6JqmKG9FTSirrj8o0dhrKOZk8ClZ1GspXwv6KoUgNirEpaYrK7H6K24WiSuimXgsCS3XLPW3+C4pAuIuo/B2Lrb4VC69yKou8Dh6L9LdPi/nCSUv7rd7L/fTEzAYq98wO7AtMNPWOzFPrKkyTvL6MmQhNDK0JHYzHqdPMyPmtzPSTV00huDRNSPD7jYNcMs2H4RbNjtYGzZjpVw2d8JhNxBmCTdb1nY3bYUmN+CIADhUxYg4YR0jOHnj9Tju6OI49wUoORMf/Tmf8Lc6ifp9OsmYWjsnq1Q7OjA9O1KlIztVXCY8LKq7PGLdzDx4hNw/L/lPP3Z8dD+hmilA0N/yQUFaKkFbwPBCVdibQvS5lUL9WDNDU2BDRHt340VgojhFhbBBRgn8+0bZtKpHdnHJR5IvbUh9uuBIhOetSKvC9klG/i9K8a6dS9hZB0xmFfdN3+W+Ti6zTU48HRBOykRmTuyV+E8bJH1PVZ3DT37tQ1AZIW1RPG5OUY8KSFG//tVSIGMoUws0alNFAqFTseitVCLDSlQud89Ugqh4VVJA1FV49WFVoYwhVrXCnVbYgOxXHevwVyi4HVgCDn9Y2k4RWVz1CFnnUgVadiqFWsNl3VrnQydcgvJ7XMLB+F1gnkBeEwg6X4GP1GCBb8dhjyKfYsb32WLwGltj6Xx+ZAm/CGRIOGlkl5/RZZbpMGWbqC9lxVsXZc7AWWaHnx9mpNs5ZsZGpWkAMaFqU8PIan8z+WwGf5JsU43abG2VVm4Q19tuLIfTbv5tLW81vHxvmg+OcCPBA3Bxfwlxqk9ucxQabXMVW4NzR0midCuH4HU7ENR1XboMd34S9nfm2xF37qOyeARi4HhFZCp4m4c8eLZJw3kIQdl5Zz+AecTS0nrRToh7XRWke7GI6XzfPP59QztAfU93rn2w6e196rdvfjojP36PN0J+0r8Uf/LsEoAeXmWAV6VJgJngy4EQBsGBktK5gaZcCIG1sHyB5bAegi46poNiz8WDylrChHRX/oSgjEaEzGx9hPhATYbH2gCHdWtjh6y2G4exTKuHzetOiJw53YkNl7KJQ0NdiYrVSooRyl6KR7PqisKq6osOqaOMbhpbjJT1E4y8ZcCMzQwzjYZn0I4+TeKOohZBjvfkfY8Pq22Pj7k4j+25UJAATwyQEOamkLf32pDQdYyQ5PkkkZA5wZG1RjCR7sX3kkWfAJJUEi+SZv2MkoPPc5KE0T6SkyOak+foOJRIuOeUUG29lFGVrZVcawKVf/kIlcRw2pY/gS6WP8nslm8wwZbBCeCW80m0lzAfGZlKV0iZc6ivmyAYMJuWG9GbsDV8m/9ZqZzxkEqdFEsJn1viWJ+n7WKhrUnfooVYW6LPOuOjd5hao3nVEqSNqQKlkV1HpfJvg6aRx9imrUIMp4WxAqeWSsOoka8NqNhPuakdINCpIZznqjQlCKr/UYarRXiLq2aokqvSPmatK8w1rXNtrq2JqiutoGJgrmeYNq9HMwWvkiuUr6lbd6/3qlKw0WBqsPAD3bD2i5OxOTclsX9wXbKfmYWyobrGsrWON7Lt04OzC71hs36dBLOIe4qz4vNfs/hBv7QOGuC0iQp6tP0BHLUO//212hYKtkI0N7b1QBS3XPLkuFbfDbms9qO6v1FAuxYE47soxua8brOwvPAz3b9pMvO/yBQiwMGqnMFjF1DBZyS/wXF998M4wW/ED+MdxVuDysZPbXjGiGKixrCOB8eBDSXIBojiyE5Yj8kGetPJFa5tyVj2+cmHJJfKAupZyh1OsMsnDwTLX+xtzByKfcxrIWzNcjNgzcQYzc68xzfPPtd6z2CrbtBkEKrQmILj0URxjtNMfVDT0xc51Ln5TtUfc0jVYDrk1bbyvNXPbCTWIvNc1u3T4NchvWTX6K2U2LsvZtjFMLTZsphl2zE7A9vZMmDcHe973JRVuNzBA+fdAIZg3Tu1id20lI/d9VhH3fgGZd6m4JPeqwum3sRtvd8uJenfS47l36DCUd+5ABbhm+p84zkJyOOsaZXkOG495ERhOuSZZGvk0RSh5RDqZOVBCm/l7mtO5fSCQuZTMvvmnV6j5qo1tudgpsroVPUb6IAzCOjU05HppzWr6tVAputiykzrq6Aa67qT++wdim3s71fA7PL1KO0YzIntSsDe7VLblO2D+ovuQrIF7+91NvAqqWbwZrpP8LfyQ/JtJwP0J5eN9JCFuPSfhYz06z3V9jBVFfbafNT3Mc5x+IWYxPitsWr49Jcl+UOPivlxTJL5pT3B+dPpPfpsK4z6q4jA+2F78Ptq4Vj77XUF/JPtrP02HEb9UAIB/Yp7Gf2RyyL9vEYU/glBf/7IM2g=
      collectors/backend-worker backend-worker-1: AH4lpACRf3IApF7nAVJytAKQG4MCnlJNAq0UuwOWEYQElv3OBQxcxgWpeH0F3fGgBezaHAZpdSoHbfhdB67PtghaJNIIw1XGCgceIQrB05YK7VLsDAyU+wyFeoYM9/ndDkg6wQ+OHB0Pz6NbEEVlURBmocERu0IVEiUDQBKDBg0SpaynEvk+PhNKplkT9PjuFGDlBhSu1+gU6FWuFRogVBYm6nYWKfhNFoFffxbmh9EW8k2UF1KVVhfEtAQYZ3FFGLwnohjLMCUY08smGW1NZhm7UawZzXqGGll/aBp0h+obDyl+G1q/FhtcaCYbl7JGG80thhwO2HYcg1tRHI3lxxzGtVUc5SnyHQcCQx7Gh24gK0yjIJq4sCCosx8gwHJPIkduIiLQErgjzIl0JA+TqSQVpWgkKcVSJC4jHiRNvIYlsLS/JkqHDCafCwsnsQ/xJ/IeuyieZ08o53XOKR3meSkzJ2gpwnDcKdzb4Crix4orBJsbK0+89SuoBdosJMatLK2nLS2lFGMv4YhrMOChZjFdIwExfq0ZMattkDHoi5IzDWVpMyqqgjNWnXs0pdHQNXhESTWow6I1/0lONkz2UDZttZA2xtfmNskUWTdNdmk3WJ2tOFqJNziDTzM4vyy7O5MLlTum6yQ8EK8+PDOWejxOV9E81YR7PYD3JT29PIw+aqobPqTNqj7SzTA/W1i9P9fEY0Bi+x9CRgYoQ0sjFEOEhulEgWoURJeB/0Vr8pJGB9hyRr4jjkfzMIJIPf+aSFKQrUmOkkpKKGtoSsUup0r59EpLDUG+S3y7RUuf8R9L7bJfTi+6F07UfYhO6jjUT21s9k+ELytPpu9zUDxkMFBLUkVQpCJUUO0InlG/7+ZSABWGUumzyFVA5FxWKclhVoLWB1bvH+NYXFn1WXWJj1mU9PBaLArVW6k+HFvu14Zb9OV2XBztF1ykuZdcswctXP563F0fKVFdTYOLXdwUbl4a7pJeeFxZXt0r6F7eT5VfKK/MX+iUM1/7WsRgIUBBYWHelWG63A5ip4yJYs1cqmM3UiljUB3kY46jM2Omy4pkCg8AZFSIgmTE8wxkx+FTZNMvDmTU8/BlPVwRZZLjrGYvVAtmfmbUZonWd2bzj5RnWrgiZ4z95GgOgSxoaTtKak0C/2qLkCtrB8LnazGqb2ujvQZr6efabQDmOW0THLdth7E8blEikm6+PMlwM6bHcMWp9nDQ+JhxGibucja62HJc19tyxOZgdOrB7HXejHh2JyIddsfKqXgStbx4OuZJeDymU3kObFB6dULbetnLK3s3oCt7PWtTe5UODHux/Ml8V6MJfKX6an0Ro5l9RakEfXMT9X2NxLB9wSdSfg3w734dUKF/WTelf3b9/3+khVl/ufUXgK839oFbstCBb+iAgZw+1IKJeCyCsyATgwd4ioNDqlGDXpCug2iXFIO+FFyEXv3ghG4LMITYazyFROL3hU+BhoXV2myGkE2dhpJF1obqE/qHiMXgiCrBEIjcB42JL0dJii8agopTgTiKVF1givh81YuubOWMVTJijHKIkIykfqmM9vscjckirI5VNzCO6o5HkFMF8JFj/0+Rjir1kmJdjZMvsZqT4p9plDiKEZQ/Ph2UeV7+lLwa7ZWo7IKWo+R5l+VRLJhsHNqYfO7NmJj7W5j5AEuZGoUFmiYTvZspvoacr+aWnRXixZ0nC0edqrzinmzO3p6J+cafHQIPn100OZ/ATbCf9j4loGIcR6CgxdigydvBodqgLqMVhNWjQbm6o4dzCKQWoYikMnBUpEh8SaRQmO2khPY2pWup8aaIKP6nHvM/p9AnU6f/xI2oWUuBqPMIkKkBb/mpFa6hqhrJh6pJXTKqYuKxqxjnu6wDvFeuQw97rklG+66ruOqvUp4GsFN2eLCf/v6wrFoBsVqNbrIPuB2ycPIBss2fALLfmKWzPF/Qs0knG7QFC/W0DAibtFUUjbSqhEe0rn0DtRehYbYAB7K2Pxpstn3NBbap6Gu3JzBUuA0x4bgvMR64bN7YuMQ9S7ke2eC5bH7MubRqdbnD/3657xsevAeehL1Wuzu9izwuvrFpr761+Y2+yjeuwE8XX8BxC8LDjS7Lw91SoMVFQr/FSkxMxkp7m8bbh0DG/O+7x/f5+slWw6rJY+lsya9fRsoexQ7K7/4Qy9dLrswMZtXMSnyWzR/pAs6pNO3QZgXO0VQF/dHVhjfR4YpE0oCoctKG5PLUjcGI1O92wNVm9TvVndtw1im/0dZWyvjWm9Sh1yNYndggHPjYj6lg2LP07Ni4BzvZMJoz2efa9ts4QsnbYAHq23DIHNuREZjcEZHQ3EKvh9xTiWTc/K7M3bPctN4mcZffLlSm3/fhKOBJzMvhRq1U4Y+MQOGr5H7iRgCW4od9IOK6bAjjM3pk45rCs+PGA5jkbRXS5an9VuXHkBPl0iA55kVApOZPSWrm59zP5ukQ7ubu/qjnB4C55xNPOudrT1DoGYRL6FlahOlfeVzpYQkm66fz+uvGPRrtBK747Qgvvu0kIXLtMRNB7UJlu+2DJcbuJX5O7kQIFu5kFD7udMoL7xHTzO+Or6Tv9CvT7/6eSPBg/0fwbPZ38SCjvPE/ulXxhOLx8aZdQ/IUrA3zKqSS89xzLfQwGi720xpv9yqrffehhTz35YGz+AAL6vjvpeL6BnRz+jyrBPuV64z7uLPK+93em/xXnVj8iKvx/V4FW/6BVMQ=
      collectors/metrics-generator metrics-generator-0: ANHWTQGFzKMCB2jGAoXrEALQCJADIqKoAzv5qQVj1eIGhtf0Brm7PQcHV8AInIaUCQjBZQlkTokJ2Y/JCjKmIQpFYMcLPAq5DAC8SAwNLKoPV52BD8hcpBDn57ARXPPwEZWiNRI5bV4SRviCE1UfwhVwWKkWW6TsFmq4WBfH7d8aMhkhGnEbGxrYDHcdUPjRHauHJR6B/sEgXtHBISglGCGJ1kYiBW+OI+CvaSg0uVksKX6KLuHXTy9MMVkvaUm5L3uMKjF5cxExgzvqMaoCkDIg4MEz0s8SNACPkzR6fLE1X65aODfYHDu6NjA79tVCPLyloj5gVGY/TIfkQLTHxkEfR7NCNVOvQ+CjdEUjTI1FqX8FR3uzJkjaqdFKWjctS2PE40uv5SFLw6NaTC2FIkzYTqJNQGRtTU9DIE8qKdxPMNqRUu0TUFWrxStV5vMgVhCh3VbMlIlXdH5EWmTKqFsRUKFdCbYJXk5MJl53EZZfYqTvX6qZZ2LfT4djxU1hZCYIfGQ9pt1k5BgzZR+lGGZDhHtoB6SXaxkd5Gs7q2dr/D+BbgQUZm4IY/JuFXXmbnUpjnBfWl5xgjTXcsjGHnQx8bR1kxNkda1nA3YIX+R2C9Eyd/xUe3g69Yx4WE6SeI/ZXHmkJfB65enAe5xtSX4D6kt/t4uagDTIVIBvAxSCOImSgn28KYQCDWWEKs9rhJTjlIUpUEmFhlYOhvmfK4cQfiOH1Q5Firmqvot9rPKL03H/jDb4lYzAy8mONw7+jtDlJJA4+0yQc/MIkMrDi5DXgdWSNNEUkjf+bJJg4FSTUcqZlgZdYpYNqbeWcnjsln2dSpb0hWOXWn6Zl+vlIJvx3umcF7jInQo1UJ4oQqOeROq9nt69PaIcZs+jZNLpo/lmiKXuyhSnw336qFESwqhlqyeqY6m5qpkijq0BlpetB8zprQ5dIK2RTA6uz3gCrtYxWa9srJqvjpiDr/3/k7Bq2Zmw0lYYtO/hU7T8l3q1TnFatVyvxbghdqe63cbxvEpOFb5xkLTAgNMPwQBmM8IoehPCMU8YwsGhRcLJEMfD+xm6xHfZMsZPZTDGxIFNxtl/+sh5bPPIp46XySRsbsojNcvNqnLXz1hJd9M4VE/Ud5Ai1M+DAtT8eHzVf4rv19VURNgnsH/YbLBa2NeR4NjoGfvbgBqP24+TiNvePQ7dKRUR3n536N9efJ/hqj8H4xcMZeNfKBzj5wZh5Ahf++WXwoXmKmFU5jeR8ud3WQ3sGaNs7R8pne1Le/ftsTvr7ca1pPBBsc7xehFo8YqFFPNGT3v4/5J6+Z+DkPp1G2D7gFpv+8e0h/viH278pyP3/myC9/6u8JX/otkJ/7KQGg==
      collectors/metrics-generator metrics-generator-1: BA6BQgZWFCsGcihDBw8e5AiyFfsKGbuNCxJNrQvr5RwMNYSyDnLOMA6s1LMOtQbnDy0LiBDr70YRilIJEeVeFxIKXz4SdpGlFaLPahcBWoIXsgu1GnATmR2YnxYd/D92IZbFdyMNP/ojLlUKI1FxOyQfa2okpbEkJSLWhShPJlQpxMdbKgGQmyoCU4gss4Z2Lm6hbS9IW14xIds8MeP0IDI5SyIyXIEWMok1qDLmFlczpqlUNRUQWTW4DFM2X4EoNmpdzza/reg2/DE2N0qzCjdeSE8309bJOlav7Tqomb87gxaIPC2+UEEZm/9Bwfh+QeLEKUWFRSVGqeKeR0lRxUfj1bFIrlmxSSdpBElqkXFKImZtSoZLK0qpY0ZKxT7hSznXw0xl9tRMfi8yTaVq6E8QdYRPXjNTUEEXEVE0UHhRbMmwU1dOBFOP4lxUpVfFVPYK4FUdFFNVtepsVh0MOliizYVaUXfyXAwySV3bmEReytklXxNg8mCAclxh/JrNYr92d2Q0zn5kjUMjZUzJAmXt6vpnDKNaZ9OkZGj9Vu1qNBXtakJNFGpXbXZqwdlaa4jI6GuLxpZt7v81bl1k3G6Ne3NwhHXLc9hOMnb/z4R4bXmYeScY1HtcO6d74XMnfGNtt3xnAch8odYvfRrh+n1jYRJ+LQJqfrtEfn9NWBZ/UcoHgif8w4MfLdmDNmzuhPryTYclOuOJRcqditkSJYtQ6PqLuJ56jWZRUI2rCXmN3qmaj6B9aZBTZBGQafXlkTTBA5JHpu6TXrzblSMWJZWTdfiVuyzhloiKq5ivgRCY0ZyImPfpVZkAl12ZMnMTmfTN1pqFxdGbAhcTmwbBcZvXqTOeM7zqnoVu7J7ahoKfpYe3oTR1xaHYiv+ivX1DouqG/6QAf/qkh+k4pMU1HaUlEJ+lspqlpgESTafB49+oEbe1qMCUTqr/kYqrFViyrmpnBq6t9UqvUitnsAwm9bCBDvGwhXTrsYcZSrJif7yyez+Ls7qVKbPLfW201TCStiepj7lLqTu6x1l1ut+JILyxlxS+Sp5Wvmmynb/NIz3B1+SLww3gbcQPiInGfcnuxpXa+caaoQTIVL75yertYNDPQsvRdcQM0dFxuNIVWgbU3lHx1zLjDNdxMdXYe9rC2JkH3drWQRHdynR33lI1Ud74BPvfVwVP35zrq+AqTavggDRi4opmUuMJYJ7k928/5x0LfOfASiXoTKTz6HXuw+kgfsTrKt+K629vQ+vJ6rDs4dat7Q4CDe4oxDbuUi0S7nXbrvBQ2JHyWRle8wPBYfMFMYPz4iD89DMA9fR8xOD3EgUd92AcBfq+Ib/76ykA/Wvg2f2QQ/z/DVl3/9H/rg==
      collectors/ring ingester-zone-a-0: ACofEgFSyYAB0V/jBgV+MQl1jKoKbQqVC6TdZgzVEkANNuAiEGCbHRItX3cWYyxWFo7VPxalAdcXSjVSGBzUeRq1ceEbSUw1G41Q6xwuTuccsBpwHU/oxB16tM4e9aBgKiiorCuc6dcsVP4FLgQdKTFa354zHq6gNEmmqjjmXcM5tnSiOny2Sz0XpUU+RKRkP2ZCoEEAH8VBd+xqQ76XqkQn74xFonGZSfTR1UoIcihMzYUDUuaHjFXTmcFWt8ykVu56kVl7WHtcZ6P/XfWB1V/kEKpgFBI0Zobyombxl4xqe2w5bZ6FAG9yeOZw2KG7chlbsnPx0Kp0K+OtecoTQ38xmnN/jU7Df5TuZIG/NDiE4tvsh1OXzYoEkMGKSF57i0In0Y1QEWGNwXfKkJimHJbAPZaZNzV0mgBG1Zrzn1WbgembnRcW+aHgEFSkRKvupKRKI6b0Z5SpoozQqfSI7qrYrbmtEEEzrunMZK+GUiOxDuiIscQhc7PorB24XT3Vuu0iqb2HXxG/zmViwg+l7sNJTaLEASYRx5jZA8wroKzM4YgQzSOdiM2Q8VLPrJxg0eEUp9IrfF/ST44H2+rgSt/IZaHjrFGw6LECb+muE3PrRzjn7s3XI/I8L0LzTbp390Fyy/iCxf345njQ+S6WLvli5q/6W4jT+4a//v83O+E=
      collectors/ring ingester-zone-a-1: AL5wawGSEhgD61f/B71wawnxSEgLCOz1DDz1sw0F+B4Oy6rfEUb31RRIKTcWeP/DFpnrghb3mZsXs4N4GWkY8Rr/XpYba00iG93PfhxvNBwc//zLHWVOpB44IBMkjvvFKuLIWiv48i4tLIgXL691vTI8v5oztCgeNpf7IDlOZrA6GZMwO8oqlz2uHBo+1XMpQDMrZEE8BI5CmzxXQ/NA6ETlJ0BHy5KISf6hnktq+dlP2de8VF0N7VZFrm5W0yKPWDTn3lrxeB9dLoiKXuzEm1/8EEJjTWaIZrxEV2i2fO9sDOyLboh8CXAlhdFxePwncwWTEXQO2Yx2+vTtfH3DWX9fc3Z/kR6LgKoOB4NQ/SiGGy0FiKwBsoomdyqKxTv5jEkTRI2IxI2PLQmnk6xuDJf7rFmZm7gamnnsqZs6wfqcTH31n3uOaKMSXgWkdHhEpcxKNahLcRapy4oQqmaWsqv0d0Kt/QGgrzgMS7BKlRKxaYCfstZYMrYi8qO5pR40vDouj76q4AzA7wIZwqx24MOlNJvFzOzHyeIpuMyGkejNApG9zVpGQs6evKPQxsmv0gZHKdI9hP/XHSq63dmXZOG6RhrmLoau6S+D0+p6ngntCoH78IT3SPLE74v1R3lO9+IWcvi0nZr5Cobs+Ui9nPnfMPf68R9Z/V7o0v+wqZ0=
      collectors/ring ingester-zone-b-0: AYJ+tARe5h8FkISRBkrwRgbwFe4ICzrcCogRpg2gNl0PtaXmEXo86xRN9nAYpsKLGxjb1htjp7sce4oqHevHlCAprecitq+SJE2VRyax6UIpkZ6aK26Ckiwkg2otAcdcLuCHwTBos/Exn3j2NPBjsTf2Lus517SlPj9dvUFKpBZCwYZ3RHv3YUctEIhKF3OiS5ZGlU0KogtNrhH1T3JVwFEgGqhTEU5+VO9R8lXqSWlXGLB5WDstVlnQ4mxbL1PPXMzR6F27rapd9FfdXif2117f65NiTBzLZTB7XWV4vUVlo6eGZkibTWcOcjtnrwYPaeCU42y40oNuBW1KcemGuHaJBmt4Jc7PeRWES3p2cp175JEff1nPMoKAqtKGfDtLix082IvMLUmPsFvck+2UcZSESZeVyPGnlto6H5fWMESZB52gmXLroprdSsScSqNxnIUzpp6LjJShSUPBpUsfzKiXR/StOfzxtGrnxLhpqEG6fBwsu4CHy70Y7VC/gFg5wUmO1sID+0rEOQcJxzc3/slRNMvLi44MzPAios1UuLnN+jmUz+Rs5NG8d7rS6UbG19hgPtxuAoveYPKb4fpt2+TmxZ/m3Yf+6RTq/OpV/83q6bi06+JbOO00GpzukyzK70QlDe/aipvwyWmM8uU7efYXwQ342TO6+iC3Kvy/duA=
      collectors/ring ingester-zone-b-1: A9oYdQTjtu8GPV/hBliBnAeHthsIjsYeDIF7Cw6++X8QrGOgEkgfGxZT/cAa+angGzgOwxuPRHEdZ9qjHm/D2SHjy1cjiZqcJRGmAihSWFMq0O8yLAwV9Cw88P4txqj3L/p8cDDW8eIyaAzlN3jQkzhzkKA7O/CzQUMLAUFSPfJEMPyjRMb4jkmTaxNKm4OnTJEcDU2EK2RN1/nrUQzAa1EzdYRU7yotVO95uVblNR1XTC6wWSpHfFp3huRb5yVhXbKSIV3EyTVeI+tDXiwCml+T5LBlBKJuZVxYXGWVJOZlsiqPZt8VWGc90F1oID9za6EB2m3Qu9BuOiQidZkGpHd5I4940n5qeViN1HuUX9Z8NMVegn8gQIKCNW6KdoT+i8P0y4vUZnCTjLCflE5+U5S6GKSW1+ctltyNFZjP276ZP2VsmaZ3AZwUQ1qcgQRxnIljVaCNvzSiBNxZqJFs36idI3Wx1tfPtv8Qo7nUSUi7I/+ru90ZW75UymDAq/9+wecf2MIg2A7GUW1pyB0bk8qFYFbMkdGLzU52/81a+wrOmYIs0S9nWtJJlQPTiP9P3CfdUNy0MFbgDdHb4+cyzOXmYZjn1LuQ6lVBWepWvljrfMPh7Ef7F+4gTYDvBg0E74I/Z/Ay2JzxYALj9Gp69ffFNRn57UkS+lQmGP8rB6o=
      collectors/ring ingester-zone-c-0: AP/qxAMti0oF2O9vBw3pEAdpSCkLejZ5DD3EDg0dMXkOTSoRD7OSyRHsHkgU4UW1HaxJzx6ooCoe/R1bIF55JiSVaSgm9rkvJvjn+itWnTsvgzMSML525zH4s4Iy1hBeNMcG4jXVhnI2R5GtOk20fz6wB59B8QEtQrGL1EPg1flE7oz4RQ6mMkVJNuBGyv4HR86tlUiwu6dMr+DPTczsvU4BovBR1VgWVgS0x1Y3PZxWPbG/WBfxMlmCLnBazI+uW0sELF0UtQlfSYq2X1OC4l98KsJgnnkVYLAOwmExFtdmRlKlaubK9mwZntFsnW5qcLj4HnNu9kl2xO4de3xD5X41e+p+ccCAf15VOoBEkiqFiCubh1A794gAYO2JPorSiw+rLowqVeCS2cuElPO0FpVOnC6XrxmXl8oYD5haBtGZy0FDmr2Yl53XHtKfEMcMoD4wM6M4FIeqZFPqq7PPJqxAOoKt8QTtrvpEebNMxky1RA8htqxJu7mq6k260G2au9l4rL7vxR3GBUNLxloM8sdEvbrIgp9EyN/LAMmzgjjNiz8SzwIkjc/ksAjSPWJ506O1JNcRcxXbeYOf3HGAxN19xHnebw/S3pMl0t6+ARHfXTdy4tKS/uUcaP3nTtIj6FYmsOmCg7nvzpsj8qjtpfNv6o30Hwjf9Yo2bfW+IoE=
      collectors/ring ingester-zone-c-1: Aha4lgSDM74Gc2bDBzuWAQlxuj0L2/v0DK124Q21J+APAFurEM/P3hNmqbcZRrRQHip0dR7S3FwfrcMkInnt+CXGASom99CMKSe+Yi1szr4wIM38MVuUYDJnXFIzzn7FNU5ASTYOi0Q4SpgHPH683EBQbGZCUUQPQ0kofERnrdBE/pjBRSvtbUYKFdFHTNT7SD+u8UqwOG1NPmKxTedGaE/rZmJT7PPsVh335FY6d41XKtErWM0OkFonVOJbC8l+XC/az14vH8RfToa3X2fV12ANUahgp0NtYPCRIWO7mApolmz/a4AzamxbhntuqxtXchPqqnUZ7Al5IIGdfNjR035TnMl+6AOxf9Fu0YLmOC6GbCwgh6hJzIifblqKJxGpi5z4LI+B9OuT5rhdlSEn4JZ+1vGXvJhamBIPGpkSobCaRGXrnEpZMp5z6tifp3QvobsWPKbN/mOrDAgZq/oCSa0Ym6yudaMPsSN9cLRIY9+1+CujuCuK2ro9qOS7VO9lvWSJZcJ6WG/GL6dBxs9hJMfjpsvIsTTXyUmk+MufSELORqv/z3NmotEQ9yzS8IQ51Vp8/NlFYoHb9YFD3PehNN32ZPjegRqv3qiSft8NmdjhF9VX4/dyC+Y1mHPn0nUo6OxTReyoX8bxO71j8wxl/fPHdwr01JTu9aQq3/te5vY=
  now: {writes: 16, failedWrites: 0, queries: 4, failedQueries: 0, missing: 0}
  healthy: true
- step: restart a zone and one of each other target
  change:
    at: 2026-12-26T10:00:33Z
    processes:
      vm-2af7cf87: {report: {ingesters: {own: {notUploadedBytes: 720, uncopied: null}}}}
      vm-3ad44a18: {report: {ingesters: {own: {notUploadedBytes: 800, uncopied: null}}}}
      vm-057c5a0b: {report: {ingesters: {own: {notUploadedBytes: 1040, uncopied: null}}}}
      vm-66e6e373: {report: {ingesters: {own: {notUploadedBytes: 800, uncopied: null}}}}
      vm-f206d305: {report: {ingesters: {own: {notUploadedBytes: 724, uncopied: null}}}}
      vm-fff25c82: {report: {ingesters: {own: {notUploadedBytes: 880, uncopied: null}}}}
  stop: [backend-worker-0, distributor-1, ingester-zone-a-0, ingester-zone-a-1, metrics-generator-1, querier-0]
  by: restart
  after: {writes: 36, failedWrites: 0, queries: 13, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of a zone and one of each other target
  change:
    at: 2026-12-26T10:00:40Z
    nodes:
      vm-3ad44a18: {state: left}
      vm-6a926dce: {state: left}
      vm-8e8cf547: {state: left}
      vm-66e6e373: {state: left}
      vm-3101bea1: {state: left}
      vm-f15dff05: {state: left}
    processes:
      vm-2af7cf87: {report: {ingesters: {own: {notUploadedBytes: 1360}, owners: dfa914131198e894}}}
      vm-3ad44a18: null
      vm-6a926dce: null
      vm-8e8cf547: null
      vm-9b1ebcfd: {report: {ingesters: {owners: dfa914131198e894}}}
      vm-057c5a0b: {report: {ingesters: {own: {notUploadedBytes: 1600}, owners: dfa914131198e894}}}
      vm-66e6e373: null
      vm-3101bea1: null
      vm-f0fdd7c8: {report: {ingesters: {owners: dfa914131198e894}}}
      vm-f15dff05: null
      vm-f206d305: {report: {ingesters: {own: {notUploadedBytes: 1764}, owners: dfa914131198e894}}}
      vm-fff25c82: {report: {ingesters: {own: {notUploadedBytes: 1840}, owners: dfa914131198e894}}}
    rings:
      collectors/backend-worker:
        backend-worker-0: {state: LEFT}
      collectors/distributor:
        distributor-1: {state: LEFT}
      collectors/metrics-generator:
        metrics-generator-1: {state: LEFT}
      collectors/querier:
        querier-0: {state: LEFT}
      collectors/ring:
        ingester-zone-a-0: {state: LEFT}
        ingester-zone-a-1: {state: LEFT}
    tokens:
      collectors/backend-worker backend-worker-0: null
      collectors/metrics-generator metrics-generator-1: null
      collectors/ring ingester-zone-a-0: null
      collectors/ring ingester-zone-a-1: null
  now: {writes: 8, failedWrites: 0, queries: 2, failedQueries: 0, missing: 0}
- step: pause a zone and one of each other target
  change:
    at: 2026-12-26T10:00:56Z
    nodes:
      vm-56a8c20e: {addr: '127.0.0.18:7946', httpPort: 3200, instance: distributor-1}
      vm-698d71a0: {addr: '127.0.0.21:7946', httpPort: 3200, instance: backend-worker-0}
      vm-896ebc44: {addr: '127.0.0.19:7946', httpPort: 3200, instance: querier-0}
      vm-985b2bb5: {addr: '127.0.0.12:7946', httpPort: 3200, instance: ingester-zone-a-1}
      vm-ac63e934: {addr: '127.0.0.11:7946', httpPort: 3200, instance: ingester-zone-a-0}
      vm-f1ec88ec: {addr: '127.0.0.24:7946', httpPort: 3200, instance: metrics-generator-1}
    processes:
      vm-2af7cf87: {report: {ingesters: {own: {notUploadedBytes: 2800}, owners: b13b6e00cd99c7ba}}}
      vm-9b1ebcfd: {report: {ingesters: {owners: b13b6e00cd99c7ba}}}
      vm-56a8c20e: {host: 127.0.0.18, instances: [distributor-1], node: '127.0.0.18:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: b13b6e00cd99c7ba}, instances: [distributor-1], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [distributor], url: 'http://127.0.0.18:3200'}
      vm-057c5a0b: {report: {ingesters: {own: {notUploadedBytes: 3440}, owners: b13b6e00cd99c7ba}}}
      vm-698d71a0: {host: 127.0.0.21, instances: [backend-worker-0], node: '127.0.0.21:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [backend-worker], url: 'http://127.0.0.21:3200'}
      vm-896ebc44: {host: 127.0.0.19, instances: [querier-0], node: '127.0.0.19:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: b13b6e00cd99c7ba}, instances: [querier-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [querier], url: 'http://127.0.0.19:3200'}
      vm-985b2bb5: {host: 127.0.0.12, instances: [ingester-zone-a-1], node: '127.0.0.12:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {own: {notUploadedBytes: 3556}, owners: b13b6e00cd99c7ba}, instances: [ingester-zone-a-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [ingester], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [ingester], url: 'http://127.0.0.12:3200'}
      vm-ac63e934: {host: 127.0.0.11, instances: [ingester-zone-a-0], node: '127.0.0.11:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {own: {notUploadedBytes: 3153}, owners: b13b6e00cd99c7ba}, instances: [ingester-zone-a-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [ingester], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [ingester], url: 'http://127.0.0.11:3200'}
      vm-f0fdd7c8: {report: {ingesters: {owners: b13b6e00cd99c7ba}}}
      vm-f1ec88ec: {host: 127.0.0.24, instances: [metrics-generator-1], node: '127.0.0.24:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [metrics-generator], url: 'http://127.0.0.24:3200'}
      vm-f206d305: {report: {ingesters: {own: {notUploadedBytes: 3124}, owners: b13b6e00cd99c7ba}}}
      vm-fff25c82: {report: {ingesters: {own: {notUploadedBytes: 3600}, owners: b13b6e00cd99c7ba}}}
    rings:
      collectors/backend-worker:
        backend-worker-0: {registered: 1798279244, state: ACTIVE}
      collectors/distributor:
        distributor-1: {registered: 1798279244, state: ACTIVE}
      collectors/metrics-generator:
        metrics-generator-1: {registered: 1798279244, state: ACTIVE}
      collectors/querier:
        querier-0: {registered: 1798279244, state: ACTIVE}
      collectors/ring:
        ingester-zone-a-0: {registered: 1798279244, state: ACTIVE, versions: {"1852143392": null}}
        ingester-zone-a-1: {registered: 1798279244, state: ACTIVE, versions: {"1852143392": null}}
    tokens:
      collectors/backend-worker backend-worker-0: AAw5qQBwIH8AnyoDALaluwDyEPgBYQ6pAp+9JwN2ECME7J1PBa4tfAYKb+oHO6eQCB9FFQies3QJYRB2CZGVygrhau8LQxQEDDeWKAxaJZ4MrLg9DRVUGA2fleEOH0GpDr4kLg/g8EcRAdRLEV+pbBI4MAISyNTDEsqpphLgxRcU3j58FV2w7RWydwYV/Lw9FzmSghg2nK8YSAriGG/XkBjOObgZoNsWGfo/hRoEcYEa09rsGusKHRvJCM4dVH/kHXQnuB2JCPceiCMdHvZG1SAMKB4glFedITQj4SFF52oh4IknIkBzeiKdW0AjSMZVI7dRUCV/zI0myY2FJyxPQCc1ieYnYzhwKW9ptSpaBw4q3gU9KxU/oiw+3GksUvrfLFbr8CycgKAtLUopLl72AC6kIEwu7J7wMLNmXzC8C6Mw8WtzMgVnBzJCl4oyvjPnMz+rrTSafgI1XVKpNgGJHjdaQ2o3YuPjN4MhoTfxLqA5UQVIOYHwmDmJnnk50CKvOl6xbjt0t5M7p62aO74nrTvk0wk8LKfUPDm25j4tm4s+YOgMP5GWXT+sqHk/6NhQQBmBdEITgmxCr/lOQxNEaEODa4BDzvaAQ+dPqEP6d3VEsg7fRMfc30ThxCRFU1EwRuqSo0evkrxH+XeKSFgve0i3m0xI5OTcSRtnyEl/3QhJxnc6SdcvXkqOfvlKkmfaSz+XTEtV8o9LssNhS/RAeUxDFdtOifM7TybECk/uA3dQZKPGUJlM8VEPqFJRrja9UdSs7FINXcBSFgykUsQx6lOEXOZUNbPMVfAvvFZompdYrBbHWN1COFkOLCZaMA74Wk6rrlqW2VBa55zFW087eFtV+IJb9td0XH4p+l0HCApdJesjXoKxM16RqilezI0hX4sGvWB1gMdgzIt3YP1oqmD+gANizQsdZBqGwWUaQGlmLok8ZwTV8WcgvSpnaFXVZ9H9QmfuVDNoJv7jaJLrwGiVDSFpzAP1agZMiWpGb6JqYo/Ra8yTTWvPtY1sHZ9mbJCdNmzZB9ls3MONbrqqy2687FpvNzQeb34Rbm/cCRlwEpMMcED//nEeYUNyDKQTcsPAznLYGqlzP4N+dD6t+3Trh812BbcGdjFHj3liNj15cOqFedq+zHq2kJt7C0Z5e0oipHwkRRF82i3zfWMovH2A2259jCy4foUAnX/pVmyAtesugQ76goExTaCBWWWNgYPsqoGbKzGBq8brgvBIjoMCJv+DD9chg8ykZ4R8ycmEkPW9hSmL24VbXuOF47ZDh7xvkYgUotaINfAJiDtaPoiTF5qI8STMiTxAaIlGSg2KhCWyipeLCosE1FyLYQvEi4ltAIuyeM2MFkbYjGTjh4yx0a2NCGzLjZMPIo2uGqiNyipkjwoCdI86FKuPPl15j1PZuI9sLHqPoAp0j6aJN4+ziSaPxQczj9AeypCdOHSRKF0xkULB3JFGM3+RbY8FkaPx25HDZFeSBqhGkiAVXZKWvYqTDMQ0kxH9Z5NuQ5KTqZVMlBiT2pS3a+CWEumFllrIwpc9OdiXs82Tl796ipi4DxSZOFe7mph9Qpv8XJecE9ROnLEiJJ0nLFad8HTwngXA/54OG8KgcektoMBdgqDNFFahXvTdoXQYc6JY4Qui2kHdo08cmaTmlxSlJgtYpZH/v6ZmzDenZeGYp+UIe6f6YmKoYrtbqJ7B46ikirmpVkTIqa12LKnhKKyqeR1Vq5x9+au9pAetYCGXrexS+K32L+yujMEhrpGLq675YXyv/hy9sDZZB7D/m3+yKPzcsrBgqLMPj56zHiJys0VzDrNJi5KzSj0is3ipbbPe1f6z8MNJtGSMo7R1D0S0xAXttOyPRrURdQ+1IfN8tbJUALXR1zK2ITimtoyGE7aRfTC3ALrUt1CPXrdn8fS3bkp2uCmP6rg9IFC48x+TuVDDn7shTd27VGdBu6slnruuUU29bLVOvbo1Fb31j5S+MCrLvjCcq7427ga+WV4Ovmnnub8YK1m/PZUuv0GRuL+qI8XAAWfGwDzzt8CTKw/BDsTiwUlKV8FZr/3BjDAdwmLXOsLfDkDDT+zEw5bGGsPa+xDD5ugew+dXmMRtlknEnpGoxWErAcYLtBvGKxuVxnmWucbtN2rHJb7ox3oAk8f12QvIi7zqyNPLKsnOVvbJ/vz7yiQpw8q1/ZPLLBR8y583qcvS0R7MGWrZzE4GmMx9tdzMvx5kzQrJ7s2rnSDPClmjz0DzxM9WvKvP43h+0D/OvtCSH7/Qpg/10Kz3itH2ZD7SXmqm0n7PHtLjZEfTDHjU0yhv89R7y/nU1PYD1UB+5dV7dNbVlBrW1d5TldXfcATWOK2t1sMYgtiU97fY4R792RGXhtmm1kHaTuj22pkbr9v2y3Dc9ti13XpJk93mP3feJDiK3qDR8N7b/Kre60uS3zZUGt+5GSTgTv1m4KS+ZuDHCGPhNdsv4YdNQuH2/mDiBTRB4ofnhOQECtPlzeCr5jjJzucdOXnnP+wb5149fOgBElPoweTY6hO/O+oZ2Izqqc/Z6q+mW+sSkD7rvpIE7Fbvae0AUNftEpUC7bHddO5pg9Huo4BA7rFjtO66vsrve9/378rgTfD0En/xpadQ8dQBIfIs5FT0h2hr9KvL1/ZtQj321WxS9xz1+ffqXc34aZ3H+gHByPsZRo/7hoQc+6UXjvvn9aP799L1+/u/dfx715H9SF57/od+DP/gCbI=
      collectors/metrics-generator metrics-generator-1: ATt+GgQDr8kHAA7kB9bBQwj0jesL4/4hDUVEaQ1l+YAPLOKQE3fQbxWgB08WvPuTGJ1ghxj0MfgZF86mGVHL8BmNLDgbNVU5Gz1ZBxvltWEdA1DqHrnQox9o7mUgFp2WIS8d8yFsM3EhoPMXIbmo/SMwJpwkQHbcJF0qAiSuJ/EllP0AJdX19SZKTrwmsj//KERMryjhPUoq2s0nKzU+DCzxl3EuxZZULzKLAjdj4Jg37KdhOHaJdTjOYs05SHj9OaP8OjqUgfg6/FisPnaGJ0IZ7fRCVNtFQtXqpENemtlEHHJ2RHWV8USEIJtFGhmCRm+2JEb8rVVHAMWQSCDCVEjfjF5JUMWCTCPerkyqPKRM7A39TtMS2U7riS9PiiOBUJZVclIAupRSTQZEUtDD81PXKjtUEdPBVBSecVsjSlRbr0iHXIS8TF0IvdBdwKB6Xd8u2V5fmVxe4d2qXyRACF882OxfdlTsX6QduWPjkGRm/YdgaVuxn2olv/1q5m4TavYWNWsV/llrZKc+bWtGbm2WEIxt9iLpbldn9W6dtEFwoWlLcNJvPnNUXwJ0jOE9dLkTanWj/z13cFvweDP4LnkktOB55g2mee9EknozHPh7zI3AfI3njoHe9lmCFaUSgjOYgYLbV7GDX+tNhOaXxoVm3NqFkC36hyVRX4jWEmqNQKhyj1/zhZA6Gb6QsXyVkULqqpGPuauVUCrzlZIWFJYZMmGX0i/fmCsrsphLMpyZOYeemXa9RpoeZy6a2dywnJKd35yb48+fR7Bdn0gAeaBSeD+gc91gobvAlKYMOOSmdEJlpv4l5qhGNKqqCkv8qig/BauWI+ar8ZJ6rETSvKx9h2etVGidsNkasLF6NEuxtUQjspnot7PS1Wm0h8LNtN0pBbVInQe2nCzutvUdJbfi8Je4SBhwuQou9Lm+Ejm5y6pxuvT28bwcUaC8+W0evThzpr05am6/CQ+Av4PrA7+OL9y/ud7VwczFHcHtvZDCOl/4wm/9vsShnRrFF4AWxasC4sYuc5PGtz4ExvuFWspJL9LOPWXSzpwL49AYS6rQQUDn0V2SyNRpI4HVVAJg1XQoQdX1I6fXMJr116pZZ9gEF1rZ7VyU2ir3ktqx2xvd2UyU3mjepN+whSTgaUUa4dCMj+KFOtrjLqLl43RYwuPw7YzkbutF5JOuI+SxoWXksepl5yChGOdqQQfngUq855kroOegj5Dr0Es76/jdhexh/GjsdaJu7PwTG+43Vh/v3vXv8BdedPCddfTyP1+i8nOJH/N6J3nziM7F9GqHf/WNG2r2Jgyj9n8ivvfKv3H4CAuu+EZ4DfkHi975vEPa+yf97f1hpoX9ejj4/eQefw==
      collectors/ring ingester-zone-a-0: ACofEgFSyYAB0V/jBgV+MQl1jKoKbQqVC6TdZgzVEkANNuAiEGCbHRItX3cWYyxWFo7VPxalAdcXSjVSGBzUeRq1ceEbSUw1G41Q6xwuTuccsBpwHU/oxB16tM4e9aBgKiiorCuc6dcsVP4FLgQdKTFa354zHq6gNEmmqjjmXcM5tnSiOny2Sz0XpUU+RKRkP2ZCoEEAH8VBd+xqQ76XqkQn74xFonGZSfTR1UoIcihMzYUDUuaHjFXTmcFWt8ykVu56kVl7WHtcZ6P/XfWB1V/kEKpgFBI0Zobyombxl4xqe2w5bZ6FAG9yeOZw2KG7chlbsnPx0Kp0K+OtecoTQ38xmnN/jU7Df5TuZIG/NDiE4tvsh1OXzYoEkMGKSF57i0In0Y1QEWGNwXfKkJimHJbAPZaZNzV0mgBG1Zrzn1WbgembnRcW+aHgEFSkRKvupKRKI6b0Z5SpoozQqfSI7qrYrbmtEEEzrunMZK+GUiOxDuiIscQhc7PorB24XT3Vuu0iqb2HXxG/zmViwg+l7sNJTaLEASYRx5jZA8wroKzM4YgQzSOdiM2Q8VLPrJxg0eEUp9IrfF/ST44H2+rgSt/IZaHjrFGw6LECb+muE3PrRzjn7s3XI/I8L0LzTbp390Fyy/iCxf345njQ+S6WLvli5q/6W4jT+4a//v83O+E=
      collectors/ring ingester-zone-a-1: AL5wawGSEhgD61f/B71wawnxSEgLCOz1DDz1sw0F+B4Oy6rfEUb31RRIKTcWeP/DFpnrghb3mZsXs4N4GWkY8Rr/XpYba00iG93PfhxvNBwc//zLHWVOpB44IBMkjvvFKuLIWiv48i4tLIgXL691vTI8v5oztCgeNpf7IDlOZrA6GZMwO8oqlz2uHBo+1XMpQDMrZEE8BI5CmzxXQ/NA6ETlJ0BHy5KISf6hnktq+dlP2de8VF0N7VZFrm5W0yKPWDTn3lrxeB9dLoiKXuzEm1/8EEJjTWaIZrxEV2i2fO9sDOyLboh8CXAlhdFxePwncwWTEXQO2Yx2+vTtfH3DWX9fc3Z/kR6LgKoOB4NQ/SiGGy0FiKwBsoomdyqKxTv5jEkTRI2IxI2PLQmnk6xuDJf7rFmZm7gamnnsqZs6wfqcTH31n3uOaKMSXgWkdHhEpcxKNahLcRapy4oQqmaWsqv0d0Kt/QGgrzgMS7BKlRKxaYCfstZYMrYi8qO5pR40vDouj76q4AzA7wIZwqx24MOlNJvFzOzHyeIpuMyGkejNApG9zVpGQs6evKPQxsmv0gZHKdI9hP/XHSq63dmXZOG6RhrmLoau6S+D0+p6ngntCoH78IT3SPLE74v1R3lO9+IWcvi0nZr5Cobs+Ui9nPnfMPf68R9Z/V7o0v+wqZ0=
  stop: [backend-worker-0, distributor-0, ingester-zone-c-0, ingester-zone-c-1, metrics-generator-0, querier-0]
  by: pause
  after: {writes: 80, failedWrites: 0, queries: 24, failedQueries: 0, missing: 0}
  routine: true
- step: after the pause of a zone and one of each other target
  change:
    at: 2026-12-26T10:01:14Z
    failed:
      127.0.0.15:7946: unanswered
      127.0.0.16:7946: unanswered
      127.0.0.17:7946: unanswered
      127.0.0.19:7946: unanswered
      127.0.0.21:7946: unanswered
      127.0.0.23:7946: unanswered
    from: 127.0.0.14:7946
    nodes:
      vm-057c5a0b: {state: suspect}
      vm-83b08e0b: {state: suspect}
      vm-698d71a0: {state: suspect}
      vm-896ebc44: {state: suspect}
      vm-f0fdd7c8: {state: suspect}
      vm-f206d305: {state: suspect}
    processes:
      vm-2af7cf87: {report: {ingesters: {own: {notUploadedBytes: 6080}}}}
      vm-56a8c20e: {traffic: {calls: [{error: context deadline exceeded, failed: 8, instance: ingester-zone-c-0, ring: ingester, total: 8}], writes: {failed: 0, total: 0}}}
      vm-057c5a0b: null
      vm-83b08e0b: null
      vm-698d71a0: null
      vm-896ebc44: null
      vm-985b2bb5: {report: {ingesters: {own: {notUploadedBytes: 6036}}}}
      vm-ac63e934: {report: {ingesters: {own: {notUploadedBytes: 5793}}}}
      vm-f0fdd7c8: null
      vm-f206d305: null
      vm-fff25c82: {report: {ingesters: {own: {notUploadedBytes: 5440}}}}
    rings:
      collectors/backend-worker:
        backend-worker-0: {age: 18}
      collectors/distributor:
        distributor-0: {age: 19}
      collectors/metrics-generator:
        metrics-generator-0: {age: 19}
      collectors/querier:
        querier-0: {age: 18}
      collectors/ring:
        ingester-zone-c-0: {age: 19}
        ingester-zone-c-1: {age: 19}
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T10:01:35Z
    failed: null
    from: 127.0.0.15:7946
    nodes:
      vm-057c5a0b: {state: null}
      vm-83b08e0b: {state: null}
      vm-698d71a0: {state: null}
      vm-896ebc44: {state: null}
      vm-f0fdd7c8: {state: null}
      vm-f206d305: {state: null}
    processes:
      vm-2af7cf87: {report: {ingesters: {own: {notUploadedBytes: 7360}}}}
      vm-56a8c20e: {traffic: null}
      vm-057c5a0b: {host: 127.0.0.15, instances: [ingester-zone-c-0], node: '127.0.0.15:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {own: {notUploadedBytes: 8782}, owners: b13b6e00cd99c7ba}, instances: [ingester-zone-c-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [ingester], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [ingester], url: 'http://127.0.0.15:3200'}
      vm-83b08e0b: {host: 127.0.0.23, instances: [metrics-generator-0], node: '127.0.0.23:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [metrics-generator], url: 'http://127.0.0.23:3200'}
      vm-698d71a0: {host: 127.0.0.21, instances: [backend-worker-0], node: '127.0.0.21:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [backend-worker], url: 'http://127.0.0.21:3200'}
      vm-896ebc44: {host: 127.0.0.19, instances: [querier-0], node: '127.0.0.19:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: b13b6e00cd99c7ba}, instances: [querier-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [querier], url: 'http://127.0.0.19:3200'}
      vm-985b2bb5: {report: {ingesters: {own: {notUploadedBytes: 7636}}}}
      vm-ac63e934: {report: {ingesters: {own: {notUploadedBytes: 7393}}}}
      vm-f0fdd7c8: {host: 127.0.0.17, instances: [distributor-0], node: '127.0.0.17:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: b13b6e00cd99c7ba}, instances: [distributor-0], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [distributor], url: 'http://127.0.0.17:3200'}
      vm-f206d305: {host: 127.0.0.16, instances: [ingester-zone-c-1], node: '127.0.0.16:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {own: {notUploadedBytes: 8134}, owners: b13b6e00cd99c7ba}, instances: [ingester-zone-c-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [ingester], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [ingester], url: 'http://127.0.0.16:3200'}
      vm-fff25c82: {report: {ingesters: {own: {notUploadedBytes: 7360}}}}
    rings:
      collectors/backend-worker:
        backend-worker-0: {age: null}
      collectors/distributor:
        distributor-0: {age: null}
      collectors/metrics-generator:
        metrics-generator-0: {age: null}
      collectors/querier:
        querier-0: {age: null}
      collectors/ring:
        ingester-zone-b-0: {versions: {"1852143392": null}}
        ingester-zone-b-1: {versions: {"1852143392": null}}
        ingester-zone-c-0: {age: null, versions: {"1852143392": null}}
        ingester-zone-c-1: {age: null, versions: {"1852143392": null}}
  stop: [backend-worker-0, backend-worker-1, distributor-0, ingester-zone-a-0, ingester-zone-a-1, metrics-generator-0, metrics-generator-1, querier-0]
  by: kill
  after: {writes: 68, failedWrites: 0, queries: 21, failedQueries: 0, missing: 0}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T10:01:53Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.12:7946: refused
      127.0.0.17:7946: refused
      127.0.0.19:7946: refused
      127.0.0.21:7946: refused
      127.0.0.22:7946: refused
      127.0.0.23:7946: refused
      127.0.0.24:7946: refused
    nodes:
      vm-83b08e0b: {state: suspect}
      vm-698d71a0: {state: suspect}
      vm-896ebc44: {state: suspect}
      vm-87176127: {state: suspect}
      vm-f0fdd7c8: {state: suspect}
    processes:
      vm-2af7cf87: {report: {ingesters: {own: {notUploadedBytes: 9200}}}}
      vm-56a8c20e: {traffic: {calls: [{error: 'connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.11:9095: connect: connection refused"', failed: 8, instance: ingester-zone-a-0, ring: ingester, total: 8}], writes: {failed: 0, total: 0}}}
      vm-057c5a0b: {report: {ingesters: {own: {notUploadedBytes: 10942}}}}
      vm-83b08e0b: null
      vm-698d71a0: null
      vm-896ebc44: null
      vm-985b2bb5: null
      vm-87176127: null
      vm-ac63e934: null
      vm-f0fdd7c8: null
      vm-f1ec88ec: null
      vm-f206d305: {report: {ingesters: {own: {notUploadedBytes: 9814}}}}
      vm-fff25c82: {report: {ingesters: {own: {notUploadedBytes: 9360}}}}
    rings:
      collectors/backend-worker:
        backend-worker-0: {age: 19}
        backend-worker-1: {age: 19}
      collectors/distributor:
        distributor-0: {age: 19}
      collectors/metrics-generator:
        metrics-generator-0: {age: 18}
        metrics-generator-1: {age: 18}
      collectors/querier:
        querier-0: {age: 19}
      collectors/ring:
        ingester-zone-a-0: {age: 18}
        ingester-zone-a-1: {age: 21}
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill ingester-zone-b-0, beside a full disk
  change:
    at: 2026-12-26T10:02:35Z
    failed: null
    nodes:
      vm-3ad44a18: null
      vm-6a926dce: null
      vm-8b7a5071: {addr: '127.0.0.12:7946', httpPort: 3200, instance: ingester-zone-a-1}
      vm-8e8cf547: null
      vm-66e6e373: null
      vm-83b08e0b: {state: dead}
      vm-698d71a0: {state: dead}
      vm-896ebc44: {state: dead}
      vm-985b2bb5: {state: dead}
      vm-3101bea1: null
      vm-8547ef44: {addr: '127.0.0.21:7946', httpPort: 3200, instance: backend-worker-0}
      vm-12437f60: {addr: '127.0.0.11:7946', httpPort: 3200, instance: ingester-zone-a-0}
      vm-87176127: {state: dead}
      vm-ac63e934: {state: dead}
      vm-ad7dccbe: {addr: '127.0.0.23:7946', httpPort: 3200, instance: metrics-generator-0}
      vm-b47a2e89: {addr: '127.0.0.22:7946', httpPort: 3200, instance: backend-worker-1}
      vm-e14a226d: {addr: '127.0.0.19:7946', httpPort: 3200, instance: querier-0}
      vm-e69c2522: {addr: '127.0.0.24:7946', httpPort: 3200, instance: metrics-generator-1}
      vm-ee345f74: {addr: '127.0.0.17:7946', httpPort: 3200, instance: distributor-0}
      vm-f0fdd7c8: {state: dead}
      vm-f1ec88ec: {state: dead}
      vm-f15dff05: null
    processes:
      vm-2af7cf87: {report: {ingesters: {own: {notUploadedBytes: 27796}}}}
      vm-8b7a5071: {host: 127.0.0.12, instances: [ingester-zone-a-1], node: '127.0.0.12:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {own: {notUploadedBytes: 29524}, owners: b13b6e00cd99c7ba}, instances: [ingester-zone-a-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [ingester], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [ingester], url: 'http://127.0.0.12:3200'}
      vm-56a8c20e: {traffic: null}
      vm-057c5a0b: {report: {ingesters: {own: {notUploadedBytes: 30920}}}}
      vm-8547ef44: {host: 127.0.0.21, instances: [backend-worker-0], node: '127.0.0.21:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [backend-worker], url: 'http://127.0.0.21:3200'}
      vm-12437f60: {host: 127.0.0.11, instances: [ingester-zone-a-0], node: '127.0.0.11:7946', product: tempod, report: {blockDelaySeconds: 30, cannotStore: {ingester: 'wal: write 0000000003-58913458.wal: no space left for the log: no space left on device'}, ingesters: {own: {notUploadedBytes: 11422}, owners: b13b6e00cd99c7ba}, instances: [ingester-zone-a-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [ingester], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [ingester], url: 'http://127.0.0.11:3200'}
      vm-ad7dccbe: {host: 127.0.0.23, instances: [metrics-generator-0], node: '127.0.0.23:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [metrics-generator], url: 'http://127.0.0.23:3200'}
      vm-b47a2e89: {host: 127.0.0.22, instances: [backend-worker-1], node: '127.0.0.22:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [backend-worker-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {backend-worker: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [backend-worker], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [backend-worker], url: 'http://127.0.0.22:3200'}
      vm-e14a226d: {host: 127.0.0.19, instances: [querier-0], node: '127.0.0.19:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: b13b6e00cd99c7ba}, instances: [querier-0], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, querier: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [querier], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [querier], url: 'http://127.0.0.19:3200'}
      vm-e69c2522: {host: 127.0.0.24, instances: [metrics-generator-1], node: '127.0.0.24:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {}, instances: [metrics-generator-1], lookbackSeconds: 900, notUploadedBytes: 0, phases: {label: {uses: tempod}, stores: {metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [metrics-generator], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [metrics-generator], url: 'http://127.0.0.24:3200'}
      vm-ee345f74: {host: 127.0.0.17, instances: [distributor-0], node: '127.0.0.17:7946', product: tempod, report: {blockDelaySeconds: 30, ingesters: {owners: b13b6e00cd99c7ba}, instances: [distributor-0], lookbackSeconds: 900, notUploadedBytes: 0, otlpHttpPort: 4318, phases: {label: {uses: tempod}, stores: {distributor: {uses: memberlist}, ingester: {uses: memberlist}, live-store: {uses: memberlist}, livestore-partitions: {uses: memberlist}, metrics-generator: {uses: memberlist}}, tls: {uses: plain}, zoneAware: true}, product: tempod, roles: [distributor], unused: [live-store, livestore-partitions], writePaths: [replicated]}, roles: [distributor], url: 'http://127.0.0.17:3200'}
      vm-f206d305: {report: {ingesters: {own: {notUploadedBytes: 28352}}}}
      vm-fff25c82: {report: {ingesters: {own: {notUploadedBytes: 29311}}}}
    rings:
      collectors/backend-worker:
        backend-worker-0: {age: null}
        backend-worker-1: {age: null}
      collectors/distributor:
        distributor-0: {age: null}
      collectors/metrics-generator:
        metrics-generator-0: {age: null}
        metrics-generator-1: {age: null}
      collectors/querier:
        querier-0: {age: null}
      collectors/ring:
        ingester-zone-a-0: {age: null}
        ingester-zone-a-1: {age: null}
  stop: [ingester-zone-b-0]
  by: kill
  after: {writes: 388, failedWrites: 105, queries: 20, failedQueries: 0, missing: 0}
- step: after the kill of ingester-zone-b-0, beside a full disk
  change:
    at: 2026-12-26T10:02:53Z
    failed:
      127.0.0.13:7946: refused
    nodes:
      vm-fff25c82: {state: suspect}
    processes:
      vm-2af7cf87: {report: {ingesters: {own: {notUploadedBytes: 35956}}}}
      vm-8b7a5071: {report: {ingesters: {own: {notUploadedBytes: 38804}}}}
      vm-56a8c20e: {traffic: {calls: [{error: 'connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.13:9095: connect: connection refused"', failed: 8, instance: ingester-zone-b-0, ring: ingester, total: 8}], writes: {error: 'ingester-zone-a-0: it has no room in memory or on its disk', failed: 3, total: 8}}}
      vm-057c5a0b: {report: {ingesters: {own: {notUploadedBytes: 40280}}}}
      vm-ee345f74: {traffic: {calls: [{error: 'connection error: desc = "transport: Error while dialing: dial tcp 127.0.0.13:9095: connect: connection refused"', failed: 8, instance: ingester-zone-b-0, ring: ingester, total: 8}], writes: {error: 'ingester-zone-a-0: it has no room in memory or on its disk', failed: 3, total: 8}}}
      vm-f206d305: {report: {ingesters: {own: {notUploadedBytes: 38192}}}}
      vm-fff25c82: null
    rings:
      collectors/ring:
        ingester-zone-b-0: {age: 19}
  now: {writes: 52, failedWrites: 11, queries: 3, failedQueries: 0, missing: 0}
