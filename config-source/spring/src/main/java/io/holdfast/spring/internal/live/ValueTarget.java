package io.holdfast.spring.internal.live;

import io.holdfast.config.core.classfile.ClassFile;
import io.holdfast.spring.internal.Declaration;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.AutowireCandidateResolver;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.core.MethodParameter;
import org.springframework.util.ReflectionUtils;

/**
 * A field, method or constructor that gets a value through {@code @Value}. When the value changes,
 * a field is set again and a setter is called again. For anything else, such as a constructor, the
 * new value is only validated.
 */
final class ValueTarget implements Target {
  private record Point(String expression, DependencyDescriptor descriptor) {}

  final Instances<Object> instances = new Instances<>();
  private final BeanTracker beans;
  private final Member member;
  private final List<Point> points = new ArrayList<>();
  private final Expressions expressions;
  private final boolean repeatable;

  /**
   * Creates the target for a field, method or constructor. {@code creates} is true for a
   * constructor or a factory method.
   */
  ValueTarget(BeanTracker beans, Class<?> bean, Member member, boolean creates) {
    this.beans = beans;
    this.member = member;
    List<DependencyDescriptor> descriptors =
        member instanceof Executable executable
            ? IntStream.range(0, executable.getParameterCount())
                .mapToObj(
                    index ->
                        new DependencyDescriptor(
                            MethodParameter.forExecutable(executable, index), true))
                .toList()
            : List.of(new DependencyDescriptor((Field) member, true));
    AutowireCandidateResolver resolver =
        ((DefaultListableBeanFactory) beans.factory).getAutowireCandidateResolver();
    for (DependencyDescriptor descriptor : descriptors) {
      descriptor.setContainingClass(bean);
      // Skip providers, which resolve their value at each call.
      if (resolver.getSuggestedValue(descriptor) instanceof String expression
          && !ObjectFactory.class.isAssignableFrom(descriptor.getDependencyType())) {
        points.add(new Point(expression, descriptor));
      }
    }
    this.expressions = new Expressions(beans, points.stream().map(Point::expression).toList());
    this.repeatable = !creates && points.size() == descriptors.size();
  }

  @Override
  public String title() {
    return titleOf(member);
  }

  static String titleOf(Member member) {
    return member instanceof Field
        ? member.getDeclaringClass().getSimpleName() + "." + member.getName()
        : ClassFile.title(
            member.getDeclaringClass().getName(),
            member instanceof Method ? member.getName() : "<init>");
  }

  @Override
  public List<Declaration> declarations() {
    boolean live =
        startupReads().stream().noneMatch(read -> read.certain() && !read.values().isMarker());
    return points.stream()
        .<Declaration>map(
            point ->
                new Declaration.Value(point.expression, point.descriptor.getTypeDescriptor(), live))
        .toList();
  }

  @Override
  public boolean reads(String name) {
    return expressions.reads(name);
  }

  @Override
  public void prepare(Update update) {
    expressions.prepare(update);
    Object[] values =
        update.withNewValues(
            () ->
                points.stream()
                    .map(point -> beans.factory.resolveDependency(point.descriptor, null))
                    .toArray());
    update.keptBy(startupReads(), update.effects);
    if (isUpdated()) {
      update.actions.add(() -> instances.all().forEach(bean -> inject(bean, values)));
    }
  }

  /**
   * Returns whether the member is updated live. It is not if startup code has overwritten the
   * injected value.
   */
  private boolean isUpdated() {
    return repeatable
        && beans.mayUpdate(member.getDeclaringClass())
        && fields().stream().noneMatch(beans.code::isWritten);
  }

  private List<StartupRead> startupReads() {
    return isUpdated()
        ? fields().stream().flatMap(field -> beans.code.readersOf(field).stream()).toList()
        : instances.creation(title());
  }

  private Set<Field> fields() {
    return member instanceof Field field ? Set.of(field) : beans.code.assignedBy((Method) member);
  }

  private void inject(Object bean, Object[] values) {
    if (member instanceof Field field) {
      ReflectionUtils.makeAccessible(field);
      ReflectionUtils.setField(
          field,
          bean,
          Optional.ofNullable(values[0])
              .or(() -> beans.initialValues.of(bean, field))
              .orElse(null));
    } else if (member instanceof Method setter) {
      ReflectionUtils.makeAccessible(setter);
      ReflectionUtils.invokeMethod(setter, bean, values);
    }
  }
}
