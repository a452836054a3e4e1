package io.quorate.spring;

import io.quorate.client.QuorateClient;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/// Gives ShedLock a [QuorateLockProvider], unless the application defines another provider.
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnBean(QuorateProperties.class)
public final class QuorateShedLockAutoConfiguration {

  @Bean
  @ConditionalOnMissingBean(LockProvider.class)
  QuorateLockProvider quorateLockProvider(QuorateClient client) {
    return new QuorateLockProvider(client);
  }
}
