# Tempo 3.0.3, two zones. Heartbeats are faster than by default.
- step: healthy
  change:
    at: 2026-12-26T09:44:40Z
    from: 127.0.0.17:7946
    nodes:
      backend-worker-0-d9f52071: {addr: '127.0.0.17:7946'}
      backend-worker-1-5f373e23: {addr: '127.0.0.18:7946'}
      block-builder-0-34f12ac0: {addr: '127.0.0.20:7946'}
      distributor-0-3cc594ef: {addr: '127.0.0.15:7946'}
      distributor-1-fc506c8b: {addr: '127.0.0.16:7946'}
      live-store-zone-a-0-89eb3654: {addr: '127.0.0.11:7946'}
      live-store-zone-a-1-be5cb41c: {addr: '127.0.0.12:7946'}
      live-store-zone-b-0-83acafe3: {addr: '127.0.0.13:7946'}
      live-store-zone-b-1-f66b9826: {addr: '127.0.0.14:7946'}
      querier-0-7b691409: {addr: '127.0.0.21:7946'}
    owners:
      collectors/livestore-partitions:
        live-store-zone-a-0: {partition: 0, since: 1798278269, state: OwnerActive}
        live-store-zone-a-1: {partition: 1, since: 1798278269, state: OwnerActive}
        live-store-zone-b-0: {partition: 0, since: 1798278269, state: OwnerActive}
        live-store-zone-b-1: {partition: 1, since: 1798278269, state: OwnerActive}
    partitions:
      collectors/livestore-partitions:
        "0": {since: 1798278274, state: PartitionActive}
        "1": {since: 1798278274, state: PartitionActive}
    processes:
      backend-worker-0-d9f52071: {host: 127.0.0.17, id: backend-worker-0, node: '127.0.0.17:7946', product: tempo, roles: [backend-worker], settings: {target: backend-worker}, url: 'http://127.0.0.17:3200'}
      backend-worker-1-5f373e23: {host: 127.0.0.18, id: backend-worker-1, node: '127.0.0.18:7946', product: tempo, roles: [backend-worker], settings: {target: backend-worker}, url: 'http://127.0.0.18:3200'}
      block-builder-0-34f12ac0: {host: 127.0.0.20, id: block-builder-0, node: '127.0.0.20:7946', product: tempo, roles: [block-builder], settings: {target: block-builder}, url: 'http://127.0.0.20:3200'}
      distributor-0-3cc594ef: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: tempo, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:3200'}
      distributor-1-fc506c8b: {host: 127.0.0.16, id: distributor-1, node: '127.0.0.16:7946', product: tempo, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.16:3200'}
      live-store-zone-a-0-89eb3654: {host: 127.0.0.11, id: live-store-zone-a-0, node: '127.0.0.11:7946', product: tempo, roles: [live-store], url: 'http://127.0.0.11:3200'}
      live-store-zone-a-1-be5cb41c: {host: 127.0.0.12, id: live-store-zone-a-1, node: '127.0.0.12:7946', product: tempo, roles: [live-store], url: 'http://127.0.0.12:3200'}
      live-store-zone-b-0-83acafe3: {host: 127.0.0.13, id: live-store-zone-b-0, node: '127.0.0.13:7946', product: tempo, roles: [live-store], url: 'http://127.0.0.13:3200'}
      live-store-zone-b-1-f66b9826: {host: 127.0.0.14, id: live-store-zone-b-1, node: '127.0.0.14:7946', product: tempo, roles: [live-store], url: 'http://127.0.0.14:3200'}
      querier-0-7b691409: {host: 127.0.0.21, id: querier-0, node: '127.0.0.21:7946', product: tempo, roles: [querier], settings: {target: querier}, url: 'http://127.0.0.21:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-0: {addr: '127.0.0.17:0', registered: 1798278269, state: ACTIVE}
        backend-worker-1: {addr: '127.0.0.18:0', registered: 1798278269, state: ACTIVE}
      collectors/distributor:
        distributor-0: {addr: '127.0.0.15:0', registered: 1798278269, state: ACTIVE}
        distributor-1: {addr: '127.0.0.16:0', registered: 1798278269, state: ACTIVE}
      collectors/live-store:
        live-store-zone-a-0: {addr: '127.0.0.11:9095', registered: 1798278269, state: ACTIVE, zone: zone-a}
        live-store-zone-a-1: {addr: '127.0.0.12:9095', registered: 1798278269, state: ACTIVE, zone: zone-a}
        live-store-zone-b-0: {addr: '127.0.0.13:9095', registered: 1798278269, state: ACTIVE, zone: zone-b}
        live-store-zone-b-1: {addr: '127.0.0.14:9095', registered: 1798278269, state: ACTIVE, zone: zone-b}
    settings:
      backend_worker.ring.heartbeat_timeout: 16s
      backend_worker.ring.instance_addr: $host
      backend_worker.ring.instance_id: $id
      backend_worker.ring.instance_port: 0
      backend_worker.ring.kvstore.consul.host: localhost:8500
      backend_worker.ring.kvstore.etcd.endpoints: []
      backend_worker.ring.kvstore.multi.primary: ""
      backend_worker.ring.kvstore.prefix: collectors/
      backend_worker.ring.kvstore.store: memberlist
      block_builder.assigned_partitions.block-builder-0: [0, 1]
      block_builder.consume_cycle_duration: 1m0s
      block_builder.instance_id: $id
      block_builder.partitions_per_instance: 0
      distributor.ring.heartbeat_timeout: 16s
      distributor.ring.instance_addr: $host
      distributor.ring.instance_id: $id
      distributor.ring.instance_port: 0
      distributor.ring.kvstore.consul.host: localhost:8500
      distributor.ring.kvstore.etcd.endpoints: []
      distributor.ring.kvstore.multi.primary: ""
      distributor.ring.kvstore.prefix: collectors/
      distributor.ring.kvstore.store: memberlist
      ingest.kafka.address: 127.0.0.1:9092
      ingest.kafka.sasl_username: ""
      ingest.kafka.topic: tempo-ingest
      live_store.partition_ring.kvstore.consul.host: localhost:8500
      live_store.partition_ring.kvstore.etcd.endpoints: []
      live_store.partition_ring.kvstore.multi.primary: ""
      live_store.partition_ring.kvstore.prefix: collectors/
      live_store.partition_ring.kvstore.store: memberlist
      live_store.ring.heartbeat_timeout: 16s
      live_store.ring.instance_addr: $host
      live_store.ring.instance_id: $id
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
      metrics_generator.ring.heartbeat_timeout: 1m0s
      metrics_generator.ring.instance_addr: ""
      metrics_generator.ring.instance_id: vm
      metrics_generator.ring.instance_port: 0
      metrics_generator.ring.kvstore.consul.host: localhost:8500
      metrics_generator.ring.kvstore.etcd.endpoints: []
      metrics_generator.ring.kvstore.multi.primary: ""
      metrics_generator.ring.kvstore.prefix: collectors/
      metrics_generator.ring.kvstore.store: memberlist
      query_frontend.metrics.query_backend_after: 15m0s
      query_frontend.search.query_backend_after: 15m0s
      server.grpc_listen_port: 9095
      server.http_listen_port: 3200
      storage.trace.blocklist_poll: 10s
      target: live-store
    tokens:
      collectors/backend-worker backend-worker-0: AAPyeADTiQYBTFINAov5OQKPs2cC/SbNAwaRtAMRpI8DhIO7A6uowAO9maQDyvEHBKRycgTmjCMH9bfbCBmJLwhULAMI3QL+CTv4egl0Dv0Mr6MRDLnBpA3Ui0oO4+eWDvqRhw7+xHcPy5gREOnUFBFR4aAR7XO4EuFjGxOet+4UAHuRFBeGCRWwfzQV1t2tFeuvoRYYBBkWI8B3FrdL+xe6XL8YFsMDGE4UVBhuw9cY3Z+kGbOB9RnpjAMaqiORG36+mB1XeBsdb9fVHYNevR4W1moeIY+HHlObUR9c9iAfduquIAg/0yDc8jYg/KlOIQxDkCGDLU8h/BD1IhA8/SLUlUUjhgt2I9mxpSRRpz8koFCcJUtgYiXlLYsneDkXJ+JomCgGw+UpZ55FKgsCrCp/om0rYvFvK/EGCSwTVxUsg1M2LRn+mC0r93MuUnDHLlxgmy7lyJQvlt4uMEH+DTChv88wpR5rMgjj3TIrQDUye17bMqtTADL+8tszB3SKMymaQTN1dHczuO77NA19fzRWEIQ2GdKzNmcQJjaIKMs3OZrENz0r1DfLIb04YSDbOg4pcTo8kAM6c9WHOxRu+Tsbil88weXpPPDA6z0G3Ho9C43APeBVrz3yd8I+J9q0PkOvhj6B4+k+i25ZP2kY4EAO8HNAJuQ0QUjQQ0HhJYRCZzqFQrPKT0NLxORDnl9eQ8CHXkRMSaJFfPvvRZGcQEYslzlG69oNR0LkIUeEFx1KhrI7SoozkkqhxaJK/J9XS7QscExDhy5MyDtZTRE4Ok1Ge6BNi0t7TquJw08YHQJQGPLNUCvWs1FMVARSdCOQUpw6UFO+tb1TyrQzU+9FfVTjrPtVJdEHVlQPylfhVjpYZX16WGd5iVhwHzVZEIDLWVaiJ1mycuJaIcRzWqg4tFvK50dcIbzqXQuVy10e60Fd4HiFXlGqJF5f0NVgBvenYBBWp2EZOCRhVqN7Yjku7WJ1LKNjLfHEY34SOGQKDdpkWVrBZJUeo2SbdpxlDyfrZQ9K/mUjZLplkyV/ZxDdhWgNwDZoMDiaaH2bdWkWMZlpHrNkac9agmneafJp8j2+agpwnGoZ07pqQNmNayBN12s8ORtrUiQkbCe3mWy9w9NtLY7lbgGlVW5BIklvILrXb0QxLm9FIoZviU8rb68wVm+xI2pv7pW1b/jMMXAn2SxwYFMPcGmxt3Eb1MlxNNPbcaop83HsmtByFF0Yc0g2oXVBXrh13AfPdi5mfHaIZ/N4n91NeP6oNXk0Tt15soa4egCXXHox/JB6fwA8esoNPHt4Wb98EMqpfDlSrXzFjIB9nWq8faAKMn6Lk/5+p1c5frw9Zn8BaTV/O7/8fzzp239Iwdh/TojAgCKKfYG9Z5SCF9WtgmWdXILSVyGDNoGTg3wNDYOq71eD7GBlhb2rHoY+SSuHHylbh3DpyoeodwCH/jjEiE7HzYhWvtaIhEzTiQc5AokicEeJkJLQiaEu8YouO66Kp096iyrGFYt0xVCLjKEIi7o/vIxHSs6MoVURjK7ArozqqweM8AkHjRJZl46NIF2PN8vyj1E3bJDUnPyRIfEhkb8poZMw2W+UkdqOlNulb5UdeRSVKBjtlW1cp5W36m+WHKi1lmNoTZaWngaXEK9ul0Lq5JgjPmyYWmcLmMPs8Zl9K3CZ7kbrmhxM7Zp0l2OaeDgimqGMyprLFdibwtxDnIj8dZysoC+czNlVnUvcCJ2Dg9ydzC1Qne67BJ9MMj2fhQ/hn7mWyKA3KHihXI5Nof2c1qIqBKijvv3Oo9o9/qRcl4SkvCM/pQAjW6YogGin3YXXqARbmKgZ9GioVx1yqKayE6jLkvOpv3rAqem4qKohAzKqIoDGqq3Ey6rh4YyrR4Euq/PhvaxksLuseTZFrH+uoqx/2OWsqXhWriuTjq5/wIivSMTjr0k3WK9dRsSvrLexr8pXabCKjqSw9M7DsYGy9bGbtoeyLkK0sjk84rOOeVCzlv8VtI8ZDrU4S5S1PRlTtWRcELYNNMa2MgZftlr9B7hABj24oFGKufaasbpRZdC7jRRvvCVWWL6sz1a+6ELFvwItjr+Bn5jARrpnwL6+VcDNhlvA89jywTsnRMJE19PCfUh1wtxCD8L3mXrDxMVgw91qWcPxk+fEKGMNxJ4gGsaRtk/G/Uj5yZflecnEpYbKN8jcymAT08rTK9fLGkTiy57278yPhiDMk5aVzTHbQs5WkabOVu+7znYkDc6NkFXPNq0Ez+VFWtCd2S3QxZUf0M9E69J5DHbTFPeU03V+JtSNgKTUxGjM1MnU1tVN1TPWBuDS1guCTNc9gajXS0as1/bO1dgSNurYVKGW2GatItiyAiHZKrnY2kELItrTepXbBjoz20kz290KaOvfwiMc4BrJuuCRwo3g6Srj4nXY1eK8W9Xiyke+4tg7QONvlx3j7nqB5d++7OZC0WDmc1Hm54tlr+esyZznw6LT6ERuQ+iaphXo/C8+6acDnOnuNZfq4xGS67TLBevujMPsBza77DwsHuzQ8RHtQuhT7VHiqu6EdzzwsITV8OdNZ/D5wODxXc/w8jPPqvPrqyj0HXFe9FBeW/SNY+z0mQCk9K/67/Xmffv2gCy89p1HnvajwIT22+Gn+FGXVfkrUqP5k1/S+giEqvpZj0T62m5j/D1tvPxS6aP8lQ2A/UiLe/1jG2v+DYZv/pc91f84ec//SHAD/057iv//cD4=
      collectors/backend-worker backend-worker-1: AJLCtADX0fUBUHspAicvowKNgHsCzg3VAtrSgQMwBq4DfJVwBCdCrgS5+1oExNjhBaSeWwZpJ+0GleggB+a3wQgguZ0IiAAiCU34AQl80RgJwTGVCfLzLgpXFIIKmo00C9lzagxu8pQMmb2FDMeM8A4iOTgOOtyuD1fjng9yd2wPdP8QD5hKnxArd9UQ7RghEQlCkhFcIIERkgYMEiIhiRKUt40SuMazEt8PnxMOce4TOaokE1W2QBOOhwIUOzd4FIE6nRT+9/4VFTptFc2aqBXq8QkV7AMyFgyGAxcOn8oXRXadF25OwBn+Ii8adICqGrJAnxtHOx0cae6gHJvh2R4y7QgetmayIFcdHSCH+OMg6LrWIlp8tSKEgAsisRY2IvJpuSMSCF8j37WwJJkQhCSyZUgks9N0JQ354iW1Z60mCVqBJlRQ9ic04rEnpMhFJ9zBgyfhC/coD5NEKLoJPCp6WZ4r8jOhLHjh/ix6OIAsxv+5LSRWnC3C2KUuJoWxLkKxaS7c35Iu9ru/L3LHdDBn+AExOLceMZbJVjGb2rcy46/bMzQM3DNoXqEzbLc/M4CdpTTFSJQ1WcYhNWBD2DWD/J412zSQNgKeAzfFY984eiUpOPXvTTm9EuE5/WICOmA2wDqFOIY6islDPNIKTz39Ylo+MeJzPjL7Fz5a0VU/S1qlP4BLTz+DbGw/zaztQKf1+ED+wr9BNtryQTg/NkFTvIlBx1TmQxFhxkM6cMhDSxUHREJT1ESKCc1EsH4cRPHxA0YCHM5GILz5Rpm1AUa3G4hHTiuvR5UaRkfvnhVIU1XySJnxcEimVZVJMdNKSZHU3EpLFq5KVVUJSpC2DUqn/Y9KwL8uSxzWd0xTUcNMdVkzTSYo001s/F1N5zqSTf8EO08/PnBPvZ8sT+s5rlAsU+BQSPLSURn3YFJ2nSpTpXtCU6/GU1QL7gpUJrfFVDL3nlYPD5lWGdfAVvXOyFc/WOpYGBgfWBx5XVkCZs1aqBm8Wr/wZlruTpNbAgFmW381uVvjYcpda25+XZXnyl33uRJd++peXjyvuF6Yob1eqr/fXx0uL18nOl5frdvOX9XBKl/8QqJgfnRuYVu/Y2GIRj5hi5H6YeAeMmIiqRNiKIhMYjzAmWJwndhigFZwY/nOcGWDNSlmvPaUZ55hxGep3MFn5SSKaBYv+miUU8Bows89aYloAGn5hglqg5Gaa+gz1GxAveJs0lXQbRM4wm42MrNurY7ocO0ICXE9CAxxQVv6cYz/a3GQdPZxk7E2ceKPOnKVeth0LeYvdLLp03UkoRd19CBcdm7EBHcMoHR3MSLad0MArndeSlJ4EAZAeGNLZnlnZRJ5pUmiei0brXpuJ1d6ksBVepeVPHrzUfR7aDAwe6SmGHxq3AV8bg23fP9ozn1NVft+MsH3fjpoVH7ZyBB+/TPcf35Y2IDXDLiBL0okgoaPcoKwT3+C7fp4g+GDRoSMss2F7mN4hkinV4bptouHqiBch885/4iH5GiJTdWeiivjsIpQ2QiKmFVVi9uuto01EMSNsLZTjwDOLY9L8XaPvK3MkOzrkpE4nE+RaiGhkdu0FpIouR+SSJEjk70ZFJPr+0aT+48hlKYbXZVBGEeVXw1YlWies5VuglOVkdm5lbJm9pXhHeiXOgSKlz+E7ZdGZV2Ys4s5mOyXB5lhqQqZqShomcncp5oOl0uaZhkBm11Zo5td9jmbhiqbm6gfJJv7vuedFkttnXPE6J5Jk5Kepu9anq9PSp6yIdKfryALn8+jdqBHnfSgXwG4oX1AlKGsR3ChxAYLoympkKN8cmGjsFttpCLcAaQ0DUqkd8NEpjglI6ZFbcqnGNydqMzGgakMAp+pQcOiqcDEfarP+PqshqTerJtp1q1L/uStd6IqrbYaya6lN5uur8pVru9ESK75YFqvRJX1sC/YH7IBUICzancitNbo27TuA9W13smfthY8irZtgxK2fR/Gtv3Ze7hXYD64rkM0uQlw8bnf6zG63grRvCGbYrzD40u95MervflZPL40xVy+rIcTvxJFOb+sKYm/tdZzwXRe7cH5G53CbHz8w5yDa8OnThHD1vrnxBi9j8ZU58zGYd/GxmfrJMcR5ujHZ6qHx/b5y8lPWLbLEkhIyyOJJ8tWuG7Lpu6ky9wWhMwJAPHM1i3sziAjb84wH1HON6qkzlUV5c55WlbQmCav0N/IVNEd8sbSSjRx0pJ2btSP3wjVjp3l1bBkbdW/kA3WsRgT1yrULNhg9k3Y1uSb2OAWQtlD427ZzhiB2gToTdpCe57arg/U21n2wdtyWIfcn6G83OLuW93FdBTeS0oc3so8Vd/T7Fvf1tyM3+dl9t/uwTrgGluc4GUAkOCvWazhgaoo4dculeJlIg7iuwiU4sZO0uLI3TTi0AXv5Ajp2+QMRXXkPT+k5ETMguUvkNvln5nw5dPVOuY9FnPmw3aL5s2bTebmZYjncp/s6PUEnOkNtt7pS0RO6aUAXenrDuXqGOqN66kkxuveksnuEg597m1tie62OQjvbAys78fYevAm8LvwVS+O8JEvOfDBQ1/w66dy8bKyFfG91cryAMIf8h47QfJgHUnycgP98nLP+/OdI5j0DBQr9B1nXPRkRif03Foi9qqXyPbDwgj29NFG92/LtveaXvT33dKh+HBbM/i1GxH6ciUm+6DmJ/u+LDn8FNEq/F7yoPzTAI79a4BO/siq6P72tHY=
      collectors/distributor distributor-0: d3ynrQ==
      collectors/distributor distributor-1: gLK3JQ==
      collectors/livestore-partitions 0: AAAAAACAAAABAAAAAYAAAAIAAAACgAAAAwAAAAOAAAAEAAAABIAAAAUAAAAFgAAABgAAAAaAAAAHAAAAB4AAAAgAAAAIgAAACQAAAAmAAAAKAAAACoAAAAsAAAALgAAADAAAAAyAAAANAAAADYAAAA4AAAAOgAAADwAAAA+AAAAQAAAAEIAAABEAAAARgAAAEgAAABKAAAATAAAAE4AAABQAAAAUgAAAFQAAABWAAAAWAAAAFoAAABcAAAAXgAAAGAAAABiAAAAZAAAAGYAAABoAAAAagAAAGwAAABuAAAAcAAAAHIAAAB0AAAAdgAAAHgAAAB6AAAAfAAAAH4AAACAAAAAggAAAIQAAACGAAAAiAAAAIoAAACMAAAAjgAAAJAAAACSAAAAlAAAAJYAAACYAAAAmgAAAJwAAACeAAAAoAAAAKIAAACkAAAApgAAAKgAAACqAAAArAAAAK4AAACwAAAAsgAAALQAAAC2AAAAuAAAALoAAAC8AAAAvgAAAMAAAADCAAAAxAAAAMYAAADIAAAAygAAAMwAAADOAAAA0AAAANIAAADUAAAA1gAAANgAAADaAAAA3AAAAN4AAADgAAAA4gAAAOQAAADmAAAA6AAAAOoAAADsAAAA7gAAAPAAAADyAAAA9AAAAPYAAAD4AAAA+gAAAPwAAAD+AAABAAAAAQIAAAEEAAABBgAAAQgAAAEKAAABDAAAAQ4AAAEQAAABEgAAARQAAAEWAAABGAAAARoAAAEcAAABHgAAASAAAAEiAAABJAAAASYAAAEoAAABKgAAASwAAAEuAAABMAAAATIAAAE0AAABNgAAATgAAAE6AAABPAAAAT4AAAFAAAABQgAAAUQAAAFGAAABSAAAAUoAAAFMAAABTgAAAVAAAAFSAAABVAAAAVYAAAFYAAABWgAAAVwAAAFeAAABYAAAAWIAAAFkAAABZgAAAWgAAAFqAAABbAAAAW4AAAFwAAABcgAAAXQAAAF2AAABeAAAAXoAAAF8AAABfgAAAYAAAAGCAAABhAAAAYYAAAGIAAABigAAAYwAAAGOAAABkAAAAZIAAAGUAAABlgAAAZgAAAGaAAABnAAAAZ4AAAGgAAABogAAAaQAAAGmAAABqAAAAaoAAAGsAAABrgAAAbAAAAGyAAABtAAAAbYAAAG4AAABugAAAbwAAAG+AAABwAAAAcIAAAHEAAABxgAAAcgAAAHKAAABzAAAAc4AAAHQAAAB0gAAAdQAAAHWAAAB2AAAAdoAAAHcAAAB3gAAAeAAAAHiAAAB5AAAAeYAAAHoAAAB6gAAAewAAAHuAAAB8AAAAfIAAAH0AAAB9gAAAfgAAAH6AAAB/AAAAf4AAAIAAAACAgAAAgQAAAIGAAACCAAAAgoAAAIMAAACDgAAAhAAAAISAAACFAAAAhYAAAIYAAACGgAAAhwAAAIeAAACIAAAAiIAAAIkAAACJgAAAigAAAIqAAACLAAAAi4AAAIwAAACMgAAAjQAAAI2AAACOAAAAjoAAAI8AAACPgAAAkAAAAJCAAACRAAAAkYAAAJIAAACSgAAAkwAAAJOAAACUAAAAlIAAAJUAAACVgAAAlgAAAJaAAACXAAAAl4AAAJgAAACYgAAAmQAAAJmAAACaAAAAmoAAAJsAAACbgAAAnAAAAJyAAACdAAAAnYAAAJ4AAACegAAAnwAAAJ+AAACgAAAAoIAAAKEAAAChgAAAogAAAKKAAACjAAAAo4AAAKQAAACkgAAApQAAAKWAAACmAAAApoAAAKcAAACngAAAqAAAAKiAAACpAAAAqYAAAKoAAACqgAAAqwAAAKuAAACsAAAArIAAAK0AAACtgAAArgAAAK6AAACvAAAAr4AAALAAAACwgAAAsQAAALGAAACyAAAAsoAAALMAAACzgAAAtAAAALSAAAC1AAAAtYAAALYAAAC2gAAAtwAAALeAAAC4AAAAuIAAALkAAAC5gAAAugAAALqAAAC7AAAAu4AAALwAAAC8gAAAvQAAAL2AAAC+AAAAvoAAAL8AAAC/gAAAwAAAAMCAAADBAAAAwYAAAMIAAADCgAAAwwAAAMOAAADEAAAAxIAAAMUAAADFgAAAxgAAAMaAAADHAAAAx4AAAMgAAADIgAAAyQAAAMmAAADKAAAAyoAAAMsAAADLgAAAzAAAAMyAAADNAAAAzYAAAM4AAADOgAAAzwAAAM+AAADQAAAA0IAAANEAAADRgAAA0gAAANKAAADTAAAA04AAANQAAADUgAAA1QAAANWAAADWAAAA1oAAANcAAADXgAAA2AAAANiAAADZAAAA2YAAANoAAADagAAA2wAAANuAAADcAAAA3IAAAN0AAADdgAAA3gAAAN6AAADfAAAA34AAAOAAAADggAAA4QAAAOGAAADiAAAA4oAAAOMAAADjgAAA5AAAAOSAAADlAAAA5YAAAOYAAADmgAAA5wAAAOeAAADoAAAA6IAAAOkAAADpgAAA6gAAAOqAAADrAAAA64AAAOwAAADsgAAA7QAAAO2AAADuAAAA7oAAAO8AAADvgAAA8AAAAPCAAADxAAAA8YAAAPIAAADygAAA8wAAAPOAAAD0AAAA9IAAAPUAAAD1gAAA9gAAAPaAAAD3AAAA94AAAPgAAAD4gAAA+QAAAPmAAAD6AAAA+oAAAPsAAAD7gAAA/AAAAPyAAAD9AAAA/YAAAP4AAAD+gAAA/wAAAP+AAAA=
      collectors/livestore-partitions 1: AEAAAADAAAABQAAAAcAAAAJAAAACwAAAA0AAAAPAAAAEQAAABMAAAAVAAAAFwAAABkAAAAbAAAAHQAAAB8AAAAhAAAAIwAAACUAAAAnAAAAKQAAACsAAAAtAAAALwAAADEAAAAzAAAANQAAADcAAAA5AAAAOwAAAD0AAAA/AAAAQQAAAEMAAABFAAAARwAAAEkAAABLAAAATQAAAE8AAABRAAAAUwAAAFUAAABXAAAAWQAAAFsAAABdAAAAXwAAAGEAAABjAAAAZQAAAGcAAABpAAAAawAAAG0AAABvAAAAcQAAAHMAAAB1AAAAdwAAAHkAAAB7AAAAfQAAAH8AAACBAAAAgwAAAIUAAACHAAAAiQAAAIsAAACNAAAAjwAAAJEAAACTAAAAlQAAAJcAAACZAAAAmwAAAJ0AAACfAAAAoQAAAKMAAAClAAAApwAAAKkAAACrAAAArQAAAK8AAACxAAAAswAAALUAAAC3AAAAuQAAALsAAAC9AAAAvwAAAMEAAADDAAAAxQAAAMcAAADJAAAAywAAAM0AAADPAAAA0QAAANMAAADVAAAA1wAAANkAAADbAAAA3QAAAN8AAADhAAAA4wAAAOUAAADnAAAA6QAAAOsAAADtAAAA7wAAAPEAAADzAAAA9QAAAPcAAAD5AAAA+wAAAP0AAAD/AAABAQAAAQMAAAEFAAABBwAAAQkAAAELAAABDQAAAQ8AAAERAAABEwAAARUAAAEXAAABGQAAARsAAAEdAAABHwAAASEAAAEjAAABJQAAAScAAAEpAAABKwAAAS0AAAEvAAABMQAAATMAAAE1AAABNwAAATkAAAE7AAABPQAAAT8AAAFBAAABQwAAAUUAAAFHAAABSQAAAUsAAAFNAAABTwAAAVEAAAFTAAABVQAAAVcAAAFZAAABWwAAAV0AAAFfAAABYQAAAWMAAAFlAAABZwAAAWkAAAFrAAABbQAAAW8AAAFxAAABcwAAAXUAAAF3AAABeQAAAXsAAAF9AAABfwAAAYEAAAGDAAABhQAAAYcAAAGJAAABiwAAAY0AAAGPAAABkQAAAZMAAAGVAAABlwAAAZkAAAGbAAABnQAAAZ8AAAGhAAABowAAAaUAAAGnAAABqQAAAasAAAGtAAABrwAAAbEAAAGzAAABtQAAAbcAAAG5AAABuwAAAb0AAAG/AAABwQAAAcMAAAHFAAABxwAAAckAAAHLAAABzQAAAc8AAAHRAAAB0wAAAdUAAAHXAAAB2QAAAdsAAAHdAAAB3wAAAeEAAAHjAAAB5QAAAecAAAHpAAAB6wAAAe0AAAHvAAAB8QAAAfMAAAH1AAAB9wAAAfkAAAH7AAAB/QAAAf8AAAIBAAACAwAAAgUAAAIHAAACCQAAAgsAAAINAAACDwAAAhEAAAITAAACFQAAAhcAAAIZAAACGwAAAh0AAAIfAAACIQAAAiMAAAIlAAACJwAAAikAAAIrAAACLQAAAi8AAAIxAAACMwAAAjUAAAI3AAACOQAAAjsAAAI9AAACPwAAAkEAAAJDAAACRQAAAkcAAAJJAAACSwAAAk0AAAJPAAACUQAAAlMAAAJVAAACVwAAAlkAAAJbAAACXQAAAl8AAAJhAAACYwAAAmUAAAJnAAACaQAAAmsAAAJtAAACbwAAAnEAAAJzAAACdQAAAncAAAJ5AAACewAAAn0AAAJ/AAACgQAAAoMAAAKFAAAChwAAAokAAAKLAAACjQAAAo8AAAKRAAACkwAAApUAAAKXAAACmQAAApsAAAKdAAACnwAAAqEAAAKjAAACpQAAAqcAAAKpAAACqwAAAq0AAAKvAAACsQAAArMAAAK1AAACtwAAArkAAAK7AAACvQAAAr8AAALBAAACwwAAAsUAAALHAAACyQAAAssAAALNAAACzwAAAtEAAALTAAAC1QAAAtcAAALZAAAC2wAAAt0AAALfAAAC4QAAAuMAAALlAAAC5wAAAukAAALrAAAC7QAAAu8AAALxAAAC8wAAAvUAAAL3AAAC+QAAAvsAAAL9AAAC/wAAAwEAAAMDAAADBQAAAwcAAAMJAAADCwAAAw0AAAMPAAADEQAAAxMAAAMVAAADFwAAAxkAAAMbAAADHQAAAx8AAAMhAAADIwAAAyUAAAMnAAADKQAAAysAAAMtAAADLwAAAzEAAAMzAAADNQAAAzcAAAM5AAADOwAAAz0AAAM/AAADQQAAA0MAAANFAAADRwAAA0kAAANLAAADTQAAA08AAANRAAADUwAAA1UAAANXAAADWQAAA1sAAANdAAADXwAAA2EAAANjAAADZQAAA2cAAANpAAADawAAA20AAANvAAADcQAAA3MAAAN1AAADdwAAA3kAAAN7AAADfQAAA38AAAOBAAADgwAAA4UAAAOHAAADiQAAA4sAAAONAAADjwAAA5EAAAOTAAADlQAAA5cAAAOZAAADmwAAA50AAAOfAAADoQAAA6MAAAOlAAADpwAAA6kAAAOrAAADrQAAA68AAAOxAAADswAAA7UAAAO3AAADuQAAA7sAAAO9AAADvwAAA8EAAAPDAAADxQAAA8cAAAPJAAADywAAA80AAAPPAAAD0QAAA9MAAAPVAAAD1wAAA9kAAAPbAAAD3QAAA98AAAPhAAAD4wAAA+UAAAPnAAAD6QAAA+sAAAPtAAAD7wAAA/EAAAPzAAAD9QAAA/cAAAP5AAAD+wAAA/0AAAP/AAAA=
  now: {writes: 16, failedWrites: 0, queries: 4, failedQueries: 0, missing: 0}
  healthy: true
- step: restart a zone and one of each other target
  change:
    at: 2026-12-26T09:44:44Z
  stop: [backend-worker-0, distributor-0, live-store-zone-a-0, live-store-zone-a-1]
  by: restart
  after: {writes: 132, failedWrites: 0, queries: 37, failedQueries: 0, missing: 25}
  routine: true
- step: after the restart of a zone and one of each other target
  change:
    at: 2026-12-26T09:45:21Z
    from: 127.0.0.18:7946
    nodes:
      backend-worker-0-d9f52071: {state: left}
      distributor-0-3cc594ef: {state: left}
      live-store-zone-a-0-89eb3654: {state: left}
      live-store-zone-a-1-be5cb41c: {state: left}
    owners:
      collectors/livestore-partitions:
        live-store-zone-a-0: {since: 1798278285, state: OwnerDeleted}
        live-store-zone-a-1: {since: 1798278285, state: OwnerDeleted}
    processes:
      backend-worker-0-d9f52071: null
      distributor-0-3cc594ef: null
      live-store-zone-a-0-89eb3654: null
      live-store-zone-a-1-be5cb41c: null
    rings:
      collectors/backend-worker:
        backend-worker-0: {age: 36, state: LEFT}
      collectors/distributor:
        distributor-0: {age: 36, state: LEFT}
      collectors/live-store:
        live-store-zone-a-0: {age: 36, state: LEFT}
        live-store-zone-a-1: {age: 36, state: LEFT}
    tokens:
      collectors/backend-worker backend-worker-0: null
      collectors/distributor distributor-0: null
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: pause a zone and one of each other target
  change:
    at: 2026-12-26T09:45:34Z
    from: 127.0.0.17:7946
    nodes:
      backend-worker-0-bfce1079: {addr: '127.0.0.17:7946'}
      backend-worker-0-d9f52071: null
      distributor-0-3cc594ef: null
      distributor-0-b6e1fc38: {addr: '127.0.0.15:7946'}
      live-store-zone-a-0-89eb3654: null
      live-store-zone-a-0-af48e1eb: {addr: '127.0.0.11:7946'}
      live-store-zone-a-1-be5cb41c: null
      live-store-zone-a-1-e67eb696: {addr: '127.0.0.12:7946'}
    owners:
      collectors/livestore-partitions:
        live-store-zone-a-0: {since: 1798278325, state: OwnerActive}
        live-store-zone-a-1: {since: 1798278325, state: OwnerActive}
    processes:
      backend-worker-0-bfce1079: {host: 127.0.0.17, id: backend-worker-0, node: '127.0.0.17:7946', product: tempo, roles: [backend-worker], settings: {target: backend-worker}, url: 'http://127.0.0.17:3200'}
      distributor-0-b6e1fc38: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: tempo, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:3200'}
      live-store-zone-a-0-af48e1eb: {host: 127.0.0.11, id: live-store-zone-a-0, node: '127.0.0.11:7946', product: tempo, roles: [live-store], url: 'http://127.0.0.11:3200'}
      live-store-zone-a-1-e67eb696: {host: 127.0.0.12, id: live-store-zone-a-1, node: '127.0.0.12:7946', product: tempo, roles: [live-store], url: 'http://127.0.0.12:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-0: {age: null, registered: 1798278325, state: ACTIVE}
      collectors/distributor:
        distributor-0: {age: null, registered: 1798278325, state: ACTIVE}
      collectors/live-store:
        live-store-zone-a-0: {age: null, registered: 1798278325, state: ACTIVE}
        live-store-zone-a-1: {age: null, registered: 1798278325, state: ACTIVE}
    tokens:
      collectors/backend-worker backend-worker-0: ACmcAgFCsb8BpXyEAbs8ZgIvZLICjtxDAqyC7wMHgIkD0aanBGYGWQSUyXgFDrLIBSUxrwZ6iisG1SxkBx911Qc+lt4H/YWWCJbZTAjWKLEJdWGcCcKc/woIoGYKyq7IC0EX/wtDM60LTx8TC94YrAxNZFYM7NW7DWfFqQ1zX9ENfy2qDrXQBQ+SX0EQXsWpEJ6DnREWiU0Rd4fAEYvCNxLLgLsS4R/gExzB7hPaB+wUCLSUFW8xoRV9IyQVgycIFYcmbRWNDeIWOWq3FmKruRZ88oQWk6tTFt8S3BbujFEXdtYPGF7ETBh5kgkbp/O4G8fM4BvmT8MdxHM8H5c//yGn2Ksh0KXeIdudNiKO1I4irn3aI4ieWCRqrPUkbdsEJK5oKSW3NN0mQKdSJl1yuSbGiUcnDSFCJ7usQSflpQkn9vEAKLKtvyi04NUpI0VwKV+irillToApZixoKiqLyiq2Ijgqui6lK5SS8yufNVkrs50BK87GECxYR7ssZu7ZLXuu7S2pYrstraMZLbqRey7OpdkvmmRTMGFNbjEJ+QkxNZDOMe0CLzIvAa8yMucSMkPhHDJPMH0zITp9M5MDBzOgCwQzr+KLM8beiDS9Fts0y9b5NRj9ODXkjZc2NHUZNpOE2jbTnSA27++aOL+u3TmXq345zr/hOrIAXjs2nlg7fhMqO978LTxxMKo8f74GPM4Kmj3X51A/mecmQHluHUGbKvRB94E0QgCSJUIVjqhCn8e8QvCIlEMB8cpF2LXFRitevkZqwVFIg1cWSo15TUrhLyxLFVAeS0otFUu0rJtL7JavTGGbkExtAExMp0FPTZ8INU47TENOsjEdT8WUzVBlIZNQ8Hb0UkrLGVZOQ4pWznlmV4EGU1fW+bZYF/YyWCvGhlhJHXVYtIB/WNfsrVjf++tZT9v+WWiK7VmKAnBan4X0WuiXll4U2HZeI6XXXmRZ115z+PlenwH6XqHpbGDJPfBhL7HGYUQhaGJVMJpiYEqlYnwYEWMG15djMGyrY4cZXWQYe4tk+mF3ZQCwvGX3xNNmfluiZq2ed2fmAvxn8DuNaQwaj2llSTNqAFo2akxd02pRBdJqVDJzalqjYGqBu2BshmtbbX8aGW2ndARuUmMabnd5LW7YV3Nu5vIUbvJHQG9Qbztvigswb4vMGm/oePpwDH2bcBI7CHFBXIJx8b2ccpGf+nMSyz1zuiV4c9sB33UhHOx1P8WmdVE4f3Wqist2QB5Odv9KnndH7w134RhBeA8bRnjeS1R5Zo2zegFphnoVHJN6/UOke3UBRX45csp+Z1INf/ZiwYCXrWuA3Le+gSYWfoGOkUGBpscAgcHDgIIL/EeChUfvgpdcmoMnGMSDaSJWhEHkG4UYAFyFqhZqhqP6+IfJjD2IPnuBi/zDUYyV0oOM0ApZjQzR4Y2hjzqN7GCdkUg1A5FwuxORdsjlkde1sZJHx3WSugu0kxYzypSMwW+Ve8zOlYv/q5Yy1UOWWCBNloMF95aWzRKWz35dltEOvpegr9SX1wGbmItR5ZjTMnSaCv8mmmL4NZqjfIObYeZJm4HbfpuZhgqb7WLvnGAQhpzZpJydPCu8nXJWNZ2bcg6dzNIEnjGdvZ5Kc0We9LvEn8K2p5/tzh6hSxj6oWSjuqFpnQqhxV6VoegMDKLb9yOjTfe6o10+TaOa7umki1oVpJTP4qSlvDSkyxbnpOl9haVx/ZOlndIYpczDAqXZF+Sl9zscpihVNqaV6d+om1KdqYUwuamuNJiqFPVWqiPtJ6pw0aOrPFKGrgWgb656H0yufffQrp03x67hsQmvw7M5r/Ti7bBypqmwjTXhsNyv5rHzr4uyPOt5st9a+bQnc1i0v9nxtPj/T7UZY1i1MW4FtVNZ27XcBti2QsiRtpE6JraSqLe3QjO1t2gaJbdxjlq3tXJ5t9yVz7g+VyC4pi37uLOS3rnFVEy7SsvPu39VxruMvwC9Z8juverMfr44vLu/cY/Wv+TCxsA66UXA95lJwdZ+WMIWarbCPAzTwne+xcOc6ILDpSg3w7FTGcQLrGvEhcFhxUIA4cVOp0XFyzQCxfNg3cX9Q5bGPBlhx33KfMepAiXHvhahyAA/j8gZ8YLISMEiyi2/MsqXNbrK8KnGy0S4uct3cY3L96cFzUUOJc4G6rrOFXdUzoFzis7PSULPI0wKz1zppc+dONrRAmnK0ZwC/NGxtq7SYuyd0m104tMZ2vLUXvVw1GFW1dRywr/UcyoB1TqErdVD0dPVZ6PD1XHb8NV2XdfV/60C1rHrztdCayLXY0Pw2Bu9rdhxLePYrk4h2K/TOdo6d2vbhS9U3GuHhNzKBkbdFMGx3UsVwN6R6OHe4ajJ3zFHsd9JiH3fZCtr4Aj3q+CbHsHg3Pgk4YNaseGquUzh4ign4m6kSeNa1YvjiE4R5Ay3+uTASCnlDxEd5hQf3Odz6Rjn0VXy6ASt6ugOUsroQkei6QBkUOuWng7sOYPe7HLPHuzmpHLttmBh7gDMGu6UNSTvqfdR76oLNe/+eTnw/6si8UUFWfFy5GHxxQxY8s/hwfLZGxPy5t9K83QL3PUpJr71ttTe9kjIEvc3yLf3OJkZ949DoffpVLT4DFGA+Ham3vh4p2T42rB6+OSnkPkQJLH5rgjR+gT5DvqR1sD6znGh+9lXyPx/op/9mG+o/pqQDf7qDn/+9YH1/24FTv+EBfX/lqne/6K2r/+tbmI=
      collectors/distributor distributor-0: sIwh0w==
  stop: [backend-worker-1, distributor-0, live-store-zone-a-0, live-store-zone-a-1]
  by: pause
  after: {writes: 80, failedWrites: 0, queries: 24, failedQueries: 0, missing: 0}
  routine: true
- step: after the pause of a zone and one of each other target
  change:
    at: 2026-12-26T09:45:53Z
    failed:
      127.0.0.11:7946: unanswered
      127.0.0.12:7946: unanswered
      127.0.0.15:7946: unanswered
      127.0.0.18:7946: unanswered
    nodes:
      distributor-0-b6e1fc38: {state: suspect}
      live-store-zone-a-0-af48e1eb: {state: suspect}
      live-store-zone-a-1-e67eb696: {state: suspect}
    processes:
      backend-worker-1-5f373e23: null
      distributor-0-b6e1fc38: null
      live-store-zone-a-0-af48e1eb: null
      live-store-zone-a-1-e67eb696: null
    rings:
      collectors/backend-worker:
        backend-worker-1: {age: 18}
      collectors/distributor:
        distributor-0: {age: 19}
      collectors/live-store:
        live-store-zone-a-0: {age: 19}
        live-store-zone-a-1: {age: 19}
  now: {writes: 16, failedWrites: 0, queries: 4, failedQueries: 0, missing: 0}
- step: kill the largest batch
  change:
    at: 2026-12-26T09:46:06Z
    failed: null
    nodes:
      distributor-0-b6e1fc38: {state: null}
      live-store-zone-a-0-af48e1eb: {state: null}
      live-store-zone-a-1-e67eb696: {state: null}
    processes:
      backend-worker-1-5f373e23: {host: 127.0.0.18, id: backend-worker-1, node: '127.0.0.18:7946', product: tempo, roles: [backend-worker], settings: {target: backend-worker}, url: 'http://127.0.0.18:3200'}
      distributor-0-b6e1fc38: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: tempo, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:3200'}
      live-store-zone-a-0-af48e1eb: {host: 127.0.0.11, id: live-store-zone-a-0, node: '127.0.0.11:7946', product: tempo, roles: [live-store], url: 'http://127.0.0.11:3200'}
      live-store-zone-a-1-e67eb696: {host: 127.0.0.12, id: live-store-zone-a-1, node: '127.0.0.12:7946', product: tempo, roles: [live-store], url: 'http://127.0.0.12:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-1: {age: null}
      collectors/distributor:
        distributor-0: {age: null}
      collectors/live-store:
        live-store-zone-a-0: {age: null}
        live-store-zone-a-1: {age: null}
  stop: [backend-worker-0, backend-worker-1, distributor-0, live-store-zone-a-0, live-store-zone-a-1]
  by: kill
  after: {writes: 84, failedWrites: 0, queries: 25, failedQueries: 0, missing: 14}
- step: after the kill of the largest batch
  change:
    at: 2026-12-26T09:46:24Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.12:7946: refused
      127.0.0.15:7946: refused
      127.0.0.17:7946: refused
      127.0.0.18:7946: refused
    from: 127.0.0.20:7946
    nodes:
      backend-worker-0-bfce1079: {state: suspect}
      backend-worker-1-5f373e23: {state: suspect}
      distributor-0-b6e1fc38: {state: suspect}
    processes:
      backend-worker-0-bfce1079: null
      backend-worker-1-5f373e23: null
      distributor-0-b6e1fc38: null
      live-store-zone-a-0-af48e1eb: null
      live-store-zone-a-1-e67eb696: null
    rings:
      collectors/backend-worker:
        backend-worker-0: {age: 20}
        backend-worker-1: {age: 19}
      collectors/distributor:
        distributor-0: {age: 20}
      collectors/live-store:
        live-store-zone-a-0: {age: 20}
        live-store-zone-a-1: {age: 20}
  now: {writes: 12, failedWrites: 0, queries: 3, failedQueries: 0, missing: 0}
- step: kill two live-stores
  change:
    at: 2026-12-26T09:46:39Z
    failed: null
    from: 127.0.0.17:7946
    nodes:
      backend-worker-0-bfce1079: null
      backend-worker-0-c1e1059c: {addr: '127.0.0.17:7946'}
      backend-worker-1-5f373e23: null
      backend-worker-1-2609085e: {addr: '127.0.0.18:7946'}
      distributor-0-376b2288: {addr: '127.0.0.15:7946'}
      distributor-0-b6e1fc38: null
      live-store-zone-a-0-ef8435ec: {addr: '127.0.0.11:7946'}
      live-store-zone-a-1-bf60318b: {addr: '127.0.0.12:7946'}
      live-store-zone-a-1-e67eb696: {state: suspect}
    processes:
      backend-worker-0-c1e1059c: {host: 127.0.0.17, id: backend-worker-0, node: '127.0.0.17:7946', product: tempo, roles: [backend-worker], settings: {target: backend-worker}, url: 'http://127.0.0.17:3200'}
      backend-worker-1-2609085e: {host: 127.0.0.18, id: backend-worker-1, node: '127.0.0.18:7946', product: tempo, roles: [backend-worker], settings: {target: backend-worker}, url: 'http://127.0.0.18:3200'}
      distributor-0-376b2288: {host: 127.0.0.15, id: distributor-0, node: '127.0.0.15:7946', product: tempo, roles: [distributor], settings: {target: distributor}, url: 'http://127.0.0.15:3200'}
      live-store-zone-a-0-af48e1eb: {host: 127.0.0.11, id: live-store-zone-a-0, node: '127.0.0.11:7946', product: tempo, roles: [live-store], url: 'http://127.0.0.11:3200'}
      live-store-zone-a-1-bf60318b: {host: 127.0.0.12, id: live-store-zone-a-1, node: '127.0.0.12:7946', product: tempo, roles: [live-store], url: 'http://127.0.0.12:3200'}
    rings:
      collectors/backend-worker:
        backend-worker-0: {age: null}
        backend-worker-1: {age: null}
      collectors/distributor:
        distributor-0: {age: null}
      collectors/live-store:
        live-store-zone-a-0: {age: null}
        live-store-zone-a-1: {age: null}
  stop: [live-store-zone-a-0, live-store-zone-b-0]
  by: kill
  after: {writes: 104, failedWrites: 0, queries: 26, failedQueries: 26, missing: 0}
- step: after the kill of two live-stores
  change:
    at: 2026-12-26T09:46:58Z
    failed:
      127.0.0.11:7946: refused
      127.0.0.13:7946: refused
    nodes:
      live-store-zone-a-0-af48e1eb: {state: suspect}
      live-store-zone-a-0-ef8435ec: {state: suspect}
      live-store-zone-a-1-e67eb696: {state: dead}
      live-store-zone-b-0-83acafe3: {state: suspect}
    processes:
      backend-worker-0-c1e1059c: {settings: null}
      backend-worker-1-2609085e: {settings: null}
      live-store-zone-a-0-af48e1eb: null
      live-store-zone-a-1-bf60318b: {settings: {target: live-store}}
      live-store-zone-b-0-83acafe3: null
      live-store-zone-b-1-f66b9826: {settings: {target: live-store}}
    rings:
      collectors/live-store:
        live-store-zone-a-0: {age: 20}
        live-store-zone-b-0: {age: 20}
    settings:
      target: backend-worker
  now: {writes: 8, failedWrites: 0, queries: 2, failedQueries: 2, missing: 0}
