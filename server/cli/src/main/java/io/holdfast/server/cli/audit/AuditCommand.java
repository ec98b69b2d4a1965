package io.holdfast.server.cli.audit;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Channel;
import io.holdfast.api.holdfastpb.AuditGrpc;
import io.holdfast.api.holdfastpb.AuditReadRequest;
import io.holdfast.api.holdfastpb.AuditReadResponse;
import io.holdfast.api.holdfastpb.AuditRecord;
import io.holdfast.driver.KeyRange;
import io.holdfast.server.cli.access.Access;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.Channels;
import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.Endpoint;
import io.holdfast.server.cli.access.Output;
import io.holdfast.server.input.Quantity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast audit}: who did what, and who was refused what. */
@Command(
    name = "audit",
    description = "Search the audit log for changes and denied requests.",
    footer = {
      "",
      "Examples:",
      "  holdfast audit config/shop/ --since 1h      # keys under the prefix, in"
          + " the last hour",
      "  holdfast audit --by ann --refused",
      "",
      "Requires members started with --audit-log. Every member records all writes,"
          + " but a denied request is recorded only by the member that received it, so"
          + " list all members in --endpoints."
    })
public final class AuditCommand implements Callable<Integer> {
  private static final int PAGE = 2_000;

  /** The forms of an answer by the name they have on the command line. */
  enum Form {
    simple,
    json
  }

  @Spec private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "KEY",
      description =
          "Only records for this key, or for this prefix if it ends in a slash. Without"
              + " --cert, --key is an alias.")
  private String key;

  @Option(names = "--by", paramLabel = "user", description = "Only records of this user.")
  private String by;

  @Option(
      names = "--since",
      paramLabel = "time",
      defaultValue = "24h",
      description =
          "Start of the period: 30m, 1h, 7d or 2026-03-01T12:00:00Z (default:"
              + " ${DEFAULT-VALUE}).")
  private String since;

  @Option(names = "--refused", description = "Only denied requests.")
  private boolean refused;

  @Option(
      names = {"-w", "--write-out"},
      paramLabel = "format",
      defaultValue = "simple",
      description = "Output format: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private Form form;

  @Mixin private ConnectionOptions connection;

  @Override
  public Integer call() throws InvalidProtocolBufferException {
    connection.takeKeyOfStore().ifPresent(named -> key = named);
    AuditReadRequest request = request();
    Access access = connection.access();
    List<AuditRecord> all = new ArrayList<>();
    Set<AuditRecord> seen = new HashSet<>();
    for (Endpoint endpoint : access.endpoints()) {
      Action action = Action.ofRoot("read", "the audit log of " + endpoint);
      for (AuditRecord record :
          new Channels(access).use(endpoint, action, member -> pages(member, request))) {
        if (record.getIndex() == 0 || seen.add(identity(record))) {
          all.add(record);
        }
      }
    }
    all.sort(Comparator.comparingLong(AuditRecord::getTimeMillis));
    StringBuilder lines = new StringBuilder();
    for (AuditRecord record : all) {
      lines.append(form == Form.json ? json(record) : AuditText.of(record)).append('\n');
    }
    Output.print(lines.toString());
    return 0;
  }

  /**
   * What is the same in all members' records of one entry. The index is not enough, as indexes
   * begin again after a restore. An entry without an address has the time of each member's clock.
   */
  private static AuditRecord identity(AuditRecord record) {
    return record.getAddress().isEmpty() ? record.toBuilder().clearTimeMillis().build() : record;
  }

  private static String json(AuditRecord record) throws InvalidProtocolBufferException {
    return JsonFormat.printer()
        .omittingInsignificantWhitespace()
        .preservingProtoFieldNames()
        .print(record);
  }

  private AuditReadRequest request() {
    AuditReadRequest.Builder request =
        AuditReadRequest.newBuilder()
            .setSinceMillis(beginning().toEpochMilli())
            .setRefusedOnly(refused)
            .setLimit(PAGE);
    if (by != null) {
      request.setUser(by);
    }
    if (key != null && !key.isEmpty()) {
      KeyRange keys = key.endsWith("/") ? KeyRange.prefix(key) : KeyRange.single(key);
      request
          .setKey(ByteString.copyFrom(keys.key().toByteArray()))
          .setRangeEnd(ByteString.copyFrom(keys.rangeEnd().toByteArray()));
    }
    return request.build();
  }

  private Instant beginning() {
    try {
      return Quantity.moment(since, Instant.now());
    } catch (IllegalArgumentException none) {
      throw new ParameterException(spec.commandLine(), "--since: " + none.getMessage());
    }
  }

  private static List<AuditRecord> pages(Channel member, AuditReadRequest request) {
    AuditGrpc.AuditBlockingStub audit = AuditGrpc.newBlockingStub(member);
    List<AuditRecord> records = new ArrayList<>();
    AuditReadResponse page;
    do {
      page = audit.read(request.toBuilder().setSkip(records.size()).build());
      records.addAll(page.getRecordsList());
    } while (page.getMore());
    return records;
  }
}
