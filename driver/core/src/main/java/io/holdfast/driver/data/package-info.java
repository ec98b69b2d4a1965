/**
 * Codecs, maps, counters, queues and publishers on top of a store's keys.
 *
 * <p>These classes send ordinary requests on a {@link io.holdfast.driver.Connection}, and never
 * close it. They store plain keys that other clients can read. Like the connection, they reject
 * blocking calls on its callback threads.
 */
package io.holdfast.driver.data;
