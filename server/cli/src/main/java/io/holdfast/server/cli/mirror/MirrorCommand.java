package io.holdfast.server.cli.mirror;

import io.holdfast.driver.KeyRange;
import io.holdfast.formats.layers.Layers;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.text.Notes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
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
    description = "Continuously mirror keys to another cluster.",
    footer = {
      "",
      "Examples:",
      "  holdfast make-mirror other:2379 --prefix config/",
      "  holdfast make-mirror other:2379 --prefix config/ --dest-prefix copy/config/",
      "",
      "Copies the keys and then every change, until Ctrl-C. It retries while either"
          + " cluster is unreachable, and prints the number of keys written and deleted"
          + " every 30 seconds. Leases are not copied: an expiring key is deleted when"
          + " the source deletes it. Other keys in the destination are kept."
    })
public final class MirrorCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ConnectionOptions connection;
  @Mixin private OverrideOption override = new OverrideOption();

  @Parameters(
      paramLabel = "DESTINATION",
      description = "Client endpoints of the destination cluster: host:port,...")
  private String destination;

  @Option(
      names = "--prefix",
      paramLabel = "text",
      defaultValue = "",
      description = "Mirror only keys with this prefix.")
  private String prefix;

  @Option(
      names = "--dest-prefix",
      paramLabel = "text",
      description = "Replace --prefix with this prefix in the destination.")
  private String targetPrefix;

  @Option(
      names = "--no-dest-prefix",
      description = "Remove --prefix from the keys in the destination.")
  private boolean withoutPrefix;

  @Option(
      names = "--layer-prefix",
      paramLabel = "prefix",
      description = "What the layers of applications start with, if not with config/.")
  private String root;

  @Option(
      names = "--rev",
      paramLabel = "revision",
      defaultValue = "0",
      description = "Mirror only the changes from this revision onward.")
  private long revision;

  @Option(
      names = "--dest-user",
      paramLabel = "name[:password]",
      description =
          "User for the destination. If no --dest- credential or TLS option is set, the"
              + " source's settings are used.")
  private String targetUser;

  @Option(
      names = "--dest-password-file",
      paramLabel = "file",
      description = "Read the password of --dest-user from this file.")
  private String targetPasswordFile;

  @Option(
      names = "--dest-password",
      paramLabel = "text",
      description = "Password of --dest-user. It is visible in the process list.")
  private String targetPassword;

  @Option(
      names = "--dest-cacert",
      paramLabel = "file",
      description = "CA certificate that verifies the destination's certificates (PEM).")
  private String targetAuthority;

  @Option(
      names = "--dest-cert",
      paramLabel = "file",
      description = "Client certificate for the destination (PEM).")
  private String targetCertificate;

  @Option(
      names = "--dest-key",
      paramLabel = "file",
      description = "Private key for --dest-cert (PEM).")
  private String targetKey;

  @Override
  public Integer call() {
    if (withoutPrefix && targetPrefix != null) {
      throw new ParameterException(
          spec.commandLine(), "specify only one of --dest-prefix and --no-dest-prefix");
    }
    if (revision < 0) {
      throw new ParameterException(spec.commandLine(), "--rev cannot be negative");
    }
    Access source = connection.access();
    Access target = target(source);
    String renamed = withoutPrefix ? "" : targetPrefix == null ? prefix : targetPrefix;
    Action reading = Action.onPrefix("read", "read", prefix);
    Action writing = Action.onPrefix("write", "readwrite", renamed);
    return source.use(
        reading,
        from ->
            target.use(
                writing,
                override,
                to ->
                    new Mirror(
                            new Mirror.Side(from, failure -> source.explain(reading, failure)),
                            new Mirror.Side(to, failure -> target.explain(writing, failure)),
                            KeyRange.prefix(prefix),
                            new PrefixMapping(prefix, renamed),
                            Layers.of(Optional.ofNullable(root)),
                            note -> Notes.print(spec, note))
                        .run(revision)));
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
