package dev.dcore.spring;

import dev.dcore.node.internal.coordination.schedules.Candidacy;
import dev.dcore.node.internal.coordination.schedules.Term;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.event.LeaderEventPublisher;
import org.springframework.integration.support.SmartLifecycleRoleController;

/// Runs an election for each candidate, and publishes the leader events. Spring Integration starts
/// and stops the endpoints of a role in response.
final class LeaderRoles implements SmartLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderRoles.class);

  /// The lifecycle phase, the same as that of Spring Integration's own leader initiator. Elections
  /// start after the endpoints and stop before them, so channels work whenever a role is granted or
  /// revoked.
  private static final int PHASE = Integer.MAX_VALUE - 1_000;

  private final Elections elections;
  private final List<Candidate> candidates;
  private final LeaderEventPublisher events;
  private final ObjectProvider<SmartLifecycleRoleController> endpoints;
  private volatile List<Candidacy> candidacies = List.of();
  private volatile boolean running;

  LeaderRoles(
      Elections elections,
      List<Candidate> candidates,
      LeaderEventPublisher events,
      ObjectProvider<SmartLifecycleRoleController> endpoints) {
    this.elections = elections;
    this.candidates = candidates;
    this.events = events;
    this.endpoints = endpoints;
  }

  @Override
  public void start() {
    candidacies =
        candidates.stream()
            .flatMap(each -> elections.enter(each.getRole(), term -> serve(each, term)).stream())
            .toList();
    running = true;
  }

  private void serve(Candidate candidate, Term term) {
    String role = candidate.getRole();
    LeaderContext context = new LeaderContext(role, term);
    AtomicBoolean granted = new AtomicBoolean();
    CompletableFuture<Void> endpointStopper =
        CompletableFuture.runAsync(
            () -> stopEndpointsIfCallbackOverruns(role, term),
            Thread.ofVirtual().name("dcore-role-" + role)::start);
    try {
      term.run(
          () -> {
            granted.set(true);
            announce(context);
          });
      term.run(() -> grant(candidate, context));
      term.awaitEnd();
    } finally {
      term.end();
      endpointStopper.join(); // It must not stop the endpoints of the next term.
      if (granted.get()) {
        revoke(candidate, context);
      }
    }
  }

  /// Stops the role's endpoints if the leadership term ends while an `onGranted` callback or
  /// listener is still running. Normally the revocation event stops them. But that event is
  /// published only after the callback returns, which can take long if it ignores its interrupt.
  private void stopEndpointsIfCallbackOverruns(String role, Term term) {
    try {
      if (term.awaitOverrun()) {
        endpoints.ifAvailable(controller -> controller.stopLifecyclesInRole(role));
      }
    } catch (RuntimeException e) {
      LOG.warn("The endpoints of {} cannot be stopped before the revocation", role, e);
    }
  }

  /// Publishes `OnGrantedEvent`. A listener may block in this call until it is interrupted.
  private void announce(LeaderContext context) {
    try {
      events.publishOnGranted(this, context, context.getRole());
    } catch (RuntimeException e) {
      if (!(NestedExceptionUtils.getRootCause(e) instanceof InterruptedException)) {
        throw e;
      }
      context.yield();
    }
  }

  private void revoke(Candidate candidate, LeaderContext context) {
    try {
      candidate.onRevoked(context);
    } finally {
      events.publishOnRevoked(this, context, context.getRole());
    }
  }

  /// Tells the candidate that it is the leader. The candidate may block in this call until it is
  /// interrupted.
  private static void grant(Candidate candidate, LeaderContext context) {
    try {
      candidate.onGranted(context);
    } catch (InterruptedException _) {
      context.yield();
    }
  }

  @Override
  public void stop(Runnable callback) {
    running = false;
    candidacies.forEach(Candidacy::abort);
    var _ = Candidacies.whenEnded(candidacies).thenRun(callback);
  }

  @Override
  public void stop() {
    stop(() -> {});
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
