package io.holdfast.config.internal;

import io.holdfast.formats.keys.ListNames;
import io.smallrye.config.ConfigSourceContext;
import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.Expressions;
import io.smallrye.config.SecretKeys;
import jakarta.annotation.Priority;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Changes three rules of SmallRye Config for the values of a store, and nothing for other sources.
 *
 * <ul>
 *   <li>A list in the store hides the elements of the same list in lower-priority sources. SmallRye
 *       would merge them by index.
 *   <li>A stored property that no config mapping declares does not fail the application's start.
 *   <li>The escapes that protect a literal stored value from expression expansion are removed even
 *       if the application has disabled expressions.
 * </ul>
 *
 * <p>SmallRye creates one for each Config, through the service loader. Thread-safe.
 */
@Priority(9000) // Runs before other interceptors, so it sees each lookup before they change it.
public final class StoreInterceptor implements ConfigSourceInterceptor {
  private static final long serialVersionUID = 1;
  private static final System.Logger LOG = System.getLogger(StoreInterceptor.class.getName());

  /**
   * A dummy property through which {@link #connect} passes the Holdfast sources to a new Config's
   * interceptor. When the interceptor sees this name, it takes them from {@link #CONNECTING}.
   */
  private static final String CONNECT = "holdfast.config.internal.connect";

  private static final ThreadLocal<List<Store>> CONNECTING = new ThreadLocal<>();

  /** The property that SmallRye reads immediately before it checks for unknown properties. */
  private static final String VALIDATE_UNKNOWN = "smallrye.config.mapping.validate-unknown";

  /** SmallRye accepts unknown properties from sources whose names start with this prefix. */
  private static final String EXEMPT_SOURCE = "EnvConfigSource";

  /** What this interceptor needs to know about a Holdfast config source. */
  public interface Store {
    String getName();

    int getOrdinal();

    /**
     * Returns whether the store defines the list property with this name, which then hides the
     * list's elements in lower-priority sources.
     */
    boolean hasList(String list);

    /**
     * Returns a stored value as it was written. The config source adds escapes to a value that must
     * not be expanded as an expression; this method undoes that. Empty if {@code escaped} is not
     * such an escaped value of the named property.
     */
    Optional<String> literalOf(String name, String escaped);

    /**
     * Returns whether the application may have a CDI container. The CDI integration then reports
     * unknown properties, so the interceptor does not log them.
     */
    boolean mayHaveContainer();
  }

  private transient volatile List<Store> stores = List.of();
  private transient volatile Thread validating;

  /** Called by SmallRye Config. */
  public StoreInterceptor() {}

  /**
   * Passes the Holdfast sources to the {@code StoreInterceptor} of the Config that is being built,
   * if it has one.
   */
  public static void connect(ConfigSourceContext context, List<? extends Store> stores) {
    if (stores.isEmpty()) {
      return;
    }
    CONNECTING.set(List.copyOf(stores));
    try {
      context.getValue(CONNECT);
    } finally {
      CONNECTING.remove();
    }
  }

  @Override
  public ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
    if (stores.isEmpty()) {
      if (CONNECT.equals(name) && CONNECTING.get() != null) {
        stores = CONNECTING.get();
        return null;
      }
      return context.proceed(name);
    }
    ConfigValue value = unescaped(name, context.proceed(name));
    if (VALIDATE_UNKNOWN.equals(name)) {
      validating = Thread.currentThread();
    } else if (value != null && validating != null && isReportedAsUnknown()) {
      return exemptIfStored(name, value);
    }
    return value == null || name.indexOf('[') < 0 ? value : withoutHidden(context, name, value);
  }

  /**
   * Removes the escapes that protect a literal stored value from expression expansion. They are
   * kept if the caller has disabled expansion for this lookup, because it expands the result later.
   */
  private ConfigValue unescaped(String name, ConfigValue value) {
    if (value == null
        || value.getValue() == null
        || value.getValue().indexOf('$') < 0
        || !Expressions.isEnabled()) {
      return value;
    }
    return stores.stream()
        .filter(store -> Objects.toString(value.getSourceName(), "").startsWith(store.getName()))
        .flatMap(store -> store.literalOf(name, value.getValue()).stream())
        .findFirst()
        .map(value::withValue)
        .orElse(value);
  }

  /**
   * Keeps a list that the store defines from being merged with the same list in a lower-priority
   * source. If {@code value} is an element from such a source, as for {@code hosts[2].port}, the
   * result is the config mapping's default for {@code hosts[*].port}, or null if there is none. Any
   * other value is returned unchanged.
   */
  private ConfigValue withoutHidden(
      ConfigSourceInterceptorContext context, String name, ConfigValue value) {
    for (ListNames.Element element : ListNames.elements(name)) {
      if (isHidden(element, value)) {
        ConfigValue forAnyIndex =
            context.proceed(element.list() + "[" + Integer.MAX_VALUE + "]" + element.rest());
        return forAnyIndex == null ? null : forAnyIndex.withName(name);
      }
    }
    return value;
  }

  private boolean isHidden(ListNames.Element element, ConfigValue value) {
    return stores.stream()
        .anyMatch(
            store ->
                store.getOrdinal() > value.getSourceOrdinal() && store.hasList(element.list()));
  }

  @Override
  public Iterator<String> iterateNames(ConfigSourceInterceptorContext context) {
    if (stores.isEmpty()) {
      return context.iterateNames();
    }
    List<String> names = new ArrayList<>();
    context
        .iterateNames()
        .forEachRemaining(
            name -> {
              if (!isHidden(context, name)) {
                names.add(name);
              }
            });
    return names.iterator();
  }

  private boolean isHidden(ConfigSourceInterceptorContext context, String name) {
    for (ListNames.Element element : ListNames.elements(name)) {
      if (stores.stream().anyMatch(store -> store.hasList(element.list()))) {
        ConfigValue value =
            SecretKeys.doUnlocked(() -> Expressions.withoutExpansion(() -> context.proceed(name)));
        if (value != null && isHidden(element, value)) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns whether this lookup comes from SmallRye's check for unknown properties. That check has
   * no per-source setting and no hook, so it is detected on the stack.
   */
  private boolean isReportedAsUnknown() {
    if (!Thread.currentThread().equals(validating)) {
      return false;
    }
    boolean checking =
        StackWalker.getInstance()
            .walk(
                frames ->
                    frames
                        .limit(10)
                        .anyMatch(
                            frame ->
                                frame.getMethodName().equals("reportUnknown")
                                    && frame.getClassName().startsWith("io.smallrye.config.")));
    if (!checking) {
      validating = null;
    }
    return checking;
  }

  private ConfigValue exemptIfStored(String name, ConfigValue value) {
    String source = Objects.toString(value.getSourceName(), "");
    for (Store store : stores) {
      if (source.startsWith(store.getName())) {
        if (!store.mayHaveContainer()) {
          LOG.log(
              System.Logger.Level.WARNING,
              "{0} from {1} is ignored: no config mapping has this property; check its spelling",
              name,
              source);
        }
        return value.withConfigSourceName(EXEMPT_SOURCE);
      }
    }
    return value;
  }
}
