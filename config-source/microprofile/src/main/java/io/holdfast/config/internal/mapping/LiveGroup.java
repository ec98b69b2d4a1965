package io.holdfast.config.internal.mapping;

import io.holdfast.config.internal.evidence.MemberCalls;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The root or a nested group of a {@link LiveMapping}. It answers the calls of one facade, and
 * records who makes them. A group that a change has removed keeps its last values. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // Plain objects are compared by identity, which is faster.
final class LiveGroup implements IntFunction<Object> {
  /** What the members return for one plain object of the whole mapping. */
  private static final class Results {
    final Object root;
    final Object plain;
    final Object[] values;

    Results(Object root, Object plain, Object[] values) {
      this.root = root;
      this.plain = plain;
      this.values = values;
    }
  }

  final Object facade;
  private final LiveMapping mapping;
  private final UnaryOperator<Object> find;
  private final Member[] members;
  private volatile Results latest;

  /** The results for the revision that a pinned thread has asked for last. */
  private volatile Results pinned;

  /**
   * Creates a group and its facade.
   *
   * @param find returns the plain group within a plain object of the whole mapping, or null
   */
  LiveGroup(
      LiveMapping mapping,
      FacadeClass type,
      MemberNames names,
      UnaryOperator<Object> find,
      Object plain) {
    this.mapping = mapping;
    this.find = find;
    members = type.members().stream().map(one -> new Member(one, names)).toArray(Member[]::new);
    latest = new Results(null, plain, null);
    pinned = latest;
    facade = type.newFacade(this);
  }

  @Override
  public Object apply(int index) {
    if (index == FacadeClass.TO_STRING) {
      return results().plain.toString();
    }
    members[index].calls.record();
    return results().values[index];
  }

  private Results results() {
    Object root = mapping.visible();
    Results results = latest;
    if (results.root == root) {
      return results;
    }
    results = pinned;
    return results.root == root ? results : resolve(root);
  }

  private Results resolve(Object root) {
    boolean current = root == mapping.current();
    Object found = find.apply(root);
    Object plain = found != null ? found : latest.plain;
    Results results =
        new Results(
            root, plain, Stream.of(members).map(one -> one.resultIn(plain, current)).toArray());
    if (current) {
      latest = results;
    } else {
      pinned = results;
    }
    return results;
  }

  /** See {@link LiveMapping#readersOf}. */
  void addReaders(String name, Set<String> readers) {
    for (Member member : members) {
      Map<Object, LiveGroup> groups = member.groups;
      groups.values().forEach(group -> group.addReaders(name, readers));
      List<String> own = groups.isEmpty() ? member.calls.onceReaders() : List.of();
      if (!own.isEmpty() && member.supplies(name)) {
        readers.addAll(own);
      }
    }
  }

  /** Returns, for each member to which a property belongs, whether it has been called. */
  Stream<Boolean> callsOf(String name) {
    return Stream.of(members)
        .filter(one -> one.supplies(name))
        .flatMap(
            one ->
                one.calls.wasCalled() && !one.groups.isEmpty()
                    ? one.groups.values().stream().flatMap(group -> group.callsOf(name))
                    : Stream.of(one.calls.wasCalled()));
  }

  /** See {@link LiveMapping#readersOfEntry}. The two objects are plain versions of this group. */
  void addReadersOfEntry(String name, Object before, Object after, Set<String> readers) {
    for (Member member : members) {
      Map<Object, LiveGroup> groups = member.groups;
      if (groups.isEmpty()) {
        continue;
      }
      Map<Object, Object> former = NestedGroups.in(member.read(before));
      Map<Object, Object> next = NestedGroups.in(member.read(after));
      for (Object key :
          Stream.concat(former.keySet().stream(), next.keySet().stream()).distinct().toList()) {
        if (former.containsKey(key) != next.containsKey(key)) {
          if (member.names().entry(member.method, key).withNested().matcher(name).matches()) {
            readers.addAll(member.calls.onceReaders());
          }
        } else if (groups.containsKey(key)) {
          groups.get(key).addReadersOfEntry(name, former.get(key), next.get(key), readers);
        }
      }
    }
  }

  /** One method of the group. */
  private final class Member {
    final Method method;
    final MemberCalls calls;
    private final MemberNames ofGroup;

    /** The groups that it returns, by map key or index. Replaced under this object's lock. */
    volatile Map<Object, LiveGroup> groups = Collections.emptyMap();

    Member(Method method, MemberNames ofGroup) {
      this.method = method;
      this.ofGroup = ofGroup;
      calls = new MemberCalls(mapping.stores.reads(), method.getName());
    }

    MemberNames names() {
      return ofGroup.member(method);
    }

    boolean supplies(String name) {
      return names().ofValue(method.getGenericReturnType()).matcher(name).matches();
    }

    Object read(Object plain) {
      try {
        return method.invoke(plain);
      } catch (ReflectiveOperationException failure) {
        throw new IllegalStateException(method + " cannot be called", failure);
      }
    }

    /**
     * Returns the member's value, with facades in place of its groups.
     *
     * @param current whether the value is in effect, so that the groups that it lacks are forgotten
     */
    synchronized Object resultIn(Object plain, boolean current) {
      Object value = read(plain);
      Map<Object, LiveGroup> known = current ? new HashMap<>() : new HashMap<>(groups);
      Map<Object, Object> facades = new LinkedHashMap<>();
      NestedGroups.in(value)
          .forEach(
              (key, nested) -> {
                LiveGroup group = groups.containsKey(key) ? groups.get(key) : newGroup(key, nested);
                known.put(key, group);
                facades.put(key, group.facade);
              });
      groups = known;
      return facades.isEmpty() ? value : NestedGroups.with(value, facades);
    }

    private LiveGroup newGroup(Object key, Object plain) {
      return new LiveGroup(
          mapping,
          NestedGroups.facadeOf(plain).orElseThrow(),
          names().entry(method, key),
          root -> {
            Object parent = find.apply(root);
            return parent == null ? null : NestedGroups.at(read(parent), key);
          },
          plain);
    }
  }
}
