package dev.dcore.cli.store;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.kernel.internal.recipes.reconciliation.StandardRule;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.store.reconciliation.ReconciliationApi;
import dev.dcore.node.internal.store.reconciliation.ReconciliationApi.Comparison;
import dev.dcore.node.internal.store.reconciliation.ReconciliationApi.Difference;
import dev.dcore.node.internal.store.reconciliation.ReconciliationApi.KeyCopy;
import dev.dcore.node.internal.store.reconciliation.ReconciliationApi.Merged;
import dev.dcore.node.internal.store.reconciliation.ReconciliationApi.Step;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `dcore reconcile`, which merges the keys that differ between the agents' standalone
/// stores.
@Command(
    name = "reconcile",
    description = {
      "Merges keys that differ between standalone stores.",
      "With --shared-keys=false, each gossip agent has its own keys. This command merges the "
          + "agents' values for each key and writes the result to all of them. It skips keys that "
          + "have a lease or change during the merge.",
      "Exits 1 if a key cannot be merged, and prints why. Also exits 1 if an agent was "
          + "unreachable or did not receive a value; in that case, run it again."
    })
public final class ReconcileCommand extends AskingCommand {
  /// The timeout for one batch, which reads from all agents and writes the merged values back.
  private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(60);

  /// Above this number of agents, only their count is shown.
  private static final int NAMES_MAX = 8;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "PREFIX",
      converter = KvCommand.Key.class,
      description = "Only keys with this prefix.")
  private String prefix = "";

  @Option(
      names = "--rule",
      required = true,
      paramLabel = "RULE",
      description = {
        "last, first: the latest or earliest write, by the agents' clocks.",
        "max, min, average: for numeric values.",
        "majority: the value that most agents have.",
        "union: the distinct lines from all agents, sorted."
      })
  private StandardRule rule = StandardRule.LAST;

  @Option(names = "--dry-run", description = "Shows what would be written, without writing it.")
  private boolean preview;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return AgentCalls.ask(agents.any().within(BATCH_TIMEOUT), this::reconcile);
  }

  private int reconcile(AdminClient agent) throws IOException {
    List<Difference> keys = new ArrayList<>();
    Map<String, String> silent = new LinkedHashMap<>();
    long agreed = 0;
    byte[] resumeAfterKey = {};
    do {
      Step step =
          Caller.of(agent)
              .call(
                  preview ? ReconciliationApi.PREVIEW : ReconciliationApi.MERGE,
                  new ReconciliationApi.Reconcile(KvCommand.bytes(prefix), resumeAfterKey, rule));
      Comparison comparison = step.compared();
      if (comparison == null) {
        if (!step.origin().replicated()) {
          throw new IOException("the agent's response does not list the compared keys");
        }
        return output.line(step, _ -> "all agents share one store, so no keys can diverge");
      }
      keys.addAll(comparison.keys());
      silent.putAll(comparison.silent());
      agreed += comparison.agreed();
      resumeAfterKey = comparison.next();
    } while (resumeAfterKey.length > 0);
    output.lines(new Total(keys, agreed, silent), this::text);
    return silent.isEmpty() && keys.stream().allMatch(ReconcileCommand::isComplete) ? 0 : 1;
  }

  /// The combined result of all batches.
  ///
  /// @param keys the keys whose values differ between agents
  /// @param agreed the number of keys that are the same on all agents
  /// @param silent maps the name of each unreachable agent to the reason
  record Total(List<Difference> keys, long agreed, Map<String, String> silent) {}

  private static boolean isComplete(Difference key) {
    Merged merged = key.merged();
    return merged != null && merged.failures().isEmpty();
  }

  private String text(Total total) {
    StringBuilder text = new StringBuilder();
    Map<String, Integer> edits = new TreeMap<>(NaturalOrder.BY_NAME);
    Map<String, Integer> deletions = new TreeMap<>(NaturalOrder.BY_NAME);
    for (Difference key : total.keys()) {
      text.append(KvCommand.key(key.key())).append(": ").append(copies(key));
      Merged merged = key.merged();
      if (merged == null) {
        text.append("; not merged: ").append(key.refusal()).append('\n');
        continue;
      }
      text.append(
              merged.deleted()
                  ? "; deleted later on another agent"
                  : " => " + value(merged.value()))
          .append('\n');
      merged
          .members()
          .forEach(member -> (merged.deleted() ? deletions : edits).merge(member, 1, Integer::sum));
      merged
          .failures()
          .forEach((member, why) -> text.append("  not written to " + member + ": " + why + "\n"));
    }
    text.append("the same on all agents: ").append(Output.count(total.agreed(), "key"));
    text.append(preview ? "; values to write: " : "; values written: ");
    text.append(edits.isEmpty() ? "none" : counts(edits, " to "));
    if (!deletions.isEmpty()) {
      text.append(preview ? "; keys to delete: " : "; keys deleted: ")
          .append(counts(deletions, " at "));
    }
    text.append('\n');
    total
        .silent()
        .forEach((member, why) -> text.append(member + " was not reached: " + why + "\n"));
    return text.toString();
  }

  /// Formats counts, such as `1 to n1, 2 to n3`.
  private static String counts(Map<String, Integer> byMember, String preposition) {
    return byMember.entrySet().stream()
        .map(each -> each.getValue() + preposition + each.getKey())
        .collect(Collectors.joining(", "));
  }

  /// Formats a key's differing values, such as `10 at n1, n2; 20 at n3`.
  private static String copies(Difference key) {
    Map<String, List<String>> members = new LinkedHashMap<>();
    for (KeyCopy copy : key.copies()) {
      members.computeIfAbsent(value(copy.value()), _ -> new ArrayList<>()).add(copy.member());
    }
    return members.entrySet().stream()
        .map(each -> each.getKey() + " at " + names(each.getValue()))
        .collect(Collectors.joining("; "));
  }

  /// Formats a value on one line.
  private static String value(byte[] value) {
    String text = Texts.ofValid(value);
    return KvCommand.value(
        text == null
            ? value
            : text.strip().replaceAll("\\R", ", ").getBytes(StandardCharsets.UTF_8));
  }

  private static String names(List<String> names) {
    return names.size() <= NAMES_MAX ? String.join(", ", names) : names.size() + " agents";
  }
}
