package io.holdfast.ways.typed;

import jakarta.enterprise.context.Dependent;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperties;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Has a member of each kind. */
@ConfigProperties(prefix = "members")
@Dependent
public class TypedGroup {
  public Integer required;
  public int initial = 7;
  public Optional<Integer> optional;
  public List<Integer> list;

  @ConfigProperty(name = "renamed", defaultValue = "7")
  public int withDefault;
}
