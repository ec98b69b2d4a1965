package io.holdfast.server.app.cluster;

import io.holdfast.server.app.cluster.FolderCertificates.Side;
import io.holdfast.server.tls.DevelopmentCa;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;

/**
 * Rotates the client CA and the peer CA in three steps (trust, issue, finish), so that members and
 * clients trust each other throughout. Each step also renews the server certificates, so the next
 * step can tell from them whether every host has received its updated files.
 */
final class CaRotation {
  private static final Path CURRENT = FolderCertificates.CAS;
  static final Path NEXT = CURRENT.resolve("next");
  static final Path PREVIOUS = CURRENT.resolve("previous");
  private static final String CERTIFICATE = "ca.pem";

  /** The steps of a CA rotation, named as on the command line. */
  enum Step {
    trust,
    issue,
    finish
  }

  private final ClusterFolder folder;
  private final FolderChange change;
  private final FolderCertificates certificates;

  CaRotation(ClusterFolder folder) {
    this.folder = folder;
    this.change = folder.change();
    this.certificates = new FolderCertificates(folder);
  }

  /**
   * Runs one step of the CA rotation. Returns what the operator must do after copying the members'
   * folders to their hosts.
   */
  String run(Step step, int days) throws IOException {
    for (MemberFolder member : folder.members()) {
      if (!certificates.isManaged(member)) {
        throw ClusterFolder.failure(
            member.name() + " has TLS files that are not from this folder",
            "Rotate the CAs as docs/operate/tls.md describes.");
      }
    }
    Step due = due();
    if (due == after(step)) {
      folder.plan("Keep the CAs, because the next step is \"" + due + "\".");
    } else if (due != step) {
      throw ClusterFolder.failure(
          "it is too early for the step \"" + step + "\"",
          "Run `holdfast cluster rotate-ca " + due + "` first.");
    } else {
      switch (step) {
        case trust -> trust(days);
        case issue -> issue(days);
        case finish -> finish(days);
      }
    }
    String distribute =
        "Give "
            + folder.root().resolve(ClusterFolder.CLIENT_TRUST)
            + " to all applications, browsers and scrapers";
    return switch (step) {
      case trust ->
          distribute
              + ", or the next step locks them out.\nThen run: holdfast cluster rotate-ca issue";
      case issue -> "Then run: holdfast cluster rotate-ca finish";
      case finish -> distribute + ", so that they stop trusting the old CA.";
    };
  }

  static Path currentCa(Side side) {
    return side.caIn(CURRENT, CERTIFICATE);
  }

  /**
   * Returns the file with the old CA certificates, which stay trusted until {@code rotate-ca
   * finish}.
   */
  static Path previousCas(Side side) {
    return side.caIn(PREVIOUS, CERTIFICATE);
  }

  static String pem(List<X509Certificate> all) throws IOException {
    StringBuilder text = new StringBuilder();
    for (X509Certificate certificate : all) {
      text.append(DevelopmentCa.pem(certificate));
    }
    return text.toString();
  }

  /**
   * Returns the step of the CA rotation to run next. If {@code holdfast cluster rebuild} has
   * created new CAs, that is {@code issue}: the new CAs are already in use for signing, but the
   * members' peer certificates are still from the old CA.
   */
  private Step due() {
    if (change.exists(NEXT)) {
      return Step.issue;
    } else if (change.exists(PREVIOUS)) {
      return certificates.areFromCurrentCa(Side.PEER) ? Step.finish : Step.issue;
    }
    return Step.trust;
  }

  private static Step after(Step step) {
    return switch (step) {
      case trust -> Step.issue;
      case issue -> Step.finish;
      case finish -> Step.trust;
    };
  }

  private void trust(int days) throws IOException {
    folder.plan("Create two new CAs, and trust them beside the old ones.");
    for (Side side : Side.values()) {
      Path next = side.caIn(NEXT, CERTIFICATE);
      DevelopmentCa.in(change.stage(next).getParent());
      for (Path file : certificates.trustFiles(side)) {
        // Put the new CA first, because some browsers import only the first certificate of a file.
        change.write(file, change.read(next) + change.read(file));
      }
    }
    certificates.renew(days);
  }

  private void issue(int days) throws IOException {
    requireInstalled();
    if (change.exists(NEXT)) {
      folder.plan("Switch to the new CAs, and delete the private keys of the old ones.");
      for (Side side : Side.values()) {
        change.write(previousCas(side), change.read(currentCa(side)));
        for (String file : List.of(CERTIFICATE, "ca.key")) {
          change.write(side.caIn(CURRENT, file), change.read(side.caIn(NEXT, file)));
        }
      }
      change.delete(NEXT);
    }
    certificates.renew(days);
  }

  private void finish(int days) throws IOException {
    requireInstalled();
    dropPrevious();
    // Renew the certificates of the members' client ports, because each records the version of the
    // cluster folder (the directory from holdfast init) that issued it. From the running members'
    // certificates, a later command can then detect that it was given an older copy of that
    // directory, which would still trust the old CAs.
    certificates.renewClientPorts(days);
  }

  /**
   * Stops trusting the CAs from before a rotation if the members have already done so. This repairs
   * a copy of the cluster folder that was made before {@code rotate-ca finish} ran. That step is
   * known to have run if a member's peer CA file, as copied from its host, has none of the old CAs.
   */
  void catchUpWithHosts() throws IOException {
    if (change.exists(previousCas(Side.PEER)) && certificates.areFromCurrentCa(Side.PEER)) {
      List<X509Certificate> old = certificates.read(previousCas(Side.PEER));
      if (certificates.trustFiles(Side.PEER).stream()
          .anyMatch(file -> Collections.disjoint(certificates.read(file), old))) {
        dropPrevious();
      }
    }
  }

  private void dropPrevious() throws IOException {
    folder.plan("Stop trusting the old CAs.");
    for (Side side : Side.values()) {
      List<X509Certificate> old = certificates.read(previousCas(side));
      for (Path file : certificates.trustFiles(side)) {
        change.write(
            file, pem(certificates.read(file).stream().filter(ca -> !old.contains(ca)).toList()));
      }
    }
    change.delete(PREVIOUS);
  }

  private void requireInstalled() {
    for (MemberFolder member : folder.members()) {
      try {
        if (!certificates.isInstalled(member)) {
          throw ClusterFolder.failure(
              member.name() + " does not use the files of the previous step yet",
              "Copy the folders to all hosts, and run the command again.");
        }
      } catch (IOException e) {
        throw ClusterFolder.failure(
            "cannot check "
                + member.name()
                + " at "
                + member.clientUrl()
                + " ("
                + e.getMessage()
                + ")",
            "Copy its folder and start it, or replace it. Then run the command again.");
      }
    }
  }
}
