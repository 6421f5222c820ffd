package dev.dcore.cli.store;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterLock;
import dev.dcore.cli.agents.DataDirectory;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.Word;
import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.store.GroupApi;
import dev.dcore.node.internal.store.GroupApi.Follower;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import dev.dcore.node.internal.store.Votes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `dcore voters`.
@Command(
    name = "voters",
    description = {
      "Shows or changes the voters of the replicated store.",
      "A write must be durable on a majority of the voters.",
      "Only this command changes who votes. One call can replace all voters: --add d,e,f "
          + "--remove a,b,c. An agent that returns under a voter's name with an empty directory "
          + "takes that vote by itself."
    })
public final class VotersCommand extends AskingCommand {
  private static final long NOTE_SECONDS = 15;

  /// Timeout for a voter change. It is effectively unlimited, because the leader waits for as long
  /// as a new voter keeps catching up.
  private static final Duration CHANGE_TIMEOUT = Duration.ofDays(1);

  /// The interval between progress reports.
  private static final Duration REPORT_PERIOD = Duration.ofSeconds(10);

  /// Maximum number of attempts if the leader fails during a change. An election takes a second or
  /// two.
  private static final int ATTEMPTS_MAX = 5;

  private static final Duration BACKOFF_FIRST = Duration.ofSeconds(1);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(2);

  @Option(
      names = "--add",
      paramLabel = "NODE,…",
      hideParamSyntax = true,
      split = ",",
      converter = Word.class,
      description =
          "Agents to promote to voters, by name or ID. Each first catches up on all data.")
  private List<String> add = List.of();

  @Option(
      names = "--remove",
      paramLabel = "NODE,…",
      hideParamSyntax = true,
      split = ",",
      converter = Word.class,
      description = "Voters to remove, by name or ID.")
  private List<String> remove = List.of();

  @Option(
      names = "--take-over",
      description =
          "Lets the running agents continue the store after a majority of its voters has stopped "
              + "for good, and writes those voters off: make sure that none has restarted. No write "
              + "is lost if they stopped gracefully while these agents ran.")
  private boolean takeOver;

  /// One replica that the leader knows.
  ///
  /// @param name null if no agent remembers it
  /// @param lag how many entries it is behind the leader, or null if unknown
  record Replica(@Nullable String name, String id, boolean votes, @Nullable Long lag) {}

  /// The output of `--json`.
  record Replicas(@Nullable String leader, List<Replica> replicas) {}

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    boolean hasChanges = !add.isEmpty() || !remove.isEmpty();
    if (takeOver && hasChanges) {
      throw CommandFailed.usage("--take-over chooses the voters itself: change them afterwards");
    }
    AdminClient agent = agents.any();
    try {
      List<AdminClient> localAgents = agents.known().inSameCluster(agent);
      List<String> ids = takeOver ? takeOver(agent) : List.of();
      agent = StoreLeader.find(agent, localAgents, hasChanges || takeOver);
      if (hasChanges) {
        ids = change(agent);
      }
      if (!ids.isEmpty() && !localAgents.isEmpty()) {
        saveVoters(ids);
      }
      GroupStatus group = status(agent);
      String leader = group.leader();
      List<Replica> replicas = replicas(group);
      System.out.print(
          output.json()
              ? Output.prettyJson(new Replicas(leader, replicas)) + "\n"
              : DataDirectory.inCommands(agents.directory(), text(group, replicas)));
      return 0;
    } catch (AdminClient.Refused e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      throw new CommandFailed("the agent " + agent.name() + " failed: " + e.getMessage(), e);
    }
  }

  /// A takeover may last minutes, so the command says what it is waiting for.
  private List<String> takeOver(AdminClient agent) throws IOException, InterruptedException {
    CompletableFuture<Void> note =
        CompletableFuture.runAsync(
            () ->
                System.err.println(
                    "waiting while the survivors save and copy the store; if this lasts, see"
                        + " whether each has disk space for another copy"),
            CompletableFuture.delayedExecutor(NOTE_SECONDS, TimeUnit.SECONDS));
    try {
      GroupApi.Voters after =
          Output.shown(requestChange(agent, new GroupApi.ChangeVoters(add, remove, true)));
      System.err.printf(
          "wrote off %s: delete their directories, because they could serve a second store%n",
          after.writtenOff().isEmpty()
              ? "the former voters"
              : String.join(", ", after.writtenOff()));
      return after.voterIds();
    } finally {
      note.cancel(false);
    }
  }

  /// Fetches the status of the agent's replica, with terminal control characters escaped.
  private static GroupStatus status(AdminClient agent) throws IOException {
    return Output.shown(Caller.of(agent).call(GroupApi.STATUS));
  }

  /// Changes the voters. If the leader is lost meanwhile, the outcome is unknown, so the change is
  /// retried with the next leader. That is common when the removed voter was the leader.
  ///
  /// @return the ids of the current voters
  private List<String> change(AdminClient agent)
      throws IOException, CommandFailed, InterruptedException {
    GroupApi.ChangeVoters requested = new GroupApi.ChangeVoters(add, remove);
    GroupApi.ChangeVoters next = requested;
    Backoff backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX);
    for (int attempt = 1; ; attempt++) {
      // Check for a leader again, because the one found earlier may have died.
      if (status(agent).leader() == null
          && status(StoreLeader.find(agent, List.of(), true)).leader() == null) {
        throw new CommandFailed(
            "the store has no leader, so its voters cannot be changed: start a majority of "
                + "them, or if they are lost for good, use --take-over or `dcore restore`");
      }
      try {
        List<String> ids = requestChange(agent, next).voterIds();
        if (next.equals(requested)
            || remainingChange(requested, status(agent)).remove().isEmpty()) {
          return ids;
        }
      } catch (AdminClient.Refused e) {
        if (attempt >= ATTEMPTS_MAX || (attempt == 1 && !indicatesLostLeader(e))) {
          throw e;
        }
      }
      Thread.sleep(backoff.next());
      next = remainingChange(requested, status(agent));
    }
  }

  static boolean indicatesLostLeader(AdminClient.Refused refusal) {
    return refusal.code() == ErrorCode.INDETERMINATE || refusal.code() == ErrorCode.UNAVAILABLE;
  }

  /// Returns the part of a change that should be retried. It omits the voters that are already
  /// removed, because a second removal would be refused. It keeps all additions, because they are
  /// idempotent.
  static GroupApi.ChangeVoters remainingChange(GroupApi.ChangeVoters requested, GroupStatus group) {
    return new GroupApi.ChangeVoters(
        requested.add(),
        requested.remove().stream()
            .filter(each -> group.voters().contains(each) || group.voterIds().contains(each))
            .toList());
  }

  /// Requests the change and waits for the answer. While waiting, it polls the agent's status in
  /// order to report progress and to detect a hung agent.
  private GroupApi.Voters requestChange(AdminClient agent, GroupApi.ChangeVoters change)
      throws IOException, InterruptedException {
    FutureTask<GroupApi.Voters> answer =
        new FutureTask<>(
            () -> Caller.of(agent.within(CHANGE_TIMEOUT)).call(GroupApi.CHANGE_VOTERS, change));
    Thread.ofVirtual().start(answer);
    try {
      while (true) {
        try {
          return answer.get(REPORT_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
          report(status(agent));
        }
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failed ? failed : new IOException(e.getCause());
    } finally {
      answer.cancel(true);
    }
  }

  private static void report(GroupStatus group) {
    for (Follower each : group.followers()) {
      if (each.receivesSnapshot()) {
        System.err.println("dcore: " + each.name() + ": " + StoreView.transfer(each, group));
      }
    }
  }

  /// Saves the voters in `cluster.json`, so that an agent that starts with an empty directory knows
  /// which nodes to contact.
  private void saveVoters(List<String> ids) throws CommandFailed, InterruptedException {
    if (ClusterFile.read(agents.directory()).isPresent()) {
      try (ClusterLock _ = ClusterLock.take(agents.directory())) {
        ClusterFile clusterFile = ClusterFile.read(agents.directory()).orElseThrow();
        clusterFile.withVoters(ids).write(agents.directory());
      }
    }
  }

  /// Lists the replicas, voters first.
  ///
  /// @param group the status of one agent's replica
  static List<Replica> replicas(GroupStatus group) {
    Map<String, Follower> followers = new LinkedHashMap<>();
    for (Follower follower : group.followers()) {
      followers.put(follower.id(), follower);
    }
    List<String> ids = group.voterIds();
    List<String> names = group.voters();
    boolean isLeader = group.leads();
    List<Replica> replicas = new ArrayList<>();
    for (int i = 0; i < ids.size(); i++) {
      String id = ids.get(i);
      String name = names.get(i).equals(id) ? null : names.get(i);
      Follower follower = followers.remove(id);
      Long lag = isLeader && group.name().equals(name) ? 0L : null;
      if (follower != null) {
        lag = follower.lag();
      }
      replicas.add(new Replica(name, id, true, lag));
    }
    for (Follower learner : followers.values()) {
      String name = learner.name();
      String id = learner.id();
      // Skip removed voters, which the leader remembers for a while. The status shows their id in
      // place of a name, or a running voter has taken their name.
      int namesake = names.indexOf(name);
      boolean replaced = namesake >= 0 && !group.missingVoterIds().contains(ids.get(namesake));
      if (!name.equals(id) && !replaced) {
        replicas.add(new Replica(name, id, false, learner.lag()));
      }
    }
    return replicas;
  }

  /// Formats the replicas as a table, followed by any warnings.
  static String text(GroupStatus group, List<Replica> replicas) {
    String leader = group.leader();
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NAME", "VOTES", "LAG", "ID"));
    for (Replica each : replicas) {
      String votes = each.votes() ? "yes" : "no";
      rows.add(
          List.of(
              Output.orDash(each.name()),
              leader != null && leader.equals(each.name()) ? "leads" : votes,
              Output.orDash(each.lag()),
              each.id()));
    }
    return Output.table(rows)
        + missingVoterAdvice(group, replicas)
        + faultToleranceWarning(replicas);
  }

  /// Returns a line of advice for each voter that is not running.
  private static String missingVoterAdvice(GroupStatus group, List<Replica> replicas) {
    StringBuilder advice = new StringBuilder();
    for (Replica each : replicas) {
      if (each.name() == null || group.missingVoterIds().contains(each.id())) {
        String voter = Objects.requireNonNullElse(each.name(), each.id());
        advice.append("the voter " + voter + " is not running: ");
        advice.append(Votes.missingVoterRemedy(group, each.id()) + "\n");
      }
    }
    return advice.toString();
  }

  private static String faultToleranceWarning(List<Replica> replicas) {
    long voters = replicas.stream().filter(Replica::votes).count();
    Votes votes = new Votes(voters, voters);
    return votes.spare() == 0 ? votes.text() + "\n" : "";
  }
}
