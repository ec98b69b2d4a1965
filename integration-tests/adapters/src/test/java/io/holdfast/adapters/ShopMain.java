package io.holdfast.adapters;

import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import java.util.Set;

/** Runs a shop until its size is 2, and prints what it has then. */
public final class ShopMain {
  private ShopMain() {}

  /** Changes nothing, which the library cannot know. */
  public static final class Passive implements ConfigSourceInterceptor {
    private static final long serialVersionUID = 1;

    @Override
    public ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
      return context.proceed(name);
    }
  }

  /** Takes the framework and the URL of the store. */
  public static void main(String[] arguments) {
    try (Shop shop =
        arguments[0].equals("spring") ? new SpringShop(arguments[1]) : new CdiShop(arguments[1])) {
      System.out.println("started with " + shop.health());
      WithStore.await(() -> shop.sizeOfSingleton() == 2 && shop.hasApplied(0));
      System.out.println(
          "mode="
              + shop.state().mode
              + " note="
              + shop.lookUp("note")
              + " ports="
              + Set.copyOf(shop.ports())
              + " done");
    }
  }
}
