package io.holdfast.spring.files;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Generates files whose sections set the same few properties in different ways. */
record RandomSpringFiles(Random random) {
  /** The spellings of each property. */
  private static final List<String> SCALARS =
      List.of(
          "max-size maxSize max_size",
          "hibernate.format_sql",
          "log",
          "log.org.acme",
          "[/api/**]",
          "[a.b]",
          "[A.b]",
          "404",
          "500",
          "10.0.0.1",
          "10.0.0.2",
          "data.json",
          "on");

  private static final List<String> LISTS = List.of("my-hosts myHosts", "routes");

  /** {@code expressions}: whether it has conditions that no layers stand for. */
  String file(boolean yaml, boolean expressions) {
    List<String> sections = new ArrayList<>();
    for (int count = 1 + random.nextInt(4); count > 0; count--) {
      String condition =
          expressions
              ? any("", "a", "!a", "a & b", "!(a | b)", "b, !a")
              : any("", "", "a", "b", "default", "a | b", "b,default");
      if (expressions && sections.isEmpty()) {
        condition = any("!a", "!b", "a & !b");
      }
      String name = "spring.config.activate." + any("on-profile", "onProfile");
      String head = yaml ? name + ": '" + condition + "'\n" : name + "=" + condition + "\n";
      sections.add((condition.isEmpty() ? "" : head) + (yaml ? yaml() : properties()));
    }
    return String.join(
        yaml ? "---\n" : any("#---\n", "!---\n", "# note\n\n#---\n", "! note\n#--- \n"), sections);
  }

  private String yaml() {
    StringBuilder text = new StringBuilder("app:\n  id: " + random.nextInt(9) + "\n");
    for (String name : some(SCALARS)) {
      text.append("  ")
          .append(name.startsWith("[") ? "'" + name + "'" : name)
          .append(": ")
          .append(
              any(
                  "",
                  "~",
                  "010",
                  "'010'",
                  "0x1F",
                  "1_000",
                  "1.10",
                  "1e3",
                  "12:30",
                  "+5",
                  ".inf",
                  "OFF",
                  "'no'",
                  "2024-01-02",
                  "a,b",
                  "' x '",
                  "${a:b}",
                  "Müller",
                  "|\n    two\n    lines",
                  "\"\\e[0m\"",
                  "'{\"a\": 1}'"))
          .append('\n');
    }
    for (String name : some(LISTS)) {
      text.append("  ")
          .append(name)
          .append(": ")
          .append(
              any(
                  "[]",
                  "",
                  "p,q",
                  "[x]",
                  "['x,y', 'c:\\d', 07]",
                  "[x, ~, z]",
                  "[{id: 1, to: [u, v]}, {id: 2}]",
                  "[{a.b: 3}]",
                  "[[1, 2], [3]]"))
          .append('\n');
    }
    return text.toString();
  }

  private String properties() {
    StringBuilder text = new StringBuilder("app.id=" + random.nextInt(9) + "\n");
    text.append(any("", "", "# note\n#---\n", "#---\n! note\n"));
    for (String name : some(SCALARS)) {
      text.append(name.startsWith("[") ? "app" : "app.")
          .append(name)
          .append(any("=", " = ", ":", " "))
          .append(any("", "010", "yes", "x ", "M\\u00fcller", "a\\\n  b", "c:\\\\d", "line\\n"))
          .append('\n');
    }
    for (String name : some(LISTS)) {
      text.append(
              any("@=", "@=p,q", "@[0]=x", "@[0]=x\n@[1]=y,z", "@[]=a, b\\,c,\\\n d", "@[0].id=1")
                  .replace("@", "app." + name))
          .append('\n');
    }
    return text.append("app.end=1\n").toString();
  }

  private List<String> some(List<String> properties) {
    return properties.stream()
        .filter(one -> random.nextBoolean())
        .map(one -> any(one.split(" ", -1)))
        .toList();
  }

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
