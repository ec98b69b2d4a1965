/**
 * Commands that generate certificates and the files of a new cluster. They contact no store, and
 * run on the caller's thread.
 */
package io.holdfast.server.cli.certificate;
