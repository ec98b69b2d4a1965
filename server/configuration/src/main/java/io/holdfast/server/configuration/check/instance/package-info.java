/**
 * Derives the state of each running instance, and of each property on it, from the instance reports
 * and the stored keys. It runs on the threads of {@code ClientWork}.
 */
package io.holdfast.server.configuration.check.instance;
