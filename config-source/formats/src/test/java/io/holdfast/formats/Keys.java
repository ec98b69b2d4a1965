package io.holdfast.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.formats.exporting.Export;
import io.holdfast.formats.exporting.Export.Style;
import io.holdfast.formats.importing.ImportOptions;
import io.holdfast.formats.importing.ImportPlan;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.keys.Precedence;
import io.holdfast.formats.keys.StoredClaim;
import io.holdfast.formats.keys.StoredKey;
import io.holdfast.formats.keys.StoredKey.Profiles;
import io.holdfast.formats.keys.StoredValue;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.text.Message;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Remedy;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.smallrye.config.common.MapBackedConfigSource;
import io.smallrye.config.source.yaml.YamlConfigSource;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.spi.ConfigSource;

/** Keys as a caller of this module hands them over, and what the application shop sees of them. */
final class Keys {
  static final String SHOP = "config/shop/";

  private final SortedMap<Octets, StoredValue> stored = new TreeMap<>();
  private long revision;
  private List<String> notes = List.of();

  Keys put(String key, String value) {
    return put(Octets.utf8(key), StoredValue.of(Octets.utf8(value), Optional.empty()));
  }

  Keys put(Octets key, StoredValue value) {
    stored.put(key, new StoredValue(value.value(), value.contentType(), ++revision));
    return this;
  }

  Keys importing(String name, String text) {
    return importing(new ImportOptions(name), text);
  }

  Keys importing(ImportOptions options, String text) {
    return importing(SHOP, options, text.getBytes(StandardCharsets.UTF_8));
  }

  Keys importing(String folder, ImportOptions options, byte[] content) {
    ImportPlan plan = new ImportPlan(content, folder, options);
    plan.changes(stored)
        .forEach(
            (key, after) -> after.ifPresentOrElse(one -> put(key, one), () -> stored.remove(key)));
    notes = plan.notes();
    return this;
  }

  String export(Style style, Syntax syntax) {
    Export export = new Export(SHOP, style, syntax, true);
    SortedMap<Octets, StoredValue> read = new TreeMap<>(stored);
    read.keySet()
        .removeIf(key -> export.prefixes().stream().map(Octets::utf8).noneMatch(key::startsWith));
    String text = export.write(read);
    notes = export.notes();
    return text;
  }

  /** Those of the last import or export. */
  String notes() {
    return String.join("\n", notes);
  }

  /** As {@code holdfast import} prints it. */
  static String worded(IllegalArgumentException error) {
    return Message.of(error).worded(Remedy.FLAGS);
  }

  /** Counts every write. */
  long revision() {
    return revision;
  }

  /** Values by key, without {@code config/}. */
  Map<String, String> texts() {
    Map<String, String> texts = new TreeMap<>();
    stored.forEach(
        (key, one) ->
            texts.put(key.toString().replaceFirst("^config/", ""), one.value().toString()));
    return texts;
  }

  /** Values and content types by key. */
  Map<Octets, StoredValue> contents() {
    Map<Octets, StoredValue> contents = new TreeMap<>();
    stored.forEach((key, one) -> contents.put(key, StoredValue.of(one.value(), one.contentType())));
    return contents;
  }

  Map<String, StoredClaim> winners(String... strongestFirst) {
    return winners(Dialect.SMALLRYE, strongestFirst);
  }

  Map<String, StoredClaim> winners(Dialect dialect, String... strongestFirst) {
    List<String> profiles = List.of(strongestFirst);
    List<Octets> layers =
        Stream.concat(profiles.stream().map(one -> "config/shop," + one + "/"), Stream.of(SHOP))
            .map(Octets::utf8)
            .toList();
    List<StoredClaim> claims = new ArrayList<>();
    stored.forEach(
        (key, value) -> {
          for (int layer = 0; layer < layers.size(); layer++) {
            if (key.startsWith(layers.get(layer))) {
              StoredKey.Reading reading =
                  new StoredKey(key, layers.get(layer).length(), value, true, dialect)
                      .read(layer, Profiles.of(profiles), List::of);
              assertEquals(Optional.empty(), reading.problem(), key.toString());
              claims.addAll(reading.claims());
            }
          }
        });
    return Precedence.winners(claims, dialect);
  }

  Map<String, String> seen(String... strongestFirst) {
    Map<String, String> listed = new HashMap<>();
    winners(strongestFirst).values().stream()
        .filter(claim -> claim.property().isListed())
        .forEach(claim -> listed.put(claim.name(), claim.property().value()));
    return properties(new MapBackedConfigSource("store", listed) {}, strongestFirst);
  }

  /** What SmallRye Config reads from the file itself. */
  static Map<String, String> fromFile(String name, String text, String... strongestFirst) {
    if (!name.endsWith(".properties")) {
      return properties(new YamlConfigSource(name, text), strongestFirst);
    }
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return properties(new PropertiesConfigSource(properties, name), strongestFirst);
  }

  private static Map<String, String> properties(ConfigSource source, String... strongestFirst) {
    List<String> profiles = new ArrayList<>(List.of(strongestFirst));
    Collections.reverse(profiles);
    SmallRyeConfig config =
        new SmallRyeConfigBuilder().withProfiles(profiles).withSources(source).build();
    Map<String, String> properties = new TreeMap<>();
    for (String name : config.getPropertyNames()) {
      if (!name.startsWith("%")) {
        properties.put(name, config.getConfigValue(name).getValue());
      }
    }
    return properties;
  }
}
