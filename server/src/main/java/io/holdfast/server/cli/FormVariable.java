package io.holdfast.server.cli;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The default of {@code --write-out} from the environment, for commands that have that form. */
public final class FormVariable implements IDefaultValueProvider {
  static Optional<String> value() {
    return Stream.of("HOLDFAST_WRITE_OUT", "ETCDCTL_WRITE_OUT")
        .map(System::getenv)
        .filter(form -> form != null && !form.isEmpty())
        .findFirst();
  }

  @Override
  public String defaultValue(ArgSpec argument) {
    if (argument instanceof OptionSpec option && option.longestName().equals("--write-out")) {
      return value()
          .map(form -> form.toLowerCase(Locale.ROOT))
          .filter(option.typeInfo().getEnumConstantNames()::contains)
          .orElse(null);
    }
    return null;
  }
}
