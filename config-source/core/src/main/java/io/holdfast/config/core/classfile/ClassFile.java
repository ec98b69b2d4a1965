package io.holdfast.config.core.classfile;

import io.holdfast.config.core.log.Loggers;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The methods of a class, reduced to the instructions that show which fields and properties they
 * read. Immutable.
 */
public final class ClassFile {
  private static final System.Logger LOG = Loggers.named("internal.evidence.ClassFile");
  private static final Pattern CONFIG =
      Pattern.compile(
          "org\\.eclipse\\.microprofile\\.config\\.Config|io\\.smallrye\\.config\\.\\w*Config");
  private static final Pattern GETTER = Pattern.compile("get(Optional|Config)?Values?");

  /** What an instruction does. */
  public enum Kind {
    READ_FIELD,
    WRITE_FIELD,
    READ_STATIC,
    WRITE_STATIC,
    /** A call that a subclass may override. */
    VIRTUAL_CALL,
    DIRECT_CALL,
    /** Creates a lambda or a method reference; the step names its method. */
    LAMBDA,
    /** Loads a string constant, which is the step's name. */
    TEXT,
    /** Loads a class constant, which is the step's owner. */
    TYPE,
    /** Loads an object from a parameter or local variable; the descriptor is its type, if known. */
    READ_LOCAL,
    /** Concatenates strings. */
    CONCAT,
    OTHER
  }

  /**
   * One instruction.
   *
   * @param owner a class name, with dots
   * @param guarded whether it is in a {@code try} block with a {@code catch}
   * @param function the interface that a lambda implements
   */
  public record Step(
      Kind kind, String owner, String name, String descriptor, boolean guarded, String function) {
    Step(Kind kind, String owner, String name, String descriptor) {
      this(kind, owner, name, descriptor, false, "");
    }

    public boolean isCall() {
      return kind == Kind.VIRTUAL_CALL || kind == Kind.DIRECT_CALL;
    }

    public boolean isText(String text) {
      return kind == Kind.TEXT && name.equals(text);
    }

    public boolean reads() {
      return kind == Kind.READ_FIELD || kind == Kind.READ_STATIC;
    }

    public boolean writes() {
      return kind == Kind.WRITE_FIELD || kind == Kind.WRITE_STATIC;
    }

    /** The descriptor of the value that it reads or returns; empty if unknown. */
    public String result() {
      return kind == Kind.LAMBDA || writes()
          ? ""
          : descriptor.substring(descriptor.indexOf(')') + 1);
    }

    boolean callsConfig() {
      return isCall() && CONFIG.matcher(owner).matches();
    }
  }

  /**
   * A lookup on a Config with a constant name.
   *
   * @param type the class that the value is converted to, if that is a constant too
   */
  public record Lookup(String name, Step call, Optional<String> type) {}

  /** A method. An abstract one has no steps. */
  public record Code(String name, String descriptor, int modifiers, List<Step> steps) {
    /** Its lookups of constant names. */
    public List<Lookup> lookups() {
      List<Lookup> found = new ArrayList<>();
      for (int index = 0; index + 1 < steps.size(); index++) {
        if (steps.get(index).kind() == Kind.TEXT) {
          Step next = steps.get(index + 1);
          boolean typed = next.kind() == Kind.TYPE && index + 2 < steps.size();
          Step call = typed ? steps.get(index + 2) : next;
          if (call.callsConfig() && GETTER.matcher(call.name()).matches()) {
            Optional<String> type = typed ? Optional.of(next.owner()) : Optional.empty();
            found.add(new Lookup(steps.get(index).name(), call, type));
          }
        }
      }
      return found;
    }

    /** Whether it asks a Config for all property names. */
    public boolean listsNames() {
      return steps.stream()
          .anyMatch(step -> step.callsConfig() && step.name().endsWith("PropertyNames"));
    }

    /** The constants that it passes to {@code startsWith}. */
    public List<String> prefixes() {
      return IntStream.range(1, steps.size())
          .filter(
              index -> steps.get(index).isCall() && steps.get(index).name().equals("startsWith"))
          .mapToObj(index -> steps.get(index - 1))
          .filter(argument -> argument.kind() == Kind.TEXT && argument.name().length() > 1)
          .map(Step::name)
          .toList();
    }
  }

  private final List<Code> methods;

  private ClassFile(List<Code> methods) {
    this.methods = methods;
  }

  /** Empty for a generated class, in a native image, and for a format that ASM cannot read. */
  public static Optional<ClassFile> of(Class<?> type) {
    String resource = "/" + type.getName().replace('.', '/') + ".class";
    try (InputStream in = type.getResourceAsStream(resource)) {
      return in == null
          ? Optional.empty()
          : Optional.of(new ClassFile(Instructions.methodsOf(in.readAllBytes())));
    } catch (IOException | RuntimeException unreadable) {
      LOG.log(System.Logger.Level.DEBUG, "cannot read " + resource, unreadable);
      return Optional.empty();
    }
  }

  public List<Code> methods() {
    return methods;
  }

  /** The methods of this name with their lambdas; for a lambda, those of its method. */
  public List<Code> family(String method) {
    String name = enclosing(method);
    return methods.stream().filter(code -> enclosing(code.name()).equals(name)).toList();
  }

  /** The method whose source contains this one; javac calls a lambda {@code lambda$method$0}. */
  static String enclosing(String method) {
    int end = method.lastIndexOf('$');
    if (!method.startsWith("lambda$") || end <= "lambda$".length()) {
      return method;
    }
    String name = method.substring("lambda$".length(), end);
    return Map.of("new", "<init>", "static", "<clinit>").getOrDefault(name, name);
  }

  /** What a method is called in messages. */
  public static String title(String className, String method) {
    String simple =
        className.substring(Math.max(className.lastIndexOf('.'), className.lastIndexOf('$')) + 1);
    String type =
        simple.isEmpty() || Character.isDigit(simple.charAt(0))
            ? className.substring(className.lastIndexOf('.') + 1)
            : simple;
    String name = enclosing(method);
    return switch (name) {
      case "<clinit>" -> "the static initializer of " + type;
      case "<init>" -> "the constructor of " + type;
      default -> type + "." + name + "()";
    };
  }
}
