package io.quorate.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.quorate.client.QuorateClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/// Adds the meters `quorate.client.*` to the application's registry.
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnClass(MeterBinder.class)
@ConditionalOnBean(ClusterReachability.class)
public final class QuorateMetricsAutoConfiguration {

  @Bean
  MeterBinder quorateMetrics(QuorateClient client, ObjectProvider<ClusterReachability> connection) {
    return registry -> ClientMeters.register(registry, client, connection.getObject());
  }
}
