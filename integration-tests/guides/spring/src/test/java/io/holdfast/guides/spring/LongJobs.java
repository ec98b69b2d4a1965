package io.holdfast.guides.spring;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** An application with three jobs that are running when it gets SIGTERM. */
@Configuration
@EnableAutoConfiguration
@EnableSchedulerLock(defaultLockAtMostFor = "1h")
class LongJobs {
  private static final CompletableFuture<Boolean> DESTROYING = new CompletableFuture<>();

  @SuppressWarnings("FutureReturnValueIgnored") // The test reads the log and the locks.
  public static void main(String[] arguments) {
    ConfigurableApplicationContext context = SpringApplication.run(LongJobs.class, arguments);
    LongJobs jobs = context.getBean(LongJobs.class);
    // As with a scheduled job, the connection is created after the schedulers.
    context.getBean(LockProvider.class);
    context.getBean("waiting", TaskScheduler.class).schedule(jobs::awaited, Instant.now());
    TaskScheduler interrupting = context.getBean("interrupting", TaskScheduler.class);
    interrupting.schedule(jobs::interrupted, Instant.now());
    interrupting.schedule(jobs::endless, Instant.now());
  }

  @Bean
  ThreadPoolTaskScheduler waiting() {
    ThreadPoolTaskScheduler scheduler =
        new ThreadPoolTaskScheduler() {
          private static final long serialVersionUID = 1;

          @Override
          public void destroy() {
            DESTROYING.complete(true);
            super.destroy();
          }
        };
    scheduler.setWaitForTasksToCompleteOnShutdown(true);
    scheduler.setAwaitTerminationSeconds(60);
    return scheduler;
  }

  @Bean
  ThreadPoolTaskScheduler interrupting() {
    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
    scheduler.setPoolSize(2);
    return scheduler;
  }

  @SchedulerLock(name = "awaited")
  public void awaited() {
    System.out.println("running awaited");
    DESTROYING.join();
  }

  @SchedulerLock(name = "interrupted")
  public void interrupted() {
    System.out.println("running interrupted");
    try {
      TimeUnit.HOURS.sleep(1);
    } catch (InterruptedException shutdown) {
      Thread.currentThread().interrupt();
    }
  }

  @SchedulerLock(name = "endless")
  public void endless() {
    System.out.println("running endless");
    new CompletableFuture<>().join();
  }
}
