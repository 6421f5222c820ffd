package dev.dcore.node.internal.base.metrics;

import static dev.dcore.node.internal.base.metrics.Alert.Severity.CRITICAL;
import static dev.dcore.node.internal.base.metrics.Alert.Severity.WARNING;

import dev.dcore.node.internal.base.Remedies;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The alerts that are defined on an agent's metrics. The Prometheus alert rules, the table in
/// `docs/reference/alerts.md` and some checks of `dcore doctor` are generated from this enum.
///
/// Each constant lists its severity, how many seconds the condition must hold, the condition, the
/// problem and the remedy.
public enum Alert {
  NOT_JOINED(
      WARNING,
      60,
      of(Metric.PHASE, "joining").above(0),
      "{agent} has not joined its cluster",
      "read the reason at `/health/ready`, and check that its seeds are running"),
  NOT_READY(
      WARNING,
      120,
      of(Metric.READY).below(1),
      "{agent} is not ready for work",
      "read the reason at `/health/ready`"),
  TWO_STORES(
      CRITICAL,
      0,
      of(Metric.STORE_CONFLICT).above(0),
      "{agent} sees two replicated stores in its cluster, which share no keys and no locks",
      "stop the clients, and run `dcore doctor` for the remedy"),
  MEMBER_DEAD(
      WARNING,
      0,
      of(Metric.MEMBERS, "dead").above(0),
      "{agent} sees dead members ({value})",
      "run `dcore explain NODE`, then restart the member, or run `dcore write-off NODE` if it is"
          + " gone for good"),
  VIEWS_DIFFER(
      WARNING,
      30,
      of(Metric.VIEW_AGREEMENT).below(0.7),
      "{agent} disagrees about membership with over 30 % of the members it recently heard from",
      "if this lasts more than ten seconds, run `dcore reachability`"),
  UNWELL(
      WARNING,
      60,
      of(Metric.HEALTH_SIGNS).above(3),
      "{agent} seems to be slow or badly connected (local health score {value} of 8)",
      "check its machine's load and its network"),
  SHORT_OF_CPU(
      WARNING,
      60,
      of(Metric.LOOP_LATE).above(0.15),
      "{agent} is short of CPU: its event loop was late for over 15 % of the last minute",
      "raise or remove its CPU limit, or move other work off its machine"),
  SHEDS_LOAD(
      WARNING,
      0,
      of(Metric.CALLS_SHED).above(0),
      "{agent} has refused {value} calls in the last minute, because the store cannot keep up",
      "send fewer calls, or give the voters more CPU or faster disks"),
  NO_LEADER(
      CRITICAL,
      10,
      of(Metric.RAFT_LEADER).below(1),
      "{agent} cannot reach a leader of the store, so its writes fail",
      "use `dcore voters` and `dcore reachability` to check that a majority of the voters is"
          + " running and connected"),
  ZONE_HOLDS_MAJORITY(
      WARNING,
      60,
      of(Metric.RAFT_RISKS, "zone").above(0),
      "losing one zone would end the store's majority",
      "run `dcore doctor` for the zone, and spread the votes over three zones"),
  VOTER_MISSING(
      WARNING,
      60,
      of(Metric.RAFT_VOTER_MISSING).above(0),
      "the voter {voter} is not running, and keeps its vote unless you run `dcore voters --remove"
          + " {voter} --add OTHER`",
      "start a member with that name, on an empty directory if its disk is lost; or run that"
          + " command with the name of a learner"),
  REPLICA_SILENT(
      WARNING,
      0,
      of(Metric.RAFT_SILENCE).above(10),
      "a replica has not answered the leader {agent} for {value} s",
      "find it with `dcore voters`, then restart or replace it"),
  REPLICA_LAGS(
      WARNING,
      60,
      of(Metric.RAFT_LAG).above(10_000),
      "a replica is {value} entries behind the leader {agent}",
      "find it with `dcore voters`, then check its disk and its network"),
  STORE_FILLS(
      WARNING,
      0,
      of(Metric.STORE_HELD).per(Metric.STORE_LIMIT).above(0.75),
      "the store is more than three quarters full, and a full store refuses new data",
      "delete keys (`dcore kv delete --prefix P`), or restart all agents with more `--memory`"),
  STORE_FULL(
      CRITICAL,
      0,
      of(Metric.STORE_HELD).per(Metric.STORE_LIMIT).above(0.95),
      "the store is full, and refuses new data",
      "delete keys (`dcore kv delete --prefix P`), or restart all agents with more `--memory`"),
  /// This is only a warning, because the cluster itself is healthy. A full quota must not block
  /// procedures that wait for `dcore doctor` to pass.
  QUOTA_FULL(
      WARNING,
      0,
      of(Metric.STORE_QUOTA_USED).per(Metric.STORE_QUOTA_LIMIT).above(0.9),
      "a quota is more than 90 % full, and a full quota refuses new data",
      "find it with `dcore quota list`, then delete data under its prefix, or raise the quota"),
  SUBSCRIBER_LAGS(
      WARNING,
      300,
      of(Metric.TOPIC_BACKLOG).above(0),
      "the topic {topic} keeps messages beyond its retention for the subscriber {subscriber}, and"
          + " will fill the store",
      "run that subscriber, or delete it with `dcore topic delete TOPIC --subscriber NAME`"),
  JOBS_DEAD(
      WARNING,
      0,
      of(Metric.QUEUE_JOBS, "dead").above(0),
      "queues hold dead jobs ({value}), which have used up their attempts",
      "find them with `dcore queue list`, then run `dcore queue retry QUEUE --dead`, or delete them"),
  SCHEDULE_FAILED(
      WARNING,
      0,
      of(Metric.SCHEDULES_FAILED).above(0),
      "schedules have failed in their last run ({value})",
      "find them with `dcore schedules`, and read the log of the instance that ran them"),
  STORE_STOPPED(
      CRITICAL,
      0,
      of(Metric.STORE_STOPPED).above(0),
      "{agent} has stopped its replica of the store",
      "run `dcore doctor` for the cause and the remedy"),
  CHECKPOINTS_FAIL(
      CRITICAL,
      0,
      of(Metric.STORE_FAILING).above(0),
      "{agent} cannot write checkpoints, so its log keeps growing",
      "run `dcore doctor` for the cause, then free space or replace the disk"),
  BACKUP_OVERDUE(
      WARNING,
      300,
      of(Metric.BACKUP_AGE).above(26 * 3_600),
      "{agent} knows of no backup in the last 26 hours",
      "run `dcore backup DIRECTORY --keep 7` at least daily, and check that the scheduled job"
          + " succeeds"),
  DISK_FILLS(
      WARNING,
      0,
      of(Metric.DISK_FREE).per(Metric.DISK_SIZE).below(0.1),
      "{agent} has less than 10 % of its disk free",
      "free some space, because a full disk stops the replica"),
  DISK_SLOW(
      WARNING,
      60,
      of(Metric.DISK_SYNC).above(0.25),
      "a disk sync on {agent} took {value} s",
      "check what else uses the disk, because every write waits for a majority of the disks"),
  WRITES_SLOW(
      WARNING,
      60,
      of(Metric.STORE_REQUESTS, "write").above(1),
      "a write to the store at {agent} took {value} s",
      "run `dcore trace --slow` to see where the time went"),
  CERTIFICATE_NOT_RENEWED(
      WARNING,
      0,
      of(Metric.CERTIFICATE_REMAINING).per(Metric.CERTIFICATE_LIFETIME).below(0.2),
      "the certificate of {agent} has less than a fifth of its lifetime left",
      "run `dcore certs renew` on the agent to see the cause; if you use your own CA, replace the"
          + " certificate files"),
  CERTIFICATE_EXPIRES(
      CRITICAL,
      0,
      of(Metric.CERTIFICATE_REMAINING).per(Metric.CERTIFICATE_LIFETIME).below(0.04),
      "the certificate of {agent} is about to expire or has expired, which locks the agent out",
      "run `dcore certs renew` on the agent to see the cause; if you use your own CA, replace the"
          + " certificate files"),
  CERTIFICATE_LACKS_HOSTS(
      WARNING,
      300,
      of(Metric.CERTIFICATE_MISSING_HOSTS).above(0),
      "the certificate of {agent} lacks names or addresses that clients use ({value})",
      "run `dcore certs renew` on the agent to see the cause, or issue a new certificate with"
          + " `dcore certs issue --host`"),
  AUTHORITY_EXPIRES(
      WARNING,
      0,
      of(Metric.AUTHORITY_REMAINING).below(90 * 24 * 60 * 60),
      "the CA's certificate has less than 90 days left",
      Remedies.NEW_AUTHORITY),
  AUTHORITY_EXPIRED(
      CRITICAL,
      0,
      of(Metric.AUTHORITY_REMAINING).below(0),
      "the CA's certificate has expired, so clients such as curl refuse the agents",
      Remedies.NEW_AUTHORITY),
  AUTHORITY_KEY_MISSING(
      WARNING,
      300,
      of(Metric.AUTHORITY_ISSUERS).below(1),
      "no live member holds the CA key, so certificates are not renewed and join tokens fail",
      Remedies.NO_ISSUER),
  AUTHORITY_STALE(
      WARNING,
      300,
      of(Metric.AUTHORITY_STALE).above(0),
      "the authority directory of {agent} does not hold the cluster's CA",
      "give the agent the up-to-date authority directory, or finish replacing the CA with"
          + " `dcore certs replace-authority --authority-dir DIR`"),
  CRDT_FILLS(
      WARNING,
      0,
      of(Metric.CRDT_HELD).per(Metric.CRDT_LIMIT).above(0.75),
      "the replicated data types take more than three quarters of their space on {agent}",
      "delete objects (`dcore crdt delete NAME`), or restart all agents with more `--memory`"),
  CRDT_REPLICA_GONE(
      WARNING,
      300,
      of(Metric.CRDT_REPLICAS, "unreachable").above(0),
      "{agent} cannot reach members that count towards its quorums ({value})",
      "find them with `dcore crdt status`, then restart them, or run `dcore write-off NODE` if"
          + " one is gone for good"),
  CRDT_STOPPED(
      CRITICAL,
      0,
      of(Metric.CRDT_STOPPED).above(0),
      "{agent} has stopped its replica of the replicated data types",
      "run `dcore crdt status` on the agent to see the cause, then fix its disk"),
  GOSSIP_CUT_OFF(
      CRITICAL,
      30,
      of(Metric.GOSSIP_CUT_OFF).above(0),
      "{agent} appears to be cut off, so the service health that it reports may be stale",
      "run `dcore reachability`, or `dcore write-off NODE` for members that are gone for good"),
  CRDT_DATA_LOST(
      WARNING,
      0,
      of(Metric.CRDT_LOSSES).above(0),
      "{agent} has had to discard updates of replicated data types",
      "see its log for the affected updates; the alert clears when the agent restarts"),
  TABLE_FILLS(
      WARNING,
      60,
      of(Metric.TABLE_USED).per(Metric.TABLE_LIMIT).above(0.75),
      "the table {table} of {agent} is more than three quarters full",
      "see docs/reference/metrics.md#tables for how to make room"),
  CREDENTIAL_EXPIRES(
      WARNING,
      0,
      of(Metric.CREDENTIAL_REMAINING).per(Metric.CREDENTIAL_LIFETIME).below(0.1),
      "the {kind} of {holder} has expired, or is in the last tenth of its lifetime",
      "replace a token with `dcore access grant`, or a certificate with `dcore certs client`");

  /// How urgent an alert is.
  public enum Severity {
    WARNING,
    CRITICAL;

    /// Returns the name in lower case, as used in Prometheus.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// A threshold on one metric, or on its ratio to the metric `per`. If the metric is a timer, the
  /// threshold applies to its maximum over the last 30 to 45 seconds.
  private record Condition(
      Metric metric, @Nullable String label, @Nullable Metric per, boolean above, double limit) {
    Condition per(Metric other) {
      return new Condition(metric, label, other, above, limit);
    }

    Condition above(double threshold) {
      return new Condition(metric, label, per, true, threshold);
    }

    Condition below(double threshold) {
      return new Condition(metric, label, per, false, threshold);
    }

    private String series() {
      return metric.series() + (metric.type() == Metric.Type.TIMER ? "_max" : "");
    }

    private boolean matches(Sample sample) {
      return sample.series().equals(series())
          && (label == null || label.equals(sample.labels().get(metric.labels().getFirst())));
    }

    String text() {
      return series()
          + (label == null ? "" : "{" + metric.labels().getFirst() + "=\"" + label + "\"}")
          + (per == null ? "" : " / " + per.series())
          + (above ? " > " : " < ")
          + (limit == Math.rint(limit) ? Long.toString((long) limit) : Double.toString(limit));
    }

    /// Returns the value of the `per` metric that has the same labels as the dividend, as PromQL
    /// does. Returns 1 if the condition is not a ratio.
    private double divisor(Sample dividend, List<Sample> samples) {
      return per == null
          ? 1
          : samples.stream()
              .filter(each -> each.series().equals(per.series()))
              .filter(each -> each.labels().equals(dividend.labels()))
              .mapToDouble(Sample::value)
              .findFirst()
              .orElse(Double.NaN);
    }

    List<Sample> breaches(List<Sample> samples) {
      return samples.stream()
          .filter(this::matches)
          .map(each -> new Sample(series(), each.labels(), each.value() / divisor(each, samples)))
          .filter(each -> above ? each.value() > limit : each.value() < limit)
          .sorted(Comparator.comparingDouble(each -> above ? -each.value() : each.value()))
          .toList();
    }
  }

  private static Condition of(Metric metric) {
    return new Condition(metric, null, null, true, 0);
  }

  /// Starts a condition that considers only the samples whose first label has the value `label`.
  private static Condition of(Metric metric, String label) {
    return new Condition(metric, label, null, true, 0);
  }

  private final Severity severity;
  private final int seconds;

  @SuppressWarnings("ImmutableEnumChecker") // It is a record of enums and numbers.
  private final Condition condition;

  private final String problem;
  private final String remedy;

  Alert(Severity severity, int seconds, Condition condition, String problem, String remedy) {
    this.severity = severity;
    this.seconds = seconds;
    this.condition = condition;
    this.problem = problem;
    this.remedy = remedy;
  }

  /// Returns the alert's name in Prometheus, such as `DcoreNoLeader`.
  public String title() {
    return "Dcore"
        + List.of(name().split("_")).stream()
            .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
            .collect(Collectors.joining());
  }

  public Severity severity() {
    return severity;
  }

  /// How long the condition must hold before the alert fires.
  public Duration lasts() {
    return Duration.ofSeconds(seconds);
  }

  /// Returns the condition in PromQL.
  public String expression() {
    return condition.text();
  }

  /// Describes the problem in one sentence, without a full stop.
  ///
  /// @param agent the agent's name, or a placeholder
  /// @param value the value from [#worst], or a placeholder
  public String problem(String agent, String value) {
    return problem(agent, value, label -> label.toUpperCase(Locale.ROOT));
  }

  /// Describes the problem of one sample.
  ///
  /// @param labels returns a label's value, or a placeholder
  public String problem(String agent, String value, UnaryOperator<String> labels) {
    String text = problem.replace("{agent}", agent).replace("{value}", value);
    for (String label : condition.metric.labels()) {
      text = text.replace("{" + label + "}", labels.apply(label));
    }
    return text;
  }

  /// Returns what to do about the problem.
  public String remedy() {
    return remedy;
  }

  /// Returns the value that is furthest beyond the threshold, or empty if no value crosses it.
  public OptionalDouble worst(List<Sample> samples) {
    return breaches(samples).stream().mapToDouble(Sample::value).findFirst();
  }

  /// Returns the values or ratios that cross the threshold, the worst first.
  public List<Sample> breaches(List<Sample> samples) {
    return condition.breaches(samples);
  }
}
