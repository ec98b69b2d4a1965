package com.example.orders;

import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Runs on one instance each minute. */
@Component
class ReportJob {
  @Scheduled(cron = "0 * * * * *")
  @SchedulerLock(name = "report", lockAtLeastFor = "30s")
  public void report() {
    LoggerFactory.getLogger(ReportJob.class).info("writing the report");
  }
}
