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
    timeout-minutes: 150
    env:
      RUSTUP_TOOLCHAIN: 1.100.1 # warnings are errors, and each new version of clippy adds some
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
      - run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --component clippy,rustfmt
      - uses: Swatinem/rust-cache@6323deb102c322ba6fcbdcafc7e3dddab59af2b6 # v2
        with: { cache-on-failure: true }
      - name: Install micromamba
        run: |
          "$CONDA/bin/conda" create --yes --quiet --override-channels --channel conda-forge --prefix "$RUNNER_TEMP/conda" micromamba
          sudo ln -s "$RUNNER_TEMP/conda/bin/micromamba" /usr/local/bin/micromamba
      - name: Take rqlited and its shell from the official image
        run: |
          container=$(docker create "rqlite/rqlite:$(sed -n 's/^appVersion: //p' chart/Chart.yaml)")
          for program in rqlited rqlite; do
            sudo docker cp "$container:/bin/$program" /usr/local/bin/
          done
          # They are linked against Alpine's musl.
          sudo docker cp --follow-link "$container:/lib/ld-musl-x86_64.so.1" /usr/lib/ld-musl-x86_64.so.1
          rqlited -version
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7
        with: { node-version-file: web/package.json }
      - run: cargo xtask test --strict # fails without rqlited
        env:
          CHROMIUM: /usr/bin/google-chrome # Ubuntu has no package with Chromium itself
      - name: The oldest supported API server that conda-forge has
        run: cargo xtask test --api-server 1.29 --strict
      - name: Drills as processes, which need root
        run: |
          trap 'sudo chown -R "$USER" target ~/.cargo' EXIT
          sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" cargo xtask drills --sample --strict ordered:: parallel::

  kind:
    name: ${{ matrix.title }} on kind, with the ${{ matrix.rqlite }} rqlite
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        include:
          - { title: Drills, rqlite: default, tests: "ordered:: parallel::" }
          - { title: Drills, rqlite: newest, tests: "ordered:: parallel::" }
          - { title: Commands, rqlite: default, tests: "live::" }
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
      - uses: Swatinem/rust-cache@6323deb102c322ba6fcbdcafc7e3dddab59af2b6 # v2
        with: { cache-on-failure: true }
      - name: Choose the newest version of rqlite
        if: matrix.rqlite == 'newest'
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=$(gh release view --repo rqlite/rqlite --json tagName --jq .tagName)
          echo "RQCHART_IMAGE_TAG=${version#v}" >> "$GITHUB_ENV"
      - name: Install Helm 4, and build the client of rqlite's Go library
        if: matrix.title == 'Commands'
        run: |
          "$CONDA/bin/conda" create --yes --quiet --override-channels --channel conda-forge --prefix "$RUNNER_TEMP/helm" kubernetes-helm=4
          echo "HELM=$RUNNER_TEMP/helm/bin/helm" >> "$GITHUB_ENV"
          mkdir "$RUNNER_TEMP/client"
          cp tests/live/client.go "$RUNNER_TEMP/client"
          cd "$RUNNER_TEMP/client"
          go mod init client
          go mod tidy
          CGO_ENABLED=0 go build
          echo "RQLITE_CLIENT=$PWD/client" >> "$GITHUB_ENV"
      - run: tests/kubernetes/kind.sh cargo xtask drills --kubernetes --sample --strict ${{ matrix.tests }}
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7
        if: failure() && matrix.title == 'Drills'
        with:
          name: drill-logs-${{ matrix.rqlite }}
          path: target/tmp/kubernetes

  dependencies:
    name: Licences, advisories and sources of dependencies
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6
      - uses: EmbarkStudios/cargo-deny-action@a531616d8ce3b9177443e48a1159bc945a099823 # v2, runs `cargo deny check` with deny.toml
        with:
          arguments: --workspace # otherwise it checks only the package in the root
          rust-version: 1.100.1
