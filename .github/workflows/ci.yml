# Runs .ci/run for each push to main and for each pull request.
# This workflow has passed actionlint, but it has never run.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # some tests read the commits of earlier releases
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: |
            17
            25
          cache: maven
      - uses: actions/setup-go@v5
        with:
          go-version-file: compat/etcd/go.mod
          cache-dependency-path: compat/etcd/go.sum
      # As root, the script installs the programs that the system tests need.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run
