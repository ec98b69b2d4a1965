package io.holdfast.server.cli;

import io.holdfast.server.cli.access.FormOption;
import java.util.Locale;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Takes the default of {@code --write-out} from the variable {@code HOLDFAST_WRITE_OUT} or {@code
 * ETCDCTL_WRITE_OUT}. The variable is ignored if the command does not support the format that it
 * names.
 */
public final class OutputFormatDefault implements IDefaultValueProvider {
  @Override
  public String defaultValue(ArgSpec argument) {
    if (argument instanceof OptionSpec option && option.longestName().equals("--write-out")) {
      return FormOption.fromEnvironment()
          .map(form -> form.toLowerCase(Locale.ROOT))
          .filter(option.typeInfo().getEnumConstantNames()::contains)
          .orElse(null);
    }
    return null;
  }
}
