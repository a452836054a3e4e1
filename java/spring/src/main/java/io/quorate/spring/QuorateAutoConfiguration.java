package io.quorate.spring;

import io.quorate.client.QuorateClient;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/// Creates a [QuorateClient] from the [QuorateProperties], unless the application defines one.
@AutoConfiguration
@Conditional(UnlessDisabled.class)
@EnableConfigurationProperties(QuorateProperties.class)
public final class QuorateAutoConfiguration {

  @Bean
  static LastToClose quorateLastToClose() {
    return new LastToClose();
  }

  @Bean(destroyMethod = "")
  @ConditionalOnMissingBean
  QuorateClient quorateClient(
      QuorateProperties properties,
      LastToClose last,
      Environment environment,
      ObjectProvider<QuorateTokenSupplier> tokens) {
    var patience =
        Binder.get(environment)
            .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
            .orElse(Duration.ofSeconds(30));
    var builder = properties.clientBuilder();
    tokens.ifAvailable(supplier -> builder.tokenSupplier(supplier::token));
    var client = builder.build();
    last.add(() -> client.closeAfterLocks(patience));
    return client;
  }

  /// Creates the bean that tracks whether the cluster is reachable. Its check costs one read per
  /// second, so the bean is lazy, and is created only if health or metrics need it.
  @Bean
  @Lazy
  ClusterReachability quorateConnection(QuorateClient client) {
    return new ClusterReachability(client);
  }
}
