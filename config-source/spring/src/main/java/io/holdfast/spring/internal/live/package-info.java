/**
 * Keeps the {@code Environment} and the beans up to date, and records what cannot be updated live.
 * One thread applies changes, and another notifies listeners; the application's threads never wait
 * for either.
 */
package io.holdfast.spring.internal.live;
