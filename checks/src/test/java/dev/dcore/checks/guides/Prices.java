package dev.dcore.checks.guides;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.node.Dcore;
import dev.dcore.node.KeptTopic;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// Every named subscriber gets every acknowledged message, and none before one that was
/// acknowledged earlier.
final class Prices implements Guide {
  /// One run in four publishes messages near the page's size limit, in bursts, and about as many as
  /// the store can hold.
  private static final int LARGE_BYTES = 500_000;

  private static final int LARGE_MESSAGES = 45;
  private static final int BURST = 5;

  record Price(String item, int cents) {}

  private final Model model;
  private final Ledger messages;
  private final Map<String, Set<String>> heard = new TreeMap<>();

  /// For each message, the last one that was acknowledged when its call began.
  private final Map<String, String> predecessors = new TreeMap<>();

  private final boolean isBulky;
  private int largeLeft = LARGE_MESSAGES;

  Prices(Model model) {
    this.model = model;
    messages = model.ledger("message");
    isBulky = model.random().nextInt(4) == 0;
  }

  @Override
  public Program start(Reader reader) {
    return isBulky
        ? start(reader, byte[].class, this::bulk, bytes -> new String(bytes, 0, 8, UTF_8).trim())
        : start(reader, Price.class, id -> new Price(id, 350), Price::item);
  }

  private <T> Program start(
      Reader reader, Class<T> type, Function<String, T> message, Function<T, String> idOf) {
    KeptTopic<T> prices = reader.dcore().durableTopic("prices", type);
    String name = reader.isMember() ? "reports" : "billing";
    Set<String> ids = heard.computeIfAbsent(name, _ -> new TreeSet<>());
    Action deploy =
        reader.consumer(() -> prices.subscribe(name, (price, _) -> hear(name, idOf.apply(price))));
    return new Program(
        () -> {
          deploy.run();
          for (int left = isLargeDue() ? BURST : 1; left > 0; left--) {
            messages.record(
                id -> {
                  List<String> earlier = messages.acknowledged();
                  predecessors.put(id, earlier.isEmpty() ? id : earlier.getLast());
                  var _ = Dcore.await(prices.publish(message.apply(id)));
                });
          }
        },
        () -> messages.awaitAll(ids));
  }

  private boolean isLargeDue() {
    return isBulky && model.isEstablished() && largeLeft > 0;
  }

  /// Bytes are sent as they are, so they cost no encoding.
  private byte[] bulk(String id) {
    boolean isLarge = isLargeDue();
    largeLeft -= isLarge ? 1 : 0;
    return Arrays.copyOf(id.getBytes(UTF_8), isLarge ? LARGE_BYTES : 8);
  }

  private void hear(String subscriber, String id) {
    String earlier = predecessors.get(id);
    heard.get(subscriber).add(id);
    model.expect(
        heard.get(subscriber).contains(earlier) || !messages.acknowledged().contains(earlier),
        "the acknowledged message %s is lost: %s gets %s without it"
            .formatted(earlier, subscriber, id));
  }
}
