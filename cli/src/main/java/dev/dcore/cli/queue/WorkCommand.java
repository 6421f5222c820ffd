package dev.dcore.cli.queue;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Interrupts;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.cli.messages.MessageText;
import dev.dcore.node.Job;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.work.GuardedProcess;
import dev.dcore.node.work.Worker;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore queue work`.
@Command(
    name = "work",
    description = {
      "Runs a command for each job, one after the other.",
      "The command reads the job from its standard input, and finds its number in DCORE_JOB, "
          + "the attempt's in DCORE_ATTEMPT, and its fencing token in DCORE_FENCING_TOKEN. If it "
          + "exits with 0 the job is done, else it is given back, and tried again after a second, "
          + "then two, four and so on.",
      "Runs until Ctrl-C or SIGTERM, which stop the command and cost its job no attempt.",
      "As in `dcore queue work mails -- ./send-mail`."
    })
final class WorkCommand extends QueueCommand.OfQueue
    implements Worker.Jobs<WorkCommand.Taken, CommandFailed> {
  /// Time between TERM and KILL when this worker stops; it keeps the job meanwhile.
  private static final Duration GRACE = Duration.ofSeconds(20);

  /// The same when this worker cannot keep the job; less with a short visibility timeout.
  private static final Duration GRACE_AFTER_LOSS = Duration.ofMillis(1_500);

  /// Time for the last requests of a worker that stops: an agent of release 0.2 ends no wait early.
  private static final Duration LAST_REQUESTS = Duration.ofSeconds(12);

  /// Ctrl-C and service managers signal the command as well, which may fail before this process
  /// learns of its own signal. It waits that long for one after a command that a signal has ended.
  private static final Duration SIGNAL_DELAY = Duration.ofSeconds(1);

  /// Exit codes above it name a signal.
  private static final int SIGNALLED = 128;

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The command and its arguments; write -- before it.")
  private List<String> command = new ArrayList<>();

  @Option(
      names = "--time",
      paramLabel = "TIME",
      converter = SpanConverter.class,
      defaultValue = "30s",
      description =
          "When another worker gets the job if this one dies (default: ${DEFAULT-VALUE}). While "
              + "the command runs, this worker keeps the job.")
  private Duration time = Duration.ZERO;

  @Option(
      names = "--idle",
      paramLabel = "TIME",
      converter = SpanConverter.class,
      description = "Ends when there was no job for so long.")
  private @Nullable Duration idle;

  /// A job that this worker has.
  record Taken(long number, String receipt, int attempt, byte[] body) {}

  private record Running(Taken job, GuardedProcess command) {}

  private final CountDownLatch signalled = new CountDownLatch(1);

  // Guarded by this.
  private @Nullable Running running;
  private boolean stopped;
  private CompletableFuture<Void> withdrawn = new CompletableFuture<>();

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (time.isPositive() && time.compareTo(Worker.TIME_MIN) < 0) {
      time = Worker.TIME_MIN;
    }
    Worker<Taken, CommandFailed> worker = new Worker<>(this, time);
    try (Interrupts _ = Interrupts.to(() -> interrupted(worker))) {
      worker.run(idle);
      return 0;
    }
  }

  /// Stops the command, and waits until the worker has acknowledged its job or given it back.
  private int interrupted(Worker<Taken, CommandFailed> worker) {
    worker.close();
    Running now;
    synchronized (this) {
      signalled.countDown();
      withdrawn.complete(null);
      now = running;
    }
    if (now != null) {
      int _ = now.command().stop(GRACE);
    }
    try {
      if (!worker.awaitEnd(LAST_REQUESTS) && now != null) {
        System.err.println(
            "dcore: no agent answers, so job "
                + now.job().receipt()
                + " comes again after its time");
        return 1;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return 0;
  }

  @Override
  public List<Taken> take(Duration wait) throws CommandFailed, InterruptedException {
    return agents.insist(agent -> take(agent, wait), null);
  }

  private List<Taken> take(AdminClient agent, Duration wait) throws IOException {
    CompletableFuture<Void> unwanted = new CompletableFuture<>();
    synchronized (this) {
      if (signalled.getCount() == 0) {
        return List.of();
      }
      withdrawn = unwanted;
      running = null;
    }
    List<Taken> taken = new ArrayList<>();
    try {
      Object[] parameters = {"queue", queue, "time", time.toMillis(), "wait", wait.toMillis()};
      for (JsonObject job : agent.postUntil(unwanted, "/v1/queue/take", parameters).list("jobs")) {
        int attempt = (int) job.number("attempt");
        byte[] body = MessageText.exact(job, "body");
        taken.add(new Taken(job.number("job"), job.text("receipt"), attempt, body));
      }
    } catch (AdminClient.Unanswered e) {
      if (!unwanted.isDone()) {
        throw e;
      }
    }
    return taken;
  }

  @Override
  public Worker.Outcome run(Taken job) throws CommandFailed, InterruptedException {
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
    int _ = started.stop(GRACE); // What it has left running would overlap the next attempt.
    if (isStopped()) {
      return Worker.Outcome.CUT_SHORT;
    }
    Duration delay = exitCode > SIGNALLED ? SIGNAL_DELAY : SIGNAL_DELAY.dividedBy(10);
    if (signalled.await(delay.toMillis(), TimeUnit.MILLISECONDS)) {
      return Worker.Outcome.CUT_SHORT;
    }
    System.err.println("dcore: job " + job.receipt() + " failed with exit code " + exitCode);
    return Worker.Outcome.FAILED;
  }

  /// The command reads its job from a file that is complete before it starts. From a pipe it would
  /// take a part of the job, or nothing, for the whole when this worker is killed.
  private GuardedProcess start(Taken job) throws CommandFailed {
    ProcessBuilder builder =
        GuardedProcess.builder(command)
            .redirectOutput(Redirect.INHERIT)
            .redirectError(Redirect.INHERIT);
    String fencingToken = job.receipt().substring(job.receipt().indexOf('-') + 1);
    builder.environment().put("DCORE_JOB", String.valueOf(job.number()));
    builder.environment().put("DCORE_ATTEMPT", String.valueOf(job.attempt()));
    builder.environment().put("DCORE_FENCING_TOKEN", fencingToken);
    try {
      Path input = Files.createTempFile("dcore-job-", "");
      try {
        builder.redirectInput(Files.write(input, job.body()).toFile());
        return GuardedProcess.start(builder, graceAfterLoss());
      } finally {
        Files.deleteIfExists(input);
      }
    } catch (IOException e) {
      throw new CommandFailed("the command cannot be run: " + e.getMessage(), e);
    }
  }

  private Duration graceAfterLoss() {
    Duration most = Worker.grace(time);
    return most.compareTo(GRACE_AFTER_LOSS) < 0 ? most : GRACE_AFTER_LOSS;
  }

  private synchronized boolean isStopped() {
    return stopped;
  }

  @Override
  public boolean stop(Taken job, String why) {
    GuardedProcess started;
    synchronized (this) {
      if (running == null || !running.job().equals(job)) {
        return false;
      }
      started = running.command();
      // A command that has failed by itself costs its attempt, though its children are stopped.
      stopped = started.process().isAlive();
      if (stopped) {
        System.err.println(
            "dcore: job " + job.receipt() + " " + why + "; its command is stopped here");
      }
    }
    int _ = started.stop(graceAfterLoss());
    return true;
  }

  @Override
  public boolean extend(Taken job) throws CommandFailed, InterruptedException {
    Object[] parameters = {"queue", queue, "receipt", job.receipt(), "time", time.toMillis()};
    return agents.askStore(agent -> agent.post("/v1/queue/extend", parameters).flag("extended"));
  }

  @Override
  public void ack(Taken job) throws CommandFailed, InterruptedException {
    boolean _ = ask("ack", "acked", job);
  }

  @Override
  public void release(Taken job) throws CommandFailed, InterruptedException {
    boolean _ = ask("release", "released", job, "delay", Job.delayAfter(job.attempt()).toMillis());
  }

  @Override
  public void giveBack(Taken job, Duration delay) throws CommandFailed, InterruptedException {
    try {
      boolean _ = ask("release", "released", job, "delay", delay.toMillis(), "counted", false);
    } catch (CommandFailed _) {
      // An agent of release 0.2 counts every attempt. At least the job is not left dead.
      if (ask("release", "released", job, "delay", delay.toMillis())) {
        var _ =
            agents.insist(
                agent -> agent.post("/v1/queue/retry", "queue", queue, "job", job.number()), null);
      }
    }
  }

  /// @param field of the answer that says whether this worker still had the job
  private boolean ask(String route, String field, Taken job, Object... more)
      throws CommandFailed, InterruptedException {
    Object[] parameters =
        Stream.concat(Stream.of("queue", queue, "receipt", job.receipt()), Stream.of(more))
            .toArray();
    return agents.insist(agent -> agent.post("/v1/queue/" + route, parameters).flag(field), null);
  }
}
