# The quick tests on each system, and the packages. `.ci/run` has the full suite, which needs Elixir, PostgreSQL and VS Code.
name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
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
          node-version: 20
          cache: npm
      - run: npm ci
      - run: npm test

  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 20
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
