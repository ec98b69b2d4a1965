package io.holdfast.server.app;

import static io.holdfast.server.app.FolderFixture.contains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** What leaves the folder of a stopped cluster: through {@code install-member}, or through Git. */
@Tag("unit")
@Tag("slow")
@Isolated("the commands print to System.out")
@DisabledOnOs(OS.WINDOWS)
@Timeout(300)
class InstallMemberTest {
  private static final String KEEP_48 =
      "sed 's/keep: 24/keep: 48/' %1$s/holdfast.yaml >edited; cat edited >%1$s/holdfast.yaml";

  @TempDir Path directory;
  private FolderFixture folders;

  @BeforeEach
  void init() {
    folders = new FolderFixture(directory);
    folders.holdfast(0, "cluster", "init a=127.0.0.1:25480");
  }

  private void renew(String folder) {
    folders.holdfast(0, folder, "cluster renew --command-timeout=100ms");
  }

  @Test
  void anOlderOrDivergedFolderIsRefused() throws Exception {
    folders.sh(0, "cp -Rp cluster stale");
    renew("cluster");
    folders.install(0, "cluster/a", "host");

    contains(
        folders.install(1, "stale/a", "host"),
        "(generation 1) is older than the installed generation 2");
    renew("stale");
    contains(folders.install(1, "stale/a", "host"), "from another copy");
    renew("stale");
    contains(folders.install(1, "stale/a", "host"), "from another copy");
    folders.sh(0, "cmp cluster/a/server.pem host/server.pem");

    folders.install(0, "cluster/a", "host");
    renew("cluster");
    renew("cluster");
    folders.install(0, "cluster/a", "host");
    folders.sh(0, "rm host/generation");
    folders.install(0, "stale/a", "host");
  }

  @Test
  void aReleasedFolderWorksUntilAChangedOneIsInstalled() throws Exception {
    folders.makeReleased("cluster");
    folders.sh(0, "cp -Rp cluster stale");
    folders.install(0, "stale/a", "host");
    folders.install(0, "stale/a", "host");
    renew("cluster");
    folders.install(0, "cluster/a", "host");
    contains(folders.install(1, "stale/a", "host"), "has no generation");
  }

  @Test
  void aCopyFromBeforeAnEditIsRefused() throws Exception {
    folders.sh(0, "touch -t 202001010000 cluster/a/holdfast.yaml; cp -Rp cluster stale");
    folders.install(0, "cluster/a", "host");
    folders.sh(0, KEEP_48.formatted("cluster/a"));
    folders.install(0, "cluster/a", "host");
    contains(folders.install(1, "stale/a", "host"), "holdfast.yaml is older");
    folders.sh(0, "touch stale/a/holdfast.yaml");
    contains(folders.install(0, "stale/a", "host"), "(backup-keep)");
  }

  @Test
  void anExpiredCertificateReplacesNoValidOne() throws Exception {
    folders.install(0, "cluster/a", "host");
    folders.reissue("cluster/a/peer", "cluster/ca/peer", -1);
    contains(folders.install(1, "cluster/a", "host"), "peer.pem has expired");
  }

  @Test
  void aKeyOfAnotherCertificateReplacesNoGoodOne() throws Exception {
    folders.install(0, "cluster/a", "host");
    folders.sh(0, "cp cluster/a/peer.key cluster/a/server.key");
    contains(folders.install(1, "cluster/a", "host"), "server.pem does not match its key");
    folders.sh(0, "rm cluster/a/server.pem");
    contains(folders.install(1, "cluster/a", "host"), "server.pem does not match its key");

    // A host without openssl checks nothing.
    folders.sh(0, "mkdir bin; echo 'exit 127' >bin/openssl; chmod +x bin/openssl");
    folders.sh(0, "tar -C cluster/a -cf - . | PATH=$PWD/bin:$PATH sh \"$0\" host");
  }

  @Test
  void aCertificateFromAnotherCaReplacesNoGoodOne() throws Exception {
    folders.install(0, "cluster/a", "host");
    for (String name : List.of("server", "peer")) {
      folders.reissue("cluster/a/" + name, "foreign", 90);
      contains(folders.install(1, "cluster/a", "host"), name + ".pem is not signed by");
      renew("cluster");
      folders.install(0, "cluster/a", "host");
    }
  }

  @Test
  void anOwnCaWithAnIntermediateIsInstalled() throws Exception {
    folders.install(0, "cluster/a", "host");
    folders.sh(
        0,
        """
        printf '[req]\\ndistinguished_name=dn\\n[dn]\\n[ca]\\nbasicConstraints=CA:true\\n' >cnf
        request() { openssl req -config cnf -newkey rsa:2048 -nodes -subj /CN=$1 -keyout $1.key $2 $3 $4; }
        sign() { openssl x509 -req -CA $1.pem -CAkey $1.key -set_serial 2 -extfile cnf -extensions ca; }
        request root -x509 -extensions ca >root.pem
        request middle | sign root >middle.pem
        request leaf | sign middle >leaf.pem
        for name in server peer; do
          cat leaf.pem middle.pem >cluster/a/$name.pem; cp leaf.key cluster/a/$name.key
        done
        """);
    contains(folders.install(1, "cluster/a", "host"), "peer.pem is not signed by");
    folders.sh(0, "cp -Rp host other; cat root.pem >>cluster/a/peer-ca.pem");
    folders.install(0, "cluster/a", "host");
    folders.sh(0, "cat other/peer-ca.pem middle.pem >cluster/a/peer-ca.pem");
    folders.install(0, "cluster/a", "other");
  }

  @Test
  void aCertificateFromTheFutureIsRefusedUntilItIsRenewed() throws Exception {
    folders.install(0, "cluster/a", "host");
    folders.postpone("cluster/a/peer.pem", "cluster/ca/peer", Duration.ofDays(2));
    contains(folders.install(1, "cluster/a", "host"), "peer.pem is not valid yet");
    renew("cluster");
    folders.install(0, "cluster/a", "host");
    folders.postpone("cluster/a/peer.pem", "cluster/ca/peer", Duration.ofMinutes(5));
    folders.install(0, "cluster/a", "host");
  }

  @Test
  void linkedFilesAreNamed() throws Exception {
    folders.sh(0, "mv cluster/a/server.pem .; ln -s \"$PWD/server.pem\" cluster/a");
    contains(folders.install(1, "cluster/a", "host"), "server.pem is a symbolic link");
    folders.sh(0, "tar -C cluster/a -chf - . | sh \"$0\" host; cmp server.pem host/server.pem");

    folders.sh(0, "mv server.pem cluster/a; mkdir disk; ln -s ../../disk cluster/a/backups");
    contains(folders.install(0, "cluster/a", "host"), "backups is a symbolic link");
    folders.sh(
        0,
        "cd cluster/a; mv backups tls; echo 'trusted-ca-file: \"${config-dir}/tls/ca.pem\" # Ours' >>holdfast.yaml");
    contains(folders.install(1, "cluster/a", "host"), "tls is a symbolic link");
  }

  @Test
  void missingFilesAreNamed() throws Exception {
    folders.install(0, "cluster/a", "host");
    folders.sh(0, "rm cluster/a/peer.key");
    contains(folders.install(1, "cluster/a", "other"), "peer.key (peer-key-file)");
    assertFalse(Files.exists(directory.resolve("other/holdfast.yaml")));
    contains(folders.install(0, "cluster/a", "host"), "the copy has no peer.key");
    folders.sh(0, ": >cluster/a/server.pem");
    contains(folders.install(1, "cluster/a", "host"), "server.pem (cert-file) is empty");
  }

  @Test
  void theFirstCopyAfterAnUpgradeChangesSettings() throws Exception {
    folders.makeReleased("cluster");
    folders.sh(
        0,
        """
        echo 'log-level: warn' >>cluster/a/holdfast.yaml
        cp -R cluster/a host
        touch -t 202001010000 host/holdfast.yaml
        touch -t 202001020000 host/bootstrapped
        sed '/^log-level/d;s/keep: 24/keep: 48/' host/holdfast.yaml >cluster/a/holdfast.yaml
        """);
    contains(folders.install(0, "cluster/a", "host"), "(backup-keep log-level)");
    folders.sh(0, "cmp cluster/a/holdfast.yaml host/holdfast.yaml");
  }

  @Test
  void theFirstCopyAfterAnUpgradeUndoesNoEditOnTheHost() throws Exception {
    folders.makeReleased("cluster");
    folders.sh(0, "cp -R cluster/a host; touch -t 202001020000 host/bootstrapped");
    folders.sh(0, "echo 'log-level: warn' >>host/holdfast.yaml; " + KEEP_48.formatted("cluster/a"));
    contains(folders.install(1, "cluster/a", "host"), "(log-level)");
    folders.sh(0, "echo 'log-level: warn' >>cluster/a/holdfast.yaml");
    folders.install(0, "cluster/a", "host");
  }

  private String staged() throws Exception {
    return folders.sh(0, "git init -q . 2>/dev/null; git add -An . ':!output'");
  }

  @Test
  void gitStagesNoSecretOfANewFolder() throws Exception {
    folders.holdfast(0, "certs", "cert --client=ann");
    assertEquals("add 'certs/ann.pem'\nadd 'certs/ca.pem'\n", staged());
  }

  @Test
  void gitStagesNoReleasedFolderAfterItsNextChange() throws Exception {
    folders.makeReleased("cluster");
    contains(staged(), "ca.key");
    renew("cluster");
    assertEquals("", staged());

    folders.sh(0, ": >cluster/.gitignore");
    renew("cluster");
    contains(staged(), "ca.key");
  }

  @Test
  void aDirectoryWithOtherFilesGetsNoIgnoreFile() throws Exception {
    folders.sh(0, "mkdir project; touch project/pom.xml");
    folders.holdfast(0, "project", "cert");
    assertFalse(Files.exists(directory.resolve("project/.gitignore")));
  }
}
