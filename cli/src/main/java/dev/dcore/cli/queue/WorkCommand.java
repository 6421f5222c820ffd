package dev.dcore.cli.queue;

import dev.dcore.cli.agents.AgentCalls;
import dev.dcore.cli.agents.StoreSession;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.messages.MessageText;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.internal.base.InheritedGrants;
import dev.dcore.node.internal.base.process.GuardedProcess;
import dev.dcore.node.internal.messaging.queue.AgentJobs;
import dev.dcore.node.internal.messaging.queue.JobPort;
import dev.dcore.node.internal.messaging.queue.TakenJob;
import dev.dcore.node.internal.messaging.queue.Worker;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `dcore queue work`, which runs an external command for each job in a queue.
@Command(
    name = "work",
    description = {
      "Runs a command for each job, one job at a time.",
      "The command gets the job on standard input, the job number in DCORE_JOB, its key in "
          + "DCORE_JOB_KEY, the attempt number in DCORE_ATTEMPT and a fencing token in "
          + "DCORE_FENCING_TOKEN. Exit code 0 "
          + "acknowledges the job. Any other code retries it with exponential backoff: one "
          + "second, then two, four and so on.",
      "Runs until Ctrl-C or SIGTERM. Both stop the command, and the interrupted attempt "
          + "does not count.",
      "Example: `dcore queue work mails -- ./send-mail`."
    })
final class WorkCommand extends QueueCommand.SingleQueueCommand
    implements Worker.Runner<CommandFailed> {
  /// How long the command gets between SIGTERM and SIGKILL when this worker shuts down. The worker
  /// keeps its claim on the job during that time.
  private static final Duration GRACE = Duration.ofSeconds(20);

  /// How long the command gets between SIGTERM and SIGKILL when this worker loses its claim on the
  /// job. The command gets less time if the visibility timeout is short.
  private static final Duration GRACE_AFTER_LOSS = Duration.ofMillis(1_500);

  /// How long a stopping worker waits for its pending requests. A proxy may not pass on the
  /// cancellation of a long poll, so this must be long enough for the poll to time out.
  private static final Duration PENDING_REQUESTS_TIMEOUT = Duration.ofSeconds(12);

  /// After a signal kills the command, how long to wait and see whether this worker is signalled
  /// too. Ctrl-C and service managers signal both processes, and the command may die first. Such a
  /// shutdown must not count as a failed attempt.
  private static final Duration SIGNAL_DELAY = Duration.ofSeconds(1);

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The command to run and its arguments, after --.")
  private List<String> command = new ArrayList<>();

  @Option(
      names = {"--visibility-timeout", "--time"},
      paramLabel = "TIME",
      defaultValue = "30s",
      description =
          "Time until another worker gets the job if this worker dies (default: "
              + "${DEFAULT-VALUE}). The worker keeps extending it while the command runs.")
  private Duration visibilityTimeout = Duration.ZERO;

  @Option(
      names = "--idle",
      paramLabel = "TIME",
      description = "Exits after this long without a job.")
  private @Nullable Duration idle;

  private record Running(TakenJob job, GuardedProcess command) {}

  private final CountDownLatch signalled = new CountDownLatch(1);

  /// Set while the worker runs, and confined to its thread.
  private GuardedProcess.@Nullable Series commands;

  // The most recently started job and its process. Guarded by `this`.
  private @Nullable Running running;

  /// Whether this worker stopped the current command while it was still running.
  private boolean stopped;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (visibilityTimeout.isPositive() && visibilityTimeout.compareTo(Worker.VISIBILITY_MIN) < 0) {
      visibilityTimeout = Worker.VISIBILITY_MIN;
    }
    try (StoreSession session = new StoreSession(agents);
        GuardedProcess.Series series = new GuardedProcess.Series(graceAfterLoss())) {
      commands = series;
      // HTTP takes two requests for each job, but only there is an acknowledgement checked against
      // the grant of an enclosing `dcore lock`.
      JobPort port =
          InheritedGrants.ofThisProcess().isEmpty()
              ? session.queues(callTimeout())
              : new AgentJobs(session.agents().within(callTimeout()));
      Worker<CommandFailed> worker =
          new Worker<>(port, queue, visibilityTimeout, this, StoreSession.retry(null));
      try (Interrupts _ = Interrupts.to(() -> interrupted(worker))) {
        worker.run(idle);
        return 0;
      }
    } catch (DcoreException e) {
      throw StoreSession.failed(e);
    }
  }

  /// Handles Ctrl-C or SIGTERM, and returns the exit code. It stops the command, and waits until
  /// the worker has acknowledged its job or returned it to the queue.
  private int interrupted(Worker<CommandFailed> worker) {
    worker.close();
    Running current;
    synchronized (this) {
      signalled.countDown();
      current = running;
    }
    if (current != null) {
      int _ = current.command().stop(GRACE);
    }
    try {
      TakenJob unsettledJob = worker.awaitEnd(PENDING_REQUESTS_TIMEOUT) ? null : worker.unsettled();
      if (unsettledJob != null) {
        System.err.println(
            "dcore: no agent answers, so job "
                + unsettledJob.receipt()
                + " will be redelivered after its visibility timeout");
        return 1;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return 0;
  }

  @Override
  public Worker.Outcome run(TakenJob job) throws CommandFailed, InterruptedException {
    GuardedProcess started;
    synchronized (this) {
      if (signalled.getCount() == 0) {
        return Worker.Outcome.CUT_SHORT;
      }
      started = start(job);
      stopped = false;
      running = new Running(job, started);
    }
    int exitCode = started.process().waitFor();
    if (exitCode == 0) {
      started.detach();
      return Worker.Outcome.DONE;
    }
    int _ = started.stop(GRACE); // Leftover child processes would overlap the next attempt.
    if (isStopped()) {
      return Worker.Outcome.CUT_SHORT;
    }
    // Wait briefly even after a normal exit, because the command may have caught the signal.
    Duration delay = GuardedProcess.isSignal(exitCode) ? SIGNAL_DELAY : SIGNAL_DELAY.dividedBy(10);
    if (signalled.await(delay.toMillis(), TimeUnit.MILLISECONDS)) {
      return Worker.Outcome.CUT_SHORT;
    }
    System.err.println("dcore: job " + job.receipt() + " failed with exit code " + exitCode);
    return new Worker.Outcome.Failed("the command failed with exit code " + exitCode);
  }

  /// Starts the command, with standard input redirected from a file that holds the job. With a
  /// pipe, the command would silently get a truncated job if this worker were killed while writing.
  private GuardedProcess start(TakenJob job) throws CommandFailed {
    ProcessBuilder builder =
        GuardedProcess.builder(command)
            .redirectOutput(Redirect.INHERIT)
            .redirectError(Redirect.INHERIT);
    builder.environment().put("DCORE_JOB", String.valueOf(job.receipt().job()));
    builder.environment().put("DCORE_JOB_KEY", job.key());
    builder.environment().put("DCORE_ATTEMPT", String.valueOf(job.attempt()));
    builder.environment().put("DCORE_FENCING_TOKEN", String.valueOf(job.receipt().taken()));
    try {
      Path input = Files.createTempFile("dcore-job-", "");
      try {
        builder.redirectInput(Files.write(input, MessageText.exact(job.body())).toFile());
        GuardedProcess started = Objects.requireNonNull(commands).start(builder);
        // Windows cannot delete an open file, so try again after the command exits.
        var _ = started.process().onExit().thenRun(() -> delete(input));
        return started;
      } finally {
        delete(input);
      }
    } catch (IOException e) {
      throw new CommandFailed("the command cannot be run: " + e.getMessage(), e);
    }
  }

  private static void delete(Path input) {
    boolean _ = input.toFile().delete();
  }

  /// Leaves time to acknowledge a job at another agent before it is redelivered.
  private Duration callTimeout() {
    long millisMax = AgentCalls.STORE_TIMEOUT.toMillis();
    return Duration.ofMillis(Math.clamp(visibilityTimeout.toMillis() / 3, 5_000, millisMax));
  }

  private Duration graceAfterLoss() {
    Duration maxGrace = Worker.grace(visibilityTimeout);
    return maxGrace.compareTo(GRACE_AFTER_LOSS) < 0 ? maxGrace : GRACE_AFTER_LOSS;
  }

  private synchronized boolean isStopped() {
    return stopped;
  }

  @Override
  public boolean stop(TakenJob job, String why) {
    GuardedProcess started;
    synchronized (this) {
      if (running == null || !running.job().receipt().equals(job.receipt())) {
        return false;
      }
      started = running.command();
      // If the command has already failed by itself, the attempt still counts as a failure. Its
      // child processes are stopped in either case.
      stopped = started.process().isAlive();
      if (stopped) {
        System.err.println("dcore: job " + job.receipt() + " " + why + "; stopping its command");
      }
    }
    int _ = started.stop(graceAfterLoss());
    return true;
  }
}
