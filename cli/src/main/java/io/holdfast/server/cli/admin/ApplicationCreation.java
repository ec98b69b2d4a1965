package io.holdfast.server.cli.admin;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Compare;
import io.holdfast.driver.Connection;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.KeyValue;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.rollout.ApprovalRule;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.CommandFailure;
import io.holdfast.server.cli.access.ExitCodes;
import io.holdfast.server.cli.plan.Plans;
import io.holdfast.server.input.ApplicationGrant;
import io.holdfast.server.reserved.UnmaskedKeys;
import java.util.List;
import java.util.stream.Stream;

/** Creates what an application lacks. Every step is idempotent. */
final class ApplicationCreation {
  private final NewApplication application;
  private final ApplicationKeys keys;
  private final Connection store;
  private final Administration administration;
  private final StoreOptions output;

  ApplicationCreation(NewApplication application, Connection store, StoreOptions output) {
    this.application = application;
    this.keys = application.keys();
    this.store = store;
    this.administration = Administration.of(store);
    this.output = output;
  }

  ApplicationSettings run(Access access, boolean encrypted) {
    boolean authenticated = administration.users().isAuthenticationOn();
    ApplicationSettings settings =
        new ApplicationSettings(
            application, authenticated, administration.members().list(), access.authority());
    boolean hasValues = keys.ownPrefixes().stream().anyMatch(this::hasValues);
    InstanceUsers users = new InstanceUsers(application, administration.users(), store);
    if (authenticated) {
      new ApplicationConflicts(application, administration).check(hasValues);
      users.check(access);
    } else if (application.needsAuthentication()) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          "users and approval rules require authentication",
          "Enable it with `holdfast auth init`.");
    }
    List<ApprovalRule> rules = administration.rollouts().approvalRules();
    Plans.misspelling(store, keys.root(), keys.application()).ifPresent(output::complain);
    users.writePasswords();
    // This is the first change, because only the attempt shows whether the members have a key.
    if (encrypted) {
      encrypt(hasValues);
    }
    // An application that exists, even without values, keeps its masking.
    if (encrypted
        && ApplicationOptions.absence(store, keys.root(), keys.application()).isPresent()
        && store.get(UnmaskedKeys.ALL).isEmpty()) {
      store.put(UnmaskedKeys.of(keys.target()), "");
    }
    application.layers().forEach(layer -> createLayer(layer, rules));
    if (authenticated) {
      grantAccess(users, rules);
    } else {
      output.complain("warning: no roles were created, because authentication is disabled");
    }
    return settings;
  }

  private boolean hasValues(String prefix) {
    try (Stream<KeyValue> all = store.stream(RangeRequest.of(KeyRange.prefix(prefix)).keysOnly())) {
      return all.anyMatch(pair -> !pair.key().asUtf8().endsWith("/"));
    }
  }

  private void encrypt(boolean hasValues) {
    EncryptedApplication encrypted = new EncryptedApplication(keys);
    if (!encrypted
        .leftOut(EncryptionCommand.prefixes(administration.encryption().status()))
        .isEmpty()) {
      try {
        EncryptionCommand.encryptNewValues(store, encrypted);
      } catch (HoldfastException failed) {
        if (failed.errorState() != ErrorState.WRONG_STATE) {
          throw failed;
        }
        throw new CommandFailure(
            ExitCodes.FAILED,
            "cannot encrypt the application: " + failed.getMessage(),
            "All members must be running with the key. To do without, add --no-encryption.");
      }
      if (hasValues) {
        output.complain(
            "warning: existing values stay unencrypted until you run `holdfast encryption rewrite`"
                + " for the application");
      }
    }
    note("New values are encrypted at rest.");
  }

  /** An empty key that ends with a slash shows the layer in the console, and is not a property. */
  private void createLayer(String layer, List<ApprovalRule> rules) {
    if (store.get(layer).isPresent()) {
      return;
    }
    if (rules.stream()
        .map(ApprovalRule::prefix)
        .anyMatch(prefix -> layer.startsWith(prefix) || keys.target().startsWith(prefix))) {
      note("An approval rule covers " + layer + ", so it is listed only once it has a value.");
    } else {
      store.txn(TxnRequest.when(Compare.missing(Bytes.utf8(layer))).then(PutRequest.of(layer, "")));
    }
  }

  private void grantAccess(InstanceUsers users, List<ApprovalRule> existing) {
    application
        .roles()
        .forEach((role, grant) -> RoleCommand.grant(administration.roles(), role, grant));
    for (String profile : application.profiles()) {
      RoleCommand.grant(
          administration.roles(),
          application.role(profile, ApplicationGrant.Kind.INSTANCE),
          application.coordination(profile));
    }
    Permission secrets =
        Permission.readWrite(
            KeyRange.prefix(new SchemaKey(keys.target(), SchemaKey.Kind.SECRET, "").key()));
    for (ApplicationGrant.Kind kind :
        List.of(ApplicationGrant.Kind.EDITOR, ApplicationGrant.Kind.APPROVER)) {
      administration.roles().grantPermission(application.role("", kind), secrets);
    }
    note("The roles are " + String.join(", ", application.roles().keySet()) + ".");
    for (ApprovalRule rule : application.rules()) {
      if (!existing.contains(rule)) {
        administration.rollouts().requireApproval(rule);
      }
      note("Changes under " + rule.prefix() + " need approval.");
    }
    application.profiles().forEach(profile -> users.create(profile, this::note));
  }

  private void note(String sentence) {
    output.explain(sentence + "\n");
  }
}
