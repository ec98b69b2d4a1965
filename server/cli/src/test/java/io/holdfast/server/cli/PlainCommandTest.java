package io.holdfast.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.server.cli.access.ConnectionOptions;
import io.holdfast.server.cli.access.FormOption;
import io.holdfast.server.cli.access.OverrideOption;
import io.holdfast.server.cli.access.RangeExtent;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@Tag("unit")
class PlainCommandTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "get a",
        "get --prefix a/",
        "get a --print-value-only --endpoints h:1,i:2",
        "get --endpoints=https://h:1 --cacert ca.pem --cert=c.pem --key k.pem a",
        "get a --user ann:p=w --dial-timeout 1s --command-timeout=2s",
        "get a --user ann --password-file f --user bob",
        "get a -w json",
        "get --write-out=json a -w table --prefix=true",
        "put a b -w=json",
        "del a --write-out json",
        "del a",
        "del a/ --prefix --password p --user ann",
        "put a b",
        "put --endpoints h:1 a b=c"
      })
  void whatIsPlainIsReadAsTheLibraryReadsIt(String line) throws IllegalAccessException {
    Callable<Integer> plain =
        PlainCommand.of(AdministrationCommands::plain, line.split(" ")).orElseThrow();
    assertEquals(fields(asTheLibraryReadsIt(line)), fields(plain));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get",
        "get a b",
        "get a -w fields",
        "get a -w fields -w json",
        "get a --password=--help",
        "get a --help",
        "get -- a",
        "get a --prefix=false",
        "get a --endpoints",
        "get a --endpoints --prefix",
        "get a --user=",
        "get a --rev 5",
        "put a",
        "put a b c",
        "put a b --prefix",
        "put a -3",
        "del a --print-value-only",
        "del a --prev-kv",
        "--endpoints h:1 version",
        "get a --profile prod",
        "member list --profile prod",
        "config show",
        "config show shop other",
        "config show shop --prefix other/",
        "config show shop --prefix=other/",
        "config show shop --profile prod --prefix",
        "config show shop --profile=",
        "config show shop --reveal",
        "config get shop name --profile prod",
        "watch a",
        "gte a"
      })
  void theLibraryReadsTheRest(String line) {
    assertEquals(Optional.empty(), PlainCommand.of(AdministrationCommands::plain, line.split(" ")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"config show shop", "config show --profile=eu,prod shop -w json --endpoints h:1"})
  void configShowNeedsNoLibrary(String line) {
    assertTrue(PlainCommand.of(AdministrationCommands::plain, line.split(" ")).isPresent());
  }

  private static Object asTheLibraryReadsIt(String line) {
    CommandLine root = new CommandLine(CommandLine.Model.CommandSpec.create().name("holdfast"));
    root.addSubcommand("get", new GetCommand());
    root.addSubcommand("put", new PutCommand());
    root.addSubcommand("del", new DelCommand());
    root.getSubcommands().values().forEach(one -> one.setOverwrittenOptionsAllowed(true));
    return root.parseArgs(line.split(" ")).subcommand().commandSpec().userObject();
  }

  /** What a command was told, with the options that it shares with others. */
  private static Map<String, String> fields(Object options) throws IllegalAccessException {
    Map<String, String> found = new TreeMap<>();
    for (Field field : options.getClass().getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers())) {
        continue;
      }
      field.setAccessible(true);
      Object value = field.get(options);
      if (value instanceof RangeOptions
          || value instanceof RangeExtent
          || value instanceof FormOption
          || value instanceof SelectionOptions
          || value instanceof OverrideOption
          || value instanceof ConnectionOptions) {
        fields(value).forEach((name, text) -> found.put(field.getName() + "." + name, text));
      } else if (!(value instanceof CommandLine.Model.CommandSpec) && !isDefault(value)) {
        found.put(field.getName(), value.toString());
      }
    }
    return found;
  }

  private static boolean isDefault(Object value) {
    return value == null
        || value.equals(false)
        || value.equals(0L)
        || value.equals(FormOption.Form.simple);
  }
}
