/**
 * Keys, certificates and CRLs from PEM files, for the server and the commands, and the file that
 * keeps secrets out of Git. Usable from any thread.
 */
package io.holdfast.server.pem;
