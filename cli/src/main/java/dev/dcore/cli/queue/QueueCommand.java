package dev.dcore.cli.queue;

import dev.dcore.cli.agents.AgentOptions;
import dev.dcore.cli.agents.AskingCommand;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.CommandGroup;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.cli.command.Terminal;
import dev.dcore.cli.messages.MessageText;
import dev.dcore.kernel.base.ShownText;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.api.Caller;
import dev.dcore.node.queue.QueueApi;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore queue`.
@Command(
    name = "queue",
    description = {
      "Gives jobs to workers, each to one at a time.",
      "A worker that takes a job acknowledges it within its time, or another worker gets it. "
          + "After its last attempt a job is dead, until you retry or delete it.",
      "Queues are in the store, as keys are."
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
  QueueCommand() {
    super("choose a command: put, work, take, ack, release, extend, list, retry or delete");
  }

  /// A command about one queue.
  abstract static class OfQueue extends AskingCommand {
    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    String queue = "";
  }

  /// `dcore queue put`.
  @Command(
      name = "put",
      description = {
        "Adds a job to a queue.",
        "Returns when the job is on the disks of a majority of the voters."
      })
  static final class Put extends OfQueue {
    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "JOB",
        description =
            "Text, or a JSON object or list (default: each line of the standard input that is "
                + "not blank is a job, and so is a JSON value over several lines).")
    private @Nullable String job;

    @Option(
        names = "--id",
        paramLabel = "ID",
        description = "Adds the job only if the queue knows none with this id.")
    private @Nullable String id;

    @Option(
        names = "--delay",
        paramLabel = "TIME",
        description = "Time before a worker may take the job.")
    private Duration delay = Duration.ZERO;

    @Option(
        names = "--attempts",
        paramLabel = "N",
        defaultValue = "5",
        description = "How often workers may take it (default: ${DEFAULT-VALUE}).")
    private int attempts;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      String one = job;
      return one == null
          ? putLines()
          : agents.askStore(agent -> output.line(put(agent, one), Put::text));
    }

    private QueueApi.Added put(AdminClient agent, String text) throws IOException {
      var put = new QueueApi.Put(queue, id, delay, attempts, MessageText.bytes(text));
      return Caller.of(agent).call(QueueApi.PUT, put);
    }

    private int putLines() throws CommandFailed, InterruptedException {
      if (id != null) {
        throw CommandFailed.usage("--id is for one job: give it as an argument");
      }
      if (Terminal.INPUT.isOne()) {
        System.err.println("dcore: type one job a line, and end them with Ctrl-D");
      }
      AdminClient agent = agents.ofStore("");
      long added = 0;
      try {
        JobInput input = new JobInput(System.in);
        for (String next = input.next(); next != null; next = input.next()) {
          String text = next;
          var _ = AgentOptions.askStore(agent, asked -> put(asked, text));
          added++;
        }
      } catch (CommandFailed | IOException e) {
        throw new CommandFailed(
            "added " + Output.count(added, "job") + ", and then: " + e.getMessage(), e);
      }
      String text = "added " + Output.count(added, "job");
      return output.line(new JsonObject().with("queue", queue).with("added", added), _ -> text);
    }

    private static String text(QueueApi.Added put) {
      return put.added()
          ? "added job " + put.job()
          : "job " + put.job() + " has this id already; nothing was added";
    }
  }

  /// `dcore queue take`.
  @Command(
      name = "take",
      description = {
        "Takes jobs and prints them, each after its receipt.",
        "`dcore queue ack QUEUE RECEIPT` says that a job is done. Exits 1 if there is no job."
      })
  static final class Take extends OfQueue {
    @Option(
        names = "--max",
        paramLabel = "N",
        defaultValue = "1",
        description = "How many jobs at most, up to 100 (default: ${DEFAULT-VALUE}).")
    private int max;

    @Option(
        names = {"--visibility-timeout", "--time"},
        paramLabel = "TIME",
        defaultValue = "30s",
        description =
            "When other workers may take it if it is not done (default: ${DEFAULT-VALUE}).")
    private Duration time = Duration.ZERO;

    @Option(
        names = {"--timeout", "--wait"},
        paramLabel = "TIME",
        description = "How long to wait for a job (default: not at all).")
    private Duration wait = Duration.ZERO;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      long end = System.nanoTime() + wait.toNanos();
      while (true) {
        long left = Math.max(0, (end - System.nanoTime()) / 1_000_000);
        Duration part = Duration.ofMillis(Math.min(left, QueueApi.WAIT_MILLIS_MAX));
        QueueApi.Taken taken =
            agents.callStore(QueueApi.TAKE, new QueueApi.Take(queue, max, time, part));
        if (!taken.jobs().isEmpty() || left <= QueueApi.WAIT_MILLIS_MAX) {
          return print(taken);
        }
      }
    }

    private int print(QueueApi.Taken taken) throws CommandFailed {
      if (taken.jobs().isEmpty() && !output.json()) {
        throw new CommandFailed("no job waits in \"" + queue + "\"");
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

  /// A command about a job that a worker has.
  abstract static class OfReceipt extends OfQueue {
    @Parameters(
        index = "1",
        paramLabel = "RECEIPT",
        description = "What `dcore queue take` printed before the job.")
    String receipt = "";

    QueueApi.Attempt attempt() {
      return new QueueApi.Attempt(queue, receipt);
    }

    /// @param held whether the worker still had the job
    /// @param text for people
    int print(Record answer, boolean held, String text) throws CommandFailed {
      if (!held && !output.json()) {
        throw new CommandFailed(
            "job "
                + receipt
                + " is not yours any more: its time was over and another worker took it, or "
                + "it is done");
      }
      return output.line(answer, _ -> text) + (held ? 0 : 1);
    }
  }

  /// `dcore queue ack`.
  @Command(
      name = "ack",
      description = {
        "Says that a job is done.",
        "Exits 1 if the job went to another worker before, or is gone."
      })
  static final class Ack extends OfReceipt {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      QueueApi.Acked answer = agents.callStore(QueueApi.ACK, attempt());
      return print(answer, answer.acked(), "done");
    }
  }

  /// `dcore queue release`.
  @Command(name = "release", description = "Gives a job back, for its next attempt.")
  static final class Release extends OfReceipt {
    @Option(
        names = "--delay",
        paramLabel = "TIME",
        description = "Time before a worker may take it.")
    private Duration delay = Duration.ZERO;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      QueueApi.Released answer =
          agents.callStore(QueueApi.RELEASE, new QueueApi.Release(attempt(), delay, true));
      return print(answer, answer.released(), "released");
    }
  }

  /// `dcore queue extend`.
  @Command(name = "extend", description = "Keeps a job for longer.")
  static final class Extend extends OfReceipt {
    @Option(
        names = {"--visibility-timeout", "--time"},
        paramLabel = "TIME",
        defaultValue = "30s",
        description = "From now on, when other workers may take it (default: ${DEFAULT-VALUE}).")
    private Duration time = Duration.ZERO;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      QueueApi.Extended answer =
          agents.callStore(QueueApi.EXTEND, new QueueApi.Extend(attempt(), time));
      return print(answer, answer.extended(), "extended by " + SpanConverter.text(time.toMillis()));
    }
  }

  /// `dcore queue list`.
  @Command(
      name = "list",
      description = {
        "Lists the jobs of a queue, or all queues.",
        "Jobs come in the order in which workers get them."
      })
  static final class ListJobs extends AskingCommand {
    private static final int BODY_CHARACTERS = 60;

    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "QUEUE",
        description = "Name of the queue (default: all queues, with numbers of jobs).")
    private @Nullable String queue;

    @Option(names = "--dead", description = "Only jobs that have no attempt left.")
    private boolean dead;

    @Option(
        names = "--limit",
        paramLabel = "N",
        defaultValue = "100",
        description = "How many jobs at most, up to 1,000 (default: ${DEFAULT-VALUE}).")
    private int limit;

    @Option(
        names = "--after",
        paramLabel = "PLACE",
        description = "Continues after the page before, which ends with this option.")
    private @Nullable String after;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      if (queue == null) {
        var list = new QueueApi.ListQueues(after);
        return output.lines(agents.callStore(QueueApi.QUEUES, list), ListJobs::queues);
      }
      var list = new QueueApi.ListJobs(queue, dead, after, limit);
      return output.lines(agents.callStore(QueueApi.JOBS, list), ListJobs::jobs);
    }

    private static String queues(QueueApi.QueuePage listed) {
      List<QueueAnswer.Counts> queues = listed.queues();
      if (queues.isEmpty()) {
        return "no queue has jobs\n";
      }
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("QUEUE", "WAITING", "DELAYED", "TAKEN", "DEAD"));
      for (QueueAnswer.Counts each : queues) {
        String more = each.partial() ? "+" : "";
        rows.add(
            List.of(
                each.queue(),
                each.waiting() + more,
                each.delayed() + more,
                each.taken() + more,
                each.dead() + more));
      }
      String last = Output.quoted(queues.getLast().queue());
      return Output.table(rows)
          + (listed.more() ? "there are more: continue with --after " + last + "\n" : "");
    }

    private static String jobs(QueueApi.JobPage listed) {
      List<QueueApi.Listed> jobs = listed.jobs();
      if (jobs.isEmpty()) {
        return "no jobs found\n";
      }
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("JOB", "STATE", "ATTEMPT", "AGE", "DUE", "BODY"));
      for (QueueApi.Listed job : jobs) {
        long due = job.dueMillis();
        rows.add(
            List.of(
                String.valueOf(job.job()),
                job.state().name().toLowerCase(Locale.ROOT),
                job.attempt() + " of " + job.attempts(),
                seconds(job.ageMillis()),
                due == 0 ? "-" : "in " + seconds(due),
                body(job)));
      }
      String next = listed.next();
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

  /// A command about one job, or about all that are dead.
  abstract static class OfJobs extends OfQueue {
    @Parameters(index = "1", arity = "0..1", paramLabel = "JOB", description = "Number of the job.")
    @Nullable Long job;

    @Option(names = "--dead", description = "All dead jobs.")
    private boolean dead;

    /// @param all whether all jobs are meant
    /// @param hint names further choices
    void requireOneChoice(boolean all, String hint) throws CommandFailed {
      if (Stream.of(job != null, dead, all).filter(given -> given).count() != 1) {
        throw CommandFailed.usage("give the number of a job, or --dead for all dead ones" + hint);
      }
    }

    /// @param jobs how many were changed
    int print(Record answer, String verb, long jobs) throws CommandFailed {
      if (jobs == 0 && !output.json()) {
        throw new CommandFailed(
            dead
                ? "no job is dead"
                : job == null ? "the queue has no jobs" : "there is no such job");
      }
      return output.line(answer, _ -> verb + " " + Output.count(jobs, "job")) + (jobs == 0 ? 1 : 0);
    }
  }

  /// `dcore queue retry`.
  @Command(
      name = "retry",
      description = {
        "Gives dead jobs all their attempts again.",
        "Exits 1 if there is no such job."
      })
  static final class Retry extends OfJobs {
    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      requireOneChoice(false, "");
      QueueApi.Retried answer = agents.callStore(QueueApi.RETRY, new QueueApi.Retry(queue, job));
      return print(answer, "retried", answer.retried());
    }
  }

  /// `dcore queue delete`.
  @Command(
      name = "delete",
      description = {
        "Deletes a job in any state, all dead jobs, or all jobs.",
        "Exits 1 if there is no such job."
      })
  static final class Delete extends OfJobs {
    @Option(names = "--all", description = "All jobs, also those that workers have.")
    private boolean all;

    @Override
    public Integer call() throws CommandFailed, InterruptedException {
      requireOneChoice(all, ", or --all");
      QueueApi.Deleted answer =
          agents.callStore(QueueApi.DELETE, new QueueApi.Delete(queue, job, all));
      return print(answer, "deleted", answer.deleted());
    }
  }
}
