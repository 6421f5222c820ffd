package dev.dcore.cli.cluster;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.io.persistence.PrivateFiles;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.admin.Role;
import dev.dcore.node.endpoints.Caller;
import dev.dcore.node.process.OperatingSystem;
import dev.dcore.node.security.SecurityApi;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore dashboard`.
@Command(
    name = "dashboard",
    description = {
      "Shows a live view of the cluster in a browser.",
      "Prints a URL that is valid for 12 hours, and opens it if a browser is available. "
          + "Share the URL only with people who may access the cluster."
    })
public final class DashboardCommand extends AskingCommand {
  /// A working day, and what comes after it.
  private static final Duration OPEN = Duration.ofHours(12);

  private static final String HOLDER = "dashboard-";
  private static final int HOLDER_BYTES = 4;

  /// Read by the browser alone: what is in the arguments of a process, every user can see.
  private static final String FILE = "dashboard.html";

  private static final int FORBIDDEN = 403;
  private static final int CONFLICT = 409;

  @Option(
      names = "--role",
      description =
          "The dashboard's role: ${COMPLETION-CANDIDATES} (default: the role of this "
              + "command's token).")
  private @Nullable Role role;

  @Option(names = "--no-browser", description = "Prints the URL without opening a browser.")
  private boolean quiet;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    AdminClient asked = agents.any();
    List<AdminClient> others = agents.known().beside(asked);
    String address =
        AgentCalls.ask(
            asked, agent -> address(agent, others, grant(Caller.of(agent))), AgentCalls::refused);
    int exit = output.line(new JsonObject().with("address", address), _ -> address);
    if (!quiet && !output.json()) {
      open(agents.directory(), address);
    }
    return exit;
  }

  /// A token that opens all agents, also after they have restarted.
  ///
  /// @return null where agents have only tokens of their own, or where this command may not grant
  private @Nullable String grant(Caller agent) throws IOException, CommandFailed {
    byte[] random = new byte[HOLDER_BYTES];
    new SecureRandom().nextBytes(random);
    Role wanted = role;
    try {
      for (SecurityApi.Holder each : agent.call(SecurityApi.LIST_ACCESS).access()) {
        Instant ends = each.ends();
        if (each.name().startsWith(HOLDER) && ends != null && ends.isBefore(Instant.now())) {
          var _ = agent.call(SecurityApi.REVOKE_ACCESS, new SecurityApi.RevokeAccess(each.name()));
        }
      }
      String name = HOLDER + HexFormat.of().formatHex(random);
      var access =
          new SecurityApi.GrantAccess(
              name, wanted == null ? Role.ADMINISTER : wanted, List.of(), List.of(), OPEN);
      return agent.call(SecurityApi.GRANT_ACCESS, access).token();
    } catch (AdminClient.Refused e) {
      if (wanted != null || (e.status() != FORBIDDEN && e.status() != CONFLICT)) {
        throw e;
      }
      return null;
    }
  }

  /// The token stands after the `#`, which browsers keep to themselves. Other agents follow, to
  /// which the page fails over when this one stops.
  private static String address(
      AdminClient agent, List<AdminClient> others, @Nullable String granted) {
    StringBuilder address =
        new StringBuilder(agent.trust() == null ? "http://" : "https://")
            .append(agent.address())
            .append("/dashboard#token=")
            .append(encoded(granted == null ? agent.token() : granted));
    if (granted == null) {
      for (AdminClient other : others) {
        if (!other.address().equals(agent.address())) {
          address.append("&other=").append(encoded(other.address() + " " + other.token()));
        }
      }
    }
    return address.toString();
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private static void open(Path directory, String address) {
    String opener = opener(System.getenv(), OperatingSystem.current());
    if (opener == null) {
      return;
    }
    Path file = directory.resolve(FILE).toAbsolutePath();
    String page =
        "<!doctype html><meta name=\"referrer\" content=\"no-referrer\">"
            + "<meta http-equiv=\"refresh\" content=\"0; url="
            + address.replace("&", "&amp;")
            + "\">\n";
    try {
      PrivateFiles.replace(file, page);
      new ProcessBuilder(opener, file.toString())
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .redirectError(ProcessBuilder.Redirect.DISCARD)
          .start();
    } catch (IOException e) {
      System.err.println("dcore: no browser was opened: " + e.getMessage());
    }
  }

  /// The command that opens a file in the user's browser.
  ///
  /// @return null where there is no screen
  static @Nullable String opener(Map<String, String> environment, OperatingSystem system) {
    boolean screen =
        environment.containsKey("DISPLAY") || environment.containsKey("WAYLAND_DISPLAY");
    return switch (system) {
      case LINUX -> screen ? "xdg-open" : null;
      case MACOS -> "open";
      case WINDOWS -> "explorer";
    };
  }
}
