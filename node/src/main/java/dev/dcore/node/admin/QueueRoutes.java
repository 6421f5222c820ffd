package dev.dcore.node.admin;

import static dev.dcore.node.admin.Routes.await;
import static dev.dcore.node.admin.Routes.json;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.queue.QueueAnswer;
import dev.dcore.kernel.queue.QueueMachine;
import dev.dcore.kernel.queue.QueuedJob;
import dev.dcore.node.Job;
import dev.dcore.node.JobOptions;
import dev.dcore.node.JobQueue;
import dev.dcore.node.Node;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/// Routes about queues of jobs. Bodies are passed on as they come.
final class QueueRoutes {
  /// Time for which a worker has a job unless it says otherwise, as in most other queues.
  static final long TIME_MILLIS = 30_000;

  /// Longer waits are several requests, so that a worker whose machine has vanished stops waiting.
  private static final long WAIT_MILLIS_MAX = 20_000;

  /// More than a year is refused by the store.
  private static final long MILLIS_MAX = Long.MAX_VALUE / 1_000_000;

  private static final int PAGE = 100;

  private static final Pattern RECEIPT = Pattern.compile("\\d{1,18}-\\d{1,18}");

  /// Jobs or messages of one page, in the form of an answer.
  static final int ANSWER_BYTES = 2 << 20;

  private final Node node;

  QueueRoutes(Node node, Routes routes) {
    this.node = node;
    routes.get("/v1/queue", List.of("after"), this::queues);
    routes.post(
        "/v1/queue/put",
        List.of("queue", "id", "delay", "attempts"),
        QueueMachine.BODY_BYTES_MAX,
        this::put);
    routes.post("/v1/queue/take", List.of("queue", "max", "time", "wait"), this::take);
    routes.post("/v1/queue/ack", List.of("queue", "receipt"), this::ack);
    routes.post(
        "/v1/queue/release", List.of("queue", "receipt", "delay", "counted"), this::release);
    routes.post("/v1/queue/extend", List.of("queue", "receipt", "time"), this::extend);
    routes.get("/v1/queue/jobs", List.of("queue", "dead", "after", "limit"), this::jobs);
    routes.delete("/v1/queue/jobs", List.of("queue", "job", "all"), this::delete);
    routes.post("/v1/queue/retry", List.of("queue", "job"), this::retry);
  }

  private JobQueue<byte[]> queue(Request request) throws RequestRefused {
    return node.queue(request.text("queue"), byte[].class);
  }

  private JsonObject named(Request request) throws RequestRefused {
    return GroupRoutes.named(node).with("queue", request.text("queue"));
  }

  private Answer put(Request request, byte[] body) throws RequestRefused {
    String id = request.textOr("id", "");
    JobOptions options = JobOptions.DEFAULT.withId(id).withDelay(millis(request, "delay", 0, 0));
    if (request.textOrNull("attempts") != null) {
      String refusal = "attempts must be a number above 0";
      options =
          options.withAttempts((int) request.number("attempts", 1, Integer.MAX_VALUE, refusal));
    }
    QueueAnswer.Added added = await(queue(request).add(body, options));
    return json(named(request).with("job", added.number()).with("added", added.added()));
  }

  private Answer take(Request request) throws RequestRefused, InterruptedException {
    String refusal = "max must be a number above 0";
    int max = (int) request.numberOr("max", 1, 1, Integer.MAX_VALUE, refusal);
    Duration wait = waiting(request);
    request.expectAnswer(ANSWER_BYTES);
    CompletableFuture<List<Job<byte[]>>> wanted =
        queue(request).take(max, millis(request, "time", 1, TIME_MILLIS), wait);
    request.onAbandoned(
        wait.isPositive(),
        () -> {
          if (!wanted.complete(List.of())) {
            var _ = wanted.thenAccept(jobs -> jobs.forEach(QueueRoutes::giveBack));
          }
        });
    List<Job<byte[]>> taken = await(wanted);
    return json(named(request).withEach("jobs", taken, QueueRoutes::taken));
  }

  /// If this fails, the job comes again after its time.
  private static void giveBack(Job<?> job) {
    var _ = job.giveBack();
  }

  static Duration waiting(Request request) throws RequestRefused {
    Duration wait = millis(request, "wait", 0, 0);
    if (wait.toMillis() > WAIT_MILLIS_MAX) {
      throw new RequestRefused(400, "wait must be at most " + WAIT_MILLIS_MAX + " milliseconds");
    }
    return wait;
  }

  private static JsonObject taken(Job<byte[]> job) {
    return new JsonObject()
        .with("job", job.number())
        .with("receipt", job.receipt())
        .withText("id", job.id())
        .with("attempt", job.attempt())
        .with("attempts", job.attempts())
        .withBytes("body", "encoding", job.bytes());
  }

  private static String receipt(Request request) throws RequestRefused {
    String receipt = request.text("receipt");
    if (!RECEIPT.matcher(receipt).matches()) {
      throw new RequestRefused(400, "receipt must be that of a taken job, like 17-23");
    }
    return receipt;
  }

  private Answer ack(Request request) throws RequestRefused {
    return json(named(request).with("acked", await(queue(request).ack(receipt(request)))));
  }

  private Answer release(Request request) throws RequestRefused {
    Duration delay = millis(request, "delay", 0, 0);
    JobQueue<byte[]> queue = queue(request);
    String receipt = receipt(request);
    boolean counted = flag(request, "counted", true);
    boolean released =
        await(counted ? queue.release(receipt, delay) : queue.giveBack(receipt, delay));
    return json(named(request).with("released", released));
  }

  private Answer extend(Request request) throws RequestRefused {
    Duration time = millis(request, "time", 1, TIME_MILLIS);
    return json(
        named(request).with("extended", await(queue(request).extend(receipt(request), time))));
  }

  private Answer retry(Request request) throws RequestRefused {
    JobQueue<byte[]> queue = queue(request);
    boolean all = request.textOrNull("job") == null;
    long retried = all ? await(queue.retryDead()) : count(await(queue.retry(job(request))));
    return json(named(request).with("retried", retried));
  }

  private Answer delete(Request request) throws RequestRefused {
    JobQueue<byte[]> queue = queue(request);
    boolean one = request.textOrNull("job") != null;
    boolean all = flag(request, "all", false);
    if (one && all) {
      throw new RequestRefused(400, "give either job or all=true");
    }
    long deleted =
        one
            ? count(await(queue.delete(job(request))))
            : await(all ? queue.deleteAll() : queue.deleteDead());
    return json(named(request).with("deleted", deleted));
  }

  private static boolean flag(Request request, String name, boolean missing) throws RequestRefused {
    return switch (request.textOr(name, String.valueOf(missing))) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new RequestRefused(400, name + " must be true or false");
    };
  }

  private static long count(boolean one) {
    return one ? 1 : 0;
  }

  private static long job(Request request) throws RequestRefused {
    return request.number("job", 1, Long.MAX_VALUE, "job must be the number of a job");
  }

  private Answer queues(Request request) throws RequestRefused {
    QueueAnswer.Queues found = await(node.queues(request.textOr("after", "")));
    return json(
        GroupRoutes.named(node)
            .withEach("queues", found.queues(), QueueRoutes::counts)
            .with("more", found.more()));
  }

  private static JsonObject counts(QueueAnswer.Counts counts) {
    return new JsonObject()
        .with("queue", counts.queue())
        .with("waiting", counts.waiting())
        .with("delayed", counts.delayed())
        .with("taken", counts.taken())
        .with("dead", counts.dead())
        .with("partial", counts.partial());
  }

  private Answer jobs(Request request) throws RequestRefused, InterruptedException {
    boolean dead = flag(request, "dead", false);
    byte[] last;
    try {
      last = HexFormat.of().parseHex(request.textOr("after", ""));
    } catch (IllegalArgumentException _) {
      throw new RequestRefused(400, "after must be what next was in the page before");
    }
    int limit = request.textOrNull("limit") == null ? PAGE : KvRoutes.limit(request);
    request.expectAnswer(ANSWER_BYTES);
    QueueAnswer.Jobs found = await(queue(request).list(dead, last, limit));
    return json(
        named(request)
            .withEach("jobs", found.jobs(), each -> job(each, found.nowNanos()))
            .withText("next", HexFormat.of().formatHex(found.last())));
  }

  private static JsonObject job(QueuedJob job, long nowNanos) {
    long due = Math.max(0, job.dueNanos() - nowNanos);
    return new JsonObject()
        .with("job", job.number())
        .with("state", job.state(nowNanos).name().toLowerCase(Locale.ROOT))
        .withText("id", job.id())
        .with("attempt", job.attempts())
        .with("attempts", job.attemptsMax())
        .with("ageMillis", (nowNanos - job.putNanos()) / 1_000_000)
        .with("dueMillis", due / 1_000_000)
        .withBytes("body", "encoding", job.body());
  }

  static Duration millis(Request request, String parameter, long least, long missing)
      throws RequestRefused {
    String bound = least + (least == 0 ? " or more" : " at least");
    String refusal = parameter + " must be a number of milliseconds, " + bound;
    return Duration.ofMillis(request.numberOr(parameter, missing, least, MILLIS_MAX, refusal));
  }
}
