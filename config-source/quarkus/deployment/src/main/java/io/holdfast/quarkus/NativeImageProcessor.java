package io.holdfast.quarkus;

import io.quarkus.arc.deployment.SynthesisFinishedBuildItem;
import io.quarkus.arc.processor.BeanInfo;
import io.quarkus.arc.processor.InjectionPointInfo;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.annotations.BuildSteps;
import io.quarkus.deployment.builditem.ApplicationIndexBuildItem;
import io.quarkus.deployment.builditem.CombinedIndexBuildItem;
import io.quarkus.deployment.builditem.ExtensionSslNativeSupportBuildItem;
import io.quarkus.deployment.builditem.nativeimage.NativeImageAllowIncompleteClasspathBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveClassBuildItem;
import io.quarkus.deployment.builditem.nativeimage.RuntimeInitializedClassBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ServiceProviderBuildItem;
import io.quarkus.deployment.pkg.NativeConfig;
import io.quarkus.deployment.pkg.builditem.CurateOutcomeBuildItem;
import io.quarkus.maven.dependency.ResolvedDependency;
import io.quarkus.paths.PathTree;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jboss.jandex.ClassInfo;
import org.jboss.jandex.IndexView;
import org.jboss.jandex.Indexer;

/**
 * Registers the ConfigSource's native image metadata. Quarkus initializes every class at build time
 * and does not discover service providers, so the metadata in the jar is not enough.
 */
@BuildSteps(onlyIf = NativeImageProcessor.IsNative.class)
final class NativeImageProcessor {
  private static final String SHADED = "io.holdfast.config.shaded.";

  /**
   * Types that must be created at run time: the image heap cannot hold a random seed or a thread.
   */
  private static final Set<String> RUNTIME_STATE =
      Set.of("java.util.Random", "java.security.SecureRandom", "java.lang.ref.Cleaner");

  /**
   * Classes that must be initialized at run time, because they keep field offsets or a random
   * number in primitive fields.
   */
  private static final Set<String> RUNTIME_CLASSES =
      Set.of(SHADED + "google.protobuf.UnsafeUtil", SHADED + "driver.internal.KeyTraces");

  private static final Set<String> MESSAGE_TYPES =
      Set.of(
          SHADED + "google.protobuf.GeneratedMessage",
          SHADED + "google.protobuf.GeneratedMessage$Builder");

  private static final Set<String> QUALIFIERS =
      Set.of(
          "org.eclipse.microprofile.config.inject.ConfigProperty",
          "org.eclipse.microprofile.config.inject.ConfigProperties");

  /** The ConfigSource reads fields or calls methods of these classes by name. */
  static final List<String> INSPECTED =
      List.of(
          "io.quarkus.arc.impl.InterceptedMethodMetadata",
          "io.quarkus.arc.impl.InterceptorInvocation",
          "io.quarkus.runtime.Application",
          "io.quarkus.runtime.ExecutionMode",
          "io.quarkus.runtime.LaunchMode",
          "io.smallrye.config.AbstractMappingConfigSourceInterceptor",
          "io.smallrye.config.ConfigMapping",
          "io.smallrye.config.ConfigValueConfigSource",
          "io.smallrye.config.ExpressionConfigSourceInterceptor",
          "io.smallrye.config.SmallRyeConfig",
          "io.smallrye.config.SmallRyeConfig$ConfigSources",
          "io.smallrye.config.SmallRyeConfig$ConfigSources$PropertyNames",
          "io.smallrye.config.SmallRyeConfig$ConfigSources$PropertyNames$Names",
          "io.smallrye.config.SmallRyeConfig$SmallRyeConfigSourceInterceptorContext",
          "io.smallrye.config.inject.ConfigProducerUtil",
          "jakarta.enterprise.inject.spi.BeanContainer");

  /** Optional classes that the ConfigSource looks up by name, and uses only if they are present. */
  private static final List<String> OPTIONAL =
      List.of(
          "io.micrometer.core.instrument.Metrics",
          "io.opentelemetry.api.GlobalOpenTelemetry",
          "io.smallrye.config.validator.BeanValidationConfigValidator",
          "io.smallrye.health.api.AsyncHealthCheck",
          "io.smallrye.mutiny.Uni",
          "jakarta.validation.Validation",
          "org.eclipse.microprofile.health.HealthCheck");

  static final class IsNative implements BooleanSupplier {
    private final NativeConfig config;

    IsNative(NativeConfig config) {
      this.config = config;
    }

    @Override
    public boolean getAsBoolean() {
      return config.enabled();
    }
  }

  @BuildStep
  ExtensionSslNativeSupportBuildItem tls() {
    return new ExtensionSslNativeSupportBuildItem(HoldfastProcessor.FEATURE);
  }

  /**
   * Allows an incomplete class path: code for optional libraries is reachable, but never runs
   * without them.
   */
  @BuildStep
  @SuppressWarnings("deprecation") // This build item is deprecated, but has no replacement.
  NativeImageAllowIncompleteClasspathBuildItem optionalLibraries() {
    return new NativeImageAllowIncompleteClasspathBuildItem(HoldfastProcessor.FEATURE);
  }

  /** Registers the JDK's DNS provider, which {@code etcd+srv} URLs need. */
  @BuildStep
  ServiceProviderBuildItem dnsClient() {
    return new ServiceProviderBuildItem(
        "javax.naming.spi.InitialContextFactory", "com.sun.jndi.dns.DnsContextFactory");
  }

  @BuildStep
  List<ServiceProviderBuildItem> services() {
    return Stream.of(
            SHADED + "driver.Driver",
            SHADED + "grpc.LoadBalancerProvider",
            SHADED + "grpc.ManagedChannelProvider",
            SHADED + "grpc.NameResolverProvider",
            "io.smallrye.config.ConfigSourceFactory")
        .map(ServiceProviderBuildItem::allProvidersFromClassPath)
        .toList();
  }

  @BuildStep
  void library(
      CurateOutcomeBuildItem application,
      BuildProducer<RuntimeInitializedClassBuildItem> initialized,
      BuildProducer<ReflectiveClassBuildItem> reflective) {
    reflective.produce(
        ReflectiveClassBuildItem.builder(INSPECTED.toArray(String[]::new))
            .methods()
            .fields()
            .build());
    reflective.produce(
        ReflectiveClassBuildItem.builder(OPTIONAL.toArray(String[]::new)).methods().build());
    for (ResolvedDependency jar : application.getApplicationModel().getRuntimeDependencies()) {
      if (jar.getArtifactId().equals("holdfast-config-source")) {
        scan(jar.getContentTree(), initialized, reflective);
      }
    }
  }

  /**
   * Registers the classes of the config source's jar for run-time initialization or reflection.
   * They are found by scanning, so that upgrading a shaded library needs no change here.
   */
  static void scan(
      PathTree jar,
      BuildProducer<RuntimeInitializedClassBuildItem> initialized,
      BuildProducer<ReflectiveClassBuildItem> reflective) {
    for (ClassInfo type : index(jar).getKnownClasses()) {
      String name = type.name().toString();
      if (RUNTIME_CLASSES.contains(name) || hasRuntimeState(type)) {
        initialized.produce(new RuntimeInitializedClassBuildItem(name));
      }
      // Register protobuf messages and enums for reflection: protobuf finds their methods by name.
      if (MESSAGE_TYPES.contains(String.valueOf(type.superName()))
          || (type.isEnum() && name.startsWith(SHADED + "api."))) {
        reflective.produce(ReflectiveClassBuildItem.builder(name).methods().build());
      }
    }
  }

  private static boolean hasRuntimeState(ClassInfo type) {
    return type.fields().stream()
        .filter(field -> Modifier.isStatic(field.flags()))
        .anyMatch(field -> RUNTIME_STATE.contains(field.type().name().toString()));
  }

  /** Indexes all classes of a jar, because the jar's own index lists only its beans. */
  private static IndexView index(PathTree jar) {
    Indexer indexer = new Indexer();
    jar.walk(
        entry -> {
          if (entry.getPath().toString().endsWith(".class")) {
            try (InputStream bytes = Files.newInputStream(entry.getPath())) {
              indexer.index(bytes);
            } catch (IOException unreadable) {
              throw new UncheckedIOException(unreadable);
            }
          }
        });
    return indexer.complete();
  }

  /**
   * Registers beans for reflection, which live configuration uses to set their injected members.
   */
  @BuildStep
  ReflectiveClassBuildItem beans(
      SynthesisFinishedBuildItem container,
      ApplicationIndexBuildItem application,
      CombinedIndexBuildItem combined) {
    IndexView index = combined.getComputingIndex();
    Stream<BeanInfo> own =
        container.getBeans().stream()
            .filter(bean -> application.getIndex().getClassByName(bean.getBeanClass()) != null);
    Stream<BeanInfo> configured =
        container.getInjectionPoints().stream()
            .filter(point -> isConfiguration(point, combined.getIndex()))
            .flatMap(point -> point.getTargetBean().stream());
    Set<String> names = new TreeSet<>();
    for (BeanInfo bean : Stream.concat(own, configured).toList()) {
      // Also register the subclass that ArC (Quarkus' CDI container) may generate for the bean. Its
      // fields refer to the bean's interceptors and decorators.
      names.add(bean.getBeanClass() + "_Subclass");
      for (ClassInfo type = index.getClassByName(bean.getBeanClass());
          type != null && type.superName() != null;
          type = index.getClassByName(type.superName())) {
        names.add(type.name().toString());
      }
    }
    return ReflectiveClassBuildItem.builder(names.toArray(String[]::new))
        .methods()
        .fields()
        .build();
  }

  private static boolean isConfiguration(InjectionPointInfo point, IndexView index) {
    ClassInfo type = index.getClassByName(point.getRequiredType().name());
    return (type != null && type.hasDeclaredAnnotation("io.smallrye.config.ConfigMapping"))
        || point.getRequiredQualifiers().stream()
            .anyMatch(qualifier -> QUALIFIERS.contains(qualifier.name().toString()));
  }
}
