# Runs the steps of .ci/run in parallel on Linux, and all tests except the functional tests on Windows and macOS.
name: Pull request

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

env:
  DOTNET_NOLOGO: 1
  DOTNET_CLI_TELEMETRY_OPTOUT: 1

jobs:
  linux:
    name: ${{ matrix.steps }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        steps:
          - format secrets words recipes manual version github fast
          - slow
          - stored faults
          - packages previous
          - docs
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # earlier releases are built from their commits
          persist-credentials: false
      - uses: ./.github/actions/setup
      - uses: ./.github/actions/run-as-root
        with:
          command: .ci/run ${{ matrix.steps }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: logs-${{ strategy.job-index }}
          path: artifacts/stored-data
          if-no-files-found: ignore

  development-systems:
    name: tests on ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2025, macos-15]
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      # As on a contributor's machine. The Linux jobs test optimized code.
      - run: dotnet test -p:Optimize=false --filter "FullyQualifiedName!~Mesh.FunctionalTests"
