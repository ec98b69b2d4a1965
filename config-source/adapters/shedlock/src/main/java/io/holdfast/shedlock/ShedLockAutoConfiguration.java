package io.holdfast.shedlock;

import io.holdfast.adapters.internal.SkippedRuns.Reason;
import io.holdfast.driver.coordination.Coordination;
import java.util.Optional;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Adds the lock provider to a Spring Boot application that has no other. */
@AutoConfiguration
@ConditionalOnClass({LockProvider.class, Coordination.class})
final class ShedLockAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  LockProvider holdfastLockProvider(ObjectProvider<Coordination> beans) {
    Coordination coordination = beans.getIfAvailable();
    if (coordination != null && !coordination.isReadOnly()) {
      return new HoldfastLockProvider(coordination);
    }
    Reason reason = coordination == null ? Reason.NO_STORE : Reason.READ_ONLY;
    String cause =
        coordination == null
            ? "no store is in use; in a test, add @HoldfastTest"
            : "holdfast.config.in-dev-mode is read-only";
    HoldfastLockProvider.LOG.warn("methods with @SchedulerLock are skipped: {}", cause);
    return lock -> {
      HoldfastLockProvider.SKIPPED.report(lock.getName(), reason, cause);
      return Optional.empty();
    };
  }
}
