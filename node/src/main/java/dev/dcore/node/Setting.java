package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A key of the [Configuration] with a type. Thread-safe.
public final class Setting<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Setting.class);

  /// It is kept in the history, and printed on a line. It may cite the value.
  private static final int REFUSAL_CHARS_MAX = 500;

  private static final String UNKNOWN =
      "its value is not known yet, because the store has not answered: the default is used";

  private final Configuration configuration;
  private final String key;
  private final SettingValues<T> values;
  private final Function<T, String> validator;
  private final List<Consumer<T>> listeners = new CopyOnWriteArrayList<>();
  private volatile T value;
  private volatile String problem = UNKNOWN;
  private volatile boolean known;

  Setting(
      Configuration configuration,
      String key,
      SettingValues<T> values,
      Function<T, String> validator) {
    this.configuration = configuration;
    this.key = key;
    this.values = values;
    this.validator = validator;
    this.value = values.initial();
    String refusal = judge(value);
    if (!refusal.isEmpty()) {
      throw new IllegalArgumentException("the default of \"" + key + "\" is refused: " + refusal);
    }
  }

  /// The value that is in effect, from this program's memory.
  public T get() {
    return value;
  }

  /// Whether this program has heard from the store what the key has. Until then, as in a cluster
  /// without a majority, [#get] returns the default, whatever is stored.
  public boolean known() {
    return known;
  }

  /// Why this program does not use the value that is in effect, or empty. Either the value is not
  /// [known][#known] yet; or it was set before this program started, which refuses it and goes on
  /// with the last good value or the default.
  public String problem() {
    return problem;
  }

  /// Changes it for all members. Afterwards [#get] returns this value, or a later one.
  ///
  /// @throws ChangeRefused when a member refuses it, or another change came first
  public void set(T next) throws KvStoreFailed, InterruptedException {
    try {
      var _ = configuration.set(key, values.write(next));
    } catch (IOException e) {
      throw new KvStoreFailed("the value cannot be written: " + e.getMessage(), false);
    }
  }

  /// Calls the listener with the value as it is, and after each change, one call at a time.
  ///
  /// @return ends it
  public Subscription onChange(Consumer<T> listener) {
    configuration.run(
        key,
        () -> {
          listeners.add(listener);
          listener.accept(value);
        });
    return () -> listeners.remove(listener);
  }

  /// Why the program cannot use these bytes, or empty.
  String refusal(byte[] bytes) {
    String whole = wholeRefusal(bytes);
    return whole.substring(0, Math.min(whole.length(), REFUSAL_CHARS_MAX));
  }

  private String wholeRefusal(byte[] bytes) {
    try {
      return judge(values.read(bytes));
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    } catch (Throwable e) {
      return "its validator failed: " + e;
    }
  }

  /// A validator that returns null has nothing against it.
  private String judge(T candidate) {
    return Objects.requireNonNullElse(validator.apply(candidate), "");
  }

  /// @param bytes null when the key has no value
  /// @return whether it has taken the value
  boolean apply(byte @Nullable [] bytes) {
    String refusal = bytes == null ? "" : refusal(bytes);
    if (!refusal.isEmpty()) {
      problem = refusal;
      known = true;
      LOG.warn(
          "the value of \"{}\" in the configuration is not used, because {}; {} is used instead",
          key,
          refusal,
          value);
      return false;
    }
    try {
      value = bytes == null ? values.initial() : values.read(bytes);
    } catch (IOException e) {
      throw new IllegalStateException("a value that was just read cannot be read", e);
    }
    problem = "";
    known = true;
    return true;
  }

  /// Calls the listeners with the value.
  void announce() {
    for (Consumer<T> listener : listeners) {
      try {
        listener.accept(value);
      } catch (RuntimeException e) {
        LOG.warn("a listener failed on the value of \"{}\"", key, e);
      }
    }
  }
}
