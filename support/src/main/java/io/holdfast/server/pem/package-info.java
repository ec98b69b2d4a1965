/** Keys, certificates and CRLs from PEM files, for the server and the commands. Any thread. */
package io.holdfast.server.pem;
