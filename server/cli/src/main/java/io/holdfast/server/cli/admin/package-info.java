/**
 * The admin commands: members, users, leases, alarms, and the state of individual members.
 *
 * <p>Each runs on the main thread, and blocks until the store has responded.
 */
package io.holdfast.server.cli.admin;
