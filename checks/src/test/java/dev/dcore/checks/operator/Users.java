package dev.dcore.checks.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.checks.operator.Complaint.Kind;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/// The programs on the members. They write keys, add to a replicated set and take turns at a lock,
/// and remember what was acknowledged. Simulated threads run one at a time, so this class needs no
/// lock.
final class Users {
  private static final String KEYS = "written/";
  private static final String SET = "added";
  private static final Duration TURN = Duration.ofSeconds(40);
  private static final Duration RETRY = Duration.ofSeconds(15);

  private final BiConsumer<Kind, String> complain;
  private final Set<String> written = new LinkedHashSet<>();
  private final Set<String> added = new LinkedHashSet<>();
  private final Map<Node, Thread> contenders = new LinkedHashMap<>();
  private final Map<Node, Grant> grants = new LinkedHashMap<>();
  private int calls;
  private long revision;
  private long token;

  /// What every running member had at the last check.
  private List<String> checkedWrites = List.of();

  private List<String> checkedUpdates = List.of();

  /// The writes before this call went to a store that has been replaced.
  private int firstKept;

  Users(BiConsumer<Kind, String> complain) {
    this.complain = complain;
  }

  void onStarted(Node node) {
    contenders.put(node, Thread.startVirtualThread(() -> contend(node)));
  }

  void onEnded(Node node) {
    grants.remove(node);
    Thread contender = contenders.remove(node);
    if (contender != null) {
      contender.interrupt();
    }
  }

  /// Writes a new key. One store numbers its writes in order, even across a restore.
  CompletableFuture<?> write(Node node) {
    int call = ++calls;
    String key = KEYS + call + "-on-" + node.name();
    long before = revision;
    return node.keyValues()
        .bytes()
        .put(key.getBytes(UTF_8), new byte[0])
        .thenAccept(
            stored -> {
              if (stored.revision() <= before) {
                complain.accept(
                    Kind.TWO_STORES,
                    "%s gets revision %d, after %d".formatted(key, stored.revision(), before));
              }
              revision = Math.max(revision, stored.revision());
              if (call >= firstKept) {
                written.add(key);
              }
            });
  }

  CompletableFuture<?> update(Node node) {
    String element = ++calls + "-on-" + node.name();
    return node.crdts()
        .set(SET)
        .addAsync(element, Consistency.MAJORITY)
        .thenRun(() -> added.add(element));
  }

  /// Waits until the node's replica has all acknowledged writes.
  static CompletableFuture<?> catchUp(Node node) {
    return node.keyValues().bytes().get(KEYS.getBytes(UTF_8), ReadLevel.FOLLOWER);
  }

  List<String> written() {
    return List.copyOf(written);
  }

  List<String> added() {
    return List.copyOf(added);
  }

  static List<String> missingWrites(Node node, List<String> expected) throws Exception {
    return without(expected, node.keyValues().list(KEYS).keySet());
  }

  static List<String> missingUpdates(Node node, List<String> expected) throws Exception {
    return without(expected, node.crdts().set(SET).elements());
  }

  void onChecked(List<String> writes, List<String> updates) {
    checkedWrites = writes;
    checkedUpdates = updates;
  }

  /// A majority of the voters is gone, and took what it had not passed on to the survivors.
  void onMajorityLost() {
    onRestore(checkedWrites);
    added.retainAll(checkedUpdates);
  }

  /// The old store has stopped. Whatever is acknowledged from now on must survive the restore.
  void onRestore(List<String> backedUp) {
    firstKept = calls + 1;
    written.clear();
    written.addAll(backedUp);
  }

  private void contend(Node node) {
    try {
      while (contenders.containsKey(node)) {
        takeTurn(node);
        Thread.sleep(RETRY);
      }
    } catch (InterruptedException _) {
      // The node has ended.
    }
  }

  private void takeTurn(Node node) throws InterruptedException {
    try (Grant grant = node.locks().lock("turn").acquire(Duration.ofMinutes(10))) {
      for (Node other : List.copyOf(grants.keySet())) {
        Grant earlier = grants.get(other);
        if (earlier != null && earlier.held() && grant.held()) {
          complain.accept(
              Kind.TWO_HOLDERS, node.name() + " gets the lock that " + other.name() + " holds");
        }
      }
      if (grant.held() && grant.fencingToken() <= token) {
        complain.accept(Kind.TWO_HOLDERS, node.name() + " gets a fencing token that is too low");
      }
      token = Math.max(token, grant.fencingToken());
      grants.put(node, grant);
      Thread.sleep(TURN);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception _) {
      // The store is out of reach, or the node is stopping.
    } finally {
      grants.remove(node);
    }
  }

  private static List<String> without(List<String> expected, Collection<String> found) {
    List<String> missing = new ArrayList<>(expected);
    missing.removeIf(found::contains);
    return missing;
  }
}
