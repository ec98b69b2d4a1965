package io.holdfast.config.inject;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

/** A field or a method of a bean into which nothing but configuration is injected. */
sealed interface LiveMember {
  /** Returns the values that the member receives: one for a field, or one for each parameter. */
  List<ValuePoint> points();

  /** Injects the values into an instance. */
  void set(Object instance, List<Object> values);

  /** A field that is not final. */
  record OfField(Field field, ValuePoint point) implements LiveMember {
    @Override
    public List<ValuePoint> points() {
      return List.of(point);
    }

    Object get(Object instance) {
      try {
        return field.get(instance);
      } catch (IllegalAccessException closed) {
        throw new IllegalStateException(this + " cannot be read", closed);
      }
    }

    @Override
    public void set(Object instance, List<Object> values) {
      try {
        field.set(instance, values.get(0));
      } catch (IllegalAccessException closed) {
        throw new IllegalStateException(this + " cannot be written", closed);
      }
    }

    @Override
    public String toString() {
      return field.getDeclaringClass().getSimpleName() + "." + field.getName();
    }
  }

  /** A setter, or any other method that CDI calls to inject. */
  record OfMethod(Method method, List<ValuePoint> points) implements LiveMember {
    @Override
    public void set(Object instance, List<Object> values) {
      // Use a non-virtual call, so that the bean's interceptors do not run, as during CDI
      // injection.
      Class<?> owner = method.getDeclaringClass();
      List<Object> arguments = new ArrayList<>(values);
      arguments.add(0, instance);
      try {
        MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
            .unreflectSpecial(method, owner)
            .asFixedArity()
            .invokeWithArguments(arguments);
      } catch (Throwable failure) {
        throw new IllegalStateException(this + " threw an exception", failure);
      }
    }

    @Override
    public String toString() {
      return method.getDeclaringClass().getSimpleName() + "." + method.getName() + "()";
    }
  }
}
