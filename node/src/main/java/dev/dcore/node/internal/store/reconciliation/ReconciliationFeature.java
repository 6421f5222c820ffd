package dev.dcore.node.internal.store.reconciliation;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.internal.recipes.reconciliation.Copies;
import dev.dcore.kernel.internal.recipes.reconciliation.Decision;
import dev.dcore.kernel.internal.recipes.reconciliation.Edit;
import dev.dcore.kernel.internal.recipes.reconciliation.Reconciliation;
import dev.dcore.kernel.internal.recipes.reconciliation.StandardRule;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.etcd.EtcdKeys;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.node.Messages;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.json.JsonRecords;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.reconciliation.ReconciliationApi.Comparison;
import dev.dcore.node.internal.store.reconciliation.ReconciliationApi.Reconcile;
import dev.dcore.node.internal.store.reconciliation.ReconciliationApi.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/// Merges diverged keys when each member has its own standalone store. Page by page, it reads all
/// members' copies, applies a merge [StandardRule], and writes the result back. Thread-safe.
public final class ReconciliationFeature implements Feature, Served {
  /// Timeout for a member's reply. It is long enough for the member's store to replay its log
  /// first.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// The maximum payload of one message, before Base64 encoding makes it a third larger.
  private static final int MESSAGE_BYTES_MAX = 1 << 20;

  private final NodeContext context;
  private final StoreFeature store;
  private final Messages messages;

  public ReconciliationFeature(NodeContext context, StoreFeature store, Messages messages) {
    this.context = context;
    this.store = store;
    this.messages = messages;
    // The constructor registers the handlers through which members read and write this node's keys.
    OwnCopies _ = new OwnCopies(store, messages);
  }

  @Override
  public void serve(Server server) {
    server.serve(ReconciliationApi.PREVIEW, (params, request) -> handle(params, request, false));
    server.serve(ReconciliationApi.MERGE, (params, request) -> handle(params, request, true));
  }

  private Step handle(Reconcile params, Request request, boolean write)
      throws RequestRefused, InterruptedException {
    if (store.sharesKeyValues()) {
      return new Step(store.origin(), null);
    }
    request.expectAnswer(Reconciled.STEP_BYTES);
    byte[] prefix = Objects.requireNonNullElse(params.prefix(), new byte[0]);
    if (EtcdKeys.isReserved(prefix)) { // Any other prefix skips the product's own keys.
      Server.require(Pass.current().refusal(Action.READ, KeyRange.ofPrefix(prefix)));
    }
    byte[] after = Objects.requireNonNullElse(params.after(), new byte[0]);
    StandardRule rule = params.rule();
    CompletableFuture<Reconciled> page =
        CompletableFuture.supplyAsync(
            () -> reconcilePage(prefix, after, rule, write), context.scheduler());
    return new Step(store.origin(), Comparison.of(Routes.await(page)));
  }

  /// Reconciles one page of keys.
  ///
  /// @param after the last key of the previous page, or empty
  /// @param write whether to write the result to the members; false for a preview
  private Reconciled reconcilePage(byte[] prefix, byte[] after, StandardRule rule, boolean write) {
    Map<String, String> skippedMembers = new TreeMap<>();
    Map<String, String> idsByName = new TreeMap<>();
    for (Member member : context.members()) {
      if (member.state().participates()) {
        // Several members can temporarily have the same name, so list duplicates under their ids.
        String id = member.id().toString();
        idsByName.put(idsByName.containsKey(member.name()) ? id : member.name(), id);
      } else if (member.state() == MemberState.DEAD) {
        skippedMembers.put(member.name(), "it is dead");
      }
    }
    OwnCopies.ReadRequest request =
        new OwnCopies.ReadRequest(
            prefix, after, Math.min(MESSAGE_BYTES_MAX, Reconciled.STEP_BYTES / idsByName.size()));
    Map<String, CompletableFuture<Copies>> repliesByMember = new TreeMap<>();
    idsByName.forEach(
        (name, id) ->
            repliesByMember.put(name, callMember(id, OwnCopies.READ, request, Copies.class)));
    SortedMap<String, Copies> copies = new TreeMap<>();
    repliesByMember.forEach(
        (name, reply) -> {
          try {
            Copies page = reply.join();
            if (page.refusal().isEmpty()) {
              copies.put(name, page);
            } else {
              skippedMembers.put(name, page.refusal());
            }
          } catch (CompletionException e) {
            skippedMembers.put(name, String.valueOf(Failures.causeOf(e).getMessage()));
          }
        });
    Reconciliation plan = Reconciliation.of(copies, rule);
    idsByName.keySet().retainAll(copies.keySet());
    List<Decision> decisions = withDeletions(plan.decisions(), idsByName);
    List<Reconciled.Failure> failures = write ? write(decisions, idsByName) : List.of();
    return new Reconciled(decisions, plan.agreed(), plan.next(), skippedMembers, failures);
  }

  /// Updates the decisions to account for deletions. A member that lacks a key may have deleted it
  /// or may never have had it, so each member is asked about its missing keys.
  private List<Decision> withDeletions(List<Decision> decisions, Map<String, String> idsByName) {
    Map<String, CompletableFuture<Map<byte[], Deletion>>> repliesByMember = new TreeMap<>();
    idsByName.forEach(
        (name, id) -> repliesByMember.put(name, deletions(id, keysMissingOn(name, decisions))));
    return decisions.stream().map(decision -> withDeletions(decision, repliesByMember)).toList();
  }

  /// What one member knows about the deletion of one key.
  ///
  /// @param confirmedMillis the time of a confirmed deletion, or 0 if there is none
  /// @param doubtfulMillis the time of an unconfirmed deletion, or 0 if there is none
  private record Deletion(long confirmedMillis, long doubtfulMillis) {
    static final Deletion NONE = new Deletion(0, 0);
  }

  private static Decision withDeletions(
      Decision decision, Map<String, CompletableFuture<Map<byte[], Deletion>>> repliesByMember) {
    long confirmedMillis = 0;
    String ambiguity = "";
    for (var each : repliesByMember.entrySet()) {
      String member = each.getKey();
      if (decision.copies().containsKey(member)) {
        continue;
      }
      Deletion deletion;
      try {
        deletion = each.getValue().join().getOrDefault(decision.key(), Deletion.NONE);
      } catch (CompletionException e) {
        String reason = Failures.lineOf(Failures.causeOf(e));
        return skipKey(decision, "cannot ask " + member + " whether it deleted the key: " + reason);
      }
      confirmedMillis = Math.max(confirmedMillis, deletion.confirmedMillis());
      // If an unconfirmed deletion would win over the remaining copies, leave the choice to the
      // user, unless a confirmed deletion wins anyway.
      if (decision.deletedAt(deletion.doubtfulMillis()).deletes()) {
        ambiguity =
            member + " may have deleted the key; delete it on the other agents, or write it again";
      }
    }
    Decision decided = decision.deletedAt(confirmedMillis);
    return ambiguity.isEmpty() || decided.deletes() ? decided : skipKey(decision, ambiguity);
  }

  private static Decision skipKey(Decision decision, String reason) {
    return new Decision(decision.key(), decision.copies(), new byte[0], reason, new TreeMap<>());
  }

  private static List<byte[]> keysMissingOn(String member, List<Decision> decisions) {
    return decisions.stream()
        .filter(each -> !each.copies().containsKey(member))
        .map(Decision::key)
        .toList();
  }

  /// Asks a member when it deleted these keys.
  private CompletableFuture<Map<byte[], Deletion>> deletions(String id, List<byte[]> keys) {
    Map<byte[], Deletion> times = new TreeMap<>(Arrays::compareUnsigned);
    if (keys.isEmpty()) {
      return CompletableFuture.completedFuture(times);
    }
    return callMember(id, OwnCopies.DELETIONS, new OwnCopies.Keys(keys), OwnCopies.Deletions.class)
        .thenApply(
            found -> {
              for (int i = 0; i < keys.size(); i++) {
                times.put(
                    keys.get(i),
                    new Deletion(found.millis().get(i), found.doubtfulMillis().get(i)));
              }
              return times;
            });
  }

  private List<Reconciled.Failure> write(List<Decision> decisions, Map<String, String> idsByName) {
    Map<String, List<Edit>> edits = new TreeMap<>();
    for (Decision decision : decisions) {
      decision
          .edits()
          .forEach((name, edit) -> edits.computeIfAbsent(name, _ -> new ArrayList<>()).add(edit));
    }
    List<CompletableFuture<List<Reconciled.Failure>>> pending = new ArrayList<>();
    edits.forEach(
        (name, memberEdits) -> {
          String id = idsByName.getOrDefault(name, name);
          for (List<Edit> sameKind :
              memberEdits.stream().collect(Collectors.partitioningBy(Edit::deletes)).values()) {
            pending.add(
                CompletableFuture.supplyAsync(
                    () -> write(name, id, sameKind), context.scheduler()));
          }
        });
    return pending.stream().flatMap(each -> each.join().stream()).toList();
  }

  /// Sends edits to one member, in sequential batches.
  ///
  /// @param edits either all deletions or all writes
  private List<Reconciled.Failure> write(String name, String id, List<Edit> edits) {
    List<Reconciled.Failure> failures = new ArrayList<>();
    int from = 0;
    while (from < edits.size()) {
      int to = from + 1;
      long bytes = bytes(edits.get(from));
      while (to < edits.size() && bytes + bytes(edits.get(to)) <= MESSAGE_BYTES_MAX) {
        bytes += bytes(edits.get(to));
        to++;
      }
      List<Edit> batch = edits.subList(from, to);
      String request = batch.getFirst().deletes() ? OwnCopies.DELETE : OwnCopies.WRITE;
      List<String> outcomes;
      try {
        outcomes =
            callMember(id, request, new OwnCopies.Edits(batch), OwnCopies.EditResults.class)
                .join()
                .failures();
      } catch (CompletionException e) {
        String reason = String.valueOf(Failures.causeOf(e).getMessage());
        outcomes = batch.stream().map(_ -> reason).toList();
      }
      for (int i = 0; i < batch.size(); i++) {
        if (!outcomes.get(i).isEmpty()) {
          failures.add(new Reconciled.Failure(name, batch.get(i).key(), outcomes.get(i)));
        }
      }
      from = to;
    }
    return failures;
  }

  private static int bytes(Edit edit) {
    return OwnCopies.bytes(edit.key(), edit.value());
  }

  private <T> CompletableFuture<T> callMember(
      String id, String name, Object request, Class<T> type) {
    try {
      return messages
          .request(id, name, JsonRecords.MESSAGES.encode(request), byte[].class, TIMEOUT)
          .thenApply(
              reply -> {
                try {
                  return JsonRecords.MESSAGES.decode(reply, type);
                } catch (IOException e) {
                  throw new CompletionException(e);
                }
              });
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
