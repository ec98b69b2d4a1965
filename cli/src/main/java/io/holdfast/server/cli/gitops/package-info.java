/**
 * Configuration from Git: {@code plan}, {@code apply} and {@code pull} compare a folder of
 * applications' files with the store. They hold a few applications in memory at a time. {@code
 * Lookahead} has the only threads; all output and all writes happen on the command's own.
 */
package io.holdfast.server.cli.gitops;
