package io.holdfast.server.app.cluster;

import io.holdfast.server.app.cluster.FolderCertificates.Side;
import io.holdfast.server.cli.certificate.AdminScripts;
import io.holdfast.server.pem.Identity;
import io.holdfast.server.tls.DevelopmentCa;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Rebuilds a lost or outdated cluster folder (the directory that {@code holdfast init} created)
 * from files that were exported from the members' hosts. Those have everything except the CAs'
 * private keys. If the folder lacks these keys too, it creates new CAs and starts a {@link
 * CaRotation}. The members keep their peer certificates until all of them trust the new peer CA.
 */
final class FolderRebuild {
  private final ClusterFolder folder;
  private final FolderChange change;
  private final FolderCertificates certificates;
  private final List<MemberFolder> fetched;
  private boolean createdCas;

  FolderRebuild(ClusterFolder folder) {
    this.folder = folder;
    this.change = folder.change();
    this.certificates = new FolderCertificates(folder);
    this.fetched = folder.members();
  }

  /** Stages all changes that need no connection to the cluster. */
  void prepare() throws IOException {
    folder.history().includeHosts(fetched);
    for (MemberFolder member : fetched) {
      for (String flag : List.of("cert-file", "peer-cert-file", "encryption-key-file")) {
        Optional<Path> missing = member.file(flag).filter(file -> !change.exists(file));
        if (missing.isPresent()) {
          throw ClusterFolder.failure(
              missing.get() + " is missing", "Export the files of " + member.name() + " again.");
        }
      }
    }
    createdCas = !hasCurrentCas();
    if (createdCas) {
      createCas();
    } else {
      folder.plan("Keep the CAs, which are the ones that the members use.");
      if (!change.exists(ClusterFolder.CLIENT_TRUST)) {
        change.write(ClusterFolder.CLIENT_TRUST, change.read(CaRotation.currentCa(Side.SERVER)));
      }
      new CaRotation(folder).catchUpWithHosts();
    }
    folder.plan("Collect the members' encryption keys.");
    new FolderKeys(folder).require("the folder", Set.of(), "");
    for (Map.Entry<String, String> script :
        AdminScripts.of(folder.root().resolve("admin"), folder.endpoints(Set.of())).entrySet()) {
      Path file = Path.of("admin", script.getKey());
      if (!change.exists(file)) {
        change.write(file, script.getValue());
      }
    }
  }

  /**
   * Returns whether the cluster folder (from {@code holdfast init}) has the CAs that the members
   * use now, with their private keys. The folder's peer CA counts only if it is the first
   * Holdfast-generated CA in each member's {@code peer-trusted-ca-file}. A CA rotation puts the
   * newest CA first there, so this keeps an outdated folder from reinstating an old CA.
   */
  private boolean hasCurrentCas() {
    for (Side side : Side.values()) {
      Path ca = CaRotation.currentCa(side);
      if (!change.exists(ca) || !change.exists(ca.resolveSibling("ca.key"))) {
        return false;
      }
    }
    X509Certificate peerCa = certificates.read(CaRotation.currentCa(Side.PEER)).get(0);
    return !change.exists(CaRotation.NEXT)
        && certificates.areFromCurrentCa(Side.SERVER)
        && certificates.trustFiles(Side.PEER).stream()
            .allMatch(file -> generated(certificates.read(file)).indexOf(peerCa) == 0);
  }

  private static List<X509Certificate> generated(List<X509Certificate> all) {
    return all.stream().filter(DevelopmentCa::hasGeneratedIssuer).toList();
  }

  private void createCas() throws IOException {
    if (change.exists(FolderCertificates.CAS)) {
      folder.plan("Move the outdated CAs to " + change.retire(FolderCertificates.CAS) + ".");
    }
    folder.plan("Create two new CAs, and trust them beside the old ones.");
    change.write(ClusterFolder.CLIENT_TRUST, CaRotation.pem(List.copyOf(clientTrust())));
    for (Side side : Side.values()) {
      Path ca = CaRotation.currentCa(side);
      DevelopmentCa.in(change.stage(ca).getParent());
      Set<X509Certificate> old = new LinkedHashSet<>();
      for (Path file : certificates.trustFiles(side)) {
        old.addAll(generated(certificates.read(file)));
        change.write(file, change.read(ca) + change.read(file));
      }
      if (!old.isEmpty()) {
        change.write(CaRotation.previousCas(side), CaRotation.pem(List.copyOf(old)));
      }
    }
  }

  /**
   * Returns the CAs that clients must trust: those that issued the members' current server
   * certificates, and the operator's own CAs. Retired CAs that Holdfast generated are left out.
   */
  private Set<X509Certificate> clientTrust() {
    Set<X509Certificate> candidates = new LinkedHashSet<>();
    if (change.exists(ClusterFolder.CLIENT_TRUST)) {
      candidates.addAll(certificates.read(ClusterFolder.CLIENT_TRUST));
    }
    for (MemberFolder member : fetched) {
      member
          .clientPortCa()
          .filter(change::exists)
          .map(certificates::read)
          .ifPresent(candidates::addAll);
    }
    Set<X509Certificate> trusted = new LinkedHashSet<>(candidates);
    trusted.removeIf(DevelopmentCa::hasGeneratedIssuer);
    for (MemberFolder member : fetched) {
      certificates
          .identity(member, Side.SERVER)
          .ifPresent(identity -> trusted.add(anchor(member, identity, candidates)));
    }
    if (trusted.isEmpty()) {
      throw ClusterFolder.failure(
          "the members' certificates are not in their folders",
          "Put the CA that clients trust into "
              + folder.root().resolve(ClusterFolder.CLIENT_TRUST)
              + ".");
    }
    return trusted;
  }

  private X509Certificate anchor(
      MemberFolder member, Identity identity, Set<X509Certificate> candidates) {
    Optional<X509Certificate> ca =
        candidates.stream().filter(one -> identity.isSignedByOneOf(List.of(one))).findFirst();
    if (ca.isEmpty()) {
      folder.warn(
          "the hosts lack the CA of "
              + member.name()
              + ", so admin/ca.pem lists its certificate instead. Not every client accepts that:"
              + " append that file to the clients' CA files, and do not replace them yet");
    }
    return ca.orElse(identity.chain().get(0));
  }

  /**
   * Falls back to the initial root password if the cluster folder has no file with root's password,
   * by staging a copy of a member's {@code initial-root-password-file}. This is a guess, because
   * the password may have been changed since. Returns whether it staged the copy.
   */
  boolean guessPassword() throws IOException {
    Optional<Path> initial =
        fetched.stream()
            .flatMap(member -> member.file("initial-root-password-file").stream())
            .filter(change::exists)
            .findFirst();
    if (change.exists(ClusterFolder.PASSWORD) || initial.isEmpty()) {
      return false;
    }
    change.write(ClusterFolder.PASSWORD, change.read(initial.get()));
    return true;
  }

  /**
   * Fails if a member is running, but the operator has not copied its files from its host into the
   * directory that is being rebuilt (with {@code install-member --export}). That host may have
   * settings, encryption keys or a newer version of the directory that no other host has.
   */
  void requireAllRunningMembers() {
    for (MemberFolder member : folder.members()) {
      if (!fetched.contains(member) && certificates.isListening(member)) {
        throw ClusterFolder.failure(
            member.name() + " is a running member, but its files are missing",
            "Export them from " + member.clientUrl().host() + " too, and run the command again.");
      }
    }
  }

  /**
   * Issues the members' certificates, and returns what the operator must do after copying the
   * members' folders to their hosts.
   */
  String finish(int days) throws IOException {
    if (!change.exists(ClusterFolder.PASSWORD)) {
      folder.warn(
          "root's password is unknown: write it into "
              + folder.root().resolve(ClusterFolder.PASSWORD)
              + ", or reset it as docs/operate/access.md describes");
    }
    if (!createdCas && certificates.areFromCurrentCa(Side.PEER)) {
      certificates.renew(days);
      return change.exists(CaRotation.PREVIOUS)
          ? "Then run: holdfast cluster rotate-ca finish"
          : "The members need no restart.";
    }
    certificates.renewClientPorts(days);
    folder.beforeCopy(
        "First give "
            + folder.root().resolve(ClusterFolder.CLIENT_TRUST)
            + " to all applications, browsers and scrapers, or the copy locks them out.");
    return "Then run: holdfast cluster "
        + (fetched.stream().allMatch(certificates::isManaged) ? "rotate-ca issue" : "renew");
  }
}
