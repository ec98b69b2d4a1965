/**
 * What can go wrong, in kinds that callers treat differently: refusals of the protocol with etcd's
 * exact texts, outcomes that are unknown, broken invariants, and starts that cannot succeed.
 *
 * <p>Values without behaviour; any thread.
 */
package io.holdfast.server.error;
