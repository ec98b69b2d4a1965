package io.holdfast.jdbc.internal;

import io.holdfast.driver.Bytes;
import io.holdfast.driver.Connection;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.admin.Administration;
import io.holdfast.driver.admin.LeaseStatus;
import io.holdfast.driver.admin.Member;
import io.holdfast.driver.admin.Permission;
import io.holdfast.driver.admin.Role;
import io.holdfast.driver.admin.User;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.h2.engine.Database;
import org.h2.table.Column;
import org.h2.value.TypeInfo;
import org.h2.value.Value;
import org.h2.value.ValueBigint;
import org.h2.value.ValueBoolean;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarchar;

/** The tables with cluster metadata: {@code MEMBERS}, {@code LEASES} and others. */
final class AdministrationTables {
  private static final TypeInfo TEXT = TypeInfo.TYPE_VARCHAR;

  private AdministrationTables() {}

  static List<StoreTable> all(Database database, StoreSession store) {
    return List.of(
        members(database, store),
        leases(database, store),
        users(database, store),
        roles(database, store));
  }

  private static StoreTable members(Database database, StoreSession store) {
    List<Column> columns =
        List.of(
            KeyTable.column("ID", TEXT, "Member ID, in hexadecimal"),
            KeyTable.column("NAME", TEXT, "Member name; empty until the member has started"),
            KeyTable.column("PEER_URLS", TEXT, "Peer URLs"),
            KeyTable.column("CLIENT_URLS", TEXT, "Client URLs"),
            KeyTable.column(
                "LEARNER", TypeInfo.TYPE_BOOLEAN, "Whether the member is a learner (non-voting)"));
    return new ListTable(
        database,
        store,
        "MEMBERS",
        "The members of the cluster",
        columns,
        connection ->
            Administration.of(connection).members().list().stream()
                .map(AdministrationTables::row)
                .toList());
  }

  private static Value[] row(Member member) {
    return new Value[] {
      text(Long.toHexString(member.id())),
      text(member.name()),
      text(member.peerUrls()),
      text(member.clientUrls()),
      ValueBoolean.get(member.learner())
    };
  }

  private static StoreTable leases(Database database, StoreSession store) {
    List<Column> columns =
        List.of(
            KeyTable.column("ID", TypeInfo.TYPE_BIGINT, "Lease ID, as in KV.LEASE"),
            KeyTable.column("TTL", TypeInfo.TYPE_BIGINT, "Granted TTL, in seconds"),
            KeyTable.column("REMAINING", TypeInfo.TYPE_BIGINT, "Remaining TTL, in seconds"));
    return new ListTable(
        database, store, "LEASES", "Active leases", columns, AdministrationTables::leaseRows);
  }

  /** Returns a row for each lease, skipping those that end between the listing and their lookup. */
  private static List<Value[]> leaseRows(Connection connection) {
    Administration administration = Administration.of(connection);
    return administration.leases().list().stream()
        .map(administration.leases()::get)
        .flatMap(Optional::stream)
        .map(AdministrationTables::row)
        .toList();
  }

  private static Value[] row(LeaseStatus lease) {
    return new Value[] {
      ValueBigint.get(lease.id()),
      ValueBigint.get(lease.granted().toSeconds()),
      ValueBigint.get(lease.remaining().toSeconds())
    };
  }

  private static StoreTable users(Database database, StoreSession store) {
    List<Column> columns =
        List.of(
            KeyTable.column("NAME", TEXT, "The user's name"),
            KeyTable.column("ROLE", TEXT, "One of the user's roles; null if there is none"));
    return new ListTable(
        database,
        store,
        "USERS",
        "Users, with one row per role",
        columns,
        connection -> {
          Administration administration = Administration.of(connection);
          return administration.users().list().stream()
              .map(administration.users()::get)
              .flatMap(Optional::stream)
              .flatMap(AdministrationTables::rows)
              .toList();
        });
  }

  private static Stream<Value[]> rows(User user) {
    return user.roles().isEmpty()
        ? Stream.<Value[]>of(new Value[] {text(user.name()), ValueNull.INSTANCE})
        : user.roles().stream().map(role -> new Value[] {text(user.name()), text(role)});
  }

  private static StoreTable roles(Database database, StoreSession store) {
    List<Column> columns =
        List.of(
            KeyTable.column("NAME", TEXT, "The role's name"),
            KeyTable.column("PERMISSION", TEXT, "READ, WRITE or READ_WRITE; null if none"),
            KeyTable.column("KEY_FROM", TEXT, "Start of the key range (inclusive)"),
            KeyTable.column(
                "KEY_BEFORE", TEXT, "End of the key range (exclusive); null if unbounded"));
    return new ListTable(
        database,
        store,
        "ROLES",
        "Roles, with one row per permission",
        columns,
        connection -> {
          Administration administration = Administration.of(connection);
          return administration.roles().list().stream()
              .map(administration.roles()::get)
              .flatMap(Optional::stream)
              .flatMap(AdministrationTables::rows)
              .toList();
        });
  }

  private static Stream<Value[]> rows(Role role) {
    Value name = text(role.name());
    Value none = ValueNull.INSTANCE;
    return role.permissions().isEmpty()
        ? Stream.<Value[]>of(new Value[] {name, none, none, none})
        : role.permissions().stream().map(permission -> row(name, permission));
  }

  private static Value[] row(Value role, Permission permission) {
    KeyRange range = permission.range();
    Bytes before = range.isSingle() ? range.key().concat(KeyBounds.SMALLEST) : range.rangeEnd();
    return new Value[] {
      role,
      text(permission.kind().name()),
      text(range.key().toString()),
      range.isUnbounded() ? ValueNull.INSTANCE : text(before.toString())
    };
  }

  private static Value text(String text) {
    return ValueVarchar.get(text);
  }

  private static Value text(List<String> texts) {
    return ValueVarchar.get(String.join(",", texts));
  }
}
