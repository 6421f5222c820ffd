package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.io.internal.platform.Upkeep;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.etcd.EtcdService;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Authorizes the requests of one [Call]: identifies the caller, and checks the permissions that
/// the method requires (its [Need]). Confined to the event loop of the [Port].
///
/// The checks use this member's cached copy of the permissions. A stale copy could cause two
/// errors:
///
/// - It could deny a permitted request. So before denying a request, the authorizer refreshes the
///   copy and checks again.
/// - It could allow a forbidden request. So each request to the store carries a *pass*, which holds
///   the caller's name, its rights and the version of the permissions that were checked. The store
///   rejects an outdated version. [#attempt] then checks again and retries, so that a request does
///   not fail merely because another user's permissions changed.
final class Authorizer {
  /// The retry limit. Each retry means that etcd's users or roles have changed again.
  private static final int ATTEMPTS_MAX = 32;

  /// Sends a request to the store.
  interface Start<A> {
    CompletableFuture<A> start() throws EtcdFailed;
  }

  private final Call call;
  private final Connection connection;
  private final Identities identities;
  private final EtcdService service;
  private final Need need;
  private final String token;

  /// The caller's identity; null until a check has needed it.
  private @Nullable Identity callerIdentity;

  /// The last authorized request, and the identity for which it was authorized.
  private @Nullable Message admittedRequest;

  private @Nullable Identity admittedIdentity;

  /// The caller as of the last [#review].
  private @Nullable Identity reviewedIdentity;

  Authorizer(Call call, Connection connection, Need need, String token) {
    this.call = call;
    this.connection = connection;
    this.identities = call.port.routes().identities;
    this.service = call.port.routes().service;
    this.need = need;
    this.token = token;
  }

  /// Returns the caller of an authorized request. Use it only for RPC methods that require an
  /// identity.
  Identity identity() {
    return Objects.requireNonNull(callerIdentity);
  }

  private boolean needsNoCheck() {
    return need == Need.NOTHING || (need == Need.CONNECTION && !call.caller().needsPassword());
  }

  /// Authorizes a request, and then runs either `onAllowed` or `onRefused`, usually before
  /// returning. If the call ends first, neither callback runs.
  void admit(Message request, Runnable onAllowed, Consumer<EtcdFailed> onRefused) {
    if (needsNoCheck()) {
      onAllowed.run();
    } else {
      decide(request, false, onAllowed, onRefused);
    }
  }

  /// Checks the caller's permissions for a request, and runs either `onAllowed` or `onRefused`.
  ///
  /// @param refreshed whether the cached users and roles have already been refreshed for this
  ///   request
  private void decide(
      Message request, boolean refreshed, Runnable onAllowed, Consumer<EtcdFailed> onRefused) {
    Identity identity = identify();
    if (identity == null) {
      call.await(identities.latest(), _ -> decide(request, true, onAllowed, onRefused));
      return;
    }
    Consumer<EtcdFailed> onDenied =
        why -> {
          // A GRANT identity gets its rights from `dcore access grant`, so refreshing etcd's users
          // and roles would not change the decision.
          if (refreshed || identity.source() == Identity.Source.GRANT) {
            onRefused.accept(validationErrorOr(request, why));
          } else {
            call.await(identities.latest(), _ -> decide(request, true, onAllowed, onRefused));
          }
        };
    Set<Long> leases;
    try {
      leases = PermissionCheck.check(call, identity, need, request);
    } catch (EtcdFailed e) {
      onDenied.accept(e);
      return;
    }
    Runnable admit =
        () -> {
          admittedRequest = request;
          admittedIdentity = identity;
          onAllowed.run();
        };
    call.audit.onLeaseKeys(null); // The keys from an earlier attempt are outdated.
    checkLeases(leases.iterator(), identity, admit, onDenied);
  }

  /// Checks that the caller may write all keys that are attached to these leases. For keep-alive
  /// streams, a possibly stale local read of the keys is enough, because renewals are frequent and
  /// delete nothing.
  private void checkLeases(
      Iterator<Long> leases, Identity caller, Runnable onAllowed, Consumer<EtcdFailed> onDenied) {
    if (!leases.hasNext()) {
      onAllowed.run();
      return;
    }
    ReadLevel level = call.kind == Method.Kind.UNARY ? ReadLevel.FOLLOWER : ReadLevel.LOCAL;
    long lease = leases.next();
    call.await(
        level == ReadLevel.LOCAL
            ? Upkeep.prioritized(() -> service.leaseKeys(lease, level))
            : service.leaseKeys(lease, level),
        found -> {
          if (caller.mayAll(Action.WRITE, found.keys())) {
            call.audit.onLeaseKeys(found.keys());
            checkLeases(leases, caller, onAllowed, onDenied);
          } else {
            onDenied.accept(new EtcdFailed(EtcdError.PERMISSION_DENIED));
          }
        });
  }

  /// Returns the request's validation error if it has one, and otherwise `refusal`. etcd also
  /// validates before it authorizes. A request that cannot even be converted gets the refusal.
  private EtcdFailed validationErrorOr(Message request, EtcdFailed refusal) {
    EtcdRequest.Op operation = null;
    try {
      operation = connection.isAuthenticated() ? Requests.operation(request) : null;
      if (operation != null) {
        service.check(operation);
      }
      return refusal;
    } catch (EtcdFailed e) {
      return operation == null ? refusal : e;
    }
  }

  private @Nullable Identity identify() {
    Identity identity = callerIdentity == null ? connection.identity(token) : callerIdentity;
    if (identity == null || !identities.isCurrent(identity, call.caller())) {
      identity = identities.find(call.caller(), token, admittedRequest != null);
      if (identity != null && identity.refusal() == null && admittedRequest == null) {
        connection.remember(token, identity);
      }
    }
    if (identity != null && identity.isNamed()) {
      call.identify(identity.pass().name());
    }
    callerIdentity = identity;
    return identity;
  }

  /// Sends an admitted request with the caller's pass, so that the store refuses it if the pass is
  /// outdated. Cancelling the result cancels the request. If the call ends, the result may never
  /// complete.
  <A> CompletableFuture<A> attempt(Message request, Start<A> start) {
    CompletableFuture<A> result = new CompletableFuture<>();
    attempt(request, start, result, ATTEMPTS_MAX);
    return result;
  }

  @SuppressWarnings("ReferenceEquality") // Authorization is per request instance.
  private <A> void attempt(
      Message request, Start<A> start, CompletableFuture<A> result, int retriesLeft) {
    Runnable send = () -> send(request, start, result, retriesLeft);
    if (needsNoCheck() || (request == admittedRequest && identify() == admittedIdentity)) {
      send.run();
    } else {
      decide(request, false, send, result::completeExceptionally);
    }
  }

  private <A> void send(
      Message request, Start<A> start, CompletableFuture<A> result, int retriesLeft) {
    Identity sender = admittedIdentity;
    CompletableFuture<A> answer;
    try {
      answer = sender == null ? start.start() : sender.pass().call(start::start);
    } catch (EtcdFailed e) {
      call.finish(Status.of(e));
      return;
    }
    var _ = result.whenComplete((_, _) -> answer.cancel(false));
    var _ =
        answer.whenComplete(
            (value, failure) -> {
              if (failure == null) {
                result.complete(value);
              } else if (sender != null && retriesLeft > 0 && isOutdated(failure)) {
                call.later(
                    () ->
                        refreshAndRetry(
                            sender, () -> attempt(request, start, result, retriesLeft - 1)));
              } else {
                result.completeExceptionally(failure);
              }
            });
  }

  private static boolean isOutdated(Throwable failure) {
    return EtcdService.failure(failure).error() == EtcdError.AUTH_OLD_REVISION;
  }

  /// Handles a request that the store rejected because its pass was outdated: refreshes etcd's
  /// users and roles, and retries.
  ///
  /// If the caller's identity still looks current after the refresh, the rejection must be due to a
  /// `dcore access` change that has not reached this member yet. The call is then denied.
  private void refreshAndRetry(Identity outdated, Runnable retry) {
    call.await(
        identities.accounts.refresh(),
        _ -> {
          if (identities.isCurrent(outdated, call.caller())) {
            call.finish(Status.of(EtcdError.PERMISSION_DENIED));
          } else {
            retry.run();
          }
        });
  }

  /// Rechecks a long-lived call, and ends it if the caller's credentials are no longer valid. A
  /// call with a single request also ends if that request is no longer permitted.
  ///
  /// @return true if the caller's identity has changed since the last review but the call may
  ///   continue
  @SuppressWarnings("ReferenceEquality") // An unchanged identity is the same instance.
  boolean review() {
    Message request = admittedRequest;
    Identity identity = request == null ? null : identify();
    if (request == null || identity == null || identity == reviewedIdentity) {
      return false;
    }
    reviewedIdentity = identity;
    try {
      var _ =
          PermissionCheck.check(
              call, identity, call.kind == Method.Kind.BOTH_STREAM ? Need.USER : need, request);
      return true;
    } catch (EtcdFailed e) {
      // Ask a watch client to log in again, so that it can resume its watches. That helps only if
      // its identity was derived from etcd's users and roles.
      boolean resumable =
          request instanceof Wire.WatchRequest && identity.accountsVersion() != null;
      call.finish(resumable ? Status.LOG_IN_AGAIN : Status.of(e));
      return false;
    }
  }
}
