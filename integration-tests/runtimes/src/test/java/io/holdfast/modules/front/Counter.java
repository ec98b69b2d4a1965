package io.holdfast.modules.front;

import io.holdfast.config.ConfigChanged;
import io.holdfast.config.Live;
import io.holdfast.config.LiveConfig;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Has each kind of method that the library calls at a change. */
@ApplicationScoped
public class Counter {
  @Inject
  @ConfigProperty(name = "mode", defaultValue = "start")
  String field;

  @Inject
  @ConfigProperty(name = "mode", defaultValue = "start")
  Provider<String> provider;

  @Inject
  @ConfigProperty(name = "color", defaultValue = "none")
  String color;

  @Inject
  @LiveConfig(name = "color", defaultValue = "none")
  Live<String> liveColor;

  @Inject
  @LiveConfig(name = "round", defaultValue = "0")
  Live<String> live;

  @PostConstruct
  void listen() {
    live.onChange(round -> Front.note("listener", round));
  }

  void started(@Observes Startup started) {
    Front.note(
        "sign", ConfigProvider.getConfig().getOptionalValue("sign", String.class).orElse(""));
  }

  @Inject
  void setRound(@ConfigProperty(name = "round", defaultValue = "0") String round) {
    Front.note("setter", round);
  }

  void changed(@Observes ConfigChanged changed) {
    Front.note("observer", live.get());
  }

  public String modes() {
    return String.join(
        " ",
        field,
        provider.get(),
        ConfigProvider.getConfig().getOptionalValue("mode", String.class).orElse("start"));
  }

  public String color() {
    return color + " " + liveColor.get();
  }
}
