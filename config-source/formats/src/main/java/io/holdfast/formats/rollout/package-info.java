/**
 * The keys by which the store notifies an instance that a rollout has selected it. Not public API.
 */
package io.holdfast.formats.rollout;
