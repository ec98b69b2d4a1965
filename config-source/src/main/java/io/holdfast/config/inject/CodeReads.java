package io.holdfast.config.inject;

import io.holdfast.config.Live;
import io.holdfast.config.core.classfile.CallGraph;
import io.holdfast.config.core.classfile.CallGraph.Classes;
import io.holdfast.config.core.classfile.CallGraph.Target;
import io.holdfast.config.core.classfile.ClassFile.Code;
import io.holdfast.config.core.classfile.ClassFile.Kind;
import io.holdfast.config.core.classfile.ClassFile.Step;
import jakarta.inject.Inject;
import java.lang.reflect.Field;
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
 * Finds the configuration that some methods of a bean read, in the class files. It follows their
 * calls into the application's classes, and the lambdas that run at once. Not thread-safe.
 */
final class CodeReads {
  /**
   * A value, or a part of a group.
   *
   * @param members the names of the accessors that lead to the part; empty for all of it
   */
  record Read(ValuePoint point, List<String> members) {
    /** Whether this part may be made from a property that the whole value is made from. */
    boolean covers(String name) {
      String prefix = point.root().isEmpty() ? "" : point.root() + ".";
      if (members.isEmpty() || !name.startsWith(prefix)) {
        return true;
      }
      // Whatever the naming strategy is.
      String rest = name.substring(prefix.length()).replaceAll("[-_\"]", "") + ".";
      String path = String.join(".", members).replaceAll("[-_\"]", "");
      return rest.regionMatches(true, 0, path, 0, path.length())
          && rest.length() > path.length()
          && ".[".indexOf(rest.charAt(path.length())) >= 0;
    }
  }

  private final Classes classes;
  private final CallGraph graph;

  final Set<Read> reads = new HashSet<>();

  /** The names that the code looks up on a Config. */
  final Set<String> lookups = new HashSet<>();

  /** The prefixes under which it reads all properties. */
  final Set<String> prefixes = new HashSet<>();

  /** The holders that it listens to or hands on. */
  final Set<ValuePoint> followed = new HashSet<>();

  /** The code that it registers with {@code Live.onChange}. */
  final List<Step> listeners = new ArrayList<>();

  /** Reads the code that these calls on an instance of the bean reach. */
  CodeReads(Classes classes, Class<?> bean, Collection<Step> calls) {
    this.classes = classes;
    this.graph = new CallGraph(classes, bean);
    graph.visit(calls, this::read);
  }

  private void read(Target target) {
    Code code = target.code();
    code.lookups().forEach(lookup -> lookups.add(lookup.name()));
    if (code.listsNames()) {
      classes
          .file(target.owner())
          .orElseThrow()
          .family(code.name())
          .forEach(part -> prefixes.addAll(part.prefixes()));
    }
    List<Step> steps = code.steps();
    int index = 0;
    while (index < steps.size()) {
      Step step = steps.get(index);
      List<Step> rest = steps.subList(index + 1, steps.size());
      int used = 0;
      if (step.kind() == Kind.READ_FIELD) {
        used = graph.field(step).map(field -> readField(field, rest)).orElse(0);
      } else if (step.kind() == Kind.LAMBDA) {
        rest.stream().filter(Step::isCall).findFirst().ifPresent(taker -> lambda(step, taker));
      } else if (step.isCall()) {
        Optional<ValuePoint.Group> group =
            graph.load(step.owner()).filter(Mappings::isMapping).flatMap(ValuePoint::group);
        if (group.isPresent()) {
          used = Math.max(0, readValue(group.get(), steps.subList(index, steps.size())) - 1);
        } else {
          graph.follow(step);
        }
      }
      index += 1 + used;
    }
  }

  private void lambda(Step lambda, Step taker) {
    if (taker.owner().equals(Live.class.getName())) {
      listeners.add(lambda);
    } else if (graph.runsLambda(taker)) {
      graph.follow(lambda);
    }
  }

  /** Returns how many of the steps after it belong to the read. */
  private int readField(Field field, List<Step> rest) {
    Set<ValuePoint> held = new HashSet<>();
    String unnamed = field.getDeclaringClass().getCanonicalName() + "." + field.getName();
    LiveClass.addHolder(field, field.getGenericType(), unnamed, held, held);
    for (ValuePoint point : held) {
      if (rest.get(0).isCall() && rest.get(0).name().equals("get")) {
        return 1 + readValue(point, rest.subList(1, rest.size()));
      }
      followed.add(point);
    }
    Optional<ValuePoint> point = ValuePoint.of(field);
    if (point.isEmpty()) {
      setterOf(field).forEach(one -> reads.add(new Read(one, List.of())));
    }
    return point.map(one -> readValue(one, rest)).orElse(0);
  }

  /** The parameters of an injected method that does nothing but assign this field and others. */
  private List<ValuePoint> setterOf(Field field) {
    return Stream.of(field.getDeclaringClass().getDeclaredMethods())
        .filter(method -> method.isAnnotationPresent(Inject.class))
        .filter(
            method -> {
              List<Step> steps =
                  graph
                      .find(method.getDeclaringClass(), CallGraph.call(method))
                      .map(target -> target.code().steps())
                      .orElse(List.of());
              return steps.stream().noneMatch(Step::isCall)
                  && steps.stream()
                      .anyMatch(
                          step ->
                              step.kind() == Kind.WRITE_FIELD
                                  && step.name().equals(field.getName()));
            })
        .flatMap(method -> LiveClass.points(method).stream())
        .toList();
  }

  /** Adds a value, narrowed by the accessors that are called on it, and returns their number. */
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
   * A member of a group.
   *
   * @param segment what it adds to the property name
   * @param group the nested group that it returns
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
    // A method with a body may read any member, and one like a getter has an unknown name.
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
