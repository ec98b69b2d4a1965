package io.holdfast.spring.internal.schema;

import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.ResolvableType;
import org.springframework.util.function.SingletonSupplier;

/** Creates objects without binding their optional properties, to find a class's default values. */
record Defaults(Binder current) {
  /**
   * Returns a supplier of an object with its default values. It runs the constructor on first use,
   * which happens only for a class with constraints. The result is empty if the constructor fails.
   */
  Supplier<Optional<Object>> of(String name, ResolvableType type) {
    return SingletonSupplier.of(
        () -> {
          try {
            return create(name, type);
          } catch (BindException needsValues) {
            return Optional.empty();
          }
        });
  }

  /**
   * Creates an object with its default values. Kotlin constructor parameters that have no default
   * are bound from the application's current properties.
   */
  private Optional<Object> create(String name, ResolvableType type) {
    Constructor<?> constructor =
        BindConstructorProvider.DEFAULT.getBindConstructor(type.toClass(), false);
    List<Member> members =
        constructor == null ? List.of() : Member.ofConstructor(type, constructor);
    if (members.stream().noneMatch(Member::required)) {
      return Optional.of(new Binder(List.of()).bindOrCreate("blank", Bindable.of(type)));
    }
    if (name.contains("*")) {
      return Optional.empty();
    }
    ConfigurationPropertyName prefix = ConfigurationPropertyName.of(name);
    Set<ConfigurationPropertyName> optional =
        members.stream()
            .filter(one -> !one.required())
            .map(one -> prefix.append(one.name()))
            .collect(Collectors.toSet());
    BindHandler onlyRequired =
        new BindHandler() {
          @Override
          public <T> Bindable<T> onStart(
              ConfigurationPropertyName member, Bindable<T> target, BindContext context) {
            return optional.contains(member) ? null : target;
          }
        };
    return Optional.of(current.bindOrCreate(prefix, Bindable.of(type), onlyRequired));
  }
}
