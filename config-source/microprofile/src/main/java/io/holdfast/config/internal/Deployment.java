package io.holdfast.config.internal;

import io.holdfast.config.internal.framework.ServerLoaders;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One application in this process, with all its class loaders. No specification says which loaders
 * belong together, and servers build Configs before CDI or JNDI is available, so this class knows
 * the loaders of the supported servers. Thread-safe.
 */
public final class Deployment {
  private static final System.Logger LOG = System.getLogger(Deployment.class.getName());

  /**
   * Extracts the application from WildFly module names such as {@code
   * deployment.shop.ear.front.war} and {@code deployment.shop.war}.
   */
  private static final Pattern WILDFLY = Pattern.compile("deployment\\.(.+?\\.ear(?=\\.|$)|.+)");

  /**
   * Extracts the application from Liberty loader keys such as {@code EARApplication:shop} and
   * {@code WebModule:shop#front.war}.
   */
  private static final Pattern LIBERTY =
      Pattern.compile("(?:EARApplication|WebModule|EJBModule):([^#]+)");

  private static final String PAYARA_WEB = "org.glassfish.web.loader.WebappClassLoader";
  private static final Set<String> PAYARA =
      Set.of("org.glassfish.javaee.full.deployment.EarClassLoader", PAYARA_WEB);
  private static final String QUARKUS = "io.quarkus.bootstrap.runner.RunnerClassLoader";
  private static final String WILDFLY_LOADER = "org.jboss.modules.ModuleClassLoader";

  /**
   * The known deployments. The key is the application's name if its server provides one, or else a
   * class loader of the application. Keys are weak, so that class loaders can be garbage collected.
   * An entry with a name is never collected, because its value refers to the name. Guarded by its
   * own monitor.
   */
  private static final Map<Object, Deployment> KNOWN = new WeakHashMap<>();

  private final Optional<String> name;
  private final boolean inServer;
  private final WeakReference<ClassLoader> firstLoader;
  private final Set<Runnable> endings = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean watched = new AtomicBoolean();
  private final CountDownLatch startedOrEnded = new CountDownLatch(1);

  private Deployment(Optional<Object> inServer, ClassLoader loader) {
    this.name = inServer.filter(String.class::isInstance).map(String.class::cast);
    this.inServer = inServer.isPresent();
    this.firstLoader = new WeakReference<>(loader);
  }

  /** Returns the application that a class loader belongs to. */
  public static Deployment of(ClassLoader loader) {
    Deployment found = known(loader);
    if (found.watched.get() && found.isRemoved()) {
      // WildFly has removed the deployment that was found, so this loader belongs to a new one with
      // the same name. Clean up the old one, and look again.
      found.end();
      return known(loader);
    }
    return found;
  }

  private static Deployment known(ClassLoader loader) {
    Optional<Object> inServer = identify(loader);
    synchronized (KNOWN) {
      Object key = inServer.orElseGet(() -> outsideServers(loader));
      return KNOWN.computeIfAbsent(key, absent -> new Deployment(inServer, loader));
    }
  }

  /** Whether the loader is that of a module in one of the supported servers. */
  public static boolean isModule(ClassLoader loader) {
    return identify(loader).isPresent();
  }

  /** Whether the loader is that of a module of this application. */
  public boolean hasModule(ClassLoader loader) {
    Optional<Object> key = identify(loader);
    synchronized (KNOWN) {
      return key.isPresent() && equals(KNOWN.get(key.get()));
    }
  }

  /** On Payara, returns the loader of the whole application that a module belongs to. */
  public static Optional<ClassLoader> payaraLoader(ClassLoader module) {
    return identify(module).filter(ClassLoader.class::isInstance).map(ClassLoader.class::cast);
  }

  /**
   * Returns the class loader that identifies an application that does not run in an application
   * server. Normally that is {@code loader} itself. If one of its ancestors already identifies an
   * application, as for the loader of a plugin that the application created, it is that ancestor.
   */
  private static ClassLoader outsideServers(ClassLoader loader) {
    return Stream.iterate(loader, Objects::nonNull, ClassLoader::getParent)
        .filter(one -> ownsProcess() && KNOWN.containsKey(one))
        .findFirst()
        .orElse(loader);
  }

  /** Returns whether this library serves only one application, which has the process to itself. */
  public static boolean ownsProcess() {
    ClassLoader library = Deployment.class.getClassLoader();
    return library == null
        || library.equals(ClassLoader.getSystemClassLoader())
        || library.getClass().getName().equals(QUARKUS);
  }

  private static Optional<Object> identify(ClassLoader loader) {
    Optional<Object> outermost = Optional.empty();
    for (ClassLoader one = loader; one != null; one = one.getParent()) {
      String type = one.getClass().getName();
      Optional<Object> found = Optional.empty();
      if (type.equals(WILDFLY_LOADER)) {
        found = nameIn(WILDFLY, Objects.toString(one.getName()));
      } else if (ServerLoaders.isOfLiberty(one)) {
        found = nameIn(LIBERTY, ServerLoaders.libertyKey(one));
      } else if (PAYARA.contains(type)) {
        found = Optional.of(one);
      }
      outermost = found.isPresent() ? found : outermost;
    }
    return outermost;
  }

  private static Optional<Object> nameIn(Pattern pattern, String text) {
    Matcher matcher = pattern.matcher(text);
    return matcher.lookingAt() ? Optional.of(matcher.group(1)) : Optional.empty();
  }

  /** Runs the action when a server has removed the application, also after a failed deployment. */
  public void onEnd(Runnable action) {
    if (!inServer) {
      return;
    }
    endings.add(action);
    ClassLoader library = Deployment.class.getClassLoader();
    if (library.getClass().getName().equals(PAYARA_WEB)) {
      Preloading.loadBundledClasses();
    }
    boolean shared = library.getClass().getName().equals(WILDFLY_LOADER) && !isModule(library);
    if (shared && startedOrEnded.getCount() > 0 && watched.compareAndSet(false, true)) {
      Thread thread = new Thread(this::watch, "holdfast-config-deployment");
      thread.setDaemon(true);
      thread.start();
    }
  }

  /**
   * Polls until the application has started or WildFly has removed it, and in the latter case runs
   * the cleanup actions. Polling is needed if this library is installed as a WildFly module rather
   * than packaged with the application, because {@link WildFlyRemoval} is then not activated. Such
   * a module can still load its classes after the removal, so it is not too late to clean up.
   */
  private void watch() {
    try {
      while (!startedOrEnded.await(1, TimeUnit.SECONDS)) {
        if (isRemoved()) {
          end();
          LOG.log(
              System.Logger.Level.INFO,
              "{0} was removed from the server; its connection to the store is closed",
              name.orElse("the application"));
        }
      }
    } catch (InterruptedException byServer) {
      Thread.currentThread().interrupt();
    }
  }

  /** Whether WildFly has unloaded the module of an application that never started. */
  private boolean isRemoved() {
    ClassLoader loader = firstLoader.get();
    if (startedOrEnded.getCount() == 0 || loader == null) {
      return startedOrEnded.getCount() > 0;
    }
    Optional<Boolean> unloaded = ServerLoaders.isUnloadedByWildFly(loader);
    if (unloaded.isEmpty()) {
      startedOrEnded.countDown();
    }
    return unloaded.orElse(false);
  }

  /**
   * Records that the application's CDI container has started, so that it will call {@link #end} at
   * shutdown.
   */
  public void started() {
    startedOrEnded.countDown();
  }

  void endUnlessStarted() {
    if (startedOrEnded.getCount() > 0) {
      end();
    }
  }

  /** Runs the cleanup actions after the server has removed the application. */
  public void end() {
    synchronized (KNOWN) {
      KNOWN.values().remove(this);
    }
    startedOrEnded.countDown();
    for (Runnable ending : List.copyOf(endings)) {
      if (endings.remove(ending)) {
        ending.run();
      }
    }
  }
}
