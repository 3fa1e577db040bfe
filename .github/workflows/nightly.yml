# Runs the steps of .ci/night in parallel.
name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  night:
    name: ${{ matrix.steps }}
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    strategy:
      fail-fast: false
      matrix:
        steps:
          - packages docs sbom site races dashboard ipv6
          - simulations handovers flapping
          - banks
          - topics workflows features properties timestamps outbox conversion lowest unoptimized bare
          - format fuzzing prometheus benchmarks http shop wine
          - faults safeguards backlogs
          - containment overload aside histories
          - scale soak
          - jobs rules
          - bank replicas events alerts
          - applications brokers routes upgrades
          - floods
          - containers memory compose branches systemd release
          - kubernetes
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # earlier releases are built from their commits
          persist-credentials: false
      - uses: ./.github/actions/setup
      - name: Create a Kubernetes cluster
        if: matrix.steps == 'kubernetes'
        run: |
          kind create cluster
          echo "KUBECONFIG=$HOME/.kube/config" >>"$GITHUB_ENV"
          echo "MESH_TEST_LOAD_IMAGE=kind load docker-image" >>"$GITHUB_ENV"
      - uses: ./.github/actions/run-as-root
        with:
          command: .ci/night ${{ matrix.steps }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: findings-${{ strategy.job-index }}
          path: artifacts/fuzz
          if-no-files-found: ignore
