package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.spring.internal.live.TracedText.Found;
import io.holdfast.spring.internal.live.TracedText.Origin;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Finds the stored values in a text that Spring is about to evaluate. Spring passes on only the
 * result of resolving placeholders, so the template is resolved once more, with marks. If the
 * template is unknown or gives another result, each occurrence of a value that the thread has just
 * read counts as stored. Thread-safe.
 */
@SuppressWarnings("ThreadLocalUsage") // Each store of a JVM needs its own state.
public final class Provenance {
  private static final StackWalker STACK = StackWalker.getInstance();

  /** A type reference, a constructor or a method call. */
  private static final Pattern CALL =
      Pattern.compile("\\bT\\s*+\\(|(?i:\\bnew)\\s++[\\w.$]++\\s*+\\(|\\.\\s*+\\w++\\s*+\\(");

  /** What may become a part of an expression's prefix when placeholders are resolved. */
  private static final Pattern PIECE_OF_PREFIX = Pattern.compile("#|\\}\\$?\\{");

  /** Who is resolving placeholders. */
  private enum Resolver {
    BEAN_FACTORY,
    CONDITION,
    ENVIRONMENT,
    NONE
  }

  /** What a thread has resolved since its last evaluation. */
  private static final class Pending {
    Optional<String> template = Optional.empty();
    final Set<Origin> ofTemplate = new HashSet<>();
    final Set<Origin> ofEnvironment = new HashSet<>();
  }

  /** The stored value that a lookup of this class has found. */
  private static final class Probe {
    Optional<Origin> found = Optional.empty();
  }

  /** A value, and the expression that it contains once it is expanded. */
  private record Expression(Origin origin, Optional<String> text) {}

  private final StorePropertySource source;
  private final ThreadLocal<Pending> pending = new ThreadLocal<>();
  private final ThreadLocal<Probe> probe = new ThreadLocal<>();
  private final ThreadLocal<Boolean> inConditions = ThreadLocal.withInitial(() -> false);

  // By name, the first and the latest value that was read. Code may have copied them anywhere.
  private final Map<String, Expression> first = new ConcurrentHashMap<>();
  private final Map<String, Expression> latest = new ConcurrentHashMap<>();

  private volatile Set<String> allowed = Set.of();
  private volatile ConfigurableEnvironment environment;

  Provenance(StorePropertySource source, ConfigurableEnvironment environment) {
    this.source = source;
    this.environment = environment;
  }

  /** Sets the properties that may contain code; {@code true} stands for all. */
  public void allow(List<String> names) {
    allowed =
        names.stream()
            .map(SpringNames::uniform)
            .filter(name -> !name.equals("false"))
            .collect(Collectors.toUnmodifiableSet());
  }

  public boolean allows(String name) {
    return allowsAny() && (allowed.contains("true") || allowed.contains(SpringNames.uniform(name)));
  }

  public boolean allowsAny() {
    return !allowed.isEmpty();
  }

  void attach(ConfigurableEnvironment application) {
    environment = application;
  }

  /** Whether this thread is loading the bean definitions of a guarded context. */
  void evaluatesConditions(boolean now) {
    inConditions.set(now);
  }

  /** A guarded bean factory begins to resolve the placeholders of this text. */
  String resolving(String template) {
    Pending state = pending();
    state.template = Optional.of(template);
    state.ofTemplate.clear();
    return template;
  }

  private Pending pending() {
    if (pending.get() == null) {
      pending.set(new Pending());
    }
    return pending.get();
  }

  private Origin origin(String name, StoredProperty property) {
    return new Origin(name, property.text(), property.isLiteral(), allows(name));
  }

  /**
   * The source is about to return a value.
   *
   * @param accepted false while a change is validated
   */
  void read(String name, StoredProperty property, boolean accepted) {
    Probe probing = probe.get();
    if (probing != null) {
      probing.found = Optional.of(origin(name, property));
      return;
    }
    String text = property.text();
    boolean mayOpen =
        text.contains("#{") || (text.contains("${") && PIECE_OF_PREFIX.matcher(text).find());
    boolean mayBeCode = mayOpen || (text.indexOf('(') >= 0 && CALL.matcher(text).find());
    boolean starting = inConditions.get() || source.lookups.isStartupCode();
    if (!mayBeCode && !starting && pending.get() == null) {
      return;
    }
    Origin origin = origin(name, property);
    if (mayOpen && accepted) {
      remember(origin);
    }
    Resolver resolver = resolver();
    if (resolver == Resolver.BEAN_FACTORY) {
      if (mayBeCode && !origin.allowed()) {
        checkUnguarded(origin);
      }
      Optional.ofNullable(pending.get())
          .filter(state -> state.template.isPresent())
          .ifPresent(state -> state.ofTemplate.add(origin));
    } else if (resolver == Resolver.CONDITION && !inConditions.get()) {
      if (mayBeCode && !origin.allowed()) {
        checkUnguarded(origin);
      }
    } else if (resolver != Resolver.NONE && starting) {
      pending().ofEnvironment.add(origin);
    }
  }

  private static Resolver resolver() {
    return STACK.walk(
        frames ->
            frames
                .takeWhile(frame -> isAboveBeanCreation(frame.getClassName()))
                .map(Provenance::resolverOf)
                .filter(one -> one != Resolver.NONE)
                .sorted()
                .findFirst()
                .orElse(Resolver.NONE));
  }

  /** Creating a bean starts a new resolution, so the frames below do not count. */
  private static boolean isAboveBeanCreation(String type) {
    return !type.endsWith(".AbstractAutowireCapableBeanFactory");
  }

  private static Resolver resolverOf(StackWalker.StackFrame frame) {
    if (frame.getClassName().equals(AbstractBeanFactory.class.getName())
        && frame.getMethodName().equals("resolveEmbeddedValue")) {
      return Resolver.BEAN_FACTORY;
    } else if (frame.getClassName().endsWith(".condition.OnExpressionCondition")) {
      return Resolver.CONDITION;
    }
    return frame.getClassName().equals(AbstractEnvironment.class.getName())
            && frame.getMethodName().endsWith("Placeholders")
        ? Resolver.ENVIRONMENT
        : Resolver.NONE;
  }

  private void remember(Origin origin) {
    Expression known = latest.get(origin.name());
    if (known == null || !known.origin.equals(origin)) {
      Expression expression =
          new Expression(origin, Optional.of(expanded(origin)).filter(Provenance::hasExpression));
      latest.put(origin.name(), expression);
      first.putIfAbsent(origin.name(), expression);
    }
  }

  private static boolean hasExpression(String text) {
    return text.contains("#{") && text.length() > "#{".length();
  }

  private String expanded(Origin origin) {
    return origin.literal()
        ? origin.text()
        : trace(origin.text()).map(one -> one.text).orElse(origin.text());
  }

  /**
   * Libraries create child contexts without a hook for the guard. What those evaluate is unknown,
   * so they get no value that looks like code.
   */
  private void checkUnguarded(Origin origin) {
    String text = expanded(origin);
    if ((text.contains("#{") || CALL.matcher(text).find())
        && Optional.ofNullable(pending.get())
            .flatMap(state -> state.template)
            .flatMap(this::trace)
            .filter(one -> one.has(origin.name()) || one.text.contains(text))
            .isEmpty()) {
      throw new StoredCodeException(
          origin.name(),
          "looks like SpEL and is read where the starter cannot check expressions, such as in a"
              + " child context; read it with @ConfigurationProperties or from the Environment, or"
              + " list the property in the application's holdfast.config.allow-expressions");
    }
  }

  /** Resolves a template with the values that this thread sees. */
  Optional<TracedText> trace(String template) {
    Probe probing = new Probe();
    probe.set(probing);
    try {
      return source.with(
          source.visible(),
          new HashSet<>(),
          () -> TracedText.resolve(template, name -> find(name, probing)));
    } finally {
      probe.remove();
    }
  }

  private Optional<Found> find(String name, Probe probing) {
    probing.found = Optional.empty();
    for (PropertySource<?> one : environment.getPropertySources()) {
      Object value = one.getProperty(name);
      if (value != null) {
        // A library may have put a cache around the source.
        return Optional.of(
            new Found(
                value.toString(),
                probing.found.or(
                    () ->
                        source
                            .visible()
                            .propertyOf(name)
                            .filter(property -> property.value().equals(value))
                            .map(property -> origin(name, property)))));
      }
    }
    return Optional.empty();
  }

  /**
   * What Spring may evaluate in place of a text.
   *
   * @throws StoredCodeException if that would run stored text
   */
  String checked(String text, String prefix, String suffix) {
    Pending state = pending();
    pending.remove();
    if (!text.contains(prefix)) {
      return text;
    }
    Optional<TracedText> exact =
        state.template.flatMap(this::trace).filter(one -> one.text.equals(text));
    TracedText traced = exact.orElseGet(() -> new TracedText(text));
    if (exact.isEmpty()) {
      state.ofTemplate.forEach(traced::assume);
    }
    state.ofEnvironment.forEach(traced::assume);
    for (Map<String, Expression> read : List.of(first, latest)) {
      for (Expression one : read.values()) {
        one.text
            .filter(part -> exact.isEmpty() || state.template.equals(one.text))
            .ifPresent(part -> traced.assume(one.origin, part));
      }
    }
    return traced.checked(prefix, suffix);
  }
}
