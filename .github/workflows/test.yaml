# A pull request runs the steps of .ci/run that need neither root nor Debian's packages, side by side. The branch main and
# a release run all steps.
name: test
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
permissions:
  contents: read
jobs:
  quick:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        steps:
          - test upgrade demo
          - race racecluster
          - lint scripts api platforms
          - chart consul s3 buckets readers senders
          - release install
    steps:
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - uses: actions/setup-go@v5
        with: {go-version: 1.26.x, check-latest: true}
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run
        env:
          CI_ONLY: ${{ matrix.steps }}
  all:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 240
    container:
      image: golang:1.26-bookworm # has the current patch release
      options: --privileged --init # steps create namespaces and run systemd and Kubernetes
    steps:
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - uses: actions/setup-node@v4
        with: {node-version: 20}
      - name: install what .ci/run expects
        run: |
          apt-get update -qq
          apt-get install -y -qq --no-install-recommends bzip2 procps python3-venv
          git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run
