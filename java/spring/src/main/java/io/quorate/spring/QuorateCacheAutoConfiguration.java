package io.quorate.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.quorate.client.QuorateClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.type.AnnotatedTypeMetadata;

/// Creates a [QuorateCacheManager] if `spring.cache.quorate.enabled` is true. Spring Boot then
/// creates no cache manager of its own.
@AutoConfiguration(
    after = QuorateAutoConfiguration.class,
    beforeName = {
      "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
      "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
    })
@Conditional({UnlessDisabled.class, QuorateCacheAutoConfiguration.IfEnabled.class})
@EnableConfigurationProperties(CacheProperties.class)
public final class QuorateCacheAutoConfiguration {

  /// Matches if `spring.cache.quorate.enabled` is true. It binds the property as a boolean instead
  /// of comparing its text, for the same reason as [UnlessDisabled].
  static final class IfEnabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      var enabled =
          Binder.get(context.getEnvironment()).bind("spring.cache.quorate.enabled", Boolean.class);
      return Boolean.TRUE.equals(enabled.orElse(false));
    }
  }

  @Bean
  static CachedTypes quorateCachedTypes() {
    return new CachedTypes();
  }

  @Bean
  static BindingInterceptor.Installer quorateCacheInterceptorInstaller() {
    return new BindingInterceptor.Installer();
  }

  @Bean
  QuorateCacheManager quorateCacheManager(
      QuorateClient client,
      CacheProperties properties,
      CachedTypes types,
      ObjectProvider<CacheCodecs> codecs,
      BindingInterceptor.Installer installer,
      LastToClose last) {
    var manager =
        new QuorateCacheManager(
            client, properties, types, codecs.getIfAvailable(() -> cache -> null));
    installer.clock = manager::now;
    last.add(manager::closeCaches);
    return manager;
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(
      name = {"jakarta.servlet.Filter", "org.springframework.transaction.TransactionManager"})
  static final class Requests {
    @Bean
    RequestStartFilter quorateRequestStartFilter(QuorateCacheManager manager) {
      return new RequestStartFilter(manager);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static final class Meters {
    @Bean
    MeterBinder quorateCacheMetrics(QuorateCacheManager manager) {
      return registry -> manager.observe(cache -> new CacheMeters(cache).bindTo(registry));
    }
  }
}
