/**
 * The commands that maintain the folder of {@code holdfast init}; see ADR 94. They are in the
 * server's {@code app} package because they parse configuration files as a member does. All code
 * here runs on the caller's thread.
 */
package io.holdfast.server.app.cluster;
