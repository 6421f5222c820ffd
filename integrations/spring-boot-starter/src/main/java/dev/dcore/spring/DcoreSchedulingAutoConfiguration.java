package dev.dcore.spring;

import dev.dcore.kernel.annotations.Internal;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfiguration;
import org.springframework.scheduling.config.TaskManagementConfigUtils;

/// Enables [OnOneInstance], which restricts a scheduled method to one application instance. This
/// configuration applies even if there is no `Dcore` bean. Otherwise Spring would ignore the
/// annotation, and run the method on every instance.
@Internal
@AutoConfiguration(after = DcoreAutoConfiguration.class)
@Import(ElectionsConfiguration.class)
public final class DcoreSchedulingAutoConfiguration {
  private static final String PROCESSOR =
      TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME;

  DcoreSchedulingAutoConfiguration() {}

  @Bean
  ScheduledJobs dcoreScheduledJobs(ApplicationContext context) {
    return new ScheduledJobs(context);
  }

  @Bean
  static OneInstanceCheck dcoreOneInstanceCheck(ListableBeanFactory beans) {
    return new OneInstanceCheck(beans);
  }

  @Bean
  static BeanDefinitionRegistryPostProcessor dcoreOneInstanceRegistrar() {
    return DcoreSchedulingAutoConfiguration::replaceProcessor;
  }

  /// Replaces Spring's processor of `@Scheduled` with a subclass that supports `@OnOneInstance`.
  private static void replaceProcessor(BeanDefinitionRegistry registry) {
    if (registry.containsBeanDefinition(PROCESSOR)
        && isStandardProcessor(registry.getBeanDefinition(PROCESSOR))) {
      RootBeanDefinition replacement = new RootBeanDefinition(OneInstanceProcessor.class);
      replacement.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
      registry.removeBeanDefinition(PROCESSOR);
      registry.registerBeanDefinition(PROCESSOR, replacement);
    }
  }

  /// Returns whether the definition is Spring's standard processor, as registered by
  /// `@EnableScheduling` or its XML equivalent. Returns false if the application has customized it.
  private static boolean isStandardProcessor(BeanDefinition processor) {
    return processor instanceof AnnotatedBeanDefinition annotated
        ? annotated.getMetadata().getClassName().equals(SchedulingConfiguration.class.getName())
        : ScheduledAnnotationBeanPostProcessor.class.getName().equals(processor.getBeanClassName())
            && !processor.hasPropertyValues();
  }
}
