package io.holdfast.formats.schema;

import io.holdfast.formats.keys.Dialect;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes the properties that one version of an application reads under one set of profiles.
 *
 * @param version empty if the application has none
 * @param profiles the active profiles, highest priority first
 * @param documents whether a key that holds a whole file, such as {@code application.yaml}, is
 *     expanded into properties
 * @param mappings the prefixes of config mappings, under which the application reports an unknown
 *     name as an error
 * @param overridden the names in config sources that override the store, such as environment
 *     variables
 * @param provided the names in config sources that the store overrides; empty if they are not all
 *     known, so that any name may have a value there
 * @param runtimeProfiles the profiles that select names such as {@code %prod.greeting}; they differ
 *     from {@code profiles} only if the application configures separate profiles for the store
 * @param unchecked the checks that cannot be made, each with its reason
 * @param dialect whether Spring's or SmallRye's rules apply to names, values and references
 * @param rules which MicroProfile Config implementation converts the values
 * @param defined the names in the application's files that are not in {@code provided}; they are
 *     not misspellings, but need not have a value under these profiles
 */
public record ApplicationSchema(
    String application,
    String version,
    List<String> profiles,
    boolean documents,
    List<PropertySchema> properties,
    List<String> mappings,
    List<String> overridden,
    Optional<List<String>> provided,
    List<String> runtimeProfiles,
    RuntimeSchema runtime,
    List<String> unchecked,
    Dialect dialect,
    ValueRules rules,
    List<String> defined) {
  public static final int BYTES_MAX = 512 << 10;

  private static final int VERSION_CHARS_MAX = 80;
  private static final int HASH_BYTES = 4;

  public ApplicationSchema {
    if (application.isEmpty()) {
      throw new IllegalArgumentException("a schema needs the name of its application");
    }
    profiles = List.copyOf(profiles);
    properties = List.copyOf(properties);
    mappings = List.copyOf(mappings);
    overridden = PackedNames.of(overridden);
    provided = provided.map(PackedNames::of);
    runtimeProfiles = List.copyOf(runtimeProfiles);
    unchecked = List.copyOf(unchecked);
    defined = PackedNames.of(defined);
  }

  /**
   * Creates a schema with the defaults: SmallRye's rules, no framework settings, and the same
   * profiles for selecting layers and {@code %profile.name} properties.
   */
  public ApplicationSchema(
      String application,
      String version,
      List<String> profiles,
      boolean documents,
      List<PropertySchema> properties,
      List<String> mappings,
      List<String> overridden,
      Optional<List<String>> provided) {
    this(
        application,
        version,
        profiles,
        documents,
        properties,
        mappings,
        overridden,
        provided,
        profiles,
        RuntimeSchema.NONE,
        List.of(),
        Dialect.SMALLRYE,
        ValueRules.UNSTATED,
        List.of());
  }

  /**
   * Merges the schema of another module of the same application into a copy of this one. A value
   * must then be valid for both modules.
   */
  public ApplicationSchema withModule(ApplicationSchema module) {
    return new ApplicationSchema(
        application,
        version,
        profiles,
        documents,
        Stream.concat(properties.stream(), module.properties.stream())
            .distinct()
            .sorted(Comparator.comparing(PropertySchema::name))
            .toList(),
        union(mappings, module.mappings),
        union(overridden, module.overridden),
        provided.flatMap(own -> module.provided.map(other -> union(own, other))),
        runtimeProfiles,
        runtime.with(module.runtime),
        union(unchecked, module.unchecked),
        dialect,
        rules,
        union(defined, module.defined));
  }

  private static List<String> union(List<String> one, List<String> other) {
    return Stream.concat(one.stream(), other.stream()).distinct().sorted().toList();
  }

  public ApplicationSchema withRuntime(RuntimeSchema other) {
    return new ApplicationSchema(
        application,
        version,
        profiles,
        documents,
        properties,
        mappings,
        overridden,
        provided,
        runtimeProfiles,
        other,
        unchecked,
        dialect,
        rules,
        defined);
  }

  /**
   * Returns a copy that also lists the property names in the application's local files, so that
   * they are not reported as misspellings. Returns this schema if the copy would exceed the size
   * limit.
   */
  public ApplicationSchema withDefined(Stream<String> inFiles) {
    Set<String> listed = new HashSet<>(provided.orElse(List.of()));
    ApplicationSchema larger =
        new ApplicationSchema(
            application,
            version,
            profiles,
            documents,
            properties,
            mappings,
            overridden,
            provided,
            runtimeProfiles,
            runtime,
            unchecked,
            dialect,
            rules,
            inFiles.filter(name -> !listed.contains(name)).distinct().sorted().toList());
    return !larger.defined.isEmpty() && larger.fits() ? larger : this;
  }

  /**
   * Returns a copy with the profiles and overrides of one deployment, which a schema file cannot
   * know.
   *
   * @param active the deployment's profiles, highest priority first
   * @param environment the names that the deployment sets in sources that override the store, such
   *     as environment variables
   */
  public ApplicationSchema deployedWith(List<String> active, List<String> environment) {
    Stream<String> variant = runtimeProfiles.stream().filter(one -> !profiles.contains(one));
    return new ApplicationSchema(
        application,
        version,
        active,
        documents,
        properties,
        mappings,
        Stream.concat(overridden.stream(), environment.stream()).distinct().toList(),
        provided,
        Stream.concat(variant, active.stream()).distinct().toList(),
        runtime,
        unchecked,
        dialect,
        rules,
        defined);
  }

  /** Returns whether the schema is within the store's size limit. */
  public boolean fits() {
    return SchemaJson.write(this).getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX;
  }

  /** The version and a hash of the content, such as {@code 1.4.0-9f86d081}. */
  public String id() {
    String name = version.replaceAll("[^A-Za-z0-9._+-]", "_");
    String start = name.substring(0, Math.min(name.length(), VERSION_CHARS_MAX));
    return (start.isEmpty() ? "" : start + "-") + hash(SchemaJson.write(this));
  }

  private static String hash(String text) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash, 0, HASH_BYTES);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java platform has SHA-256", impossible);
    }
  }
}
