package dev.dcore.cli.chaos;

import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.applications.ApplicationFiles;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.Codec;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.messaging.MessagingApi;
import dev.dcore.node.internal.messaging.ProtocolQuestions;
import dev.dcore.sim.check.model.Answers;
import dev.dcore.sim.history.GrowingHistory;
import dev.dcore.sim.history.HistoryPicture;
import dev.dcore.sim.history.SequentialModel;
import dev.dcore.sim.history.Verdict;
import dev.dcore.sim.service.ClientSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The workload of `dcore chaos random --protocol`. It sends the requests of the clients in the
/// protocol's `simulate` to real agents, and checks each answer against the same model.
///
/// The protocol may have been used before, while the model begins in its initial state. So a few
/// requests come first, one at a time, whose answers are not checked. Their writes bring the two
/// into step.
final class ProtocolWorkload {
  private static final int UNCHECKED = 30;

  /// These requests follow, still without faults, to show that model and protocol are in step.
  private static final int REHEARSED = 10;

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final long PAUSE_MILLIS_MAX = 40;

  /// The pause after an error. Each is an operation with an unknown outcome, which is costly.
  private static final long ERROR_PAUSE_MILLIS = 500;

  private static final long STEPS_MAX = 5_000_000;

  /// @param violation why the history failed its check, or empty
  record Results(int answered, int errors, String violation) {}

  /// The user's model, which also accepts [Unchecked#ANSWER].
  private record Lenient<S>(SequentialModel<S, Object, Object> model)
      implements SequentialModel<S, Object, Object> {
    @Override
    public S initial() {
      return model.initial();
    }

    @Override
    public @Nullable S apply(S state, Object input, @Nullable Object output) {
      return model.apply(state, input, output == Unchecked.ANSWER ? null : output);
    }

    @Override
    public Object part(Object input) {
      return model.part(input);
    }

    @Override
    public String describe(Object input, @Nullable Object output) {
      return model.describe(input, output == Unchecked.ANSWER ? null : output);
    }
  }

  private enum Unchecked {
    ANSWER
  }

  private final Path dataDirectory;
  private final ClientSetup workload;
  private final Choices choices;
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean running = true;

  // This field and the following ones are guarded by `this`, and so is the user's code.
  private final Answers<?, Object> answers;
  private final SequentialModel<?, Object, Object> model;
  private final GrowingHistory<?, Object, Object> history;
  private final long beganNanos = System.nanoTime();
  private int answered;
  private int errors;
  private @Nullable String lastError;
  private @Nullable String violation;

  @SuppressWarnings("unchecked") // The model gets only requests of its own workload.
  ProtocolWorkload(Path dataDirectory, ClusterFile cluster, long seed) throws CommandFailed {
    this.dataDirectory = dataDirectory;
    this.workload =
        ApplicationFiles.clients(dataDirectory, cluster.applications(), cluster.nodes().size());
    this.choices = Choices.seeded(seed, "protocol");
    this.answers = new Answers<>((SequentialModel<?, Object, ?>) workload.model(), List.of());
    this.model = new Lenient<>(answers);
    this.history = new GrowingHistory<>(model, STEPS_MAX);
  }

  /// Rehearses, and then starts the clients.
  ///
  /// @throws CommandFailed if the protocol fails without any fault
  void begin() throws CommandFailed, InterruptedException {
    Choice choice = choices.choice("rehearsal");
    Results soFar = results();
    while (soFar.answered < UNCHECKED + REHEARSED) {
      request(0, choice);
      soFar = results();
      if (!soFar.violation.isEmpty()) {
        System.err.println(ShownText.lines(soFar.violation));
        throw new CommandFailed(
            "the protocol disagrees with its model before any fault: fix it, or start a new"
                + " cluster if an earlier run has left state behind");
      } else if (soFar.errors > REHEARSED + soFar.answered) {
        throw new CommandFailed("the protocol does not answer: " + lastError());
      }
    }
    for (int client = 1; client <= workload.clients(); client++) {
      int number = client;
      Choice own = choices.choice("client-" + number);
      threads.add(
          Thread.ofPlatform()
              .daemon()
              .name("dcore-client-" + number)
              .start(() -> run(number, own)));
    }
  }

  /// Stops the clients.
  Results end() throws InterruptedException {
    running = false;
    for (Thread thread : threads) {
      thread.join();
    }
    synchronized (this) {
      if (violation == null) {
        judge(history.recheck());
      }
      if (violation == null && answered <= UNCHECKED + REHEARSED) {
        violation = "the protocol answered no request during the faults: " + lastError;
      }
      return results();
    }
  }

  private synchronized Results results() {
    return new Results(answered, errors, Objects.requireNonNullElse(violation, ""));
  }

  private synchronized @Nullable String lastError() {
    return lastError;
  }

  private void run(int client, Choice choice) {
    try {
      while (running && results().violation.isEmpty()) {
        request(client, choice);
        Thread.sleep(choice.between(1, PAUSE_MILLIS_MAX));
      }
    } catch (CommandFailed | InterruptedException | RuntimeException | AssertionError e) {
      synchronized (this) {
        violation = violation != null ? violation : "a client of the protocol has failed: " + e;
      }
    }
  }

  private void request(int client, Choice choice) throws CommandFailed, InterruptedException {
    List<ClusterFile.RecordedNode> nodes =
        ClusterFile.read(dataDirectory).map(ClusterFile::nodes).orElse(List.of()).stream()
            .filter(node -> node.serving(dataDirectory).isPresent())
            .toList();
    if (nodes.isEmpty()) {
      onError("no agent is running");
      return;
    }
    ClusterFile.RecordedNode node = nodes.get(choice.below(nodes.size()));
    Object question;
    GrowingHistory<?, Object, Object>.Call call;
    synchronized (this) {
      question = workload.requests().apply(choice);
      if (ProtocolQuestions.answerType(question.getClass()).equals(Object.class)) {
        // JSON would turn a Long into an Integer, and a record into a map.
        throw new CommandFailed(
            ProtocolQuestions.name(question.getClass())
                + " must name the type of its answer, as in Question<Long>");
      }
      answers.add(question, null);
      call = history.invoked(client, question, System.nanoTime() - beganNanos);
    }
    try {
      Object answer = Answers.of(ask(node, question));
      synchronized (this) {
        answers.add(question, answer);
        Object output = ++answered <= UNCHECKED ? Unchecked.ANSWER : answer;
        if (violation == null) {
          judge(call.returned(output, System.nanoTime() - beganNanos));
        }
      }
    } catch (IOException e) {
      onError(String.valueOf(e.getMessage()));
    }
  }

  private @Nullable Object ask(ClusterFile.RecordedNode node, Object question) throws IOException {
    var request =
        new MessagingApi.Question(
            ProtocolQuestions.name(question.getClass()),
            TIMEOUT,
            Codec.JSON_RECORDS.encode(question));
    byte[] response =
        Caller.of(node.client(dataDirectory).within(TIMEOUT.multipliedBy(2)))
            .call(MessagingApi.REQUEST, new MessagingApi.Ask(node.name(), request))
            .answer();
    return ProtocolQuestions.decodeAnswer(question.getClass(), response);
  }

  private void onError(String error) throws InterruptedException {
    synchronized (this) {
      errors++;
      lastError = error;
    }
    Thread.sleep(ERROR_PAUSE_MILLIS);
  }

  private void judge(Verdict verdict) {
    violation =
        switch (verdict) {
          case Verdict.Linearizable _ -> null;
          case Verdict.Violation found ->
              "the protocol is NOT linearizable: " + HistoryPicture.text(model, found);
          case Verdict.Unknown(Object _, long steps) ->
              "could not decide whether the protocol is linearizable within " + steps + " steps";
        };
  }
}
