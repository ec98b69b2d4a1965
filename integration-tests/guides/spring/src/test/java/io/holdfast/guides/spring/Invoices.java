package io.holdfast.guides.spring;

import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

@Configuration
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "1h")
class Invoices {
  @Scheduled(cron = "0 0 3 * * *")
  @SchedulerLock(name = "invoices", lockAtLeastFor = "5m")
  public void send() {
    SENT.incrementAndGet();
  }

  static final AtomicInteger SENT = new AtomicInteger();
}
