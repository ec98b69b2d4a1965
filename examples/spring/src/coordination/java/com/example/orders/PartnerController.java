package com.example.orders;

import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Calls an instance of the application shop that has the same profile. */
@RestController
class PartnerController {
  private final RestClient shop;

  PartnerController(RestClient.Builder builder) {
    shop = builder.baseUrl("http://shop").build();
  }

  @GetMapping(path = "/partner", produces = MediaType.TEXT_PLAIN_VALUE)
  String partner() {
    return "shop says " + shop.get().uri("/greeting").retrieve().body(String.class);
  }
}
