package io.holdfast.server.configuration.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.Drivers;
import io.holdfast.driver.ErrorState;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.Schemas;
import io.holdfast.server.audit.AuditTrail;
import io.holdfast.server.grpc.LiveMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.function.Executable;

/** A real member with a connection to it, for the tests of schemas. */
public final class SchemaStore implements AutoCloseable {
  private final LiveMember member;
  private final Connection connection;

  public SchemaStore(Path directory) throws Exception {
    this(LiveMember.start(directory));
  }

  public SchemaStore(Path directory, AuditTrail audit) throws Exception {
    this(LiveMember.start(directory, audit));
  }

  public SchemaStore(LiveMember member) throws Exception {
    this.member = member;
    connection = connect("", "");
  }

  /** The schema of the application shop; quotes in the arguments are written as apostrophes. */
  public static String shop(String fields, String... properties) {
    String start =
        "{'holdfastSchema':1,'application':'shop'," + (fields.isEmpty() ? "" : fields + ",");
    return (start + "'properties':[{" + String.join("},{", properties) + "}]}").replace('\'', '"');
  }

  public LiveMember member() {
    return member;
  }

  public String endpoint() {
    return "127.0.0.1:" + member.address().getPort();
  }

  /** A user's password is their name. */
  public Connection connect(String user, String parameters) {
    Properties login = new Properties();
    if (!user.isEmpty()) {
      login.setProperty("user", user);
      login.setProperty("password", user);
    }
    return Drivers.connect(
        "etcd://" + endpoint() + "?connectTimeout=60s&requestTimeout=60s" + parameters, login);
  }

  public Connection connection() {
    return connection;
  }

  public Schemas schemas() {
    return Administration.of(connection).schemas();
  }

  public void set(String target, String schema) {
    schemas().set(target, Bytes.utf8(schema));
  }

  public void put(String key, String value) {
    connection.put(key, value);
  }

  void txn(Operation... operations) {
    connection.txn(new TxnRequest(List.of(), List.of(operations), List.of()));
  }

  static Operation putOf(String key, String value) {
    return PutRequest.of(key, value);
  }

  static Operation deletionOf(String key) {
    return DeleteRequest.of(KeyRange.single(key));
  }

  /** Asserts that a put is refused, and returns why. */
  String refusal(String key, String value) {
    return refusal(() -> put(key, value));
  }

  /** Asserts that a write is refused and changes nothing, and returns why. */
  String refusal(Executable write) {
    long revision = revision();
    HoldfastException refused = assertThrows(HoldfastException.class, write);
    assertEquals(ErrorState.SCHEMA_VIOLATION, refused.errorState(), refused.getMessage());
    assertEquals(revision, revision());
    return refused
        .getMessage()
        .replaceFirst("^holdfast: schema violation \\((.*)\\) \\(at .*", "$1");
  }

  private long revision() {
    return connection.txn(new TxnRequest(List.of(), List.of(), List.of())).revision();
  }

  @Override
  public void close() throws IOException {
    connection.close();
    try {
      member.close();
    } catch (Exception failure) {
      throw new IOException(failure);
    }
  }
}
