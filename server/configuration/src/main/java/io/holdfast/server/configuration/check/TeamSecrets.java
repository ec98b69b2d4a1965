package io.holdfast.server.configuration.check;

import io.holdfast.formats.keys.NameScope;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The properties that teams have declared secret or ordinary with {@code holdfast schema secrets}.
 */
public final class TeamSecrets {
  private static final long NAME_BYTES = 400;
  private static final Pattern NOT_ONE_NAME = Pattern.compile("[*,\\s]");

  private TeamSecrets() {}

  /**
   * Estimates the heap bytes needed to cache one secret property name, including its alternative
   * spellings.
   */
  static long heapBytes(String name) {
    return NAME_BYTES + 4L * name.length();
  }

  /**
   * Tests whether an application or one of its shared layers has declared a name secret. It checks
   * no permission.
   */
  static Predicate<String> of(StoreView store, ApplicationKeys place) {
    List<String> names = new ArrayList<>();
    place.owners().forEach(owner -> names.addAll(namesOf(store, owner, SchemaKey.Kind.SECRET)));
    return NameScope.anyOf(names);
  }

  /**
   * Returns a test for properties that users have marked as not secret. To unmask nothing by
   * accident, a mark applies only to that exact property, and only in the keys of the application
   * that it was made for.
   */
  static Predicate<StoredClaim> ordinary(StoreView store, ApplicationKeys place) {
    Map<ApplicationKeys, Set<String>> byOwner = new HashMap<>();
    return claim ->
        SecretReferences.includes(
            byOwner.computeIfAbsent(
                place.ownerOf(claim.property().key()),
                owner ->
                    namesOf(store, owner, SchemaKey.Kind.ORDINARY).stream()
                        .map(SpringNames::uniform)
                        .collect(Collectors.toSet())),
            claim.name());
  }

  private static List<String> namesOf(StoreView store, ApplicationKeys owner, SchemaKey.Kind kind) {
    List<String> names = new ArrayList<>();
    Catalog.forEachName(
        store,
        KeyRange.prefix(new SchemaKey(owner.target(), kind, "").key()),
        (name, revision) -> {
          if (name.kind() == kind && name.target().equals(owner.target())) {
            WorkMeter.hold(heapBytes(name.id()));
            names.add(name.id());
          }
        });
    return names;
  }

  /** Returns the secret declarations of the applications of which the caller may read any key. */
  public static List<SchemaKey> seenBy(StoreView store, Viewer viewer) {
    List<SchemaKey> seen = new ArrayList<>();
    Catalog.forEachName(
        store,
        Catalog.KEYS,
        (name, revision) -> {
          if (name.kind() == SchemaKey.Kind.SECRET
              && viewer.readsAnyKey(ApplicationKeys.of(name.target()))) {
            WorkMeter.hold(heapBytes(name.key()));
            seen.add(name);
          }
        });
    return seen;
  }

  /**
   * Returns why declaring this name secret or ordinary would not change its masking, or empty if it
   * would.
   */
  static Optional<String> problemWith(SchemaKey name) {
    String target = name.target();
    boolean inLayer =
        Layer.of(target + "x").filter(one -> !one.prefix().equals(target)).isPresent();
    if (ApplicationKeys.ofTarget(target)
            .filter(one -> !Layer.hasProfile(one.application()))
            .isEmpty()
        || target.equals(Layer.DEFAULT_ROOT)
        || inLayer) {
      return Optional.of(
          "secrets are declared for all profiles of an application, such as config/shop/, or for"
              + " all applications, with config/application/");
    }
    if (ProfileNames.isMarked(name.id())
        || NOT_ONE_NAME.matcher(name.id()).find()
        || SpringNames.visible(name.id()).isEmpty()) {
      return Optional.of(
          "expected one property name without a profile or a wildcard"
              + (name.kind() == SchemaKey.Kind.SECRET
                  ? "; it includes all properties below it"
                  : ""));
    }
    return Optional.empty();
  }
}
