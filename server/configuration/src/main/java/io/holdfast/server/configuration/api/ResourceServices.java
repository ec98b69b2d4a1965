package io.holdfast.server.configuration.api;

import io.holdfast.server.configuration.check.LayerList;
import io.holdfast.server.configuration.model.Masking;
import io.holdfast.server.member.replica.ClientWork;

/**
 * What REST resources read that no gRPC service returns. The program makes the running member's
 * object injectable.
 */
public record ResourceServices(
    ClientWork work, LayerList.Source layers, Masking masking, ResponseCache responses) {}
