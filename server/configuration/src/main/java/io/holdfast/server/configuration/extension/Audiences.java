package io.holdfast.server.configuration.extension;

import io.holdfast.formats.layers.ApplicationKeys;
import io.holdfast.server.configuration.model.NamedLayers;
import io.holdfast.server.member.replica.PinnedView;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * The applications for which some revisions may have a {@link Notice}. It is computed once for all
 * webhooks, so that only those of these applications have to scan the store.
 */
public final class Audiences {
  private final Set<ApplicationKeys> applications = new HashSet<>();
  private boolean anyShared;

  /** Finds the audiences of the revisions from {@code fromRevision} up to that of the view. */
  public Audiences(Collection<Notice.Source> sources, PinnedView view, long fromRevision) {
    NamedLayers named = new NamedLayers(view);
    for (Notice.Source source : sources) {
      for (ApplicationKeys owner : source.ownersSince(view, fromRevision)) {
        applications.add(owner);
        applications.addAll(named.users(owner));
        anyShared |= owner.isShared();
      }
    }
    // An application whose list has changed may have used one of the layers until then.
    view.forEachChanged(
        NamedLayers.RECORDS,
        fromRevision - 1,
        key -> NamedLayers.applicationOf(key).ifPresent(applications::add));
  }

  /** Whether the revisions may have a notice for an application. */
  public boolean includes(ApplicationKeys application) {
    return applications.contains(application)
        || (anyShared && applications.contains(application.shared()));
  }
}
