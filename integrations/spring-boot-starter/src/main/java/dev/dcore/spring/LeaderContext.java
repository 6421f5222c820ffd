package dev.dcore.spring;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.internal.coordination.schedules.Term;
import org.springframework.integration.leader.Context;

/// Represents one term, an uninterrupted period during which this application instance is the
/// leader for a role. Spring Integration's `OnGrantedEvent` and `OnRevokedEvent` carry it as their
/// context. Thread-safe.
@Api
public final class LeaderContext implements Context {
  private final String role;
  private final Term term;

  LeaderContext(String role, Term term) {
    this.role = role;
    this.term = term;
  }

  /// Returns the fencing token, which is higher than that of every earlier leader of the role.
  public long fencingToken() {
    return term.fencingToken();
  }

  /// Returns whether this term is still in progress. Each later term has a new context.
  @Override
  public boolean isLeader() {
    return term.isOpen();
  }

  /// Gives up the leadership. This instance rejoins the election at the back of the queue of
  /// candidates.
  @Override
  public void yield() {
    term.abort();
  }

  @Override
  public String getRole() {
    return role;
  }

  @Override
  public String toString() {
    return "LeaderContext[role=" + role + ", fencingToken=" + fencingToken() + "]";
  }
}
