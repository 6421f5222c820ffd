package dev.dcore.kernel.internal.protocols.crdt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.Writer;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyframesTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final Keyframes keyframes = new Keyframes();

  @Test
  void aReplicaUsesTheLatestKeyframeThatItCovers() {
    for (int i = 1; i <= 3; i++) {
      keyframes.add(upTo(i), i, 0);
    }
    assertEquals(Optional.of(upTo(2)), usable(upTo(2), SECOND));
  }

  @Test
  void aKeyframeIsNotUsedWhileSomeMemberMayLackIt() {
    keyframes.add(upTo(1), 1, 0);
    assertEquals(Optional.empty(), usable(upTo(1), 1), "still spreading");
    assertEquals(Optional.empty(), usable(upTo(1), 60 * SECOND), "expired");
    keyframes.onMemberAppeared(1);
    assertEquals(Optional.empty(), usable(upTo(1), SECOND), "older than a member");
  }

  @Test
  void theLatestAreKeptInWhateverOrderTheyArrive() {
    for (int i = 100; i > 0; i--) {
      keyframes.add(upTo(i), i, 0);
    }
    assertEquals(Optional.of(upTo(100)), keyframes.find(Keyframes.digest(upTo(100))));
    assertEquals(Optional.empty(), keyframes.find(Keyframes.digest(upTo(1))));
  }

  private Optional<VersionVector> usable(VersionVector seen, long nowNanos) {
    return keyframes.usable(seen, nowNanos).map(Keyframes.Keyframe::vector);
  }

  private static VersionVector upTo(long counter) {
    return VersionVector.EMPTY.with(new Dot(Writer.of("n1"), counter));
  }
}
