# Each job runs commands that also work on a developer's machine.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    name: Tests
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
      - run: cargo xtask test
        env:
          BROWSER_TRIES: 2
          CHROMIUM: /usr/bin/google-chrome # Ubuntu has no package with Chromium itself

  minimum-rust:
    name: Minimum Rust version
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
      - name: cargo check with the version of Cargo.toml
        run: |
          version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
          rustup toolchain install "$version" --profile minimal
          cargo "+$version" check --locked -p rqchart-core -p rqchart -p rqchart-cli -p rqchart-wasm

  compatibility:
    name: Programs for earlier versions of the libraries
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
        with:
          fetch-depth: 0
      - run: cargo install cargo-semver-checks --locked
      - name: Compare with the first release and with main
        run: |
          for baseline in 1b64549 origin/main; do
            cargo semver-checks -p rqchart -p rqchart-core --baseline-rev "$baseline" --release-type minor
          done

  dependencies:
    name: Licences, advisories and sources of dependencies
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
      - uses: EmbarkStudios/cargo-deny-action@a531616d8ce3b9177443e48a1159bc945a099823 # v2, runs `cargo deny check` with deny.toml
