package dev.dcore.samples;

import dev.dcore.node.LocalCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;

/// Programs for the race detector, in which one thread hands data to another through the store.
public final class OrderedByStore {
  private final long[] sum = new long[1];
  private final List<Integer> history = new ArrayList<>();
  private int count;

  public void signalsAfterItsChange() throws Exception {
    handOver(false);
  }

  public void signalsTooEarly() throws Exception {
    handOver(true);
  }

  private void handOver(boolean early) throws Exception {
    LocalCluster cluster = LocalCluster.start(1);
    cluster.heal();
    var keys = cluster.nodes().getFirst().keyValues();
    var receiver =
        new FutureTask<>(
            () -> {
              while (keys.get("signal").isEmpty()) {
                Thread.sleep(50);
              }
              return add();
            });
    Thread.ofPlatform().start(receiver);
    var _ = add();
    keys.put("signal", "");
    if (early) {
      var _ = add();
    }
    var _ = receiver.get();
  }

  private int add() {
    sum[0] += ++count;
    history.add(count);
    return count;
  }
}
