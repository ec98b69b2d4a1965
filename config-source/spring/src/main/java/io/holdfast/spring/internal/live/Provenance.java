package io.holdfast.spring.internal.live;

import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.spring.internal.framework.SpringInternals;
import io.holdfast.spring.internal.live.Copies.Copy;
import io.holdfast.spring.internal.live.TracedText.Found;
import io.holdfast.spring.internal.live.TracedText.Origin;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.beans.factory.config.BeanDefinitionVisitor;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.context.annotation.ConfigurationClassPostProcessor;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Finds which parts of a text that Spring is about to evaluate come from the store. Thread-safe.
 *
 * <p>Spring passes on only the text with its placeholders resolved. So the unresolved text, called
 * the template, is resolved once more with marks around stored values. If the template is unknown
 * or gives another result, each occurrence of a value that the thread has just read counts as
 * stored.
 */
@SuppressWarnings("ThreadLocalUsage") // The thread-locals are not static, because each store of a
// JVM needs its own state.
public final class Provenance {
  private static final StackWalker STACK = StackWalker.getInstance();

  /** Text that can neither end a string nor call or assign anything in an expression. */
  private static final Pattern PLAIN = Pattern.compile("(?!.*--)[-\\p{L}\\p{N} _.,:/*]*+");

  /** Who is resolving placeholders. */
  private enum Caller {
    BEAN_FACTORY,
    CONFIGURER,
    CONDITION,
    CONFIGURATION_CLASSES,
    ENVIRONMENT,
    OTHER
  }

  /** The placeholders that a thread has resolved since its last expression evaluation. */
  private static final class Pending {
    Optional<String> template = Optional.empty();
    boolean expandsAgain;
    Optional<ConfigurableEnvironment> environment = Optional.empty();
    final Map<String, Origin> ofTemplate = new HashMap<>();
    final Set<Origin> ofEnvironment = new HashSet<>();
  }

  /**
   * Captures which stored value a property lookup returns, while this class resolves placeholders
   * in order to trace them.
   */
  private static final class Probe {
    Optional<Origin> found = Optional.empty();
  }

  private final StorePropertySource source;
  private final ThreadLocal<Pending> pending = new ThreadLocal<>();
  private final ThreadLocal<Probe> probe = new ThreadLocal<>();
  private final ThreadLocal<Boolean> inConditions = ThreadLocal.withInitial(() -> false);

  private final Copies copies = new Copies();

  private volatile Optional<ChildContexts> children = Optional.empty();
  private volatile boolean knowsAllTemplates = true;
  private volatile Set<String> allowed = Set.of();
  private volatile ConfigurableEnvironment environment;

  Provenance(StorePropertySource source, ConfigurableEnvironment environment) {
    this.source = source;
    this.environment = environment;
  }

  /**
   * Sets the names of the properties whose stored values may contain SpEL, from the setting {@code
   * holdfast.config.allow-expressions}. The entry {@code true} allows it for all properties.
   */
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

  /**
   * Starts watching for child contexts that libraries create. From now on, each property lookup
   * first installs an {@link ExpressionGuard} in any child context that has appeared.
   */
  synchronized void watchChildren() {
    if (children.isEmpty()) {
      children = Optional.of(new ChildContexts(this));
    }
  }

  void guardChildren() {
    children.ifPresent(ChildContexts::guardNew);
  }

  boolean isReadThrough(ConfigurableEnvironment other) {
    // Check that the other environment has this very store. Comparing the property sources with
    // equals would not do, because Spring compares only their names.
    return environment.equals(other)
        || StorePropertySource.unwrapped(other.getPropertySources().get(source.getName()))
                instanceof StorePropertySource store
            && equals(store.provenance());
  }

  /**
   * Records that some bean factory resolves placeholders without calling {@link #resolving} first.
   * For its texts, this class then sees only the result, and not the original with its {@code
   * ${...}} placeholders.
   */
  void expectUnknownTemplates() {
    knowsAllTemplates = false;
  }

  /**
   * Sets whether this thread is loading bean definitions, and so may evaluate {@code @Conditional}
   * annotations.
   */
  void evaluatesConditions(boolean now) {
    inConditions.set(now);
  }

  /**
   * Remembers a text whose placeholders a bean factory is about to resolve on this thread, and
   * returns it unchanged. It is used later to find the stored values in the resolved text.
   *
   * @param in the environment that supplies the values of the placeholders
   * @param expandsAgain whether the factory has several placeholder configurers, so that the result
   *     is expanded again
   */
  String resolving(String template, ConfigurableEnvironment in, boolean expandsAgain) {
    Pending state = pending();
    state.expandsAgain = expandsAgain;
    state.environment = Optional.of(in);
    state.template = Optional.of(template);
    state.ofTemplate.clear();
    if (expandsAgain) {
      trace(template, in).ifPresent(TracedText::checkLiterals);
    }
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
   * Records, for the SpEL checks, that the store's property source is about to return a value.
   *
   * @param accepted whether the value is in effect; false while a change is only being validated
   */
  void read(String name, StoredProperty property, boolean accepted) {
    Probe probing = probe.get();
    if (probing != null) {
      probing.found = Optional.of(origin(name, property));
      return;
    }
    Origin origin = origin(name, property);
    boolean isPlain = PLAIN.matcher(origin.text()).matches();
    if (!isPlain && !SpringInternals.showsAllEvaluations()) {
      checkWithoutGuard(origin, property);
    }
    if (accepted && !isPlain) {
      copies.remember(origin, () -> expanded(origin));
    }
    boolean starting = inConditions.get() || source.lookups.isStartupCode();
    if (isPlain && knowsAllTemplates && !starting && pending.get() == null) {
      return;
    }
    Set<Caller> callers = callers();
    if (callers.contains(Caller.BEAN_FACTORY)) {
      pending().ofTemplate.put(name, origin);
    } else if (callers.contains(Caller.CONFIGURER)) {
      children.ifPresent(all -> all.guards().forEach(ExpressionGuard::checkDefinitionsLate));
    } else if (callers.contains(Caller.CONDITION)) {
      if (inConditions.get() || callers.contains(Caller.CONFIGURATION_CLASSES)) {
        pending().ofEnvironment.add(origin);
      } else {
        checkUnguarded(origin);
      }
    } else if (callers.contains(Caller.ENVIRONMENT) && starting) {
      pending().ofEnvironment.add(origin);
    }
  }

  /**
   * Returns an error for a stored value with SpEL, if this version of Spring does not let {@link
   * ExpressionGuard} see every evaluation.
   */
  Optional<StoredCodeException> refusalWithoutGuard(String name, StoredProperty property) {
    return !SpringInternals.showsAllEvaluations() && !allows(name) && property.text().contains("#{")
        ? Optional.of(StoredCodeException.withoutGuard(name))
        : Optional.empty();
  }

  /**
   * Throws if a stored value that is being read could end up as SpEL code. This is the fallback for
   * versions of Spring in which {@link ExpressionGuard} cannot see every SpEL evaluation.
   *
   * <p>A value with characters outside {@link #PLAIN}, such as quotes or parentheses, may replace a
   * placeholder only in a bean factory that has an {@code ExpressionGuard}.
   */
  private void checkWithoutGuard(Origin origin, StoredProperty property) {
    refusalWithoutGuard(origin.name(), property)
        .ifPresent(
            refusal -> {
              throw refusal;
            });
    Set<Caller> callers = callers();
    boolean guarded =
        callers.contains(Caller.BEAN_FACTORY)
            && pending().template.filter(text -> text.contains("${" + origin.name())).isPresent();
    boolean inserted =
        !Collections.disjoint(
            callers, Set.of(Caller.BEAN_FACTORY, Caller.CONFIGURER, Caller.ENVIRONMENT));
    if (inserted && !guarded && !origin.allowed() && !PLAIN.matcher(expanded(origin)).matches()) {
      throw StoredCodeException.withoutGuard(origin.name());
    }
  }

  private static Set<Caller> callers() {
    return STACK.walk(
        frames ->
            frames
                .takeWhile(frame -> isAboveBeanCreation(frame.getClassName()))
                .map(Provenance::callerOf)
                .collect(Collectors.toSet()));
  }

  /**
   * Returns whether the search of the call stack should continue past a frame of this class. It
   * stops at the Spring class that creates a bean, because the frames further out work on other
   * beans and their placeholders.
   */
  private static boolean isAboveBeanCreation(String type) {
    return !type.endsWith(".AbstractAutowireCapableBeanFactory");
  }

  private static Caller callerOf(StackWalker.StackFrame frame) {
    String type = frame.getClassName();
    if (type.equals(AbstractBeanFactory.class.getName())
        && frame.getMethodName().equals("resolveEmbeddedValue")) {
      return Caller.BEAN_FACTORY;
    } else if (type.equals(BeanDefinitionVisitor.class.getName())) {
      return Caller.CONFIGURER;
    } else if (SpringInternals.isExpressionCondition(type)) {
      return Caller.CONDITION;
    } else if (type.equals(ConfigurationClassPostProcessor.class.getName())) {
      return Caller.CONFIGURATION_CLASSES;
    }
    return type.equals(AbstractEnvironment.class.getName())
            && frame.getMethodName().endsWith("Placeholders")
        ? Caller.ENVIRONMENT
        : Caller.OTHER;
  }

  private String expanded(Origin origin) {
    return origin.literal()
        ? origin.text()
        : trace(origin.text(), environment).map(one -> one.text).orElse(origin.text());
  }

  /**
   * Throws if a stored value has characters outside {@link #PLAIN}, such as quotes, unless the
   * application allows SpEL in it. This protects {@code @ConditionalOnExpression} in a child
   * context that is not refreshed yet, where no {@link ExpressionGuard} checks the expression.
   */
  private void checkUnguarded(Origin origin) {
    if (!origin.allowed() && !PLAIN.matcher(expanded(origin)).matches()) {
      throw new StoredCodeException(
          origin.name(),
          "is read by a @ConditionalOnExpression of a child context that is not refreshed yet,"
              + " where only letters, digits, spaces and _ - . , : / * are accepted; import the"
              + " class from another configuration class, or list the property in the"
              + " application's holdfast.config.allow-expressions");
    }
  }

  /**
   * Throws if a text contains a stored value that is marked as literal and looks like a
   * placeholder, because Spring would expand it.
   */
  void checkNoLiteralIn(String text) {
    for (Origin origin : copies.all().map(Copy::origin).toList()) {
      if (origin.literal() && origin.text().contains("${") && text.contains(origin.text())) {
        throw StoredCodeException.expandedAgain(origin.name());
      }
    }
  }

  /**
   * Resolves the placeholders in a text and records which parts come from the store. Returns empty
   * if they are circular.
   */
  Optional<TracedText> trace(String template, ConfigurableEnvironment in) {
    Probe probing = new Probe();
    probe.set(probing);
    try {
      return source.inAttempt(() -> TracedText.resolve(template, name -> find(name, in, probing)));
    } finally {
      probe.remove();
    }
  }

  private Optional<Found> find(String name, ConfigurableEnvironment in, Probe probing) {
    probing.found = Optional.empty();
    for (PropertySource<?> one : in.getPropertySources()) {
      Object value = one.getProperty(name);
      if (value != null) {
        // Work out whether this value comes from the store. Normally the store's property source
        // reports that during the lookup. But a library may wrap that source with a cache, so also
        // treat the value as stored if it equals the stored one.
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
   * Finds which parts of a text come from the store, just before Spring evaluates it as SpEL. If
   * the text contains no expression, no parts are marked.
   *
   * @param prefix the delimiter that starts an expression, normally a hash sign and an opening
   *     brace
   */
  TracedText evaluating(String text, String prefix) {
    Pending state = pending();
    pending.remove();
    if (!text.contains(prefix)) {
      return new TracedText(text);
    }
    Optional<TracedText> exact =
        state
            .template
            .flatMap(one -> trace(one, state.environment.orElseThrow()))
            .filter(one -> one.text.equals(text));
    TracedText traced = exact.orElseGet(() -> new TracedText(text));
    if (exact.isEmpty()) {
      traced.assume(state.ofTemplate.values(), state.expandsAgain);
    }
    traced.assume(state.ofEnvironment, false);
    // The application may have read a stored value earlier and copied it into this text, so search
    // the text for such values. If "exact" is present, the text is known to be the result of
    // resolving the placeholders of state.template. Then only that template can be a copy, so it
    // suffices to search for the values that contain it.
    copies
        .all()
        .filter(copy -> exact.isEmpty() || copy.expanded().contains(state.template.orElseThrow()))
        .forEach(copy -> copy.markIn(traced));
    return traced;
  }
}
