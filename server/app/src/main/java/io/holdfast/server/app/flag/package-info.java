/**
 * Every flag of {@code server}, and where its value comes from: command line, variables,
 * configuration file. What cannot be used is told as it was written.
 *
 * <p>On the main thread, before anything is started.
 */
package io.holdfast.server.app.flag;
