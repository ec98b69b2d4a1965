package io.holdfast.config.core.pool;

import java.util.Objects;

/**
 * The credentials of a database. A missing user or password is an empty string, because for null a
 * pool would use the value that it started with.
 */
public record Login(String user, String password) {
  public Login {
    user = Objects.requireNonNullElse(user, "");
    password = Objects.requireNonNullElse(password, "");
  }

  @Override
  public String toString() {
    return "Login[***]";
  }
}
