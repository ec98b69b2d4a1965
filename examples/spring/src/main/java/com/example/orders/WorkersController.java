package com.example.orders;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A constructor parameter is read once, so Holdfast reports that a change needs a restart. */
@RestController
class WorkersController {
  private final int workers;

  WorkersController(@Value("${workers}") int workers) {
    if (workers < 1) {
      throw new IllegalArgumentException("workers must be at least 1");
    }
    this.workers = workers;
  }

  @GetMapping(path = "/workers", produces = MediaType.TEXT_PLAIN_VALUE)
  String workers() {
    return workers + "\n";
  }
}
