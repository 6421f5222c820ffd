package dev.dcore.cli.store;

import dev.dcore.cli.agents.AgentOptions;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.NaturalOrder;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.kernel.reconciliation.StandardRule;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore reconcile`.
@Command(
    name = "reconcile",
    description = {
      "Merges keys that agents keep each by itself.",
      "With `--coordinator gossip` each agent has its own keys. This makes one value of those that "
          + "the agents have under a key, and writes it to all of them. Keys with a lease, "
          + "and keys that change meanwhile, are left alone.",
      "Exits 1 when an agent could not be reached, or has not got a value. Run it again then."
    })
public final class ReconcileCommand extends AskingCommand {
  /// A step asks all agents, and gives each of them its values.
  private static final Duration STEP_MAX = Duration.ofSeconds(60);

  /// More names do not help; the count does.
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
        "last, first: the value that was written last or first, by the clocks of the agents.",
        "max, min, average: of numbers.",
        "majority: the value that most agents have.",
        "union: all lines that any agent has, each once, sorted."
      })
  private StandardRule rule = StandardRule.LAST;

  @Option(names = "--dry-run", description = "Only shows what would be written.")
  private boolean preview;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    return AgentOptions.ask(agents.any().within(STEP_MAX), this::reconcile);
  }

  private int reconcile(AdminClient agent) throws IOException {
    List<JsonObject> keys = new ArrayList<>();
    JsonObject silent = new JsonObject();
    long agreed = 0;
    byte[] after = {};
    do {
      JsonObject step = step(agent, after);
      if (step.flagOrFalse("replicated")) {
        return output.line(step, _ -> "all agents share one store, so no keys can diverge");
      }
      keys.addAll(step.list("keys"));
      silent.putAll(step.object("silent"));
      agreed += step.number("agreed");
      after = step.bytes("next", "nextEncoding");
    } while (after.length > 0);
    JsonObject all =
        new JsonObject().with("keys", keys).with("agreed", agreed).with("silent", silent);
    output.lines(all, answer -> text(answer, preview));
    return silent.isEmpty() && keys.stream().noneMatch(ReconcileCommand::isIncomplete) ? 0 : 1;
  }

  private JsonObject step(AdminClient agent, byte[] after) throws IOException {
    @Nullable Object[] parameters = {
      "prefix", KvCommand.bytes(prefix), "after", after, "rule", rule
    };
    return preview
        ? agent.get("/v1/reconcile", parameters)
        : agent.post("/v1/reconcile", parameters);
  }

  private static boolean isIncomplete(JsonObject key) {
    return key.get("refusal") != null
        || !(key.get("failures") instanceof Map<?, ?> failures && failures.isEmpty());
  }

  static String text(JsonObject answer, boolean preview) throws IOException {
    StringBuilder text = new StringBuilder();
    Map<String, Integer> edits = new TreeMap<>(NaturalOrder.BY_NAME);
    Map<String, Integer> deletions = new TreeMap<>(NaturalOrder.BY_NAME);
    for (JsonObject key : answer.list("keys")) {
      text.append(KvCommand.key(key)).append(": ").append(copies(key));
      String refusal = key.textOrNull("refusal");
      if (refusal != null) {
        text.append("; not merged: ").append(refusal).append('\n');
        continue;
      }
      boolean deleted = key.flagOrFalse("deleted");
      text.append(deleted ? "; deleted later on another agent" : " => " + value(key)).append('\n');
      key.texts("members")
          .forEach(member -> (deleted ? deletions : edits).merge(member, 1, Integer::sum));
      JsonObject failures = key.object("failures");
      for (String member : failures.keySet()) {
        text.append("  not written to ").append(ShownText.of(member)).append(": ");
        text.append(failures.text(member)).append('\n');
      }
    }
    text.append("the same on all agents: ").append(Output.count(answer.number("agreed"), "key"));
    text.append(preview ? "; values to write: " : "; values written: ");
    text.append(edits.isEmpty() ? "none" : counts(edits, " to "));
    if (!deletions.isEmpty()) {
      text.append(preview ? "; keys to delete: " : "; keys deleted: ")
          .append(counts(deletions, " at "));
    }
    text.append('\n');
    JsonObject silent = answer.object("silent");
    for (String member : silent.keySet()) {
      text.append(ShownText.of(member)).append(" was not reached: ");
      text.append(silent.text(member)).append('\n');
    }
    return text.toString();
  }

  /// `1 to n1, 2 to n3`.
  private static String counts(Map<String, Integer> byMember, String preposition) {
    return byMember.entrySet().stream()
        .map(each -> each.getValue() + preposition + ShownText.of(each.getKey()))
        .collect(Collectors.joining(", "));
  }

  /// `10 at n1, n2; 20 at n3`.
  private static String copies(JsonObject key) throws IOException {
    Map<String, List<String>> members = new LinkedHashMap<>();
    for (JsonObject copy : key.list("copies")) {
      members.computeIfAbsent(value(copy), _ -> new ArrayList<>()).add(copy.text("member"));
    }
    return members.entrySet().stream()
        .map(each -> each.getKey() + " at " + names(each.getValue()))
        .collect(Collectors.joining("; "));
  }

  /// On one line.
  private static String value(JsonObject item) throws IOException {
    String lines = item.exact("value").strip().replaceAll("\\R", ", ");
    return KvCommand.value(new JsonObject(item).with("value", lines));
  }

  private static String names(List<String> names) {
    return names.size() <= NAMES_MAX ? String.join(", ", names) : names.size() + " agents";
  }
}
