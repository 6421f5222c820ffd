package dev.dcore.cli.coordination;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.node.internal.coordination.catalogue.CatalogueApi;
import dev.dcore.node.internal.coordination.catalogue.CatalogueApi.InstanceInfo;
import dev.dcore.node.internal.endpoints.None;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore service`.
@Command(
    name = "service",
    description = {
      "Registers and discovers services, with health checks.",
      "Agents started with --dns also serve the catalogue over DNS: `web.service.dcore`."
    },
    subcommands = {
      ServiceCommand.Register.class,
      ServiceCommand.ListServices.class,
      ServiceCommand.Remove.class
    })
public final class ServiceCommand extends CommandGroup {
  /// Validates a service name before any agent is called.
  private static String service(String service) throws CommandFailed {
    try {
      return Registration.service(service);
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
  }

  private static String health(InstanceInfo instance) {
    String detail = instance.detail();
    return instance.healthy() ? "healthy" : "not healthy" + (detail == null ? "" : ": " + detail);
  }

  /// `dcore service register`.
  @Command(
      name = "register",
      description = {
        "Registers a service instance, which stays until deleted.",
        "The contacted agent runs the health checks, and the command returns after the "
            + "first one. Registering the same address and port again replaces the instance."
      })
  static final class Register extends AskingCommand {
    @Parameters(
        index = "0",
        paramLabel = "NAME",
        converter = Word.class,
        description = "Name of the service: letters, digits, - and _.")
    private String name = "";

    @Option(
        names = "--port",
        paramLabel = "P",
        required = true,
        description = "The instance's port.")
    private int port;

    @Option(
        names = "--address",
        paramLabel = "HOST",
        converter = Word.class,
        description = "The instance's address (default: the agent's address).")
    private @Nullable String address;

    @Option(
        names = "--check",
        paramLabel = "CHECK",
        converter = Word.class,
        description =
            "Health check. http:/PATH expects a 2xx response to a GET; tcp expects a "
                + "connection to succeed (default: healthy while its agent runs).")
    private @Nullable String check;

    @Option(
        names = "--interval",
        paramLabel = "TIME",
        defaultValue = "5s",
        description = "Time between health checks (default: ${DEFAULT-VALUE}).")
    private Duration interval = Duration.ZERO;

    @Option(
        names = "--tag",
        paramLabel = "TAG",
        converter = Word.class,
        description = "A tag, also usable in DNS as `TAG.NAME.service.dcore`; repeatable.")
    private List<String> tags = List.of();

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      agents.options().refuseSeveral(); // One specific agent must run the health checks.
      CatalogueApi.Register register =
          new CatalogueApi.Register(service(name), port, address, check, interval, tags);
      return output.line(agents.callShared(CatalogueApi.REGISTER, register), Register::text);
    }

    private static String text(CatalogueApi.Registered registered) {
      return "registered "
          + registered.service()
          + " at "
          + registered.instance().id()
          + ", "
          + health(registered.instance());
    }
  }

  /// `dcore service list`.
  @Command(
      name = "list",
      description = {
        "Lists all services, or the instances of one service.",
        "Exits 1 if the service does not exist."
      })
  static final class ListServices extends AskingCommand {
    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "NAME",
        converter = Word.class,
        description = "Name of the service.")
    private @Nullable String name;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      if (name == null) {
        return output.lines(
            agents.callShared(CatalogueApi.SERVICES, None.NONE), ListServices::services);
      }
      CatalogueApi.Find find = new CatalogueApi.Find(service(name), null);
      return output.lines(agents.callShared(CatalogueApi.INSTANCES, find), ListServices::instances);
    }

    private static String services(CatalogueApi.Services listed) {
      List<CatalogueApi.Summary> services = listed.services();
      if (services.isEmpty()) {
        return "no services\n";
      }
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("SERVICE", "INSTANCES", "HEALTHY", "TAGS"));
      for (CatalogueApi.Summary each : services) {
        rows.add(
            List.of(
                each.service(),
                String.valueOf(each.instances()),
                String.valueOf(each.healthy()),
                tags(each.tags())));
      }
      return Output.table(rows);
    }

    private static String instances(CatalogueApi.Instances listed) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("ADDRESS", "TAGS", "AGENT", "CHECK", "HEALTH"));
      for (InstanceInfo each : listed.instances()) {
        rows.add(
            List.of(
                each.id(),
                tags(each.tags()),
                each.agent(),
                Output.orDash(each.check()),
                health(each)));
      }
      return Output.table(rows);
    }

    private static String tags(List<String> tags) {
      return tags.isEmpty() ? "-" : String.join(",", tags);
    }
  }

  /// `dcore service delete`.
  @Command(
      name = "delete",
      aliases = "remove",
      description = {
        "Deregisters one instance of a service, or all of them.",
        "A deregistered instance reappears only if it is registered again. Exits 1 if no "
            + "instance matches."
      })
  static final class Remove extends AskingCommand {
    @Parameters(
        index = "0",
        paramLabel = "NAME",
        converter = Word.class,
        description = "Name of the service.")
    private String name = "";

    @Option(
        names = "--id",
        paramLabel = "ADDRESS:PORT",
        converter = Word.class,
        description = "Deregisters only this instance.")
    private @Nullable String id;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      CatalogueApi.Remove remove = new CatalogueApi.Remove(service(name), id);
      return output.line(
          agents.callShared(CatalogueApi.REMOVE, remove),
          removed -> "removed " + removed.service() + (id == null ? "" : " at " + removed.id()));
    }
  }
}
