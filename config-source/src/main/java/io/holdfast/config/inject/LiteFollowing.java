package io.holdfast.config.inject;

import io.holdfast.config.RefreshScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.ClassConfig;
import jakarta.enterprise.inject.build.compatible.spi.Discovery;
import jakarta.enterprise.inject.build.compatible.spi.Enhancement;
import jakarta.enterprise.inject.build.compatible.spi.MetaAnnotations;
import jakarta.enterprise.inject.build.compatible.spi.Parameters;
import jakarta.enterprise.inject.build.compatible.spi.ScannedClasses;
import jakarta.enterprise.inject.build.compatible.spi.SkipIfPortableExtensionPresent;
import jakarta.enterprise.inject.build.compatible.spi.Synthesis;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanCreator;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticComponents;
import jakarta.enterprise.lang.model.declarations.FieldInfo;
import jakarta.enterprise.lang.model.types.Type;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Has the beans of an application follow the configuration where containers are made at build time:
 * Quarkus.
 */
@SkipIfPortableExtensionPresent(PortableFollowing.class)
public class LiteFollowing implements BuildCompatibleExtension {
  private static final String CLASSES = "classes";

  private final Set<String> injected = new TreeSet<>();

  /** Makes the scope known, and the health check where there can be one. */
  @Discovery
  public void addTypes(MetaAnnotations meta, ScannedClasses classes) {
    meta.addContext(RefreshScoped.class, true, RefreshContext.class);
    if (OptionalParts.hasHealth()) {
      classes.add(StoreHealth.class.getName());
    }
  }

  /** Has {@link FollowInterceptor} called for each bean that takes properties. */
  @Enhancement(
      types = Object.class,
      withSubtypes = true,
      withAnnotations = {ConfigProperty.class, ConfigProperties.class})
  public void followProperties(ClassConfig type) {
    follow(type);
  }

  /** The same for beans that take a mapping, which needs no annotation there. */
  @Enhancement(types = Object.class, withSubtypes = true, withAnnotations = Inject.class)
  public void followMappings(ClassConfig type) {
    if (fields(type).stream().anyMatch(LiteFollowing::takesMapping)) {
      follow(type);
    }
  }

  /** A bean of a request may take its mapping by the constructor. */
  @Enhancement(types = Object.class, withSubtypes = true, withAnnotations = RequestScoped.class)
  public void followMappingsOfRequests(ClassConfig type) {
    if (type.info().hasAnnotation(RequestScoped.class)
        && type.info().constructors().stream()
            .flatMap(constructor -> constructor.parameters().stream())
            .anyMatch(parameter -> isMapping(parameter.type()))) {
      follow(type);
    }
  }

  private void follow(ClassConfig type) {
    if (!type.info().isInterface() && injected.add(type.info().name())) {
      type.addAnnotation(FollowsConfig.class);
    }
  }

  private static Collection<FieldInfo> fields(ClassConfig type) {
    try {
      return type.info().fields();
    } catch (NullPointerException parentIsAbsent) {
      // So the model answers for a class that cannot be loaded, as one that is only there for an
      // optional library.
      return List.of();
    }
  }

  private static boolean takesMapping(FieldInfo field) {
    return field.hasAnnotation(Inject.class) && isMapping(field.type());
  }

  private static boolean isMapping(Type type) {
    return type.isClass()
        && type.asClass()
            .declaration()
            .hasAnnotation(one -> one.name().equals(Mappings.ANNOTATION));
  }

  /** What {@link PortableFollowing} adds as beans elsewhere. */
  @Synthesis
  public void addBeans(SyntheticComponents components) {
    components
        .addBean(Following.class)
        .type(Following.class)
        .scope(Singleton.class)
        .createWith(FollowingCreator.class);
    components
        .addBean(InjectedClasses.class)
        .type(InjectedClasses.class)
        .scope(Singleton.class)
        .withParam(CLASSES, injected.toArray(String[]::new))
        .createWith(InjectedClassesCreator.class);
  }

  /** Called by the container. */
  public static final class FollowingCreator implements SyntheticBeanCreator<Following> {
    @Override
    public Following create(Instance<Object> lookup, Parameters parameters) {
      return new Following();
    }
  }

  /** Called by the container. */
  public static final class InjectedClassesCreator
      implements SyntheticBeanCreator<InjectedClasses> {
    @Override
    public InjectedClasses create(Instance<Object> lookup, Parameters parameters) {
      return new InjectedClasses(
          List.of(parameters.get(CLASSES, String[].class)),
          Thread.currentThread().getContextClassLoader());
    }
  }
}
