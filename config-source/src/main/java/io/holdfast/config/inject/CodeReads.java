package io.holdfast.config.inject;

import io.holdfast.config.core.classfile.CallGraph;
import io.holdfast.config.core.classfile.CallGraph.Classes;
import io.holdfast.config.core.classfile.CallGraph.Target;
import io.holdfast.config.core.classfile.ClassFile.Code;
import io.holdfast.config.core.classfile.ClassFile.Kind;
import io.holdfast.config.core.classfile.ClassFile.Step;
import io.holdfast.config.core.classfile.CodeWalk;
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
      // Compare without separators and quotes, so that any naming strategy matches.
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
   * The values of the {@code Live} or {@code Provider} fields that the code uses other than by
   * calling {@code get()}, such as to register a listener.
   */
  final Set<ValuePoint> followed = new HashSet<>();

  /**
   * The values that the code reads by calling {@code get()} on a {@code Live} or {@code Provider}
   * field.
   */
  final Set<ValuePoint> fromHolders = new HashSet<>();

  /** The parameters of all setters that assign a field that the code reads. */
  final Set<ValuePoint> fromSetters = new HashSet<>();

  /** Analyzes the code that is reachable from these calls on an instance of the bean. */
  CodeReads(Classes classes, Class<?> bean, Collection<Step> calls) {
    super(classes, bean);
    follow(calls);
  }

  @Override
  protected void visit(Target target, List<Step> steps) {
    Code code = target.code();
    code.lookups().forEach(lookup -> lookups.add(lookup.name()));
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
   * Records the configuration values that a setter takes, if it assigns {@code field}, which the
   * analyzed code reads. If the setter calls no method, it only stores the values, so they count as
   * read by the analyzed code. A setter that calls a method is assumed to put new values into
   * effect itself.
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
   * Records a read of an injected value, narrowed to a member by the accessor calls that follow, as
   * in {@code db.pool().size()}. Returns the number of those calls.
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
    // Map only abstract methods to a single property. A method with a body may read any property of
    // the mapping, and the property name of a getX() or isX() method is unknown.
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
