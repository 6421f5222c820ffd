package dev.dcore.kernel.internal.protocols.secrets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// `LOST` is a node of the installation that wrote the backup.
final class RestoredSecretsTest {
  private static final NodeId LOST = new NodeId(0, 9);
  private static final NodeId N1 = new NodeId(0, 1);
  private static final NodeId N2 = new NodeId(0, 2);
  private static final long NOW = 1_800_000_000_000L;

  /// Release 0.4 only counts.
  private static final long UNDATED = 0;

  @Test
  void aGrantOfANewInstallationWinsAlsoAtAMemberThatHasOnlyTheBackup() {
    for (long saved : List.of(50L, NOW - 9, NOW + 9)) {
      for (long granted : List.of(UNDATED, NOW - 1)) {
        Secrets backup =
            with(with(Secrets.NONE, "b", "only", LOST, saved), "a", "old", LOST, saved);

        Secrets restored = with(Secrets.NONE, "a", "new", N1, granted).restored(backup, N1, NOW);

        assertEquals("new", backup.merge(restored).text("access/a"));
        assertEquals("only", restored.text("access/b"));
        assertTrue(restored.version("access/a") > backup.version("access/a"));
        assertEquals(restored.digest(), restored.restored(backup, N1, NOW).digest());
      }
    }
  }

  @Test
  void aDirectoryThatMissedARevocationDoesNotOutbidOneThatKnowsIt() throws Exception {
    Secrets stale = with(Secrets.NONE, "a", "new", N2, UNDATED);
    Secrets revoked = with(stale, "a", "", N1, UNDATED);
    for (long counted = 1; counted < 5; counted++) {
      Secrets backup = with(Secrets.NONE, "a", "old", LOST, counted);

      Secrets sent = Secrets.decode(stale.restored(backup, N2, NOW).encode());

      assertNull(revoked.restored(backup, N1, NOW).merge(sent).get("access/a"));
    }
  }

  @Test
  void aBackupThatIsKnownToBeLaterRevokes() {
    Secrets stale = with(with(Secrets.NONE, "a", "old", N1, UNDATED), "b", "kept", N1, UNDATED);
    Secrets revoked = with(stale, "a", "", N2, UNDATED);
    assertNull(stale.restored(revoked, N1, NOW).get("access/a"));
    assertNull(stale.restored(revoked.compacted(revoked.clock()), N1, NOW).get("access/a"));

    Secrets dated = with(Secrets.NONE, "a", "old", N1, NOW - 9);
    assertNull(dated.restored(with(dated, "a", "", LOST, NOW - 1), N1, NOW).get("access/a"));
  }

  @Test
  void theHorizonOfAnotherInstallationRemovesNoGrantHereAndNoMark() {
    Secrets own = with(with(Secrets.NONE, "a", "new", N1, UNDATED), "a/named", "1", N1, UNDATED);
    Secrets backup = with(Secrets.NONE, "b/named", "1", LOST, UNDATED).compacted(900);

    Secrets restored = own.compacted(own.clock()).restored(backup, N1, NOW);

    assertEquals(Set.of("a", "a/named", "b/named"), backup.merge(restored).all("access/").keySet());
  }

  private static Secrets with(Secrets old, String name, String value, NodeId writer, long millis) {
    return old.with(new TreeMap<>(Map.of("access/" + name, Bytes.utf8(value))), writer, millis);
  }
}
