package dev.dcore.node.internal.members;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.MemberName;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.node.MemberReport;
import dev.dcore.node.Messages;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.Release;
import dev.dcore.node.internal.base.json.JsonRecords;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.internal.store.StoreTiming;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Builds this node's [MemberReport] when a member requests it for the cluster overview. User
/// programs [#add] named values, called *statements*, and features [#contribute] their own
/// sections. Thread-safe.
public final class Reports {
  static final String NAME = "dcore-report";

  /// Timeout for evaluating one statement. It is shorter than the requester's timeout, so the
  /// report still arrives if a statement hangs.
  private static final Duration STATEMENT_TIMEOUT = Duration.ofSeconds(1);

  /// Maximum number of statements. It keeps the overview readable, and a report within one message.
  private static final int STATEMENTS_MAX = 100;

  private static final int TEXT_CHARS_MAX = 200;

  /// A `double` represents all integers up to this exactly.
  private static final double EXACT_MAX = 1L << 53;

  /// The reply to a request for this node's report.
  ///
  /// @param clockMillis the replying member's wall-clock time
  record Answer(MemberReport report, long clockMillis) {}

  private final NodeContext context;
  private final StoreFeature stores;
  private final Map<String, Supplier<?>> statements = new ConcurrentSkipListMap<>();
  private final List<Consumer<ReportDraft>> sections = new CopyOnWriteArrayList<>();
  private final List<Function<ReportDraft, CompletableFuture<?>>> storeSections =
      new CopyOnWriteArrayList<>();

  Reports(NodeContext context, StoreFeature stores, Messages messages) {
    this.context = context;
    this.stores = stores;
    messages.onUnordered(NAME, (_, _) -> answer());
    StoreTiming timing = stores.homeReplica().timing();
    if (!timing.equals(StoreTiming.DEFAULT)) {
      statements.put(StoreTiming.STATEMENT, timing::text);
    }
  }

  /// Adds a section that a feature can fill in without blocking.
  public void contribute(Consumer<ReportDraft> section) {
    sections.add(section);
  }

  /// Adds a section that a feature reads from this node's replica. The section is skipped if there
  /// is no replica. If the read fails or times out, the report shows the error instead of the
  /// store's data.
  public void contributeToStore(Function<ReportDraft, CompletableFuture<?>> section) {
    storeSections.add(section);
  }

  /// Registers a named value to include in this node's reports. See
  /// [dev.dcore.node.Cluster#report].
  public Subscription add(String name, Supplier<?> statement) {
    MemberName.require("the name of a statement", name);
    if (statements.size() >= STATEMENTS_MAX) {
      throw new IllegalArgumentException(
          "a node can report at most " + STATEMENTS_MAX + " statements");
    }
    if (statements.putIfAbsent(name, statement) != null) {
      throw new IllegalArgumentException("a statement named \"" + name + "\" already exists");
    }
    return () -> statements.remove(name, statement);
  }

  private byte[] answer() throws IOException {
    return JsonRecords.MESSAGES.encode(new Answer(report(), context.scheduler().currentMillis()));
  }

  private MemberReport report() {
    ReportDraft draft = new ReportDraft();
    sections.forEach(section -> section.accept(draft));
    CompletableFuture<MemberReport.@Nullable Store> store = runWithTimeout(() -> store(draft));
    Map<String, CompletableFuture<Optional<Object>>> pendingValues = new TreeMap<>();
    statements.forEach(
        (name, statement) -> pendingValues.put(name, runWithTimeout(() -> read(name, statement))));
    Map<String, Object> reported = new TreeMap<>();
    pendingValues.forEach(
        (name, statement) ->
            statement
                .exceptionally(failure -> Optional.of(describe(failure)))
                .join()
                .ifPresent(value -> reported.put(name, value)));
    List<Member> members = context.members();
    Runtime runtime = Runtime.getRuntime();
    return new MemberReport(
        context.name(),
        members.getFirst().id().toString(),
        MembersApi.label(context.phase()),
        Release.VERSION,
        stores.coordinator(),
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
        runtime.availableProcessors(),
        runtime.totalMemory() - runtime.freeMemory(),
        runtime.maxMemory(),
        (int) members.stream().filter(Member::alive).count(),
        store.exceptionally(_ -> null).join(),
        store.isCompletedExceptionally() ? describe(store.exceptionNow()) : "",
        draft.applications,
        reported);
  }

  /// Evaluates a statement. Returns empty if the statement has been unregistered in the meantime.
  private Optional<Object> read(String name, Supplier<?> statement) {
    return statement.equals(statements.get(name))
        ? Optional.of(value(statement.get()))
        : Optional.empty();
  }

  private <T extends @Nullable Object> CompletableFuture<T> runWithTimeout(Callable<T> statement) {
    Scheduler scheduler = context.scheduler();
    return scheduler.timeout(scheduler.supply(statement), STATEMENT_TIMEOUT);
  }

  private static String describe(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException || cause instanceof ExecutionException) {
      cause = Objects.requireNonNullElse(cause.getCause(), new IOException("it failed"));
    }
    return cause instanceof TimeoutException
        ? "no answer within " + STATEMENT_TIMEOUT.toSeconds() + " s"
        : truncate("failed: " + Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
  }

  private static Object value(@Nullable Object reported) {
    if (reported instanceof Number number && Double.isFinite(number.doubleValue())) {
      double value = number.doubleValue();
      boolean whole = value == Math.rint(value) && Math.abs(value) <= EXACT_MAX;
      return whole || number instanceof Long ? (Object) number.longValue() : (Object) value;
    }
    return truncate(String.valueOf(reported));
  }

  private static String truncate(String text) {
    return text.length() <= TEXT_CHARS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, TEXT_CHARS_MAX / 2)) + "…";
  }

  /// Reads the local replica, which needs no quorum.
  private MemberReport.@Nullable Store store(ReportDraft draft) throws Exception {
    if (stores.replica().isEmpty() || stores.usesUpstream()) {
      return null; // There is no replica, and a query would create one.
    }
    boolean replicated = stores.group().isPresent();
    GroupAnswer.Status status = stores.home().status().get();
    for (var section : storeSections) {
      var _ = section.apply(draft).get();
    }
    NodeId leader = status.raft().leader();
    try (StateView state = stores.homeReplica().snapshot()) {
      return new MemberReport.Store(
          replicated,
          replicated && leader != null ? name(leader) : "",
          state.position(),
          KvMachine.keys(state),
          status.bytes(),
          draft.queues,
          draft.jobs,
          draft.topics);
    }
  }

  private String name(NodeId id) {
    return context.members().stream()
        .filter(member -> member.id().equals(id))
        .map(Member::name)
        .findFirst()
        .orElse(id.toString());
  }
}
