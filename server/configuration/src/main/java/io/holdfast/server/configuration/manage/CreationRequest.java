package io.holdfast.server.configuration.manage;

import io.holdfast.api.holdfastpb.ApplicationCreateRequest;
import io.holdfast.api.holdfastpb.ApplicationFinding.Kind;
import io.holdfast.api.holdfastpb.InstanceCredentials;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.configuration.change.ApprovalRule;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.input.ApplicationGrant;
import io.holdfast.server.member.replica.StoreView;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A valid request to create an application.
 *
 * @param credentials the instances' credentials by profile; profiles that are active together, such
 *     as {@code prod+mysql}, use the first one's entry
 */
public record CreationRequest(
    ApplicationCreateRequest given,
    Layout layout,
    boolean spring,
    Map<String, InstanceCredentials> credentials) {
  private static final int GROUPS_MAX = 100;
  private static final int PREFIX_CHARS_MAX = 300;
  private static final int ACCOUNTS_MAX = 100;
  private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,99}");
  private static final Pattern PREFIX = Pattern.compile("[!-~&&[^\\\\$]]*");
  private static final Pattern ACCOUNT = Pattern.compile("[a-z0-9-]{1,63}/[a-z0-9.-]{1,253}");

  /** Validates a request. Returns empty if it is invalid, and adds the reasons to the findings. */
  public static Optional<CreationRequest> of(ApplicationCreateRequest given, Findings findings) {
    List<List<String>> groups =
        given.getProfilesList().stream()
            .distinct()
            .limit(GROUPS_MAX + 1L)
            .map(one -> List.of(one.split("\\+", -1)))
            .toList();
    Layout layout =
        new Layout(
            new ApplicationKeys(given.getPrefix(), given.getName())
                .using(given.getSharedLayersList()),
            groups);
    Map<String, InstanceCredentials> credentials = new LinkedHashMap<>();
    given.getCredentialsList().forEach(one -> credentials.put(one.getProfile(), one));
    CreationRequest request =
        new CreationRequest(
            given, layout, Settings.isSpring(given.getFramework(), findings), credentials);
    List<Consumer<Findings>> checks =
        List.of(
            request::checkNames,
            request::checkGroups,
            request::checkCredentials,
            found -> LayerChecks.checkNames(layout.keys(), found));
    for (Consumer<Findings> check : checks) {
      if (!findings.hasRefusal()) {
        check.accept(findings);
      }
    }
    return Optional.of(request).filter(any -> !findings.hasRefusal());
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /**
   * Returns this request or, if it lists no shared layers, a copy with the shared layers that the
   * store has recorded for the application.
   */
  public CreationRequest orRecordedUses(StoreView store) {
    return given.getSharedLayersCount() > 0
        ? this
        : new CreationRequest(
            given,
            new Layout(
                keys().using(new NamedLayers(store).recordOf(keys()).uses()), layout.groups()),
            spring,
            credentials);
  }

  private void checkNames(Findings findings) {
    Stream.concat(Stream.of(given.getName()), layout.groups().stream().flatMap(List::stream))
        .filter(NAME.asMatchPredicate().negate())
        .findFirst()
        .ifPresent(
            name ->
                findings.invalid(
                    "name", name, "Use up to 100 letters, digits, dots, hyphens and underscores."));
    if (layout.keys().isShared()) {
      findings.invalid(
          "name", given.getName(), "It stands for the layers that all applications share.");
    }
    String prefix = given.getPrefix();
    if (prefix.length() > PREFIX_CHARS_MAX || !PREFIX.matcher(prefix).matches()) {
      findings.invalid(
          "prefix",
          prefix,
          "Use up to 300 ASCII characters without spaces, backslashes and dollar signs.");
    }
  }

  private void checkGroups(Findings findings) {
    if (layout.groups().size() > GROUPS_MAX) {
      findings.refuse(Kind.INVALID, "more than 100 profiles", "Add them in several requests.");
      return;
    }
    try {
      layout.grants();
    } catch (IllegalArgumentException reserved) {
      findings.refuse(Kind.INVALID, reserved.getMessage(), "");
      return;
    }
    // Profiles that are active together, such as prod+mysql, form a group. Its instances'
    // credentials are looked up by its first profile, so that profile must not occur in another
    // group.
    if (layout.profiles().stream()
        .anyMatch(
            first -> layout.groups().stream().filter(one -> one.contains(first)).count() > 1)) {
      findings.invalid(
          "profiles",
          String.join(",", given.getProfilesList()),
          "Begin each group with a profile that no other group has, as in dev+mysql,prod+mysql.");
    }
    Stream.concat(given.getApprovalProfilesList().stream(), credentials.keySet().stream())
        .filter(profile -> !layout.profiles().contains(profile))
        .findFirst()
        .ifPresent(
            profile ->
                findings.invalid(
                    "profile", profile, "Name one of the profiles, or the first of a group."));
  }

  private void checkCredentials(Findings findings) {
    if (credentials.size() < given.getCredentialsCount()) {
      findings.refuse(Kind.INVALID, "a profile has several credentials", "Give it one entry.");
    } else if (given.getSkipRoles() && !credentials.isEmpty()) {
      findings.refuse(Kind.INVALID, "users need their roles", "Create the roles too.");
    }
    for (InstanceCredentials one : credentials.values()) {
      if (one.getServiceAccountsCount() > ACCOUNTS_MAX) {
        findings.refuse(
            Kind.INVALID, "more than 100 service accounts", "Add them in several requests.");
      }
      one.getServiceAccountsList().stream()
          .filter(ACCOUNT.asMatchPredicate().negate())
          .findFirst()
          .ifPresent(
              account ->
                  findings.invalid("service account", account, "Use the form NAMESPACE/NAME."));
      if (hasUser(one) && one.getPassword().isEmpty() && !given.getPreview()) {
        findings.invalid("password of the profile", one.getProfile(), "It must not be empty.");
      }
    }
  }

  /**
   * Returns whether an application's instances are to sign in as a user with a password. The
   * request either has the password, or says that a new one is chosen (a preview may leave it out).
   */
  static boolean hasUser(InstanceCredentials credentials) {
    return credentials.getNewPassword() || !credentials.getPassword().isEmpty();
  }

  ApplicationKeys keys() {
    return layout.keys();
  }

  List<ApprovalRule> rules() {
    String role = given.getSkipRoles() ? "" : layout.role("", ApplicationGrant.Kind.APPROVER);
    return given.getApprovalProfilesList().stream()
        .distinct()
        .flatMap(profile -> layout.group(profile).stream())
        .distinct()
        .map(profile -> new ApprovalRule(keys().layer(profile), role, ApprovalRule.Policy.CANARY))
        .toList();
  }

  /**
   * Returns the requested rules, and one for each profile that joins the group of a profile with a
   * stored rule.
   */
  List<ApprovalRule> rulesBeside(List<ApprovalRule> stored) {
    Map<String, ApprovalRule> known = new HashMap<>();
    stored.forEach(rule -> known.put(rule.prefix(), rule));
    Map<String, ApprovalRule> wanted = new LinkedHashMap<>();
    rules().forEach(rule -> wanted.put(rule.prefix(), rule));
    for (List<String> group : layout.groups()) {
      ApprovalRule first = known.get(keys().layer(group.get(0)));
      group.stream()
          .map(keys()::layer)
          .filter(layer -> first != null && !known.containsKey(layer))
          .forEach(
              layer ->
                  wanted.putIfAbsent(
                      layer, new ApprovalRule(layer, first.approverRole(), first.policy())));
    }
    return List.copyOf(wanted.values());
  }

  /**
   * Returns whether the request needs root, because it asks for roles, encryption, approval rules
   * or shared layers instead of only the application's folders.
   */
  boolean needsRoot() {
    return !given.getSkipRoles()
        || !given.getSkipEncryption()
        || !rules().isEmpty()
        || given.getSharedLayersCount() > 0;
  }
}
