package io.holdfast.openfeature.internal;

import io.holdfast.openfeature.FlagDefinitions;
import java.util.function.Supplier;

/** Logs why definitions are invalid, because rejections omit the messages of converters. */
public record FlagdDocument(FlagDefinitions definitions) {
  /** Not a lambda, which the analysis of startup code could take for a single read. */
  record Current(Supplier<FlagdDocument> document) implements Supplier<FlagDefinitions> {
    @Override
    public FlagDefinitions get() {
      return document.get().definitions();
    }
  }

  public static FlagdDocument valueOf(String json) {
    try {
      return new FlagdDocument(FlagDefinitions.valueOf(json));
    } catch (IllegalArgumentException invalid) {
      System.getLogger(FlagDefinitions.class.getName())
          .log(System.Logger.Level.WARNING, invalid.getMessage());
      throw invalid;
    }
  }
}
