package io.holdfast.server.configuration.check.application;

import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredProperty;
import io.holdfast.formats.layers.Application;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.ValueType;
import io.holdfast.formats.text.WorkMeter;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Decides whether the value of a property is a secret, wherever it is shown.
 *
 * <p>A name that looks secret, such as {@code password}, is only a guess. The guess is overruled by
 * an on/off value, by a declared type such as a duration, or by declaring the property ordinary.
 * Nothing overrules a declaration as a secret.
 *
 * @param versions the application's schemas
 */
public record SecretRule(
    ApplicationKeys place, Application.Context context, List<Declarations> versions) {
  private static final long SCAN_STEPS = 30;
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^:}$]*+)");
  private static final Set<ValueType> ORDINARY_TYPES =
      EnumSet.of(
          ValueType.BOOLEAN,
          ValueType.ENUM,
          ValueType.DURATION,
          ValueType.QUARKUS_DURATION,
          ValueType.PERIOD);

  /**
   * Creates a {@link StoredClaim} for the value that a key gives a property, without a profile or a
   * precedence.
   */
  public static StoredClaim claim(String key, String name, String value, boolean inDocument) {
    return new StoredClaim(
        new StoredClaim.Rank(0, inDocument, StoredClaim.NO_PROFILE, StoredClaim.NO_PROFILE, 0),
        name,
        new StoredProperty(value, key, 0));
  }

  /**
   * Returns the names that a value refers to. The names that a secret refers to are secrets too.
   */
  public static List<String> referencesIn(String value) {
    return REFERENCE.matcher(value).results().map(reference -> reference.group(1)).toList();
  }

  /**
   * Whether a value's text contains a secret, whatever the property is called: a URL with
   * credentials, a token, or an embedded setting such as {@code password=...}.
   */
  public static boolean hasSecretForm(String value) {
    WorkMeter.spend(SCAN_STEPS * value.length());
    return Secrets.isIn(value);
  }

  /**
   * Whether a name looks like a secret's in any spelling. Spring Boot reads {@code pass-word} as
   * {@code password}.
   */
  static boolean looksSecret(String name) {
    return Secrets.isName(name) || Secrets.isName(SpringNames.uniform(name));
  }

  /**
   * Whether the whole value is a secret, because a user or a schema has declared it so, or its name
   * looks like a secret's. For secrets within the text, see {@link #hasSecretForm}.
   *
   * @param valuesOf gives the values of other properties
   */
  public boolean isSecret(StoredClaim claim, Function<String, List<String>> valuesOf) {
    return isDeclared(claim) || (isGuessed(claim, valuesOf) && !isOrdinary(claim));
  }

  /**
   * Whether a property counts as a secret, judging only by its name and its declarations. This is
   * for a property that has no value in the store.
   */
  boolean isSecret(String name) {
    return isDeclaredBySchema(name)
        || (looksSecret(name) && !isOrdinary(claim(place.target(), name, "", false)));
  }

  /** Whether a property is declared secret by a user or a schema, or a secret refers to it. */
  public boolean isDeclared(StoredClaim claim) {
    return context.markedSecrets().test(claim) || isDeclaredBySchema(claim.name());
  }

  /**
   * Whether a schema explicitly declares a name secret. Returns false for a name that looks secret,
   * such as {@code password}: the client libraries mark all of those, so the mark is only a guess.
   */
  private boolean isDeclaredBySchema(String name) {
    for (Declarations version : versions) {
      if (version.declarationsOf(name).stream().anyMatch(one -> one.is(Trait.SECRET))
          || (version instanceof SpringDeclarations spring && spring.isSecret(name))) {
        return !looksSecret(name);
      }
    }
    return false;
  }

  private static boolean isGuessed(StoredClaim claim, Function<String, List<String>> valuesOf) {
    String key = claim.property().key();
    return looksSecret(claim.name())
        || Secrets.isLabeled(claim.name(), valuesOf)
        || (claim.rank().inDocument() && Secrets.isName(key.substring(key.lastIndexOf('/') + 1)));
  }

  /**
   * Whether a value is known not to be a secret: it is an on/off value, a user has marked it so, or
   * its declared type cannot hold a secret. The type is used only for the application's own keys,
   * so that one schema cannot unmask a shared value.
   */
  private boolean isOrdinary(StoredClaim claim) {
    if (Secrets.isSwitch(claim.property().value()) || context.markedOrdinary().test(claim)) {
      return true;
    }
    List<PropertySchema> declared =
        versions.stream().flatMap(one -> one.declarationsOf(claim.name()).stream()).toList();
    return place.isOwn(claim.property().key())
        && !declared.isEmpty()
        && declared.stream().allMatch(one -> ORDINARY_TYPES.contains(one.type()));
  }
}
