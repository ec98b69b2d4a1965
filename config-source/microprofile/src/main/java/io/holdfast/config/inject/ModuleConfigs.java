package io.holdfast.config.inject;

import io.holdfast.config.internal.FollowedStores;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * The Configs of an application. Each module of an EAR may have its own, with its own files.
 *
 * @param main the Config whose live changes are applied to the beans
 * @param mainLoader the class loader of that Config
 * @param ofModules the Config of each module that has a Holdfast config source
 */
record ModuleConfigs(Config main, ClassLoader mainLoader, Map<ClassLoader, Config> ofModules) {
  private static final System.Logger LOG = System.getLogger(ModuleConfigs.class.getName());

  /**
   * Finds the Configs of an application. Must run on the thread that starts it. If a module has its
   * own {@code holdfast.config} settings, its Config becomes the main one.
   */
  static ModuleConfigs find(List<ClassLoader> modules) {
    Config outer = ConfigProvider.getConfig();
    Map<ClassLoader, Config> configs = new LinkedHashMap<>();
    modules.forEach(module -> configs.put(module, ConfigProvider.getConfig(module)));
    configs.values().removeIf(config -> FollowedStores.of(config).isEmpty());
    Optional<ClassLoader> specific =
        configs.keySet().stream()
            .filter(module -> !haveSameStores(configs.get(module), outer))
            .findFirst();
    Config main = specific.map(configs::get).orElse(outer);
    if (configs.values().stream().anyMatch(config -> !haveSameStores(config, main))) {
      LOG.log(
          System.Logger.Level.WARNING,
          "the modules of this application have different holdfast.config settings, so they count"
              + " as several instances, and only one of them updates its beans."
              + " Move the settings to the environment, or to a JAR in the EAR's lib directory");
    }
    return new ModuleConfigs(
        main, specific.orElse(Thread.currentThread().getContextClassLoader()), configs);
  }

  private static boolean haveSameStores(Config one, Config other) {
    return FollowedStores.of(one)
        .flatMap(stores -> FollowedStores.of(other).map(stores::isSameAs))
        .orElse(false);
  }
}
