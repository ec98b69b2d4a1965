package io.holdfast.formats.importing;

import io.holdfast.formats.importing.FileKeys.Kind;
import io.holdfast.formats.importing.ImportOptions.Names;
import io.holdfast.formats.keys.Dialect;
import io.holdfast.formats.parse.Entry;
import io.holdfast.formats.parse.Limits;
import io.holdfast.formats.parse.Section;
import io.holdfast.formats.parse.Syntax;
import io.holdfast.formats.parse.Tree;
import io.holdfast.formats.text.InvalidFileException;
import io.holdfast.formats.text.Octets;
import io.holdfast.formats.text.Remedy.Option;
import io.holdfast.formats.text.Warnings;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts a YAML or JSON file to store keys. The file is either an export with one entry for each
 * key, or an application's configuration file.
 */
final class TreeFile {
  private final Syntax syntax;
  private final int length;
  private final Dialect dialect;
  private final Warnings warnings;

  TreeFile(Syntax syntax, int length, Dialect dialect, Warnings warnings) {
    this.dialect = dialect;
    this.syntax = syntax;
    this.length = length;
    this.warnings = warnings;
  }

  FileKeys asWritten(List<Tree.Mapping> documents) {
    Map<String, Octets> keys = new HashMap<>();
    Limits limits = new Limits(length);
    documents.forEach(document -> addMembers(keys, "", document, limits));
    if (documents.size() > 1) {
      warnings.add("with names as keys all documents apply, whatever profile they name");
    }
    return FileKeys.of(syntax.label() + " with keys as written", Kind.KEYS, keys);
  }

  /**
   * Returns the file's properties, one section for each YAML document. SmallRye Config normally
   * quotes a YAML name with dots, so that {@code a.b} becomes {@code "a.b"}. In a file without
   * nesting, this method leaves such a name unquoted.
   */
  List<Section> sections(List<Tree.Mapping> documents, Optional<Names> names) {
    return dialect == Dialect.SMALLRYE && isFlat(documents, names)
        ? List.of(flatSection(documents.get(0)))
        : dialect.sections(List.copyOf(documents), length, warnings);
  }

  private static Section flatSection(Tree.Mapping document) {
    Map<String, Entry> entries = new LinkedHashMap<>();
    for (Tree.Member member : document.members()) {
      if (member.value() instanceof Tree.Scalar scalar) {
        entries.put(member.name(), new Entry(member.name(), scalar.value(), member.position()));
      }
    }
    return new Section(entries);
  }

  FileKeys read(List<Tree.Mapping> documents, List<Section> sections, Optional<Names> names) {
    if (isFlat(documents, names) && !Section.hasConditions(sections)) {
      return flat(documents.get(0));
    }
    if (dialect == Dialect.SMALLRYE && names.isEmpty() && !Section.hasConditions(sections)) {
      documents.forEach(this::warnOfNames);
    }
    return FileKeys.of(
        syntax.label() + (documents.size() > 1 ? " with " + documents.size() + " documents" : ""),
        Kind.PROPERTIES,
        ApplicationProperties.nestedKeys(
            ApplicationProperties.merge(sections, dialect, warnings), dialect));
  }

  private boolean isFlat(List<Tree.Mapping> documents, Optional<Names> names) {
    return names.isEmpty()
        && documents.size() == 1
        && documents.get(0).members().stream()
            .allMatch(
                member ->
                    !member.nullName()
                        && !(dialect == Dialect.SPRING
                            && ApplicationProperties.SLASH_IN_MAP_KEY.matcher(member.name()).find())
                        && !Section.isCondition(member.name())
                        && (member.value() instanceof Tree.Scalar
                            || member.value() instanceof Tree.Null));
  }

  /**
   * Reads a file without nesting. Each name, such as {@code mail/host}, becomes a key unchanged.
   */
  private FileKeys flat(Tree.Mapping document) {
    Map<String, Octets> keys = new HashMap<>();
    Limits limits = new Limits(length);
    boolean export = false;
    for (Tree.Member member : document.members()) {
      limits.count(0, member.position());
      if (member.value() instanceof Tree.Scalar scalar) {
        keys.put(member.name(), scalar.value());
      } else if (dialect == Dialect.SPRING) {
        keys.put(member.name(), Octets.EMPTY);
      }
      export |= member.name().contains("/");
    }
    if (keys.keySet().stream().anyMatch(name -> name.contains("/") || name.contains("."))) {
      return FileKeys.of(
          "flat " + syntax.label() + " whose names are keys",
          export ? Kind.FLAT_EXPORT : Kind.FLAT,
          keys,
          Option.NAMES.as("properties", "read them as an application does"));
    }
    return FileKeys.of(syntax.label(), Kind.FLAT, keys);
  }

  private void warnOfNames(Tree.Mapping document) {
    for (Tree.Member member : document.members()) {
      if ((member.name().contains(".") || member.name().contains("/"))
          && !Section.isCondition(member.name())) {
        warnings.add(
            member.position(),
            "a name with dots or slashes stays one segment, as in SmallRye Config; nest it",
            Option.NAMES.as("keys", "keep the names as written"));
      }
    }
    if (document.text("apiVersion").isPresent() && document.text("kind").isPresent()) {
      warnings.add(document.position(), "this Kubernetes object is imported as plain properties");
    }
  }

  private static void addMembers(
      Map<String, Octets> keys, String prefix, Tree.Mapping mapping, Limits limits) {
    for (Tree.Member member : mapping.members()) {
      add(keys, prefix + member.name(), member.value(), limits);
    }
  }

  private static void add(Map<String, Octets> keys, String path, Tree tree, Limits limits) {
    limits.count(path.length(), tree.position());
    if (tree instanceof Tree.Mapping mapping && !mapping.members().isEmpty()) {
      addMembers(keys, path + "/", mapping, limits);
    } else if (tree instanceof Tree.Sequence list && !list.elements().isEmpty()) {
      for (int index = 0; index < list.elements().size(); index++) {
        add(keys, path + "[" + index + "]", list.elements().get(index), limits);
      }
    } else if (keys.put(path, tree instanceof Tree.Scalar one ? one.value() : Octets.EMPTY)
        != null) {
      throw new InvalidFileException(tree.position(), "duplicate key " + path);
    }
  }
}
