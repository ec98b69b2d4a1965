/**
 * Configuration from Git: {@code plan}, {@code apply} and {@code pull} compare a folder of
 * applications' files with the store. They hold one application in memory at a time, and run on the
 * command's thread.
 */
package io.holdfast.server.cli.gitops;
