package com.example.shop;

import io.holdfast.scheduler.RunsElsewhere;
import io.quarkus.logging.Log;
import io.quarkus.scheduler.Scheduled;

/** Runs on one instance each minute. */
public class ReportJob {
  @Scheduled(identity = "report", cron = "0 * * * * ?", skipExecutionIf = RunsElsewhere.class)
  void report() {
    Log.info("writing the report");
  }
}
