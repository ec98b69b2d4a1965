/**
 * Serves the web console, whose files are the resources of this package, and its settings for
 * single sign-on. It runs on the event loop threads of the HTTP server.
 */
package io.holdfast.server.console;
