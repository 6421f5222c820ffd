package dev.dcore.cli.queue;

import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.agents.NextPage;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.cli.command.Terminal;
import dev.dcore.cli.messages.MessageText;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.messaging.queue.QueueApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore queue`.
@Command(
    name = "queue",
    description = {
      "Distributes jobs to workers through durable queues.",
      "One worker holds a job at a time. If it does not acknowledge the job within the "
          + "visibility timeout, another worker gets the job. A job with no attempts left is dead "
          + "until you retry or delete it.",
      "Queues live in the store, like keys."
    },
    subcommands = {
      QueueCommand.Put.class,
      WorkCommand.class,
      QueueCommand.Take.class,
      QueueCommand.Ack.class,
      QueueCommand.Release.class,
      QueueCommand.Extend.class,
      QueueCommand.ListJobs.class,
      QueueCommand.Retry.class,
      QueueCommand.Delete.class
    })
public final class QueueCommand extends CommandGroup {
  /// The base class of commands that operate on one queue.
  abstract static class SingleQueueCommand extends AskingCommand {
    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    String queue = "";
  }

  /// `dcore queue put`.
  @Command(
      name = "put",
      description = {
        "Adds a job to a queue.",
        "Returns once the job is durable on a majority of the voters."
      })
  static final class Put extends SingleQueueCommand {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "JOB",
        description =
            "Text, or a JSON object or array (default: reads standard input, with one job "
                + "per non-blank line or multi-line JSON value).")
    private @Nullable String job;

    @Option(
        names = "--id",
        paramLabel = "ID",
        description =
            "Deduplication ID: skips the job if the queue already knows this ID, but replaces a dead job.")
    private @Nullable String id;

    @Option(
        names = "--key",
        paramLabel = "KEY",
        description = "Jobs with the same key run one at a time, in order.")
    private @Nullable String key;

    @Option(
        names = "--delay",
        paramLabel = "TIME",
        description = "Delay before a worker can take the job.")
    private Duration delay = Duration.ZERO;

    @Option(
        names = "--attempts",
        paramLabel = "N",
        defaultValue = "5",
        description = "Maximum number of attempts (default: ${DEFAULT-VALUE}).")
    private int attempts;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      return job == null
          ? putLines()
          : output.line(agents.callStore(QueueApi.PUT, request(MessageText.bytes(job))), Put::text);
    }

    private QueueApi.Put request(byte[] body) {
      return new QueueApi.Put(queue, id, key, delay, attempts, body);
    }

    private int putLines() throws CommandFailed, InterruptedException {
      if (id != null) {
        throw CommandFailed.usage("--id is for one job: pass the job as an argument");
      }
      // Prompt only if standard input is a terminal.
      if (Terminal.INPUT.isOne()) {
        System.err.println("dcore: type one job per line, and press Ctrl-D to finish");
      }
      JobUpload upload = new JobUpload(agents, this::request);
      long added = upload.run(new JobInput(System.in));
      return output.line(
          new JsonObject().with("queue", queue).with("added", added), _ -> upload.progress());
    }

    private static String text(QueueApi.Added put) {
      return put.added()
          ? "added job " + put.job()
          : "job " + put.job() + " already has this ID; nothing was added";
    }
  }

  /// `dcore queue take`.
  @Command(
      name = "take",
      description = {
        "Takes jobs, and prints the receipt and body of each.",
        "Acknowledge a finished job with `dcore queue ack QUEUE RECEIPT`. Exits 1 if no job "
            + "is available."
      })
  static final class Take extends SingleQueueCommand {
    @Option(
        names = "--max",
        paramLabel = "N",
        defaultValue = "1",
        description = "Maximum number of jobs, up to 100 (default: ${DEFAULT-VALUE}).")
    private int max;

    @Option(
        names = {"--visibility-timeout", "--time"},
        paramLabel = "TIME",
        defaultValue = "30s",
        description =
            "How long an unacknowledged job stays hidden from other workers (default: "
                + "${DEFAULT-VALUE}).")
    private Duration visibilityTimeout = Duration.ZERO;

    @Option(
        names = {"--timeout", "--wait"},
        paramLabel = "TIME",
        description = "How long to wait for a job (default: no wait).")
    private Duration wait = Duration.ZERO;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      long deadlineNanos = System.nanoTime() + wait.toNanos();
      while (true) {
        long remainingMillis = Math.max(0, (deadlineNanos - System.nanoTime()) / 1_000_000);
        Duration pollTimeout =
            Duration.ofMillis(Math.min(remainingMillis, QueueApi.WAIT_MILLIS_MAX));
        QueueApi.Taken taken =
            agents.callStore(
                QueueApi.TAKE, new QueueApi.Take(queue, max, visibilityTimeout, pollTimeout));
        if (!taken.jobs().isEmpty() || remainingMillis <= QueueApi.WAIT_MILLIS_MAX) {
          return print(taken);
        }
      }
    }

    private int print(QueueApi.Taken taken) throws CommandFailed {
      if (taken.jobs().isEmpty() && !output.json()) {
        throw new CommandFailed("no job is available in \"" + queue + "\"");
      }
      return output.lines(taken, Take::text) + (taken.jobs().isEmpty() ? 1 : 0);
    }

    private static String text(QueueApi.Taken taken) {
      StringBuilder lines = new StringBuilder();
      for (QueueApi.Given job : taken.jobs()) {
        lines.append(job.receipt()).append("  ").append(MessageText.of(job.body())).append('\n');
      }
      return lines.toString();
    }
  }

  /// The base class of commands that operate on a job that a worker has taken. The receipt from
  /// `dcore queue take` identifies the job.
  abstract static class ReceiptCommand extends SingleQueueCommand {
    @Parameters(
        index = "1",
        paramLabel = "RECEIPT",
        description = "The receipt printed by `dcore queue take`.")
    String receipt = "";

    QueueApi.Attempt attempt() {
      return new QueueApi.Attempt(queue, receipt);
    }

    /// Prints the result, and returns the exit code.
    ///
    /// @param held whether the receipt was still valid
    /// @param text the message to print on success
    int print(Record answer, boolean held, String text) throws CommandFailed {
      String lost =
          " is no longer yours: it timed out and another worker took it, it is already done, or the store was restored";
      return print(answer, held, text, "job " + receipt + lost);
    }
  }

  /// `dcore queue ack`.
  @Command(
      name = "ack",
      description = {
        "Acknowledges a job as done.",
        "Exits 1 if the job has already gone to another worker, or no longer exists."
      })
  static final class Ack extends ReceiptCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      QueueApi.Acked answer = agents.callStore(QueueApi.ACK, attempt());
      return print(answer, answer.acked(), "done");
    }
  }

  /// `dcore queue release`.
  @Command(name = "release", description = "Returns a job to the queue for its next attempt.")
  static final class Release extends ReceiptCommand {
    @Option(
        names = "--delay",
        paramLabel = "TIME",
        description = "Delay before a worker can take the job again.")
    private Duration delay = Duration.ZERO;

    @Option(
        names = "--failure",
        paramLabel = "TEXT",
        description = "Why the attempt failed. `dcore queue list` shows it.")
    private @Nullable String failure;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      QueueApi.Released answer =
          agents.callStore(QueueApi.RELEASE, new QueueApi.Release(attempt(), delay, true, failure));
      return print(answer, answer.released(), "released");
    }
  }

  /// `dcore queue extend`.
  @Command(name = "extend", description = "Extends a job's visibility timeout.")
  static final class Extend extends ReceiptCommand {
    @Option(
        names = {"--visibility-timeout", "--time"},
        paramLabel = "TIME",
        defaultValue = "30s",
        description = "The new visibility timeout, counted from now (default: ${DEFAULT-VALUE}).")
    private Duration visibilityTimeout = Duration.ZERO;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      QueueApi.Extended answer =
          agents.callStore(QueueApi.EXTEND, new QueueApi.Extend(attempt(), visibilityTimeout));
      return print(
          answer,
          answer.extended(),
          "extended by " + SpanConverter.text(visibilityTimeout.toMillis()));
    }
  }

  /// `dcore queue list`.
  @Command(
      name = "list",
      description = {
        "Lists all queues, or the jobs in one queue.",
        "Jobs are listed in delivery order. Those that are held back by an earlier job with their "
            + "key come last."
      })
  static final class ListJobs extends AskingCommand {
    private static final int BODY_CHARACTERS = 60;

    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "QUEUE",
        description = "Name of the queue (default: lists all queues with their job counts).")
    private @Nullable String queue;

    @Option(names = "--dead", description = "Only dead jobs, which have no attempts left.")
    private boolean dead;

    @Option(
        names = "--limit",
        paramLabel = "N",
        defaultValue = "100",
        description = "Maximum number of jobs, up to 1,000 (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Option(
        names = "--after",
        paramLabel = "PLACE",
        description = "Starts after this cursor, which is printed at the end of the previous page.")
    private @Nullable String after;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      if (queue == null) {
        var list = new QueueApi.ListQueues(after);
        return output.lines(agents.callStore(QueueApi.QUEUES, list), ListJobs::queues);
      }
      var list = new QueueApi.ListJobs(queue, dead, after, limit);
      QueueApi.JobPage page = agents.callStore(QueueApi.JOBS, list);
      // `shown` is a copy of `page` whose text is escaped for the terminal. Take the jobs from the
      // original, so that line breaks in failure messages can still be replaced by spaces.
      return output.lines(page, shown -> jobs(page.jobs(), shown.next()));
    }

    private static String queues(QueueApi.QueuePage listed) {
      List<QueueApi.Counts> queues = listed.queues();
      if (queues.isEmpty()) {
        return "no queue has jobs\n";
      }
      List<List<String>> rows = new ArrayList<>();
      boolean heldBack = queues.stream().anyMatch(each -> each.heldBack() > 0);
      rows.add(
          List.of("QUEUE", "WAITING", "DELAYED", "TAKEN", "DEAD", heldBack ? "HELD BACK" : ""));
      for (QueueApi.Counts each : queues) {
        String more = each.partial() ? "+" : "";
        rows.add(
            List.of(
                each.queue(),
                (each.waiting() - each.heldBack()) + more,
                each.delayed() + more,
                each.taken() + more,
                each.dead() + more,
                heldBack ? each.heldBack() + more : ""));
      }
      return Output.table(rows) + (listed.more() ? NextPage.after(queues.getLast().queue()) : "");
    }

    private static String jobs(List<QueueApi.Listed> jobs, @Nullable String next) {
      if (jobs.isEmpty()) {
        return "no jobs found\n";
      }
      List<List<String>> rows = new ArrayList<>();
      boolean failed = jobs.stream().anyMatch(job -> job.failure() != null);
      rows.add(
          List.of("JOB", "KEY", "STATE", "ATTEMPT", "AGE", "DUE", "BODY", failed ? "FAILURE" : ""));
      for (QueueApi.Listed job : jobs) {
        long due = job.dueMillis();
        rows.add(
            List.of(
                String.valueOf(job.job()),
                Objects.requireNonNullElse(job.key(), "-"),
                job.state().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                job.attempt() + " of " + job.attempts(),
                seconds(job.ageMillis()),
                due == 0 ? "-" : "in " + seconds(due),
                body(job),
                Objects.requireNonNullElse(job.failure(), "").replaceAll("\\s+", " ")));
      }
      if (jobs.stream().allMatch(job -> job.key() == null)) {
        rows.replaceAll(row -> Stream.concat(row.stream().limit(1), row.stream().skip(2)).toList());
      }
      return Output.table(rows)
          + (next == null ? "" : "there are more: continue with --after " + next + "\n");
    }

    private static String seconds(long millis) {
      return SpanConverter.text(millis < 1_000 ? millis : millis / 1_000 * 1_000);
    }

    private static String body(QueueApi.Listed job) {
      String body = MessageText.of(job.body());
      String line = body.lines().findFirst().orElse("");
      String shown = line.substring(0, Math.min(BODY_CHARACTERS, line.length()));
      return ShownText.of(shown) + (shown.length() < body.length() ? "…" : "");
    }
  }

  /// The base class of commands that operate on one job, or on all dead jobs (those with no
  /// attempts left).
  abstract static class JobSelectionCommand extends SingleQueueCommand {
    @Parameters(index = "1", arity = "0..1", paramLabel = "JOB", description = "The job number.")
    @Nullable Long job;

    @Option(names = "--dead", description = "Selects all dead jobs.")
    private boolean dead;

    /// Checks that the user gave exactly one of a job number, `--dead` and `--all`.
    ///
    /// @param all whether `--all` was given
    /// @param hint further choices to mention in the error
    void requireOneChoice(boolean all, String hint) throws CommandFailed {
      if (Stream.of(job != null, dead, all).filter(given -> given).count() != 1) {
        throw CommandFailed.usage("give the number of a job, or --dead for all dead ones" + hint);
      }
    }

    /// Prints the result, and returns the exit code.
    ///
    /// @param jobs the number of jobs that were changed
    /// @param missing the error if the user named a job, and it was not changed
    int print(Record answer, String verb, long jobs, String missing) throws CommandFailed {
      String none = dead ? "no job is dead" : job == null ? "the queue has no jobs" : missing;
      return print(answer, jobs > 0, verb + " " + Output.count(jobs, "job"), none);
    }
  }

  /// `dcore queue retry`.
  @Command(
      name = "retry",
      description = {
        "Requeues dead jobs and resets their attempts, or ends the backoff of a delayed job.",
        "Exits 1 if no job matches."
      })
  static final class Retry extends JobSelectionCommand {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      requireOneChoice(false, "");
      QueueApi.Retried answer = agents.callStore(QueueApi.RETRY, new QueueApi.Retry(queue, job));
      return print(answer, "retried", answer.retried(), "no dead or delayed job has this number");
    }
  }

  /// `dcore queue delete`.
  @Command(
      name = "delete",
      description = {
        "Deletes one job in any state, all dead jobs, or all jobs.",
        "Exits 1 if no job matches."
      })
  static final class Delete extends JobSelectionCommand {
    @Option(names = "--all", description = "Selects all jobs, including those in flight.")
    private boolean all;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      requireOneChoice(all, ", or --all");
      QueueApi.Deleted answer =
          agents.callStore(QueueApi.DELETE, new QueueApi.Delete(queue, job, all));
      return print(answer, "deleted", answer.deleted(), "there is no such job");
    }
  }
}
