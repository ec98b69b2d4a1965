package io.holdfast.jdbc.internal;

import io.holdfast.driver.Drivers;

/** The version of the Java driver, which is also the version of the JDBC driver. */
public final class DriverVersion {
  private DriverVersion() {}

  /** Returns the full version, such as {@code 1.2.3}. */
  public static String text() {
    return Drivers.installed().get(0).version();
  }

  /** Returns the major version. */
  public static int major() {
    return number(text(), 0);
  }

  /** Returns the minor version. */
  public static int minor() {
    return number(text(), 1);
  }

  /** The number at {@code position} of a version, counted from 0; 0 if there is none. */
  static int number(String version, int position) {
    String[] parts = version.split("[.-]", -1);
    boolean number = position < parts.length && parts[position].matches("[0-9]{1,9}");
    return number ? Integer.parseInt(parts[position]) : 0;
  }
}
