package io.holdfast.releases;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Flags, options, settings and RPCs, read from the tables that the built programs themselves parse
 * by. Help texts would be easier to reach, but their wording is free.
 */
final class Declarations {
  private static final String SERVER = "io.holdfast.server.";
  private static final String CONFIG_SETTING =
      "io.holdfast.config.internal.core.settings.ConfigSetting";

  private Declarations() {}

  /** The flags of a member. One that starts to have an effect is an addition. */
  static Facts flags(Build build) throws IOException, ReflectiveOperationException {
    Facts facts = new Facts();
    try (URLClassLoader server = Build.loader(build.serverJars())) {
      for (Object flag : (List<?>) call(server.loadClass(SERVER + "app.flag.Flags"), "all")) {
        ObjectNode fact = Facts.object();
        fact.put("default", text(flag, "defaultValue"));
        fact.put("variable", text(flag, "environmentName"));
        String support = text(flag, "support");
        if (!support.equals("REFUSED")) {
          fact.put("accepted", true);
        }
        if (support.equals("USED") || support.equals("OLD_NAME")) {
          fact.put("effective", true);
        }
        Object type = call(flag, "type");
        if (type.getClass().getSimpleName().equals("Choice")) {
          fact.set("values", Facts.setOf(texts(type, "words")));
        }
        facts.put("--" + text(flag, "name"), fact);
      }
    }
    return facts;
  }

  /** Each command and alias with its options and the number of its arguments. */
  static Facts options(Build build) throws IOException, ReflectiveOperationException {
    Facts facts = new Facts();
    try (URLClassLoader server = Build.loader(build.serverJars())) {
      Method root =
          server
              .loadClass(SERVER + "app.CommandLineRunner")
              .getDeclaredMethod("commandLine", String[].class);
      root.setAccessible(true);
      List<String> flags = flags(build).names();
      addCommand("holdfast", (CommandLine) root.invoke(null, (Object) new String[0]), flags, facts);
      facts.put("defaults of connection options", connectionDefaults(server));
    }
    return facts;
  }

  private static void addCommand(
      String name, CommandLine command, List<String> flags, Facts facts) {
    CommandSpec spec = command.getCommandSpec();
    ObjectNode fact = Facts.object();
    boolean takesAllFlags = spec.optionsMap().keySet().containsAll(flags);
    if (takesAllFlags) {
      fact.put("flags of a member", true);
    }
    ObjectNode options = Facts.object();
    for (String optionName : new TreeSet<>(spec.optionsMap().keySet())) {
      OptionSpec option = spec.optionsMap().get(optionName);
      if (!takesAllFlags || !flags.contains(option.longestName())) {
        options.set(optionName, describe(option));
      }
    }
    fact.set("options", options);
    fact.set("argument counts", argumentCounts(spec));
    // An array, because one more required option breaks every existing call.
    spec.options().stream()
        .filter(OptionSpec::required)
        .map(OptionSpec::longestName)
        .sorted()
        .forEach(fact.putArray("required")::add);
    facts.put(name, fact);
    for (String subcommand : new TreeSet<>(command.getSubcommands().keySet())) {
      addCommand(name + " " + subcommand, command.getSubcommands().get(subcommand), flags, facts);
    }
  }

  private static ObjectNode describe(OptionSpec option) {
    ObjectNode fact = Facts.object();
    if (option.arity().min() == 0) {
      fact.put("alone", true);
    }
    if (option.arity().max() > 0) {
      Object value = option.defaultValue() != null ? option.defaultValue() : option.initialValue();
      // The default name of an output file may hold the present time.
      String text = value == null ? "" : value.toString();
      fact.put("default", text.replaceAll("\\d{8}T\\d{6}Z", "<time>"));
    }
    if (option.typeInfo().isEnum()) {
      List<String> names = option.typeInfo().getEnumConstantNames();
      fact.set("values", Facts.setOf(names.stream().map(v -> v.toLowerCase(Locale.ROOT)).toList()));
    }
    return fact;
  }

  /** How many arguments are accepted, of up to five. */
  private static ObjectNode argumentCounts(CommandSpec spec) {
    long least = 0;
    long most = 0;
    for (ArgSpec argument : spec.positionalParameters()) {
      least += argument.arity().min();
      most += argument.arity().max();
    }
    List<String> counts = new ArrayList<>();
    for (long count = least; count <= Math.min(most, 5); count++) {
      counts.add(Long.toString(count));
    }
    return Facts.setOf(counts);
  }

  /** These are applied after parsing, so picocli does not know them. Nothing is connected to. */
  private static ObjectNode connectionDefaults(ClassLoader server)
      throws ReflectiveOperationException {
    Class<?> values = server.loadClass(SERVER + "cli.access.OptionValues");
    Constructor<?> nothingGiven = values.getDeclaredConstructor(Map.class, Map.class);
    nothingGiven.setAccessible(true);
    Object access =
        call(
            server.loadClass(SERVER + "cli.access.Access"),
            "from",
            nothingGiven.newInstance(Map.of(), Map.of()),
            null,
            null);
    return Facts.object()
        .put("--endpoints", String.join(",", texts(access, "endpoints")))
        .put("--dial-timeout", text(access, "dialTimeout"))
        .put("--command-timeout", text(access, "commandTimeout"));
  }

  /**
   * The settings of the driver, the ConfigSource, the Quarkus extension, the starter and the
   * adapters.
   */
  static Facts settings(Build build) throws IOException, ReflectiveOperationException {
    Facts facts = new Facts();
    try (URLClassLoader libraries =
        Build.loader(List.of(build.jar(Artifact.DRIVER), build.jar(Artifact.CONFIG_SOURCE)))) {
      for (Object property :
          libraries.loadClass("io.holdfast.driver.DriverProperty").getEnumConstants()) {
        ObjectNode fact = Facts.object().put("default", text(property, "defaultValue"));
        fact.put("kind", text(property, "kind"));
        fact.set("values", Facts.setOf(texts(property, "choices")));
        facts.put("driver property " + text(property, "propertyName"), fact);
      }
      for (Object setting : libraries.loadClass(CONFIG_SETTING).getEnumConstants()) {
        facts.put(
            text(setting, "key"), Facts.object().put("default", text(setting, "defaultValue")));
      }
    }
    try (ZipFile jar = new ZipFile(build.jar(Artifact.QUARKUS_DEPLOYMENT).toFile())) {
      ZipEntry model = jar.getEntry("META-INF/quarkus-config-doc/quarkus-config-model.json");
      addQuarkusSettings(Facts.JSON.readTree(jar.getInputStream(model)), facts);
    }
    try (ZipFile jar = new ZipFile(build.jar(Artifact.SPRING_BOOT_STARTER).toFile())) {
      ZipEntry metadata = jar.getEntry("META-INF/spring-configuration-metadata.json");
      for (JsonNode setting : Facts.JSON.readTree(jar.getInputStream(metadata)).get("properties")) {
        facts.put(
            "Spring property " + setting.get("name").asText(),
            Facts.object().put("default", setting.path("defaultValue").asText()));
      }
    }
    addRegistrationSettings(build, facts);
    addAdapterDefaults(build, facts);
    return facts;
  }

  /** These have no table, so this notes which names are read, and what results without them. */
  private static void addRegistrationSettings(Build build, Facts facts)
      throws IOException, ReflectiveOperationException {
    try (URLClassLoader adapters =
        Build.loader(List.of(build.jar(Artifact.ADAPTER_COMMON), build.jar(Artifact.DRIVER)))) {
      Class<?> type = adapters.loadClass("io.holdfast.adapters.internal.RegistrationSettings");
      Set<String> names = new TreeSet<>();
      Function<String, Optional<String>> registering =
          name -> {
            names.add(name);
            return Optional.of("true").filter(value -> name.endsWith(".register"));
          };
      Function<String, Optional<String>> nothing = name -> Optional.empty();
      Object defaults = ((Optional<?>) call(type, "read", registering)).orElseThrow();
      facts.put("settings of the registration", Facts.setOf(names));
      facts.put(
          "defaults of the registration",
          Facts.object()
              .put("register", ((Optional<?>) call(type, "read", nothing)).isPresent())
              .put("shutdown-delay", text(defaults, "shutdownDelay")));
    }
  }

  /** The settings of frameworks whose defaults an adapter changes. */
  private static void addAdapterDefaults(Build build, Facts facts) throws IOException {
    for (Artifact adapter : Artifact.ADAPTERS) {
      Properties defaults = new Properties();
      try (ZipFile jar = new ZipFile(build.jar(adapter).toFile())) {
        for (ZipEntry entry : jar.stream().toList()) {
          if (entry.getName().matches("(?!META-INF/maven/).*\\.properties")) {
            defaults.load(jar.getInputStream(entry));
          }
        }
      }
      for (String name : new TreeSet<>(defaults.stringPropertyNames())) {
        facts.put(
            name + " with " + adapter.id(),
            Facts.object().put("default", defaults.getProperty(name)));
      }
    }
  }

  private static void addQuarkusSettings(JsonNode model, Facts facts) {
    if (model.has("path") && !model.has("items")) {
      facts.put(
          model.get("path").get("property").asText(),
          Facts.object().put("default", model.path("defaultValue").asText()));
    }
    model.forEach(part -> addQuarkusSettings(part, facts));
  }

  /** Every service, message and enum of the client protocol, with numbers and types. */
  static Facts rpcs(Build build) throws IOException, ReflectiveOperationException {
    Facts facts = new Facts();
    try (ZipFile jar = new ZipFile(build.jar(Artifact.API).toFile());
        URLClassLoader api = Build.loader(List.of(build.jar(Artifact.API)))) {
      for (String name : jar.stream().map(ZipEntry::getName).sorted().toList()) {
        if (name.endsWith("Proto.class")) {
          Class<?> type = api.loadClass(name.replace(".class", "").replace('/', '.'));
          FileDescriptor file = (FileDescriptor) call(type, "getDescriptor");
          file.getServices().forEach(service -> addService(service, facts));
          file.getMessageTypes().forEach(message -> addMessage(message, facts));
          file.getEnumTypes().forEach(values -> addEnum(values, facts));
        }
      }
    }
    return facts;
  }

  private static void addService(ServiceDescriptor service, Facts facts) {
    ObjectNode methods = Facts.object();
    for (MethodDescriptor method : service.getMethods()) {
      methods.put(
          method.getName(),
          (method.isClientStreaming() ? "stream " : "")
              + method.getInputType().getFullName()
              + (method.isServerStreaming() ? " -> stream " : " -> ")
              + method.getOutputType().getFullName());
    }
    facts.put("service " + service.getFullName(), methods);
  }

  private static void addMessage(Descriptor message, Facts facts) {
    ObjectNode fields = Facts.object();
    for (FieldDescriptor field : message.getFields()) {
      String type =
          switch (field.getType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
          };
      fields.put(
          field.getName(), field.getNumber() + (field.isRepeated() ? " repeated " : " ") + type);
    }
    facts.put("message " + message.getFullName(), fields);
    message.getNestedTypes().forEach(nested -> addMessage(nested, facts));
    message.getEnumTypes().forEach(values -> addEnum(values, facts));
  }

  private static void addEnum(EnumDescriptor type, Facts facts) {
    ObjectNode values = Facts.object();
    type.getValues().forEach(value -> values.put(value.getName(), value.getNumber()));
    facts.put("enum " + type.getFullName(), values);
  }

  private static String text(Object target, String method) throws ReflectiveOperationException {
    return call(target, method).toString();
  }

  private static List<String> texts(Object target, String method)
      throws ReflectiveOperationException {
    return ((List<?>) call(target, method)).stream().map(Object::toString).toList();
  }

  /** Calls a method whatever its visibility; a static one if the target is a class. */
  private static Object call(Object target, String name, Object... arguments)
      throws ReflectiveOperationException {
    Class<?> type = target instanceof Class<?> given ? given : target.getClass();
    for (Method method : type.getDeclaredMethods()) {
      if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
        method.setAccessible(true);
        return method.invoke(target, arguments);
      }
    }
    throw new NoSuchMethodException(
        type.getName() + "." + name + " is gone; update Declarations, which reads it");
  }
}
