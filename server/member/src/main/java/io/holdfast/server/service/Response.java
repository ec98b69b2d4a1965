package io.holdfast.server.service;

import java.util.function.Function;

/**
 * An answer with its header.
 *
 * @param <T> the use case's result
 */
public record Response<T>(ResponseHeader header, T body) {
  public <R> Response<R> map(Function<T, R> mapping) {
    return new Response<>(header, mapping.apply(body));
  }
}
