package dev.dcore.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberName;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.store.KvMachine;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.topic.TopicAnswer;
import dev.dcore.kernel.topic.TopicQuestion;
import dev.dcore.node.context.Scheduler;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes this node's [MemberReport] when a member asks for it. Thread-safe.
final class Reports {
  static final String NAME = "dcore-report";

  /// Less than those that ask wait: one statement that hangs does not hide the others.
  private static final Duration STATEMENT_MAX = Duration.ofSeconds(1);

  /// A table of them can still be read, and a report fits into a message.
  private static final int STATEMENTS_MAX = 100;

  private static final int TEXT_CHARS_MAX = 200;

  /// Whole numbers up to it are exact as a `double`.
  private static final double EXACT_MAX = 1L << 53;

  /// @param clockMillis the member's wall clock
  record Answer(MemberReport report, long clockMillis) {}

  private final Node node;
  private final Map<String, Supplier<?>> statements = new ConcurrentSkipListMap<>();

  Reports(Node node) {
    this.node = node;
    node.messages().onBeside(NAME, (_, _) -> answer());
  }

  Subscription add(String name, Supplier<?> statement) {
    MemberName.require("the name of a statement", name);
    if (statements.size() >= STATEMENTS_MAX) {
      throw new IllegalArgumentException("a node makes at most " + STATEMENTS_MAX + " statements");
    }
    if (statements.putIfAbsent(name, statement) != null) {
      throw new IllegalArgumentException("there is a statement \"" + name + "\" already");
    }
    return () -> statements.remove(name, statement);
  }

  private byte[] answer() throws IOException {
    return Codec.JSON_RECORDS.encode(new Answer(report(), System.currentTimeMillis()));
  }

  private MemberReport report() {
    CompletableFuture<MemberReport.@Nullable Store> store = ask(this::store);
    Map<String, CompletableFuture<Object>> asked = new TreeMap<>();
    statements.forEach((name, statement) -> asked.put(name, ask(() -> value(statement.get()))));
    Map<String, Object> said = new TreeMap<>();
    asked.forEach(
        (name, statement) -> said.put(name, statement.exceptionally(Reports::failure).join()));
    List<Member> members = node.members();
    Runtime heap = Runtime.getRuntime();
    String version = Node.class.getPackage().getImplementationVersion();
    return new MemberReport(
        node.name(),
        members.getFirst().id().toString(),
        node.phase().name().toLowerCase(Locale.ROOT),
        version == null ? "unpackaged" : version,
        node.coordinator(),
        ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage(),
        heap.availableProcessors(),
        heap.totalMemory() - heap.freeMemory(),
        heap.maxMemory(),
        (int) members.stream().filter(Member::alive).count(),
        store.exceptionally(_ -> null).join(),
        store.isCompletedExceptionally() ? failure(store.exceptionNow()) : "",
        node.applications().list(),
        said);
  }

  private static <T extends @Nullable Object> CompletableFuture<T> ask(Callable<T> statement) {
    return Scheduler.SYSTEM
        .supply(statement)
        .orTimeout(STATEMENT_MAX.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static String failure(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException || cause instanceof ExecutionException) {
      cause = Objects.requireNonNullElse(cause.getCause(), new IOException("it failed"));
    }
    return cause instanceof TimeoutException
        ? "no answer within " + STATEMENT_MAX.toSeconds() + " s"
        : cut("failed: " + Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
  }

  private static Object value(@Nullable Object said) {
    if (said instanceof Number number && Double.isFinite(number.doubleValue())) {
      double value = number.doubleValue();
      boolean whole = value == Math.rint(value) && Math.abs(value) <= EXACT_MAX;
      return whole || number instanceof Long ? (Object) number.longValue() : (Object) value;
    }
    return cut(String.valueOf(said));
  }

  private static String cut(String text) {
    return text.length() <= TEXT_CHARS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, TEXT_CHARS_MAX / 2)) + "…";
  }

  /// Reads what is on this node, whether or not a majority is there.
  private MemberReport.@Nullable Store store() throws Exception {
    boolean replicated = node.group().isPresent();
    if (node.replica().isEmpty()) {
      return null; // Only its user begins one.
    }
    Group group = node.home();
    GroupAnswer.Status status = group.status().get();
    QueueAnswer.Queues queues = node.ownQueues().get();
    TopicAnswer.Topics topics =
        KeptTopic.calls(group)
            .ask(new TopicQuestion.Topics(""), ReadLevel.LOCAL, TopicAnswer.Topics.class)
            .get();
    long jobs = 0;
    for (QueueAnswer.Counts each : queues.queues()) {
      jobs += (long) each.waiting() + each.delayed() + each.taken();
    }
    NodeId leader = status.raft().leader();
    try (StateView state = group.snapshot()) {
      return new MemberReport.Store(
          replicated,
          replicated && leader != null ? name(leader) : "",
          state.position(),
          KvMachine.keys(state),
          status.bytes(),
          queues.queues().size(),
          jobs,
          topics.topics().size());
    }
  }

  private String name(NodeId id) {
    return node.members().stream()
        .filter(member -> member.id().equals(id))
        .map(Member::name)
        .findFirst()
        .orElse(id.toString());
  }
}
