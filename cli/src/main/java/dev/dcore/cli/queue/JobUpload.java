package dev.dcore.cli.queue;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.Agents;
import dev.dcore.cli.agents.StoreSession;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.Output;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.messaging.queue.QueueApi;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/// Adds the jobs of a [JobInput] to a queue. Only one request is in flight, and a batch is added as
/// a whole or not at all, so the added jobs are always a prefix of the input.
final class JobUpload {
  private final Agents agents;
  private final Function<byte[], QueueApi.Put> requests;

  /// The number of jobs that are known to be added.
  private final AtomicLong added = new AtomicLong();

  /// Held while a batch is being added.
  private final ReentrantLock adding = new ReentrantLock(true);

  /// Whether a batch is in flight, or has failed.
  private volatile boolean inDoubt;

  /// The agent that took the latest single job.
  private AdminClient agent;

  /// @param requests returns the request for a body. The requests may differ only in their bodies
  JobUpload(Agents agents, Function<byte[], QueueApi.Put> requests)
      throws CommandFailed, InterruptedException {
    this.agents = agents;
    this.requests = requests;
    this.agent = agents.ofStore("");
  }

  /// Returns the number of jobs, once all are added.
  long run(JobInput input) throws CommandFailed, InterruptedException {
    try (JobBatches batches = new JobBatches(input);
        StoreSession session = StoreSession.forWrites(agents);
        Interrupts _ = Interrupts.to(this::interrupted)) {
      for (List<byte[]> batch = batches.next(); !batch.isEmpty(); batch = batches.next()) {
        add(session, batch);
      }
      return added.get();
    } catch (CommandFailed | IOException e) {
      throw new CommandFailed(progress() + ", and then: " + e.getMessage(), e);
    }
  }

  String progress() {
    return "added " + Output.count(added.get(), "job");
  }

  private void add(StoreSession session, List<byte[]> batch)
      throws CommandFailed, InterruptedException {
    adding.lock();
    try {
      inDoubt = true;
      // If a batch is refused, single puts add the jobs that fit and find the reason. They also
      // work with agents of 0.7.
      if (batch.size() == 1 || !putAll(session, batch)) {
        for (byte[] body : batch) {
          putOne(body);
        }
      }
      inDoubt = false;
    } finally {
      adding.unlock();
    }
  }

  private void putOne(byte[] body) throws CommandFailed, InterruptedException {
    agent =
        agents.failOver(
            agent,
            false,
            () -> agents.ofStore(""),
            target -> {
              var _ = AgentCalls.callStore(target, QueueApi.PUT, requests.apply(body));
              added.incrementAndGet();
              return target;
            });
  }

  /// Adds the jobs with one command.
  ///
  /// @return false if none was added
  /// @throws CommandFailed if the outcome is unknown
  private boolean putAll(StoreSession session, List<byte[]> bodies) throws CommandFailed {
    QueueApi.Put first = requests.apply(bodies.getFirst());
    if ("".equals(first.key())) {
      return false; // A batch would take it for no key.
    }
    String key = Objects.requireNonNullElse(first.key(), "");
    try {
      session.queues().putAll(first.queue(), bodies, first.delay(), first.attempts(), key);
      added.addAndGet(bodies.size());
      return true;
    } catch (DcoreException e) {
      if (!e.code().indeterminate()) {
        return false;
      }
      String unknown = "the next " + bodies.size() + " jobs were added together or not at all: ";
      throw new CommandFailed(AgentCalls.NOT_KNOWN + unknown + e.sentence(), e);
    }
  }

  /// Handles Ctrl-C or SIGTERM: lets the current batch end, and tells where to resume.
  private int interrupted() {
    boolean isExact = false;
    try {
      isExact = adding.tryLock(5, TimeUnit.SECONDS) && !inDoubt;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    String doubt = isExact ? "" : "; the next batch may have been added too";
    System.err.println("dcore: " + progress() + ", and then: interrupted" + doubt);
    return 1;
  }
}
