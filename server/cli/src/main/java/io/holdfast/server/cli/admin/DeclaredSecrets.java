package io.holdfast.server.cli.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.DeleteRequest;
import io.holdfast.driver.KeyRange;
import io.holdfast.driver.Operation;
import io.holdfast.driver.PutRequest;
import io.holdfast.driver.RangeRequest;
import io.holdfast.driver.TxnRequest;
import io.holdfast.driver.shared.internal.JsonText;
import io.holdfast.formats.schema.SchemaKey;
import io.holdfast.formats.schema.SchemaKey.Kind;
import io.holdfast.server.cli.access.Action;
import io.holdfast.server.cli.access.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * {@code holdfast schema secrets} for one application: declares property names as secret or as
 * ordinary. Each declaration is stored as a key with an empty value.
 */
record DeclaredSecrets(String target, boolean ordinary) {
  /** Adds or removes the given property names, if any, then prints all declared names. */
  int run(StoreOptions store, List<String> names, boolean remove) {
    if (remove && names.isEmpty()) {
      throw CommandFailure.usage("--remove needs a name", "See holdfast schema secrets --help.");
    }
    for (String name : names) {
      if (SchemaKey.parse(keyOf(name)).filter(key -> key.id().equals(name)).isEmpty()) {
        throw CommandFailure.usage(
            "invalid property name: " + name,
            "Use up to 200 characters, with dots instead of slashes, and without @.");
      }
    }
    String verb = names.isEmpty() ? "read" : "change";
    String permission = (names.isEmpty() ? "read " : "readwrite ") + keyOf("") + " --prefix";
    return store.use(
        new Action(verb, "the secrets of " + target, permission),
        connection -> {
          if (!names.isEmpty()) {
            change(connection, names, remove);
          }
          if (ordinary && !remove && !names.isEmpty()) {
            store.explain(
                "A value stays masked if its form shows a secret, if a secret refers to it, or if a schema or a wider name declares it one.\n");
          }
          List<String> all = declared(connection);
          return CommandOutput.lines(
              all, JsonText.object("target", target, ordinary ? "ordinary" : "secrets", all));
        });
  }

  private void change(Connection connection, List<String> names, boolean remove) {
    List<String> present = remove ? declared(connection) : List.of();
    String what = ordinary ? "ordinary in " : "a secret of ";
    List<Operation> writes = new ArrayList<>();
    for (String name : new TreeSet<>(names)) {
      if (remove && !present.contains(name)) {
        throw CommandFailure.failed(
            name + " is not declared " + what + target,
            "Run the command without names to list those that are.");
      }
      writes.add(
          remove ? DeleteRequest.of(KeyRange.single(keyOf(name))) : PutRequest.of(keyOf(name), ""));
      if (ordinary && !remove) {
        String secret = new SchemaKey(target, Kind.SECRET, name).key();
        writes.add(DeleteRequest.of(KeyRange.single(secret)));
      }
    }
    connection.txn(new TxnRequest(List.of(), writes, List.of()));
  }

  private List<String> declared(Connection connection) {
    return connection
        .range(RangeRequest.of(KeyRange.prefix(keyOf(""))).keysOnly())
        .keyValues()
        .stream()
        .flatMap(pair -> SchemaKey.parse(pair.key().asUtf8()).stream())
        .filter(key -> key.key().equals(keyOf(key.id())))
        .map(SchemaKey::id)
        .toList();
  }

  private String keyOf(String name) {
    return new SchemaKey(target, ordinary ? Kind.ORDINARY : Kind.SECRET, name).key();
  }
}
