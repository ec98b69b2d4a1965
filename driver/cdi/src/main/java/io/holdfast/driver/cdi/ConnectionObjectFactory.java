package io.holdfast.driver.cdi;

import io.holdfast.driver.Connection;
import io.holdfast.driver.cdi.internal.SharedConnections;
import java.util.Collections;
import java.util.Hashtable;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.naming.Context;
import javax.naming.Name;
import javax.naming.RefAddr;
import javax.naming.Reference;
import javax.naming.spi.ObjectFactory;

/**
 * Creates the connections that a server binds in JNDI. Requires neither CDI nor MicroProfile.
 *
 * <p>A reference to a {@link Connection} has the address {@code url}, and optionally one for each
 * other driver property. In Tomcat's {@code context.xml}, these are attributes:
 *
 * <pre>{@code
 * <Resource name="holdfast/orders" type="io.holdfast.driver.Connection"
 *     factory="io.holdfast.driver.cdi.ConnectionObjectFactory"
 *     url="etcd://127.0.0.1:2379" requestTimeout="3s" closeMethod="close"/>
 * }</pre>
 *
 * <p>Servers that look the object up without a reference, such as WildFly, pass the same names in
 * the environment.
 *
 * <p>Lookups with the same URL and properties share one connection, which is closed once every
 * caller has closed it.
 */
public final class ConnectionObjectFactory implements ObjectFactory {
  /**
   * The reference attributes that application servers add for their own use. They are not driver
   * properties.
   */
  private static final Set<String> OF_SERVERS =
      Set.of("auth", "closeMethod", "description", "factory", "scope", "singleton", "type");

  private static final String URL = "url";

  /** Called by the application server. */
  public ConnectionObjectFactory() {}

  /**
   * Returns a connection, or null for any other type. Does not block: the first request connects.
   *
   * @throws io.holdfast.driver.InvalidUrlException if the URL or a property is missing or invalid
   */
  @Override
  public Object getObjectInstance(
      Object wanted, Name name, Context context, Hashtable<?, ?> environment) {
    Map<String, String> properties = new TreeMap<>();
    if (wanted instanceof Reference reference
        && Connection.class.getName().equals(reference.getClassName())) {
      for (RefAddr address : Collections.list(reference.getAll())) {
        put(properties, address.getType(), address.getContent());
      }
    } else if (wanted == null && environment != null && environment.containsKey(URL)) {
      environment.forEach((key, value) -> put(properties, key.toString(), value));
    } else {
      return null;
    }
    return SharedConnections.borrow(String.valueOf(name), properties);
  }

  private static void put(Map<String, String> properties, String name, Object value) {
    if (value != null && !OF_SERVERS.contains(name) && !name.startsWith("java.")) {
      properties.put(name, value.toString());
    }
  }
}
