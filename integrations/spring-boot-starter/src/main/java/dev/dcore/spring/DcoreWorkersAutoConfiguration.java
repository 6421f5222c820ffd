package dev.dcore.spring;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.Subscription;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/// Puts [JobWorker] and [TopicSubscriber] methods, and the workers and subscribers of
/// [Subscription] beans, into the context's life cycle.
@Internal
@AutoConfiguration(after = DcoreAutoConfiguration.class)
@EnableConfigurationProperties(DcoreProperties.class)
public final class DcoreWorkersAutoConfiguration {
  DcoreWorkersAutoConfiguration() {}

  @Bean
  Workers dcoreWorkers(ApplicationContext context) {
    return new Workers(context);
  }

  @Bean
  static WorkerMethods dcoreWorkerMethods(ConfigurableListableBeanFactory beans) {
    return new WorkerMethods(beans);
  }

  @Bean
  static SubscriptionBeans dcoreSubscriptionBeans() {
    return new SubscriptionBeans();
  }

  /// No other bean asks for a worker, so a lazy one would never start.
  @Bean
  static LazyInitializationExcludeFilter dcoreEagerWorkers() {
    return (_, definition, type) ->
        Subscription.class.isAssignableFrom(type)
            || SubscriptionBeans.matches(definition.getResolvableType())
            || !WorkerMethods.of(type).isEmpty();
  }
}
