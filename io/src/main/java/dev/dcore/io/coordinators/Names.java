package dev.dcore.io.coordinators;

import dev.dcore.kernel.internal.store.NamedRules;
import java.nio.charset.StandardCharsets;

/// Defines the keys under which locks, elections and the other coordination primitives are stored.
/// Names are escaped, so the keys of two primitives never overlap. A *contender* is a caller that
/// holds a lock or permit, or is waiting for it.
///
/// ```text
/// dcore/lock/NAME/w/ID        a contender for the write lock; the value is its program's name
/// dcore/lock/NAME/r/ID        a contender for the read lock
/// dcore/election/NAME/ID      a candidate
/// dcore/election/NAME/#ID     a holder of the shared lock that keeps the election leaderless
/// dcore/permits/NAME/ID       a contender for a semaphore permit
/// dcore/gate/NAME/ID          a contender that queues for a permit beside a program of 0.7
/// dcore/barrier/NAME/...      see StoreBarrier
/// dcore/counter/NAME          a counter's value, in decimal digits
/// dcore/group/NAME/PROGRAM    the tags of a group's participant
/// dcore/service/NAME/...      an instance of a service; see CatalogueKeys
/// dcore/guard/LEASE           rewritten so that a delayed request to queue fails; see Claim
/// dcore/config/...            see dev.dcore.kernel.internal.recipes.configuration.ConfigurationKeys
/// dcore/setting/...           settings that are replicated by gossip; see GossipConfiguration
/// ```
final class Names {
  private static final String ROOT = "dcore/";

  static final String GUARD = ROOT + "guard/";

  private Names() {}

  /// Returns the prefix of a primitive's keys. The prefix ends with a slash.
  ///
  /// @param kind the type of primitive, such as `lock`
  /// @throws IllegalArgumentException if the name is invalid
  static String prefix(String kind, String name) {
    String refusal = NamedRules.name("the name", name);
    if (!refusal.isEmpty()) {
      throw new IllegalArgumentException(refusal);
    }
    return ROOT + kind + "/" + escape(name) + "/";
  }

  /// Returns the start of `key` up to and including the type of primitive, such as `dcore/lock/`.
  static String kind(byte[] key) {
    String text = text(key);
    return text.substring(0, text.indexOf('/', ROOT.length()) + 1);
  }

  /// Escapes slashes, so that no primitive's prefix is a prefix of another's.
  static String escape(String name) {
    return name.replace("%", "%25").replace("/", "%2F");
  }

  static String unescape(String escaped) {
    return escaped.replace("%2F", "/").replace("%25", "%");
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
