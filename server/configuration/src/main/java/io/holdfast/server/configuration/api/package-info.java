/**
 * The gRPC services and REST resources of the module, in one subpackage for each subject. This
 * package has what they share, and the list of RPCs. It runs on the event loop of a request.
 */
package io.holdfast.server.configuration.api;
