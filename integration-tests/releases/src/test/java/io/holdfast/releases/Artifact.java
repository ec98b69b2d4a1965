package io.holdfast.releases;

import java.util.EnumSet;
import java.util.List;

/** The Maven artifacts that reach applications. */
enum Artifact {
  API("driver/api", "holdfast-api"),
  DRIVER("driver/core", "holdfast-driver"),
  DRIVER_CDI("driver/cdi", "holdfast-driver-cdi"),
  JDBC("driver/jdbc", "holdfast-jdbc"),
  CONFIG_SOURCE("config-source/microprofile", "holdfast-config-source"),
  SPRING_BOOT_STARTER("config-source/spring", "holdfast-spring-boot-starter"),
  TESTING("config-source/testing", "holdfast-testing"),
  QUARKUS("config-source/quarkus/runtime", "holdfast-quarkus"),
  QUARKUS_DEPLOYMENT("config-source/quarkus/deployment", "holdfast-quarkus-deployment"),
  COORDINATION("driver/coordination", "holdfast-coordination"),
  ADAPTER_COMMON("config-source/adapters/common", "holdfast-adapter-common"),
  SHEDLOCK("config-source/adapters/shedlock", "holdfast-shedlock"),
  QUARKUS_SCHEDULER("config-source/adapters/quarkus-scheduler", "holdfast-quarkus-scheduler"),
  STORK("config-source/adapters/stork", "holdfast-stork"),
  SPRING_CLOUD_DISCOVERY(
      "config-source/adapters/spring-cloud-discovery", "holdfast-spring-cloud-discovery"),
  OPENFEATURE("config-source/adapters/openfeature", "holdfast-openfeature");

  static final List<Artifact> ADAPTERS =
      List.of(SHEDLOCK, QUARKUS_SCHEDULER, STORK, SPRING_CLOUD_DISCOVERY, OPENFEATURE);

  /** Those that applications name as dependencies; the others come with them. */
  static final List<Artifact> LIBRARIES =
      List.copyOf(EnumSet.complementOf(EnumSet.of(API, QUARKUS_DEPLOYMENT, ADAPTER_COMMON)));

  private final String module;
  private final String id;

  Artifact(String module, String id) {
    this.module = module;
    this.id = id;
  }

  String module() {
    return module;
  }

  String id() {
    return id;
  }

  boolean hasJar() {
    return this != COORDINATION;
  }

  /** The suffixes of its jars: some also come as one jar that includes the dependencies. */
  List<String> jarSuffixes() {
    if (!hasJar()) {
      return List.of();
    }
    return this == DRIVER || this == JDBC ? List.of("", "-all") : List.of("");
  }
}
