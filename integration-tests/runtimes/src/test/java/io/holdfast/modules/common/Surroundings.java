package io.holdfast.modules.common;

import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.inject.spi.CDI;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/** Describes the context that application code finds on its thread. */
@SuppressWarnings("BanJNDI") // The names are constants in the server's own namespace.
public final class Surroundings {
  private Surroundings() {}

  /** Returns {@code complete}, or what the code of this class misses. */
  public static String of(Class<?> type) {
    try {
      Thread.currentThread().getContextClassLoader().loadClass(type.getName());
      InitialContext.doLookup("java:comp/TransactionSynchronizationRegistry");
      CDI.current().getBeanManager().getContext(RequestScoped.class);
      return "complete";
    } catch (ClassNotFoundException | NamingException | RuntimeException missing) {
      return missing.toString();
    }
  }

  /** Returns the name of the module whose namespace the thread has. */
  public static String module() {
    try {
      return InitialContext.doLookup("java:module/ModuleName");
    } catch (NamingException missing) {
      return missing.toString();
    }
  }
}
