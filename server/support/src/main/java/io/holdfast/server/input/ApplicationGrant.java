package io.holdfast.server.input;

import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.shared.internal.CoordinationKeys;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.ProfileLayers;
import io.holdfast.formats.rollout.Assignment;
import io.holdfast.formats.rollout.ReportKey;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.reserved.PlannerKeys;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The minimal permissions for one kind of access to an application.
 *
 * @param root the key prefix of the layers, such as {@code config/}
 * @param profiles the profiles; empty for the layers without a profile, and {@code *} for all
 *     layers
 */
public record ApplicationGrant(Kind kind, String root, String application, List<String> profiles) {
  private static final String ALL = "*";
  private static final String RESERVED = "holdfast/";

  private static final int PROFILES_MAX = 32;
  private static final int NAME_CHARS_MAX = 200;

  /** The kind of access to an application, which determines the permissions that are granted. */
  public enum Kind {
    INSTANCE,
    COORDINATOR,
    PLANNER,
    VIEWER,
    EDITOR,
    APPROVER,
    OWNER;

    /** Returns the kind with this name, or throws an IllegalArgumentException. */
    public static Kind of(String name) {
      return Arrays.stream(values())
          .filter(kind -> kind.name().equalsIgnoreCase(name))
          .findAny()
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "invalid kind of access: "
                          + name
                          + "; use instance, coordinator, planner, viewer, editor, approver or owner"));
    }
  }

  /**
   * Validates the grant. Throws IllegalArgumentException if, for example, an application or profile
   * name would extend the permissions to other keys.
   */
  public ApplicationGrant {
    root = ProfileLayers.asFolder(root);
    profiles = profiles.stream().map(String::strip).distinct().toList();
    checkName("application", application);
    profiles.stream().filter(name -> !name.equals(ALL)).forEach(name -> checkName("profile", name));
    if (kind == Kind.COORDINATOR && profiles.contains(ALL)) {
      throw new IllegalArgumentException(
          "locks, elections and services belong to one profile; name each instead of *");
    }
    if (profiles.size() > PROFILES_MAX) {
      throw new IllegalArgumentException("more than 32 profiles; use * for all of them");
    }
    if ((root + application + "/").startsWith(RESERVED)) {
      throw new IllegalArgumentException(
          "the keys under " + RESERVED + " belong to the store; use another prefix");
    }
  }

  private static void checkName(String what, String name) {
    if (!name.matches("[^/,*\\p{Cntrl}]+")
        || !name.equals(name.strip())
        || name.length() > NAME_CHARS_MAX) {
      throw new IllegalArgumentException(
          "invalid "
              + what
              + " name: \""
              + name
              + "\"; expected up to 200 characters without slashes, commas, asterisks"
              + " or surrounding spaces");
    }
  }

  /** The permissions, by key prefix. */
  public SortedMap<String, Permission.Kind> permissions() {
    SortedMap<String, Permission.Kind> all = new TreeMap<>();
    if (kind == Kind.COORDINATOR) {
      CoordinationKeys keys = new CoordinationKeys(root, application);
      for (String profile :
          profiles.isEmpty() ? List.of(CoordinationKeys.DEFAULT_PROFILE) : profiles) {
        all.put(keys.own(profile), Permission.Kind.READ_WRITE);
        all.put(keys.services(profile) + "/", Permission.Kind.READ);
        all.put(keys.instances(profile), Permission.Kind.READ_WRITE);
      }
      return all;
    }
    if (kind == Kind.PLANNER) {
      new ApplicationGrant(
              Kind.VIEWER, root, application, profiles.isEmpty() ? List.of(ALL) : profiles)
          .permissions()
          .forEach((prefix, read) -> all.put(PlannerKeys.prefixFor(prefix), read));
      return all;
    }
    ApplicationKeys own = new ApplicationKeys(root, application);
    for (ApplicationKeys owner : own.owners()) {
      all.put(owner.target(), Permission.Kind.READ);
      selectedLayers(owner).forEach(layer -> all.put(layer, Permission.Kind.READ));
    }
    String schemas = SchemaKey.prefixOf(own.target());
    if (kind == Kind.INSTANCE) {
      // Grant no write access to the schema mode or a JSON Schema, so that an instance cannot
      // disable the schema checks.
      all.put(schemas, Permission.Kind.READ);
      all.put(schemas + "application/", Permission.Kind.READ_WRITE);
      all.put(schemas + "running/", Permission.Kind.READ_WRITE);
      ownReports().forEach(prefix -> all.put(prefix, Permission.Kind.WRITE));
      all.put(Assignment.PREFIX + application + "/", Permission.Kind.READ);
      return all;
    }
    all.put(ReportKey.prefixOf(application), Permission.Kind.READ);
    for (String layer : selectedLayers(own)) {
      if (kind != Kind.VIEWER) {
        all.put(layer, Permission.Kind.READ_WRITE);
      }
      if (kind == Kind.OWNER) {
        all.put(SchemaKey.PREFIX + layer, Permission.Kind.READ_WRITE);
      } else if (kind != Kind.VIEWER && layer.equals(own.target()) && !own.isShared()) {
        all.put(SchemaKey.dialectOf(layer).key(), Permission.Kind.READ_WRITE);
      }
    }
    return all;
  }

  /**
   * Returns the prefixes under which instances write their status reports: one for running with all
   * the granted profiles, and one for each profile alone.
   */
  private Stream<String> ownReports() {
    return profiles.contains(ALL)
        ? Stream.of(ReportKey.prefixOf(application))
        : Stream.concat(Stream.of(profiles), profiles.stream().map(List::of))
            .map(active -> ReportKey.prefixOf(application, active));
  }

  /**
   * Returns the layers that the profiles select. If profiles are named, the base layer is not
   * included, because a change there would affect all other profiles too.
   */
  private List<String> selectedLayers(ApplicationKeys owner) {
    if (profiles.contains(ALL)) {
      return owner.ownPrefixes();
    }
    return profiles.isEmpty()
        ? List.of(owner.target())
        : profiles.stream().map(owner::layer).toList();
  }

  /**
   * Returns the permissions that a role still lacks. Granting a permission replaces the existing
   * one on the same range, so each result includes what the role already has there.
   *
   * @param held returns the role's permission on exactly this prefix
   */
  public SortedMap<String, Permission.Kind> missing(
      Function<String, Optional<Permission.Kind>> held) {
    SortedMap<String, Permission.Kind> missing = new TreeMap<>();
    permissions()
        .forEach(
            (prefix, wanted) -> {
              Optional<Permission.Kind> present = held.apply(prefix);
              if (present.isEmpty()) {
                missing.put(prefix, wanted);
              } else if (present.get() != wanted && present.get() != Permission.Kind.READ_WRITE) {
                missing.put(prefix, Permission.Kind.READ_WRITE);
              }
            });
    return missing;
  }
}
