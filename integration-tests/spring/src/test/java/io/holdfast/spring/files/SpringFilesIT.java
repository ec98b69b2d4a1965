package io.holdfast.spring.files;

import io.holdfast.formats.exporting.Export;
import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.importing.ImportPlan;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.Precedence;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredDocument;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.formats.layers.Layer;
import io.holdfast.formats.parse.ProfileExpression;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Warnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/**
 * Spring binds the same values from files as from their keys, their documents and their exports.
 * {@code -Dspring.files.seeds} sets the number of generated applications, and {@code
 * -Dspring.files} names a folder with one subfolder of {@code application*} files for each other
 * one.
 */
@Tag("process")
@Tag("spring-features")
class SpringFilesIT {
  private static final String ORDERS = "config/orders/";
  private static final Optional<Dialect> SPRING = Optional.of(Dialect.SPRING);

  @TempDir Path work;

  @Test
  void everyFormBindsLikeTheFiles() throws IOException {
    for (int seed = 0; seed < Integer.getInteger("spring.files.seeds", 12); seed++) {
      RandomSpringFiles files = new RandomSpringFiles(new Random(seed));
      Path folder = Files.createDirectory(work.resolve("seed-" + seed));
      // Keys from a section would win over a profile's document, which an import only warns of.
      boolean base = seed % 2 == 0;
      boolean both = seed % 4 == 0;
      for (String stem : List.of("application", "application-a")) {
        boolean yaml = files.random().nextInt(3) > 0;
        Files.writeString(
            folder.resolve(stem + (yaml ? ".yml" : ".properties")),
            files.file(yaml, stem.contains("-") ? both : base));
      }
      compare(folder);
    }
    String others = System.getProperty("spring.files");
    for (Path folder : others == null ? List.<Path>of() : list(Path.of(others))) {
      compare(folder);
    }
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.sorted().toList();
    }
  }

  private void compare(Path folder) throws IOException {
    Set<String> profiles = new TreeSet<>(Set.of("default", "other"));
    StringBuilder texts = new StringBuilder();
    for (Path file : list(folder)) {
      String name = file.getFileName().toString();
      String text = Files.readString(file);
      texts.append('\n').append(file).append('\n').append(text);
      StoredDocument.profileOf(name).ifPresent(profiles::add);
      Dialect.SPRING
          .sections(Syntax.ofName(name).orElseThrow(), text, new Warnings())
          .forEach(
              section ->
                  section.condition().map(ProfileExpression::names).ifPresent(profiles::addAll));
    }
    Map<String, List<PropertySource<?>>> expected = new HashMap<>();
    for (boolean documents : List.of(false, true)) {
      if (documents) {
        // Layers follow the order of the active profiles, and only documents that of the sections.
        profiles.add("b,a");
      }
      SortedMap<Octets, StoredValue> stored = imported(folder, documents);
      List<Path> exports =
          List.of(exported(stored, Syntax.YAML), exported(stored, Syntax.PROPERTIES));
      for (String active : profiles) {
        List<PropertySource<?>> original =
            expected.computeIfAbsent(active, any -> BoundValues.load(folder, active));
        String what = (documents ? "documents" : "keys") + " under " + active + texts;
        BoundValues.assertSame(original, List.of(read(stored, active)), what);
        for (Path export : exports) {
          BoundValues.assertSame(original, BoundValues.load(export, active), "export of " + what);
        }
      }
    }
  }

  private static SortedMap<Octets, StoredValue> imported(Path folder, boolean documents)
      throws IOException {
    SortedMap<Octets, StoredValue> stored = new TreeMap<>();
    List<Path> files = new ArrayList<>(list(folder));
    // The files of profiles come last.
    Collections.reverse(files);
    for (Path file : files) {
      ImportOptions options =
          new ImportOptions(file.toString()).withDialect(Dialect.SPRING).withDocument(documents);
      new ImportPlan(Files.readAllBytes(file), ORDERS, options)
          .changes(stored)
          .forEach(
              (key, after) ->
                  stored.compute(
                      key,
                      (same, old) ->
                          after.map(one -> one.at(files.indexOf(file) + 1L)).orElse(null)));
    }
    return stored;
  }

  private Path exported(SortedMap<Octets, StoredValue> stored, Syntax syntax) throws IOException {
    Path folder = Files.createTempDirectory(work, "export");
    Files.writeString(
        folder.resolve("application." + syntax),
        new Export(ORDERS, Export.Style.APPLICATION, syntax, true)
            .withDialect(SPRING)
            .write(stored));
    return folder;
  }

  /** Decides each root alone, as the starter and the server do. */
  private static PropertySource<?> read(SortedMap<Octets, StoredValue> stored, String active) {
    List<String> profiles = new ArrayList<>(List.of(active.split(",", -1)));
    Collections.reverse(profiles);
    List<String> layers = new ApplicationKeys("config/", "orders").layers(profiles);
    List<StoredClaim> claims = new ArrayList<>();
    stored.forEach(
        (key, value) -> {
          String layer = Layer.of(key.toString()).orElseThrow().prefix();
          if (layers.contains(layer)) {
            claims.addAll(
                new StoredKey(key, layer.length(), value, true, Dialect.SPRING)
                    .read(layers.indexOf(layer), StoredKey.Profiles.of(profiles), List::of)
                    .claims());
          }
        });
    Map<String, Object> values = new HashMap<>();
    claims.stream()
        .collect(Collectors.groupingBy(claim -> Dialect.SPRING.root(claim.name())))
        .values()
        .stream()
        .flatMap(rivals -> Precedence.winners(rivals, Dialect.SPRING).values().stream())
        .filter(claim -> claim.property().isListed())
        .forEach(claim -> values.put(claim.name(), claim.property().value()));
    return new MapPropertySource("store", values);
  }
}
