package dev.dcore.node.internal.security;

import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.access.AccessMachine;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.store.StoreFeature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Finds the access that a user or program still has after its grant is revoked, such as an etcd
/// account of the same name. The response to the revocation lists these as warnings.
record Leftovers(NodeContext context, StoreFeature store) {
  /// Timeout of each query. Reachable members respond within milliseconds, and the whole revocation
  /// must finish before the HTTP client times out.
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// Returns a warning for each kind of access that remains.
  ///
  /// @param wasAdministrator whether the revoked grant had the role `administer`
  List<String> of(String name, boolean wasAdministrator) {
    CompletableFuture<List<String>> agents = unconfirmedAgentsWarning();
    List<String> warnings = new ArrayList<>(etcdUserWarning(name).join());
    if (context.members().stream().anyMatch(each -> each.name().equals(name))) {
      warnings.add("the member " + name + " keeps all rights: see dcore certs revoke");
    }
    if (wasAdministrator) {
      warnings.add(
          "any access that %s granted to others remains valid: see dcore audit --who %s"
              .formatted(name, name));
    }
    warnings.addAll(agents.join());
    return warnings;
  }

  private CompletableFuture<List<String>> etcdUserWarning(String name) {
    if (!store.sharesMachines()) {
      return CompletableFuture.completedFuture(List.of());
    }
    byte[] query = NamedMachines.request(AccessMachine.NAME, AccessMachine.readAccounts());
    String warningSuffix = " keeps its password and roles: see etcdctl user delete";
    return Pass.none(
            () ->
                store
                    .homeReplica()
                    .ask(
                        query,
                        ReadLevel.LINEARIZABLE,
                        TIMEOUT,
                        AccessMachine.Stored::decode,
                        failure -> failure))
        .handle(
            (stored, failure) ->
                failure != null
                    ? List.of("any etcd user named " + name + warningSuffix)
                    : stored
                        .accounts()
                        .user(name)
                        .map(_ -> "the etcd user " + name + warningSuffix)
                        .stream()
                        .toList());
  }

  /// Returns a warning that lists the agents that did not confirm the revocation. Members
  /// considered dead are listed too, because they may only be partitioned and still serve clients.
  private CompletableFuture<List<String>> unconfirmedAgentsWarning() {
    return context
        .ask(new SecretSharing.Compare(), TIMEOUT)
        .handle(
            (holders, failure) -> {
              List<String> unconfirmed = new ArrayList<>();
              context.members().stream()
                  .filter(each -> each.state() == MemberState.DEAD)
                  .forEach(each -> unconfirmed.add(each.name()));
              if (failure == null) {
                holders.stream()
                    .filter(each -> each.secrets() == null)
                    .forEach(each -> unconfirmed.add(each.member().name()));
              }
              if (failure == null && unconfirmed.isEmpty()) {
                return List.of();
              }
              return List.of(
                  (failure == null ? String.join(", ", unconfirmed) : "some agents")
                      + " did not confirm the revocation: an agent that has not received the"
                      + " revocation still accepts the token, except for linearizable calls"
                      + " to the Raft store");
            });
  }
}
