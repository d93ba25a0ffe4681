# Runs the steps of .ci/run that need neither root nor Debian's packages.
name: test
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
permissions:
  contents: read
jobs:
  test:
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
        with: {go-version-file: go.mod}
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run
        env:
          CI_ONLY: ${{ matrix.steps }}
