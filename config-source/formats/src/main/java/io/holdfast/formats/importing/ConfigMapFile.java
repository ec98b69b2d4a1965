package io.holdfast.formats.importing;

import io.holdfast.formats.importing.FileKeys.Kind;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.DialectSigns;
import io.holdfast.formats.keys.ProfileNames;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.text.FileText;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Position;
import io.holdfast.formats.text.Remedy;
import io.holdfast.formats.text.Remedy.Option;
import io.holdfast.formats.text.Warnings;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads a Kubernetes ConfigMap as Quarkus does: an entry such as {@code application.yaml} is a file
 * of properties, and every other entry is one property, which wins over those files.
 */
final class ConfigMapFile {
  private static final Pattern APPLICATION_FILE =
      Pattern.compile("application(-[^.]+)?\\.(properties|ya?ml)");

  private ConfigMapFile() {}

  static boolean matches(List<Tree> documents) {
    return objects(documents).anyMatch(ConfigMapFile::isConfigMap);
  }

  /**
   * Returns the Kubernetes objects in the documents, unwrapping the lists that {@code kubectl get
   * -o yaml} writes.
   */
  private static Stream<Tree.Mapping> objects(List<Tree> documents) {
    return documents.stream()
        .filter(Tree.Mapping.class::isInstance)
        .map(Tree.Mapping.class::cast)
        .flatMap(
            one ->
                one.sequence("items")
                    .filter(items -> one.text("kind").orElse("").endsWith("List"))
                    .map(items -> objects(items.elements()))
                    .orElseGet(() -> Stream.of(one)));
  }

  private static boolean isConfigMap(Tree.Mapping object) {
    return object.text("kind").equals(Optional.of("ConfigMap"))
        && (object.mapping("metadata").isPresent() || object.mapping("data").isPresent());
  }

  private static String name(Tree.Mapping object) {
    return object.mapping("metadata").flatMap(metadata -> metadata.text("name")).orElse("");
  }

  /**
   * Infers from the ConfigMap's entry names and embedded files whether it is for Spring Boot or
   * SmallRye Config.
   */
  static Optional<Dialect> signs(List<Tree> documents, Optional<String> wanted) {
    return DialectSigns.of(
        members(choose(documents, wanted), "data").stream()
            .map(
                one ->
                    APPLICATION_FILE.matcher(one.name()).matches()
                        ? KeyRecords.scalar(one.value()).toString()
                        : one.name())
            .toList());
  }

  static FileKeys read(
      List<Tree> documents, ImportOptions options, Optional<Dialect> known, Warnings warnings) {
    Dialect dialect = known.orElse(Dialect.SMALLRYE);
    Tree.Mapping configMap = choose(documents, options.configMap());
    if (objects(documents).count() > 1) {
      warnings.add("the other objects in the file are skipped");
    }
    NavigableMap<String, Entry> properties = new TreeMap<>();
    Map<String, Entry> literals = new HashMap<>();
    List<Tree.Member> files = new ArrayList<>();
    for (Tree.Member member : members(configMap, "data")) {
      if (APPLICATION_FILE.matcher(member.name()).matches()) {
        files.add(member);
      } else {
        literals.put(
            member.name(),
            new Entry(member.name(), KeyRecords.scalar(member.value()), member.position()));
      }
    }
    // Later files win: a profile's file over the base file, and in Spring .properties over YAML.
    files.sort(
        Comparator.comparing((Tree.Member file) -> file.name().contains("-"))
            .thenComparing(file -> dialect == Dialect.SPRING && file.name().endsWith(".properties"))
            .thenComparing(Tree.Member::name));
    files.forEach(
        file ->
            ApplicationProperties.override(
                properties, embedded(file, known, options.asWritten(), warnings), dialect));
    for (Tree.Member member : members(configMap, "binaryData")) {
      literals.put(
          member.name(),
          new Entry(member.name(), KeyRecords.base64(member.value()), member.position()));
    }
    ApplicationProperties.override(properties, literals, dialect);
    return FileKeys.of(
        ("the Kubernetes ConfigMap " + name(configMap)).strip(),
        Kind.PROPERTIES,
        ApplicationProperties.nestedKeys(properties, dialect));
  }

  private static Tree.Mapping choose(List<Tree> documents, Optional<String> wanted) {
    List<Tree.Mapping> all = objects(documents).filter(ConfigMapFile::isConfigMap).toList();
    if (all.isEmpty()) {
      throw new InvalidFileException(Position.START, "expected an object with kind: ConfigMap");
    }
    List<Tree.Mapping> chosen =
        all.stream().filter(one -> wanted.map(name(one)::equals).orElse(true)).toList();
    if (chosen.size() != 1) {
      throw new InvalidFileException(
          (chosen.isEmpty() ? all.get(0) : chosen.get(1)).position(),
          "the file has the ConfigMaps "
              + all.stream().map(ConfigMapFile::name).collect(Collectors.joining(", ")),
          Option.CONFIG_MAP.to("choose one"));
    }
    return chosen.get(0);
  }

  private static List<Tree.Member> members(Tree.Mapping configMap, String field) {
    return configMap.mapping(field).map(Tree.Mapping::members).orElse(List.of());
  }

  private static Map<String, Entry> embedded(
      Tree.Member file, Optional<Dialect> known, boolean asWritten, Warnings warnings) {
    Dialect dialect = known.orElse(Dialect.SMALLRYE);
    String text = KeyRecords.scalar(file.value()).toString();
    String prefix =
        StoredDocument.profileOf(file.name()).map(one -> ProfileNames.under(one, "")).orElse("");
    Warnings own = new Warnings();
    Map<String, Entry> properties = new HashMap<>();
    try {
      Syntax syntax = Syntax.ofName(file.name()).orElseThrow();
      Supplier<List<Section>> parser = () -> dialect.sections(syntax, text, own);
      List<Section> sections =
          asWritten
              ? parser.get()
              : CheckoutContent.parse(
                  text.getBytes(StandardCharsets.UTF_8), syntax == Syntax.PROPERTIES, parser);
      SpringChecks.check(syntax, new FileText(text, StandardCharsets.UTF_8), sections, known, own);
      for (Entry entry : ApplicationProperties.merge(sections, dialect, own).values()) {
        String name = prefix + entry.name();
        properties.put(name, new Entry(name, entry.value(), file.position()));
      }
    } catch (InvalidFileException invalid) {
      throw new InvalidFileException(
          file.position(),
          "in " + file.name() + ", " + invalid.getMessage(),
          invalid.remedies().stream().map(ConfigMapFile::forEntry).toArray(Remedy[]::new));
    }
    own.messages()
        .forEach(
            one ->
                warnings.add(
                    "in " + file.name() + ", " + one.text(),
                    one.remedies().toArray(Remedy[]::new)));
    return properties;
  }

  private static Remedy forEntry(Remedy remedy) {
    return remedy.option() == Option.DOCUMENT
        ? Option.DOCUMENT.to("store this entry whole, after saving it as a file")
        : remedy;
  }
}
