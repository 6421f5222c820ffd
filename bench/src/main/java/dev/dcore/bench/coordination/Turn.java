package dev.dcore.bench.coordination;

import dev.dcore.bench.kv.KvMeasured;
import java.io.IOException;
import java.time.Duration;

/// One load through one client, for a while.
@FunctionalInterface
interface Turn {
  KvMeasured take(Duration time) throws IOException, InterruptedException;

  default KvMeasured warmUp(Duration time) throws IOException, InterruptedException {
    return take(time);
  }
}
