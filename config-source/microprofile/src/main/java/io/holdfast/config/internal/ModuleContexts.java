package io.holdfast.config.internal;

import io.holdfast.config.internal.framework.ServerLoaders;
import jakarta.enterprise.context.control.RequestContextController;
import jakarta.enterprise.inject.Instance;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/**
 * Runs application code on the library's threads with the context of its module: the class loader,
 * what Jakarta Concurrency's default {@code ContextService} propagates, and a CDI request context.
 * Thread-safe.
 */
public final class ModuleContexts {
  private static final System.Logger LOG = System.getLogger(ModuleContexts.class.getName());

  /**
   * For the class loader of each deployed module, such as a WAR, an executor that runs tasks in the
   * thread context that was captured from that module.
   */
  private final Map<ClassLoader, Executor> captured = new ConcurrentHashMap<>();

  private volatile Optional<Executor> firstCaptured = Optional.empty();
  private volatile Optional<ClassLoader> mainLoader = Optional.empty();
  private volatile Set<ClassLoader> modules = Set.of();
  private volatile Optional<Instance<RequestContextController>> requests = Optional.empty();

  /**
   * Sets the application's class loaders and enables CDI request contexts. Called when the
   * application starts.
   *
   * @param main the context class loader for code that belongs to none of the modules
   * @param modules the class loaders of the application's modules, such as the WARs in an EAR
   * @param controllers used to activate a CDI request context
   */
  public void start(
      ClassLoader main, Set<ClassLoader> modules, Instance<RequestContextController> controllers) {
    mainLoader = Optional.ofNullable(main);
    this.modules = Set.copyOf(modules);
    requests = Optional.of(controllers);
  }

  /**
   * Captures the calling thread's Jakarta EE context for a module. Call it on the thread that
   * starts the module, so that the context contains no user's identity.
   */
  @SuppressWarnings("BanJNDI") // The JNDI lookups are safe: both names are constants in the
  // server's own namespace.
  public void capture(ClassLoader module) {
    try {
      // This lookup only tests whether the thread has a module's JNDI namespace. Servers provide
      // one when they start a web module, but not for other modules. Without it the lookup throws,
      // and no Jakarta EE context is saved for this module.
      InitialContext.doLookup("java:module/ModuleName");
      Object service = InitialContext.doLookup("java:comp/DefaultContextService");
      // Use reflection, because a shared library may not see the Jakarta Concurrency API.
      Object proxy =
          Class.forName("jakarta.enterprise.concurrent.ContextService", false, module)
              .getMethod("createContextualProxy", Object.class, Class.class)
              .invoke(service, (Executor) Runnable::run, Executor.class);
      captured.put(module, (Executor) proxy);
      firstCaptured = firstCaptured.or(() -> Optional.of((Executor) proxy));
    } catch (NamingException | ReflectiveOperationException absent) {
      LOG.log(System.Logger.Level.DEBUG, "this module has no ContextService", absent);
    }
  }

  /**
   * Returns a hint to append to a failure message if application code had to run without its
   * Jakarta EE context on Open Liberty; otherwise an empty string.
   */
  public String noteOnMissingContext() {
    return firstCaptured.isEmpty() && mainLoader.filter(ServerLoaders::isOfLiberty).isPresent()
        ? "; it was called without java:comp, which needs the Liberty features concurrent and jndi"
        : "";
  }

  /**
   * Runs code on this thread in the context of the application as a whole, rather than that of one
   * module such as a WAR. No CDI request context is activated.
   */
  public void run(Runnable code) {
    enter(firstCaptured, () -> withLoader(mainLoader, code));
  }

  /**
   * Runs code on this thread, in the context of the module that contains {@code owner}. A CDI
   * request context is active during the call.
   */
  public void run(Class<?> owner, Runnable code) {
    Optional<ClassLoader> module = Optional.ofNullable(owner.getClassLoader());
    Optional<Executor> own = module.map(captured::get);
    Optional<ClassLoader> loader = module.filter(modules::contains).or(() -> mainLoader);
    enter(
        own.or(() -> firstCaptured),
        () -> withLoader(own.isPresent() ? Optional.empty() : loader, () -> inRequest(code)));
  }

  private static void enter(Optional<Executor> context, Runnable code) {
    // Some context proxies wrap a task's exception, so pass the original out through a future.
    CompletableFuture<Optional<Throwable>> outcome = new CompletableFuture<>();
    try {
      context.ifPresent(proxy -> proxy.execute(() -> outcome.complete(failureOf(code))));
    } catch (RuntimeException refused) {
      LOG.log(
          System.Logger.Level.DEBUG,
          "a module that is starting or stopping has no context",
          refused);
    }
    if (!outcome.isDone()) {
      code.run();
    } else if (outcome.join().isPresent()) {
      Throwable failure = outcome.join().orElseThrow();
      if (failure instanceof Error error) {
        throw error;
      }
      throw failure instanceof RuntimeException unchecked
          ? unchecked
          : new IllegalStateException(failure);
    }
  }

  private static Optional<Throwable> failureOf(Runnable code) {
    try {
      code.run();
      return Optional.empty();
    } catch (Throwable failure) {
      return Optional.of(failure);
    }
  }

  private static void withLoader(Optional<ClassLoader> loader, Runnable code) {
    Thread thread = Thread.currentThread();
    ClassLoader former = thread.getContextClassLoader();
    loader.ifPresent(thread::setContextClassLoader);
    try {
      code.run();
    } finally {
      thread.setContextClassLoader(former);
    }
  }

  private void inRequest(Runnable code) {
    Optional<Instance<RequestContextController>> controllers = requests;
    if (controllers.isEmpty()) {
      code.run();
      return;
    }
    RequestContextController request = controllers.get().get();
    boolean activated = request.activate();
    try {
      code.run();
    } finally {
      if (activated) {
        request.deactivate();
      }
      controllers.get().destroy(request);
    }
  }

  /** Stops activating request contexts, because the container is shutting down. */
  public void stop() {
    requests = Optional.empty();
  }
}
