package io.holdfast.server.service;

import com.google.common.collect.Sets;
import io.holdfast.server.auth.Caller;
import io.holdfast.server.auth.Fence;
import io.holdfast.server.undo.Annotation;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Who asks for a write, and with which exemptions.
 *
 * @param caller the identity that the audit log records
 * @param gone whether the client has given up; its write is not proposed then
 * @param viewer the identity whose read permissions limit which stored values the checks may use
 * @param notes receives what could not be checked
 * @param annotation the time, message and cause to record in the history of the changed
 *     applications
 * @param checkedProfiles given an application's prefix and a list of profiles, whether the write is
 *     checked against the schemas for those profiles
 */
public record Requester(
    Caller caller,
    Set<Exemption> exemptions,
    BooleanSupplier gone,
    Caller viewer,
    Consumer<String> notes,
    Annotation annotation,
    BiPredicate<String, List<String>> checkedProfiles) {
  /**
   * Creates a requester whose writes are checked against the schemas for every profile, with none
   * left out.
   */
  public Requester(
      Caller caller,
      Set<Exemption> exemptions,
      BooleanSupplier gone,
      Caller viewer,
      Consumer<String> notes,
      Annotation annotation) {
    this(caller, exemptions, gone, viewer, notes, annotation, (target, profiles) -> true);
  }

  public static Requester of(Caller caller, Exemption... exemptions) {
    return new Requester(
        caller, Set.of(exemptions), () -> false, caller, note -> {}, Annotation.NONE);
  }

  public boolean has(Exemption exemption) {
    return exemptions.contains(exemption);
  }

  public Requester with(Set<Exemption> more) {
    return as(caller, Set.copyOf(Sets.union(exemptions, more)));
  }

  public Requester without(Exemption less) {
    return as(caller, Set.copyOf(Sets.difference(exemptions, Set.of(less))));
  }

  /**
   * Returns a copy with another caller and other exemptions. The {@link #viewer} stays the same, so
   * write checks still use only the stored values that the original user may read.
   */
  public Requester as(Caller other, Set<Exemption> granted) {
    return new Requester(other, granted, gone, viewer, notes, annotation, checkedProfiles);
  }

  /** Returns a copy with another caller, who is also the {@link #viewer}. */
  public Requester by(Caller other) {
    return new Requester(other, exemptions, gone, other, notes, annotation, checkedProfiles);
  }

  public Fence fence() {
    return caller.origin().fence();
  }

  /** Returns a copy whose writes are applied only while {@code other} holds. */
  public Requester fenced(Fence other) {
    return as(caller.from(caller.origin().fenced(other)), exemptions);
  }

  public Requester until(BooleanSupplier cancelled) {
    return new Requester(caller, exemptions, cancelled, viewer, notes, annotation, checkedProfiles);
  }

  public Requester annotated(Annotation other) {
    return new Requester(caller, exemptions, gone, viewer, notes, other, checkedProfiles);
  }

  public Requester checkedUnder(BiPredicate<String, List<String>> profiles) {
    return new Requester(caller, exemptions, gone, viewer, notes, annotation, profiles);
  }
}
