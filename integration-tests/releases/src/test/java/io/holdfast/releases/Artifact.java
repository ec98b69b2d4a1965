package io.holdfast.releases;

import java.util.List;

/** The Maven artifacts that reach applications. */
enum Artifact {
  API("api", "holdfast-api"),
  DRIVER("driver", "holdfast-driver"),
  DRIVER_CDI("driver-cdi", "holdfast-driver-cdi"),
  JDBC("jdbc", "holdfast-jdbc"),
  CONFIG_SOURCE("config-source", "holdfast-config-source"),
  SPRING_BOOT_STARTER("spring-boot-starter", "holdfast-spring-boot-starter"),
  TESTING("testing", "holdfast-testing"),
  QUARKUS("quarkus/runtime", "holdfast-quarkus"),
  QUARKUS_DEPLOYMENT("quarkus/deployment", "holdfast-quarkus-deployment");

  /** Those that applications name as dependencies; the others come with them. */
  static final List<Artifact> LIBRARIES =
      List.of(DRIVER, DRIVER_CDI, JDBC, CONFIG_SOURCE, SPRING_BOOT_STARTER, TESTING, QUARKUS);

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

  /** The suffixes of its jars: some also come as one jar that includes the dependencies. */
  List<String> jarSuffixes() {
    return this == DRIVER || this == JDBC ? List.of("", "-all") : List.of("");
  }
}
