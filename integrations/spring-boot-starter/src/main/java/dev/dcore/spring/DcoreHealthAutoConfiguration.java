package dev.dcore.spring;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.Dcore;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.CompositeHealthContributorConfiguration;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/// Registers the `dcore` health indicator with Spring Boot Actuator. If there are several [Dcore]
/// beans, the indicator has a component for each.
///
/// The indicator is not in the liveness group, because a restart would not restore a quorum. It is
/// not in the readiness group either. The first instance of a new cluster has no quorum, so a
/// deployment that waits for it to be ready would never start the others.
@Internal
@AutoConfiguration(after = DcoreAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnBean(Dcore.class)
@ConditionalOnEnabledHealthIndicator("dcore")
public final class DcoreHealthAutoConfiguration
    extends CompositeHealthContributorConfiguration<HealthIndicator, Dcore> {
  DcoreHealthAutoConfiguration() {
    super(DcoreHealthIndicator::new);
  }

  @Bean
  @ConditionalOnMissingBean(name = {"dcoreHealthIndicator", "dcoreHealthContributor"})
  HealthContributor dcoreHealthContributor(ConfigurableListableBeanFactory beans) {
    return createContributor(beans, Dcore.class);
  }
}
