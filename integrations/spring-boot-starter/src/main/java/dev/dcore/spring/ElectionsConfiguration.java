package dev.dcore.spring;

import dev.dcore.node.Dcore;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.ClassUtils;

/// Provides the [DcoreProperties] and [Elections] beans. Each auto-configuration that needs them
/// imports this class, so that an application can exclude one auto-configuration without breaking
/// the rest.
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(DcoreProperties.class)
class ElectionsConfiguration {
  @Bean
  static ConfigurationPropertiesBindHandlerAdvisor dcoreTypedValues() {
    return TypedValues::new;
  }

  /// Creates the bean that runs the leader elections.
  ///
  /// @param dcoreBeans not used by the method. Declaring this dependency makes Spring close this
  ///   bean before it closes any `Dcore` bean
  @Bean
  Elections dcoreElections(
      DcoreProperties properties, ObjectProvider<Dcore> primary, List<Dcore> dcoreBeans) {
    if (!properties.leader().roles().isEmpty()
        && !ClassUtils.isPresent("org.springframework.integration.leader.Candidate", null)) {
      throw new Misconfigured(
          "dcore.leader.roles needs Spring Integration", "add spring-boot-starter-integration");
    }
    return new Elections(primary.getIfUnique(), properties);
  }
}
