package io.holdfast.springtests;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** The bean of the guide. */
@Component
class Greeter {
  @Value("${greeting:hello}")
  private String greeting;

  @Value("${times:1}")
  private int times;

  String greet() {
    return (greeting + "!").repeat(times);
  }
}
