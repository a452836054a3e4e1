package io.quorate.spring;

import io.quorate.client.QuorateClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.support.locks.LockRegistry;

/// Gives Spring Integration a [QuorateLockRegistry] and [QuorateLeaders].
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnBean(QuorateProperties.class)
public final class QuorateIntegrationAutoConfiguration {

  @Bean
  @ConditionalOnMissingBean(LockRegistry.class)
  QuorateLockRegistry quorateLockRegistry(QuorateClient client, QuorateProperties properties) {
    return new QuorateLockRegistry(client, properties.lease());
  }

  @Bean
  QuorateLeaders quorateLeaders(
      QuorateClient client,
      QuorateProperties properties,
      ObjectProvider<Candidate> candidates,
      ConfigurableApplicationContext context,
      LastToClose last) {
    var leaders =
        new QuorateLeaders(
            properties.leaderRoles(),
            candidates,
            role -> client.election(role, properties.lease()),
            context);
    last.add(leaders::release);
    return leaders;
  }
}
