/**
 * Certificates and the files of a new cluster, from the command line. No store is asked, and only
 * the caller's thread comes here.
 */
package io.holdfast.server.cli.certificate;
