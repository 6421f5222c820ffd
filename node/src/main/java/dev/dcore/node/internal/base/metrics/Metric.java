package dev.dcore.node.internal.base.metrics;

import static dev.dcore.node.internal.base.metrics.Metric.Type.COUNTER;
import static dev.dcore.node.internal.base.metrics.Metric.Type.GAUGE;
import static dev.dcore.node.internal.base.metrics.Metric.Type.TIMER;

import java.util.List;

/// All metrics of a node. The table in `docs/reference/metrics.md` is generated from this enum, and
/// a test compares it with the metrics that an agent actually serves.
///
/// Each label has a bounded set of values, because every combination of label values takes memory,
/// both in the node and in the monitoring system.
public enum Metric {
  PHASE(GAUGE, "dcore.phase", "", "1 for the agent's current phase, 0 for the others.", "phase"),
  READY(GAUGE, "dcore.ready", "", "1 if the agent passes the check `/health/ready`, else 0."),
  BUILD(GAUGE, "dcore.build.info", "", "Always 1. The label is the agent's version.", "version"),
  MEMBERS(
      GAUGE,
      "dcore.members",
      "",
      "Known members, by state. A dead temporary member counts only as `dead_temporary`.",
      "state"),
  MEMBER_RTT(
      GAUGE,
      "dcore.member.rtt",
      "seconds",
      "Round-trip time to a member. Above 200 members, only the maximum, labelled `*`.",
      "member"),
  VIEW_AGREEMENT(
      GAUGE,
      "dcore.view.agreement",
      "ratio",
      "Share of recently contacted members whose view equals this agent's."),
  HEALTH_SIGNS(
      GAUGE,
      "dcore.health.signs",
      "",
      "Local health score, 0 (healthy) to 8. It rises when this agent itself seems slow."),
  LOOP_DELAY(
      GAUGE,
      "dcore.loop.delay",
      "seconds",
      "Time that the node's event loop took to answer this scrape."),
  LOOP_LATE(
      GAUGE,
      "dcore.loop.late",
      "ratio",
      "Fraction of the last minute in which the event loop was over 10 ms late for a timer."),
  CALLS_SHED(
      GAUGE,
      "dcore.calls.shed",
      "",
      "Calls to the store that were refused as overload in the last minute."),
  PROBES(TIMER, "dcore.probe", "", "Round-trip time of answered probes, by path.", "path"),
  PROBE_FAILURES(COUNTER, "dcore.probe.failures", "", "Probes that got no answer on any path."),
  EVENTS(
      COUNTER,
      "dcore.events",
      "",
      "Logged events, such as `member-suspected`, `refuted` (this agent was wrongly suspected) and"
          + " `raft-role` (an election).",
      "event"),
  NETWORK_MESSAGES(
      COUNTER,
      "dcore.network.messages",
      "",
      "Datagrams and stream frames exchanged with members.",
      "direction",
      "kind"),
  NETWORK_BYTES(
      COUNTER,
      "dcore.network",
      "bytes",
      "Bytes exchanged with members, excluding network headers.",
      "direction",
      "kind"),
  NETWORK_REFUSED(
      COUNTER,
      "dcore.network.refused",
      "",
      "Incoming frames and streams that were rejected, by reason.",
      "reason"),
  RAFT_ROLE(
      GAUGE,
      "dcore.raft.role",
      "",
      "1 for the replica's current Raft role, 0 for the others.",
      "role"),
  RAFT_TERM(GAUGE, "dcore.raft.term", "", "Current Raft term."),
  RAFT_LEADER(
      GAUGE,
      "dcore.raft.leader.known",
      "",
      "1 if the replica is the leader or is in contact with it, else 0."),
  RAFT_VOTERS(GAUGE, "dcore.raft.voters", "", "Number of voters."),
  RAFT_RISKS(
      GAUGE, "dcore.raft.risks", "", "Number of zones whose loss would end the majority.", "event"),
  RAFT_VOTER_MISSING(
      GAUGE, "dcore.raft.voter.missing", "", "1 if the voter is not running, else 0.", "voter"),
  RAFT_LAST(GAUGE, "dcore.raft.last.index", "", "Index of the last log entry."),
  RAFT_COMMIT(GAUGE, "dcore.raft.commit.index", "", "Index of the last committed entry."),
  RAFT_APPLIED(GAUGE, "dcore.raft.applied.index", "", "Index of the last applied entry."),
  RAFT_LAG(
      GAUGE,
      "dcore.raft.follower.lag",
      "entries",
      "Entries by which a follower trails the leader. Above 200 followers, only the maximum,"
          + " labelled `*`.",
      "follower"),
  RAFT_SILENCE(
      GAUGE,
      "dcore.raft.follower.silence",
      "seconds",
      "Time since a follower last answered the leader. Above 200 followers, only the maximum,"
          + " labelled `*`.",
      "follower"),
  STORE_REQUESTS(
      TIMER,
      "dcore.store.request",
      "",
      "Latency of store reads and writes made through this agent.",
      "kind",
      "outcome"),
  STORE_KEYS(GAUGE, "dcore.store.keys", "", "Keys in the store, including internal keys."),
  STORE_HELD(
      GAUGE, "dcore.store.held", "bytes", "Size of all keys and values, including overhead."),
  STORE_LIMIT(GAUGE, "dcore.store.limit", "bytes", "Size above which the store refuses new data."),
  STORE_HISTORY(
      GAUGE,
      "dcore.store.history",
      "bytes",
      "Size of the history of keys, which does not count towards the store's limit."),
  STORE_HORIZON(GAUGE, "dcore.store.horizon", "", "Oldest revision that can be read or watched."),
  STORE_UNSAVED(
      GAUGE, "dcore.store.unsaved", "entries", "Entries applied since the last checkpoint."),
  STORE_STOPPED(GAUGE, "dcore.store.stopped", "", "1 if the replica has stopped, else 0."),
  STORE_CONFLICT(
      GAUGE, "dcore.store.conflict", "", "1 if the cluster has a second replicated store, else 0."),
  STORE_FAILING(GAUGE, "dcore.store.failing", "", "1 if writing a checkpoint fails, else 0."),
  STORE_QUOTA_USED(
      GAUGE, "dcore.store.quota.used", "bytes", "Usage of a prefix that has a quota.", "prefix"),
  STORE_QUOTA_LIMIT(GAUGE, "dcore.store.quota.limit", "bytes", "The quota of a prefix.", "prefix"),
  BACKUP_AGE(
      GAUGE,
      "dcore.backup.age",
      "seconds",
      "Time since the last backup through any agent. If there has been no backup, time since the"
          + " metrics were first read."),
  BACKUP_TIMESTAMP(
      GAUGE, "dcore.backup.timestamp", "seconds", "Unix time of the last backup, or 0 if none."),
  QUEUE_JOBS(
      GAUGE,
      "dcore.queue.jobs",
      "",
      "Jobs in all queues, by state: `waiting`, `held_back` (behind a job with the same key),"
          + " `delayed`, `taken` (in flight) or `dead` (out of attempts).",
      "state"),
  QUEUE_BACKLOG(
      GAUGE,
      "dcore.queue.backlog",
      "jobs",
      "A queue's jobs, by state: `waiting`, `held_back`, `delayed` or `taken`. Only the leader"
          + " reports on queues: on the 50 worst by name, and on the others together as `*`.",
      "queue",
      "state"),
  QUEUE_OLDEST_AGE(
      GAUGE,
      "dcore.queue.oldest.age",
      "seconds",
      "Time since a queue's oldest unfinished job first became due. Dead jobs do not count.",
      "queue"),
  QUEUE_DEAD(GAUGE, "dcore.queue.dead", "jobs", "A queue's dead jobs.", "queue"),
  QUEUE_PARTIAL(
      GAUGE,
      "dcore.queue.partial",
      "",
      "1 if a queue's counts are lower bounds, else 0. A scrape counts up to 100,000 jobs per"
          + " 1,000 queues.",
      "queue"),
  TOPIC_BACKLOG(
      GAUGE,
      "dcore.topic.backlog",
      "bytes",
      "Size of a durable topic that exceeds its retention because of this subscriber. Only the 50"
          + " largest are reported.",
      "topic",
      "subscriber"),
  RESOURCES(GAUGE, "dcore.resources", "", "Resources that this agent owns."),
  SCHEDULES_FAILED(GAUGE, "dcore.schedules.failed", "", "Schedules whose last run has failed."),
  DISK_SYNC(TIMER, "dcore.disk.sync", "", "Latency of disk syncs."),
  DISK_FREE(GAUGE, "dcore.disk.free", "bytes", "Free space on the data directory's file system."),
  DISK_SIZE(GAUGE, "dcore.disk.size", "bytes", "Size of the data directory's file system."),
  HTTP_REQUESTS(
      TIMER,
      "dcore.http.request",
      "",
      "Latency of admin API requests, until the response starts.",
      "method",
      "route",
      "status"),
  CERTIFICATE_REMAINING(
      GAUGE,
      "dcore.certificate.remaining",
      "seconds",
      "Time until the agent's certificate expires."),
  CERTIFICATE_LIFETIME(
      GAUGE,
      "dcore.certificate.lifetime",
      "seconds",
      "Total validity period of the agent's certificate."),
  CERTIFICATE_MISSING_HOSTS(
      GAUGE,
      "dcore.certificate.missing.hosts",
      "",
      "Names and addresses of the agent that its certificate does not cover."),
  AUTHORITY_REMAINING(
      GAUGE, "dcore.authority.remaining", "seconds", "Time until the CA's certificate expires."),
  AUTHORITY_ISSUERS(
      GAUGE,
      "dcore.authority.issuers",
      "",
      "Live members that hold the CA key. Absent with certificates from your own CA."),
  AUTHORITY_STALE(
      GAUGE,
      "dcore.authority.stale",
      "",
      "1 if `--authority-dir` does not hold the cluster's CA, else 0."),
  MEMORY_HELD(
      GAUGE,
      "dcore.memory.held",
      "bytes",
      "Memory that the agent holds for its clients, by category, such as `watches`.",
      "use"),
  MEMORY_LIMIT(
      GAUGE,
      "dcore.memory.limit",
      "bytes",
      "Current limit of a category of client memory: its guaranteed share plus the spare memory.",
      "use"),
  CRDT_ENTRIES(GAUGE, "dcore.crdt.entries", "", "Entries of all replicated data types."),
  CRDT_HELD(
      GAUGE,
      "dcore.crdt.held",
      "bytes",
      "Size of all entries of replicated data types, including overhead."),
  CRDT_LIMIT(GAUGE, "dcore.crdt.limit", "bytes", "Size above which new entries are refused."),
  CRDT_WRITERS(GAUGE, "dcore.crdt.writers", "", "Number of writers in the version vector."),
  CRDT_REPLICAS(
      GAUGE,
      "dcore.crdt.replicas",
      "",
      "Members that hold replicated data types, by state: `reachable`, `unreachable`, or"
          + " `dead_temporary` while a majority is reachable.",
      "state"),
  CRDT_LAG(
      GAUGE,
      "dcore.crdt.replica.lag",
      "updates",
      "Updates that a member lacked when it last reported. Above 200 members, only the maximum,"
          + " labelled `*`.",
      "member"),
  CRDT_STOPPED(
      GAUGE, "dcore.crdt.stopped", "", "1 if the replica of the data types has stopped, else 0."),
  CRDT_UPDATES(COUNTER, "dcore.crdt.updates", "", "Updates that this agent made."),
  CRDT_REPAIRS(COUNTER, "dcore.crdt.repairs", "", "Entries that anti-entropy changed."),
  CRDT_SKEWED(
      COUNTER, "dcore.crdt.skewed", "", "Timestamps too far ahead of this agent's wall clock."),
  CRDT_LOSSES(
      COUNTER,
      "dcore.crdt.losses",
      "",
      "Number of times that the replica discarded data, either because the cluster removed it"
          + " while it had unsent updates, or because a key had too many concurrent values."),
  GOSSIP_CUT_OFF(
      GAUGE,
      "dcore.gossip.cut.off",
      "",
      "1 if the coordinator is gossip and the agent appears to be cut off, else 0."),
  AGGREGATE_VALUE(
      GAUGE,
      "dcore.aggregate.value",
      "",
      "An aggregate over the cluster, by statistic: `count`, `sum`, `min`, `mean`, `p50`, `p90`,"
          + " `p99` or `max`.",
      "aggregate",
      "statistic"),
  AGGREGATE_MEMBERS(
      GAUGE,
      "dcore.aggregate.members",
      "",
      "Number of members that an aggregate covers.",
      "aggregate"),
  AGGREGATE_AGE(
      GAUGE, "dcore.aggregate.age", "seconds", "Age of an aggregate's oldest sample.", "aggregate"),
  TABLE_USED(
      GAUGE,
      "dcore.table.used",
      "",
      "Entries or bytes in an internal table that has a limit.",
      "table"),
  TABLE_LIMIT(GAUGE, "dcore.table.limit", "", "The limit of an internal table.", "table"),
  CREDENTIAL_REMAINING(
      GAUGE,
      "dcore.credential.remaining",
      "seconds",
      "Time until a client's `token` or `certificate` expires.",
      "kind",
      "holder"),
  CREDENTIAL_LIFETIME(
      GAUGE,
      "dcore.credential.lifetime",
      "seconds",
      "Total validity period of a client's token or certificate, at most a year.",
      "kind",
      "holder");

  /// The type of a metric.
  public enum Type {
    /// A value that goes up and down.
    GAUGE,
    /// A value that only increases, starting at 0 when the agent starts.
    COUNTER,
    /// A histogram of durations, and the maximum of the last 30 to 45 seconds.
    TIMER
  }

  private final Type type;
  private final String id;
  private final String unit;
  private final String meaning;

  @SuppressWarnings("ImmutableEnumChecker") // `List.of` returns an immutable list.
  private final List<String> labels;

  Metric(Type type, String id, String unit, String meaning, String... labels) {
    this.type = type;
    this.id = id;
    this.unit = type == TIMER ? "seconds" : unit;
    this.meaning = meaning;
    this.labels = List.of(labels);
  }

  public Type type() {
    return type;
  }

  /// Returns the name in a Micrometer registry, such as `dcore.store.held`.
  public String id() {
    return id;
  }

  /// Returns the unit in the plural, or an empty string for a plain number.
  public String unit() {
    return unit;
  }

  public String meaning() {
    return meaning;
  }

  public List<String> labels() {
    return labels;
  }

  /// Returns the name in Prometheus, such as `dcore_store_held_bytes`.
  public String series() {
    String name = id.replace('.', '_') + (unit.isEmpty() ? "" : "_" + unit);
    return type == COUNTER ? name + "_total" : name;
  }
}
