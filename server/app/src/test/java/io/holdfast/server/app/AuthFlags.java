package io.holdfast.server.app;

import io.holdfast.server.app.flag.FlagValues;
import io.holdfast.server.member.config.AuthOptions;
import java.util.Map;

/** What flags say about signing in, for tests of other packages. */
public final class AuthFlags {
  private AuthFlags() {}

  public static AuthOptions read(Map<String, String> flags) {
    return ServerOptionsReader.read(FlagValues.of(flags, Map.of())).auth();
  }
}
