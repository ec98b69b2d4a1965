package io.holdfast.config.internal.schema;

import io.holdfast.config.core.schema.Limits;
import io.holdfast.config.core.schema.SchemaTarget;
import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.config.internal.RuntimeSettings;
import io.holdfast.config.internal.SmallRyeArrays;
import io.holdfast.config.internal.framework.SmallRyeVersions;
import io.holdfast.config.internal.schema.PropertyPath.Flag;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.Constraint;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.RuntimeSchema;
import io.holdfast.formats.schema.RuntimeSchema.Setting;
import io.holdfast.formats.schema.ValueRules;
import io.holdfast.formats.schema.ValueType;
import java.lang.reflect.AnnotatedType;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/**
 * Derives the schema of an application. Replicas with the same code and settings get identical
 * schemas.
 */
final class SchemaBuilder {
  private static final System.Logger LOG = System.getLogger(SchemaBuilder.class.getName());
  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^${}:]+)");

  private static final String REFERENCES = "whether a ${...} reference is defined";
  private static final String TOO_LARGE = "the schema would be larger than 512 KiB";

  private final Application application;
  private final NeighborSources surroundings;
  private final Map<Declaration, Conversion> schedules;
  private final Implementation implementation;
  private final Set<Declaration> faultTolerance;
  private final RuntimeMappings runtimeMappings;
  private final List<Declaration> declarations;
  private final Set<String> secrets = new HashSet<>();
  private final Unchecked unchecked = new Unchecked();

  /**
   * The reason why a config interceptor or filter may supply, change or rename any value; empty if
   * none can.
   */
  private final Optional<String> interception;

  private final Optional<String> whyNoValues;
  private final Optional<String> whyNamesAreMissing;

  private SchemaBuilder(Application application, NeighborSources surroundings) {
    this.application = application;
    this.surroundings = surroundings;
    this.runtimeMappings = new RuntimeMappings(application.config());
    this.schedules = Schedules.of(application);
    Set<String> scheduled = new HashSet<>(namesOf(schedules.keySet()));
    this.implementation = application.implementation();
    this.faultTolerance = FaultTolerance.of(application);
    Stream<Declaration> own =
        Stream.concat(
                Declarations.of(application, application.usages()).stream()
                    .filter(one -> !(one.is(Flag.UNCHECKED) && scheduled.contains(one.name()))),
                schedules.keySet().stream())
            .filter(one -> !one.name().isEmpty() && !runtimeMappings.isSetting(one.name()));
    this.declarations = Stream.concat(own, faultTolerance.stream()).toList();
    this.interception = Interceptors.deviation(application.config());
    interception.ifPresent(
        reason ->
            LOG.log(
                System.Logger.Level.WARNING,
                "the schema of this application marks every property as unchecked: {0}",
                reason));
    this.whyNoValues =
        implementation == Implementation.OTHER
            ? Optional.of("the store does not know this implementation of MicroProfile Config")
            : interception;
    this.whyNamesAreMissing = surroundings.whyNamesAreMissing(namesOf(declarations));
    findSecrets();
  }

  /**
   * Builds the schema of an application, describing each module with its own sources and
   * converters.
   */
  static ApplicationSchema build(
      List<Application> modules,
      SchemaTarget target,
      Function<Config, NeighborSources> surroundings) {
    List<SchemaBuilder> builders =
        modules.stream()
            .map(one -> new SchemaBuilder(one, surroundings.apply(one.config())))
            .toList();
    ApplicationSchema schema =
        builders.stream()
            .map(one -> one.schema(target))
            .sorted(Comparator.comparing(ApplicationSchema::id))
            .reduce(ApplicationSchema::withModule)
            .orElseThrow()
            .withDefined(builders.stream().flatMap(one -> one.surroundings.namesInFiles()));
    Unchecked.log(schema, target);
    return schema;
  }

  private static List<String> namesOf(Collection<Declaration> declared) {
    return declared.stream().map(Declaration::name).toList();
  }

  private boolean isChecked() {
    return whyNoValues.isEmpty();
  }

  /**
   * Builds one module's schema. If it exceeds the size limit, the settings of the runtime, such as
   * {@code quarkus.*}, are dropped first. The application's own properties are always kept.
   */
  private ApplicationSchema schema(SchemaTarget target) {
    whyNoValues.ifPresent(reason -> unchecked.add("any value", reason));
    interception
        .or(surroundings::whyValuesAreHidden)
        .ifPresent(reason -> unchecked.add("whether a property is required", reason));
    List<PropertySchema> properties =
        declarations.stream()
            .map(this::property)
            .distinct()
            .sorted(Comparator.comparing(PropertySchema::name).thenComparing(SchemaBuilder::text))
            .toList();
    Optional<List<String>> provided = provided();
    Unchecked all = new Unchecked(unchecked);
    ApplicationSchema schema = schema(target, properties, provided, runtimeSettings(all), all);
    if (!schema.fits()) {
      unchecked.add("the settings of the runtime", TOO_LARGE);
      schema = schema(target, properties, provided, List.of(), unchecked);
    }
    Unchecked brief = new Unchecked();
    brief.add("the settings of the runtime, and perhaps more", TOO_LARGE);
    if (!schema.fits()) {
      schema = schema(target, properties, provided, List.of(), brief);
    }
    if (!schema.fits()) {
      brief.add(REFERENCES, TOO_LARGE);
      schema = schema(target, properties, Optional.empty(), List.of(), brief);
    }
    return schema;
  }

  private ApplicationSchema schema(
      SchemaTarget target,
      List<PropertySchema> properties,
      Optional<List<String>> provided,
      List<Setting> settings,
      Unchecked reasons) {
    RuntimeSchema runtime = target.runtimeAsListed(settings);
    return new ApplicationSchema(
        target.application(),
        target.version(),
        target.layers().profiles(),
        target.documents(),
        Stream.concat(properties.stream(), withExpressions(runtime)).map(target::asListed).toList(),
        isChecked() && application.reportsUnknown() ? mappings() : List.of(),
        overridden(settings, runtime, reasons),
        provided,
        surroundings.profiles(),
        runtime,
        reasons.lines(),
        Dialect.SMALLRYE,
        rules(),
        List.of());
  }

  private ValueRules rules() {
    return application.smallRye() && SmallRyeVersions.hasBackslashEscapes()
        ? ValueRules.SMALLRYE_4
        : implementation.rules();
  }

  private Optional<List<String>> provided() {
    Optional<String> whyUnknown =
        whyNoValues.or(() -> whyNamesAreMissing).or(surroundings::whyProvidedAreUnknown);
    if (whyUnknown.isPresent()) {
      unchecked.add(REFERENCES, whyUnknown.get());
      if (declarations.stream().anyMatch(one -> isMemberOfEntry(one.name()))) {
        unchecked.add("the required members of map entries and list elements", whyUnknown.get());
      }
      return Optional.empty();
    }
    return Optional.of(
        surroundings.provided(
            namesOf(
                declarations.stream()
                    .filter(one -> implementation == Implementation.SMALLRYE)
                    .filter(one -> one.annotated().isPresent() && one.defaultValue().isPresent())
                    .toList())));
  }

  private static boolean isMemberOfEntry(String name) {
    return name.contains("*") && !name.endsWith("*");
  }

  private List<Setting> runtimeSettings(Unchecked reasons) {
    if (!isChecked()) {
      return List.of();
    }
    List<Setting> settings = new ArrayList<>(runtimeMappings.read(reasons));
    if (!settings.isEmpty()) {
      reasons.add(
          "missing settings of Quarkus, and what an extension validates after conversion",
          "its config mappings have only the types");
    }
    settings.addAll(
        LibrarySettings.of(application, runtimeMappings, RuntimeSchema.of(settings), reasons));
    if (!settings.isEmpty()) {
      reasons.add(
          "the settings that the runtime or a library only looks up",
          "nothing declares their types");
    }
    return settings;
  }

  /**
   * Returns schema entries for the runtime's settings that the application's files set to an
   * expression, as in {@code quarkus.http.port=${port}}. The expression becomes the entry's
   * default, so that the store can check a new value of {@code port} against the setting's type.
   */
  private Stream<PropertySchema> withExpressions(RuntimeSchema runtime) {
    return surroundings.expressionsInFiles().entrySet().stream()
        .filter(one -> !secrets.contains(one.getKey()) && !Secrets.isIn(one.getValue()))
        .filter(one -> declarations.stream().noneMatch(own -> own.name().equals(one.getKey())))
        .flatMap(
            one ->
                runtime.find(one.getKey()).stream()
                    .filter(setting -> setting.canRefuse() && setting.aliases() == 0)
                    .map(setting -> setting.property().withDefault(one.getValue())));
  }

  /**
   * Returns the names of the properties whose stored value has no effect, because a higher-priority
   * config source sets them. If a runtime setting has several names (aliases) and one of them is
   * overridden, all are returned.
   *
   * @param reasons collects why the store does not check these properties
   */
  private List<String> overridden(
      List<Setting> settings, RuntimeSchema runtime, Unchecked reasons) {
    List<Setting> checked = settings.stream().filter(Setting::canRefuse).toList();
    Set<String> declared = new HashSet<>(namesOf(declarations));
    checked.forEach(setting -> declared.add(setting.property().name()));
    Set<String> names =
        surroundings.overridden(
            declared, name -> runtime.find(name).filter(Setting::canRefuse).isPresent());
    names.stream()
        .filter(name -> declared.contains(name) || RuntimeSettings.hasPrefix(name))
        .forEach(
            name -> reasons.add("the value of", name, "a config source above the store sets it"));
    Set<Integer> groups =
        checked.stream()
            .filter(setting -> setting.aliases() != 0 && names.contains(setting.property().name()))
            .map(Setting::aliases)
            .collect(Collectors.toSet());
    checked.stream()
        .filter(setting -> groups.contains(setting.aliases()))
        .forEach(setting -> names.add(setting.property().name()));
    return List.copyOf(names);
  }

  /**
   * Returns a deterministic text for a property. The record's own text depends on set order, which
   * differs between JVMs.
   */
  private static String text(PropertySchema property) {
    return List.of(
            property.type(),
            property.javaType(),
            new TreeSet<>(property.traits()),
            property.defaultValue(),
            property.group(),
            property.values(),
            property.constraints())
        .toString();
  }

  private List<String> mappings() {
    return application.usages().stream()
        .filter(Usage.Group.class::isInstance)
        .map(Usage.Group.class::cast)
        .filter(group -> group.type().isInterface())
        .map(Usage.Group::prefix)
        .filter(prefix -> !prefix.isEmpty() && !RuntimeSettings.isOne(prefix + "."))
        .distinct()
        .sorted()
        .toList();
  }

  private PropertySchema property(Declaration declared) {
    String name = declared.name();
    Conversion conversion = conversion(declared);
    if (isChecked()) {
      conversion.whyUnchecked().ifPresent(reason -> unchecked.add("the value of", name, reason));
    }
    NeighborSources.Fallback fallback =
        interception.isPresent()
            ? NeighborSources.Fallback.UNKNOWN
            : surroundings.fallback(declared, whyNamesAreMissing.isEmpty());
    boolean optional =
        declared.isOptional()
            || (implementation == Implementation.SMALLRYE && conversion.acceptsEmpty());
    if (isMemberOfEntry(name)
        && !optional
        && declared.defaultValue().isEmpty()
        && surroundings.hasUnusualMatch(name)) {
      unchecked.add(
          "whether an entry lacks",
          name,
          "another config source sets it with quotes, an index or an unusual name");
    }
    Set<Trait> traits = traitsOfRuntime(declared, fallback);
    Map.of(
            Trait.LIST,
            conversion.list(),
            Trait.ARRAY,
            conversion.list() && !getsElements(declared),
            Trait.MAY_BE_EMPTY,
            optional || conversion.acceptsEmpty(),
            Trait.SECRET,
            secrets.contains(name),
            Trait.RESTART_REQUIRED,
            declared.is(Flag.RESTART_REQUIRED),
            Trait.REQUIRED,
            !optional
                && !declared.is(Flag.NOT_REQUIRED)
                && !declared.is(Flag.ON_DEMAND)
                && !name.endsWith("*")
                && !fallback.exists()
                && !surroundings.isOverridden(name))
        .forEach(
            (trait, holds) -> {
              if (holds) {
                traits.add(trait);
              }
            });
    return new PropertySchema(
        name,
        conversion.type(),
        declared.javaType(),
        traits,
        fallback.text(),
        declared.place().group().filter(group -> !group.isEmpty()),
        conversion.constants(),
        constraints(declared, conversion.type()));
  }

  private boolean getsElements(Declaration declared) {
    return declared.is(Flag.LIST)
        || (application.smallRye()
            && declared.annotated().isEmpty()
            && SmallRyeArrays.getsElements(declared.declared()));
  }

  /**
   * Returns the schema traits that describe how this runtime reads the property differently from a
   * recent SmallRye Config.
   */
  private Set<Trait> traitsOfRuntime(Declaration declared, NeighborSources.Fallback fallback) {
    Set<Trait> traits = EnumSet.noneOf(Trait.class);
    if (implementation == Implementation.SMALLRYE) {
      if (declared.element() == URI.class
          && application
              .config()
              .getConverter(URI.class)
              .filter(one -> one.getClass().getSimpleName().equals("ConstructorConverter"))
              .isPresent()) {
        traits.add(Trait.UNTRIMMED);
      }
      // Open Liberty's SmallRye release prefers the comma-separated value to indexed properties.
      if (!application.smallRye() && declared.is(Flag.LIST)) {
        traits.add(Trait.ARRAY);
      }
      return traits;
    }
    boolean payara = implementation == Implementation.PAYARA;
    // Allow an empty stored value if the property has a default, because the runtime then uses the
    // default. On Payara, a value in a lower-priority source has the same effect.
    if (declared.is(Flag.NOT_REQUIRED)
        || (payara && fallback.exists())
        || declared
            .defaultValue()
            .filter(text -> !text.isEmpty() || declared.is(Flag.LIST))
            .isPresent()) {
      traits.add(Trait.MAY_BE_EMPTY);
    }
    if (payara
        && (declared.isOptionalNumber()
            || (declared.isOptional() && declared.element() == Character.class))) {
      traits.add(Trait.MAY_BE_BLANK);
    }
    if (declared.is(Flag.LOOKUP)) {
      traits.add(Trait.LOOKUP);
    }
    return traits;
  }

  private Conversion conversion(Declaration declared) {
    if (whyNoValues.isPresent()) {
      return Conversion.unknown(declared, whyNoValues.get());
    }
    if (isPartOfInlineMap(declared)) {
      return Conversion.unknown(declared, "another config source sets the whole map");
    }
    return schedules.containsKey(declared)
        ? schedules.get(declared)
        : Conversion.of(declared, application.config());
  }

  /**
   * Returns whether a declaration stands for the entries of an injected map, such as {@code
   * limits.*}, although another config source sets the whole map as one value, as in {@code
   * limits=a=1;b=2}. The runtime then ignores properties for single entries.
   */
  private boolean isPartOfInlineMap(Declaration declared) {
    String name = declared.name();
    return declared.annotated().isEmpty()
        && name.endsWith(".*")
        && surroundings.has(name.substring(0, name.length() - 2));
  }

  private List<Constraint> constraints(Declaration declared, ValueType type) {
    if (faultTolerance.contains(declared)) {
      return FaultTolerance.constraints(declared);
    }
    if (!declared.is(Flag.VALIDATED) || type == ValueType.UNCHECKED) {
      return List.of();
    }
    AnnotatedType member = declared.annotated().orElseThrow();
    // Leave the constraints of a string with a custom converter unchecked. They apply to the
    // converter's result, which may differ from the stored text, for example by trimming.
    if (type == ValueType.STRING && declared.converter().isPresent()) {
      unchecked.add("the constraints of", declared.name(), "they apply to the converted text");
      return List.of();
    }
    Limits.unsupported(member)
        .forEach(
            one -> unchecked.add(one + " on", declared.name(), "the store has no such constraint"));
    return Limits.of(member, type);
  }

  /** Finds the secret properties, including those that a secret refers to with an expression. */
  private void findSecrets() {
    Map<String, List<Declaration>> byName =
        declarations.stream().collect(Collectors.groupingBy(Declaration::name));
    Deque<String> pending = new ArrayDeque<>();
    surroundings.names().filter(Secrets::isName).forEach(pending::add);
    for (Declaration one : declarations) {
      if (one.is(Flag.SECRET)
          || Secrets.isName(one.name())
          || application.declaredSecret().test(one.name())
          || Stream.concat(one.defaultValue().stream(), surroundings.values(one.name()))
              .anyMatch(Secrets::isIn)) {
        pending.add(one.name());
      }
    }
    while (!pending.isEmpty()) {
      String name = pending.remove();
      if (secrets.add(name)) {
        Stream.concat(
                byName.getOrDefault(name, List.of()).stream()
                    .flatMap(one -> one.defaultValue().stream()),
                surroundings.values(name))
            .flatMap(value -> REFERENCE.matcher(value).results())
            .forEach(reference -> pending.add(reference.group(1)));
      }
    }
  }
}
