package dev.dcore.node.internal.coordination.schedules;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.io.coordinators.Contender;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.coordination.Sessions;
import dev.dcore.node.internal.coordination.schedules.SchedulesApi.Run;
import dev.dcore.node.internal.coordination.schedules.SchedulesApi.ScheduleInfo;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.store.StoreFeature;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reports all schedules of the cluster to operators, from their [RunHistory] and their elections.
public final class SchedulesFeature implements Feature, Served {
  /// The metrics read one page of schedules, so that a scrape stays cheap.
  private static final int MEASURED_MAX = 1_000;

  /// Matches a stored run. The groups are its state, start time, end time, fencing token and
  /// instance name.
  private static final Pattern RUN =
      Pattern.compile("(running|succeeded|failed) (\\S+) (\\S+) (\\d{1,18}) (.+)", Pattern.DOTALL);

  private final Sessions sessions;
  private final StoreFeature store;
  private final Scheduler scheduler;

  public SchedulesFeature(Sessions sessions, StoreFeature store, Scheduler scheduler) {
    this.sessions = sessions;
    this.store = store;
    this.scheduler = scheduler;
  }

  @Override
  public void serve(Server server) {
    server.serve(SchedulesApi.LIST, _ -> new SchedulesApi.Schedules(list()));
  }

  /// Counts the schedules whose last run has failed, as far as this node's replica knows.
  public CompletableFuture<Long> localFailures() {
    KeyRange runs = KeyRange.ofPrefix(Bytes.utf8(RunHistory.RUN));
    return store
        .sharedKeyValues()
        .store()
        .ask(new KvQuery.Scan(runs, MEASURED_MAX, false, 0), ReadLevel.LOCAL)
        .thenApply(answer -> ((KvAnswer.Found) answer).items().stream())
        .thenApply(items -> items.filter(SchedulesFeature::hasFailed).count());
  }

  private static boolean hasFailed(KvItem item) {
    Run run = run(new String(item.value(), UTF_8), null);
    return run != null && run.state().equals("failed");
  }

  private List<ScheduleInfo> list() throws KvStoreFailed, InterruptedException {
    List<ScheduleInfo> found = new ArrayList<>();
    if (!sessions.isShared()) {
      return found;
    }
    LinearizableStore session = sessions.get(Sessions.Purpose.INTERNAL);
    for (KvItem item : StoreCalls.list(session.store(), Bytes.utf8(RunHistory.RUN))) {
      if (Pass.current().rights().allows(Action.READ, item.key())) {
        String name = new String(item.key(), UTF_8).substring(RunHistory.RUN.length());
        Contender leader = leader(session, name);
        Run run = run(new String(item.value(), UTF_8), leader);
        String problem = run == null ? null : problem(name, run);
        if (leader == null) {
          problem =
              (problem == null ? "" : problem + "; ")
                  + "no instance runs %s: start one, or delete the key %s"
                      .formatted(name, RunHistory.RUN + name);
        }
        found.add(new ScheduleInfo(name, leader == null ? null : leader.name(), run, problem));
      }
    }
    return found;
  }

  private static @Nullable Contender leader(LinearizableStore session, String name)
      throws KvStoreFailed, InterruptedException {
    try {
      return session.election(ScheduledName.ELECTION + name).leader().orElse(null);
    } catch (IllegalArgumentException _) {
      return null; // No schedule has written this key, which must not hide the others.
    }
  }

  private static @Nullable Run run(String stored, @Nullable Contender leader) {
    Matcher fields = RUN.matcher(stored);
    if (!fields.matches()) {
      return null;
    }
    long token = Long.parseLong(fields.group(4));
    if (!fields.group(1).equals("running")) {
      return new Run(fields.group(5), fields.group(2), fields.group(3), fields.group(1), token);
    }
    // The run is still active only if its instance has stayed the leader. A higher fencing token
    // means that the instance lost the leadership and was elected again.
    boolean stillLeader =
        leader != null && leader.name().equals(fields.group(5)) && leader.fencingToken() <= token;
    return new Run(
        fields.group(5), fields.group(2), null, stillLeader ? "running" : "unknown", token);
  }

  private @Nullable String problem(String name, Run run) {
    String subject = "the last run of " + name + ", at " + run.began() + " on " + run.instance();
    if (RunHistory.parseTime(run.began(), 0).isAfter(scheduler.now().plus(RunHistory.SKEW_MAX))) {
      return subject
          + ", is in the future, and no earlier tick will run: correct that clock, and delete the key "
          + RunHistory.TICK
          + name;
    }
    return switch (run.state()) {
      case "failed" -> subject + ", has failed: see that instance's log";
      case "unknown" -> subject + ", was cut off: check whether its work is complete";
      default -> null;
    };
  }
}
