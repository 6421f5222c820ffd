package dev.dcore.cli.members;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.ChangeTags;
import dev.dcore.node.internal.members.MembersApi.Tags;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore tags`.
@Command(
    name = "tags",
    description = {
      "Shows or changes an agent's tags.",
      "Tags are visible to all members. The `zone` tag says where the agent runs.",
      "Changes survive a restart, unless you restart the agent with different --tag options."
    })
public final class TagsCommand extends AskingCommand {
  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      converter = {Word.Named.class, Word.OrNone.class},
      description = "Sets a tag; repeatable.")
  private Map<String, String> set = new LinkedHashMap<>();

  @Option(
      names = "--delete",
      paramLabel = "KEY",
      converter = Word.Named.class,
      description = "Removes a tag; repeatable.")
  private List<String> delete = new ArrayList<>();

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    for (String key : delete) {
      if (set.containsKey(key)) {
        throw CommandFailed.usage("the tag " + key + " is both set and deleted");
      }
    }
    List<String> pairs = new ArrayList<>();
    set.forEach((key, value) -> pairs.add(key + "=" + value));
    boolean hasChanges = !set.isEmpty() || !delete.isEmpty();
    AdminClient client = agents.one();
    return AgentCalls.ask(
        client,
        agent ->
            output.lines(
                hasChanges
                    ? Caller.of(agent).call(MembersApi.CHANGE_TAGS, new ChangeTags(pairs, delete))
                    : Caller.of(agent).call(MembersApi.TAGS),
                TagsCommand::text),
        refused ->
            refused.code() == ErrorCode.INVALID_ARGUMENT
                ? CommandFailed.usage(String.valueOf(refused.getMessage()))
                : new CommandFailed(client.name() + " refuses: " + refused.getMessage(), refused));
  }

  private static String text(Tags tags) {
    Map<String, String> pairs = tags.tags();
    if (pairs.isEmpty()) {
      return tags.name() + " has no tags\n";
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("TAG", "VALUE"));
    pairs.forEach((key, value) -> rows.add(List.of(key, value)));
    return Output.table(rows);
  }
}
