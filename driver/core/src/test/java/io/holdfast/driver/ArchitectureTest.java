package io.holdfast.driver;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.domain.InstanceofCheck;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** What the driver may know, and what it may show. */
@AnalyzeClasses(
    packages = "io.holdfast.driver",
    importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("unit")
class ArchitectureTest {
  private static final String ROOT = "io.holdfast.driver";

  /** What applications use; everything else is the driver's own. */
  private static final String[] PUBLIC = {
    ROOT,
    ROOT + ".admin",
    ROOT + ".barrier",
    ROOT + ".coordination",
    ROOT + ".rollout",
    ROOT + ".data",
    ROOT + ".discovery",
    ROOT + ".election",
    ROOT + ".lock"
  };

  @ArchTest
  static final ArchRule signaturesShowTypesOfTheJdkOnly =
      classes().that().resideInAnyPackage(PUBLIC).and().arePublic().should(showOnlyJdkTypes());

  @ArchTest
  static final ArchRule publicTypesDoNotUseTheWire =
      noClasses()
          .that()
          .resideInAnyPackage(PUBLIC)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.grpc..", "com.google.protobuf..", "com.google.common..", "io.holdfast.api..");

  @ArchTest
  static final ArchRule theInsideStaysInside =
      noClasses()
          .that()
          .resideInAnyPackage(PUBLIC)
          .should()
          .dependOnClassesThat()
          .resideInAPackage(ROOT + ".internal..");

  /** The rooms of the inside, as docs/internals/architecture.md names them. */
  @ArchTest
  static final ArchRule theInsideIsBuiltInLayers =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("thread")
          .definedBy(ROOT + ".internal.thread")
          .layer("credential")
          .definedBy(ROOT + ".internal.credential")
          .layer("wire")
          .definedBy(ROOT + ".internal.wire")
          .layer("settings")
          .definedBy(ROOT + ".internal.settings")
          .layer("channel")
          .definedBy(ROOT + ".internal.channel")
          .layer("observe")
          .definedBy(ROOT + ".internal.observe")
          .layer("internal")
          .definedBy(ROOT + ".internal")
          .whereLayer("thread")
          .mayNotAccessAnyLayer()
          .whereLayer("credential")
          .mayNotAccessAnyLayer()
          .whereLayer("wire")
          .mayNotAccessAnyLayer()
          .whereLayer("settings")
          .mayOnlyAccessLayers("credential")
          .whereLayer("channel")
          .mayOnlyAccessLayers("thread", "credential", "settings")
          .whereLayer("observe")
          .mayNotAccessAnyLayer();

  @ArchTest
  static final ArchRule failoverHasNoClockThreadOrSocket =
      noClasses()
          .that()
          .resideInAPackage(ROOT + ".internal.failover")
          .should()
          .dependOnClassesThat()
          .haveNameNotMatching(
              "\\[?L?(.*[.]failover[.].*|java[.](lang[.](?!System|Thread)|util[.](?!concurrent[.](?!TimeUnit))).*|I)");

  /** Nor does what the public packages have in common lead them there. */
  @ArchTest
  static final ArchRule whatIsSharedKnowsWhatApplicationsKnow =
      classes()
          .that()
          .resideInAPackage(ROOT + ".shared.internal")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage("java..", ROOT, ROOT + ".shared.internal");

  /** Asking whether to wait, pausing and unwrapping failures have one place, which is shared. */
  @ArchTest
  static final ArchRule nobodyWaitsInWaysOfTheirOwn =
      noClasses()
          .that()
          .resideInAnyPackage(PUBLIC)
          .and()
          .resideOutsideOfPackage(ROOT)
          .should()
          .callMethod(Connection.class, "inTransaction", Function.class)
          .orShould()
          .callMethod(
              CompletableFuture.class,
              "delayedExecutor",
              long.class,
              TimeUnit.class,
              Executor.class)
          .orShould(unwrapFailures());

  @ArchTest
  static final ArchRule neverReachesTheServer =
      noClasses()
          .that()
          .resideInAPackage(ROOT + "..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.holdfast.server..",
              "io.holdfast.config..",
              "io.quarkus..",
              "jakarta.enterprise..",
              "jakarta.inject..");

  private static ArchCondition<JavaClass> unwrapFailures() {
    return new ArchCondition<>("unwrap failures of stages") {
      @Override
      public void check(JavaClass checked, ConditionEvents events) {
        for (InstanceofCheck check : checked.getInstanceofChecks()) {
          if (check.getRawType().isEquivalentTo(CompletionException.class)) {
            events.add(
                SimpleConditionEvent.satisfied(
                    checked,
                    checked.getName() + " unwraps failures in line " + check.getLineNumber()));
          }
        }
      }
    };
  }

  private static ArchCondition<JavaClass> showOnlyJdkTypes() {
    return new ArchCondition<>("show types of the JDK and the driver only") {
      @Override
      public void check(JavaClass shown, ConditionEvents events) {
        for (JavaCodeUnit unit : shown.getCodeUnits()) {
          if (isVisible(unit.getModifiers())) {
            unit.getAllInvolvedRawTypes()
                .forEach(type -> checkType(shown, unit.getFullName(), type, events));
          }
        }
        for (JavaField field : shown.getFields()) {
          if (isVisible(field.getModifiers())) {
            field
                .getAllInvolvedRawTypes()
                .forEach(type -> checkType(shown, field.getFullName(), type, events));
          }
        }
      }
    };
  }

  private static boolean isVisible(Set<JavaModifier> modifiers) {
    return modifiers.contains(JavaModifier.PUBLIC) || modifiers.contains(JavaModifier.PROTECTED);
  }

  private static void checkType(
      JavaClass shown, String where, JavaClass type, ConditionEvents events) {
    JavaClass element = type.getBaseComponentType();
    boolean allowed =
        element.isPrimitive()
            || element.getPackageName().startsWith("java.")
            || List.of(PUBLIC).contains(element.getPackageName());
    if (!allowed) {
      events.add(SimpleConditionEvent.violated(shown, where + " shows " + type.getName()));
    }
  }
}
