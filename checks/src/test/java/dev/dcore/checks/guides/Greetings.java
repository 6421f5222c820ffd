package dev.dcore.checks.guides;

import dev.dcore.node.Backlog;
import dev.dcore.node.Dcore;
import dev.dcore.node.Messages;
import dev.dcore.node.Topic;
import dev.dcore.node.client.DcoreClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// A request gets its own answer, a stream has no gap, and no request or plain message is handled
/// twice.
final class Greetings implements Guide {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  record Greet(String who) {}

  record Rows(int from) {}

  record Price(String item, int cents) {}

  private final Model model;
  private final Ledger requests;
  private final List<String> handled = new ArrayList<>();
  private int published;

  Greetings(Model model) {
    this.model = model;
    requests = model.ledger("request");
  }

  @Override
  public Program start(Reader reader) {
    Action others = reader.isMember() ? serve(reader.node().messages()) : asClient(reader);
    return new Program(
        () -> {
          requests.record(
              id -> {
                var answer =
                    reader
                        .dcore()
                        .requests()
                        .toMember(anyMember(), new Greet(id), String.class, TIMEOUT);
                model.expect(Dcore.await(answer).equals("hello " + id), "another's answer arrives");
              });
          others.run();
        },
        () -> requests.read(() -> handled));
  }

  private Action serve(Messages server) {
    var _ =
        server.on(
            Greet.class,
            (greet, _) -> {
              handled.add(greet.who());
              return "hello " + greet.who();
            });
    var _ =
        server.on(Rows.class, (rows, _) -> Stream.iterate(rows.from(), row -> row + 1).limit(9));
    var _ = server.on("echo", String.class, (text, _) -> text);
    Topic<Price> prices = server.topic("prices", Price.class);
    Set<Integer> heard = new TreeSet<>();
    var _ =
        prices.subscribe(
            Backlog.latest(Price::item),
            price -> model.expect(heard.add(price.cents()), price + " arrives twice"));
    return () -> {
      try (var rows = server.stream(anyMember(), new Rows(10), Integer.class, TIMEOUT)) {
        List<Integer> first = rows.limit(3).toList();
        model.expect(first.equals(List.of(10, 11, 12)), "a stream begins with " + first);
      }
      prices.publish(new Price("tea", ++published)).join();
      Unmet.unless(!heard.isEmpty(), "no plain message arrives");
    };
  }

  private Action asClient(Reader reader) {
    DcoreClient client = (DcoreClient) reader.dcore();
    return () -> {
      client.publish("prices", new Price("tea", ++published));
      var answer = client.requests().toMember(anyMember(), "echo", "hi", String.class, TIMEOUT);
      model.expect(Dcore.await(answer).equals("hi"), "another's answer arrives");
    };
  }

  private String anyMember() throws Unmet {
    List<Reader> members = model.members();
    Unmet.unless(!members.isEmpty(), "no member runs");
    return members.get(model.random().nextInt(members.size())).name();
  }
}
