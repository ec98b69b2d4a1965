package io.holdfast.server.configuration.manage;

import io.holdfast.api.holdfastpb.ApplicationFinding.Kind;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.text.ShortList;
import io.holdfast.server.auth.AccessKind;
import io.holdfast.server.auth.AuthState;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.configuration.model.ApplicationDirectory;
import io.holdfast.server.configuration.model.Lifecycle;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.StoreView;
import io.holdfast.server.mvcc.KeyRange;
import java.util.List;

/**
 * Finds the errors and warnings about an application's named shared layers, for one caller. Use it
 * in a {@code ClientWork} task, which limits its memory and CPU time.
 */
final class LayerChecks {
  private static final int NAMED_MAX = 10;

  private final ManageContext context;
  private final StoreView store;
  private final Caller caller;
  private final ApplicationDirectory directory;
  private final NamedLayers records;
  private final Findings findings;

  LayerChecks(ManageContext context, StoreView store, Caller caller, Findings findings) {
    this.context = context;
    this.store = store;
    this.caller = caller;
    this.directory = context.directory(store, caller);
    this.records = new NamedLayers(store);
    this.findings = findings;
  }

  /**
   * Checks an application's list of shared layers for errors that do not depend on the store, such
   * as invalid or duplicate names.
   */
  static void checkNames(ApplicationKeys application, Findings findings) {
    application.problemWithUses().ifPresent(problem -> findings.refuse(Kind.INVALID, problem, ""));
    application.uses().stream()
        .filter(name -> !findings.hasRefusal() && !CreationRequest.isName(name))
        .findFirst()
        .ifPresent(
            name ->
                findings.invalid(
                    "name of a shared layer",
                    name,
                    "Use up to 100 letters, digits, dots, hyphens and underscores."));
  }

  /** Whether the application or layer exists, is not being deleted, and the caller may read it. */
  boolean exists(ApplicationKeys application) {
    return directory.has(application) && !Creation.exists(store, Lifecycle.deletionOf(application));
  }

  /**
   * Checks the shared layers that are added to an application's list. Each must exist and be
   * readable by the caller, and one shared layer must not use another.
   */
  void checkAdded(ApplicationKeys application, List<ApplicationKeys> added) {
    if (!added.isEmpty() && records.resolve(application).used()) {
      findings.refuse(
          Kind.CONFLICT,
          application.application()
              + " is a shared layer of "
              + describe(directory.users(application))
              + ", and shared layers do not nest",
          "Add " + added.get(0).application() + " to the lists of those applications instead.");
    }
    for (ApplicationKeys layer : added) {
      List<String> nested = records.recordOf(layer).uses();
      if (!mayRead(layer) || !exists(layer)) {
        findings.refuse(
            Kind.NOT_FOUND,
            "there is no shared layer " + layer.target() + " that you may read",
            "Create it with holdfast application create, or have its owner or root run "
                + new LayerAccess(context, application, layer).command()
                + ".");
      } else if (!nested.isEmpty()) {
        findings.refuse(
            Kind.CONFLICT,
            layer.application()
                + " uses shared layers itself ("
                + String.join(",", nested)
                + "), and shared layers do not nest",
            "Move the values that both need into a layer of their own, and use that.");
      }
    }
  }

  private boolean mayRead(ApplicationKeys layer) {
    AuthState auth = context.member().applier().auth();
    return auth.isUnrestricted(caller)
        || auth.allows(caller, KeyRange.prefix(layer.target()), AccessKind.READ);
  }

  /**
   * Formats the applications that use a shared layer, as in {@code billing, orders and 2 further
   * applications}.
   */
  static String describe(ApplicationDirectory.Users users) {
    List<String> names =
        users.known().stream().map(ApplicationKeys::application).map(Findings::quoted).toList();
    String others =
        users.others()
            + (names.isEmpty() ? "" : " further")
            + (users.others() == 1 ? " application" : " applications");
    if (names.isEmpty()) {
      return others;
    }
    return ShortList.of(names, NAMED_MAX) + (users.others() == 0 ? "" : " and " + others);
  }

  /**
   * Adds the error that a shared layer cannot be deleted or unshared, because running instances
   * still read it.
   */
  static void refuseWhileRead(
      ApplicationKeys layer, List<ApplicationKeys> readers, Findings findings) {
    findings.refuse(
        Kind.IN_USE,
        "running instances of "
            + describe(new ApplicationDirectory.Users(readers, 0))
            + " still read "
            + layer.application(),
        "Wait until no rollout of a list is in progress, and holdfast config show names none as behind.");
  }

  /** Warns of each shared layer that lacks the encryption at rest that the application has. */
  void warnOfEncryption(ApplicationKeys application, boolean encrypted) {
    for (ApplicationKeys layer : application.named()) {
      if (encrypted && mayRead(layer) && !isEncrypted(layer)) {
        findings.add(
            Kind.OTHER,
            false,
            "the application "
                + application.application()
                + " is encrypted at rest, but its shared layer "
                + layer.application()
                + " is not",
            "Keep secrets out of it, or have root run holdfast encryption add --application "
                + layer.application()
                + ".");
      }
    }
  }

  /** Warns that some of the application's roles may not read a layer that it uses. */
  void warnOfAccess(LayerAccess access) {
    findings.add(
        Kind.OTHER,
        false,
        "some roles of "
            + access.application().application()
            + " may not read its shared layer "
            + access.layer().application()
            + ", so instances with them cannot start or receive changes",
        "Have the layer's owner or root run " + access.command() + ".");
  }

  /** Adds all warnings about an application and its current list of shared layers. */
  void warn(ApplicationKeys application) {
    if (!application.uses().isEmpty()) {
      warnOfEncryption(application, isEncrypted(application));
    }
    for (ApplicationKeys layer : application.named()) {
      LayerAccess access = new LayerAccess(context, application, layer);
      if (!access.missing().isEmpty()) {
        warnOfAccess(access);
      }
    }
  }

  boolean isEncrypted(ApplicationKeys application) {
    return Descriptions.encryptionOf(context.member(), application).equals(Descriptions.ENCRYPTED);
  }
}
