package com.example.orders;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

/** Runs without a store, on the defaults in application.properties. */
@SpringBootTest
@AutoConfigureMockMvc
class OrdersTest {
  @Autowired MockMvcTester http;

  @Test
  void greets() {
    assertThat(http.get().uri("/greeting")).hasBodyTextEqualTo("hello\n");
  }

  @Test
  void hasTwoWorkers() {
    assertThat(http.get().uri("/workers")).hasBodyTextEqualTo("2\n");
  }
}
