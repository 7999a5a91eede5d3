name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
  workflow_dispatch:
  schedule:
    - cron: '17 3 * * 1'

permissions:
  contents: read

jobs:
  test:
    name: .ci/run ${{ matrix.tier }}
    strategy:
      fail-fast: false
      matrix:
        tier: ['', ecosystem, deep]
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    # .ci/run installs Debian packages as root, and tests create namespaces and mount file systems.
    container:
      image: node:20-bookworm
      # Tests set memory limits, and the root of a private cgroup namespace delegates no controller.
      options: --privileged --init --shm-size=2g --cgroupns=host
      # The WAL uses direct writes on the runner's ext4, but not on the container's overlayfs.
      volumes:
        - /tmp
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The drill builds the previous release from the history.
          fetch-depth: 0
      - uses: actions/setup-go@v6
        with:
          go-version-file: interop/go.mod
          cache-dependency-path: interop/**/go.sum
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm install --global npm@11
      - name: Draw a new seed
        if: github.event_name == 'schedule'
        run: echo "SEED=$(shuf -i 2-999000000 -n 1)" >> "$GITHUB_ENV"
      - run: .ci/run ${{ matrix.tier }}

  arm64:
    name: npm test on arm64
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          package-manager-cache: false
      - run: npm test

  macos:
    name: npm test on macOS
    # macOS is not supported in production, so it cannot block a release.
    if: github.ref_type != 'tag'
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          package-manager-cache: false
      - run: npm test

  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          package-manager-cache: false
      # The bundled libraries are development dependencies, so none are omitted.
      - run: npm audit

  search:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 24
          package-manager-cache: false
      - run: npm run search -- --minutes 60
