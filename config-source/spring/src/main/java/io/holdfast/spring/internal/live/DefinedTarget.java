package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.spring.internal.Declaration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.TypeMismatchException;
import org.springframework.core.convert.ConversionFailedException;

/**
 * Validates new values for a bean that does not exist yet, or for a placeholder in a bean
 * definition. It updates nothing.
 */
final class DefinedTarget implements Target {
  /**
   * Matches a name in SpEL and captures it, skipping string literals and the names of placeholders.
   */
  private static final Pattern NAME = Pattern.compile("'[^']*+'|\\$\\{[^:}]*+|(?<![.\\w])(\\w++)");

  private final BeanTracker beans;
  private final String title;
  private final Declaration declaration;
  private final boolean reproducible;
  private final Expressions expressions;

  /**
   * Creates the validator for one bean or placeholder. {@code reproducible} is true if a
   * {@code @ConfigurationProperties} class can be validated by binding a new object.
   */
  DefinedTarget(BeanTracker beans, String title, Declaration declaration, boolean reproducible) {
    this.beans = beans;
    this.title = title;
    this.declaration = declaration;
    this.reproducible = reproducible;
    this.expressions =
        new Expressions(
            beans,
            declaration instanceof Declaration.Value value
                ? List.of(value.expression())
                : List.of());
  }

  @Override
  public String title() {
    return title;
  }

  @Override
  public List<Declaration> declarations() {
    return List.of(declaration);
  }

  @Override
  public boolean reads(String name) {
    return declaration instanceof Declaration.Group group
        ? SpringNames.isUnder(name, SpringNames.uniform(group.prefix()))
        : expressions.reads(name);
  }

  @Override
  public void prepare(Update update) {
    expressions.prepare(update);
    if (!reproducible && declaration instanceof Declaration.Group group) {
      update.effects.forEach(
          effect ->
              update.withNewValues(() -> beans.binders.convert(group.target(), effect.name())));
      return;
    }
    if (declaration instanceof Declaration.Value value && wouldCreateBean(value.expression())) {
      return;
    }
    // A bean that is never created may be invalid already, because it lacks required values. That
    // must not block unrelated changes, so check whether the old values were valid for it.
    boolean wasValid = update.withOldValues(this::failure).isEmpty();
    Optional<RuntimeException> failure = update.withNewValues(this::failure);
    if (failure.isPresent() && (wasValid || isCausedByValue(failure.get()))) {
      throw failure.get();
    }
  }

  private boolean wouldCreateBean(String expression) {
    return expression.contains("#{")
        && NAME.matcher(expression)
            .results()
            .map(one -> one.group(1))
            .anyMatch(
                name ->
                    name != null
                        && beans.factory.containsBean(name)
                        && !beans.factory.containsSingleton(name));
  }

  private Optional<RuntimeException> failure() {
    try {
      beans.binders.evaluate(declaration);
      return Optional.empty();
    } catch (RuntimeException invalid) {
      return Optional.of(invalid);
    }
  }

  private static boolean isCausedByValue(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .anyMatch(
            one ->
                one instanceof TypeMismatchException
                    || one instanceof ConversionFailedException
                    || one instanceof StoredCodeException);
  }
}
