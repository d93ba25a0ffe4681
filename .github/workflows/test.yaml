# A pull request and the branch main get the usual run of .ci/run. A release, a manual start and every Sunday get the
# full run, which also plays new seeds. CONTRIBUTING.md says which step runs when.
name: test
on:
  pull_request:
  push:
    branches: [main]
  schedule:
    - cron: "43 2 * * 0"
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init # steps create namespaces and run systemd and Kubernetes
    steps:
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - uses: actions/setup-go@v5
        with: {go-version-file: .github/go-version, check-latest: true}
      - uses: actions/setup-node@v4
        with: {node-version: 20}
      - name: install what .ci/run expects
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends bzip2 procps python3-venv
          git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v2
      - if: github.event_name == 'pull_request' || (github.event_name == 'push' && github.ref_type == 'branch')
        id: usual
        run: .ci/run
      - if: steps.usual.outcome == 'skipped'
        run: .ci/run --full
