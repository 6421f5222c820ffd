package dev.dcore.node.internal.store.reconciliation;

import dev.dcore.kernel.internal.recipes.reconciliation.Copy;
import dev.dcore.kernel.internal.recipes.reconciliation.Decision;
import dev.dcore.kernel.internal.recipes.reconciliation.StandardRule;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Param;
import dev.dcore.node.internal.store.StoreApi.Origin;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The admin API that merges diverged keys when each agent has its own standalone store.
public final class ReconciliationApi {
  public static final Endpoint<Reconcile, Step> PREVIEW =
      Endpoint.get(
              "/v1/reconcile",
              "Returns the keys that differ between standalone stores, and how a rule "
                  + "would merge them.")
          .takes(Reconcile.class)
          .returns(Step.class)
          .needs(Role.READ);

  public static final Endpoint<Reconcile, Step> MERGE =
      Endpoint.post(
              "/v1/reconcile",
              "Merges the keys that differ between standalone stores, and writes the "
                  + "result to all agents.")
          .takes(Reconcile.class)
          .returns(Step.class)
          .needs(Role.OPERATE);

  private ReconciliationApi() {}

  /// A request to compare one page of keys. `rule` decides how differing copies are merged.
  public record Reconcile(
      @Param("Only keys with this prefix.") byte @Nullable [] prefix,
      @Param("The `next` value of the previous response.") byte @Nullable [] after,
      StandardRule rule) {}

  /// The result for one page of keys.
  ///
  /// @param compared the outcome of comparing the agents' keys. It is null if the agents share one
  ///   store, because their keys then cannot diverge
  public record Step(
      @Field(flat = true) Origin origin, @Field(flat = true) @Nullable Comparison compared) {}

  public record Comparison(
      @Field("The keys that differ.") List<Difference> keys,
      @Field("The number of keys that are the same on all agents.") long agreed,
      @Field("The error for each agent that could not be queried, by agent name.")
          Map<String, String> silent,
      @Field(
              value = "The cursor for the next page. It is empty on the last page.",
              encoding = "nextEncoding")
          byte[] next) {
    static Comparison of(Reconciled step) {
      return new Comparison(
          step.decisions().stream().map(each -> Difference.of(each, step.failures())).toList(),
          step.agreed(),
          step.silent(),
          step.next());
    }
  }

  /// A key whose copies differ between agents.
  public record Difference(
      @Field(encoding = "keyEncoding") byte[] key,
      List<KeyCopy> copies,
      @Field(
              value = "Why the key is not merged. If set, the merge result is absent.",
              optional = true)
          String refusal,
      @Field(flat = true) @Nullable Merged merged) {
    static Difference of(Decision decision, List<Reconciled.Failure> failures) {
      return new Difference(
          decision.key(),
          decision.copies().entrySet().stream()
              .map(each -> KeyCopy.of(each.getKey(), each.getValue()))
              .toList(),
          decision.refusal(),
          decision.refusal().isEmpty() ? Merged.of(decision, failures) : null);
    }
  }

  public record KeyCopy(
      String member,
      byte[] value,
      @Field("Null if the agent does not know when the key was written.")
          @Nullable Instant written) {
    static KeyCopy of(String member, Copy copy) {
      long millis = copy.writtenMillis();
      return new KeyCopy(member, copy.value(), millis == 0 ? null : Instant.ofEpochMilli(millis));
    }
  }

  /// The result of merging the copies of one key.
  public record Merged(
      byte[] value,
      @Field(value = "Whether the merge deletes the key.", since = "0.3") boolean deleted,
      @Field("The agents that receive the result, or would receive it.") List<String> members,
      @Field("The error for each agent that did not receive the result, by agent name.")
          Map<String, String> failures) {
    static Merged of(Decision decision, List<Reconciled.Failure> allFailures) {
      Map<String, String> failures = new LinkedHashMap<>();
      for (Reconciled.Failure each : allFailures) {
        if (Arrays.equals(each.key(), decision.key())) {
          failures.put(each.member(), each.reason());
        }
      }
      List<String> members =
          decision.edits().keySet().stream().filter(each -> !failures.containsKey(each)).toList();
      return new Merged(decision.value(), decision.deletes(), members, failures);
    }
  }
}
