package io.holdfast.config.inject;

import io.holdfast.config.core.classfile.CallGraph;
import io.holdfast.config.core.classfile.CallGraph.Classes;
import io.holdfast.config.core.classfile.CallGraph.Target;
import io.holdfast.config.core.classfile.ClassFile;
import io.holdfast.config.core.classfile.ClassFile.Code;
import io.holdfast.config.core.classfile.ClassFile.Kind;
import io.holdfast.config.core.classfile.ClassFile.Step;
import io.holdfast.config.core.classfile.CodeWalk;
import io.holdfast.config.core.classfile.LogStatements;
import jakarta.inject.Inject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Finds the configuration that some bytecode reads through its fields and calls. Not thread-safe.
 */
final class CodeReads extends CodeWalk {
  /**
   * A read of an injected value, or of one member of a config mapping or {@code @ConfigProperties}
   * object.
   *
   * @param members the accessors that lead to the member, such as {@code pool} and {@code size};
   *     empty for the whole value
   */
  record Read(ValuePoint point, List<String> members) {
    /**
     * Returns whether this read may depend on a property. For example, a read of only {@code
     * db.pool()} covers {@code db.pool.size}, but not {@code db.url}.
     */
    boolean covers(String name) {
      String prefix = point.root().isEmpty() ? "" : point.root() + ".";
      if (members.isEmpty() || !name.startsWith(prefix)) {
        return true;
      }
      // Compare the property name with the accessors' names, ignoring case, hyphens, underscores
      // and quotes. So maxSize() matches max-size and max_size, whatever the mapping's naming
      // strategy.
      String rest = name.substring(prefix.length()).replaceAll("[-_\"]", "") + ".";
      String path = String.join(".", members).replaceAll("[-_\"]", "");
      return rest.regionMatches(true, 0, path, 0, path.length())
          && rest.length() > path.length()
          && ".[".indexOf(rest.charAt(path.length())) >= 0;
    }
  }

  final Set<Read> reads = new HashSet<>();

  /** The names that the code looks up on a Config. */
  final Set<String> lookups = new HashSet<>();

  /** The prefixes under which the code reads all properties. */
  final Set<String> prefixes = new HashSet<>();

  /**
   * The injected {@code Live} or {@code Provider} fields that the analyzed code uses other than by
   * calling {@code get()}, for example to register a listener. Each is represented by the
   * configuration that it provides.
   */
  final Set<ValuePoint> followed = new HashSet<>();

  /**
   * The values that the code reads by calling {@code get()} on a {@code Live} or {@code Provider}
   * field.
   */
  final Set<ValuePoint> fromHolders = new HashSet<>();

  /**
   * The configuration values that reach the analyzed code through setters: each is a parameter of a
   * setter that assigns a field that the code reads.
   */
  final Set<ValuePoint> fromSetters = new HashSet<>();

  /**
   * Finds the configuration that some methods of a bean read, including the methods that they call.
   *
   * @param calls the calls on an instance of the bean from which the analysis starts
   */
  CodeReads(Classes classes, Class<?> bean, Collection<Step> calls) {
    super(classes, bean);
    follow(calls);
  }

  @Override
  protected void visit(Target target, List<Step> steps) {
    Code code = target.code();
    code.lookups().stream()
        .map(ClassFile.Lookup::name)
        .filter(name -> !LogStatements.containAll(List.of(code), step -> step.isText(name)))
        .forEach(lookups::add);
    if (code.listsNames()) {
      classes
          .file(target.owner())
          .orElseThrow()
          .family(code.name())
          .forEach(part -> prefixes.addAll(part.prefixes()));
    }
    super.visit(target, steps);
  }

  @Override
  protected int call(List<Step> rest) {
    return graph
        .load(rest.get(0).owner())
        .filter(Mappings::isMapping)
        .flatMap(ValuePoint::group)
        .map(group -> Math.max(0, readValue(group, rest) - 1))
        .orElseGet(() -> super.call(rest));
  }

  @Override
  protected int read(Field field, List<Step> rest) {
    if (Modifier.isStatic(field.getModifiers())) {
      return 0;
    }
    Set<ValuePoint> held = new HashSet<>();
    String unnamed = field.getDeclaringClass().getCanonicalName() + "." + field.getName();
    LiveClass.addHolder(field, field.getGenericType(), unnamed, held, held);
    for (ValuePoint point : held) {
      if (!rest.isEmpty() && rest.get(0).isCall() && rest.get(0).name().equals("get")) {
        fromHolders.add(point);
        return 1 + readValue(point, rest.subList(1, rest.size()));
      }
      followed.add(point);
    }
    Optional<ValuePoint> point = ValuePoint.of(field);
    if (point.isEmpty()) {
      Stream.of(field.getDeclaringClass().getDeclaredMethods())
          .filter(method -> method.isAnnotationPresent(Inject.class))
          .forEach(method -> readSetter(method, field));
    }
    return point.map(one -> readValue(one, rest)).orElse(0);
  }

  /**
   * Handles a field that the analyzed code reads, and that a setter may fill with configuration.
   * Does nothing unless {@code setter} assigns {@code field}. If the setter calls no method, it
   * only stores its arguments, so they count as read by the analyzed code. A setter that calls a
   * method is assumed to put new values into effect itself.
   */
  private void readSetter(Method setter, Field field) {
    Class<?> owner = setter.getDeclaringClass();
    Step call = CallGraph.call(setter);
    if (new CodeWalk(classes, owner).follow(List.of(call)).written.contains(field)) {
      fromSetters.addAll(LiveClass.points(setter));
      if (graph.find(owner, call).orElseThrow().code().steps().stream().noneMatch(Step::isCall)) {
        LiveClass.points(setter).forEach(one -> reads.add(new Read(one, List.of())));
      }
    }
  }

  /**
   * Records that the analyzed code reads an injected value. If accessor calls on a config mapping
   * follow, as in {@code db.pool().size()}, only that member of the mapping counts as read.
   *
   * @param rest the bytecode steps that follow the read
   * @return how many of those steps are such accessor calls
   */
  private int readValue(ValuePoint point, List<Step> rest) {
    List<String> members = new ArrayList<>();
    int used = 0;
    Optional<Class<?>> type =
        point instanceof ValuePoint.Group group ? Optional.of(group.type()) : Optional.empty();
    while (type.isPresent() && used < rest.size()) {
      Optional<Accessor> accessor = accessor(type.get(), rest.get(used));
      accessor.flatMap(Accessor::segment).ifPresent(members::add);
      used += accessor.isPresent() ? 1 : 0;
      type = accessor.flatMap(Accessor::group);
    }
    reads.add(new Read(point, members));
    return used;
  }

  /**
   * An accessor method or field of a config mapping or {@code @ConfigProperties} class.
   *
   * @param segment what it adds to the property name
   * @param group the nested mapping interface that it returns, if any
   */
  private record Accessor(Optional<String> segment, Optional<Class<?>> group) {}

  private static Optional<Accessor> accessor(Class<?> type, Step step) {
    if (!step.owner().equals(type.getName())) {
      return Optional.empty();
    }
    if (step.kind() == Kind.READ_FIELD) {
      return Stream.of(type.getDeclaredFields())
          .filter(field -> field.getName().equals(step.name()))
          .findFirst()
          .map(field -> new Accessor(Optional.of(nameOf(field)), Optional.empty()));
    }
    // Find the config mapping's method that this step calls, if it stands for one known property.
    // That excludes a method with a body, which may read any property of the mapping. It also
    // excludes getX() and isX(), whose property name is not known here.
    return Stream.of(type.getMethods())
        .filter(method -> step.isCall() && method.getName().equals(step.name()))
        .filter(method -> Modifier.isAbstract(method.getModifiers()))
        .filter(method -> !method.getName().matches("(get|is)[A-Z].*"))
        .findFirst()
        .map(
            method ->
                new Accessor(
                    Mappings.segmentOf(method),
                    Optional.<Class<?>>of(method.getReturnType())
                        .filter(one -> one.isInterface() && !one.getName().startsWith("java."))));
  }

  private static String nameOf(Field field) {
    ConfigProperty named = field.getAnnotation(ConfigProperty.class);
    return named == null || named.name().isBlank() ? field.getName() : named.name();
  }
}
