package io.holdfast.server.member;

import io.holdfast.server.apply.Command;
import io.holdfast.server.apply.Operation;
import io.holdfast.server.error.EtcdError;
import io.holdfast.server.error.StoreException;
import io.holdfast.server.mvcc.KeyRange;
import io.holdfast.server.service.WritePhase;
import java.util.stream.Stream;

/** The example of CONTRIBUTING.md. It is registered for the tests of this module. */
public final class FrozenKeys implements ServerFeature {
  private static final KeyRange FROZEN = KeyRange.prefix("frozen/");

  @Override
  public void install(FeatureContext context) {
    context.addCheck(
        WritePhase.VALIDATION,
        (write, next) -> {
          if (write.command() instanceof Operation operation && putsFrozenKey(operation)) {
            throw new StoreException(EtcdError.RESERVED_KEY, "frozen/ takes no new values");
          }
          return next.proceed(write);
        });
  }

  private static boolean putsFrozenKey(Operation operation) {
    if (operation instanceof Command.Txn txn) {
      return Stream.concat(txn.success().stream(), txn.failure().stream())
          .anyMatch(FrozenKeys::putsFrozenKey);
    }
    return operation instanceof Command.Put put && FROZEN.contains(put.key());
  }
}
