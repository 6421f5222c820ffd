package dev.dcore.node.json;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the mistakes that a codec suspects but cannot prove, once for each class. Thread-safe.
final class Suspicions {
  private static final Logger LOG = LoggerFactory.getLogger(Suspicions.class);

  private static final ClassValue<Set<String>> LOGGED =
      new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
          return ConcurrentHashMap.newKeySet();
        }
      };

  private Suspicions() {}

  /// @param suspicion must not depend on stored data, because each distinct text is remembered
  static void warnOnce(Class<?> type, String suspicion) {
    if (LOGGED.get(type).add(suspicion)) {
      LOG.warn("{}: {}", type.getName(), suspicion);
    }
  }
}
