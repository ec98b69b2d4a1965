package io.holdfast.config.internal.framework;

import io.holdfast.config.core.status.PrivateParts;
import io.smallrye.config.SmallRyeConfig;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * Makes SmallRye Config's cache of property names follow the revision that each thread sees.
 * SmallRye finds the entries of lists and maps in that one shared cache, so this class replaces its
 * collections with per-thread views. Loaded only where SmallRye is present. Thread-safe.
 */
public final class SmallRyeNames {
  /**
   * The property names of one revision, in the form in which SmallRye Config caches them.
   *
   * @param collections the value of each field of SmallRye's cache object, in the order of the
   *     fields
   */
  public record Names(List<Object> collections) {}

  private final Object cache;
  private final List<Field> fields;
  private final List<Object> views = new ArrayList<>();

  private SmallRyeNames(Config config, Supplier<Names> ofThread, Runnable invalidate)
      throws ReflectiveOperationException {
    cache = PrivateParts.read(PrivateParts.read(config, "configSources"), "propertyNames");
    fields =
        Stream.of(holderOf(cache).getClass().getDeclaredFields())
            .filter(SmallRyeNames::isCollection)
            .toList();
    for (Field field : fields) {
      field.setAccessible(true);
      int index = views.size();
      Supplier<Object> collection = () -> ofThread.get().collections().get(index);
      views.add(
          field.getType() == Map.class
              ? new ListsView(collection)
              : new NamesView(collection, invalidate));
    }
    emptyCopy();
    PrivateParts.method(cache.getClass(), "latest");
  }

  /**
   * Finds the property name cache of a SmallRye Config; empty if it has none, or one with an
   * unknown structure.
   *
   * @param ofThread supplies the property names of the revision that the calling thread sees, as
   *     computed by {@link #list}
   * @param invalidate makes that supplier compute the names again; called when the application asks
   *     SmallRye for the latest names
   */
  public static Optional<SmallRyeNames> of(
      Config config, Supplier<Names> ofThread, Runnable invalidate) {
    return hasCache(config)
        ? probe(() -> new SmallRyeNames(config, ofThread, invalidate))
        : Optional.empty();
  }

  private static <T> Optional<T> probe(Callable<T> access) {
    return PrivateParts.find(
        Frameworks.SMALLRYE, "a lookup of a list or map can fail while its size changes", access);
  }

  private static boolean hasCache(Config config) {
    return config instanceof SmallRyeConfig
        && Stream.of(SmallRyeConfig.class.getMethods())
            .anyMatch(one -> one.getName().equals("getLatestPropertyNames"));
  }

  /**
   * Refills SmallRye's shared name cache with the names that this thread sees. This is the fallback
   * if per-thread views cannot be installed.
   */
  public static void renewForAllThreads(Config config) {
    if (hasCache(config)) {
      ((SmallRyeConfig) config).getLatestPropertyNames();
    }
  }

  private static boolean isCollection(Field field) {
    return Set.of("names", "secretNames", "indexed").contains(field.getName());
  }

  /**
   * Returns the object in whose fields SmallRye's cache keeps its collections of property names.
   * Newer SmallRye releases keep them in a separate record, and older ones in the cache object
   * itself.
   */
  private static Object holderOf(Object cache) throws ReflectiveOperationException {
    return PrivateParts.read(cache, "names") instanceof AtomicReference<?> newer
        ? newer.get()
        : cache;
  }

  /**
   * Replaces the collections of SmallRye's property name cache with per-thread views, and returns
   * whether that succeeded. Newer SmallRye releases drop the views when the application asks for
   * the latest names, so they may have to be installed again.
   *
   * @param ifAbsent runs just before the views are installed; not called if they are already in
   *     place
   */
  @SuppressWarnings("unchecked") // The cast is safe: the reference gets another instance of the
  // class that it already holds.
  public boolean install(Runnable ifAbsent) {
    return probe(
            () -> {
              Object holder = holderOf(cache);
              if (fields.get(0).get(holder) instanceof NamesView) {
                return true;
              }
              ifAbsent.run();
              if (PrivateParts.read(cache, "names") instanceof AtomicReference<?> newer) {
                ((AtomicReference<Object>) newer)
                    .set(constructorOf(holder).newInstance(views.toArray()));
              } else {
                for (int index = 0; index < fields.size(); index++) {
                  fields.get(index).set(cache, views.get(index));
                }
              }
              return true;
            })
        .isPresent();
  }

  /**
   * Lists the property names that this thread sees, by filling a private copy of SmallRye's cache.
   */
  public Names list() {
    try {
      Object fresh = emptyCopy();
      PrivateParts.method(fresh.getClass(), "latest").invoke(fresh);
      List<Object> collections = new ArrayList<>();
      for (Field field : fields) {
        collections.add(field.get(holderOf(fresh)));
      }
      return new Names(collections);
    } catch (ReflectiveOperationException ofSource) {
      throw new IllegalStateException("the property names cannot be listed", ofSource);
    }
  }

  /**
   * Creates an empty instance of SmallRye's name cache. The constructor arguments are read from the
   * fields of the existing one.
   */
  private Object emptyCopy() throws ReflectiveOperationException {
    Constructor<?> constructor = constructorOf(cache);
    List<Object> arguments = new ArrayList<>();
    for (Class<?> parameter : constructor.getParameterTypes()) {
      Field kept =
          Stream.of(cache.getClass().getDeclaredFields())
              .filter(field -> field.getType() == parameter && !isCollection(field))
              .findFirst()
              .orElseThrow(() -> new NoSuchFieldException(parameter.getName()));
      arguments.add(PrivateParts.read(cache, kept.getName()));
    }
    return constructor.newInstance(arguments.toArray());
  }

  private static Constructor<?> constructorOf(Object instance) {
    Constructor<?> constructor = instance.getClass().getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    return constructor;
  }

  /**
   * Replaces the set in which SmallRye caches property names, and shows each thread the names of
   * the revision that it sees. Older SmallRye releases refresh their cache by clearing and
   * refilling that set. So {@code clear} makes the names be computed again, and {@code add} does
   * nothing.
   */
  private static final class NamesView extends AbstractSet<Object> {
    private final Supplier<Object> names;
    private final Runnable invalidate;

    NamesView(Supplier<Object> names, Runnable invalidate) {
      this.names = names;
      this.invalidate = invalidate;
    }

    @Override
    public Iterator<Object> iterator() {
      return Collections.<Object>unmodifiableSet((Set<?>) names.get()).iterator();
    }

    @Override
    public int size() {
      return ((Set<?>) names.get()).size();
    }

    /** Always returns false, because SmallRye would try to fill a cache that appears empty. */
    @Override
    public boolean isEmpty() {
      return false;
    }

    @Override
    public void clear() {
      invalidate.run();
    }

    @Override
    public boolean add(Object name) {
      return false;
    }

    @Override
    public boolean remove(Object name) {
      return false;
    }
  }

  /**
   * A view of SmallRye's map from list names to indexed properties, as the calling thread sees it.
   */
  private static final class ListsView extends AbstractMap<Object, Object> {
    private final Supplier<Object> lists;

    ListsView(Supplier<Object> lists) {
      this.lists = lists;
    }

    @Override
    public Object get(Object list) {
      return ((Map<?, ?>) lists.get()).get(list);
    }

    @Override
    public Set<Map.Entry<Object, Object>> entrySet() {
      return new HashMap<Object, Object>((Map<?, ?>) lists.get()).entrySet();
    }

    @Override
    public Object computeIfAbsent(Object list, Function<? super Object, ?> discarded) {
      return discarded.apply(list);
    }
  }
}
