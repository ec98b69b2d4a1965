/**
 * The commands that maintain the folder of {@code holdfast init}; see ADR 94. They are here because
 * they read configuration files as a member does. Only the caller's thread runs in this package.
 */
package io.holdfast.server.app.cluster;
