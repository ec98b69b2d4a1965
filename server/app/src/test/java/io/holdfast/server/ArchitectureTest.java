package io.holdfast.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The rules of the house: which room may know what. Described in docs/internals/architecture.md.
 */
@AnalyzeClasses(
    packages = "io.holdfast.server",
    importOptions = ArchitectureTest.WithoutTests.class)
@ArchTag("unit")
class ArchitectureTest {
  private static final String ROOT = "io.holdfast.server.";
  private static final DescribedPredicate<JavaClass> DETERMINISTIC =
      resideInAnyPackage(
              rooms("raft", "apply", "mvcc", "lease", "auth", "undo", "reserved", "rollout"))
          .and(resideOutsideOfPackages(rooms("rollout.usecase", "rollout.api")));

  /** Where features serve gRPC, REST and metrics. The small ones have a single package. */
  private static final DescribedPredicate<JavaClass> FEATURE_APIS =
      resideInAnyPackage(
              rooms(
                  "schema.api",
                  "rollout.api",
                  "application",
                  "tenant",
                  "audit",
                  "backup",
                  "encryption",
                  "erasure",
                  "configserver",
                  "history"))
          .or(assignableTo(ROOT + "member.ServerFeature"));

  /** Once other modules are packaged, their test classes come in jars. */
  static final class WithoutTests implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("/test-classes/") && !location.contains("-tests.jar");
    }
  }

  @ArchTest
  static void nothingDependsOnAFeature(JavaClasses types) throws IOException {
    for (String feature : ModuleDiagramTest.features()) {
      noClasses()
          .that()
          .resideOutsideOfPackages(rooms(feature))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(rooms(feature))
          .check(types);
    }
  }

  @ArchTest
  static final ArchRule raftIsPure =
      classes()
          .that()
          .resideInAnyPackage(rooms("raft"))
          .should()
          .onlyDependOnClassesThat(
              DescribedPredicate.describe(
                  "are raft's own or of java.lang, java.util and java.util.function",
                  type ->
                      type.getPackageName().startsWith(ROOT + "raft")
                          || type.isPrimitive()
                          || type.isArray()
                          || Set.of(
                                  "java.lang",
                                  "java.lang.annotation",
                                  "java.lang.invoke",
                                  "java.lang.runtime",
                                  "java.util",
                                  "java.util.function")
                              .contains(type.getPackageName())));

  @ArchTest
  static final ArchRule timeAndRandomnessAreArguments =
      noClasses()
          .that(DETERMINISTIC)
          .should()
          .callMethodWhere(
              DescribedPredicate.describe(
                  "reads a clock or a source of randomness",
                  (JavaCall<?> call) ->
                      isCall(call, System.class, "nanoTime")
                          || isCall(call, System.class, "currentTimeMillis")
                          || isCall(call, Instant.class, "now")
                          || isCall(call, Math.class, "random")
                          || isCall(call, UUID.class, "randomUUID")));

  @ArchTest
  static final ArchRule noThreadsInDeterministicRooms =
      noClasses()
          .that(DETERMINISTIC)
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(Thread.class, Random.class)
          .allowEmptyShould(true);

  @ArchTest
  static final ArchRule onlyBackendKnowsMvStore =
      noClasses()
          .that()
          .resideOutsideOfPackage(ROOT + "backend..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.h2..");

  @ArchTest
  static final ArchRule filesBelongToStorageRooms =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              rooms(
                  "disk",
                  "wal",
                  "snapshot",
                  "backup",
                  "backupfile",
                  "erasure",
                  "backend",
                  "transport.direct",
                  "member",
                  "tls",
                  "pem",
                  "token",
                  "crypto",
                  "logfile",
                  "audit",
                  "app",
                  "cli"))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("java.nio.file..", "java.nio.channels..");

  @ArchTest
  static final ArchRule wireTypesStayAtTheWire =
      noClasses()
          .that(DescribedPredicate.not(FEATURE_APIS))
          .and()
          .resideOutsideOfPackages(
              ROOT + "grpc..",
              ROOT + "rest..",
              ROOT + "transport..",
              ROOT + "apply.codec..",
              ROOT + "input..",
              ROOT + "cli.access..",
              ROOT + "cli.application..",
              ROOT + "cli.audit..",
              ROOT + "cli.bench..",
              ROOT + "cli.snapshot..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.grpc..", "com.google.protobuf..", "io.holdfast.api.*pb..");

  @ArchTest
  static final ArchRule frameworksStayAtTheEdge =
      noClasses()
          .that(DescribedPredicate.not(FEATURE_APIS))
          .and()
          .resideOutsideOfPackages(rooms("grpc", "rest", "ops", "app", "schema.application"))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "jakarta..", "io.quarkus..", "io.smallrye..", "org.eclipse.microprofile..");

  @ArchTest
  static final ArchRule onlyTheNodeStepsTheCore =
      noClasses()
          .that()
          .resideOutsideOfPackages(rooms("node", "raft"))
          .should()
          .callMethodWhere(
              DescribedPredicate.describe(
                  "RaftCore.step",
                  (JavaCall<?> call) ->
                      call.getTargetOwner().getName().equals(ROOT + "raft.RaftCore")
                          && call.getName().equals("step")))
          .allowEmptyShould(true);

  /**
   * Not a field: those are read where tests are looked for, which is not in the module's folder.
   */
  @ArchTest
  static void roomsKnowOnlyThoseBeforeThem(JavaClasses types) {
    classes()
        .should(onlyKnow(roomsInOrder(), "rooms that docs/internals/architecture.md names before"))
        .check(types);
  }

  /** A member is built in stages; see docs/internals/architecture.md. */
  @ArchTest
  static final ArchRule stagesKnowOnlyThoseBeforeThem =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("config")
          .definedBy(rooms("member.config"))
          .layer("opening")
          .definedBy(rooms("member.opening"))
          .layer("replica")
          .definedBy(rooms("member.replica"))
          .layer("usecase")
          .definedBy(rooms("member.usecase"))
          .layer("duty")
          .definedBy(rooms("member.duty"))
          .whereLayer("opening")
          .mayOnlyAccessLayers("config")
          .whereLayer("replica")
          .mayOnlyAccessLayers("config", "opening")
          .whereLayer("usecase")
          .mayOnlyAccessLayers("config", "opening", "replica")
          .whereLayer("config")
          .mayNotAccessAnyLayer();

  @ArchTest
  static final ArchRule nothingButTheAppKnowsTheEdge =
      noClasses()
          .that(DescribedPredicate.not(FEATURE_APIS))
          .and()
          .resideOutsideOfPackages(rooms("app", "grpc", "rest", "ops", "rollout.usecase"))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(rooms("grpc", "rest", "ops"));

  @ArchTest
  static final ArchRule theEdgeNeverTouchesTheGroundFloor =
      noClasses()
          .that()
          .resideInAnyPackage(rooms("grpc", "rest", "ops"))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(rooms("raft", "wal", "backend"))
          .allowEmptyShould(true);

  /** The table of rooms in docs/internals/architecture.md, from the ground floor up. */
  private static List<String> roomsInOrder() {
    try {
      String page = Files.readString(Path.of("..", "docs", "internals/architecture.md"));
      int begin = page.indexOf("## Server packages");
      Matcher row =
          Pattern.compile("(?m)^\\| `(\\w+)` \\|")
              .matcher(page.substring(begin, page.indexOf("\n## ", begin)));
      return Stream.concat(
              row.results().map(found -> found.group(1)), ModuleDiagramTest.features().stream())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ArchCondition<JavaClass> onlyKnow(List<String> order, String description) {
    return new ArchCondition<>("only know " + description) {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        int own = order.indexOf(roomOf(type));
        if (own < 0) {
          events.add(SimpleConditionEvent.violated(type, type.getName() + " is in no room"));
        }
        for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
          JavaClass known = dependency.getTargetClass();
          if (known.getPackageName().startsWith(ROOT) && order.indexOf(roomOf(known)) > own) {
            events.add(SimpleConditionEvent.violated(type, dependency.getDescription()));
          }
        }
      }
    };
  }

  private static String roomOf(JavaClass type) {
    return type.getPackageName().substring(ROOT.length()).split("\\.", -1)[0];
  }

  private static String[] rooms(String... names) {
    String[] packages = new String[names.length];
    for (int i = 0; i < names.length; i++) {
      packages[i] = ROOT + names[i] + "..";
    }
    return packages;
  }

  private static boolean isCall(JavaCall<?> call, Class<?> owner, String method) {
    JavaClass target = call.getTargetOwner();
    return target.isEquivalentTo(owner) && call.getName().equals(method);
  }
}
