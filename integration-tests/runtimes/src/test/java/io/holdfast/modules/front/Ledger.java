package io.holdfast.modules.front;

import io.holdfast.config.RefreshScoped;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.Resource;
import jakarta.inject.Inject;
import jakarta.transaction.TransactionSynchronizationRegistry;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Can be created only where {@code java:comp} is available. */
@RefreshScoped
public class Ledger {
  @Resource(lookup = "java:comp/TransactionSynchronizationRegistry")
  TransactionSynchronizationRegistry transactions;

  @Inject
  @ConfigProperty(name = "round", defaultValue = "0")
  String round;

  @PostConstruct
  void open() {
    Front.note("refresh", round);
  }

  public String round() {
    return transactions == null ? "no registry" : round;
  }
}
