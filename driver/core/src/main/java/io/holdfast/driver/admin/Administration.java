package io.holdfast.driver.admin;

import io.holdfast.driver.Connection;
import io.holdfast.driver.HoldfastException;
import io.holdfast.driver.rollout.Alerts;
import io.holdfast.driver.rollout.Rollouts;

/**
 * The admin API of a store: membership, maintenance, leases and access control. Thread-safe.
 *
 * <pre>{@code
 * Administration administration = Administration.of(connection);
 * administration.users().add("ann", password);
 * administration.users().grantRole("ann", "reader");
 * }</pre>
 *
 * <p>Calls block like those of {@link Connection}, and throw {@link HoldfastException} with state
 * {@code 28001} if the user lacks permission, or {@code 55000} if the store's current state does
 * not allow the call; the message has the store's reason. Reads are retried on other endpoints
 * until {@code requestTimeout}. Changes are retried only if they were certainly not executed. Each
 * method documents the effect of repeating it after {@link HoldfastException#outcomeUnknown()}.
 *
 * <p>Keys are absolute: the connection's namespace does not apply.
 */
public interface Administration {
  /**
   * Returns the admin API for a connection. It is usable until the connection is closed.
   *
   * @throws HoldfastException with state {@code 0A000} if the driver does not support this
   */
  static Administration of(Connection connection) {
    return connection.unwrap(Administration.class);
  }

  /** Returns the API for cluster membership and leadership. */
  Members members();

  /** Returns the API for member status, maintenance, alarms and snapshots. */
  Maintenance maintenance();

  /** Returns the API for the leases of all clients. */
  Leases leases();

  /** Returns the API for users and authentication. */
  Users users();

  /** Returns the API for roles and permissions. */
  Roles roles();

  /** Returns the API for tenants and their quotas. */
  Tenants tenants();

  /** Returns the API for encryption at rest. */
  Encryption encryption();

  /** Returns the API for the schemas that writes are checked against. */
  Schemas schemas();

  /** Returns the API for drafts, staged rollouts and approval rules. */
  Rollouts rollouts();

  /** Returns the API for the firing alerts that block rollouts. */
  Alerts alerts();

  /** Returns the API for the history of applications. */
  History history();

  /** Returns the API for previews of changes. */
  Previews previews();
}
