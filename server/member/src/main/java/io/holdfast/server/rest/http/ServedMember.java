package io.holdfast.server.rest.http;

import io.grpc.Channel;
import io.holdfast.server.grpc.ClientApi;
import io.holdfast.server.memory.MemoryBudget;

/**
 * The running member, as HTTP requests see it.
 *
 * @param channel the gRPC services, inside the process
 * @param useCases the member's internal services, for data that no gRPC service returns
 * @param certificateAuth whether a client certificate identifies the caller of the REST API
 */
public record ServedMember(
    Channel channel, ClientApi.UseCases useCases, MemoryBudget memory, boolean certificateAuth) {}
