package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/// Asks every member and client about every fact in turn, and checks these invariants:
///
/// 1. No wrong answer or refusal lasts longer than [#BOUND], unless a current fault excuses it.
/// 2. A member that has confirmed an irreversible fact never contradicts it, whatever the faults.
/// 3. Once all agents have confirmed such a fact, no client or new member contradicts it.
final class AnswerChecker {
  /// Covers the failure detector or a lease, a client's failover, and the next health check.
  static final Duration BOUND = Duration.ofSeconds(30);

  private static final Duration PERIOD = Duration.ofSeconds(1);

  /// A client's calls cost far more to simulate.
  private static final Duration CLIENT_PERIOD = Duration.ofSeconds(3);

  enum Kind {
    LIVE("misses the live instance", false),
    DEAD("lists as healthy the dead instance", true),
    STORED("has nothing or a default for the stored", true),
    CURRENT("serves an old value of", true),
    EXPIRED("still has the expired", true);

    private final String mistake;
    private final boolean irreversible;

    Kind(String mistake, boolean irreversible) {
      this.mistake = mistake;
      this.irreversible = irreversible;
    }
  }

  interface Question {
    /// Returns whether the answer is right. A refusal to answer is an exception.
    boolean ask(Dcore reader) throws Exception;
  }

  /// What is true of one instance, key or setting, until the scenario changes it.
  static final class Fact {
    final Kind kind;

    /// The member or client that has written it.
    final String owner;

    private final String subject;
    private final Question question;

    // By reader.
    private final Set<String> confirmed = new ConcurrentSkipListSet<>();
    private final Map<String, Long> rightNanos = new ConcurrentSkipListMap<>();
    private final Map<String, Long> wrongSinceNanos = new ConcurrentSkipListMap<>();

    private Fact(Kind kind, String subject, String owner, Question question) {
      this.kind = kind;
      this.subject = subject;
      this.owner = owner;
      this.question = question;
    }
  }

  private final List<String> agents;
  private final Map<String, Fact> facts = new ConcurrentSkipListMap<>();
  private final Map<String, Supplier<Dcore>> readers = new ConcurrentSkipListMap<>();

  private volatile String situation = "the cluster is healthy";
  private volatile BiPredicate<String, Fact> mayErr = (_, _) -> false;
  private volatile BiPredicate<String, Fact> mayRefuse = (_, _) -> false;

  AnswerChecker(List<String> agents) {
    this.agents = agents;
  }

  /// Replaces the fact about this subject.
  void expect(Kind kind, String subject, String owner, Question question) {
    facts.put(subject, new Fact(kind, subject, owner, question));
  }

  /// Stops asking about a subject that is about to change.
  void withdraw(String subject) {
    facts.remove(subject);
  }

  /// Names the current fault for messages, and ends all excuses.
  void during(String fault) {
    situation = fault;
    mayErr = (_, _) -> false;
    mayRefuse = (_, _) -> false;
  }

  /// Suspends the bound for these readers and facts.
  void excuse(BiPredicate<String, Fact> which) {
    mayErr = which;
  }

  /// Lets these readers refuse to answer. The bound still applies to their wrong answers.
  void excuseRefusals(BiPredicate<String, Fact> which) {
    mayRefuse = which;
  }

  /// Asks this reader from now on, whenever it runs.
  void follow(String name, Supplier<Dcore> reader) {
    readers.put(name, reader);
    // A call that waits must not delay the others, or a new member's first answers go unseen.
    for (Fact fact : facts.values()) {
      Thread _ = Thread.startVirtualThread(() -> check(name, reader.get(), fact));
    }
    Thread _ =
        Thread.startVirtualThread(
            () -> {
              try {
                while (true) {
                  Thread.sleep(reader.get() instanceof Node ? PERIOD : CLIENT_PERIOD);
                  facts.values().forEach(fact -> check(name, reader.get(), fact));
                }
              } catch (InterruptedException _) {
                // The run is over.
              }
            });
  }

  /// Waits until every reader has confirmed every fact again, so that a call that hangs or a fact
  /// that is never asked cannot pass.
  void awaitRightAnswers() throws InterruptedException {
    long begun = Simulated.nanos();
    while (!unconfirmed(begun).isEmpty()) {
      assertTrue(
          Simulated.nanos() - begun < 2 * BOUND.toNanos(),
          () -> "no answer from " + unconfirmed(begun) + " while " + situation);
      Thread.sleep(PERIOD);
    }
    assertTrue(Simulated.nanos() > begun, "everything is excused while " + situation);
  }

  private List<String> unconfirmed(long sinceNanos) {
    return readers.entrySet().stream()
        .filter(each -> !isDown(each.getValue().get()))
        .map(Map.Entry::getKey)
        .flatMap(
            name ->
                facts.values().stream()
                    .filter(fact -> !mayErr.or(mayRefuse).test(name, fact))
                    .filter(fact -> fact.rightNanos.getOrDefault(name, 0L) <= sinceNanos)
                    .map(fact -> name + " about " + fact.subject))
        .toList();
  }

  private void check(String name, Dcore reader, Fact fact) {
    boolean known =
        fact.confirmed.containsAll(agents)
            || (reader instanceof Node && fact.confirmed.contains(name));
    try {
      if (isDown(reader)) {
        fact.wrongSinceNanos.remove(name);
      } else if (fact.question.ask(reader)) {
        fact.confirmed.add(name);
        fact.rightNanos.put(name, Simulated.nanos());
        fact.wrongSinceNanos.remove(name);
      } else if (fact.equals(facts.get(fact.subject)) && !isDown(reader)) {
        String mistake = fact.kind.mistake + " " + fact.subject;
        if (known && fact.kind.irreversible) {
          fail(name + " contradicts what was known, and " + mistake + " while " + situation);
        }
        onWrong(name, fact, mistake, mayErr);
      }
    } catch (DcoreException | IllegalStateException e) {
      onWrong(name, fact, "cannot read " + fact.subject + " (" + e + ")", mayErr.or(mayRefuse));
    } catch (Exception e) {
      fail(name + " fails to read " + fact.subject + ": " + e, e);
    }
  }

  private void onWrong(String name, Fact fact, String mistake, BiPredicate<String, Fact> excused) {
    long now = Simulated.nanos();
    if (excused.test(name, fact)) {
      fact.wrongSinceNanos.remove(name);
    } else if (now - fact.wrongSinceNanos.computeIfAbsent(name, _ -> now) > BOUND.toNanos()) {
      fail(name + " exceeds the bound, and " + mistake + " while " + situation);
    }
  }

  private static boolean isDown(Dcore reader) {
    return reader instanceof Node node && node.whenDown().isDone();
  }
}
