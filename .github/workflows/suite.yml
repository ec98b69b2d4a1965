# Runs .ci/run for the other workflows.
name: Suite

on:
  workflow_call:
    inputs:
      arguments:
        description: The arguments of .ci/run
        type: string
        default: ''

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    # The script installs Debian's packages, and some tests mount file systems and create network namespaces.
    container:
      image: debian:bookworm
      options: --privileged --init
    steps:
      - name: Install what the next steps need
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends bzip2 ca-certificates curl git procps
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The linters, the rotation of tests and the upgrade tests read the history.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/setup-go@v6
        with:
          go-version-file: integration-tests/clients/go/go.mod
      - uses: actions/setup-python@v6
        with:
          python-version: '3.15'
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Run the suite
        env:
          ARGUMENTS: ${{ inputs.arguments }}
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          .ci/run ${ARGUMENTS:+"$ARGUMENTS"}
