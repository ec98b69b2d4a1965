package io.holdfast.rollouts;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.ConfigRejected;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.OutputStream;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** An application that creates a bean with a number after each change, and prints the number. */
public final class LazyShop {
  private LazyShop() {}

  @Dependent
  static class Pool {
    @Inject
    @ConfigProperty(name = "workers")
    int workers;

    void rejected(@Observes ConfigRejected rejected) {
      System.out.println("a new bean has workers: " + workers);
    }

    void changed(@Observes ConfigChanged changed) {
      System.out.println("a new bean has workers: " + workers);
    }
  }

  /** Takes its settings from the environment, and ends with its standard input. */
  public static void main(String[] arguments) throws IOException {
    SeContainer container =
        SeContainerInitializer.newInstance().addBeanClasses(Pool.class).initialize();
    System.in.transferTo(OutputStream.nullOutputStream());
    container.close();
  }
}
