package io.holdfast.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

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
import io.holdfast.formats.keys.SecretLines;
import io.holdfast.server.configuration.ConfigurationFeature;
import io.holdfast.server.configuration.api.ResourceServices;
import io.holdfast.server.configuration.check.PlanMessages;
import io.holdfast.server.service.Extensions;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;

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
              rooms(
                  "raft",
                  "apply",
                  "mvcc",
                  "lease",
                  "auth",
                  "undo",
                  "reserved",
                  "configuration.change"))
          .and(resideOutsideOfPackages(rooms("configuration.change.usecase")));

  /** Where features serve gRPC, REST and metrics. The small ones have a single package. */
  private static final DescribedPredicate<JavaClass> FEATURE_APIS =
      resideInAnyPackage(
              rooms(
                  "configuration.api",
                  "configuration.history",
                  "configuration.manage",
                  "tenant",
                  "audit",
                  "backup",
                  "encryption",
                  "erasure"))
          .or(equivalentTo(PlanMessages.class))
          .or(assignableTo(ROOT + "member.ServerFeature"));

  /** What the other features and the program may use of the module {@code configuration}. */
  private static final DescribedPredicate<JavaClass> CONFIGURATION_EXPORTS =
      resideInAnyPackage(rooms("configuration.model", "configuration.extension"))
          .or(equivalentTo(ResourceServices.class));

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
          .dependOnClassesThat(
              resideInAnyPackage(rooms(feature)).and(DescribedPredicate.not(CONFIGURATION_EXPORTS)))
          .check(types);
    }
  }

  @ArchTest
  static void noPackageIsInACycle(JavaClasses types) {
    slices().matching(ROOT + "(**)").should().beFreeOfCycles().check(types);
  }

  @ArchTest
  static void configurationImportsInOneDirection(JavaClasses types) throws IOException {
    List<String> order = new ArrayList<>(ModuleDiagramTest.packagesIn("Configuration packages"));
    // The wiring, in the module's top package, comes last.
    order.add("");
    classes()
        .that()
        .resideInAnyPackage(rooms("configuration"))
        .should(onlyKnow(ROOT + "configuration", order))
        .check(types);
  }

  /** The wiring asks for what other features have registered, and passes that on. */
  @ArchTest
  static final ArchRule configurationLooksNothingUp =
      noClasses()
          .that()
          .resideInAnyPackage(rooms("configuration"))
          .and()
          .doNotBelongToAnyOf(ConfigurationFeature.class)
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(Extensions.class, ServiceLoader.class);

  /**
   * The store and the member see only keys. The exceptions have to run where no feature does: the
   * undo log is replicated state, and a restore prepares a store before a member opens it.
   */
  @ArchTest
  static void theCodeBelowConfigurationKnowsNoApplication(JavaClasses types) throws IOException {
    List<String> packages = ModuleDiagramTest.packagesIn("Server packages");
    JavaClasses below =
        types.that(
            resideInAnyPackage(
                    rooms(packages.subList(0, packages.indexOf("rest") + 1).toArray(String[]::new)))
                .and(resideOutsideOfPackages(rooms("input", "property"))));
    Pattern concept = Pattern.compile("Application|Layer|Profile|Draft|Rollout|Approval");
    Set<String> found = new TreeSet<>();
    for (JavaClass type : below) {
      for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
        JavaClass known = dependency.getTargetClass().getBaseComponentType();
        String place = known.getPackageName();
        // A span is only a range of characters in a value.
        if (place.startsWith("io.holdfast.")
            && !known.isEquivalentTo(SecretLines.Span.class)
            && !place.matches("io\\.holdfast\\.(formats\\.text|api\\..*)")
            && (place.startsWith("io.holdfast.formats.")
                || concept.matcher(known.getSimpleName()).find())) {
          String user = type.getPackageName().substring(ROOT.length());
          found.add(user + " -> " + known.getSimpleName());
        }
      }
    }
    assertEquals(
        new TreeSet<>(
            Set.of(
                "undo -> RecordedLayers",
                "member.replica -> RecordedLayers",
                "member.opening -> Assignment")),
        found);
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
              ROOT + "console..",
              ROOT + "app.openapi..",
              ROOT + "transport..",
              ROOT + "apply.codec..",
              ROOT + "backupfile.etcd..",
              ROOT + "input..",
              ROOT + "property..",
              ROOT + "cli.access..",
              ROOT + "cli.application..",
              ROOT + "cli.audit..",
              ROOT + "cli.bench..",
              ROOT + "cli.rpc..",
              ROOT + "cli.snapshot..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.grpc..", "com.google.protobuf..", "io.holdfast.api.*pb..");

  @ArchTest
  static final ArchRule frameworksStayAtTheEdge =
      noClasses()
          .that(DescribedPredicate.not(FEATURE_APIS))
          .and()
          .resideOutsideOfPackages(
              rooms("grpc", "rest", "ops", "console", "app", "configuration.check.application"))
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
  static void roomsKnowOnlyThoseBeforeThem(JavaClasses types) throws IOException {
    List<String> order = new ArrayList<>(ModuleDiagramTest.packagesIn("Server packages"));
    order.addAll(order.indexOf("app"), ModuleDiagramTest.packagesIn("Features"));
    classes().should(onlyKnow("io.holdfast.server", order)).check(types);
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
          .resideOutsideOfPackages(
              rooms("app", "grpc", "rest", "ops", "console", "configuration.change.usecase"))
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

  /** Each subpackage of {@code parent} depends only on those that come before it. */
  private static ArchCondition<JavaClass> onlyKnow(String parent, List<String> order) {
    return new ArchCondition<>("only know what docs/internals/architecture.md lists before them") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        int own = order.indexOf(subpackageOf(type, parent));
        if (own < 0) {
          events.add(SimpleConditionEvent.violated(type, type.getName() + " is not listed"));
        }
        for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
          JavaClass known = dependency.getTargetClass();
          if (known.getPackageName().startsWith(parent)
              && order.indexOf(subpackageOf(known, parent)) > own) {
            events.add(SimpleConditionEvent.violated(type, dependency.getDescription()));
          }
        }
      }
    };
  }

  private static String subpackageOf(JavaClass type, String parent) {
    return (type.getPackageName() + ".").substring(parent.length() + 1).split("\\.", -1)[0];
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
