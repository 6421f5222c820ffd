package dev.dcore.kernel.internal.store.access;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static dev.dcore.kernel.internal.store.access.Action.READ;
import static dev.dcore.kernel.internal.store.access.Action.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.internal.recipes.configuration.ConfigurationKeys;
import dev.dcore.kernel.internal.recipes.locks.TokenBase;
import dev.dcore.kernel.internal.recipes.resources.ResourceKeys;
import dev.dcore.kernel.internal.store.KvEra;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RightsTest {
  private static Rights writing(String scope) {
    return new Rights.Builder()
        .names(READ, Scope.parse(scope))
        .names(WRITE, Scope.parse(scope))
        .leases("billing")
        .build();
  }

  @Test
  void aPrefixCoversItsNamesOfEveryKindAndNoOthers() {
    Rights rights = writing("billing/");
    for (Kind kind : Kind.values()) {
      assertTrue(rights.allows(WRITE, kind, "billing/a"), kind::toString);
      assertFalse(rights.allows(READ, kind, "billing2"), kind::toString);
      assertFalse(Rights.NONE.allows(READ, kind, "billing/a"), kind::toString);
    }
    assertTrue(rights.allows(WRITE, Kind.MACHINES, "billing"));
    assertFalse(writing("queues:billing/").allows(READ, Kind.TOPICS, "billing/a"));
  }

  @Test
  void theProductsKeysFollowTheRightsOnTheirNames() {
    Rights rights = writing("billing/");
    assertTrue(rights.allows(WRITE, ConfigurationKeys.below("billing/rate")));
    assertFalse(rights.allows(READ, ConfigurationKeys.state("billing")));
    assertTrue(rights.allows(WRITE, ((KvOp.Delete) CatalogueKeys.remove("billing")).range()));
    assertTrue(rights.allows(READ, ResourceKeys.resource("billing/a")));
    assertFalse(rights.allows(WRITE, ResourceKeys.resource("billing/a")));
    assertTrue(rights.allows(READ, ((KvQuery.Get) KvEra.query()).key()));
    assertTrue(rights.allows(READ, TokenBase.key()));
    assertFalse(rights.allows(WRITE, TokenBase.key()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"keys:", "keys:dcore/", "d"})
  void noRightOnKeysReachesTheProductsOwn(String scope) {
    assertFalse(writing(scope).allows(READ, utf8("dcore/lock/a/w/1")));
    assertFalse(writing(scope).allows(WRITE, KeyRange.ALL));
    assertEquals(scope.equals("keys:"), writing(scope).allowsThroughEtcd(WRITE, KeyRange.ALL));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "election/scheduled%2Fbilling%2Fa.b/1",
        "scheduled/billing/a.b",
        "scheduled-run/billing/a.b",
        "vertx/billing/map/a/b",
        "lock/vertx:billing:a/w/1",
        "counter/vertx:billing:a"
      })
  void schedulesAndVertxClustersBelongToTheTeamOfTheirName(String stored) {
    byte[] key = utf8("dcore/" + stored);
    assertTrue(writing("billing/").allows(WRITE, key));
    assertTrue(writing("all:").allows(WRITE, key));
    assertEquals(!stored.contains("vertx"), writing("locks:billing/").allows(WRITE, key));
    for (String other : List.of("bill/", "billing/map/", "all:billing:", "keys:", "queues:")) {
      assertFalse(writing(other).allows(READ, key), other);
    }
  }

  @Test
  void onlyServicesIgnoreTheCaseOfAPrefix() {
    Rights rights = writing("Payments/");
    assertTrue(rights.allows(WRITE, Kind.SERVICES, "payments"));
    assertTrue(rights.allows(WRITE, ((KvOp.Delete) CatalogueKeys.remove("payments")).range()));
    assertFalse(rights.allows(READ, Kind.QUEUES, "payments/a"));
  }

  @Test
  void aHolderHasOnlyTheLeasesThatItWasGiven() {
    Rights rights = writing("billing/");
    Rights others = new Rights.Builder().leases("shop").build();
    long lease = rights.newLease(-1);
    assertTrue(rights.allowsLease(WRITE, lease));
    assertTrue(rights.allows(WRITE, utf8("dcore/guard/" + Long.toHexString(lease))));
    assertFalse(others.allows(WRITE, utf8("dcore/guard/" + Long.toHexString(lease))));
    assertFalse(others.allowsLease(READ, lease));
    assertFalse(rights.allowsLease(WRITE, 7));
    assertFalse(Rights.NONE.allowsLease(WRITE, 7));
  }

  @Test
  void rangesAgreeWithATestOfEachKey() {
    Random random = new Random(1);
    for (int round = 0; round < 2_000; round++) {
      Rights.Builder builder = new Rights.Builder();
      List<KeyRange> given = new ArrayList<>();
      for (int i = random.nextInt(5); i > 0; i--) {
        given.add(range(random));
        var _ = builder.keys(READ, given.getLast());
      }
      Rights rights = builder.build();
      KeyRange asked = range(random);
      List<KeyRange> parts = rights.readable(Kind.KEYS, asked);
      boolean covered = true;
      for (byte[] key : IntStream.range(0, 14).mapToObj(i -> new byte[] {(byte) i}).toList()) {
        boolean allowed = given.stream().anyMatch(each -> each.contains(key));
        assertEquals(allowed, rights.allows(READ, key));
        assertEquals(
            allowed && asked.contains(key), parts.stream().anyMatch(each -> each.contains(key)));
        covered &= allowed || !asked.contains(key);
      }
      assertEquals(covered, rights.allows(READ, asked));
    }
  }

  private static KeyRange range(Random random) {
    int from = random.nextInt(8);
    return new KeyRange(
        new byte[] {(byte) from}, new byte[] {(byte) (from + 1 + random.nextInt(5))});
  }

  @ParameterizedTest
  @ValueSource(strings = {"a/", "user:1", "queues:a", "keys:", "all:", "all:queues:a", "all:all:"})
  void aScopeIsShownAsItWasTyped(String text) {
    assertEquals(text, Scope.parse(text).toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "billing/*", "a\nb"})
  void aLikelyMistakeGrantsNothing(String text) {
    assertThrows(IllegalArgumentException.class, () -> Scope.parse(text));
  }

  @Test
  void anEmptyRangeOfEtcdNeedsTheRightOnItsFirstKey() {
    assertTrue(writing("a/").allowsThroughEtcd(WRITE, new KeyRange(utf8("a/1"), utf8("a/1"))));
    assertFalse(writing("a/").allowsThroughEtcd(WRITE, new KeyRange(utf8("b"), utf8("b"))));
  }

  @Test
  void etcdsUsersHaveTheKeysOfTheirRoles() throws Exception {
    var puts = new Accounts.Permission(false, true, utf8("a"), utf8("c"));
    var user = new Accounts.User("u", new byte[0], List.of("r"));
    var roles = List.of(new Accounts.Role("r", List.of(puts)));
    Accounts stored =
        Accounts.CODEC.decode(
            Accounts.CODEC.encode(new Accounts(1, true, List.of(user), roles, 0)));
    Rights rights = stored.rightsOf(stored.users().getFirst());
    assertTrue(rights.allows(WRITE, utf8("b")));
    assertFalse(rights.allows(READ, utf8("b")));
    assertFalse(rights.allows(WRITE, Kind.QUEUES, "b"));
  }
}
