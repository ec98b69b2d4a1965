/**
 * The HTTP protocol of Spring Cloud Config Server, read-only (docs/adr/0107). A request reads its
 * layers on its event loop, with its caller's permissions. Resolving the properties and writing the
 * response run on the threads of {@code ClientWork}.
 */
package io.holdfast.server.configuration.api.configserver;
