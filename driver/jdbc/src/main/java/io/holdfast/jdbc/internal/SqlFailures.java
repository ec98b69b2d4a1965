package io.holdfast.jdbc.internal;

import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLInvalidAuthorizationSpecException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLNonTransientException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.sql.SQLTransientException;
import org.h2.api.ErrorCode;
import org.h2.jdbc.JdbcException;
import org.h2.message.DbException;

/** Converts failures of the store and of the SQL engine to JDBC exceptions. */
public final class SqlFailures {
  private static final String READ_ONLY = "25006";
  private static final String NOT_PERMITTED = "42501";

  private SqlFailures() {}

  /**
   * Converts an exception of the Java driver to an {@link SQLException} with the same SQLSTATE,
   * using the subclass that tools and connection pools check for.
   */
  public static SQLException of(HoldfastException failure) {
    String message = failure.getMessage();
    String state = failure.state();
    if (state.startsWith("08")) {
      return failure.isTransient()
          ? new SQLTransientConnectionException(message, state, failure)
          : new SQLNonTransientConnectionException(message, state, failure);
    }
    if (failure.errorState() == ErrorState.INVALID_AUTHORISATION) {
      return new SQLInvalidAuthorizationSpecException(message, state, failure);
    }
    if (failure.errorState() == ErrorState.NOT_SUPPORTED) {
      return new SQLFeatureNotSupportedException(message, state, failure);
    }
    if (failure.errorState() == ErrorState.TIMED_OUT) {
      return new SQLTimeoutException(message, state, failure);
    }
    return failure.isTransient()
        ? new SQLTransientException(message, state, failure)
        : new SQLNonTransientException(message, state, failure);
  }

  /** Returns the exception for any attempt to write. */
  static SQLException readOnly() {
    return new SQLNonTransientException(
        "read-only: only single queries are supported; use the Java driver to write", READ_ONLY);
  }

  static SQLException notSupported(String what) {
    return new SQLFeatureNotSupportedException(what, ErrorState.NOT_SUPPORTED.code());
  }

  static SQLException closed() {
    return new SQLNonTransientConnectionException(
        "the connection is closed", ErrorState.CONNECTION_CLOSED.code());
  }

  /** Converts an exception from the engine to the one that the application should see. */
  static SQLException outOf(SQLException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SQLException own && !(cause instanceof JdbcException)) {
        return own;
      }
    }
    return switch (failure.getErrorCode()) {
      case ErrorCode.NOT_ENOUGH_RIGHTS_FOR_1 -> readOnly();
      case ErrorCode.ADMIN_RIGHTS_REQUIRED ->
          new SQLNonTransientException("only the store's tables are accessible", NOT_PERMITTED);
      default -> failure;
    };
  }

  /**
   * Wraps an exception in H2's unchecked type, so that H2 passes it on to the JDBC caller
   * unchanged.
   */
  static DbException through(SQLException failure) {
    return DbException.convert(failure);
  }
}
