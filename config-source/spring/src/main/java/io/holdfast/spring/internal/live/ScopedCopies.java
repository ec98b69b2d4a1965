package io.holdfast.spring.internal.live;

import io.holdfast.config.core.classfile.ClassFile;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.aop.SpringProxy;
import org.springframework.beans.factory.support.AbstractAutowireCapableBeanFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the singletons that still hold values from an earlier instance of a refresh-scoped bean.
 */
final class ScopedCopies {
  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);
  private static final Pattern PROXY =
      Pattern.compile(
          "(java|jdk|io\\.holdfast\\.spring|org\\.springframework\\.(aop|beans|cloud\\.context))\\..*");

  private final BeanTracker beans;
  private final String name;
  private final Values first;
  private final Set<StartupRead> callers = ConcurrentHashMap.newKeySet();

  /**
   * For each stored property, the code that still holds an earlier value of it. Only the thread
   * that applies changes uses this map.
   */
  private final Map<String, Set<StartupRead>> kept = new HashMap<>();

  ScopedCopies(BeanTracker beans, String name) {
    this.beans = beans;
    this.name = name;
    this.first = beans.updater.source().current();
  }

  /**
   * Records code that calls the refresh-scoped bean while creating another bean, and so may keep
   * the result.
   */
  void noteCaller() {
    if (beans.updater.source().lookups.isStartupCode()) {
      List<StackWalker.StackFrame> frames = STACK.walk(Stream::toList);
      if (frames.stream()
          .anyMatch(
              frame -> frame.getDeclaringClass() == AbstractAutowireCapableBeanFactory.class)) {
        frames.stream()
            .filter(
                frame ->
                    !PROXY.matcher(frame.getClassName()).matches()
                        && !SpringProxy.class.isAssignableFrom(frame.getDeclaringClass()))
            .findFirst()
            .filter(frame -> beans.code.isOwn(frame.getDeclaringClass()))
            .ifPresent(
                frame ->
                    callers.add(
                        new StartupRead(
                            ClassFile.title(frame.getClassName(), frame.getMethodName()),
                            beans.updater.source().current())));
      }
    }
  }

  /**
   * Records which startup code may still hold values from the old instance of a refresh-scoped
   * bean, after the bean was recreated.
   *
   * @param properties the changed properties that caused the bean to be recreated
   * @param old the previous instance
   * @param next the new instance
   */
  void compare(Set<String> properties, Object old, Object next) {
    Set<StartupRead> reads = new HashSet<>();
    Object target = Instances.withoutProxies(next);
    // Find the startup code that may have kept a value of the old instance. If the bean's class is
    // the application's own, bytecode analysis shows who has read the changed fields. Otherwise
    // assume that all code that called the bean during startup has kept something.
    if (beans.code.isOwn(target.getClass()) && !target.getClass().isSynthetic()) {
      addReaders(Instances.withoutProxies(old), target, reads, new HashSet<>());
    } else {
      reads.addAll(callers);
    }
    // A singleton that had this bean injected directly, and not through a scoped proxy, keeps the
    // old instance.
    Stream.of(beans.factory.getDependentBeans(name))
        .filter(beans.factory::containsSingleton)
        .forEach(holder -> reads.add(new StartupRead("the bean " + holder, first)));
    properties.forEach(
        property -> kept.computeIfAbsent(property, absent -> new HashSet<>()).addAll(reads));
  }

  private void addReaders(Object old, Object next, Set<StartupRead> reads, Set<Field> path) {
    for (Field field : Fields.of(old.getClass())) {
      List<StartupRead> readers =
          beans.code.readersOf(field).stream().filter(read -> !read.values().isMarker()).toList();
      Object before = ReflectionUtils.getField(field, old);
      Object after = old.getClass().isInstance(next) ? ReflectionUtils.getField(field, next) : null;
      if (readers.isEmpty() || Fields.same(before, after)) {
        continue;
      }
      if (before != null
          && after != null
          && !(before instanceof Enum<?>)
          && !before.getClass().isSynthetic()
          && beans.code.isOwn(before.getClass())
          && path.add(field)) {
        addReaders(before, after, reads, path);
        path.remove(field);
      } else {
        reads.addAll(readers);
      }
    }
  }

  void report(Set<String> properties) {
    for (String property : properties) {
      beans
          .updater
          .evidence()
          .compare(property, List.copyOf(kept.getOrDefault(property, Set.of())));
    }
  }
}
