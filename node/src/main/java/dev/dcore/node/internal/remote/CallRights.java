package dev.dcore.node.internal.remote;

import static dev.dcore.kernel.internal.store.access.Action.READ;
import static dev.dcore.kernel.internal.store.access.Action.WRITE;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.internal.recipes.configuration.ConfigurationKeys;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.ListedRange;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.StoreTransaction;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.internal.store.limiter.LimiterMachine;
import dev.dcore.kernel.internal.store.limiter.LimiterMessages;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.internal.store.queue.QueueQuestion;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.internal.store.topic.TopicMessages;
import dev.dcore.kernel.internal.store.topic.TopicQuestion;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/// Authorizes a client's binary store requests, for [StoreCalls]. Each method returns the reason
/// for refusing a request, or [Refusal#NONE] if the caller has the necessary rights. A caller with
/// a sufficient role skips the detailed checks. No switch has a default, so a new kind of request
/// does not compile until its required right is defined.
///
/// @param pass the authenticated caller
/// @param readKey a function that reads a key linearizably, and may block; see [#keepsLease]
record CallRights(Pass pass, Function<byte[], KvAnswer> readKey) {
  /// The key ranges that hold all settings and all services. Clients always list and watch these
  /// ranges in full. Any caller may therefore request them, and the result is filtered by the
  /// caller's rights.
  private static final List<KeyRange> ALWAYS_LISTABLE_RANGES =
      List.of(ConfigurationKeys.ALL, CatalogueKeys.ALL);

  // ----------------------------------------------------------------------------------------- keys

  Refusal refusal(KvMutation mutation) {
    if (pass.rights().allowsAll(WRITE)) {
      return Refusal.NONE;
    }
    return switch (mutation) {
      case KvOp.Put put -> stepRefusal(put, List.of());
      case KvOp.Delete delete -> stepRefusal(delete, List.of());
      case KvMutation.Txn txn -> transactionRefusal(txn);
      case KvMutation.PutForTime put -> pass.refusal(WRITE, put.key());
      case KvMutation.DeletePart part -> pass.refusal(WRITE, part.range());
      case KvMutation.GrantLease grant ->
          grant.lease() == 0 ? pass.newLeaseRefusal() : pass.leaseRefusal(grant.lease());
      case KvMutation.RevokeLease revoke -> pass.leaseRefusal(revoke.lease());
      case KvMutation.EndLeasePart part -> pass.leaseRefusal(part.lease());
      case KvMutation.ExpireLease _, KvMutation.Compact _ -> pass.refusal(Role.OPERATE);
    };
  }

  /// Checks both branches, because the store decides later which one runs.
  private Refusal transactionRefusal(KvMutation.Txn txn) {
    Refusal refusal = readOnlyCallerRefusal();
    for (int i = 0; i < txn.then().size() && refusal.isEmpty(); i++) {
      refusal = stepRefusal(txn.then().get(i), txn.compares());
    }
    for (int i = 0; i < txn.otherwise().size() && refusal.isEmpty(); i++) {
      refusal = stepRefusal(txn.otherwise().get(i), List.of());
    }
    // Check comparisons last, so that a refused conditional write names the missing write right.
    for (int i = 0; i < txn.compares().size() && refusal.isEmpty(); i++) {
      refusal = pass.refusal(READ, txn.compares().get(i).key());
    }
    return refusal;
  }

  /// Denies a caller that has no write rights at all. Even a command that changes nothing takes up
  /// space in the replicated log. `allowsLeases` serves as the test because any write right grants
  /// it.
  private Refusal readOnlyCallerRefusal() {
    return pass.rights().allowsLeases() ? Refusal.NONE : pass.lacks(WRITE, "anything");
  }

  /// Authorizes a single operation.
  ///
  /// @param preconditions the comparisons of the enclosing transaction that are known to be true if
  ///   the operation runs
  private Refusal stepRefusal(KvOp step, List<KvCompare> preconditions) {
    return switch (step) {
      case KvOp.Put put -> {
        Refusal keyDenial = pass.refusal(WRITE, put.key());
        if (!keyDenial.isEmpty() || put.lease() == 0) {
          yield keyDenial;
        }
        Refusal leaseDenial = pass.leaseRefusal(put.lease());
        yield leaseDenial.isEmpty() || keepsLease(put, preconditions) ? Refusal.NONE : leaseDenial;
      }
      case KvOp.Delete(KeyRange range) ->
          KvOp.isOnly(range) ? pass.refusal(WRITE, range.from()) : pass.refusal(WRITE, range);
      case KvOp.Get get -> pass.refusal(READ, get.key());
      case KvOp.Scan scan -> pass.refusal(READ, scan.range());
    };
  }

  /// Returns whether a put keeps the lease that the key already has. Such a put is allowed even if
  /// the caller does not own the lease. A compare-and-set on a key with a time to live depends on
  /// this, because it writes the key back with its current lease.
  ///
  /// This method reads the key to find its lease, but the key could change before the put runs. The
  /// transaction must therefore compare the key's revision with a revision that the store has
  /// already reached. If the key changes after the read, that comparison fails and the put does not
  /// run.
  private boolean keepsLease(KvOp.Put put, List<KvCompare> preconditions) {
    long requiredRevision =
        preconditions.stream()
            .filter(each -> each.target() == KvCompare.Target.REVISION)
            .filter(each -> each.relation() == KvCompare.Relation.EQUAL)
            .filter(each -> Arrays.equals(each.key(), put.key()))
            .mapToLong(KvCompare::number)
            .findFirst()
            .orElse(0);
    if (requiredRevision <= 0
        || !(readKey.apply(put.key())
            instanceof KvAnswer.Found(long storeRevision, List<KvItem> items, _))) {
      return false;
    }
    return requiredRevision <= storeRevision
        && items.stream()
            .filter(item -> item.revision() == requiredRevision)
            .allMatch(item -> KvMachine.keeping(item.lease()) == put.lease());
  }

  /// Authorizes a query. The result of a list must still be filtered with
  /// [dev.dcore.node.internal.store.AllowedKeys].
  Refusal refusal(KvQuery query) {
    return switch (query) {
      case KvQuery.Get get -> pass.refusal(READ, get.key());
      case KvQuery.Scan scan -> listRefusal(scan.range());
      case KvQuery.Predecessor before -> pass.refusal(READ, before.range());
      case KvQuery.Leases _ -> Refusal.NONE;
    };
  }

  /// Authorizes a list or a watch. Access to part of the range is enough, because the result is
  /// filtered.
  Refusal listRefusal(KeyRange range) {
    boolean allowed =
        pass.rights().allows(READ, range)
            || !pass.rights().readable(Kind.KEYS, range).isEmpty()
            || EtcdKeys.bordersReserved(range) // Half of a list that skips the reserved keys.
            || ALWAYS_LISTABLE_RANGES.stream().anyMatch(each -> isSameRange(each, range));
    return allowed ? Refusal.NONE : pass.lacksAny(range);
  }

  private static boolean isSameRange(KeyRange range, KeyRange other) {
    return Arrays.equals(range.from(), other.from()) && Arrays.equals(range.to(), other.to());
  }

  // ------------------------------------------------------------------------------- state machines

  Refusal refusal(StoreTransaction transaction) throws MalformedFrame {
    if (pass.rights().allowsAll(WRITE)) {
      return Refusal.NONE;
    }
    for (StoreTransaction.Step step : transaction.steps()) {
      // Split the step into the target state machine's name and its command.
      var request = NamedMachines.addressee(step.command());
      Refusal refusal = commandRefusal(StoreCalls.machine(request.getKey()), request.getValue());
      if (!refusal.isEmpty()) {
        return refusal;
      }
    }
    Refusal refusal = transactionRefusal(transaction.keys());
    for (ListedRange listed : transaction.listed()) {
      refusal = refusal.or(pass.refusal(READ, listed.range()));
    }
    return refusal;
  }

  Refusal commandRefusal(String machine, byte[] command) throws MalformedFrame {
    if (pass.rights().allowsAll(WRITE)) {
      return Refusal.NONE;
    }
    Refusal logDenial = readOnlyCallerRefusal();
    if (!logDenial.isEmpty()) {
      return logDenial;
    }
    return switch (machine) {
      case QueueMachine.NAME ->
          pass.refusal(WRITE, Kind.QUEUES, QueueMessages.COMMANDS.decode(command).queue());
      case TopicMachine.NAME ->
          Arrays.equals(command, TopicMachine.upgrade())
              ? Refusal.NONE
              : pass.refusal(WRITE, Kind.TOPICS, TopicMessages.COMMANDS.decode(command).topic());
      case LimiterMachine.NAME ->
          pass.refusal(WRITE, Kind.LOCKS, LimiterMessages.COMMANDS.decode(command).name());
      case String customMachine -> pass.refusal(WRITE, Kind.MACHINES, customMachine);
    };
  }

  /// Authorizes a query to a state machine. Listing all queues or topics needs the `READ` role,
  /// because the result is not filtered. Callers with narrower rights use the HTTP endpoints for
  /// listing, which do filter.
  Refusal questionRefusal(String machine, byte[] question) throws MalformedFrame {
    if (pass.rights().allowsAll(READ)) {
      return Refusal.NONE;
    }
    return switch (machine) {
      case QueueMachine.NAME ->
          switch (QueueMessages.QUESTIONS.decode(question)) {
            case QueueQuestion.Jobs jobs -> pass.refusal(READ, Kind.QUEUES, jobs.queue());
            case QueueQuestion.Failures query -> pass.refusal(READ, Kind.QUEUES, query.queue());
            case QueueQuestion.Queues _ -> pass.refusal(Role.READ);
          };
      case TopicMachine.NAME ->
          switch (TopicMessages.QUESTIONS.decode(question)) {
            case TopicQuestion.Messages query -> pass.refusal(READ, Kind.TOPICS, query.topic());
            case TopicQuestion.Find find -> pass.refusal(READ, Kind.TOPICS, find.topic());
            case TopicQuestion.Topics _ -> pass.refusal(Role.READ);
          };
      case LimiterMachine.NAME ->
          pass.refusal(READ, Kind.LOCKS, LimiterMessages.QUESTIONS.decode(question).name());
      case String customMachine -> pass.refusal(READ, Kind.MACHINES, customMachine);
    };
  }

  /// Authorizes a query to a state machine's *companion*: the unreplicated state that the machine
  /// keeps on the leader. Such a query needs write rights, because it may change that state. A
  /// keep-alive is an example. Queues and limiters are exceptions, because their queries only read.
  Refusal leaderRefusal(String machine, byte[] question) throws MalformedFrame {
    return switch (machine) {
      case QueueMachine.NAME, LimiterMachine.NAME -> questionRefusal(machine, question);
      case TopicMachine.NAME -> pass.refusal(Role.OPERATE);
      case String customMachine -> pass.refusal(WRITE, Kind.MACHINES, customMachine);
    };
  }
}
