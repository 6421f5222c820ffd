package dev.dcore.checks.guides;

import dev.dcore.kernel.crdt.Counter;
import dev.dcore.kernel.crdt.Crdt;
import dev.dcore.node.CrdtSet;
import dev.dcore.node.Crdts;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// Entries with a time to live vanish. A custom type counts each update of a running member, and
/// none twice.
final class Presence implements Guide {
  record Latency(long worstMillis, Counter samples) implements Crdt<Latency> {
    @Override
    public Latency join(Latency other) {
      return new Latency(Math.max(worstMillis, other.worstMillis), samples.join(other.samples));
    }
  }

  private final Model model;
  private final Map<Reader, Integer> acknowledged = new LinkedHashMap<>();
  private int calls;

  Presence(Model model) {
    this.model = model;
  }

  @Override
  public Program start(Reader reader) {
    Crdts crdts = reader.dcore().crdts();
    CrdtSet online = crdts.set("online").expiringAfter(Duration.ofSeconds(1));
    var latency = crdts.custom("db", Latency.class, new Latency(0, Counter.ZERO));
    Map<String, Boolean> heard = new TreeMap<>();
    var _ = online.onChange(heard::put);
    return new Program(
        () -> {
          online.add(reader.name());
          long millis = ++calls;
          var _ =
              latency.update((now, writer) -> new Latency(millis, now.samples().adding(writer, 1)));
          acknowledged.merge(reader, 1, Integer::sum);
        },
        () -> {
          Unmet.unless(online.size() == 0, "an entry does not expire");
          Unmet.unless(heard.containsKey(reader.name()), "the listener misses an entry");
          Unmet.unless(!heard.containsValue(true), "the listener misses an expiry: " + heard);
          long samples = latency.get().samples().value();
          int least = model.members().stream().mapToInt(acknowledged::get).sum();
          model.expect(samples <= calls, samples + " samples come from " + calls + " calls");
          Unmet.unless(samples >= least, "only " + samples + " of " + least + " samples arrive");
        });
  }
}
