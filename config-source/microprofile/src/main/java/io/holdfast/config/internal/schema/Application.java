package io.holdfast.config.internal.schema;

import java.util.List;
import java.util.function.Predicate;
import org.eclipse.microprofile.config.Config;

/**
 * Describes which properties a started application reads from one Config, and how. The
 * application's schema is derived from it. An EAR may have one for each module.
 *
 * @param smallRye whether this library can use the classes of a recent SmallRye Config
 * @param usages the application's own injection points and config mappings
 * @param ofLibraries the injection points and config mappings of the runtime and of frameworks
 * @param declaredSecret whether the Config treats a property as a secret
 * @param reportsUnknown whether an unknown name under the prefix of a mapping is an error
 */
public record Application(
    Config config,
    boolean smallRye,
    List<Usage> usages,
    List<Usage> ofLibraries,
    Predicate<String> declaredSecret,
    boolean reportsUnknown) {

  Implementation implementation() {
    return Implementation.of(config);
  }
}
