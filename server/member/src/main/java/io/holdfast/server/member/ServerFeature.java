package io.holdfast.server.member;

import io.holdfast.server.error.StartupException;
import io.holdfast.server.member.config.MemberConfig;
import io.holdfast.server.member.opening.Resources;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/**
 * A plug-in that adds a feature, such as the history, to a member. The rest of the server does not
 * import its classes (docs/adr/0070), but finds it with {@code ServiceLoader}: register it with one
 * line in this interface's file under {@code META-INF/services}. Each member gets a new instance.
 */
public interface ServerFeature {
  /**
   * Opens the resources whose failure prevents a start, before the data directory is touched. They
   * are closed last.
   */
  default void open(MemberConfig config, Resources resources) {}

  /**
   * Adds the feature's services and checks to a member before the member starts. It is also called
   * in a dry run, in which the member never starts.
   */
  void install(FeatureContext context);

  /** Returns the features in the order of their registration. */
  static List<ServerFeature> all() {
    List<ServerFeature> all = new ArrayList<>();
    ServiceLoader.load(ServerFeature.class, ServerFeature.class.getClassLoader()).forEach(all::add);
    if (all.isEmpty()) {
      throw new StartupException("the server's jar lacks its list of features; reinstall Holdfast");
    }
    return all;
  }
}
