package io.holdfast.driver.internal;

import io.holdfast.driver.CredentialsProvider;
import java.util.concurrent.Callable;

/** Gives the passwords that a test says. */
public final class TestCredentials implements CredentialsProvider {
  static volatile Callable<String> source = () -> "";

  /** Made by the service loader. */
  public TestCredentials() {}

  @Override
  public String password(String user) throws Exception {
    return source.call();
  }
}
