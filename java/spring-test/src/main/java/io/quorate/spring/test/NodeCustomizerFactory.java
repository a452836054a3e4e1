package io.quorate.spring.test;

import io.quorate.embedded.EmbeddedCluster;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/// Starts an embedded node for the application context of each test that is annotated with
/// [EmbeddedQuorate].
///
/// Contexts do not share a node. Spring keeps the contexts of earlier tests running, and on a
/// shared node their jobs and election candidates would compete with those of the current context.
final class NodeCustomizerFactory implements ContextCustomizerFactory {
  private static final String CLUSTER_BEAN = "quorateEmbeddedCluster";

  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    return TestContextAnnotationUtils.hasAnnotation(testClass, EmbeddedQuorate.class)
        ? new Customizer()
        : null;
  }

  /// Starts a node for an application context, and points the starter at it. All instances are
  /// equal, so that Spring can reuse a context for several test classes.
  private record Customizer() implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      var settings = Binder.get(context.getEnvironment());
      var cluster = EmbeddedCluster.start();
      var beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
      // The cluster is registered first, and Spring destroys the first bean last. So the client can
      // still release its locks at shutdown.
      beans.registerDisposableBean(CLUSTER_BEAN, cluster::close);
      beans.registerSingleton(CLUSTER_BEAN, cluster);

      var node =
          new TestNode(
              cluster,
              settings.bind("quorate.group", String.class).orElse(""),
              settings.bind("quorate.namespace", String.class).orElse(""));
      beans.registerSingleton(TestNode.BEAN, node);
      try {
        node.createGroup();
      } catch (RuntimeException e) {
        cluster.close(); // Spring destroys no beans of a context that has not begun to start
        throw e;
      }
      context
          .getEnvironment()
          .getPropertySources()
          .addFirst(new MapPropertySource("embeddedQuorate", propertiesFor(cluster)));
    }

    /// The Spring properties that make the application's client connect to the embedded node. They
    /// also clear the login and the TLS files, because those of a real cluster may not exist where
    /// the tests run.
    private static Map<String, Object> propertiesFor(EmbeddedCluster cluster) {
      return Map.of(
          "quorate.endpoints", String.join(",", cluster.addresses()),
          "quorate.user", "",
          "quorate.password", "",
          "quorate.token-file", "",
          "quorate.tls.ca-certificate", "",
          "quorate.tls.certificate", "",
          "quorate.tls.key", "",
          "quorate.tls.insecure-skip-verify", "false");
    }
  }
}
