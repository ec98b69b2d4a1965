package io.holdfast.server.cli.access;

/**
 * What a command wants of the store, for messages.
 *
 * @param verb such as "read"
 * @param object such as "config/x"
 * @param permission what a role needs for it, as etcdctl writes it: "read config/x"
 * @param ofAnyUser whether it needs no role at all
 */
public record Action(String verb, String object, String permission, boolean ofAnyUser) {
  /** What needs a permission on keys. */
  public Action(String verb, String object, String permission) {
    this(verb, object, permission, false);
  }

  /** What every user may do. */
  public static Action ofUser(String verb, String object) {
    return new Action(verb, object, "", true);
  }

  /** What only administrators may do. */
  public static Action ofRoot(String verb, String object) {
    return new Action(verb, object, "");
  }

  /** What needs a permission, such as "read", on all keys with a prefix. */
  public static Action onPrefix(String verb, String right, String prefix) {
    return prefix.isEmpty()
        ? new Action(verb, "every key", "--prefix " + right + " ''")
        : new Action(verb, "keys with prefix " + prefix, "--prefix " + right + " " + prefix);
  }
}
