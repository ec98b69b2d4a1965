/**
 * Locks and elections, made of the other use cases as any client could make them: keys with leases,
 * in the order of their create revisions.
 *
 * <p>Any thread may call. What wakes those who wait runs on a worker of its own.
 */
package io.holdfast.server.service.recipe;
