package io.holdfast.spring.internal.schema;

import io.holdfast.config.core.schema.SchemaTarget;
import io.holdfast.config.core.schema.Unchecked;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.Secrets;
import io.holdfast.formats.keys.SpringNames;
import io.holdfast.formats.schema.ApplicationSchema;
import io.holdfast.formats.schema.BoundNames;
import io.holdfast.formats.schema.PropertySchema;
import io.holdfast.formats.schema.PropertySchema.Trait;
import io.holdfast.formats.schema.RuntimeSchema;
import io.holdfast.formats.schema.RuntimeSchema.Setting;
import io.holdfast.formats.schema.ValueRules;
import io.holdfast.formats.schema.ValueType;
import io.holdfast.spring.internal.Declaration;
import io.holdfast.spring.internal.live.BeanTracker;
import io.holdfast.spring.internal.live.Provenance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Derives the schema of a Spring Boot application. Identically configured instances get equal
 * schemas.
 */
public final class SpringSchema {

  private static final Pattern REFERENCE = Pattern.compile("\\$\\{([^${}:]+)");
  private static final String TOO_LARGE = "the schema would be larger than 512 KiB";
  private static final String SETTINGS = "the settings of Spring Boot and libraries";

  private final Provenance provenance;
  private final Unchecked unchecked = new Unchecked();

  private final Metadata metadata;
  private final List<Draft> own = new ArrayList<>();
  private final Map<ConfigurableApplicationContext, List<Draft>> byContext = new LinkedHashMap<>();
  private final List<Setting> settings = new ArrayList<>();
  private final Set<String> mappings = new TreeSet<>();

  private SpringSchema(List<BeanTracker> contexts, Provenance provenance) {
    this.provenance = provenance;
    ConfigurableApplicationContext first = contexts.get(0).context();
    Conversions conversions = new Conversions(first.getBeanFactory());
    metadata = new Metadata(first, unchecked);
    contexts.stream().filter(one -> one.context().isActive()).forEach(this::addContext);
    settings.addAll(
        metadata.settings(
            conversions,
            RuntimeSchema.of(
                Stream.concat(
                        settings.stream(),
                        own.stream().filter(one -> !one.is(Trait.PLACEHOLDER)).map(Draft::setting))
                    .toList()),
            own.stream().filter(one -> one.is(Trait.CLOSED)).map(one -> one.name).toList()));
    unchecked.add(
        "what setters, constructors and libraries validate after conversion",
        "only types and constraints are declared");
    if (conversions.isReplaced()) {
      unchecked.add(SETTINGS, "the application has its own conversion service");
    }
  }

  /** The schema of a running instance. */
  public static ApplicationSchema build(
      List<BeanTracker> contexts, SchemaTarget target, Provenance provenance) {
    return new SpringSchema(contexts, provenance).finish(target, false);
  }

  /**
   * Returns a schema to write to a file, for use with any deployment. It ignores environment
   * variables and all other property sources that are not files.
   */
  public static ApplicationSchema buildForFile(
      List<BeanTracker> contexts, SchemaTarget target, Provenance provenance) {
    return new SpringSchema(contexts, provenance).finish(target, true);
  }

  /** Adds the properties of one context, which has its own converters and property sources. */
  private void addContext(BeanTracker tracker) {
    ConfigurableApplicationContext context = tracker.context();
    List<Declaration> declarations = tracker.declarations();
    if (declarations.isEmpty() && tracker.isAdopted()) {
      return;
    }
    int start = own.size();
    Conversions conversions = new Conversions(context.getBeanFactory());
    Expressions expressions = new Expressions(conversions, unchecked, own::add);
    declarations.stream()
        .filter(Declaration.Value.class::isInstance)
        .map(Declaration.Value.class::cast)
        .forEach(expressions::add);
    expressions.addSchedules(context.getBeanFactory());
    declarations.stream()
        .filter(Declaration.Group.class::isInstance)
        .map(Declaration.Group.class::cast)
        .sorted(Comparator.comparing(one -> one.prefix() + " " + one.target().getType()))
        .forEach(group -> add(group, context, conversions));
    byContext.put(context, new ArrayList<>(own.subList(start, own.size())));
  }

  private void add(
      Declaration.Group group, ConfigurableApplicationContext context, Conversions conversions) {
    ConfigurableListableBeanFactory beans = context.getBeanFactory();
    Binder current = Binder.get(context.getEnvironment());
    Class<?> type = group.target().getType().toClass();
    boolean fromFactory =
        Stream.of(beans.getBeanNamesForType(type, true, false))
            .anyMatch(
                name ->
                    beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition root
                        && root.getResolvedFactoryMethod() != null);
    boolean ofApplication =
        AutoConfigurationPackages.has(beans)
            && AutoConfigurationPackages.get(beans).stream()
                .anyMatch(name -> type.getName().startsWith(name + "."));
    boolean ofBoot = Metadata.OF_BOOT.matcher(group.prefix()).matches();
    if (ofApplication
        || BoundClass.isValidated(group)
        || BoundClass.isClosed(group)
        || !(ofBoot || metadata.describes(group.prefix()))) {
      own.addAll(BoundClass.of(group, fromFactory, conversions, current, unchecked));
      if (!ofBoot && !group.prefix().isEmpty()) {
        mappings.add(group.prefix());
      }
    } else {
      BoundClass.of(group, fromFactory, conversions, current, new Unchecked()).stream()
          .map(Draft::setting)
          .forEach(settings::add);
    }
  }

  private ApplicationSchema finish(SchemaTarget target, boolean forFile) {
    List<String> declared = own.stream().map(one -> one.name).toList();
    List<OtherSources> all = new ArrayList<>();
    byContext.forEach(
        (context, drafts) -> {
          OtherSources ofContext = new OtherSources(context, target, forFile, declared, unchecked);
          drafts.forEach(ofContext::complete);
          all.add(ofContext);
        });
    OtherSources sources = all.get(0);
    all.stream().skip(1).forEach(sources::include);
    RuntimeSchema runtime = target.runtimeAsListed(settings);
    Map<String, String> secrets = secrets(all);
    addIndirect(sources.packaged(), secrets.values(), runtime);
    own.stream().skip(declared.size()).forEach(sources::complete);
    Set<String> overridden =
        sources.overridden().stream().map(SpringNames::letters).collect(Collectors.toSet());
    for (Draft draft : own) {

      if (mayContainCode(draft)) {
        draft.traits.removeAll(
            Set.of(Trait.NO_EXPRESSION, Trait.OPERAND, Trait.SINGLE_QUOTED, Trait.DOUBLE_QUOTED));
      }
      draft.set(Trait.SECRET, secrets.containsKey(SpringNames.uniform(draft.name)));
    }
    Stream.concat(own.stream().map(Draft::property), settings.stream().map(Setting::property))
        .filter(
            one ->
                one.type() != ValueType.GROUP
                    && !one.is(Trait.ADVISORY)
                    && !one.name().contains("*")
                    && overridden.contains(SpringNames.letters(one.name())))
        .forEach(
            one ->
                unchecked.add(
                    Conversions.VALUE_OF, one.name(), "a property source above the store sets it"));
    own.sort(
        Comparator.comparing((Draft one) -> one.name)
            .thenComparing(
                one ->
                    List.of(
                            one.type,
                            one.javaType,
                            one.traits,
                            one.defaultValue,
                            one.group,
                            one.values,
                            one.constraints)
                        .toString()));
    ApplicationSchema schema = schema(target, sources, sources.provided(), runtime);
    if (!schema.fits()) {
      unchecked.add(SETTINGS + ", and whether a ${...} reference is defined", TOO_LARGE);
      schema = schema(target, sources, Optional.empty(), RuntimeSchema.NONE);
    }
    Unchecked.log(schema, target);
    return schema.withDefined(all.stream().flatMap(OtherSources::namesInFiles));
  }

  /**
   * Returns whether a property's value may contain SpEL. It may if the application allows SpEL for
   * this property. It also may if the property's default has a placeholder and SpEL is allowed for
   * any property, because the placeholder could refer to that one.
   */
  private boolean mayContainCode(Draft draft) {
    return provenance.allows(draft.name)
        || (provenance.allowsAny() && draft.defaultValue.orElse("").contains("${"));
  }

  private ApplicationSchema schema(
      SchemaTarget target,
      OtherSources sources,
      Optional<List<String>> provided,
      RuntimeSchema runtime) {
    return new ApplicationSchema(
        target.application(),
        target.version(),
        target.layers().profiles(),
        target.documents(),
        own.stream().map(Draft::property).map(target::asListed).distinct().toList(),
        List.copyOf(mappings),
        sources.overridden(),
        provided,
        target.layers().runtimeProfiles(),
        runtime,
        unchecked.lines(),
        Dialect.SPRING,
        ValueRules.UNSTATED,
        List.of());
  }

  /**
   * Adds two kinds of properties to the schema that the application's code does not declare. One is
   * framework settings whose value in the application's files has a placeholder. The other is
   * secrets that cannot be recognized by their names.
   *
   * @param packaged the values in the application's files, by property name
   * @param secrets the names of all properties that hold secrets
   */
  private void addIndirect(
      Map<String, String> packaged, Collection<String> secrets, RuntimeSchema runtime) {
    Set<String> declared = new HashSet<>();
    own.forEach(one -> declared.add(SpringNames.uniform(one.name)));
    Set<String> names = new TreeSet<>(secrets);
    names.removeIf(Secrets::isName);
    packaged.forEach(
        (name, value) -> {
          if (value.contains("${")
              && !name.contains("[")
              && runtime.findBound(BoundNames.pattern(name)).isPresent()) {
            names.add(name);
          }
        });
    for (String name : names) {
      if (declared.add(SpringNames.uniform(name))) {
        Optional<PropertySchema> setting =
            runtime.findBound(BoundNames.pattern(name)).map(Setting::property);
        Draft draft =
            new Draft(name, setting.map(PropertySchema::type).orElse(ValueType.UNCHECKED), "");
        setting.ifPresent(
            one -> {
              draft.traits.addAll(one.traits());
              draft.values.addAll(one.values());
            });
        own.add(draft);
      }
    }
  }

  /**
   * Finds the properties that hold secrets, judging by their names and default values, and all
   * properties that their placeholders refer to. Returns a map from each one's normalized name to
   * its name as written.
   */
  private Map<String, String> secrets(List<OtherSources> sources) {
    Map<String, List<String>> values = new HashMap<>();
    TreeSet<String> pending = new TreeSet<>();
    BiConsumer<String, String> add =
        (name, value) -> {
          String uniform = SpringNames.uniform(name);
          values.computeIfAbsent(uniform, first -> new ArrayList<>()).add(value);
          // The default in ${db.password:text} is a secret too. Secrets.isIn finds it, because it
          // looks like a "password: text" entry.
          if (Secrets.isName(name) || Secrets.isName(uniform) || Secrets.isIn(value)) {
            pending.add(name);
          }
        };
    sources.forEach(one -> one.packaged().forEach(add));
    own.forEach(one -> add.accept(one.name, one.defaultValue.orElse("")));
    Map<String, String> secrets = new HashMap<>();
    while (!pending.isEmpty()) {
      String name = pending.pollFirst();
      if (secrets.putIfAbsent(SpringNames.uniform(name), name) == null) {
        values.getOrDefault(SpringNames.uniform(name), List.of()).stream()
            .flatMap(value -> REFERENCE.matcher(value).results())
            .forEach(one -> pending.add(one.group(1)));
      }
    }
    return secrets;
  }
}
