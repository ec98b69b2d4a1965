package io.holdfast.spring.internal.boot;

import java.util.Optional;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.builder.ParentContextApplicationContextInitializer;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;

/** Finds out how a starting {@code SpringApplication} is related to other contexts. */
final class Hierarchy {
  private Hierarchy() {}

  /**
   * Returns the parent context that a {@code SpringApplication} is configured with, if any. Boot
   * keeps it in a {@code ParentContextApplicationContextInitializer}, which has no getter, so that
   * initializer is applied to a throwaway context.
   */
  static Optional<ApplicationContext> parentOf(SpringApplication application) {
    for (ApplicationContextInitializer<?> one : application.getInitializers()) {
      if (one instanceof ParentContextApplicationContextInitializer initializer) {
        GenericApplicationContext probe = new GenericApplicationContext();
        initializer.initialize(probe);
        return Optional.ofNullable(probe.getParent());
      }
    }
    return Optional.empty();
  }

  /**
   * Returns whether a {@code SpringApplicationBuilder} will start a child or sibling context after
   * the one that this thread is starting. Boot does not announce that, so it is inferred from
   * nested calls of the builder on the stack.
   */
  static boolean hasNextContext() {
    String application = SpringApplication.class.getName();
    return StackWalker.getInstance()
            .walk(
                frames ->
                    frames
                        .map(StackWalker.StackFrame::getClassName)
                        .dropWhile(name -> !name.equals(application))
                        .dropWhile(application::equals)
                        .takeWhile(SpringApplicationBuilder.class.getName()::equals)
                        .count())
        > 1;
  }
}
