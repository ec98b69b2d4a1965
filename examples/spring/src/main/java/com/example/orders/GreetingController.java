package com.example.orders;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Holdfast updates injected fields while the application runs. */
@RestController
class GreetingController {
  @Value("${greeting}")
  private volatile String greeting;

  @Value("${times}")
  private volatile int times;

  @GetMapping(path = "/greeting", produces = MediaType.TEXT_PLAIN_VALUE)
  String greet() {
    return (greeting + "\n").repeat(times);
  }
}
