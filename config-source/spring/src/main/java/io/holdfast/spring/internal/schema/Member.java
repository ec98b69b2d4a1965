package io.holdfast.spring.internal.schema;

import io.holdfast.spring.internal.KotlinTypes;
import java.beans.Introspector;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * A constructor parameter or JavaBean property that the binder fills.
 *
 * @param annotations those that the binder sees
 * @param settable false if it has only a getter
 * @param required whether its constructor fails without it
 */
record Member(
    String javaName,
    ResolvableType type,
    List<Annotation> annotations,
    boolean settable,
    boolean required,
    Optional<Field> field,
    Optional<Method> getter) {

  /** Returns the member's property name in kebab case. */
  String name() {
    return DataObjectPropertyName.toDashedForm(
        annotation(Name.class).map(Name::value).orElse(javaName));
  }

  <A extends Annotation> Optional<A> annotation(Class<A> kind) {
    return annotations.stream().filter(kind::isInstance).map(kind::cast).findFirst();
  }

  boolean isLateinit() {
    return field.flatMap(KotlinTypes::lateinitGetter).isPresent();
  }

  /** Returns a constructor's parameters; none if the class was compiled without parameter names. */
  static List<Member> ofConstructor(ResolvableType owner, Constructor<?> constructor) {
    String[] names = new DefaultParameterNameDiscoverer().getParameterNames(constructor);
    Map<String, List<Method>> getters = accessors(owner, 0, "get", "is");
    List<Member> members = new ArrayList<>();
    for (int index = 0; names != null && index < names.length; index++) {
      MethodParameter parameter = new MethodParameter(constructor, index);
      members.add(
          new Member(
              names[index],
              ResolvableType.forMethodParameter(parameter, owner),
              List.of(parameter.getParameterAnnotations()),
              true,
              KotlinTypes.isRequired(parameter)
                  && !parameter.hasParameterAnnotation(DefaultValue.class),
              Optional.ofNullable(
                  ReflectionUtils.findField(
                      owner.toClass(), names[index], parameter.getParameterType())),
              getters.getOrDefault(names[index], List.of()).stream().findFirst()));
    }
    return members;
  }

  static List<Member> ofBean(ResolvableType owner) {
    Map<String, List<Method>> getters = accessors(owner, 0, "get", "is");
    Map<String, List<Method>> setters = accessors(owner, 1, "set");
    getters.keySet().forEach(name -> setters.putIfAbsent(name, List.of()));
    List<Member> members = new ArrayList<>();
    setters.forEach(
        (name, candidates) -> {
          Optional<Method> getter = getters.getOrDefault(name, List.of()).stream().findFirst();
          Optional<Field> field =
              Optional.ofNullable(ReflectionUtils.findField(owner.toClass(), name));
          members.add(
              new Member(
                  name,
                  typeOf(owner, getter, candidates),
                  field.map(one -> List.of(one.getAnnotations())).orElse(List.of()),
                  !candidates.isEmpty(),
                  false,
                  field,
                  getter));
        });
    return members;
  }

  /**
   * Returns a property's type. Among overloaded setters, the binder takes the one with the getter's
   * type, or else any.
   */
  private static ResolvableType typeOf(
      ResolvableType owner, Optional<Method> getter, List<Method> setters) {
    Set<Class<?>> types = new HashSet<>();
    setters.forEach(one -> types.add(one.getParameterTypes()[0]));
    if (types.size() == 1) {
      return ResolvableType.forMethodParameter(new MethodParameter(setters.get(0), 0), owner);
    }
    return getter
        .filter(one -> types.isEmpty() || types.contains(one.getReturnType()))
        .map(one -> ResolvableType.forMethodParameter(new MethodParameter(one, -1), owner))
        .orElse(ResolvableType.forClass(Object.class));
  }

  /**
   * Finds the getters or setters of a class, keyed by JavaBean property name. In each list, the
   * methods of a subclass come before those of its superclasses.
   *
   * @param parameters the number of parameters: 0 for getters, 1 for setters
   * @param prefixes how the methods' names start, such as {@code get} and {@code is}
   */
  private static Map<String, List<Method>> accessors(
      ResolvableType owner, int parameters, String... prefixes) {
    int hidden = Modifier.PRIVATE | Modifier.PROTECTED | Modifier.ABSTRACT | Modifier.STATIC;
    Map<String, List<Method>> found = new TreeMap<>();
    for (Class<?> type = owner.toClass();
        type != null && type != Object.class;
        type = type.getSuperclass()) {
      for (String prefix : prefixes) {
        for (Method method : type.getDeclaredMethods()) {
          String name = method.getName();
          if (name.startsWith(prefix)
              && !name.equals(prefix)
              && !name.contains("$")
              && !method.isBridge()
              && method.getParameterCount() == parameters
              && (method.getModifiers() & hidden) == 0) {
            found
                .computeIfAbsent(
                    Introspector.decapitalize(name.substring(prefix.length())),
                    first -> new ArrayList<>())
                .add(method);
          }
        }
      }
    }
    return found;
  }
}
