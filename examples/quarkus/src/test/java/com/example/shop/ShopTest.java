package com.example.shop;

import static io.restassured.RestAssured.get;
import static org.hamcrest.Matchers.is;

import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;

/** Runs without a store, on the defaults in application.properties. */
@QuarkusTest
class ShopTest {
  @Test
  void greets() {
    get("/greeting").then().body(is("hello\n"));
  }

  @Test
  void hasTwoWorkers() {
    get("/workers").then().body(is("2\n"));
  }
}
