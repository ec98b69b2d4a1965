/**
 * Keys, certificates and CRLs from PEM files, for the server and the commands, and the file that
 * keeps secrets out of Git. Any thread.
 */
package io.holdfast.server.pem;
