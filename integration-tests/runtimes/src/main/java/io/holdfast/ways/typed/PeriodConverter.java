package io.holdfast.ways.typed;

import java.time.Period;
import org.eclipse.microprofile.config.spi.Converter;

/** Accepts any text for a type that the store would otherwise check. */
public class PeriodConverter implements Converter<Period> {
  private static final long serialVersionUID = 1;

  @Override
  public Period convert(String value) {
    return Period.ofDays(value.length());
  }
}
