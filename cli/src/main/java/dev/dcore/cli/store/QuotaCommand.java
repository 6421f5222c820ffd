package dev.dcore.cli.store;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.MemorySize;
import dev.dcore.cli.command.Output;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.store.QuotaApi;
import dev.dcore.node.internal.store.QuotaApi.QuotaUsage;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `dcore quota`.
@Command(
    name = "quota",
    description = {
      "Limits the bytes that the store holds under a prefix.",
      "A quota counts the keys, queues, topics, settings, locks, services and state machines "
          + "whose names begin with the prefix."
    },
    subcommands = {
      QuotaCommand.SetQuota.class,
      QuotaCommand.ListQuotas.class,
      QuotaCommand.Remove.class
    })
public final class QuotaCommand extends CommandGroup {
  /// `dcore quota set`.
  @Command(name = "set", description = "Sets or changes the quota of a prefix.")
  static final class SetQuota extends AskingCommand {
    @Parameters(index = "0", paramLabel = "PREFIX", description = "The prefix, such as billing/.")
    private String prefix = "";

    @Parameters(
        index = "1",
        paramLabel = "SIZE",
        converter = MemorySize.BytesConverter.class,
        description = "The limit, such as 64KiB, 100MiB or 2g.")
    private long bytes;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      QuotaApi.Changed changed =
          agents.callStore(QuotaApi.SET, new QuotaApi.SetQuota(prefix, bytes));
      Output.shown(changed).warnings().forEach(each -> System.err.println("warning: " + each));
      return output.line(changed, set -> text(set.quota()));
    }

    private static String text(QuotaUsage quota) {
      return "%s uses %s of %s%s"
          .formatted(
              quota.prefix(),
              Output.bytes(quota.usedBytes()),
              Output.bytes(quota.limitBytes()),
              quota.usedBytes() > quota.limitBytes() ? "; writes that add data are refused" : "");
    }
  }

  /// `dcore quota list`.
  @Command(
      name = "list",
      description = {
        "Lists the quotas with their usage.",
        "Also shows the space that each holder uses for leases with no data attached. A team "
            + "can see only its own usage."
      })
  static final class ListQuotas extends AskingCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          agents.callStore(QuotaApi.LIST, None.NONE),
          response -> text(response) + leases(response.leases()));
    }

    private static String text(QuotaApi.Quotas response) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("PREFIX", "USED", "LIMIT"));
      for (QuotaUsage each : response.quotas()) {
        // The usage is only a lower bound while the store is still counting the existing data.
        String used = (each.counting() ? "at least " : "") + Output.bytes(each.usedBytes());
        rows.add(List.of(each.prefix(), used, Output.bytes(each.limitBytes())));
      }
      return response.quotas().isEmpty() ? "no quotas found\n" : Output.table(rows);
    }

    private static String leases(List<QuotaApi.Allowance> allowances) {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("LEASES OF", "API", "USED", "LIMIT"));
      for (QuotaApi.Allowance each : allowances) {
        rows.add(
            List.of(
                each.holder(),
                each.etcd() ? "etcd" : "native",
                Output.bytes(each.usedBytes()),
                Output.bytes(each.limitBytes())));
      }
      return allowances.isEmpty() ? "" : "\n" + Output.table(rows);
    }
  }

  /// `dcore quota remove`.
  @Command(
      name = "remove",
      description = "Removes the quota of a prefix, without deleting any data.")
  static final class Remove extends AskingCommand {
    @Parameters(index = "0", paramLabel = "PREFIX", description = "The prefix of the quota.")
    private String prefix = "";

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          agents.callStore(QuotaApi.REMOVE, new QuotaApi.OfPrefix(prefix)),
          removed -> "removed the quota of " + removed.quota().prefix());
    }
  }
}
