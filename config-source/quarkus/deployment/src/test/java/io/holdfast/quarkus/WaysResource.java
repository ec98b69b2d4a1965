package io.holdfast.quarkus;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.RefreshScoped;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;

/** What a mapping, the scopes and an observer have now. */
@Path("/ways")
@ApplicationScoped
public class WaysResource {
  /** A mapping for each bean, so that none follows by the help of another. */
  @ConfigMapping(prefix = "harbour")
  public interface Harbour {
    @WithDefault("none")
    String name();
  }

  /** That of {@link Signal}. */
  @ConfigMapping(prefix = "light")
  public interface Light {
    @WithDefault("none")
    String colour();
  }

  /** That of {@link Visit}. */
  @ConfigMapping(prefix = "berth")
  public interface Berth {
    @WithDefault("none")
    String place();
  }

  /** Made anew for a change. */
  @RefreshScoped
  public static class Signal {
    @Inject Light light;

    String colour() {
      return light.colour();
    }
  }

  /** Made anew for a request. */
  @RequestScoped
  public static class Visit {
    private final Berth berth;

    @Inject
    Visit(Berth berth) {
      this.berth = berth;
    }

    String place() {
      return berth.place();
    }
  }

  @Inject Harbour harbour;
  @Inject Signal signal;
  @Inject Visit visit;

  private volatile String event = "none";

  void changed(@Observes ConfigChanged changed) {
    if (changed.names().contains("harbour.name")) {
      event = changed.changes().get("harbour.name").after().orElse("none");
    }
  }

  /** Mapping, refreshed bean, bean of the request, event. */
  @GET
  public String list() {
    return String.join(" ", harbour.name(), signal.colour(), visit.place(), event);
  }
}
