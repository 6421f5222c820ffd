package dev.dcore.sim.script;

import dev.dcore.kernel.annotations.Internal;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/// The scripts that come with the simulator.
@Internal
public final class ShippedScripts {
  public static final List<String> NAMES =
      List.of(
          "crash-and-restart",
          "drain",
          "force-leave",
          "join",
          "join-and-leave",
          "pause-and-refute",
          "split-and-heal",
          "store-failover",
          "store-leases",
          "store-minority",
          "store-one-voter",
          "store-paused-leader",
          "store-power-loss",
          "store-voters",
          "tags",
          "wiped-disk-same-name");

  private ShippedScripts() {}

  /// Reads a bundled script.
  ///
  /// @return the file's content, or empty if no script has this name
  public static Optional<byte[]> read(String name) {
    if (!NAMES.contains(name)) {
      return Optional.empty();
    }
    try (InputStream file =
        ShippedScripts.class.getResourceAsStream("/scenarios/" + name + ".txt")) {
      return file == null ? Optional.empty() : Optional.of(file.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
