package io.holdfast.formats.layers;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The applications and instances that a change of some layers can affect. An application reads the
 * layers of its {@link ApplicationKeys#owners}.
 *
 * @param layers the changed layers, each with its trailing slash
 * @param users the applications that use one of them as a named shared layer
 */
public record Reach(Set<String> layers, Set<ApplicationKeys> users) {
  /**
   * The number of affected applications above which the status reports of all instances are read at
   * once, because that is cheaper than one read for each application.
   */
  private static final int FOLDERS_MAX = 32;

  public static Reach of(Collection<String> layers) {
    return new Reach(Collections.unmodifiableSet(new LinkedHashSet<>(layers)), Set.of());
  }

  /**
   * Returns a copy that also covers the applications that use the changed layers as shared layers.
   * Each is given by its base folder, such as {@code config/shop/}.
   */
  public Reach usedBy(Collection<String> targets) {
    return new Reach(
        layers,
        targets.stream()
            .map(ApplicationKeys::of)
            .collect(Collectors.toCollection(LinkedHashSet::new)));
  }

  /**
   * Returns the applications that own the changed layers, followed by those that use them as shared
   * layers.
   */
  public Set<ApplicationKeys> ownersAndUsers() {
    Set<ApplicationKeys> all = owners();
    all.addAll(users);
    return all;
  }

  /**
   * Returns the application that owns a layer: {@code shop} for {@code config/shop,prod/}. For the
   * global shared layer it is the pseudo-application {@code application}.
   */
  public static ApplicationKeys ownerOf(String layer) {
    return ApplicationKeys.of(layer).withoutProfile();
  }

  /** Returns a layer's profile; empty for a layer that all profiles read. */
  public static Optional<String> profileOf(String layer) {
    return ownerOf(layer).profileOf(layer);
  }

  /** Returns the applications whose own layers change. */
  public Set<ApplicationKeys> owners() {
    return layers.stream().map(Reach::ownerOf).collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns the changed layers that an application reads under any profile. */
  public List<String> readBy(ApplicationKeys application) {
    List<ApplicationKeys> read = application.owners();
    return layers.stream().filter(layer -> read.contains(ownerOf(layer))).toList();
  }

  /** Returns whether the change affects an instance that reads these layers. */
  public boolean includes(Collection<String> instanceLayers) {
    return instanceLayers.stream().anyMatch(layers::contains);
  }

  /**
   * Returns whether a changed layer and one of {@code others} belong to the same application and
   * profile. A base layer, such as {@code config/shop/}, matches every profile of its application.
   */
  public boolean meets(Collection<String> others) {
    Set<ApplicationKeys> owners = owners();
    return others.stream()
        .anyMatch(
            other ->
                layers.contains(other)
                    || layers.contains(ownerOf(other).target())
                    || owners.contains(ApplicationKeys.of(other)));
  }

  /**
   * Returns the key segments, such as {@code shop/}, under which the affected instances have their
   * status reports and rollout assignments. A single empty segment stands for all applications.
   */
  public List<String> readers() {
    List<String> folders =
        ownersAndUsers().stream().map(ApplicationKeys::readers).distinct().toList();
    return folders.contains("") || folders.size() > FOLDERS_MAX ? List.of("") : folders;
  }

  /**
   * Returns a filter that matches the names of the applications whose instances the change may
   * affect. It matches every name if {@link #readers} stands for all applications.
   */
  public Predicate<String> readerFilter() {
    List<String> folders = readers();
    return application -> folders.stream().anyMatch((application + "/")::startsWith);
  }

  /** Returns whether some instance may be affected by both changes. */
  public boolean mayShareInstancesWith(Reach other) {
    Set<ApplicationKeys> own = ownersAndUsers();
    return own.stream().anyMatch(ApplicationKeys::isShared)
        || other.ownersAndUsers().stream().anyMatch(one -> one.isShared() || own.contains(one));
  }
}
