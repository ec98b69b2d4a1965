/**
 * Leader election among processes. It uses the same keys as etcd, so {@code etcdctl elect} and
 * clients in other languages can take part.
 *
 * <p>Start with {@link io.holdfast.driver.election.Election#of}.
 */
package io.holdfast.driver.election;
