package io.holdfast.server.configuration.api.application;

import com.google.common.base.Strings;
import io.holdfast.api.holdfastpb.ApplicationFinding;
import io.holdfast.api.holdfastpb.ApplicationSettings;
import io.holdfast.api.holdfastpb.InstanceUser;
import io.holdfast.formats.layers.Layer;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.eclipse.microprofile.openapi.annotations.media.Schema;

/** The records and constants that this package's REST resources share. Null fields are left out. */
public final class Bodies {
  static final String PREFIX = "What the layers start with; config/ if omitted.";
  static final String PREVIEW = "Change nothing, and return the refusals among the findings.";
  static final String FRAMEWORK = "Whose settings to return: microprofile, the default, or spring.";

  private Bodies() {}

  /** An error that makes the server refuse the request, or a warning. */
  @Schema(name = "ApplicationFinding")
  public record Finding(
      @Schema(
              enumeration = {
                "invalid",
                "conflict",
                "password",
                "encryption",
                "in_use",
                "not_found",
                "misspelling",
                "other"
              })
          String kind,
      @Schema(description = "False for a warning.") boolean refusal,
      String message,
      String remedy) {
    static List<Finding> of(List<ApplicationFinding> findings) {
      return findings.stream()
          .map(
              one ->
                  new Finding(
                      one.getKind().name().toLowerCase(Locale.ROOT),
                      one.getRefusal(),
                      one.getMessage(),
                      Strings.emptyToNull(one.getRemedy())))
          .toList();
    }
  }

  /** The dependency and settings that a project needs to read the application's configuration. */
  @Schema(name = "ApplicationSettings")
  public record ProjectSettings(
      @Schema(description = "The library, as GROUP:ARTIFACT.") String dependency,
      @Schema(description = "For the end of application.properties.") List<String> lines,
      boolean tls) {
    /** Converts the settings, or returns null if the response has none. */
    static ProjectSettings of(ApplicationSettings settings) {
      return settings.getLinesCount() == 0
          ? null
          : new ProjectSettings(
              settings.getDependency(), List.copyOf(settings.getLinesList()), settings.getTls());
    }
  }

  /** The user account with which an application's instances sign in under one profile. */
  @Schema(name = "InstanceUser")
  public record ProfileUser(
      @Schema(description = "The first of its group, or empty for all profiles.") String profile,
      @Schema(description = "The profiles that are active together, such as prod+mysql.")
          String group,
      String name,
      @Schema(description = "The role that it needs.") String role,
      @Schema(description = "Set only for root.") boolean exists,
      @Schema(description = "Set only for root.") List<String> roles) {
    static List<ProfileUser> of(List<InstanceUser> users) {
      return users.stream()
          .map(
              one ->
                  new ProfileUser(
                      one.getProfile(),
                      one.getGroup(),
                      one.getName(),
                      one.getRole(),
                      one.getExists(),
                      List.copyOf(one.getRolesList())))
          .toList();
    }
  }

  static String prefix(String given) {
    return Objects.requireNonNullElse(given, Layer.DEFAULT_ROOT);
  }
}
