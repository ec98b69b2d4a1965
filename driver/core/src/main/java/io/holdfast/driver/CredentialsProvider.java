package io.holdfast.driver;

/**
 * Supplies passwords to connections, for example from a vault. It is loaded by {@link
 * java.util.ServiceLoader}; the property {@code credentialsProvider} names the class.
 *
 * <p>Each connection has its own instance.
 */
public interface CredentialsProvider {
  /**
   * Returns the user's current password. Called whenever the connection authenticates: before its
   * first request, when its token has expired, and once more if the store rejects the password.
   *
   * <p>Calls run one at a time on a dedicated thread, and may block. Requests wait until their
   * timeout. A call is interrupted if it exceeds {@code requestTimeout} or the connection is
   * closed. It must not use the calling connection.
   *
   * @param user the user that the connection authenticates as
   * @throws Exception if no password is available; requests fail with state {@code 28000}, and the
   *     next request calls this method again
   */
  String password(String user) throws Exception;
}
