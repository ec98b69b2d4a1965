/**
 * What the driver and the server both need, which have only this artifact in common: differences
 * between operating systems, the decoding of users' files, and suggestions for typos. It is not
 * public API, and runs on the caller's thread.
 */
package io.holdfast.api.internal;
