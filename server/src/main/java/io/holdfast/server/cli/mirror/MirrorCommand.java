package io.holdfast.server.cli.mirror;

import io.holdfast.driver.KeyRange;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.ConnectionOptions;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast make-mirror}: copies keys to another store, and then every change of them. */
@Command(
    name = "make-mirror",
    description = "Copy keys to another store, and then every change of them, until Ctrl-C.",
    footer = {
      "",
      "Examples:",
      "  holdfast make-mirror other:2379 --prefix config/",
      "  holdfast make-mirror other:2379 --prefix config/ --dest-prefix copy/config/",
      "",
      "It waits while either store is away, and shows every half a minute how many keys were",
      "written and deleted. Leases stay behind, so keys that end do so when the source deletes them.",
      "What the other store has besides stays there."
    })
public final class MirrorCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;

  @Parameters(
      paramLabel = "DESTINATION",
      description = "Where the other store's members serve clients: host:port,...")
  private String destination;

  @Option(
      names = "--prefix",
      paramLabel = "text",
      defaultValue = "",
      description = "Only keys that begin with it.")
  private String prefix;

  @Option(
      names = "--dest-prefix",
      paramLabel = "text",
      description = "What they begin with in the other store instead.")
  private String targetPrefix;

  @Option(names = "--no-dest-prefix", description = "Leave the prefix out in the other store.")
  private boolean withoutPrefix;

  @Option(
      names = "--rev",
      paramLabel = "revision",
      defaultValue = "0",
      description = "Copy only what has changed from this revision on.")
  private long revision;

  @Option(
      names = "--dest-user",
      paramLabel = "name[:password]",
      description = "Who asks there. Without these six, it is asked as the source is.")
  private String targetUser;

  @Option(names = "--dest-password-file", paramLabel = "file", description = "Its password.")
  private String targetPasswordFile;

  @Option(
      names = "--dest-password",
      paramLabel = "text",
      description = "The same as text, which others on this machine can read.")
  private String targetPassword;

  @Option(
      names = "--dest-cacert",
      paramLabel = "file",
      description = "The authority that signed the other members' certificates (PEM).")
  private String targetAuthority;

  @Option(names = "--dest-cert", paramLabel = "file", description = "Certificate to show there.")
  private String targetCertificate;

  @Option(
      names = "--dest-key",
      paramLabel = "file",
      description = "The private key of --dest-cert.")
  private String targetKey;

  @Override
  public Integer call() {
    if (withoutPrefix && targetPrefix != null) {
      throw new ParameterException(
          spec.commandLine(), "give only one of --dest-prefix and --no-dest-prefix");
    }
    if (revision < 0) {
      throw new ParameterException(spec.commandLine(), "--rev cannot be negative");
    }
    Access source = connection.access();
    Access target = target(source);
    String renamed = withoutPrefix ? "" : targetPrefix == null ? prefix : targetPrefix;
    Action reading = action("read", "read", prefix);
    Action writing = action("write", "readwrite", renamed);
    return source.use(
        reading,
        from ->
            target.use(
                writing,
                to ->
                    new Mirror(
                            new Mirror.Source(from, failure -> source.explain(reading, failure)),
                            to,
                            KeyRange.prefix(prefix),
                            new Renaming(prefix, renamed),
                            spec.commandLine().getErr())
                        .run(revision)));
  }

  private static Action action(String verb, String right, String prefix) {
    return new Action(
        verb,
        prefix.isEmpty() ? "every key" : "keys that begin with " + prefix,
        "--prefix " + right + " " + (prefix.isEmpty() ? "''" : prefix));
  }

  private Access target(Access source) {
    Map<String, String> given = new HashMap<>();
    given.put("--user", targetUser);
    given.put("--password-file", targetPasswordFile);
    given.put("--password", targetPassword);
    given.put("--cacert", targetAuthority);
    given.put("--cert", targetCertificate);
    given.put("--key", targetKey);
    given.values().removeIf(value -> value == null);
    if (given.isEmpty()) {
      return source.to("DESTINATION", destination);
    }
    given.put("--endpoints", destination);
    return ConnectionOptions.of(given).access();
  }
}
