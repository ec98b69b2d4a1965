package io.holdfast.ways.recipes;

import io.holdfast.ways.Topic;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;

/** Uses each recipe. */
@Named("recipes")
@ApplicationScoped
public class Recipes implements Topic {
  @Inject Prices prices;
  @Inject Carts carts;
  @Inject Checkout checkout;

  @Override
  public String read(String what) {
    return switch (what) {
      case "price" -> prices.price();
      case "cleanups" -> Integer.toString(carts.cleanups());
      case "checkout" -> checkout.page();
      default -> throw new IllegalArgumentException(what);
    };
  }
}
