package dev.dcore.cli.members;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.members.Explanation;
import dev.dcore.node.internal.members.MembersApi;
import dev.dcore.node.internal.members.MembersApi.OfMember;
import dev.dcore.node.internal.members.MembersApi.Verdict;
import dev.dcore.node.internal.messaging.MessagingApi;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore explain`: prints the failure detector's evidence for a member's state, or the delivery
/// status of a message. The *observer* is the agent that answers the command. For a suspect or dead
/// member, the *accuser* is the agent whose probe failed.
@Command(
    name = "explain",
    description = {
      "Explains why a member is alive, suspect, dead or left.",
      "Prints the agent's evidence for that state. With --message, shows the delivery "
          + "status of a message instead."
    })
public final class ExplainCommand extends AskingCommand {
  private static final DateTimeFormatter CLOCK =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

  @Parameters(arity = "0..1", paramLabel = "NODE", description = "The member's name or ID.")
  private @Nullable String node;

  @Option(
      names = "--message",
      paramLabel = "NUMBER",
      description = "Explains the message with this number, as printed by `dcore send --ttl`.")
  private @Nullable Long message;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (message != null) {
      var numbered = new MessagingApi.Numbered(message);
      return output.line(
          AgentCalls.callVerbatim(agents.any(), MessagingApi.EXPLAIN, numbered),
          reply -> "message " + reply.number() + ": " + reply.where());
    }
    String member = node;
    if (member == null || member.isEmpty()) {
      throw CommandFailed.usage("name a member, or a message with --message");
    }
    return AgentCalls.ask(
        agents.any(member),
        agent ->
            output.lines(
                Caller.of(agent).call(MembersApi.EXPLAIN, new OfMember(member)),
                ExplainCommand::text),
        AgentCalls::unknownMember);
  }

  static String text(Verdict verdict) {
    String member = verdict.member();
    String observer = verdict.observer();
    String accuser = verdict.accuser();
    StringBuilder text = new StringBuilder();
    text.append(headline(verdict, member, observer, accuser)).append('\n');
    List<Explanation.Step> accuserSteps = verdict.accuserSteps();
    if (accuserSteps != null && accuser != null) {
      append(text, accuser + ", whose probe failed, saw:", accuser, member, accuserSteps);
    }
    List<Explanation.Step> observerSteps = verdict.steps();
    if (!observerSteps.isEmpty()) {
      append(text, observer + " saw:", observer, member, observerSteps);
    }
    String note = verdict.note();
    if (note != null) {
      text.append("\nNote: ").append(note).append(".\n");
    }
    return text.toString();
  }

  private static String headline(
      Verdict verdict, String member, String observer, @Nullable String accuser) {
    String state = verdict.state();
    String why =
        switch (state) {
          case "alive" ->
              verdict.steps().isEmpty()
                  ? ": no member has accused it"
                  : ": it refuted the last accusation";
          case "suspect" ->
              describeFailedProbes(verdict, accuser) + ", and it can still refute this";
          case "dead" ->
              describeFailedProbes(verdict, accuser) + ", and it did not refute this in time";
          case "left" ->
              accuser == null || accuser.isEmpty()
                  ? ": it left voluntarily"
                  : ": a force-leave or a write-off marked it as left at " + accuser;
          default -> "";
        };
    return member
        + " is "
        + state
        + why
        + " (incarnation "
        + verdict.incarnation()
        + ", as "
        + observer
        + " sees it)";
  }

  private static String describeFailedProbes(Verdict verdict, @Nullable String accuser) {
    List<String> confirmers = verdict.confirmedBy();
    String others =
        confirmers.isEmpty() ? "" : ", as did those of " + String.join(", ", confirmers);
    return ": the probe of " + accuser + " failed" + others;
  }

  private static void append(
      StringBuilder text,
      String title,
      String observer,
      String member,
      List<Explanation.Step> steps) {
    text.append('\n').append(title).append('\n');
    List<List<String>> rows = new ArrayList<>();
    for (Explanation.Step step : steps) {
      rows.add(
          List.of(
              "  " + clock(step.at()),
              describeStep(observer, member, step.kind(), step.via(), step.detail())));
    }
    text.append(Output.table(rows));
  }

  static String clock(Instant instant) {
    return CLOCK.format(instant);
  }

  private static String describeStep(
      String observer, String member, String kind, String via, String detail) {
    return switch (kind) {
      case "ping-sent" -> observer + " pinged " + member + " at " + detail;
      case "ping-timed-out" -> "no answer to the ping from " + detail + " in time";
      case "relay-asked" -> observer + " asked " + via + " to ping " + member;
      case "stream-tried" -> observer + " tried a stream to " + detail;
      case "stream-failed" -> "the stream failed: " + detail;
      case "no-answer" -> "no answer came " + detail;
      case "suspected" -> observer + " began to suspect " + member;
      case "suspicion-heard" -> observer + " heard that " + via + " suspects " + member;
      case "confirmed" -> "the probe of " + via + " failed as well";
      case "doubted" -> via + " gets few direct answers from " + member;
      case "suspicion-expired" -> "the suspicion expired: " + detail;
      case "death-heard" -> observer + " heard that " + member + " is dead, accused by " + via;
      case "refuted" -> member + " refuted this with a higher incarnation";
      case "left" -> member + " left";
      case "forced-to-leave" -> "an operator at " + via + " marked " + member + " as left";
      case "remembered" -> observer + " knew this before its restart; the evidence was not kept";
      default -> kind + " " + via + " " + detail;
    };
  }
}
