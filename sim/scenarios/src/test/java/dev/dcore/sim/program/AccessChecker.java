package dev.dcore.sim.program;

import dev.dcore.sim.program.AccessCalls.Outcome;
import dev.dcore.sim.program.AccessModel.Call;
import dev.dcore.sim.program.AccessModel.Credential;
import dev.dcore.sim.program.AccessModel.Kind;
import dev.dcore.sim.program.AccessModel.Span;
import dev.dcore.sim.program.AccessModel.Verdict;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Compares the outcome of each call with the verdict of an [AccessModel]:
///
/// - No call succeeds that the model refuses. Only a call that is not linearizable may use a
///   withdrawn right, until the agents have heard of the withdrawal.
/// - Once the faults have ended and the agents have heard of all changes, every call succeeds that
///   the model allows. Every other call is refused, and does not merely fail or keep waiting.
final class AccessChecker {
  private final AccessModel model;

  /// The verdicts that an outcome has yet to confirm, each for a kind of credential or of call.
  private final Set<String> unconfirmed = new TreeSet<>();

  AccessChecker(AccessModel model) {
    this.model = model;
    for (Kind kind : Kind.values()) {
      require(kind, Verdict.ALLOWED, Verdict.WITHDRAWN);
    }
    require(Kind.TOKEN, Verdict.EXPIRED, Verdict.OUT_OF_SCOPE, Verdict.WITHDRAWN_SINCE_BACKUP);
    require("Renew", Verdict.ALLOWED, Verdict.FOREIGN_LEASE, Verdict.FOREIGN_KEY_ON_LEASE);
    require("Revoke", Verdict.FOREIGN_KEY_ON_LEASE);
    require("Take", Verdict.ALLOWED, Verdict.WITHDRAWN);
    require("Watch", Verdict.ALLOWED, Verdict.WITHDRAWN);
  }

  private void require(Object subject, Verdict... verdicts) {
    for (Verdict each : verdicts) {
      unconfirmed.add(subject + " " + each);
    }
  }

  /// @param settled whether all agents had heard of all changes, and no fault was active
  void check(Credential who, Call call, String agent, Span time, Outcome outcome, boolean settled) {
    Verdict verdict = model.verdict(who, call, time);
    if (verdict == Verdict.EITHER || (outcome == Outcome.FAILED && !settled)) {
      return;
    }
    if (outcome == (verdict == Verdict.ALLOWED ? Outcome.SERVED : Outcome.REFUSED)) {
      unconfirmed.remove(who.kind() + " " + verdict);
      unconfirmed.remove(call.getClass().getSimpleName() + " " + verdict);
    } else if (settled || !followsFromStaleRights(call, verdict)) {
      throw new AssertionError(
          "%s has %s %s, which is %s for the %s".formatted(agent, outcome, call, verdict, who));
    }
  }

  private static boolean followsFromStaleRights(Call call, Verdict verdict) {
    return switch (verdict) {
      case ALLOWED, EITHER -> true;
      case WITHDRAWN, WITHDRAWN_SINCE_BACKUP -> !call.isLinearizable();
      case LOST, EXPIRED, OUT_OF_SCOPE, FOREIGN_LEASE, FOREIGN_KEY_ON_LEASE -> false;
    };
  }

  /// A run is vacuous until this is empty.
  List<String> unconfirmed() {
    return List.copyOf(unconfirmed);
  }
}
