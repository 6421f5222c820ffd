package dev.dcore.cli.store;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.node.internal.store.KvApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore lease`.
@Command(
    name = "lease",
    description = {
      "Manages leases, which make keys expire together.",
      "Attach a key with `dcore kv put --lease ID`. The key is deleted when the lease is "
          + "revoked or is not renewed in time."
    },
    subcommands = {
      LeaseCommand.Grant.class,
      LeaseCommand.KeepAlive.class,
      LeaseCommand.Revoke.class,
      LeaseCommand.ListLeases.class
    })
public final class LeaseCommand extends CommandGroup {
  /// `dcore lease grant`.
  @Command(name = "grant", description = "Grants a lease and prints its ID.")
  static final class Grant extends AskingCommand {
    @Option(
        names = "--ttl",
        paramLabel = "TIME",
        required = true,
        description = {
          "Time to live without renewal, from 100 ms to a year, such as 30s, 500ms or 5m.",
          "A time under 5m restarts after a leader change."
        })
    private Duration ttl = Duration.ZERO;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(
          agents.callKeys(KvApi.GRANT_LEASE, new KvApi.Grant(ttl)),
          granted -> Long.toString(granted.lease().number()));
    }
  }

  /// `dcore lease keep-alive`.
  @Command(
      name = "keep-alive",
      description = {
        "Renews a lease for its full time to live.",
        "Exits 1 if the lease no longer exists."
      })
  static final class KeepAlive extends AskingCommand {
    @Parameters(index = "0", paramLabel = "ID", description = "The lease ID.")
    private long lease;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(agents.callKeys(KvApi.KEEP_ALIVE, new KvApi.OfLease(lease)), this::text);
    }

    private String text(KvApi.Granted renewal) {
      String time = SpanConverter.text(renewal.ttlMillis());
      return "lease " + lease + " now expires in " + time;
    }
  }

  /// `dcore lease revoke`.
  @Command(name = "revoke", description = "Revokes a lease and deletes its keys.")
  static final class Revoke extends AskingCommand {
    @Parameters(index = "0", paramLabel = "ID", description = "The lease ID.")
    private long lease;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.line(agents.callKeys(KvApi.REVOKE_LEASE, new KvApi.OfLease(lease)), this::text);
    }

    private String text(KvApi.Revoked revoked) {
      return "revoked lease " + lease + " with " + Output.count(revoked.keys(), "key");
    }
  }

  /// `dcore lease list`.
  @Command(
      name = "list",
      description = "Lists leases, including those created for keys with a --ttl.")
  static final class ListLeases extends AskingCommand {
    @Option(
        names = "--limit",
        paramLabel = "N",
        defaultValue = "100",
        description = "Maximum number of leases, up to 1,000 (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Option(
        names = "--after",
        paramLabel = "ID",
        description = "Starts after this lease, the last one on the previous page.")
    private long after;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return output.lines(
          agents.callKeys(KvApi.LEASES, new KvApi.ListLeases(after, limit)), ListLeases::text);
    }

    private static String text(KvApi.Leases page) {
      List<KvApi.LeaseInfo> leases = page.leases();
      if (leases.isEmpty()) {
        return "no leases found\n";
      }
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("LEASE", "TTL", "KEYS"));
      for (KvApi.LeaseInfo lease : leases) {
        rows.add(
            List.of(
                Long.toString(lease.lease().number()),
                SpanConverter.text(lease.ttlMillis()),
                Long.toString(lease.keys())));
      }
      String more =
          "there may be more: continue with --after " + leases.getLast().lease().number() + "\n";
      return Output.table(rows) + (page.more() ? more : "");
    }
  }
}
