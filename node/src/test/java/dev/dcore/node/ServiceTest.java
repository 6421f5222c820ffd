package dev.dcore.node;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a user-defined service on real nodes.
@Tag("real-time")
class ServiceTest {
  @TempDir private Path directory;

  /// Asks all members for their names.
  static final class Names implements Service {
    record AllNames() implements Question<List<String>> {}

    record Unanswered() implements Question<String> {}

    private final Host host;

    Names(String name, Host host) {
      this.host = host;
      host.serve(
          "name",
          (_, _, answer) -> answer.accept(new Outcome.Ok(name.getBytes(StandardCharsets.UTF_8))));
      host.answer(AllNames.class, (_, answer) -> askAll(answer));
    }

    private void askAll(Consumer<List<String>> answer) {
      List<Member> members = host.members();
      List<String> names = new ArrayList<>();
      for (Member member : members) {
        host.call(
            member.id(),
            "name",
            new byte[0],
            PATIENCE.toNanos(),
            outcome -> {
              names.add(
                  outcome instanceof Outcome.Ok(byte[] body)
                      ? new String(body, StandardCharsets.UTF_8)
                      : outcome.toString());
              if (names.size() == members.size()) {
                answer.accept(names.stream().sorted().toList());
              }
            });
      }
    }
  }

  @Test
  void servicesOfAllMembersAnswerEachOther() throws Exception {
    try (Node first = start("n1", host -> new Names("one", host));
        Node second = start("n2", host -> new Names("two", host), first.address().toString())) {
      second.awaitUp(PATIENCE);

      assertEquals(List.of("one", "two"), second.ask(new Names.AllNames()).join());
    }
  }

  @Test
  void questionThatNoServiceAnswersFails() throws Exception {
    try (Node node = start("n1", host -> new Names("one", host))) {
      CompletionException failed =
          assertThrows(CompletionException.class, () -> node.ask(new Names.Unanswered()).join());

      assertEquals("no service of this node answers Unanswered", failed.getCause().getMessage());
    }
  }

  @Test
  void questionThatIsNotAnsweredInTimeFails() throws Exception {
    Service.Factory silent =
        host -> {
          host.answer(Names.Unanswered.class, (_, _) -> {});
          return new Names("one", host);
        };
    try (Node node = start("n1", silent)) {
      var unanswered = node.ask(new Names.Unanswered(), Duration.ofMillis(1));

      assertInstanceOf(
          TimeoutException.class,
          assertThrows(CompletionException.class, unanswered::join).getCause());
      assertEquals(List.of("one"), node.ask(new Names.AllNames(), Duration.ofMinutes(1)).join());
    }
  }

  @Test
  void failingServiceStopsItsNodeWithTheReason() throws Exception {
    Service.Factory broken =
        host -> {
          host.answer(
              Names.Unanswered.class,
              (_, _) -> {
                throw new IllegalStateException("boom in a service");
              });
          return new Service() {};
        };
    try (Node node = start("n1", broken)) {
      CompletionException failed =
          assertThrows(CompletionException.class, () -> node.ask(new Names.Unanswered()).join());

      assertTrue(failed.getMessage().contains("boom in a service"), failed::getMessage);
      assertEquals(Phase.DOWN, node.phase());
      Throwable down = assertThrows(CompletionException.class, node.whenDown()::join).getCause();
      assertEquals("boom in a service", down.getCause().getMessage());
    }
  }

  @Test
  void serviceThatBeginsInItsConstructorIsRefused() {
    Service.Factory hasty =
        host -> {
          host.timers(_ -> {}).set("soon", 1);
          return new Service() {};
        };

    NodeFailed failed = assertThrows(NodeFailed.class, () -> start("n1", hasty));

    assertTrue(failed.getMessage().contains("not in its constructor"), failed::getMessage);
  }

  private Node start(String name, Service.Factory service, String... seeds) throws Exception {
    return Node.builder()
        .name(name)
        .dataDirectory(directory.resolve(name))
        .seeds(seeds)
        .service(service)
        .start();
  }
}
