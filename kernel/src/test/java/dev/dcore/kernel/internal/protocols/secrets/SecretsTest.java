package dev.dcore.kernel.internal.protocols.secrets;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.identity.Crypto;
import dev.dcore.kernel.internal.identity.Keyring;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.wire.Fields;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
  private static final NodeId N1 = new NodeId(0, 1);
  private static final NodeId N2 = new NodeId(0, 2);

  @Test
  void differingBucketsRebuildACompactedPeer() throws MalformedFrame {
    Secrets own = Secrets.NONE.with(certificates(0, 500, 10), N1);
    Secrets peer = with(own, "access/bob", "1", N2).with(certificates(0, 1, 0), N2);
    peer = peer.compacted(peer.clock());

    long equal = peer.equalBuckets(own.bucketDigests());
    byte[] rest = peer.encodeWithout(equal);

    assertTrue(rest.length < peer.encode().length / 10);
    assertTrue(Arrays.equals(peer.encode(), own.completing(rest, equal).encode()));
  }

  /// The map keeps the live members, 1,100 that are gone but listed, and 1,100 reaped ones.
  @Test
  void thousandMembersWithLongNamesFitThroughReplacements() {
    int valueBytes =
        new Announced("n", "f".repeat(40), N1.toString(), "2030-01-01T00:00:00Z", true, "n")
            .value()
            .length;
    Secrets secrets = Secrets.NONE.with(certificates(0, 3_200, valueBytes), N1);
    for (int first = 0; first < 5_000; first += 250) {
      secrets = secrets.with(certificates(first + 3_200, 250, valueBytes), N1);
      secrets = secrets.with(certificates(first, 250, 0), N1);
      secrets = secrets.compacted(secrets.clock());
    }
    assertEquals(3_200, secrets.all(Secrets.CERTIFICATE).size());
  }

  private static SortedMap<String, byte[]> certificates(int first, int count, int valueBytes) {
    SortedMap<String, byte[]> entries = new TreeMap<>();
    for (int i = first; i < first + count; i++) {
      entries.put(Secrets.CERTIFICATE + "%063d".formatted(i), new byte[valueBytes]);
    }
    return entries;
  }

  @Test
  void theLaterVersionWinsInAnyMergeOrder() {
    Secrets first = with(Secrets.NONE, "a", "1", N2);
    List<Secrets> heard =
        new ArrayList<>(
            List.of(
                first,
                with(first, "a", "2", N1),
                // Concurrent with the previous write.
                with(first, "a", "3", N2),
                with(Secrets.NONE, "b", "1", N1),
                with(with(Secrets.NONE, "b", "1", N1), "b", "", N1)));
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      Collections.shuffle(heard, random);
      Secrets merged = Secrets.NONE;
      for (Secrets each : heard) {
        merged = random.nextBoolean() ? merged.merge(each) : each.merge(merged);
      }

      assertEquals("3", merged.text("a"));
      assertNull(merged.get("b"), "what was removed does not come back");
      assertSame(merged, merged.merge(heard.getFirst()));
    }
  }

  @Test
  void aBackupHasNoKeyAndNoUnknownEntry() {
    Secrets all = keys(1);
    for (String name : List.of("access/a", "revoked/1", "join/1", "of-a-later-release")) {
      all = with(all, name, "value", N1);
    }

    assertEquals(List.of("access/a", "revoked/1"), List.copyOf(all.forBackup().all("").keySet()));
  }

  @Test
  void aGrantStaysRevokedIfTheBackupOrTheDirectoryKnowsOfIt() {
    Secrets granted = with(keys(1), "access/a", "hash", N1);
    Secrets revoked = with(granted, "access/a", "", N2);
    for (Secrets later : List.of(revoked, revoked.compacted(revoked.clock()))) {
      assertNull(later.mergeBackup(granted.forBackup()).get("access/a"));
      assertNull(granted.mergeBackup(later.forBackup()).get("access/a"));
      assertArrayEquals(
          granted.get(Secrets.key(1)), granted.mergeBackup(later.forBackup()).get(Secrets.key(1)));
    }
  }

  @Test
  void aNodesOwnCopyRemovesNoJoinToken() {
    Secrets invited = with(keys(1), "join/1", "token", N1);
    Secrets compacted = invited.compacted(invited.clock());

    assertSame(compacted, compacted.mergeBackup(compacted.forBackup()));
  }

  @Test
  void digestsAreEqualOnlyForEqualSecrets() {
    Secrets one = with(with(Secrets.NONE, "a", "1", N1), "b", "1", N1);
    Secrets same = with(with(Secrets.NONE, "b", "1", N1), "a", "1", N1);
    Set<Long> digests =
        Set.of(
            one.digest(),
            with(one, "a", "1", N1).digest(),
            with(one, "a", "2", N1).digest(),
            with(one, "a", "1", N2).digest(),
            with(one, "c", "1", N1).digest());

    assertEquals(one.digest(), same.digest());
    assertEquals(5, digests.size());
  }

  @Test
  void encodingRoundTrips() throws Exception {
    Secrets secrets = with(with(Secrets.NONE, "a", "1", N1), "\u20ac", "", N2);

    Secrets read = Secrets.decode(secrets.encode());

    assertEquals(secrets.digest(), read.digest());
    assertEquals("1", read.text("a"));
    assertSame(secrets, secrets.merge(read));
    assertEquals(0, Secrets.decode(Secrets.NONE.encode()).digest());
  }

  @Test
  void aDeltaHasTheEntriesThatTheOtherReplicaLacks() {
    Secrets old = with(with(Secrets.NONE, "a", "1", N1), "b", "1", N1);
    Secrets newer = with(with(old, "b", "2", N1), "c", "1", N1);

    Secrets news = newer.since(old);

    assertEquals(Set.of("b", "c"), news.all("").keySet());
    assertEquals(newer.digest(), old.merge(news).digest());
    assertSame(Secrets.NONE, old.since(newer));
  }

  @Test
  void entriesAreFoundByPrefix() {
    Secrets secrets = Secrets.NONE;
    for (String name : List.of("a", "a/1", "a/2", "a/3", "a0", "b/1")) {
      secrets = with(secrets, name, "x", N1);
    }
    assertEquals(Set.of("1", "3"), with(secrets, "a/2", "", N1).all("a/").keySet());
  }

  @Test
  void aMalformedEntryIsRefused() {
    byte[] nameless = Fields.build(out -> out.writeUInt64(3, 1));
    byte[] withoutVersion = Fields.build(out -> out.writeString(1, "a"));
    for (byte[] entry : List.of(nameless, withoutVersion, new byte[] {1})) {
      byte[] bytes = Fields.build(out -> out.writeByteArray(1, entry));
      assertThrows(MalformedFrame.class, () -> Secrets.decode(bytes));
    }
  }

  /// The version cannot be incremented, but that must not crash the node.
  @Test
  void anEntryAtTheMaximumVersionCanStillBeWritten() throws Exception {
    byte[] entry =
        Fields.build(
            out -> {
              out.writeString(1, "a");
              out.writeUInt64(3, Long.MAX_VALUE);
            });
    Secrets last = Secrets.decode(Fields.build(out -> out.writeByteArray(1, entry)));

    assertEquals("1", with(last, "a", "1", N1).text("a"));
  }

  @Test
  void namesAndValuesHaveABound() {
    String most = "x".repeat(Secrets.ENTRY_BYTES_MAX);
    assertEquals(most, with(Secrets.NONE, most, most, N1).text(most));
    assertThrows(
        IllegalArgumentException.class, () -> with(Secrets.NONE, "a", most + "x", N1).text("a"));
    assertThrows(IllegalArgumentException.class, () -> with(Secrets.NONE, "", "1", N1));
  }

  @Test
  void aFullClusterRefusesMoreButStillShutsOutMembersAndChangesKeys() throws Exception {
    Secrets full = full("one/");
    assertThrows(IllegalArgumentException.class, () -> with(full, "more", "x".repeat(4_000), N1));

    assertEquals("now", with(full, Secrets.REVOKED + "1f", "now", N1).text(Secrets.REVOKED + "1f"));
    assertEquals("2", with(full, Secrets.KEY, "2", N1).text(Secrets.KEY));
    assertNull(with(full, "one/0", "", N1).get("one/0"));
    // Both sides of a partition may fill up independently.
    Secrets both = full.merge(full("two/"));
    assertEquals(both.digest(), Secrets.decode(both.encode()).digest());
    assertSame(both, both.merge(full("three/")), "it does not grow for ever");
  }

  private static Secrets full(String names) {
    TreeMap<String, byte[]> changes = new TreeMap<>();
    int bytes = 4_000 + names.length() + 3 + 40;
    for (int i = 0; i < Secrets.BYTES_MAX / bytes; i++) {
      changes.put(names + i, new byte[4_000]);
    }
    return Secrets.NONE.with(changes, N1);
  }

  @Test
  void theKeyringHasAllKeysAndTheOneThatIsUsed() {
    Secrets secrets = keys(1, 2, 255);
    secrets = with(secrets, Secrets.KEY, "2", N1);

    Keyring keyring = secrets.keyring(Protection.COMPLETE);

    assertEquals(Set.of(1, 2, 255), keyring.keys().keySet());
    assertArrayEquals(secrets.get("key/255"), keyring.keys().get(255));
    assertEquals(2, keyring.used());
  }

  @ParameterizedTest
  @EnumSource(Protection.class)
  void encryptionIsEnforcedInStages(Protection protection) {
    Secrets secrets = with(keys(1), Secrets.KEY, "1", N1);

    assertEquals(protection != Protection.COMPLETE, secrets.keyring(protection).plain());
    assertEquals(protection == Protection.PREPARED ? 0 : 1, secrets.keyring(protection).used());
  }

  /// A member can write a malformed entry by mistake, and every node builds its keyring from the
  /// entries on its event loop.
  @ParameterizedTest
  @ValueSource(strings = {"key/abc", "key/0", "key/256", "key/-1", "key/01", "key/+1", "key/"})
  void anInvalidKeyNumberIsIgnored(String name) {
    Secrets secrets = with(with(keys(2), Secrets.KEY, "2", N1), name, "x".repeat(32), N1);
    assertEquals(Set.of(2), secrets.keyring(Protection.COMPLETE).keys().keySet());
  }

  @Test
  void aKeyOfTheWrongLengthIsIgnored() {
    Secrets secrets = with(with(keys(2), Secrets.KEY, "1", N1), "key/1", "short", N1);

    Keyring keyring = secrets.keyring(Protection.COMPLETE);

    assertEquals(Set.of(2), keyring.keys().keySet());
    assertEquals(2, keyring.used());
  }

  /// This happens if one member activates a key while another removes it.
  @ParameterizedTest
  @ValueSource(strings = {"7", "abc", "", "99999999999"})
  void allFallBackToTheSameKeyIfTheActiveOneIsRemoved(String used) {
    Secrets secrets = with(keys(2, 3), Secrets.KEY, used, N1);
    assertEquals(2, secrets.keyring(Protection.COMPLETE).used());
  }

  @Test
  void withoutKeysThereIsNoneToUse() {
    Keyring keyring = Secrets.NONE.keyring(Protection.COMPLETE);
    assertEquals(0, keyring.used());
    assertTrue(keyring.keys().isEmpty());
  }

  @Test
  void aNodeWithARevokedCertificateIsShutOutUntilItHasAnother() {
    Secrets shown = with(keys(1), "certificate/n1", "5e1 " + N1 + " more", N1);
    Secrets revoked = with(shown, "revoked/5e1", N1.toString(), N2);
    Secrets another = with(revoked, "certificate/n1", "5e2 " + N1 + " more", N1);

    assertEquals(Set.of(), shown.keyring(Protection.COMPLETE).revoked());
    assertEquals(Set.of(N1), revoked.keyring(Protection.COMPLETE).revoked());
    assertEquals(Set.of(), another.keyring(Protection.COMPLETE).revoked());
  }

  @Test
  void compactionDropsTombstonesOfTokensAndCertificatesOnly() throws Exception {
    Secrets secrets = with(keys(1), "access/kept", "1", N1);
    for (String name : List.of("join/1", "access/a", "certificate/n", "key/2", "revoked/1", "x")) {
      secrets = with(with(secrets, name, "1", N1), name, "", N1);
    }

    Secrets compacted = secrets.compacted(secrets.clock());

    assertEquals(3, secrets.tombstones());
    assertEquals(0, compacted.tombstones());
    assertEquals("1", compacted.text("access/kept"));
    for (String name : List.of("key/2", "revoked/1", "x")) {
      assertNull(compacted.merge(with(Secrets.NONE, name, "1", N1)).get(name), name);
    }
    assertEquals(compacted.digest(), Secrets.decode(compacted.encode()).digest());
  }

  @Test
  void memberThatMissedACompactionRevivesNothing() {
    Secrets away = with(with(Secrets.NONE, "access/gone", "1", N1), "access/back", "old", N2);
    Secrets removed = with(with(away, "access/gone", "", N1), "access/back", "", N1);
    Secrets now = with(removed.compacted(removed.clock()), "access/back", "new", N1);

    for (Secrets merged : List.of(now.merge(away), away.merge(now), away.merge(now.since(away)))) {
      assertEquals(now.digest(), merged.digest());
      assertNull(merged.get("access/gone"));
      assertEquals("new", merged.text("access/back"));
    }
  }

  @Test
  void concurrentChangesSurviveACompaction() {
    Secrets all =
        with(with(with(keys(1), "access/a", "1", N1), "join/1", "1", N1), "join/1", "", N1);
    Secrets compacted = all.compacted(all.clock());
    Secrets beside = with(with(all, "access/a", "", N2), "access/b", "1", N2);

    for (Secrets merged :
        List.of(
            compacted.merge(beside), beside.merge(compacted), compacted.merge(beside.since(all)))) {
      assertEquals(Set.of("b"), merged.all("access/").keySet());
    }
  }

  private static Secrets keys(int... numbers) {
    TreeMap<String, byte[]> changes = new TreeMap<>();
    for (int number : numbers) {
      byte[] key = new byte[Crypto.KEY_BYTES];
      key[0] = (byte) number;
      changes.put(Secrets.key(number), key);
    }
    return Secrets.NONE.with(changes, N1);
  }

  private static Secrets with(Secrets before, String name, String value, NodeId writer) {
    TreeMap<String, byte[]> change = new TreeMap<>();
    change.put(name, value.getBytes(StandardCharsets.UTF_8));
    return before.with(change, writer);
  }
}
