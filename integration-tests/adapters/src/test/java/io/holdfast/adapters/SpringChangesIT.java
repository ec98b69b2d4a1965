package io.holdfast.adapters;

import org.junit.jupiter.api.Tag;

/** The contract, with the Spring Boot starter. */
@Tag("process")
@Tag("driver-features")
class SpringChangesIT extends ChangeContract<SpringShop> {
  @Override
  SpringShop start() {
    return new SpringShop(url());
  }
}
