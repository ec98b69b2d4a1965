/**
 * Reads what the store records about applications: which exist, their profiles, their shared layers
 * and their running instances. It writes nothing, and runs on the thread of its caller, usually one
 * of {@code ClientWork}.
 */
package io.holdfast.server.configuration.model;
