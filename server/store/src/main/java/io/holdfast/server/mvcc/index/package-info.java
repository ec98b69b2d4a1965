/**
 * The index of keys in memory: a tree whose leaves stay packed until somebody needs one of their
 * keys.
 *
 * <p>{@link io.holdfast.server.mvcc.index.KeyTree} is the way in. One thread writes, the loop's;
 * readers are any threads and take no lock.
 */
package io.holdfast.server.mvcc.index;
