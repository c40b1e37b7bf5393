# The checks, the quick tests, the tests on real libraries, and the packages. `.ci/run` has the other suites.
# actionlint accepts this workflow, but it has not run on GitHub.
name: Test

on:
  push:
    branches: [main]
  pull_request:
  # Weekly, because a library's release can break a snippet or the lab.
  schedule:
    - cron: "23 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - uses: erlef/setup-beam@v1
        with:
          otp-version: "25"
          elixir-version: "1.14"
      - run: npm ci
      - run: npm run check

  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm test

  hex:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    # The tests' installer needs root on Debian, and their network namespaces need the privileges.
    container:
      image: node:26-bookworm
      options: --privileged --init
    env:
      LANG: C.UTF-8
      NETSPLIT_HEX_PROJECT: /tmp/libraries
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Let root use the runner's checkout
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: npm ci
      - name: Install Elixir, PostgreSQL, Redis, SQLite, faketime and Ra
        run: npm run pretest:all
      - name: Install what only these tests need
        run: |
          apt-get update
          apt-get install -y --no-install-recommends build-essential cmake etcd-server iproute2 openssl util-linux
          npm install --global dynalite@4
          micromamba create -y -p /opt/minio -c conda-forge minio-server
          echo /opt/minio/bin >> "$GITHUB_PATH"
          realpath -e node_modules/.cache/netsplit/elixir-*/bin >> "$GITHUB_PATH"
      # Without a lock file or a cache, Hex takes the newest releases that the requirements allow.
      - name: Fetch and compile the libraries
        env:
          MIX_ENV: test
        run: |
          mix local.hex --force
          mix local.rebar --force
          for layer in shop ash-actions libraries; do
            cp -R "test/hex/projects/$layer/." "$NETSPLIT_HEX_PROJECT"
          done
          cd "$NETSPLIT_HEX_PROJECT"
          mix deps.get
          mix hex.outdated || echo "::warning::The newest release of a library may be untested. See mix hex.outdated in the log."
          mix deps.compile
      - run: npm run test:hex

  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          cache: npm
      # An archive that the oldest supported versions compile also loads on later ones.
      - uses: erlef/setup-beam@v1
        with:
          otp-version: "25"
          elixir-version: "1.14"
      - run: npm ci
      - run: npm run package
      - run: npm pack
      # `npm run package` succeeds without the archive if Mix does not run.
      - run: ls netsplit-*.vsix netsplit-*.ez netsplit-*.tgz
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: |
            netsplit-*.vsix
            netsplit-*.ez
            netsplit-*.tgz
