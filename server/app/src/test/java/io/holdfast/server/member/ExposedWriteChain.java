package io.holdfast.server.member;

import io.holdfast.server.member.replica.WriteChain;

/** Lets a test add a check behind those of all features. It is registered for this module. */
public final class ExposedWriteChain implements ServerFeature {
  @Override
  public void install(FeatureContext context) {
    context.add(WriteChain.class, context.replica().commands().chain());
  }
}
