package io.holdfast.server.rest.v1;

import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.rest.http.Problem;
import jakarta.ws.rs.QueryParam;
import org.eclipse.microprofile.openapi.annotations.parameters.Parameter;

/** The parameters that select one key or a prefix. */
public record KeyOrPrefix(
    @QueryParam("key") @Parameter(description = "The key. Cannot be combined with prefix.")
        String key,
    @QueryParam("prefix") @Parameter(description = "Key prefix. Empty for all keys.")
        String prefix) {

  public KeyRange range() {
    if ((key == null) == (prefix == null)) {
      throw Problem.badRequest(
          "invalid-parameter", "Specify either key or prefix. An empty prefix matches all keys.");
    }
    if (key != null) {
      return KeyName.of(key).range();
    }
    KeyName.checkPrefix(prefix);
    return KeyRange.prefix(prefix);
  }
}
