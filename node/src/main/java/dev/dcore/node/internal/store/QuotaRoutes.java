package dev.dcore.node.internal.store;

import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.Quota;
import dev.dcore.kernel.internal.store.QuotaMachine;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.kernel.internal.store.access.Scope;
import dev.dcore.kernel.internal.store.etcd.LeaseUsage;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.audit.AuditEntry;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.store.QuotaApi.Allowance;
import dev.dcore.node.internal.store.QuotaApi.Changed;
import dev.dcore.node.internal.store.QuotaApi.QuotaUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Serves [QuotaApi], which lists, sets and removes storage quotas. Each quota limits the data
/// under one name prefix, and is stored in the [QuotaMachine].
public record QuotaRoutes(StoreFeature store) {
  /// Registers the routes.
  ///
  /// @param holders supplies the names of all users who have an access grant
  public void serve(Server server, Supplier<List<String>> holders) {
    server.serve(QuotaApi.LIST, _ -> list(holders.get()));
    server.serve(QuotaApi.SET, this::set);
    server.serve(
        QuotaApi.REMOVE,
        request -> changed(submit(new QuotaMachine.Remove(request.prefix())), List.of()));
  }

  CompletableFuture<List<Quota>> read(ReadLevel level) {
    return calls()
        .ask(new QuotaMachine.ListAll(), level, QuotaMachine.Quotas.class)
        .thenApply(QuotaMachine.Quotas::quotas);
  }

  private QuotaApi.Quotas list(List<String> holders) throws RequestRefused {
    requireQuotas();
    List<Quota> quotas = await(read(ReadLevel.LINEARIZABLE));
    Rights rights = Pass.current().rights();
    return new QuotaApi.Quotas(
        store.origin(),
        quotas.stream()
            .filter(each -> isVisible(each.prefix(), rights))
            .map(QuotaRoutes::usage)
            .toList(),
        quotas.isEmpty() ? List.of() : allowances(holders));
  }

  /// Returns whether a caller may see the quota of a prefix. The caller needs one of these rights
  /// on the whole prefix:
  ///
  /// - Read access to every kind of object.
  /// - Write access to at least one kind. A right that covers all names of its kind, such as
  ///   `services:`, does not count, because it would reveal every team's usage.
  private static boolean isVisible(String prefix, Rights rights) {
    // Probe the rights with a dummy name under the prefix. The name "\0" has no prefix, so only a
    // right to all names covers it.
    String anyName = prefix + '\0';
    return Stream.of(Kind.values()).allMatch(kind -> rights.allows(Action.READ, kind, anyName))
        || Stream.of(Kind.values())
            .filter(kind -> !rights.allows(Action.WRITE, kind, "\0"))
            .anyMatch(kind -> rights.allows(Action.WRITE, kind, anyName));
  }

  /// Returns each user's lease allowance: how much space the user's leases may take up, and how
  /// much they do. A caller without a cluster-wide role sees only its own entry.
  private List<Allowance> allowances(List<String> holders) throws RequestRefused {
    Map<String, String> names = new TreeMap<>();
    holders.forEach(each -> names.put(LeaseUsage.nativeOwner(Rights.firstLeaseOf(each)), each));
    LeaseUsage usage = await(leaseUsage(ReadLevel.FOLLOWER));
    Pass caller = Pass.current();
    List<Allowance> visible = new ArrayList<>();
    for (LeaseUsage.Owner each : usage.owners()) {
      String holder = each.etcd() ? each.name() : names.getOrDefault(each.name(), each.name());
      String callerName = each.etcd() ? LeaseUsage.etcdOwner(caller.name()) : caller.name();
      if (caller.refusal(Role.READ).isEmpty() || holder.equals(callerName)) {
        visible.add(new Allowance(holder, each.etcd(), usage.limitBytes(), each.usedBytes()));
      }
    }
    return visible;
  }

  /// Reads the space that each owner's leases use.
  CompletableFuture<LeaseUsage> leaseUsage(ReadLevel level) {
    return store
        .port()
        .ask(QuotaMachine.NAME, LeaseUsage.query(), level)
        .thenApply(answer -> LeaseUsage.CODEC.decodeOwn(answer, "the usage of leases"));
  }

  private Changed set(QuotaApi.SetQuota request) throws RequestRefused {
    AuditEntry.CURRENT.get().detail("bytes", request.bytes());
    String prefix = request.prefix().isBlank() ? request.prefix() : parsePrefix(request.prefix());
    List<Quota> updated = submit(new QuotaMachine.SetLimit(prefix, request.bytes()));
    if (updated.isEmpty()) {
      String message =
          "a store can have at most " + QuotaMachine.QUOTAS_MAX + " quotas: remove some";
      throw RequestRefused.of(new DcoreException(ErrorCode.LIMIT_EXCEEDED, message));
    }
    // Count the data that already exists under the prefix, one batch per command. The loop ends
    // despite concurrent writes, because those are rejected once the total reaches the limit.
    while (!updated.isEmpty() && updated.getFirst().counting()) {
      updated = submit(new QuotaMachine.Count(prefix));
    }
    return changed(updated, Scope.warning(request.prefix()).stream().toList());
  }

  /// Extracts the prefix from user input, which has the same syntax as an access right. For
  /// example, `billing/*` means `billing/`. Input that names a kind, such as `queues:billing/`, is
  /// rejected. Taken literally, neither would match any name.
  private static String parsePrefix(String input) {
    Scope scope = Scope.parse(input);
    if (scope.kind() != null) {
      throw new IllegalArgumentException(
          "a quota covers all kinds of objects: remove \"%s:\", or prepend \"all:\""
              .formatted(scope.kind()));
    }
    return scope.prefix();
  }

  private Changed changed(List<Quota> answer, List<String> warnings) throws RequestRefused {
    if (answer.isEmpty()) {
      throw new RequestRefused(
          404, "this prefix has no quota; `dcore quota list` shows those that do");
    }
    return new Changed(store.origin(), usage(answer.getFirst()), warnings);
  }

  private List<Quota> submit(QuotaMachine.Command command) throws RequestRefused {
    requireQuotas();
    return await(calls().submit(command, QuotaMachine.Quotas.class)).quotas();
  }

  private void requireQuotas() throws RequestRefused {
    if (!store.hasQuotas()) {
      throw new RequestRefused(
          409,
          "quotas require the built-in store, but this node uses an external coordinator or a"
              + " custom state machine instead");
    }
  }

  private MachineCalls<QuotaMachine.Command, QuotaMachine.ListAll, QuotaMachine.Quotas> calls() {
    return new MachineCalls<>(
        store.port(),
        QuotaMachine.NAME,
        QuotaMachine.COMMANDS,
        QuotaMachine.QUERIES,
        QuotaMachine.ANSWERS);
  }

  private static QuotaUsage usage(Quota quota) {
    return new QuotaUsage(quota.prefix(), quota.limitBytes(), quota.usedBytes(), quota.counting());
  }
}
