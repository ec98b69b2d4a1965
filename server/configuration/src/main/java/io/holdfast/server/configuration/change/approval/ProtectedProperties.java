package io.holdfast.server.configuration.change.approval;

import com.google.common.collect.Sets;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.ListNames;
import io.holdfast.formats.keys.NameScope;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.PropertyName;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.WorkMeter;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.mvcc.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The properties that a rule's prefix stands for: {@code config/shop,prod/mail/} is {@code mail}
 * and everything below it, in the application {@code config/shop}, for the profile {@code prod}.
 *
 * @param profiles empty for all
 * @param shared whether {@code application} is a shared layer, in which the rule of an application
 *     that reads it protects the properties
 */
record ProtectedProperties(
    ApprovalRule rule,
    ApplicationKeys application,
    Set<String> profiles,
    NameScope scope,
    boolean shared) {

  private static final Pattern VARIABLE = Pattern.compile("[A-Z0-9_]+");
  private static final Pattern NOT_ALPHANUMERIC = Pattern.compile("[^A-Za-z0-9]");
  private static final Pattern PROFILE = Pattern.compile("[^()&|!,\\s]+");

  /**
   * A document's section can have a profile condition, such as {@code prod & !eu}. It is evaluated
   * for every combination of up to this many other profiles. If it names more, the section is
   * assumed to apply to the protected profile.
   */
  private static final int OTHER_PROFILES_MAX = 3;

  private static final long SETTING_BYTES = 150;

  /**
   * A key of the application, split into its layer's prefix, that layer's profile (empty for the
   * base layer), and the path after the prefix.
   */
  record Place(String layer, String profile, String path) {}

  /**
   * Returns every way to split a rule's prefix into an application and a property name. The store
   * does not know under which prefix applications are kept, so there can be several. For example,
   * {@code apps/shop/} can mean all properties of the application {@code shop}, or the properties
   * {@code shop.*} of the application {@code apps}.
   */
  static List<ProtectedProperties> of(ApprovalRule rule) {
    String prefix = rule.prefix();
    List<ProtectedProperties> readings = new ArrayList<>();
    int start = prefix.startsWith(Layer.DEFAULT_ROOT) ? Layer.DEFAULT_ROOT.length() : 0;
    while (start < prefix.length() && !ProfileNames.isMarked(prefix.substring(start))) {
      int end = prefix.indexOf('/', start);
      // Convert the rest of the prefix, such as "mail/", to a property name. PropertyName.of needs
      // a whole key, so append a dummy "x", which gives "mail.x". The ".x" is removed below.
      String key = PropertyName.of(prefix.substring(end + 1) + "x").orElseThrow();
      String plain = ProfileNames.plain(key);
      NameScope name =
          new NameScope(ListNames.root(plain.substring(0, Math.max(0, plain.length() - 2))));
      String folder = prefix.substring(0, end + 1);
      ApplicationKeys application = ApplicationKeys.of(folder).withoutProfile();
      Optional<String> profile = application.profileOf(folder);
      if (profile.isPresent()) {
        return List.of(
            new ProtectedProperties(rule, application, Set.of(profile.get()), name, false));
      }
      readings.add(
          new ProtectedProperties(rule, application, ProfileNames.named(key), name, false));
      start = end + 1;
    }
    return readings;
  }

  /** Returns the same properties and profiles in a shared layer that the application reads. */
  ProtectedProperties inShared(ApplicationKeys layer) {
    return new ProtectedProperties(rule, layer, profiles, scope, true);
  }

  Optional<Place> placeOf(Key key) {
    String name = new String(key.bytes(), StandardCharsets.UTF_8);
    return application
        .ownLayerOf(name)
        .map(
            layer ->
                new Place(
                    layer,
                    application.profileOf(layer).orElse(""),
                    name.substring(layer.length())));
  }

  /**
   * Whether the rule protects the property that the key's path names. It does not look at the
   * entries of a document.
   */
  boolean covers(Place place) {
    return PropertyName.of(place.path).filter(own -> covers(own, isFor(place.profile))).isPresent();
  }

  /**
   * Returns the property that a key of a base layer or a shared layer names, if a protected profile
   * would inherit it unless a higher layer has a value for it.
   */
  Optional<String> inheritable(Place place) {
    return PropertyName.of(place.path)
        .filter(
            own ->
                (place.profile.isEmpty() && isInheritable(own))
                    || (shared && covers(own, isFor(place.profile))));
  }

  private boolean isInheritable(String property) {
    return !profiles.isEmpty() && !ProfileNames.isMarked(property) && covers(property, true);
  }

  private boolean isFor(String profile) {
    return profiles.isEmpty() || profiles.contains(profile);
  }

  private boolean covers(String property, boolean inProfile) {
    WorkMeter.hold(property.length());
    // Spring removes the quotes from a property name, which can reveal a profile prefix such as
    // %prod. So check the name without its quotes too.
    return coversName(property, inProfile)
        || (property.contains("\"") && coversName(SpringNames.unquoted(property), inProfile));
  }

  private boolean coversName(String given, boolean inProfile) {
    boolean selected = inProfile || ProfileNames.named(given).stream().anyMatch(profiles::contains);
    String plain = NameScope.segmented(ProfileNames.plain(given));
    return (selected && scope.contains(ProfileNames.plain(given)))
        || (VARIABLE.matcher(plain).matches() && coversVariable(plain, selected));
  }

  /**
   * Whether an environment variable name, such as {@code MAIL_HOST} or {@code _PROD_MAIL_HOST}, is
   * protected.
   */
  private boolean coversVariable(String given, boolean selected) {
    String own = variable(NameScope.segmented(scope.toString()));
    if (selected) {
      return isWithin(given, own)
          || (given.startsWith("_") && isWithin(given.substring(given.indexOf('_', 1) + 1), own));
    }
    return profiles.stream()
        .map(profile -> variable(ProfileNames.under(profile, "")))
        .anyMatch(
            front -> given.startsWith(front) && isWithin(given.substring(front.length()), own));
  }

  private static String variable(String property) {
    return NOT_ALPHANUMERIC.matcher(property).replaceAll("_").toUpperCase(Locale.ROOT);
  }

  private static boolean isWithin(String variable, String prefix) {
    return prefix.isEmpty() || (variable + "_").startsWith(prefix + "_");
  }

  /**
   * Whether a document, such as a YAML file, stored under this key could set a property that the
   * approval rule protects.
   */
  boolean isReachableFrom(Place place) {
    String front =
        StoredDocument.of(place.path, Optional.of(Syntax.JSON.mediaType())).orElseThrow().prefix();
    return scope.overlaps(ProfileNames.plain(front))
        || scope.overlaps(ProfileNames.plain(SpringNames.unquoted(front)))
        || inheritable(place).isPresent();
  }

  /**
   * A protected property in a document, with everything that decides whether its value applies: the
   * dialect, and the position and profile condition of its section.
   */
  record Setting(Dialect dialect, int section, String condition, String name, Octets value) {
    long sizeBytes() {
      return SETTING_BYTES + name.length() + value.length();
    }
  }

  /**
   * Returns the entries of a parsed document, such as a YAML file, that set a property which the
   * approval rule protects.
   *
   * @param place the key that holds the document
   * @param overridden tests whether the protected profiles have their own value for a property, and
   *     so do not inherit it from a document in the base layer or a shared layer
   */
  Set<Setting> settings(
      Place place,
      StoredDocument document,
      List<Section> sections,
      Dialect dialect,
      Predicate<String> overridden) {
    Set<Setting> settings = new HashSet<>();
    boolean whole = isFor(place.profile) || document.profile().filter(this::isFor).isPresent();
    boolean general = place.profile.isEmpty() && document.profile().isEmpty();
    for (Section section : sections) {
      Optional<Entry> condition = section.condition();
      boolean inProfile = whole || condition.filter(one -> selects(one, general)).isPresent();
      String text = condition.map(one -> one.value().toString()).orElse("");
      Predicate<String> reaches =
          property ->
              covers(property, inProfile)
                  ? !(shared && overridden.test(property))
                  : general
                      && condition.isEmpty()
                      && isInheritable(property)
                      && !overridden.test(property);
      // Identify the section by the number of protected settings before it, not by its index.
      // Adding a section without protected properties to the document then does not change the
      // result.
      int position = settings.size();
      section
          .entries()
          .values()
          .forEach(
              entry ->
                  document
                      .name(entry.name())
                      .filter(reaches)
                      .ifPresent(
                          property ->
                              settings.add(
                                  new Setting(dialect, position, text, property, entry.value()))));
    }
    return settings;
  }

  private boolean selects(Entry condition, boolean general) {
    return profiles.stream()
        .anyMatch(
            profile ->
                (general && ProfileExpression.matches(condition, List.of(profile)))
                    || canActivate(profile, condition));
  }

  /**
   * Whether a document's profile expression can change from false to true when this profile becomes
   * active, for some combination of the other profiles in it.
   */
  private static boolean canActivate(String profile, Entry condition) {
    Set<String> others = new HashSet<>();
    PROFILE.matcher(condition.value().toString()).results().forEach(one -> others.add(one.group()));
    if (!others.remove(profile)) {
      return false;
    }
    return others.size() > OTHER_PROFILES_MAX
        || Sets.powerSet(others).stream()
            .anyMatch(
                active ->
                    !ProfileExpression.matches(condition, List.copyOf(active))
                        && ProfileExpression.matches(
                            condition, List.copyOf(Sets.union(active, Set.of(profile)))));
  }
}
