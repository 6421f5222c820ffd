package dev.dcore.io.platform;

import dev.dcore.kernel.persistence.Disk;
import java.time.Duration;

/// The disk of a node, from its start to its end. The methods are those of
/// [dev.dcore.io.persistence.FileDisk].
public interface NodeDisk {
  Disk port();

  boolean syncFollows();

  void close(Runnable last);

  boolean awaitClosed(Duration most) throws InterruptedException;
}
