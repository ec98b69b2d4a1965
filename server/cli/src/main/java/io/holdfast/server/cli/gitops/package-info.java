/**
 * Configuration from Git: {@code plan}, {@code apply} and {@code pull} compare a folder of
 * applications' files with the store. They hold a few applications in memory at a time. Only {@code
 * Lookahead} starts threads; all output and all writes happen on the command's thread.
 */
package io.holdfast.server.cli.gitops;
