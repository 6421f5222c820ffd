package dev.dcore.spring;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.Dcore;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import dev.dcore.node.internal.assembly.options.StartProperties;
import dev.dcore.node.internal.coordination.schedules.Candidacy;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.leader.event.DefaultLeaderEventPublisher;
import org.springframework.integration.leader.event.LeaderEventPublisher;
import org.springframework.integration.support.SmartLifecycleRoleController;
import org.springframework.integration.support.locks.LockRegistry;

/// Provides Spring Integration's [LockRegistry], and runs a leader election for each role listed in
/// the property `dcore.leader.roles`. If the application has a [Candidate] bean for such a role,
/// the bean is notified when leadership is granted or revoked.
@Internal
@AutoConfiguration(after = DcoreAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
@Import(ElectionsConfiguration.class)
public final class DcoreIntegrationAutoConfiguration {
  DcoreIntegrationAutoConfiguration() {}

  @Bean
  @ConditionalOnSingleCandidate(Dcore.class)
  @ConditionalOnMissingBean(LockRegistry.class)
  DcoreLockRegistry dcoreLockRegistry(Dcore dcore) {
    return new DcoreLockRegistry(dcore);
  }

  /// Runs the elections of the configured roles. [Candidate] beans for other roles are ignored,
  /// because another leader initiator may manage them.
  @Bean
  LeaderRoles dcoreLeaderRoles(
      DcoreProperties properties,
      Elections elections,
      ObjectProvider<Candidate> beans,
      ObjectProvider<LeaderEventPublisher> publisher,
      ObjectProvider<SmartLifecycleRoleController> endpoints,
      ApplicationEventPublisher events) {
    List<Candidate> candidates = new ArrayList<>();
    for (String role : properties.leader().roles().stream().distinct().toList()) {
      if (properties.enabled()) {
        // Reject a role that contains an unresolved placeholder.
        var _ = StartProperties.resolved("dcore.leader.roles", role);
      }
      Misconfigured.check("dcore.leader.roles", () -> Candidacy.requireName(role));
      List<Candidate> roleCandidates =
          beans.stream().filter(each -> each.getRole().equals(role)).toList();
      candidates.addAll(
          roleCandidates.isEmpty() ? List.of(new DefaultCandidate(role, role)) : roleCandidates);
    }
    return new LeaderRoles(
        elections,
        candidates,
        publisher.getIfUnique(() -> new DefaultLeaderEventPublisher(events)),
        endpoints);
  }
}
