# The suite of .ci/run on Linux, the quick suite on each platform, and a trial release.
name: Build

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suite:
    uses: ./.github/workflows/suite.yml

  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
        java: [17, 25]
        include:
          - os: windows-latest
            suffix: .cmd
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - name: Run the tests that need only a JDK
        run: >-
          ./mvnw${{ matrix.suffix }} -B -ntp test
          "-Dtests.separate.phase=test" "-DexcludedGroups=process,client,soak,thorough,alone"
      - name: Build the server with the launcher
        run: ./holdfast${{ matrix.suffix }} --version
      - name: Write and read a key
        shell: bash
        env:
          LAUNCHER: ./holdfast${{ matrix.suffix }}
        run: |
          "$LAUNCHER" server >"$RUNNER_TEMP/server.log" 2>&1 &
          trap 'cat "$RUNNER_TEMP/server.log"' EXIT
          curl --fail --silent --retry 90 --retry-delay 2 --retry-all-errors http://127.0.0.1:2379/health
          "$LAUNCHER" put greeting hello
          "$LAUNCHER" get greeting | grep hello

  release:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - name: Deploy to a directory
        run: >-
          src/main/packaging/build release "-Dholdfast.repository=file://$RUNNER_TEMP/repository"
          "-Dholdfast.maintainer=$(git log -1 --format='%an <%ae>')"
          "-Dholdfast.url=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: Build applications against it
        run: integration-tests/own-application.sh --deployed "file://$RUNNER_TEMP/repository"
