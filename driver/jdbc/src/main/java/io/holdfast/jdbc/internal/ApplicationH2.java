package io.holdfast.jdbc.internal;

import java.sql.SQLException;
import org.h2.jdbc.JdbcException;

/**
 * The H2 on the application's class path, which may be of any version or missing. The driver runs
 * its own relocated copy, but a program may catch H2's exception classes by their original names.
 */
final class ApplicationH2 {
  /** H2's package name, joined at run time because the build would relocate a constant. */
  private static final String PACKAGE = String.join(".", "org", "h2", "jdbc");

  private ApplicationH2() {}

  /**
   * Converts an exception from the driver's relocated H2 to the class of the same name in the
   * application's H2. Returns it unchanged if the application has no such class.
   */
  static SQLException exceptionOf(SQLException failure) {
    if (!(failure instanceof JdbcException engine)) {
      return failure;
    }
    try {
      SQLException converted =
          Class.forName(PACKAGE + "." + failure.getClass().getSimpleName())
              .asSubclass(SQLException.class)
              .getConstructor(
                  String.class,
                  String.class,
                  String.class,
                  int.class,
                  Throwable.class,
                  String.class)
              .newInstance(
                  engine.getOriginalMessage(),
                  engine.getSQL(),
                  failure.getSQLState(),
                  failure.getErrorCode(),
                  failure.getCause(),
                  null);
      converted.setStackTrace(failure.getStackTrace());
      return converted;
    } catch (ReflectiveOperationException noSuchH2) {
      return failure;
    }
  }
}
