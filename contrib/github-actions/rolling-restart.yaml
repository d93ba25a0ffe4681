# A rolling restart of the ingesters, one zone at a time, each zone only when the rings allow it. Copy it to
# .github/workflows. The runner runs in the cluster's network, with ringctl and kubectl on it, so that ringctl can ask every
# member for its own view. (Through kubectl port-forward it sees one member only: add --reached-only to ringctl wait then.)
#
# What stops the restart: can-stop answers no (exit code 1), a member gives no view, or a zone does not become well within
# --max (exit code 7). Then nothing else is stopped, and the job says why.
name: rolling restart
on:
  workflow_dispatch:
    inputs:
      namespace: {description: namespace of the cluster, default: tempo}
concurrency: rolling-restart # two at once would each see half of what is down
jobs:
  restart:
    runs-on: [self-hosted]
    timeout-minutes: 120
    strategy:
      max-parallel: 1
      fail-fast: true
      matrix:
        zone: [zone-a, zone-b, zone-c]
    env:
      NAMESPACE: ${{ inputs.namespace }}
      ZONE: ${{ matrix.zone }}
      RINGCTL_SEEDS: dns+gossip-ring.tempo.svc.cluster.local:7946
      RINGCTL_LABEL: tempo
      RINGCTL_RF: 3
    steps:
      - name: nothing is wrong before
        run: |
          ringctl wait --for=healthy --stable-for 30s --max 10m
          ringctl doctor --fail-on critical

      - name: may the zone stop?
        run: ringctl can-stop --ring ingester --zone "$ZONE" --restart -o json

      - name: restart it
        run: |
          kubectl -n "$NAMESPACE" rollout restart "statefulset/ingester-$ZONE"
          kubectl -n "$NAMESPACE" rollout status "statefulset/ingester-$ZONE" --timeout 30m

      - name: wait until all members agree that it is back
        run: ringctl wait --for=healthy --ring ingester --stable-for 1m --max 20m

      - name: what it looks like now
        if: always()
        run: |
          ringctl status
          ringctl members ingester --state unhealthy -o wide
