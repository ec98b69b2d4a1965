package io.holdfast.ways.quarkus;

import io.quarkus.credentials.CredentialsProvider;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Map;

/** Stands for a provider such as Vault, for the test that names it. */
@ApplicationScoped
public class FixedCredentials implements CredentialsProvider {
  @Override
  public Map<String, String> getCredentials(String name) {
    return Map.of("user", "provided", "password", "hush-8");
  }
}
