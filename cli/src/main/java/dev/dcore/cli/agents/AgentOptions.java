package dev.dcore.cli.agents;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.internal.base.TypedText;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command-line options and environment variables that select which agents to contact, and with
/// which credentials. [Agents] uses them to connect.
public final class AgentOptions {
  private static final String VARIABLE = "DCORE_AGENT";

  @Mixin private DataDirectory directory = new DataDirectory();

  @Option(
      names = "--agent",
      paramLabel = "HOST:PORT|NAME",
      converter = AgentList.Converter.class,
      description =
          "The agent to contact, or several separated by commas (default: DCORE_AGENT, or else "
              + "any running agent).")
  private @Nullable String agent;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description =
          "File with an admin API token, if the data directory has none (default: the token "
              + "in DCORE_TOKEN).")
  private @Nullable Path tokenFile;

  @Option(
      names = "--authority",
      paramLabel = "FILE",
      description =
          "The cluster's CA certificate, authority.pem, for an --agent address that uses HTTPS "
              + "(default: the file in DCORE_AUTHORITY).")
  private @Nullable Path authority;

  DataDirectory directory() {
    return directory;
  }

  @Nullable Path tokenFile() {
    return tokenFile;
  }

  /// Returns the value of `DCORE_TOKEN`, or "" if it is not set.
  static String tokenInEnvironment() {
    return TypedText.word(Objects.requireNonNullElse(System.getenv("DCORE_TOKEN"), ""));
  }

  static String authorityInEnvironment() {
    return TypedText.word(Objects.requireNonNullElse(System.getenv("DCORE_AUTHORITY"), ""));
  }

  @Nullable Path authority() {
    return authority;
  }

  /// Fails if several agents are listed. Used by commands that act on one specific agent.
  public void refuseSeveral() throws CommandFailed {
    if (listsSeveral()) {
      throw CommandFailed.usage(
          "this command acts on one agent, but "
              + (agent == null ? VARIABLE : "--agent")
              + " lists "
              + listed().size()
              + ": name only one with --agent");
    }
  }

  /// Returns the agent names and addresses given with `--agent`. Without that option, returns those
  /// in `DCORE_AGENT`.
  public List<String> listed() {
    String typed = agent;
    return typed == null ? inEnvironment() : AgentList.entries(typed);
  }

  static List<String> inEnvironment() {
    return AgentList.entries(Objects.requireNonNullElse(System.getenv(VARIABLE), ""));
  }

  /// Whether `--agent` was given.
  public boolean hasOption() {
    return agent != null;
  }

  public boolean listsSeveral() {
    return listed().size() > 1;
  }

  /// Returns the name or address of the only listed agent, or null if none or several are listed.
  @Nullable String named() {
    List<String> listed = listed();
    return listed.size() == 1 ? listed.getFirst() : null;
  }
}
