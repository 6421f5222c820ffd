package dev.dcore.sim.threads.jvm;

import java.util.AbstractMap;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Lets a test look up the real JVM's properties and environment variables by name, but leaves them
/// out of listings. Frameworks iterate over both, so otherwise any unrelated entry would change the
/// run, even the property that replays a seed.
final class Unlisted {
  private Unlisted() {}

  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Properties reads without a lock too.
  static final class SystemProperties extends Properties {
    private static final long serialVersionUID = 1;

    private final Properties unlisted;

    SystemProperties(Properties unlisted) {
      this.unlisted = unlisted;
    }

    @Override
    public @Nullable String getProperty(String key) {
      return get(key) instanceof String value ? value : null;
    }

    @Override
    public @Nullable Object get(Object key) {
      return super.containsKey(key) ? super.get(key) : unlisted.get(key);
    }

    @Override
    public Object getOrDefault(Object key, Object fallback) {
      return super.getOrDefault(key, unlisted.getOrDefault(key, fallback));
    }

    @Override
    public boolean containsKey(Object key) {
      return get(key) != null;
    }

    @Override
    public synchronized @Nullable Object put(Object key, Object value) {
      Object previous = get(key);
      super.put(key, value);
      return previous;
    }

    @Override
    public synchronized @Nullable Object remove(Object key) {
      Object previous = get(key);
      super.remove(key);
      unlisted.remove(key);
      return previous;
    }
  }

  static final class Environment extends AbstractMap<String, String> {
    private final Map<String, String> listed;
    private final Map<String, String> unlisted;

    Environment(Map<String, String> listed, Map<String, String> unlisted) {
      this.listed = listed;
      this.unlisted = unlisted;
    }

    @Override
    public @Nullable String get(Object key) {
      return listed.containsKey(key) ? listed.get(key) : unlisted.get(key);
    }

    @Override
    public boolean containsKey(Object key) {
      return get(key) != null;
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
      return listed.entrySet();
    }
  }
}
