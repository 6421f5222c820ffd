package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.base.process.GuardedProcess;
import dev.dcore.node.internal.base.process.OperatingSystem;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.security.SecurityApi;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore dashboard`: prints the dashboard's URL, including an access token, and opens it in a
/// browser.
@Command(
    name = "dashboard",
    description = {
      "Shows a live view of the cluster in a browser.",
      "Prints a URL that is valid for 12 hours, or until this command's token expires or "
          + "is revoked, "
          + "and opens it if a browser is available. "
          + "Share the URL only with people who may access the cluster."
    })
public final class DashboardCommand extends AskingCommand {

  /// The browser opens this file, which only the user can read and which redirects to the
  /// dashboard. Passing the URL as an argument instead would show its token to every user of the
  /// machine in the process list.
  private static final String REDIRECT_FILE = "dashboard.html";

  private static final int FORBIDDEN = 403;
  private static final int CONFLICT = 409;

  @Option(
      names = "--role",
      description =
          "The dashboard's role: read, operate, administer (default: the role of this "
              + "command's token).")
  private @Nullable Role role;

  @Option(names = "--no-browser", description = "Prints the URL without opening a browser.")
  private boolean noBrowser;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    AdminClient selectedAgent = agents.any();
    List<AdminClient> others = agents.known().inSameCluster(selectedAgent);
    String address =
        AgentCalls.ask(
            selectedAgent,
            agent -> address(agent, others, grant(Caller.of(agent))),
            AgentCalls::refused);
    int exit = output.line(new JsonObject().with("address", address), _ -> address);
    if (!noBrowser && !output.json()) {
      open(agents.directory(), address);
    }
    return exit;
  }

  /// Returns a token that is valid on all agents, even after they restart.
  ///
  /// @return null if the agent cannot create one, as in an insecure cluster
  private @Nullable String grant(Caller agent) throws IOException, CommandFailed {
    try {
      return agent
          .call(SecurityApi.DASHBOARD_ACCESS, new SecurityApi.DashboardAccess(role))
          .token();
    } catch (AdminClient.Refused e) {
      if (role != null || (e.status() != FORBIDDEN && e.status() != CONFLICT)) {
        throw e;
      }
      System.err.println(
          "warning: the URL contains this command's own token and is valid as long as "
              + "that token is. No separate token was issued: "
              + Output.shown(String.valueOf(e.getMessage())));
      return null;
    }
  }

  /// Builds the dashboard's URL. The token is in the fragment, which browsers do not send to the
  /// server. Without a cluster-wide token, the URL also lists the other agents and their tokens, so
  /// that the page can fail over.
  private static String address(
      AdminClient agent, List<AdminClient> others, @Nullable String granted) {
    StringBuilder address =
        new StringBuilder(agent.trust() == null ? "http://" : "https://")
            .append(agent.address())
            .append("/dashboard#token=")
            .append(urlEncode(granted == null ? agent.token() : granted));
    if (granted == null) {
      for (AdminClient other : others) {
        if (!other.address().equals(agent.address())) {
          address.append("&other=").append(urlEncode(other.address() + " " + other.token()));
        }
      }
    }
    return address.toString();
  }

  private static String urlEncode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private static void open(Path directory, String address) {
    String opener = opener(System.getenv(), OperatingSystem.current());
    if (opener == null) {
      return;
    }
    Path file = directory.resolve(REDIRECT_FILE).toAbsolutePath();
    String page =
        "<!doctype html><meta name=\"referrer\" content=\"no-referrer\">"
            + "<meta http-equiv=\"refresh\" content=\"0; url="
            + address.replace("&", "&amp;")
            + "\">\n";
    try {
      PrivateFiles.replace(file, page);
      GuardedProcess.builder(List.of(opener, file.toString()))
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      System.err.println("dcore: no browser was opened: " + e.getMessage());
    }
  }

  /// Returns the command that opens a file in the user's browser, or null if there is no graphical
  /// display.
  static @Nullable String opener(Map<String, String> environment, OperatingSystem system) {
    boolean hasDisplay =
        environment.containsKey("DISPLAY") || environment.containsKey("WAYLAND_DISPLAY");
    return switch (system) {
      case LINUX -> hasDisplay ? "xdg-open" : null;
      case MACOS -> "open";
      case WINDOWS -> "explorer";
    };
  }
}
