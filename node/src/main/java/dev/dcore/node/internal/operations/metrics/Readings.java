package dev.dcore.node.internal.operations.metrics;

import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.ports.AskOccupancy;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.Pressure;
import dev.dcore.kernel.internal.protocols.aggregation.Aggregation;
import dev.dcore.kernel.internal.protocols.aggregation.Table;
import dev.dcore.kernel.internal.protocols.crdt.Limits;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.kernel.internal.raft.RaftStatus;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.voters.VotersReport;
import dev.dcore.kernel.internal.store.Quota;
import dev.dcore.kernel.internal.store.QuotaMachine;
import dev.dcore.kernel.store.HistoryUsage;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.node.Aggregate;
import dev.dcore.node.Node;
import dev.dcore.node.internal.base.NodeHealth;
import dev.dcore.node.internal.base.Release;
import dev.dcore.node.internal.base.metrics.Health;
import dev.dcore.node.internal.base.metrics.Metric;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.coordination.schedules.SchedulesFeature;
import dev.dcore.node.internal.crdt.CrdtFeature;
import dev.dcore.node.internal.members.aggregates.Results;
import dev.dcore.node.internal.messaging.queue.QueueFeature;
import dev.dcore.node.internal.messaging.queue.QueueSummary;
import dev.dcore.node.internal.messaging.topics.TopicsFeature;
import dev.dcore.node.internal.security.CertificateStatus;
import dev.dcore.node.internal.security.CredentialExpiries;
import dev.dcore.node.internal.security.SecurityFeature;
import dev.dcore.node.internal.store.LastBackup;
import dev.dcore.node.internal.store.ReplicaGroup;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.gossip.GossipStore;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// A snapshot of a node's metrics: all gauges, and the counters that the kernel's protocols
/// maintain.
final class Readings {
  /// A per-member metric has one row for each member, as long as there are at most this many
  /// members.
  private static final int NAMES_MAX = 200;

  /// With more than [#NAMES_MAX] members, a per-member metric has a single row with this label. The
  /// row holds the highest value of any member.
  private static final String ALL = "*";

  /// The timeout of each query to the node's event loop. The loop normally answers in microseconds,
  /// and a metrics scraper waits only a few seconds.
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final double NANOS_PER_SECOND = 1e9;

  /// One sample of a metric.
  ///
  /// @param labels the values of the metric's labels
  record Row(Number value, String... labels) {}

  /// The state of members that need no operator, because time writes them off. No alert counts it.
  private static final String DEAD_TEMPORARY = "dead_temporary";

  private final Map<Metric, List<Row>> rows = new EnumMap<>(Metric.class);

  /// The tables by name. Of several with the same name, only the fullest is reported.
  private final Map<String, Occupancy> tables = new TreeMap<>();

  private boolean isLeader;

  private Readings() {}

  static Readings of(Node node, List<Feature> features) {
    Readings readings = new Readings();
    readings.disk(node);
    readings.memory(ClientMemory.current());
    readings.addEnum(Metric.PHASE, Phase.values(), node.phase(), Readings::label);
    readings.add(Metric.BUILD, 1, Release.VERSION);
    long began = System.nanoTime();
    NodeHealth health = awaitOrNull(node.health());
    if (health == null) {
      readings.add(Metric.READY, 0);
      return readings; // The node is stuck or stopped, so other queries would fail too.
    }
    readings.add(Metric.LOOP_DELAY, (System.nanoTime() - began) / NANOS_PER_SECOND);
    Pressure pressure = awaitOrNull(node.ask(new Pressure.Ask()));
    if (pressure != null) {
      readings.add(Metric.LOOP_LATE, pressure.lateShare());
      readings.add(Metric.CALLS_SHED, pressure.shedCalls());
    }
    readings.add(Metric.VIEW_AGREEMENT, health.viewAgreement());
    readings.add(Metric.HEALTH_SIGNS, health.localHealth());
    readings.add(Metric.READY, Health.ready(node).ok() ? 1 : 0);
    readings.add(Metric.STORE_CONFLICT, Health.oneStore(node).ok() ? 0 : 1);
    boolean cutOff = StoreFeature.gossipOf(features).filter(GossipStore::isCutOff).isPresent();
    readings.add(Metric.GOSSIP_CUT_OFF, cutOff ? 1 : 0);
    List<Member> members = node.members();
    readings.members(members);
    readings.certificate(node, features);
    SecurityFeature.of(features)
        .credentialExpiries()
        .mostUrgent(Instant.now())
        .forEach(readings::credential);
    readings.add(Metric.RESOURCES, node.ownedResources());
    readings.crdts(awaitOrNull(node.ask(new Questions.AskStatus())), node.name(), members);
    readings.aggregates(awaitOrNull(node.ask(new Aggregation.Read())));
    node.replica()
        .filter(_ -> members.stream().limit(1).noneMatch(Flag.WITHOUT_REPLICA::marks))
        .ifPresent(
            group -> {
              readings.store((ReplicaGroup) group, members);
              readings.backup(features);
              // Skip these queries until the store has bootstrapped and reports a Raft role. Before
              // that, they would block.
              if (!readings.of(Metric.RAFT_ROLE).isEmpty()) {
                readings.voters(awaitOrNull(node.ask(new VotersReport.Ask())));
                readings.storeLimits(features);
                readings.history(awaitOrNull(group.history()));
              }
            });
    readings.tables(node, features);
    return readings;
  }

  List<Row> of(Metric metric) {
    return rows.getOrDefault(metric, List.of());
  }

  static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  static <T> @Nullable T awaitOrNull(CompletableFuture<T> question) {
    try {
      return question.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException _) {
      return null;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return null;
    }
  }

  private void add(Metric metric, Number value, String... labels) {
    rows.computeIfAbsent(metric, _ -> new ArrayList<>()).add(new Row(value, labels));
  }

  /// Adds one row per enum constant: 1 for the chosen constant, and 0 for the others.
  private <E extends Enum<E>> void addEnum(
      Metric metric, E[] all, E chosen, Function<E, String> label) {
    for (E each : all) {
      add(metric, each == chosen ? 1 : 0, label.apply(each));
    }
  }

  private void table(Occupancy table) {
    tables.merge(table.table(), table, (one, other) -> one.used() > other.used() ? one : other);
  }

  private void awaitTables(CompletableFuture<List<Occupancy>> question) {
    List<Occupancy> answer = awaitOrNull(question);
    if (answer != null) {
      answer.forEach(this::table);
    }
  }

  /// Adds the rows of all tables, including those that the other readings have found.
  private void tables(Node node, List<Feature> features) {
    awaitTables(node.ask(new AskOccupancy()));
    features.forEach(each -> awaitTables(each.occupancy()));
    StoreFeature.gossipOf(features).map(GossipStore::leaseOccupancy).ifPresent(this::table);
    for (Occupancy each : tables.values()) {
      add(Metric.TABLE_USED, each.used(), each.table());
      add(Metric.TABLE_LIMIT, each.limit(), each.table());
    }
  }

  private void members(List<Member> members) {
    for (MemberState state : MemberState.values()) {
      add(
          Metric.MEMBERS,
          members.stream().filter(each -> each.state() == state && !isDeadTemporary(each)).count(),
          state.label());
    }
    add(Metric.MEMBERS, members.stream().filter(Readings::isDeadTemporary).count(), DEAD_TEMPORARY);
    Map<String, Double> roundTripSeconds = new TreeMap<>();
    for (Member each : members) {
      if (each.rttNanos() >= 0 && each.state().participates()) {
        roundTripSeconds.put(each.name(), each.rttNanos() / NANOS_PER_SECOND);
      }
    }
    addPerMember(Metric.MEMBER_RTT, roundTripSeconds);
  }

  private static boolean isDeadTemporary(Member member) {
    return member.temporary() && member.state() == MemberState.DEAD;
  }

  private void addPerMember(Metric metric, Map<String, Double> values) {
    if (values.size() <= NAMES_MAX) {
      values.forEach((name, value) -> add(metric, value, name));
    } else {
      add(metric, values.values().stream().max(Comparator.naturalOrder()).orElseThrow(), ALL);
    }
  }

  private void store(ReplicaGroup group, List<Member> members) {
    GroupAnswer.Status status = awaitOrNull(group.status());
    GroupAnswer.Usage usage = awaitOrNull(group.usage());
    if (status != null) {
      raft(status.raft(), members);
      add(Metric.RAFT_APPLIED, status.state());
      add(Metric.STORE_KEYS, status.keys());
      add(Metric.STORE_UNSAVED, Math.max(0, status.state() - status.checkpoint()));
      add(Metric.STORE_STOPPED, status.stopped().isEmpty() ? 0 : 1);
      add(Metric.STORE_FAILING, status.failing().isEmpty() ? 0 : 1);
    }
    if (usage != null) {
      add(Metric.STORE_HELD, usage.heldBytes());
      add(Metric.STORE_LIMIT, usage.heldBytesMax());
    }
  }

  private void backup(List<Feature> features) {
    for (Feature feature : features) {
      if (feature instanceof LastBackup last) {
        LastBackup.Times times = last.read();
        add(Metric.BACKUP_AGE, times.age(System.currentTimeMillis()).toSeconds());
        add(Metric.BACKUP_TIMESTAMP, Duration.ofMillis(times.taken()).toSeconds());
      }
    }
  }

  private void storeLimits(List<Feature> features) {
    for (Feature feature : features) {
      if (feature instanceof StoreFeature store) {
        quotas(awaitOrNull(store.localQuotas()));
        awaitTables(store.replicaOccupancy());
      } else if (feature instanceof QueueFeature queues) {
        queues(queues);
      } else if (feature instanceof TopicsFeature topics) {
        backlogs(awaitOrNull(topics.localBacklogs()));
      } else if (feature instanceof SchedulesFeature schedules) {
        Long failed = awaitOrNull(schedules.localFailures());
        if (failed != null) {
          add(Metric.SCHEDULES_FAILED, failed);
        }
      }
    }
  }

  private void backlogs(@Nullable List<TopicsFeature.Backlog> backlogs) {
    if (backlogs != null) {
      backlogs.forEach(it -> add(Metric.TOPIC_BACKLOG, it.bytes(), it.topic(), it.subscriber()));
    }
  }

  private void quotas(@Nullable List<Quota> quotas) {
    if (quotas != null) {
      table(new Occupancy("quotas", quotas.size(), QuotaMachine.QUOTAS_MAX));
      for (Quota each : quotas) {
        add(Metric.STORE_QUOTA_USED, each.usedBytes(), each.prefix());
        add(Metric.STORE_QUOTA_LIMIT, each.limitBytes(), each.prefix());
      }
    }
  }

  private void voters(@Nullable VotersReport report) {
    if (report != null) {
      add(Metric.RAFT_RISKS, report.crowdedZones().size(), "zone");
      Map<String, Integer> missing = new TreeMap<>();
      report.voters().forEach(voter -> missing.put(voter.label(), 0));
      report.missing().forEach(voter -> missing.put(voter.label(), 1));
      missing.forEach((voter, value) -> add(Metric.RAFT_VOTER_MISSING, value, voter));
    }
  }

  private void history(@Nullable HistoryUsage history) {
    if (history != null) {
      add(Metric.STORE_HISTORY, history.bytes());
      add(Metric.STORE_HORIZON, history.horizon());
    }
  }

  /// Every replica reports the totals. Only the leader reports each queue, so that the number of
  /// series does not grow with the number of members.
  private void queues(QueueFeature feature) {
    QueueAnswer.Queues queues = isLeader ? awaitOrNull(feature.leaderCounts()) : null;
    if (queues != null) {
      QueueSummary.worst(queues).forEach(this::queue);
    }
    jobs(queues != null ? queues : awaitOrNull(feature.localCounts()));
  }

  private void queue(QueueSummary summary) {
    String name = summary.queue();
    add(Metric.QUEUE_BACKLOG, summary.waiting(), name, "waiting");
    add(Metric.QUEUE_BACKLOG, summary.heldBack(), name, "held_back");
    add(Metric.QUEUE_BACKLOG, summary.delayed(), name, "delayed");
    add(Metric.QUEUE_BACKLOG, summary.taken(), name, "taken");
    add(Metric.QUEUE_DEAD, summary.dead(), name);
    add(Metric.QUEUE_PARTIAL, summary.partial() ? 1 : 0, name);
    Duration oldest = summary.oldest();
    if (oldest != null) {
      add(Metric.QUEUE_OLDEST_AGE, oldest.toNanos() / NANOS_PER_SECOND, name);
    }
  }

  private void jobs(QueueAnswer.@Nullable Queues queues) {
    if (queues != null) {
      jobs("waiting", queues, it -> it.waiting() - it.heldBack());
      jobs("held_back", queues, QueueAnswer.Counts::heldBack);
      jobs("delayed", queues, QueueAnswer.Counts::delayed);
      jobs("taken", queues, QueueAnswer.Counts::taken);
      jobs("dead", queues, QueueAnswer.Counts::dead);
    }
  }

  private void jobs(
      String state, QueueAnswer.Queues queues, ToLongFunction<QueueAnswer.Counts> count) {
    add(Metric.QUEUE_JOBS, queues.queues().stream().mapToLong(count).sum(), state);
  }

  private void raft(RaftStatus raft, List<Member> members) {
    addEnum(Metric.RAFT_ROLE, Role.values(), raft.role(), Role::label);
    isLeader = raft.role() == Role.LEADER;
    add(Metric.RAFT_TERM, raft.term());
    add(Metric.RAFT_LEADER, raft.leader() == null ? 0 : 1);
    add(Metric.RAFT_VOTERS, raft.configuration().all().size());
    add(Metric.RAFT_LAST, raft.lastIndex());
    add(Metric.RAFT_COMMIT, raft.commit());
    Map<NodeId, String> names = new TreeMap<>();
    members.forEach(each -> names.put(each.id(), each.name()));
    Map<String, Double> lags = new TreeMap<>();
    Map<String, Double> silences = new TreeMap<>();
    for (RaftStatus.Follower each : raft.followers()) {
      String name = names.getOrDefault(each.id(), each.id().toString());
      silences.put(name, each.heardAgoNanos() / NANOS_PER_SECOND);
      if (each.match() > 0) { // The lag is unknown until the follower has answered.
        lags.put(name, (double) (raft.lastIndex() - each.match()));
      }
    }
    addPerMember(Metric.RAFT_LAG, lags);
    addPerMember(Metric.RAFT_SILENCE, silences);
  }

  private void crdts(Questions.@Nullable Answer<Status> answer, String self, List<Member> members) {
    if (answer == null) {
      return;
    }
    boolean stopped = !answer.ok() && answer.refusal().code() == ErrorCode.UNAVAILABLE;
    add(Metric.CRDT_STOPPED, stopped ? 1 : 0);
    if (!answer.ok()) {
      return;
    }
    Status status = answer.get();
    add(Metric.CRDT_ENTRIES, status.entries());
    add(Metric.CRDT_HELD, status.bytes());
    add(Metric.CRDT_LIMIT, CrdtFeature.bytesMax());
    add(Metric.CRDT_WRITERS, status.writers());
    table(new Occupancy("crdt_writers", status.writers(), Limits.WRITERS_MAX));
    crdtReplicas(status, members);
    Map<String, Double> lags = new TreeMap<>();
    status.roster().forEach(each -> lags.put(each.name(), (double) each.behind()));
    lags.remove(self);
    addPerMember(Metric.CRDT_LAG, lags);
    Status.Counts counts = status.counts();
    add(Metric.CRDT_UPDATES, counts.updates());
    add(Metric.CRDT_REPAIRS, counts.repairedRows());
    add(Metric.CRDT_SKEWED, counts.skewedTimestamps());
    add(Metric.CRDT_LOSSES, counts.discardedWriters() + counts.droppedSiblings());
  }

  /// Dead temporary members count as unreachable only while quorums fail for lack of a majority.
  private void crdtReplicas(Status status, List<Member> members) {
    List<Status.Peer> roster = status.roster();
    List<String> missing =
        roster.stream().filter(each -> !each.reachable()).map(Status.Peer::name).toList();
    int reachable = roster.size() - missing.size();
    long harmless =
        status.hasMajority()
            ? members.stream()
                .filter(each -> isDeadTemporary(each) && missing.contains(each.name()))
                .count()
            : 0;
    add(Metric.CRDT_REPLICAS, reachable, "reachable");
    add(Metric.CRDT_REPLICAS, missing.size() - harmless, "unreachable");
    add(Metric.CRDT_REPLICAS, harmless, DEAD_TEMPORARY);
  }

  private void aggregates(@Nullable Table table) {
    if (table != null) {
      new Results(table).all().forEach(this::aggregate);
      table(new Occupancy("aggregates", table.series().size(), Table.NAMES_MAX));
    }
  }

  private void aggregate(String name, Aggregate aggregate) {
    add(Metric.AGGREGATE_MEMBERS, aggregate.members(), name);
    add(Metric.AGGREGATE_AGE, aggregate.age().toNanos() / NANOS_PER_SECOND, name);
    add(Metric.AGGREGATE_VALUE, aggregate.count(), name, "count");
    add(Metric.AGGREGATE_VALUE, aggregate.sum(), name, "sum");
    add(Metric.AGGREGATE_VALUE, aggregate.min(), name, "min");
    add(Metric.AGGREGATE_VALUE, aggregate.mean(), name, "mean");
    add(Metric.AGGREGATE_VALUE, aggregate.max(), name, "max");
    for (int percent : new int[] {50, 90, 99}) {
      add(Metric.AGGREGATE_VALUE, aggregate.percentile(percent), name, "p" + percent);
    }
  }

  private void certificate(Node node, List<Feature> features) {
    CertificateStatus status =
        node.credentials().isEmpty()
            ? null
            : awaitOrNull(SecurityFeature.of(features).certificateStatus());
    if (status != null) {
      add(Metric.CERTIFICATE_REMAINING, status.remaining().toSeconds());
      add(Metric.CERTIFICATE_LIFETIME, status.lifetime().toSeconds());
      add(Metric.CERTIFICATE_MISSING_HOSTS, status.missingHosts());
      add(Metric.AUTHORITY_REMAINING, status.authorityRemaining().toSeconds());
      add(Metric.AUTHORITY_STALE, status.authorityStale() ? 1 : 0);
      Integer issuers = status.issuers();
      if (issuers != null) {
        add(Metric.AUTHORITY_ISSUERS, issuers);
      }
    }
  }

  private void credential(CredentialExpiries.Expiry expiry) {
    long seconds = Duration.between(Instant.now(), expiry.ends()).toSeconds();
    add(Metric.CREDENTIAL_REMAINING, seconds, expiry.kind(), expiry.holder());
    add(Metric.CREDENTIAL_LIFETIME, expiry.lifetime().toSeconds(), expiry.kind(), expiry.holder());
  }

  private void memory(ClientMemory memory) {
    for (ClientMemory.Use use : ClientMemory.Use.values()) {
      add(Metric.MEMORY_HELD, memory.heldBytes(use), label(use));
      add(Metric.MEMORY_LIMIT, memory.bytesMax(use), label(use));
    }
  }

  private void disk(Node node) {
    try {
      FileStore store = Files.getFileStore(node.dataDirectory());
      add(Metric.DISK_FREE, store.getUsableSpace());
      add(Metric.DISK_SIZE, store.getTotalSpace());
    } catch (IOException _) {
      // The directory is gone, or its file system does not report its size.
    }
  }
}
