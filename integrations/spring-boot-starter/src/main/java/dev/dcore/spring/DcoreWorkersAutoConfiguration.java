package dev.dcore.spring;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.Subscription;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/// Starts and stops job workers and topic subscribers together with the application context. This
/// covers both methods annotated with [JobWorker] or [TopicSubscriber], and [Subscription] beans.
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

  /// Turns off lazy initialization for each bean whose declared type has a worker or subscriber
  /// method.
  @Bean
  static BeanFactoryPostProcessor dcoreEagerWorkerMethods() {
    return beans -> {
      for (String name : beans.getBeanDefinitionNames()) {
        BeanDefinition definition = beans.getBeanDefinition(name);
        if (definition.isLazyInit()
            && HandlerBeans.hasHandlers(HandlerBeans.declaredType(beans, name))) {
          definition.setLazyInit(false);
        }
      }
    };
  }

  @Bean
  static HandlerBeans dcoreHandlerBeans(
      ApplicationContext context, ConfigurableListableBeanFactory beans) {
    return new HandlerBeans(context, beans);
  }

  /// Exempts subscription beans from global lazy initialization. A bean that is explicitly marked
  /// lazy is still created on demand.
  @Bean
  static LazyInitializationExcludeFilter dcoreEagerSubscriptions() {
    return (_, definition, type) ->
        Subscription.class.isAssignableFrom(type)
            || SubscriptionBeans.matches(definition.getResolvableType());
  }
}
