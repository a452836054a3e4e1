# Runs .ci/release each night. A job may take at most six hours, so the parts are spread over several.
# This workflow has passed actionlint, but it has never run.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  release:
    name: ${{ matrix.parts }}
    runs-on: ${{ matrix.runner || 'ubuntu-24.04' }}
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        # CheckCommandsIT checks that each part is here.
        include:
          - parts: build lint verify doors unit models seeds data safety faults judge upgrade
          - parts: variants mutants sweeps
          - parts: manual system
          - parts: long-faults long-judge soak
          - parts: consumers
          - parts: zookeeper
          - parts: deployment
            # Its rig needs cgroup v1, which the runners of GitHub lack. The variable names a runner that has it.
            runner: ${{ vars.DEPLOYMENT_RUNNER }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # some tests read the commits of earlier releases
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: |
            17
            21
            25
          cache: maven
      - uses: actions/setup-go@v5
        with:
          go-version-file: compat/etcd/go.mod
          cache-dependency-path: compat/etcd/go.sum
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # As root, the script installs the programs that the system tests need.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/release ${{ matrix.parts }}
      - if: failure()
        run: sudo tar --ignore-failed-read -czf logs.tar.gz target/checks system-tests/target/it
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ strategy.job-index }}
          path: logs.tar.gz
          retention-days: 7
