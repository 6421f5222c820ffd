package dev.dcore.cli.agents;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;

/// Calls one agent for a command, and turns a failure into an error message and an exit code.
public final class AgentCalls {
  /// Timeout for store requests. It is long because a restarted store replays its log before it
  /// answers.
  public static final Duration STORE_TIMEOUT = Duration.ofSeconds(60);

  /// The timeout of a call for which the agent queries every member, a few dozen at a time.
  public static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(70);

  private static final int BAD_REQUEST = 400;
  private static final int TOO_LARGE = 413;

  /// The message prefix for a write whose outcome is unknown. Agents use the same prefix. Do not
  /// reword it: scripts match this text.
  public static final String NOT_KNOWN = "it is not known whether it was done: ";

  /// Calls an agent and processes its response.
  @FunctionalInterface
  public interface Question<T> {
    T ask(AdminClient agent) throws IOException, CommandFailed, InterruptedException;
  }

  private AgentCalls() {}

  public static <Q, A> A call(AdminClient agent, Endpoint<Q, A> endpoint, Q request)
      throws CommandFailed, InterruptedException {
    return ask(agent, target -> Caller.of(target).call(endpoint, request));
  }

  /// Like [#call], but shows the agent's error messages unchanged. Use it when those messages
  /// already tell the user what to do.
  public static <Q, A> A callVerbatim(AdminClient agent, Endpoint<Q, A> endpoint, Q request)
      throws CommandFailed, InterruptedException {
    return ask(agent, target -> Caller.of(target).call(endpoint, request), AgentCalls::refused);
  }

  public static <Q, A> A callStore(AdminClient agent, Endpoint<Q, A> endpoint, Q request)
      throws CommandFailed, InterruptedException {
    return askStore(agent, target -> Caller.of(target).call(endpoint, request));
  }

  /// Calls the agent, and turns an error response or a connection failure into [CommandFailed].
  public static <T> T ask(AdminClient agent, Question<T> question)
      throws CommandFailed, InterruptedException {
    return ask(agent, question, refusal -> failed(agent, refusal));
  }

  /// Calls the agent, and uses `toFailure` to convert an error response into an exception.
  public static <T> T ask(
      AdminClient agent,
      Question<T> question,
      Function<AdminClient.Refused, CommandFailed> toFailure)
      throws CommandFailed, InterruptedException {
    try {
      return question.ask(agent);
    } catch (AdminClient.Refused e) {
      throw toFailure.apply(e);
    } catch (IOException e) {
      throw failed(agent, e);
    }
  }

  static CommandFailed failed(AdminClient agent, IOException e) {
    ErrorCode code = e instanceof Coded coded ? coded.code() : ErrorCode.UNAVAILABLE;
    return new CommandFailed(code, "the agent " + agent.name() + " failed: " + e.getMessage(), e);
  }

  /// Returns a failure with the agent's own message.
  public static CommandFailed refused(AdminClient.Refused e) {
    return new CommandFailed(String.valueOf(e.getMessage()), e);
  }

  public static CommandFailed unknownMember(AdminClient.Refused e) {
    return new CommandFailed(e.getMessage() + "; `dcore members` lists the known members", e);
  }

  /// Like [#ask(AdminClient, Question)], with the store's timeout. A missing response is reported
  /// as an unknown outcome.
  public static <T> T askStore(AdminClient agent, Question<T> question)
      throws CommandFailed, InterruptedException {
    return ask(
        agent.within(STORE_TIMEOUT),
        target -> {
          try {
            return question.ask(target);
          } catch (AdminClient.Unanswered e) {
            throw new CommandFailed(NOT_KNOWN + failed(agent, e).getMessage(), e);
          }
        },
        refusal -> {
          boolean usage = refusal.status() == BAD_REQUEST || refusal.status() == TOO_LARGE;
          return usage
              ? CommandFailed.usage(refusal.code(), String.valueOf(refusal.getMessage()))
              : refused(refusal);
        });
  }

  static CommandFailed unreachable(String agentName, AdminClient client, IOException e) {
    return e instanceof AdminClient.Refused
        ? new CommandFailed("the agent " + agentName + " refuses: " + e.getMessage(), e)
        : new CommandFailed(
            ErrorCode.UNAVAILABLE,
            "the agent "
                + agentName
                + " does not answer at "
                + client.address()
                + ": "
                + e.getMessage(),
            e);
  }
}
