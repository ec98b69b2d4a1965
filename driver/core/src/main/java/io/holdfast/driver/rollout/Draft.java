package io.holdfast.driver.rollout;

import java.util.List;

/**
 * A draft to create: a named set of key changes that is stored for review, and published later.
 *
 * @param name the draft's name, unique within its application and environment. If drafts of several
 *     applications or environments have the same name, refer to one as {@code
 *     NAME@APPLICATION,PROFILE}, such as {@code fix@shop,prod}
 * @param target the application's key prefix, such as {@code config/shop/}
 * @param changes the changes to keys under that prefix or under those of its profiles, such as
 *     {@code config/shop,prod/}
 * @param replace whether to replace a draft or an ended rollout of that name
 */
public record Draft(
    String name, String target, String message, List<KeyChange> changes, boolean replace) {
  /** Copies the changes. */
  public Draft {
    changes = List.copyOf(changes);
  }

  /** Creates a draft that does not replace an existing one. */
  public static Draft of(String name, String target, String message, KeyChange... changes) {
    return new Draft(name, target, message, List.of(changes), false);
  }
}
