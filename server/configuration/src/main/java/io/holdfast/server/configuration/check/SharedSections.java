package io.holdfast.server.configuration.check;

import io.holdfast.formats.schema.RuntimeSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Deduplicates the parts of schemas that describe a framework extension's settings, called
 * sections. A section is equal in all applications that use the same release of the extension. One
 * copy is kept while a cached schema uses it. Thread-safe.
 */
final class SharedSections {
  private static final long SECTION_BYTES = 200;

  private record Section(String name, String tree) {
    long heapBytes() {
      return SECTION_BYTES + name.length() + tree.length();
    }
  }

  private static final class Use {
    final Section section;
    int schemas;

    Use(Section section) {
      this.section = section;
    }
  }

  /**
   * Records which deduplicated sections (the settings of one framework extension) a cached schema
   * uses, so that they can be released with it.
   *
   * @param ownBytes the heap size of its sections that are not shared with other schemas
   * @param release to be called when the schema leaves the cache
   */
  record Retained(long ownBytes, Runnable release) {}

  private final Map<Section, Use> uses = new HashMap<>();
  private long freeBytes;

  SharedSections(long bytesMax) {
    freeBytes = bytesMax;
  }

  /**
   * Returns the heap size of a schema's framework settings, counting every section in full as if no
   * other schema shared it.
   */
  static long heapBytes(RuntimeSchema runtime) {
    return sectionsOf(runtime).stream().mapToLong(Section::heapBytes).sum();
  }

  private static List<Section> sectionsOf(RuntimeSchema runtime) {
    return runtime.sections().entrySet().stream()
        .map(one -> new Section(one.getKey(), one.getValue()))
        .toList();
  }

  /** Returns an equal runtime schema that uses the shared copies of its sections. */
  synchronized RuntimeSchema deduplicate(RuntimeSchema runtime) {
    SortedMap<String, String> sections = new TreeMap<>();
    for (Section own : sectionsOf(runtime)) {
      Section kept = uses.containsKey(own) ? uses.get(own).section : own;
      sections.put(kept.name(), kept.tree());
    }
    return new RuntimeSchema(sections);
  }

  /**
   * Registers a schema's sections so that other schemas can share them. A section that does not fit
   * in the memory limit stays unshared.
   */
  @SuppressWarnings(
      "ReferenceEquality") // Only the registered object is shared. An equal section that was parsed
  // concurrently is a separate copy, which takes its own memory.
  synchronized Retained retain(RuntimeSchema runtime) {
    List<Use> shared = new ArrayList<>();
    long ownBytes = 0;
    for (Section section : sectionsOf(runtime)) {
      if (!uses.containsKey(section) && section.heapBytes() <= freeBytes) {
        freeBytes -= section.heapBytes();
        uses.put(section, new Use(section));
      }
      Use use = uses.get(section);
      if (use != null && use.section.tree() == section.tree()) {
        use.schemas++;
        shared.add(use);
      } else {
        ownBytes += section.heapBytes();
      }
    }
    return new Retained(ownBytes, () -> release(shared));
  }

  private synchronized void release(List<Use> shared) {
    for (Use use : shared) {
      if (--use.schemas == 0) {
        uses.remove(use.section);
        freeBytes += use.section.heapBytes();
      }
    }
  }
}
