package io.holdfast.guides.quarkus;

import io.holdfast.scheduler.RunsElsewhere;
import io.quarkus.logging.Log;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.scheduler.ScheduledExecution;
import io.quarkus.scheduler.SkippedExecution;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;

@ApplicationScoped
class Jobs {
  @Scheduled(identity = "invoices", cron = "0 0 3 * * ?", skipExecutionIf = RunsElsewhere.class)
  void send() {
    Log.info("sending invoices");
  }

  @Scheduled(identity = "cron", cron = "0/2 * * * * ?", skipExecutionIf = RunsElsewhere.class)
  @Scheduled(identity = "every", every = "2s", skipExecutionIf = RunsElsewhere.class)
  void tick(ScheduledExecution execution) {
    Log.infof(
        "ran %s at %d.",
        execution.getTrigger().getId(), execution.getScheduledFireTime().getEpochSecond());
  }

  void skipped(@Observes SkippedExecution event) {
    Log.infof("left %s to another instance", event.getExecution().getTrigger().getId());
  }
}
