package io.holdfast.server.configuration.model;

import com.google.common.base.Ascii;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.layers.Reach;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.model.ApplicationDirectory.Origin;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.member.replica.MemberContext;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Refuses a profile that an application does not have. An application has the profiles of its
 * {@link CreationRecord}, and those for which it already has keys. One that was not created, or was
 * created without profiles, has every profile. A shared layer also has the profiles of the
 * applications that read it.
 *
 * <p>The verdict is the same for every caller, but a refusal names only what the caller may read.
 * Use it inside {@code ClientWork}, for one request. Not thread-safe.
 */
public final class DeclaredProfiles {
  /** Most files that are imported have values for it, although no instance runs with it. */
  private static final String TEST = "test";

  private static final int NAMED_MAX = 10;
  private static final int NAME_CHARS_MAX = 100;

  private final MemberContext member;
  private final Caller caller;
  private final ApplicationDirectory all;
  private final ApplicationDirectory visible;

  public DeclaredProfiles(
      MemberContext member,
      ApplicationDirectory.Source directories,
      StoreView store,
      Caller caller) {
    this.member = member;
    this.caller = caller;
    this.all = directories.open(store, Caller.CLUSTER);
    this.visible = directories.open(store, caller);
  }

  /** Throws UNDECLARED_PROFILE unless a key, a rule or a filter may name these profiles. */
  public void requireForWrite(ApplicationKeys place, Collection<String> profiles) {
    List<String> missing =
        profiles.stream()
            .filter(profile -> !profile.equals(TEST) && !accepts(place, profile))
            .limit(NAMED_MAX)
            .map(DeclaredProfiles::shortened)
            .toList();
    if (!missing.isEmpty()) {
      refuse(place, missing);
    }
  }

  /**
   * Throws UNDECLARED_PROFILE unless the application has these profiles, an instance runs with
   * them, or a shared layer of the application has keys for them.
   */
  public void requireForRead(ApplicationKeys place, Collection<String> profiles) {
    profiles.stream()
        .filter(profile -> !accepts(place, profile))
        .filter(profile -> all.resolve(place).owners().stream().noneMatch(one -> has(one, profile)))
        .filter(profile -> !all.profiles(place, Origin.INSTANCES).contains(profile))
        .findFirst()
        .ifPresent(profile -> refuse(place, List.of(shortened(profile))));
  }

  /** Throws UNDECLARED_PROFILE if there are applications, and none of them has one of these. */
  public void requireOfAny(Collection<String> profiles) {
    List<ApplicationKeys> everywhere =
        all.roots(List.of()).stream()
            .filter(root -> !all.applications(root).isEmpty())
            .map(root -> new ApplicationKeys(root, Layer.SHARED))
            .toList();
    for (String profile : profiles) {
      if (!everywhere.isEmpty() && everywhere.stream().noneMatch(one -> accepts(one, profile))) {
        refuse(everywhere.get(0), List.of(shortened(profile)));
      }
    }
  }

  private boolean accepts(ApplicationKeys place, String profile) {
    if (profile.isEmpty()
        || profile.equals(ProfileExpression.DEFAULT)
        || declaredBy(place).contains(profile)) {
      return true;
    }
    List<ApplicationKeys> readers = readersOf(all, place);
    boolean restricted =
        !declaredBy(place).isEmpty()
            || (!readers.isEmpty() && readers.stream().noneMatch(one -> declaredBy(one).isEmpty()));
    return !restricted
        || has(place, profile)
        || readers.stream().anyMatch(one -> has(one, profile));
  }

  private List<String> declaredBy(ApplicationKeys place) {
    return all.profiles(place, Origin.CREATION);
  }

  private boolean has(ApplicationKeys place, String profile) {
    return declaredBy(place).contains(profile)
        || all.hasKey(place.layer(profile))
        || all.profiles(place, Origin.KEYS).contains(profile);
  }

  /** Returns the applications that read a shared layer, without the other shared layers. */
  private List<ApplicationKeys> readersOf(ApplicationDirectory directory, ApplicationKeys place) {
    return directory.reachedBy(Reach.of(List.of(place.target()))).stream()
        .filter(
            one -> !one.equals(place) && !(all.resolve(one).used() && declaredBy(one).isEmpty()))
        .toList();
  }

  private void refuse(ApplicationKeys place, List<String> missing) {
    boolean created = !declaredBy(place).isEmpty();
    List<ApplicationKeys> owners = created ? List.of(place) : readersOf(visible, place);
    List<String> declared =
        owners.stream()
            .flatMap(one -> visible.profiles(one, Origin.CREATION).stream())
            .distinct()
            .toList();
    throw new StoreException(
        EtcdError.UNDECLARED_PROFILE,
        (created
                ? place.application() + " has no profile "
                : "no application that reads " + place.target() + " has the profile ")
            + String.join(" or ", missing)
            + listed(declared)
            + (missing.size() == 1 ? "; to add it, " : "; to add them, ")
            + (mayCreate() ? "run " : "ask root to run ")
            + command(
                owners.size() == 1 ? Optional.of(owners.get(0)) : Optional.empty(),
                place.root(),
                String.join(",", missing)));
  }

  private boolean mayCreate() {
    return member.applier().auth().isRoot(caller);
  }

  private static String listed(List<String> declared) {
    return declared.isEmpty()
        ? ""
        : declared.stream()
            .limit(NAMED_MAX)
            .collect(
                Collectors.joining(", ", ", only ", declared.size() > NAMED_MAX ? ", ..." : ""));
  }

  /** Returns the command that adds profiles, and leaves the application's encryption as it is. */
  private String command(Optional<ApplicationKeys> owner, String root, String profiles) {
    Stream<String> options =
        Stream.of(
            root.equals(Layer.DEFAULT_ROOT) ? "" : " --prefix " + (root.isEmpty() ? "\"\"" : root),
            owner.filter(one -> !isEncrypted(one)).isPresent() ? " --no-encryption" : "",
            owner.filter(this::lacksRoles).isPresent() ? " --adopt" : "");
    return "holdfast application create "
        + owner.map(ApplicationKeys::application).orElse("APPLICATION")
        + " --profiles "
        + profiles
        + options.collect(Collectors.joining());
  }

  private boolean isEncrypted(ApplicationKeys place) {
    List<KeyRange> encrypted = member.config().encryption().rules().ranges();
    return place.ownPrefixes().stream()
        .map(KeyRange::prefix)
        .allMatch(own -> encrypted.stream().anyMatch(range -> range.containsAll(own)));
  }

  /** Whether the application was created before authentication was enabled. */
  private boolean lacksRoles(ApplicationKeys place) {
    return member.applier().auth().isEnabled()
        && !member.applier().auth().roles().containsKey(place.application() + "-editors");
  }

  private static String shortened(String name) {
    return Ascii.truncate(name, NAME_CHARS_MAX, "...");
  }
}
