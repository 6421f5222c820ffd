package dev.dcore.node.internal.operations.dashboard;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.Coded;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.Messages;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.base.Words;
import dev.dcore.node.internal.context.FanOut;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.diagnostics.Finding;
import dev.dcore.node.internal.operations.dashboard.DashboardApi.Diagnosis;
import dev.dcore.node.internal.operations.dashboard.DashboardApi.Tolerance;
import dev.dcore.node.internal.operations.doctor.ClusterChecks;
import dev.dcore.node.internal.operations.doctor.Evidence;
import dev.dcore.node.internal.operations.doctor.Witness;
import dev.dcore.node.internal.store.Votes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the checks of `dcore doctor` for the dashboard: it collects each agent's [Evidence], and
/// lets [ClusterChecks] judge it. Nothing runs unless a page asks. Thread-safe.
final class Examiner {
  /// An empty request is answered at once. Any other request asks for the evidence.
  private static final String EVIDENCE = "dcore-evidence";

  /// The pause between two examinations grows with the cluster, so that one agent's pages examine
  /// at most 20 members a second.
  private static final Duration PAUSE = Duration.ofSeconds(2);

  private static final Duration PAUSE_PER_MEMBER = Duration.ofMillis(50);

  /// The time in which the next examination of a healthy cluster ends, and reaches the page.
  private static final Duration GRACE = Duration.ofSeconds(5);

  /// How long an agent reuses its own evidence for the pages of other agents.
  private static final Duration REUSE = Duration.ofSeconds(1);

  /// Long enough for an agent to find out that its coordinator is down.
  private static final Duration EVIDENCE_TIMEOUT = Duration.ofSeconds(25);

  /// In a larger cluster agents do not send their member lists, whose total size is quadratic. An
  /// alert still reports lists that differ.
  private static final int COMPARED_MEMBERS_MAX = 32;

  /// An agent's evidence, or why there is none. Both are null if the member cannot be checked.
  record Testimony(@Nullable Evidence evidence, @Nullable String failure) {}

  private record Examination(
      long beganNanos,
      long expiresNanos,
      List<Finding> findings,
      @Nullable Votes votes,
      int unchecked) {}

  private final NodeContext context;
  private final Scheduler scheduler;
  private final Messages messages;
  private final Witness self;
  private final Supplier<List<Member>> examined;
  private final Cached<Testimony> testimony;
  private final Cached<Examination> examination;

  /// @param examined returns the members to ask
  Examiner(NodeContext context, Messages messages, Witness self, Supplier<List<Member>> examined) {
    this.context = context;
    this.scheduler = context.scheduler();
    this.messages = messages;
    this.self = self;
    this.examined = examined;
    this.testimony = new Cached<>(scheduler);
    this.examination = new Cached<>(scheduler);
    messages.onUnordered(
        EVIDENCE, (request, _) -> request.length == 0 ? request : Wire.bytes(testimonyForOthers()));
  }

  Diagnosis diagnosis() {
    Examination last = examination.get(pause(), this::examine);
    long now = scheduler.nanoTime();
    Votes votes = last.votes();
    return new Diagnosis(
        last.findings(),
        votes == null ? null : new Tolerance(votes.spare(), votes.text()),
        last.unchecked(),
        Duration.ofNanos(now - last.beganNanos()),
        Duration.ofNanos(Math.max(0, last.expiresNanos() - now)));
  }

  private Duration pause() {
    return PAUSE.plus(PAUSE_PER_MEMBER.multipliedBy(context.members().size()));
  }

  private Testimony ownTestimony() {
    return testimony.get(
        REUSE,
        () -> {
          try {
            return new Testimony(Evidence.gather(self), null);
          } catch (IOException e) {
            return new Testimony(null, String.valueOf(e.getMessage()));
          }
        });
  }

  private Testimony testimonyForOthers() {
    Testimony own = ownTestimony();
    return own.evidence() != null && context.members().size() > COMPARED_MEMBERS_MAX
        ? new Testimony(own.evidence().withoutViews(), null)
        : own;
  }

  private Examination examine() {
    // Evidence may be reused, so it can be older than the examination.
    long beganNanos = scheduler.nanoTime() - REUSE.toNanos();
    Map<Member, CompletableFuture<Testimony>> answers = new LinkedHashMap<>();
    FanOut fanOut = new FanOut(scheduler);
    for (Member member : examined.get()) {
      answers.put(member, fanOut.submit(() -> ask(member)));
    }
    List<Finding> findings = new ArrayList<>();
    ClusterChecks checks = new ClusterChecks(findings, true);
    if (!checks.survey(self)) {
      findings.add(Finding.note("options", "the members' options and versions were not compared"));
    }
    Set<String> silent = new TreeSet<>();
    long unchecked = context.members().stream().filter(it -> it.state().participates()).count();
    for (var answer : answers.entrySet()) {
      String name = ShownText.of(answer.getKey().name());
      Testimony said = answer.getValue().join();
      if (said.evidence() != null) {
        checks.check(
            name, name, "`dcore logs --agent " + Words.quoted(name) + "`", said.evidence());
        unchecked--;
      } else if (said.failure() != null) {
        silent.add(name);
        findings.add(Finding.wrong(name, name + " does not answer: " + said.failure()));
        unchecked--;
      }
    }
    checks.conclude(Set.of(), checks::remedy);
    Duration validity = pause().plus(GRACE);
    return new Examination(
        beganNanos,
        scheduler.nanoTime() + validity.toNanos(),
        findings,
        checks.votes(silent),
        (int) Math.max(0, unchecked));
  }

  /// Asks for a sign of life first, so that a frozen member does not delay the examination for as
  /// long as gathering evidence may take.
  private CompletableFuture<Testimony> ask(Member member) {
    if (member.id().equals(context.members().getFirst().id())) {
      return scheduler.supply(this::ownTestimony);
    }
    String id = member.id().toString();
    return messages
        .request(id, EVIDENCE, new byte[0], byte[].class, Witness.PROMPT)
        .thenCompose(
            _ -> messages.request(id, EVIDENCE, new byte[1], byte[].class, EVIDENCE_TIMEOUT))
        .thenCompose(bytes -> scheduler.supply(() -> Wire.read(bytes, Testimony.class)))
        .exceptionally(Examiner::unanswered);
  }

  private static Testimony unanswered(Throwable failure) {
    Throwable cause = Failures.causeOf(failure);
    // A member may have no handler, for example if it has no admin API.
    boolean noHandler = cause instanceof Coded coded && coded.code() == ErrorCode.UNSUPPORTED;
    return new Testimony(null, noHandler ? null : String.valueOf(cause.getMessage()));
  }
}
