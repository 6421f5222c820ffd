package dev.dcore.node.internal.endpoints;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The permission that an [Endpoint] requires. The authenticated caller, represented by a [Pass],
/// must have a certain role. Some endpoints instead accept a grant for the specific keys, queues or
/// other objects that the request names.
///
/// @param role the minimum role that allows the operation on any object
/// @param byName the check for such a grant; null if only the role allows the operation
/// @param confirms whether to check with the store, before the handler runs, that the caller's
///   access has not been revoked; see [#confirmed]
public record Need<Q>(Role role, @Nullable ByName<Q> byName, boolean confirms) {
  /// Checks the grants of a caller that lacks the role.
  ///
  /// @param text the description of the required grant in the API reference, such as `write queues`
  /// @param refusal a function that returns why the request is denied, or [Refusal#NONE] to allow
  ///   it
  public record ByName<Q>(String text, BiFunction<Pass, Q, Refusal> refusal) {}

  static <Q> Need<Q> only(Role role) {
    return new Need<>(role, null, false);
  }

  public static <Q> Need<Q> of(Action action, Kind kind, BiFunction<Pass, Q, Refusal> refusal) {
    Role role = action == Action.READ ? Role.READ : Role.OPERATE;
    return new Need<>(role, new ByName<>(action + " " + kind, refusal), false);
  }

  public static <Q> Need<Q> read(Kind kind, Function<Q, String> name) {
    return of(
        Action.READ, kind, (pass, request) -> pass.refusal(Action.READ, kind, name.apply(request)));
  }

  public static <Q> Need<Q> write(Kind kind, Function<Q, String> name) {
    return of(
        Action.WRITE,
        kind,
        (pass, request) -> pass.refusal(Action.WRITE, kind, name.apply(request)));
  }

  public static <Q> Need<Q> ownLeases(BiFunction<Pass, Q, Refusal> refusal) {
    return new Need<>(Role.OPERATE, new ByName<>("own leases", refusal), false);
  }

  /// Admits any valid token. The handler must omit the objects that [Pass#current] may not read.
  public static <Q> Need<Q> filtered(Kind kind) {
    return checkedByHandler(Role.READ, "read " + kind);
  }

  /// Admits any valid token, whatever its grants. Use it for operations that every client needs,
  /// such as reading the agent's status. They must not disclose the names of keys, queues or other
  /// protected objects.
  public static <Q> Need<Q> anyToken() {
    return checkedByHandler(Role.READ, "any");
  }

  /// Admits any valid token. The handler must check the permissions of [Pass#current] itself.
  public static <Q> Need<Q> checkedByHandler(Role role, String text) {
    return new Need<>(role, new ByName<>(text, (_, _) -> Refusal.NONE), false);
  }

  /// Returns a copy that also asks the store, before the handler runs, whether the caller's access
  /// was revoked.
  ///
  /// Normally this is unnecessary, because each request to the store identifies the caller, and the
  /// store checks for revocation ([Pass#call]). Requests from a store session that all callers
  /// share do not identify the caller. Use this method for linearizable operations that use such a
  /// session.
  public Need<Q> confirmed() {
    return new Need<>(role, byName, true);
  }

  Refusal refusal(Pass pass, Q request) {
    Refusal roleRefusal = pass.refusal(role);
    return roleRefusal.isEmpty() || byName == null
        ? roleRefusal
        : byName.refusal.apply(pass, request);
  }
}
