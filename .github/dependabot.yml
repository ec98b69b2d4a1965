# Patch releases arrive in one pull request per ecosystem. A new minor or major version of a Java library gets its own.
# The image needs no entry: its base image has a floating tag, so each build gets the latest patch release.
version: 2
updates:
  - package-ecosystem: maven
    directories:
      - /
      # These are not modules of the default build.
      - /examples/*
      - /src/main/packaging
      - /integration-tests/benchmarks
      - /integration-tests/benchmarks/*
      - /integration-tests/runtimes/helidon
      - /integration-tests/runtimes/newest-*
    schedule:
      interval: weekly
    groups:
      patches:
        patterns: ["*"]
        update-types: [patch]
    ignore:
      # Quarkus stays on its long-term support (LTS) line. The move to the next one is made by hand.
      - dependency-name: "io.quarkus*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # These override versions of the Quarkus platform, and must stay in its lines.
      - dependency-name: "io.netty:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "io.vertx:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "com.fasterxml.jackson*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "io.micrometer:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # The gRPC code generator and the OpenAPI and Jandex plugins follow the versions in the Quarkus platform.
      - dependency-name: "io.grpc:*"
      - dependency-name: "io.smallrye:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # The starter is compiled against Boot 4.0 and tested on 3.5 and the latest 4, so each version keeps its line.
      - dependency-name: "org.springframework.*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      # A later version has an open report of corruption on reopening.
      - dependency-name: "com.h2database:h2-mvstore"
      # Later lines need a JDK newer than 17.
      - dependency-name: "com.google.errorprone:*"
        versions: ["[2.43,)"]
      - dependency-name: "org.jooq:*"
        versions: ["[3.20,)"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]

  # The etcd clients that the tests run. None of them is part of a release.
  - package-ecosystem: gomod
    directory: /integration-tests/clients/go
    schedule:
      interval: monthly
    groups:
      go-client:
        patterns: ["*"]

  - package-ecosystem: npm
    directories:
      - /integration-tests/clients/console
      - /integration-tests/clients/node
    schedule:
      interval: monthly
    groups:
      node-clients:
        patterns: ["*"]

  - package-ecosystem: cargo
    directory: /integration-tests/clients/rust
    schedule:
      interval: monthly
    groups:
      rust-client:
        patterns: ["*"]

  # Not python-etcd3, which works only with old versions of its dependencies.
  - package-ecosystem: pip
    directories:
      - /integration-tests/clients/patroni
      - /integration-tests/clients/python-etcd3gw
    schedule:
      interval: monthly
    groups:
      python-clients:
        patterns: ["*"]
