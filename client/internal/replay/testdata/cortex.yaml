- step: healthy
  change:
    at: 2026-12-26T09:34:02Z
    from: 127.0.0.22:7946
    nodes:
      alertmanager-0-b0bead23: {addr: '127.0.0.22:7946'}
      alertmanager-1-cec11ba6: {addr: '127.0.0.23:7946'}
      compactor-0-f05b4ca5: {addr: '127.0.0.20:7946'}
      compactor-1-0775fdab: {addr: '127.0.0.21:7946'}
      distributor-0-8c2d2275: {addr: '127.0.0.15:7946'}
      distributor-1-1d438c84: {addr: '127.0.0.16:7946'}
      ingester-0-222c201e: {addr: '127.0.0.11:7946'}
      ingester-1-06346719: {addr: '127.0.0.12:7946'}
      ingester-2-729d13d0: {addr: '127.0.0.13:7946'}
      ingester-3-e99c9034: {addr: '127.0.0.14:7946'}
      parquet-converter-0-5da1aa48: {addr: '127.0.0.26:7946'}
      querier-0-19c0679b: {addr: '127.0.0.27:7946'}
      ruler-0-2e0b6e6e: {addr: '127.0.0.24:7946'}
      ruler-1-2cfeb956: {addr: '127.0.0.25:7946'}
      store-gateway-0-5e24620c: {addr: '127.0.0.17:7946'}
      store-gateway-1-22fa5f64: {addr: '127.0.0.18:7946'}
      store-gateway-2-cdce1a1c: {addr: '127.0.0.19:7946'}
    processes:
      alertmanager-0-b0bead23: {host: 127.0.0.22, id: alertmanager-0, node: '127.0.0.22:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.22:8080'}
      alertmanager-1-cec11ba6: {host: 127.0.0.23, id: alertmanager-1, node: '127.0.0.23:7946', product: cortex, roles: [alertmanager], settings: {target: alertmanager}, url: 'http://127.0.0.23:8080'}
      compactor-0-f05b4ca5: {host: 127.0.0.20, id: compactor-0, node: '127.0.0.20:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.20:8080'}
      compactor-1-0775fdab: {host: 127.0.0.21, id: compactor-1, node: '127.0.0.21:7946', product: cortex, roles: [compactor], settings: {target: compactor}, url: 'http://127.0.0.21:8080'}
      distributor-0-8c2d2275: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: cortex, roles: [distributor], settings: {target: distributor}, traffic: {calls: [{failed: 0, instance: ingester-0, total: 3}, {failed: 0, instance: ingester-1, total: 2}, {failed: 0, instance: ingester-2, total: 2}, {failed: 0, instance: ingester-3, total: 2}], writes: {failed: 0, total: 3}}, url: 'http://127.0.0.15:8080'}
      distributor-1-1d438c84: {host: 127.0.0.16, id: distributor-1, node: '127.0.0.16:7946', product: cortex, roles: [distributor], settings: {target: distributor}, traffic: {calls: [{failed: 0, instance: ingester-0, total: 3}, {failed: 0, instance: ingester-1, total: 3}, {failed: 0, instance: ingester-2, total: 3}, {failed: 0, instance: ingester-3, total: 0}], writes: {failed: 0, total: 3}}, url: 'http://127.0.0.16:8080'}
      ingester-0-222c201e: {host: 127.0.0.11, id: ingester-0, node: '127.0.0.11:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.11:8080'}
      ingester-1-06346719: {host: 127.0.0.12, id: ingester-1, node: '127.0.0.12:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.12:8080'}
      ingester-2-729d13d0: {host: 127.0.0.13, id: ingester-2, node: '127.0.0.13:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.13:8080'}
      ingester-3-e99c9034: {host: 127.0.0.14, id: ingester-3, node: '127.0.0.14:7946', product: cortex, roles: [ingester], url: 'http://127.0.0.14:8080'}
      parquet-converter-0-5da1aa48: {host: 127.0.0.26, id: parquet-converter-0, node: '127.0.0.26:7946', product: cortex, roles: [parquet-converter], settings: {target: parquet-converter}, url: 'http://127.0.0.26:8080'}
      querier-0-19c0679b: {host: 127.0.0.27, id: querier-0, node: '127.0.0.27:7946', product: cortex, roles: [querier], settings: {target: querier}, url: 'http://127.0.0.27:8080'}
      ruler-0-2e0b6e6e: {host: 127.0.0.24, id: ruler-0, node: '127.0.0.24:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.24:8080'}
      ruler-1-2cfeb956: {host: 127.0.0.25, id: ruler-1, node: '127.0.0.25:7946', product: cortex, roles: [ruler], settings: {target: ruler}, url: 'http://127.0.0.25:8080'}
      store-gateway-0-5e24620c: {host: 127.0.0.17, id: store-gateway-0, node: '127.0.0.17:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.17:8080'}
      store-gateway-1-22fa5f64: {host: 127.0.0.18, id: store-gateway-1, node: '127.0.0.18:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.18:8080'}
      store-gateway-2-cdce1a1c: {host: 127.0.0.19, id: store-gateway-2, node: '127.0.0.19:7946', product: cortex, roles: [store-gateway], settings: {target: store-gateway}, url: 'http://127.0.0.19:8080'}
    rings:
      alertmanagers/alertmanager:
        alertmanager-0: {addr: '127.0.0.22:9095', registered: 1798277604, state: ACTIVE}
        alertmanager-1: {addr: '127.0.0.23:9095', registered: 1798277605, state: ACTIVE}
      collectors/compactor:
        compactor-0: {addr: '127.0.0.20:9095', registered: 1798277604, state: ACTIVE}
        compactor-1: {addr: '127.0.0.21:9095', registered: 1798277604, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.15:9095', registered: 1798277602, state: ACTIVE}
        distributor-1: {addr: '127.0.0.16:9095', registered: 1798277604, state: ACTIVE}
      collectors/parquet-converter:
        parquet-converter-0: {addr: '127.0.0.26:9095', registered: 1798277605, state: ACTIVE}
      collectors/ring:
        ingester-0: {addr: '127.0.0.11:9095', registered: 1798277601, state: ACTIVE}
        ingester-1: {addr: '127.0.0.12:9095', registered: 1798277603, state: ACTIVE}
        ingester-2: {addr: '127.0.0.13:9095', registered: 1798277603, state: ACTIVE}
        ingester-3: {addr: '127.0.0.14:9095', registered: 1798277603, state: ACTIVE}
      collectors/store-gateway:
        store-gateway-0: {addr: '127.0.0.17:9095', registered: 1798277601, state: ACTIVE}
        store-gateway-1: {addr: '127.0.0.18:9095', registered: 1798277603, state: ACTIVE}
        store-gateway-2: {addr: '127.0.0.19:9095', registered: 1798277603, state: ACTIVE}
      rulers/ring:
        ruler-0: {addr: '127.0.0.24:9095', registered: 1798277605, state: ACTIVE}
        ruler-1: {addr: '127.0.0.25:9095', registered: 1798277605, state: ACTIVE}
    settings:
      alertmanager.sharding_ring.heartbeat_timeout: 13s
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
      compactor.sharding_ring.heartbeat_timeout: 13s
      compactor.sharding_ring.instance_addr: $host
      compactor.sharding_ring.instance_id: $id
      compactor.sharding_ring.instance_port: 0
      compactor.sharding_ring.kvstore.consul.host: localhost:8500
      compactor.sharding_ring.kvstore.etcd.endpoints: []
      compactor.sharding_ring.kvstore.multi.primary: ""
      compactor.sharding_ring.kvstore.prefix: collectors/
      compactor.sharding_ring.kvstore.store: memberlist
      distributor.extend_writes: true
      distributor.ring.heartbeat_timeout: 13s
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
      ingester.lifecycler.ring.heartbeat_timeout: 13s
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
      parquet_converter.ring.heartbeat_timeout: 13s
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
      ruler.ring.heartbeat_timeout: 13s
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
      store_gateway.sharding_ring.heartbeat_timeout: 13s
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
      alertmanagers/alertmanager alertmanager-0: AKcXkAKqlDUDT1E5BF6RRQlJ/FMKosUeC/0qgAyRPRYMqkR+D7DmxhK3wTUT41dJFduN6BdA4lYZFvF/Gw2F1Rvrp28eUMSyH19JLiK9RRAkYh5qJ3W3rCkGXBkpklxWK2mEzS/Krz0wYjEtNAR6czQbHlk090+yNx15QT1DDgM9ecI0PyHEO0DI6ipBHBbEQi0FhUL4npVHOt3USCYRM0hANmBJoO+QSliUHUqNqqhMkDggTfsJtU9RHa9QYRV8UzDtGFRvNQxVyhlLVnefl1dxl65bETD4XERoNlxr5p9fXHfRYo3GumUOQ9ZokQF3aPcbW2rlVFdsGmYldgt6sHZgi2p2sOB5d+EtsnnZYu57dqyOgB5sKYDTlH6D+l5EhZAnjIoX+PqKcGN5jaPVtJA/3/qQ4mVukkw7vppGXTOa24NknE8+JZ2HtLidyNdjnxKjwaH5cI+jRGcrpHSb66cFBRmqg8omq2a9ZbClK9y0hWpUt6MnLLg4Mgu45eInuxj2ZL0WIBi+u3d3w1mjdMTv1jHFzxfKxprYGMkSMJrJcx2W0Dqyn9NczbvU3Zq32ZmKuNtBpbTdW00F3bnhJt5jcpXfhVut46uVSeehTyDonwj66dMuBOrHGafq3+4/69Awwu/nocvwf3KO9xdfvfdq0LT4EBu5+JsUp/5Htis=
      alertmanagers/alertmanager alertmanager-1: AEvKbAEPrqcEYKhgBb7i1AcIJ6AHcm0OCQjkEAkPRwkJ0ccrCgLBqwprs5ALoAiLDGs9GA8sF9kQKzoCEQEpARHfH1cUjnV5F4V3DBlthD8aC+BiG2TSTxtm4pkcLQ95HgOvDyITeTMkJLuUJE1jyyUpcnEncVhhLcruvC5XmJUzdpyGNCBzvjXpNb03oKQQOJBRgjoikLk8ci6dQoA01UYkYo1IRCY2ShiNV0qO0NZMtzAtT74fG1FXtKpfFU3tX7CKI2AbNBdhWG07ZAZNtWQqwHdkYEvpaJ/+nGnJ8IhqqE+Oa6ZI8WyWE1Jxz1SZdjiaUnbYTkx5V9l8efGTZ3s7wyl8x7R4fm+p/n6DxfOF64eRi3lu6ouZq1SPiKhnkIOsl5CKCjeTOxxLkzxRA5d7C2yX1lUOmW9Vz5nudD+bP/VnnWhhjJ2eHkGffT0oo9/R1aoop0+qpcShsJJ1/7Cm85mwpwLNsXKIX7Lg9nW0dIAStPEMabkdU/C5ypaCvgCOAMMbXtfEL1z2xIwMecgcPA3LUQxizcVJOc3TSuTPvXYrz/ptXdIgYJLUNgOS1YI8MdX7NSjXVj2P18yhJ9vcdsXd5cQ+4ypdQOfjOKDo180466Cj5vPi3y/2eaM/9yq69/d7usr3gQgv+FDQAflx3Yn9fvPS/nc9t/81M/M=
      collectors/compactor compactor-0: AOu+egE30pcBjxKKAdO1NQH9pWwDJWQ8Ba4bFQWuMHwFx4nnBlrVhQbvcroHpme8CCQY7QhbhkgJQYiiCZ29bQnIsmIKp9ukC7AJWwv9pE8MErA/DM7GcQ1zvwcNjTorEFiL/BDiCCARLGJJEXNs7xHQF2oSZ+5rEn8XmBKPr2QSmJbCErGUBxM0LksT7GxKFChklBVZKNYVoCbZFfnrVBYFVF4WDbc5Fm1Uiham8WcW0E0dF4zTTheh/6sXtPgjGAJ7MRjLHpEY05n+GkHGSRu8BGMcA66KHOPiuh0P3h0e93taH3YOBB/kOPUgPlDEIYLa/iHLvRAiwGwSI3vmRyPulFAkjtk8JViiqiWvQdQmTiiLJoC3nCbCIOUnVqz+J7teWygQ2cIofJtDKISadCjBUPEo4OAIKTLeESk+1ucpZA5dKdZzjirej7YstAXWLfptpS8CASovmRPfL5mMYi/MKN4wjyx/MpobTTLD4vYzZvO9M4iOsjOTssszll4BNGss4DVeteY1dJdGNYOpYTWbgio1qMCiNjDXrTbuZz83qD1mN9kUUDgP1dA4Fy6ROSCjTTlvadM5tkdsObrvITm707c6fv3DOpbTfztTKHI79tBVPIy5HD1jNAo9iXSAPdcasj4t9bE+RlWYPthXAT7chIs+4L2JPwUlET9hZZo/u+PbQDT2VEEyeARBZ70SQgGkkULVAXNC+P98Qwd5UENyr35D7yLxQ/j0i0RBQXJEeolURMGFO0XshZNGJXJmRz0gbEg4jQxIgApCSNp1pknOwBVKPoMkSpbSkUrsi+FK7PkbS/xSWkv9olNL/jcGTGGIwkxltv1MkXXgTKVH0E4Gh2ZO6i2wT+6dqFCNi/NQqtOWUN/EuVEdwYZSYlcPUrNJk1PsDOhUIWrPVLZizlXXJHxV7mwzVoeMrlc/iolXWpPvV7ZeTlfftpBYgX7rWdbRXFq7hVZbcMINW9YbQlwOzjlcJ3kjXHSRa1zi/spc/if8XTgte12YwsFds98CXiZrv17PLbFfGV/nX6rCxWAVUD5h0yGYYg3tGGJwAupiy8TpYtUSwGLv80Jkifi+ZLoZUGZVkf9mz5EqZzifLGf8kKRodok3aQaifWl1DtFrTsFabEJPfmxKMwltLwvhbUshJm3D/Eltyad7b035nG90jh1vesOCcAALunBO9zFw95zwcQODW3K09+Jy2DUmcxgK8HM1pQlzeUoedE+4R3TssEx1Dr0tdVnUlnWWNDl2RzngdwIuDXeiQ713pHx8d8O7M3ief194x1FGecgsYHuGUEN74u6wfCzU3HyOr7R+OmIQfoso0n7WqBF/azUZf6GPcoA2MXCBw2SCgmIkj4Lw24+Dr75thNHKFIZdQDGGnXHxhxtlr4cm166HsXInh82ALIjvxvWJNAE4iXZEu4pYTfuLTN0Yi54PUYurSECLv+gzi9DsG4w8qeSMrbEejTKIqY2gJQ+N1uXijikcfY82qqaPdXlPj3iXdo/iYEOP5F2AkCayrpF+ejyRgS9nkcRlOJHXBoqR+XfYkg1pN5IvzjKSX8bDkso3DZNQjpuULrLClGxrBJSMHPaVUFvzlZcNRJXuAlmWrrh2l62K15fLR5qYbDTbmM7L3Zks7tmaGog7mhwC9JqStpGasdIHm3B/MJuSZz2btTpKm9m8Z5yKRWacr9m2nMhozp0vCiGdcXUrnc8MnJ/AnQqf3z6Rn+h7R5/3BX6gPjm9oFetO6DMWvGg4/1NoP7kgaHPMk+iTu2kopjIp6M9rOijmhaEo67MMqTpWzqlZhKQpYGitqaHp3amzipvpudZ6qdIT+6nkar0p6erZafBMo2n1I07p9kjBqqAzjCqgtnBqwXJYquSdvOsVS+RrGNqIqzeveitMmZ7rcc8lq9DC5evlT99r8/Ew7A+CjaxdNYksjF2P7J8EMmyge99ssYEcrLHUM2z0GL5tEZzCLROXQC0pmrmtQoeKrUXUgy1swc8tdVo/baZo6a3RZoLuA2roriKCcO41gY2uQwclrk9rEC5d4UBuYfVP7mK/wC5jFW5uk6X9bp7H3a6zlYQut33sbrf0/27Ie+yu5tcRLusB6m8FPW0vC54WLwv2jq8Plu+vGJh/byyg8W9XmK2vbSYp748nOi+gb2QvoZGi785C/G/0m4VwBgWc8DnLhvBAdRwwRC1KMFbNGnCfYXDwuD2dMMAiNDDGorXw8laD8RYh2XFcoeDxY9lDMYAk8/GnEyRxvdrfcfa977I446VyhqRYspbAcfLxI9azKbzms2JhFPOXwz5z/qh0tA8EuzQ0pEm0YBJzNGCPuXRrzVW0tmhxNL4nxPTpxFb061y9tUZk0HVPLcL1WK9+NWRG3zV9Ycc1tSAC9g3jK3YoN0k2UmdYNs8Sibb7J7x3Ojr2dzwGg7gsF3U4TKFceIe6MfiWDTt4uzNzuLwQO7jaIdU432hFeSC5TXky7jI5auCUuXZ5kDmpeNn593knuhrEfHohOx/6TfwV+lkBajpnTAr6qon0uruy9XrE7QI6ybiFOt4yuPr6QeO7DNtiuxjy1HtjSU97fBy3e6myzDvfewy8PYcdfEF50vxFZMU8YEjwvI3YMvzCiWa889WH/ROAXv0+kwc9dGPM/XdnpD2wWZA9sVYZfdmhwz4DuDc+OHIuvnghAH54b8L+hdk1Ps5Cuj7/jTz/EHBCPzLSZr+JJsF/jh2xv+idwM=
      collectors/compactor compactor-1: ABXIUQDyfIwBQ6xoAWsZugJme1UCah/gAqvUogPZSbEEU6muBNSbsAXUuvQGUKUqBnHutQcMr58HDdnbCPRdMQlMQkkJVV5QCXJCfgmuwFMJ1pncCiBvJAplyioK+n91C8kAtgvW8tcL+SvsDRrk4A1uzk0Om8f2EIkMBBD/VUwRLugEET7bUxFk36URhQEcEcqErxMhp38TksQlFD6EXRSqBuAVtOA1FtTjXRbZLTEXHszSFymK9RcsWKwXXDhLGB47DRi3KPwY03wqGNUY0Bj2GI4ZTQd4GbC/8xnzNO0Z+EXgGfnQNhohA74aKKFeGlhZLRssmUIbMyvNG3HxYBvuhHMcVAP3HHAkaxzNIEkdCHksHSpc6x17bIsfBQCeH+g10iBSP+AgbZFPILwoFyGa1gEimapTI3iilCPWx80kUFr6JP7iOSUz4RYlh8rjJjRt2iaNK2kmo8h0J1eAcSddf3Ungso5J5CQUCe8gm0ofnnaKNEv1SjWQ2MpTLvsKegMqypeCLIsfRU4LJ6ejyzqFpktN0UXLVgJWS12Kk8tfHa4Lc+aFC3eGQUuNFpjLrEGDC7CEBMvCpHIL3PH8DAGk9sw/VC0MVmzqDHYDdQyNUd+M76SqzSbtL40xNckNS6z/DVScKk1W2HyNZgm5zYcPhQ2X+QmNquUxjeuvz04cD0lOMj0UjoxWyU6Xp1+OmU0Rjs1if07TQedO+eyGjyWZ2U8lt6WPNHSTT1CeOY+v0z0PtNm4z7seUQ/aWFHQFdF30CZ5f5Bc5nnQX61mUHYpnlCKm87QjDAgUIyjGxCjNNJQtp51kNtlfdDlPliQ7sK/kSzPsxFnSkORfXnJ0YAbD5GFblLRlT870Z4EnxGhqzMRzsTFUdSpPFH+6KbSZaDAknOG4NKf/+fSsJlo0sEM8dLbivQTcgp5E5vWNROmH+4UKBZR1Gkju9SX+eqUpr9MFM4Vg9TsrvOU78DjlXngEVXOrdDV0fG31dTUopXbhDrV6RUo1gBZkdYQNFdWJFiqVi3NmRZC4cSWbHhYlr+qapbsD/UXCUNSVw5dxRccGPiXOpcSF0MFidfHGFOYBrM7WB68Dtg7p0YYfpkB2LNMRtjL1dIY0GzH2On7wdjrN1yZKxa+mTP2mJlbMt9ZW9Qb2WmHYVmL2e3Z0B7hmgZ0RNo/VMpaRMfdGma96lqWpN7axES9GtlZwVsJGiRbGvQL2x1goVsmuNkbKRDZ20dUOxua2zPbw1HNG9Ib3dvZNvSb29ifG+hdkZwBg53cK/SgXIaUCVyyM5sc4y5jnOTBStzp+dac/aN9nQxAH50/j+FdY+gIXZ0lKh2kYagdqRoh3ao8D52xYMaduPAvXiawtF4vZlpeMnqano00Zx6UKRvevBra3uEoRB7pP1Ke68i13wFfA59NLdAfkjNrn9qFCN/2PlbgKUtY4EeYyiBZ/5WgdSk8YKWU6yCotnbhKkJq4T7FWaF9pnFhsr1PYbz3lSG/G6Xh02fQIgdUc2IJ+kyiNBMRomMp5SJ7NtbiyCr9IuLEl+LzMzHjA+QMo1cAAiNna79jbrD5448i0eOVBArjoxcRpBQ09qQcxeSkWgdf5HbZ1ySL2UdkqCvl5L9mTmTQUaEk6HfsJPLp6yT76v9lTa5KpVXi+6VtFHZldFlVZYqwoCWMuA1lqB10piDOmmYtMEMmPgTMZke0/2ZWDFKmZhYSZpliNmahvzCoDsqiaCAoYChSJOzoVVdHaNf2wKjYvGqo67uraTZjnyk70r3pry0FqclYNunvEMsp8Ws+ag1bR6pPwENqZ7yM6pCW7qrAjvUrIR2X6zxCrSuVInPrm82nq576oiu0Z0ar1dmCLAR3gawQK2usNweuLEtCcyyHwodskHK17K+Qy6y0tKns1VtMrPFXPSz3jV8tAkj1bRHfAO0upBWtdUArbZEDJu2hwu6ttsKKrbmbZW2+SEGtzOusbeOPdC4uwi5uSUt6bmmjV+6UNXEuxP1prswqbS746i9u+pJaLxIR7q88l/ZvWUVVr6vV/C/I3tov0xfC8AdaGvARQ64wPLdPcJHNoDCVlkewpQZsML8R6rDFdsSw27vgMP9GsnFPeo5xWJy6MVvIJbGFp+WxkbyNsbYdMvIX9M6yHW0AcmRCW3JwoDKycceOcnbWOvKfOB8yvCRiMtPcPXL270uy+0eXswaYO7MJ44DzFuPAsxlf5nMckZLzIe+r80XRTDNL7nzz5Fdos+vgd7P22fS0QKi+9Fpt7rSFaTI0lhkZNJykRLTHPud05wGK9RITzzVmNkc1awYGdaOxEjXG0Bd14x/Jdgi6HjYLpPw2DXBztnbMbnaAr/w2593zNycCFvcxQCM3PTMr91GFo3f6dQv4dVVbeJxSgnifqWS4rEgcuOD9PzjviVO5FwrCuTEzynk1vnL5Vng6OVy817lt+Kw5t1Unucptnjn3Ler6EEX7ekWRxXpGFH56Scrhek8QFfqhZkv66YVBuvV6DXsiC2Q7Trrqu1XcOTtcwei7qd6OO+fBLXx1Hj/8nhxhPMp6pLzeoP385fx9/OapFX094fn9SZb+/X5NDL2XiGb9xAme/dQtsD4BkNV+btEjPnMQub50NNT+eS5D/o6hBL7Idvo+67Xvvu8jjz8H5YZ/HcVQvyPktn9J6eG/TMyVP1+WWb9nqoh/cnk5/4koCv+R5W7/smTkv7vN2H/ENOK/y5mjf+MwUM=
      collectors/distributor distributor-0: 1m/Nig==
      collectors/distributor distributor-1: VbueQg==
      collectors/parquet-converter parquet-converter-0: AERWAQEP3O0B8twgAmgcrgMrLPAEg+jbBRj7EwY7/F0GlsE6B3UPNwfaeD0IB3mqCA7gBAiAXiIInqPnCKVoBwk0d24JPsfSCdrfhw4R0tMObS5QDn1lGg8mVzkPcj85EEt5wRChGAQQuwQUELy0WxDt1RYRTkYZEeOYLxNMWgAUUJHpFPMQMBUgFhkVNZSCFXHlYxX4JjEWcBEVF9UP6hgvTCsYpO2nGXPYjhnOYjga3ovsGxssfxtxNQsbu3XGHL44YB2OV/kdrcA3Hc3CLB6VwpkfMOiqH4McTx/tPaggc2kZIH8D0yCf5iggpXD/IQZjziEX6AkhPFpCIgzeuiIWFZ4ilNpQIwkLzCOlQxUjtXx8J4SLpyfPgt0n6fhZKEJD+Shqab0pNk2gKVXRfyrhKusq5yFvK18lPSviVkEr8zKnLFyg/ix8QswtZ/f5LW98kS4HWHIvLeOUMEO9XDFM1hIxoo8hMvNh/jMjymozbLybM28XLzRfy0o1fR5eNdb0YzdCDqI3tZr9N+EfBjhFuQM4Wmc0OG7HUTiOcXw4vZkAOR0kDTkqzso5+Y3GOoK0qzqu63M7KZ8lO5yOADwX1+w8Qa2RPG5sYTyuhB09BAipPgxmhz6hHy0/U+vBP1oMKEBc+8lBMqw5QU1xPEIOKSpCFif0Qs5nw0LljpNDKWZKQ9WbGUQArVZEIbDpRMi/3UUeKpxGYjBoRpP7fUdzGbZIQM90SFDTRUiGY0lI2YXLSQTEEEmAG2lKhbbkSrKr3ktGVt9L/xE9TKTIE0y8oeJNffIATgNYuk7PJPNQx6MYUhPKNFI5XotTbD9mU5SCm1O9mYFT5DJrVB3gyVSYa+9UzASRVfQcglZZO/1WdSXKVtsp5VbkgbtYF5ujWNA+U1l9GxVaz75aW074t1zRslhdc0bWXXQOh13DFw9d2zzXXk2/eF6SpYFek3/VYHEAE2MpZvpjcDR1ZCFUhWRWMqRkfdbTZkgV12bw3bJnOzk/Z86TIGfjZzhoFRmZaCBAVWh9gvNosN/jaaQYLWoond9qRc8RarY2G2rj6ppq70L8a1RjzWuyNQxryX93bH53KmzeTz5tPzzybUMGkG1N3OluBDbQbmuZ/W6s711u0JkTb3uVtW+N9Z5wQ/tncU9Ej3I0g4JyN63jc0DBV3PeQM1z61NTdEGDsHRGALZ2FUTndkQxo3Z309p2ve61d8IQFXgZSW15sqRLepOWEnutpHN8IejUfCgYRn1aIrh9f9MDfh2qa34fb6h+yBcjgE7hdIBb8g+A0HW6gQQOkoEstcSCQijlgx2AS4OTeImEKdZmhLy6tYWOCiWFsE/ohkHe3oZasbWGwW+Yh5m4KoehQ2OH6pWYiF2+94j0H3OJLH17ibJ+fYoOc9KKpOO1izYrZYwoAvqMKvaojDE6B4xpOQGM97tjjT08G44YEJaOIpLRjoaMp46TKQ6PLXvZj3Q8po+UbNCQ9YjPkVA04ZFQUeeRpxSTkdL/6ZTbggGVQmRIlgLsHZfkvbqYts8DmQZG/5pkHDOamnYjmtPyv5s4rS+d22m7nhk9RZ48iA6ehww+nqVOEp6qyjSevb/BnuxRx58FwPKfIU0noUZ7KqHawC2h7VvGokqVIaPuJZqkVJz4pNAKGqWe4AGlpM3ipjeRKqZTXqmmw2EdpsjDWqbXMO6nJGOfp1UEI6d3Re+oRtifqG5ouqjoBeSpmDhtqine+Kozojaq+ikuqy0b36twKwusZKNerWVqia9pI3Wvh2iYsJ7iBbE0xNmxYFErsZdxTbGbt2uyKLzRsqkmC7NF7TqzZOZdtAk+JLREgw21A/AMta0pTLWx9li2J3txtpst7LbZ+jy4GFcHuB7HlbheD5q4w5msuOwIQrnn7Z66MsvcunERWrwL1km8Pl6bvGRxoL06hnS9wat+voJXqb6DKnW+hzi1vpO6W78h1Da/g83Fv46zQ7/JeRPADjl7wWZZlsKn+ljC9Unyw1j9X8Ohg2nEJGbJxLpq+MWWQNbFxOjkxxHgx8c3IMDH0kasx9tNsshZeSTIZ0KByHQs58k9Da3JPsCCyU38bMlYRgrJbc4nyZhEkcmpeITK0jKCzCK7Yszk/NjNj09Gzclwf84GdfHO2rx0zwdGps+ypEnP0K+30Bra8dDJRmfQy/n/0O2aqdFx63fT2iEN0+39a9Pweb/UHWVQ1EUXItTRgDPVs9pO1blV7NXAbsHV8/V11q616NbehRLXG4O310GdrtdF2wnYDD9Q2LYhj9kzKovZaGtf2Y/9ftnrOuLae2co2qY9L9qypenbBEdE2zmNqN0biU3ddhlO3rDpJd687qre4Yv8338WeOBS66bgy/aF4OeDxuE8RHjhS+r24Y88H+LgV+rjPo4S42QRouOccIPjxp7t5DIgeOTM2fbk+vli5Wtx/uXeiNXmEIUQ5jbv0+Z87TDnwHUC5+cL1+h1/8HpkcJP6tpifet1MAXrp6sq6+cRS+w4PVrscI7c7K0NB+zM/cbs052g7RgDu+1XBSXtfCPC7kDoh+5w8IHwKVN48Q2b/vFn/xrxklkP8aDlNvLj7tXzDHQY9EGI1PYxxCD2YiGf904t5fekQ5n4egxn+JZiN/j5SvX5BzkH+Q1EIPmechv6Jtlh+kzbHfqLuVL7HZo6+6Avyvvu2Jr8OliT/JcD+/zi67v9rCkO/trIq/96zIf/kkPF/9EIvf/5KBg=
      collectors/ring ingester-0: AEbfKQDsKKIBtal6AkQregUOu0kIptUZCWXn6gt0yvkMUGfBEWdZbhINenQSX5nHEtdNXhRyurAXQCe7GmGwpyDe/t4lngBjLbgyES25Q9swUepgMRJ3GzFBUQIxThd0Mv9GnTOuobI1duJ5NbW/GDfbg9k7efs1P8VY2j/1zjpA3/KhRWlLh0V5hyVGG2J5RiejbkeDK/ZIenw7SSAB5kmMDSpJqVpqSfOQuU/AntxQygquXaOydF+/K3dh3U6mYvM+rWSgLOFlYikoZ7h/1mhZuIJrfnSTa+e0pWzkJQptEffbcIGrCXJ45mRzAXVSddrMJnX9ibB3FYzCe9eGLn4rp1N/it4ZhQYWtYj3FpSMTTsqkYkubpKc/SaSqM/slDREDZaZCJqXlsvKmRRiDZnndXCaThkUnb4K8Z8gFpmhF4SLoVwvfKKVq5Cjn2aVo7M8WqWmEb+mGJSTqObomamaj9Ww8qGEsTGWyrZHTmu5ynTVuv9CIL1eGra+vtrMv/tqj8BHTq3BV/jixB1xlMT3Y93FkorDyfdn1MvV63HOsLJEz2e/RdJNGPTUDd+W1JWfeNxOE1DdMzjP3VLXF982lcniH1wp4sXT+ONuB7/oQn9C6M1HEOlcKnTqHgWd6k2oQvZozar3zgV5+DR2ePljIfz8Iyju/myPpf9J+/4=
      collectors/ring ingester-1: ABZN5ABGsVAFtf/nCViuzgoyrFkLK6FoC6vvkw2iknYOrP0qEQruURUDiMcVUPIbGQT9+xx5YVwdmVvaH5+EJyEzV6kht4q8IwoGjiQPlP4kP+VTKi4gxysMmG8sEDhJLHHNeizgKPIucFr4LzVeui+huOgwZmh5M6kSEzc4q3g3+ZmROWIPxjsK/is/hmFZQpuCMknOzC5LSD3gTEGYFkypBQdOVXKMT0DnRlAtG29R3Zq3UmDTC1cK2wNY1ZSAWa29uVoSE+Za3YmlW427V1v/5mRfSsvaYALrXWCUBmJkiElzZMQfWWajfiVoBEa+aQ1fmGnlgg1p7kbvakrwa2uTHsdtfKb3cB4IonDXI1x1UKk5df3UYXj+Dip59snme2BJwn5OhxGAPDNFifQHo4rts3iL/Oc7jWn15JE7mTSUmVutlQk2Q5X9nKKXNHqml0lhsKGQA6Sh3GzcokVRaaJlU/KjgsixpdFUx6jOHeGpvamarMYx5K/qCTOzZkats5QI27YDIry3D640uA/MS7qwDym9g1ztv0eTzcIWub3G8+VVzvoGftBOQmrQ2+u/0SetudKurcPV+oiR2h4Ek9qQu5ndO4v53gBwQ+Hf/4jlNAr75Vv8HuZbUqDnZdXz5+cky+tOFljrxpqA9FzpufVZrgH5bpHy+tR51fylG28=
      collectors/ring ingester-2: ADIZFwA8S1gHO8faCC0TJAmFUzYRQbFiEUV1LxFeky0SfypuEqneXxQtZrYViEzjGOdF+hqM6SodICEMHkP5fh66QG4e53rvIF+WqCLpqrsjQI8oI91FASRWDQokmzUIJ2MJtil9EM0p9pzgKjpxnipIVgkxV2hQM+6P2Ta1At45K6sZOrVTU0C/h5BFfr+iRczE3EXVW4dL1i7lUV7RFVJtgdxWgtoaWRIBnVnehxBbu7n5XQPiW17nVv5h3CAlZyXs/2fwGlhqArhXboXj+nGRv6RySNaMcx48u3WDsw94gN7xeKZlUnulylJ9J0SkfUj5Yn4JGleA8Ib1ghTjioudaRiSigxYkvzPFJZR/sCWpSZglwvNkpkrELqbqKQgnQ9CIJ5sx0yehZe/oAxNhKDIhLyjUaT2qYMJ4asuzmCrzQ7NrNN4/64cItyzguHftwgnz7ffdge3+VvVvfdcYcFgb3bBckhMwjMol8Kgn3zEHrtXxdF/G8hO3LnLCZTkzBbmO87YVz/T9FV41AqGA9UkhxzW1b4z19qiZdjmtZ/aSkmb25u5sOB409HkBK5L5FuCueR2R+/mmX8S50ndNOi3Q1Lo1TUz6czAI++9k1vxA3Ra8Xm3WvJN/tD1GR5a9ZJqjPdnMU35BnzB+U/A2Po4O+X66G2W/pYuXv79jrA=
      collectors/ring ingester-3: AACUFACt1S4HgtAhCIamlQkCYekMyhtpDe7AYw83FzsQ7RZoEox/AxLKaSkU9jUvFW+iXxsPE/0ebf65H5zmviGeuOAh5nMiI+R4BCfNhjsrvcnvLSlHUC+aJRQvvAHSL/XEEzTqKX42E/RpODNbNzsC3Xg9/WMEQazTOUOGs5NIbZRHS/nqBUzdVZ5QxTQ/U/+PaVTiZ3VWmszlVzCW6VdLE09ZdnkQYlMPxWSC5cllEOhZZWkjqmYb/BRmW7QNZ/Z9nGo5lWVvRMqjcfInS3Y5CRJ2+xvNd4583ngMNXp/zjcwgVJKJYMeJ9WEbyq0hw4Dp4e38i6L6DQdjJO1e44jhG+ORROTj5vMtI/uSA+TBz+wlAlzZ5dsjACYHj1umQCjlqFtX0yh71grpudJQ6hU2hOpTnADq0uruqzYt5CtlX4Rrdqsha+izzmv8LTSsBKzc7JUgeS0SHoMtTRu9r0xn7a/9UXgwhp3xcNKowHDkeCww8dJNMQsjUnGpazFxzwHtsdOOI/HzySnyYjR8srfgRbPNF070JwKw9EPOOjUn3Tk1q0Sqtf4lADbOmqm3NWTXt0jChTfuNUw4LPQQeEnwKrkhZlf5Wg/Z+V8WGXmofpf6pj/fOy7Wc7ui8J78atKAvIpsL/zz8w2+kKczPw4Syr8oiGh/YKzC/3YBNo=
      collectors/store-gateway store-gateway-0: ABMJIAA6KA4AotEGAi8j6QJiaKcCmzCqA3XCFgOyx0sEHYt/BGgPngTnqwUFlbsbBcjUQgZ4NxEHDg3NBxNR4Ae2ttcIqEqOCPBvDAlR39gJVhqfCYDX9QrY/RILFkDuC4q7ZQu88qQL8YpSC/btPQwfvMwNOqfaDUcZ0g5dyD0OaKsADwPf/g91K7wQXEvKETTwqhFKRLMR9huUEflOORJQnWESoar2E8/PhxRA0S0UyuQTFxtIiRdodIYYGtblGEJDGBlpHO8ZbwBiGZdP+ho4EjwbHS7fG3w4JRuVf9YcNRUqHR3Sqh24fn4d0mrQHrLifx7NtoIg3B9GIjgRzCQyDIAkqFPWJOjRliczzbknQos9J1rXHyfeVuQoF14EKk05YCqb488rKtk1Ky332ytRPtcsL8ecLLyC6S251N4tzLbELeXn4i3t1A8uBiJMLigcZi5hrYgvBY69L1NmbS/zuaIwbRVbMIaa9zD/Vj8xEMG4MWzl8zG5BSUx3yWvMoupzDMhTYkzbzDzM3wBXzOBhZ80VrIPNHhvlzSbJqs0zgoANOYB7jW8QJc152N2NpL8dDatZbQ3g/UhN8cCTzigFaY5SNleOZds3jnuOls6Y/tfOttMWTrd5ZE65gszO0BjhjwCvV08CQNRPDgRdD0h7CM9/1dbPjk/sT/r6c8/+fCzQDgWnUBAmOhBJOWUQVbNN0GiSn9CFrwFQkTgpEL+uWpDfZkkRMvjXkTYd1NFTKA5RWmtD0Xswg1Gd52LRs64skb9o99HdjOtSAhVmUhjER1IqLmHSPSi60oK92VKXJPgSxTJbkv7ee1MJME8TVSg/k8VHF5P0ZnLUBXrHVCL9Y9RwmlvUcjPSFIR3zBSIvpVUiX5q1KOe0ZTFxg0U32IK1Oh09ZUIBOWVcZxO1ZTv/hWro7ZVti/U1cmFDJX1Fd2V/vo0Fgw2+pYRFL8WLUPnVkXMpVZa/daWmfYDVrm8TFbM9ymXJF8ll3RbsRd2TYXXdlD3F883QJfj6a1X5RiCWCVMslgpJYSYaUXoWLaCGli8sGJY6Bv1WTWMmllDMSDZSu1R2VdF7tlZjMjZcSxN2X9a4pmajfGZyDSxmeHERppJDQmaWtoOGu3K0JslsFnbPdAdW0Fm+NthHAFbatSGW4dq05vXy8Zb3DFy29z9tBvrq5Ub9g//XCl0y9w63qocPSzbXFBHzJxzd6rcp4/HHLmNfhzg9uIc+6YVnQ4z+p1JqmEdUgM7nWFIex1sVkTdeBj6HZXath2XkOXdqymKnbBa6p3b9R0d6LFk3ep0yN4RTkqer3vCXuQV/R7rT/ae+4DX3zaGW59u/lIftYnzX+Kt42AP0WVg2yaUYNwWOyEVbvGhWgqo4Vsxk6GkLtahz2xi4hu3COJC71TibyQBYnCWNCKCkkPiq9o+YsxXI6L3u0AjLGt14zQiTyM1AUgjOokJYz6vhONasm8jYs9OY48hH2OmrFyj3mTfZAQDGKSx2qqku8MoZM4OOaT5gjWlA3BoJR9vvaXWg7il4iT0pgZ1bWYgY3omNJIPpj9I/KZDQkxmcWCd5n0hN2aDVDpmmVmMJqtUoyavCEGm85G0pvVJHKckGjcnMNiop45RSaePFAwnlt6DJ7qznifKfFWn207qZ/ylvSgO8HgoG7iyqBzAqyg15bXodr+LaH77Weip26/org9oqLCQK+jh9yXo45k8aVe+GKnTx6Up1oAWqenMWSn/eAoqKP4f6jSb0epQvGeqa+nzqnpBB+qSVn1qmVxA6p1knSq3uXwqzCQeatyYk6rh9wwq9DrhazDWj+tJIPMrfcpvq4TG9auMRshrlZDrq5pF/+vlSvHr/jx+7BZkROwhL4csPbrubGy2QeycgV9spmvvbORG9S0PDjktRQW97V6rb22SpZ1t0fH77hUdvG5Q3R0uc57y7n4dly6hYT3uqicPrrzEPS7/I/svEoMbbxevR+8ccpVvO0QY70ctWy9Hy0cvUEAxr11IP69fSr3vYxAZcAl0TXAy6BZwe8F3cMHAVLDoQcBw74T9MQGSo/EGRkqxLAh28S33i7E9UDgxPpCAMULZDzFMLO4xr0iQsc3CGDHXlRBx6X6R8guLvrImDiHyhZJBMqqf7PLNRvbyz7u9suwDqDMbz1rzLoDAM0e/P/NcDLuzbyB4c2/WRXN16WjzqunNc6+vNDPGx/K0ECHftC0sLPQxJqF0btMsNIdKN/S8BFM0wabztMipcbTUFsK07L+OtQXqHDUVVvi1LxWQtUKLz7VRwx21V/S/NX3XmDWwVsA143yEtePng3XpLkc1/BbNNhsXEvZ2NM/2gcQidsznnvdOwuD3Y6Pqd4nm3DeqYhH3rhPQt9f3svg600P4QRrGuEeeKXhaBKi4fENq+IztSfiksPR4qtyaOMlBxTjNoZh40t37uOMszrlZ8u/5Z3q++W8M2bmHvsR5jNhOuaM9zLoLXHe6F7KE+i+INXpW/896e7AS+onvbzqW//b6oh8lOtyaIzrgrLJ66N9XuyvRuLtcim/7bym1O3gCfHt4HID7jbs5e/ROFnwAqZU8B1vUPAmgELwz6N28QO4rPERhgHxd0zs8X5GffHF5k3yGj0U8mLQr/MBd+zzdRQa87Ci7PQU9ST0nnpA9e5O3/arJeD2vXnx9y9MO/hJ6C34YTyF+KwlE/pmM7n638EF++oX0f6ZDgH+4onr/xcvqf8xXqA=
      collectors/store-gateway store-gateway-1: APlohAI5KZ0FAz5PBaXXuAWnpkUGEoOMBl2NaAaE/YUHX52rB3nsZQee0moIXTCaCVP6uAo/e8ALerfAC31MCwv6dHMM46dODaHr2A30LO4N/4JzDk/WIg9xzI4PrPYeENH0PRDT3pwRandoEZY44RGbn6wRwpuAEjQeUBJ+zOUTItN9E1i6PxOjN44T05DAFHANRxTA1BUWWPweFsjG/RfNwAwZ4tuQGkWZsxqFu08bC0sqG1nt3xyKvUccvD+THOLFmB0CFpwdRgUZHuf9hx+ZO78gmHmxIKn2hyHWuich8M2zIooFViPWVGwkikLvJT3eQSahN7sm0Z/2JtSTsCb1lngnYiVlJ+REZCqiJtQr2KQ4LNtRBC0Q5sAttCRVLu5Sqy8IQkAvYxWBL2s2Di+0GYIweshkMIYBczDcVaww+XBNMy5riDNvo0wzrP2jNKeZbjT5TCg1wWmgNjuQFDZ2x3Q2sZjLNs191TdDjUc3Zfn8N8VLUzfv5s04TroFOIRa1zmV0Z46FLPPOlVE2Trd/4Y7yVRmPHS6QDyqJUo84SPtPOlS5T2tXUM982h5PkezoD7t5I8/GxvkP6mzNECFq7hAqVNLQKuGJ0CuUidAtHIsQLrDnEDgVodA4Ta2QQemaUELC+BBtdskQbwzdUHldTtCDzNOQiqGSkM2lfxECbWURCGgi0RTl2BFLr1URWYCcUYgb2BGXRwERtyx/EceDtxHQneJR1GRXkdVkEZHWTKdR73+uUg65pdIVHPnSGckJ0i0OLRI9pC6SXy3sUm9eHBKyamlTGeu5U3fEmxORfmlTm7RSE8HGKNP7IlkUI4XFFH0EKZSAV9aUkBn+lJmmJJSq2lDVRO1eVVuv9dVyzE4VhJIZlbah6NXDXXbVx6vEFeg/zNX1k8iWIHwTFkFhodZJ2r0WUNS+VnBkIhbODfrW971sVwaf59cy+WsXOWDYV2nhMNdxgHiX6vkvF+ssf1gGYa+YMkPrGGIH45hy0wtYcxrV2HPulFiAFy6YwNtUGT57vZmO3GIZzmdp2jjX5Npl9Spa2+xnGy3fMhtCZh/bUKGXm1lbc9tkDJ1bctklG3xuEVuSw4abzVHVG89pC5v9Au3cECyD3BouzJxQavZcXVXTXGgv/dx6EnWcv5oUnMrleBzS7GOc8Xq13P5P7Z0M4rPdSG+QXWnF/J2i4xud0gstHgf1Lp48DdteX/5r3nDGVx6ZwBNenOqQ3qj87B6pp0Eermc1HtHoZZ7ZquMe691SHvF1sZ+Y5KZfpCugH6tNYZ/N2HLfzlrgn+NiYN/5KQfgAAVrYE22FSBUlXcgWMQUIIq7eeCZTkQgt9R3INuWFqDgSfYg/M2ZoTq3AuFF/prhSbv6IVIyjSF7KJAhgb+yIZy7eWGf3VlhtsWmId1yxeHrm9Jh76NrIf5xF6ImShviMWExokLXNuKX0SlinZMaYqGGqGLUamHjBRTMIypceuNGB7yjjeVgI6TunGO0K0ujzI5NJAnpueQqjuukMWGWpGdw7SRw1htkl3NrJOAanGT1IFclBGuspRtYpuUsYCDlXKRM5WW90aV3+Q2lkQcr5b4KLOYztKamNYp5Jln0tqavPj8m/c8B5zLwAqd+DxlntsTwp7vvtugIah+oHbzXaFQi1Shgib4oZU966Ggtneh95ypojuX8aJBAqOiR9Xzo8v8kqSGf+Sksfs6pf4zh6YNjiWnmoWxp7D4hKe/E+aoI7RkqHsUO6kA+AGpIUmYqU4MCamWgm2qHtPjqmUSpKuh1wWrx5wOq/hlgay9xfysvw5TrSq5Fa1nRoetop2Vra58Uq4fZ2CulbmjsMvch7HD0JiyCjPOsjp06LKTLliytOFnsuV+BrMU8JizNgSds0SP3rW3+Be2ji6+t3hfg7eyXMm4EQW1uFtYkrjQi6a5OmJSuVzXjroTlGO6P9awur0MHbr/pzG7pR1LvCxM3LzY6aK9LV2UvZktE72lehu91RSZvd7CE76Z4Eu+vBDavrwoEb922yK/gAM4wKOSt8Df5O7BCjHnweyT1MH19w/CAwaLwxiJsMMmtgTDcAbgw3BCvsOOctnDsKEoxZI1x8ZdZ2fGdP08xqLuEsbfLkzG4W42x5r5ZMiRq5/Ja8G4yYKq2smXzenJpeXeyhCD8sodyKbM1fCCzT6xt81z/pTOIZTMzseECM9BjLLQv9sO0US2EtFyWubSwTPK01amXtOKcTXTsJYu089cVtXGLSHV+Vv71v5fsdgATZbY07kS2Scek9l8fqjZ5u4c2gD/tdoBlZ3asE8l264PPtwfb2XcVLzA3PS+s90MBDvdwOyH3dk2A95b0DPezH1q3+rmDeFuu0ThzcvP4eQctOMSBz3jJBL742fnA+OWoJLk28dp5UDuouVjNCvl1/gb5zYVFOjcTSzo7ubR6VDO6el04kDqD22Q6sCOiOryaabrHNIl6zHkvOtQYnHstR607Vp+9u5J5xHuWzUY7qeSee8axFLvHhDR74ou3++y8D7wN1ES8JKJ+fF2AmfxfYSl8bMldfJhsN7yhbZf8o15t/LLdlLy3vaF9K2aJvTIVxP1HK5n9VrShfV1FKP1o1U19wbSBveiAsr37Hgv+GcsvPirJdn5Jw6f+f4s2vobhDD6NFrR+3wPP/vVfg38CgWu/Dyr8vyC31v9WasA/WloCP2xBkv9sv3N/rBMcf7V+xT/ADZb/6Bh8P/1oVc=
      collectors/store-gateway store-gateway-2: AJ1E1gE+HiMBXd03AbKaLQHqCVUCPLxjApweewLEf8QDB7CWA01m4AQf+cQF1D+2BemjEAX4AoEGDGusB311FgfvDOMIEwwaCCc3XQhcm90IbzccCKINsAjsiccJHi7BCUOMqwlHvyAJbPUtCXRVZAnH1FkKT+taCoLsAwqKp2cLKTJ1DR6QOQ1r4d8PGBzOD9ghlhAqhkkQd0wCEHtbzhEU8s8R/TYbEg5kNxJG/3wSS8XgE1YOaBOeL4gT5nMbFB/z2xRa5tYUookyFTlvpBZ2u6IWt77lFxtPUBgqOrcYd9AiGXfmthrYD/kcIuIPHGIANB0lYE0dvuMYHjh6PB+TIK4hQ0CEIXoBzyJV16Ij/ok5JXTtDyWsPWwl8o9tJi/+JCceMyEoF+MGKIelVyiKIQUpOTNnKV0z+yl871IrModBK5zSwSu3tZosU5KKLQfvrC0/hkUtXd/GLav92S6tYwMvLOaCMLUj9DFRPlsy6dj5Mv/OnzQt34U04aqnNPd2KDUiYlA1UVbCNb5ypjXp/8g2WWxZNmVxZTZ1e1A4fCdvOQeapzlCXTc5RUVsOiuL8zpT29w7P40wO5p7MzvWolQ8Z51VPef6jT5XFJ0+r/RfPzZf70AHiWNAE9hQQBaRtUBJcD9A0zPSQQEYQUFhmT9BjuAuQl1hzEQH+PZEah6pRS0XYUWLWUNG5ZFLRzunakdIZYJHUwG1R6DrIEel/TNH3zi2R+TsZkk97I9LEnv/TH9I40zUBPBNASaHTfupTU4e27BO8cnlT0mgRlGKvABRtpWrUft8x1KCJBRSqHhAUwIbmFNVW6hT6COhVE5nolSiNdxU3bfFVS+oGVZDDrRWVisuVyjKrFeLeQxXqDtvWBnpcVhUwXpZH/b2WVSzjVqwk1Batn0jWvo9EVscOHZbvI47XHPQllyZQcxcyI3zXPSb0V0rs/xdiHfyXjBSWF5a8rJedOphXspZH19ZtoRfianPX/93N2CcF7lhapYgYYoirGM+H3dj89x+ZN7RY2VcxvRluMaoZew4n2aLHqJnE2+0Z52IZWfju5xoM1CMaGifAGlFuuRpY1lgaiSttmo58dhqSJoGakz+1GrVopdtP9iNbo1KhW8dxx9vJaKGb1ZinHALCWFwOegzcFp/1nCz/U9xazlocW5/mnGCMa5x5+MacgE/DnIfaflzRvJbc+JEcHQLA6Z1k+EPdhwg0XZCXbx3Pu00d1ZBQXdkzB13iEJ7eNWm4HlFD5F5b/b7eY27LXm3fk97j82jfISMFXzfsmZ87KZlfQR4KX24XWZ9xAd/fdwrX37bc09+5+OQf6Lrb3+oA+WAY2bGgMNsC4EYHEaBwJ5zgntdrILKVpiD+aS/hFw+TYWpEySGdF6YiGp1BYiEBoWJKGSlimhyl4qJkXaLUVQ6i4n+PIu0WR2L6GYrjET4OoxZnIGMZAV+jOYUM41VRiKNYlaMjfoPqI7WzJSP/IGQkIE+WpKpc1GT19I8lCTCTJSSGQqU4ckzlavH8JY94qGXs9hAmC8THJhlRR2YyOkImNgXKpkmqXGZlYU5mc5L2pn5LYyaGOXZmr78VZsbEKWbmtBInT+ZLZ2rIW+dtcKJnmab4J5pLh6e/AGCn3ck5J/vKiugHf6AoFtGMKBqu1mhbRbUoqrA76MN1N2jZ9aopE0FUqTEt+qlTVACpbHusKX4ACimGKKipuOX9aclW+en4E1Sp/A456fxieyn/0kdqQ+DUqlBUVWpSqqnqesStqsFBsSrKIe1rBh+56z0fTeucBcEroI0ja6t1/KxbdznsabthbHIaMuzUPiOtEwhSbTIzya06PTftRYUCrWQdf22V8jYtnrYs7hGn6q4bttSuNfOHLjX8qO56GTtum3FHLqTJqK6nRKxusD6r7r4j0y7Oiftu22AMbvC6u28D0dlvDTQV7w/5A+8e0vQvUyqSb1qvky9bTjuvb/xer5yCBG+0FYRvteZZr86Vym/jIyGv5PP48A9YLnAgiwUwLE108Dx6BjBNqo5wmeIFsLFwbHDYTw2w45ansP3TB7En0EVxWlxD8XwMM7HNgmox6rxDMetMm3JGb8+ygaaTsptrrDKhMJdysVFAcu5u6fMEBhlzNAoEczlr3DNSs5SzZrCZc5SGp/OVuYGzqykcM8DxmnP/uCP0A3LZNB+vJvQwNJe0OJm0tDse5zQ8oa50RRy09E2EU7SX0tE0ob1KNK9PC/Ubq711PWgT9UbgVPVq6d91lLeBdbKXxHXGSmR2GPF/NjCIf7ZF2jJ2UeSW9lgjVHaBVdW2i/dydp5Xora3p4c2uGMGdro9ZfbKQnt258jBN2drqvd0R4I3g5E7979c43ffVOM4DrDfuBbH37ghe4q4NnE1eEJHDrhNhHv4epEL+L8JFHjg2NT47iot+QNLuTkcczo5HWhw+ZTBbTmpCkD5s3JeubgZJHna+wi6O9xk+lyMJnqUeyV6xIJtOsrf7PrLYVw63QBKuuLjbrrpX6G67rxoexcFzXsdMdr7ITF6+0cDajtThfO7fbbxe3/3zruuqYg7vmhae/bw2Tv8mj/8MmO2/EQ56bxFXaG8TLW3/GACfDyXxl78vL6yPMY6Jn0BBL29FgK+vZtp5b3TNHj+J3O2fjDaD/5CQwH+SBP2PleUL/5v9da+eckLvpREvf7Shi0+6Wywfu4EMv8WnWb/NH3XP60qaj+02uX/uNF0f8i19c=
      rulers/ring ruler-0: CjgmMwpvW/sKqScoDOXFeA/rMmwRIZ2bEgp1whVKa9EWNYYsFsK0wBjJkBocUJO8HOLBmR+04D0iaZxKIsSYeCPOYFYkAEcsKBWABynpGYcrTnI4LV3+SDF+ldwyG6roNTG+HDcFxY88OlBWPJz3ED1CKqxAc8J4QSeCOkM286tEc9HTRbOHg0bYvltHgelwTDZqXk0VnJhPMBaXT0ctKE/QqGhR8HIvUszOiFLO2i5VUHfqVlqaQ1aFXKlXJHN5WV7p2FxeQ8VdTtbqYIqSXmP8Q2FkLBTcaIBW42xeV1Jsyet1blWQB3B7G4txoJD1cbJVaHbhdPOA+3CGgaCMLINR80SGqzZ7hyipi4ddUUGKR0C5jZHWGpFSPECT1SKPlD+aM5Xz1VOW6+K/mav9F5pS+2SeEeU7n3r8/KEN4UyhFj14qiBA+KolHBurUP6frClpMaxHwbCt3nORsA9Fx7BOx9OyIpXZtdHcYrtVvte+SEA8wFpx7cF0EAHCeWAswqUSLsaKiUvHqIeEyHEwR8n83rHKdyQFy4nd/cyrgtzPCYX20dYHa9OSU1bYdfKr2bRpatm+/S7bzRRx3P43Pt+tv1jhp8KP4ee27OerpdToHpR26OJAIerVqh3wRnrg8t/fMPTuLG73ZcZ796Norvnt+Fz7NgzB/Bk2M/8MEHQ=
      rulers/ring ruler-1: B8UBQQi5sXcJNJM1CZGipAn2OVoJ/XGIDjn/wA91b4EWVkQHGMBWFR1pz3Id+9TcHn0aSh8wAzki+CH2JNdtVSdDIOQnZ0E0J6fafC1/7HwunciWMNdZoTFFx5Q1snZEOqnMLTxTvWRCBoBAQz3irUPaZ2ZETeVVRWzF/EhCgIpI6IIMScBUnkvIsUlMhkEKT8U3N1Bvp4ZQdIVrUUBQgVFLugtVABW7XYVhV13B+Ape8MRRX2L/5GA3DeRkiwkqZOSpK2iypMhpBLlLaapNj254jgRvMgxCdCoUandpBmx3xd3aeCIrGHrU4W97Z+8xfrV+fYVsO6aForzihnEEeIb8iBGI2CYBjNlUGo+MLD2TNKJklOU8rJbdmgGYVaTfmJK1kJlLaMeaklj5m7aBFJwvgD6gX3Tlpp6BPKhQowSoi1IvrPljQ604io+tSRghrWGxo6+HzrrBr6GqxH0es8UQLyXHdn9WyoOFFM8rHCzPSmY+0QUayNIMoSHUE0JI1rMPt9pQeULbRTeR3u5h498jswnforJh4WsPl+Kj2u3ivVCA5ROl7Oi6BfLo4XyC6RMem+n/YSnqUb8i6w8stutwscXrleAQ7WP8Fu24zwnyZk2u8uiV1/VAbgP3Ywah96CojfehgxT4SGh3+O54r/kiu6z72oI+/ORgyv3E8hw=
  now: {writes: 54, failedWrites: 0, queries: 9, failedQueries: 0, missing: 0}
  healthy: true
- step: restart one of each target
  change:
    at: 2026-12-26T09:34:15Z
    processes:
      distributor-0-8c2d2275: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 1}, {failed: 0, instance: ingester-1, total: 1}, {failed: 0, instance: ingester-2, total: 1}, {failed: 0, instance: ingester-3, total: 0}], writes: {total: 1}}}
      distributor-1-1d438c84: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 5}, {failed: 0, instance: ingester-1, total: 4}, {failed: 0, instance: ingester-2, total: 4}, {failed: 0, instance: ingester-3, total: 2}], writes: {total: 5}}}
  stop: [alertmanager-1, compactor-1, distributor-0, ingester-1, parquet-converter-0, ruler-0, store-gateway-0]
  by: restart
  after: {writes: 138, failedWrites: 0, queries: 27, failedQueries: 0, missing: 0}
  routine: true
- step: after the restart of one of each target
  change:
    at: 2026-12-26T09:34:31Z
    nodes:
      alertmanager-1-cec11ba6: {state: left}
      compactor-1-0775fdab: {state: left}
      distributor-0-8c2d2275: {state: left}
      ingester-1-06346719: {state: left}
      parquet-converter-0-5da1aa48: {state: left}
      ruler-0-2e0b6e6e: {state: left}
      store-gateway-0-5e24620c: {state: left}
    processes:
      alertmanager-1-cec11ba6: null
      compactor-1-0775fdab: null
      distributor-0-8c2d2275: null
      distributor-1-1d438c84: {traffic: {calls: [{failed: 0, instance: ingester-0, total: 6}, {failed: 0, instance: ingester-2, total: 6}, {failed: 0, instance: ingester-3, total: 6}], writes: {total: 6}}}
      ingester-1-06346719: null
      parquet-converter-0-5da1aa48: null
      ruler-0-2e0b6e6e: null
      store-gateway-0-5e24620c: null
    rings:
      alertmanagers/alertmanager:
        alertmanager-1: {age: 11, state: LEFT}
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
        ruler-0: {age: 11, state: LEFT}
    tokens:
      alertmanagers/alertmanager alertmanager-1: null
      collectors/compactor compactor-1: null
      collectors/distributor distributor-0: null
      collectors/parquet-converter parquet-converter-0: null
      collectors/ring ingester-1: null
      collectors/store-gateway store-gateway-0: null
      rulers/ring ruler-0: null
  now: {writes: 12, failedWrites: 0, queries: 2, failedQueries: 0, missing: 0}
