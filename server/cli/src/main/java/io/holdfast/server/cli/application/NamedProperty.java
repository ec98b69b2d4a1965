package io.holdfast.server.cli.application;

import io.holdfast.api.holdfastpb.PropertiesRequest;
import io.holdfast.api.holdfastpb.PropertiesResponse;
import io.holdfast.api.holdfastpb.SchemasGrpc;
import io.holdfast.driver.Connection;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.plan.LayerPrefix;
import io.holdfast.server.cli.rpc.ApplicationCalls;
import io.holdfast.server.input.CommaList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name one property of an application. */
final class NamedProperty {
  @Parameters(index = "0", paramLabel = "APPLICATION", description = "The application's name.")
  private String application;

  @Parameters(index = "1", paramLabel = "NAME", description = "The property, such as pool.size.")
  private String name;

  @Option(
      names = "--profile",
      paramLabel = "name",
      description = "The profile. Default: the base layer, which all profiles read.")
  private String profile;

  @Mixin private LayerPrefix prefix;

  ApplicationKeys application() {
    if (!Layer.isName(application)) {
      throw CommandFailure.usage(
          "invalid APPLICATION: " + application, "Give its name, such as shop, and use --profile.");
    }
    return new ApplicationKeys(ProfileLayers.asFolder(prefix.text()), application);
  }

  String name() {
    if (name.isBlank() || ProfileNames.isMarked(name)) {
      throw CommandFailure.usage(
          "invalid NAME: " + name,
          "Give a name such as pool.size, and its profile with --profile.");
    }
    return name;
  }

  List<String> profiles() {
    return CommaList.of(profile == null ? "" : profile);
  }

  /**
   * Returns the layer to write to. An empty profile is refused: it usually comes from an unset
   * variable, and would change all profiles.
   */
  String layer() {
    if (profile != null && !Layer.isName(profile)) {
      throw CommandFailure.usage(
          "--profile needs the name of one profile", "Omit it to change the base layer.");
    }
    return application().layer(profile == null ? "" : profile);
  }

  /** Reads all effective properties of the application under the profiles. */
  PropertiesResponse table(Connection store, boolean reveal, boolean maskEncrypted) {
    return table(store, application(), profiles(), reveal, maskEncrypted);
  }

  static PropertiesResponse table(
      Connection store,
      ApplicationKeys keys,
      List<String> profiles,
      boolean reveal,
      boolean maskEncrypted) {
    return ApplicationCalls.read(
        store,
        SchemasGrpc.getPropertiesMethod(),
        PropertiesRequest.newBuilder()
            .setPrefix(keys.root())
            .setApplication(keys.application())
            .addAllProfiles(profiles)
            .setReveal(reveal)
            .setMaskEncrypted(maskEncrypted)
            .build());
  }
}
