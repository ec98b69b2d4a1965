package io.holdfast.springtests.schema;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Generates changes to the shop's properties: mostly values near the borders of their types. */
record Changes(Random random) {
  /** Names and values, each separated by bars. In a name, # stands for an index. */
  private record Kind(String names, String values) {}

  private static final List<Kind> KINDS =
      List.of(
          new Kind(
              "one.tiny|one.small|one.max-size|one.boxed-long|one.big|one.maybe|one.default|one.from-env|"
                  + "one.derived|value.an-int|value.boxed-long|value.big|value.camelCase|value.needed|"
                  + "value.chained|value.in-file|value.from-env|other.ref|other.base|other.threads|"
                  + "spring.task.execution.pool.core-size",
              "0|-1|+5|127|128|-0x80|0X1f|#ff|08|1 0|1_0|32768|2147483648|"
                  + "9223372036854775808|1.0|0x|0x-1|+0x1"),
          new Kind(
              "one.ratio|one.share|one.price|value.a-double|pool.load",
              "2.5|2.6|1e3|1f|NaN|-Infinity|.5|1,5|0x1p3|1 . 5"),
          new Kind(
              "one.flag|one.boxed-flag|value.a-flag|value.boxed-flag|"
                  + "spring.task.execution.shutdown.await-termination",
              "true|FALSE|on|Off|yes|no|1|0|y|perhaps"),
          new Kind("one.letter|one.boxed-letter|value.letter", "a|ab|\\u0041|\\u00zz"),
          new Kind(
              "one.mode|value.mode|value.modes|many.modes|many.modes[#]|custom.color",
              "READ_ONLY|read-only|readOnly|true|false|no|on,off|on,,x"),
          new Kind(
              "one.timeout|one.keep|value.wait|pool.needed|many.waits|many.timeouts.a|"
                  + "many.timeouts.a.b|many.timeouts[c.d]|job.every|job.delay|"
                  + "spring.task.execution.pool.keep-alive",
              "10|0|-5s|10MS|3us|2d|1w|PT1M|-pt1s|P1M|1h30m|(1h 5s)|1.5s|10 s|1s,2m"),
          new Kind("one.keep|one.timeout", "999999999999999|999999999999999d"),
          new Kind("one.period|value.period", "10|1y2m3w4d|1D|1d1y|P1Y|-p2w|-1y+2m|1h|2147483648"),
          new Kind(
              "one.size|one.disk|value.size",
              "10|10MB|10mb|10M|1 KB|-1B|1.5GB|9999999TB|10737418240"),
          new Kind("one.id|value.id", "123e4567-e89b-12d3-a456-426614174000|1-2-3-4-5|1-2-3"),
          new Kind("one.uri|value.uri", "x://a/b c|a b|a/b|x:|:x|x://[|a#b:c|x:%zz#a#b"),
          new Kind("one.charset|value.charset", "UTF-8|utf8|latin1|utf-9"),
          new Kind("one.regex|value.regex|one.text|value.text|pool.tag", "a+|(a|[a-z]|abcd|*"),
          new Kind(
              "job.cron",
              "-|@Daily|off|0 * * * *|0 0/5 1-3 ? JAN,jul MON-FRI|0 0 24 * * *|"
                  + "0 0 0 L-2 * *|0 0 0 15W * SUN-2|0 0 0 * * 5#2|0 0 0 * * FRIL|*/0 * * * * *"),
          new Kind(
              "many.numbers|many.numbers[#]|many.numbers.#|many.texts[#]|many.from-env[#]|"
                  + "value.numbers|value.numbers[#]|value.array",
              "1|2|1,2|1, 0x2|1,,2|1,x|,"),
          new Kind(
              "many.doors|many.doors[#]|many.doors[#].label|many.doors[#].width|"
                  + "many.doors[#].other|many.doors[#].modes[#]",
              "1|2|on"),
          new Kind(
              "many.main-door|many.main-door.width|many.rooms|many.rooms.a|many.rooms.a.width|"
                  + "many.rooms[b.c].width|many.rooms.d.e.width",
              "1|2|x"),
          new Kind(
              "many.limits|many.limits.a|many.limits.a.b|many.limits[/c]|many.limits[404]|"
                  + "many.ports.a|many.ports.a.b[#]|many.ports.c[#]|many.free.a.b",
              "1|2|1,2|x"),
          new Kind(
              "pool.size|pool.sise|pool.workers|pool.steps|pool.steps[#]",
              "0|1|16|17|0x10|1,2|1,2,3"),
          new Kind(
              "pool.hosts[#].name|pool.hosts[#].port|pool.backup.name|pool.backup.port|"
                  + "pool.loose.port",
              "1|100|101"),
          new Kind("strict.size|strict.text|strict.other", "1|x"));

  private static final String ANYWHERE =
      "| |${nowhere}|${nowhere:1}|${nowhere:}|${value.in-file}|${value.inFile2:${nowhere:x}}|"
          + "\\${nowhere}|${nowhere|${random.uuid}|${random.int[1,2]}";
  private static final String INSERTED = " -+0179xe.,sd/";

  /** An empty value deletes its property. No two names are spellings of one property. */
  Map<String, Optional<String>> next() {
    Kind kind = KINDS.get(random.nextInt(KINDS.size()));
    Map<String, Optional<String>> changes = new TreeMap<>();
    Set<String> used = new HashSet<>();
    for (int left = random.nextBoolean() ? 1 : 1 + random.nextInt(3); left > 0; left--) {
      String name = pick(kind.names).replace("#", pick("0|0|0|1|1|2"));
      if (used.add(name.replaceAll("\\W", ""))) {
        changes.put(name, Optional.empty());
        if (random.nextInt(20) > 0) {
          changes.put(spelling(name), Optional.of(value(kind, changes)));
        }
      }
    }
    // The store does not apply constraints to random values.
    changes
        .entrySet()
        .removeIf(
            one ->
                one.getKey().equalsIgnoreCase("pool.tag")
                    && one.getValue().orElse("").contains("random"));
    return changes;
  }

  private String value(Kind kind, Map<String, Optional<String>> changes) {
    String value = pick(kind.values);
    int at = random.nextInt(value.length());
    return switch (random.nextInt(12)) {
      case 0, 1 -> pick(ANYWHERE);
      case 2, 3 ->
          value.substring(0, at)
              + INSERTED.charAt(random.nextInt(INSERTED.length()))
              + value.substring(at);
      case 4 -> value.substring(0, at) + value.substring(at + 1);
      case 5 -> {
        String target = "other.linked-to" + changes.size();
        changes.put(
            spelling(target), Optional.of(random.nextInt(8) == 0 ? "${" + target + "}" : value));
        yield "${" + spelling(target) + pick("}|:1}");
      }
      default -> value;
    };
  }

  private String spelling(String name) {
    return switch (random.nextInt(8)) {
      case 0 -> name.replace('-', '_');
      case 1 ->
          Pattern.compile("-(.)")
              .matcher(name)
              .replaceAll(dash -> dash.group(1).toUpperCase(Locale.ROOT));
      case 2 -> name.toUpperCase(Locale.ROOT);
      default -> name;
    };
  }

  private String pick(String choices) {
    String[] all = choices.split("\\|", -1);
    return all[random.nextInt(all.length)];
  }
}
