package dev.dcore.node.internal.coordination.configuration;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.node.Setting;
import dev.dcore.node.Subscription;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The value of one [dev.dcore.node.Setting] in this program, with its validator and listeners.
/// Thread-safe.
public final class SettingState<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Setting.class);

  /// The maximum length of a validation error message. A validator's message may be long, but has
  /// to be stored in the configuration history and printed on one line.
  private static final int REFUSAL_CHARS_MAX = 500;

  private static final String NOT_LOADED =
      "the value is not known yet because the store has not answered";

  private final Executor callbacks;
  private final String key;
  private final SettingValues<T> values;
  private final Function<T, String> validator;
  private final List<Consumer<T>> listeners = new CopyOnWriteArrayList<>();
  private volatile T value;
  private volatile @Nullable String problem = NOT_LOADED;

  /// Whether [#value] is a stored value, or the default of a key that was found to be unset.
  private volatile boolean known;

  private volatile boolean refused;

  /// The fields of the current value that this program's record type does not have.
  private volatile Set<String> unknownFields = Set.of();

  /// @param callbacks the executor that runs the validators and listeners of this key, one call at
  ///   a time
  SettingState(
      Executor callbacks, String key, SettingValues<T> values, Function<T, String> validator) {
    this.callbacks = callbacks;
    this.key = key;
    this.values = values;
    this.validator = validator;
    this.value = values.initial();
    Refusal refusal = runValidator(value);
    if (!refusal.isEmpty()) {
      throw new IllegalArgumentException(
          "the default of \"" + key + "\" is refused: " + refusal.sentence());
    }
  }

  public String key() {
    return key;
  }

  /// @throws IllegalStateException unless the value is [#known]
  public T value() {
    if (!known) {
      throw new IllegalStateException(
          "the setting \"" + key + "\" has no usable value: " + problem());
    }
    return value;
  }

  /// Returns whether the store has answered, even if with an invalid value or a denial.
  boolean isAnswered() {
    return known || refused;
  }

  /// Returns whether there is a value to use.
  public boolean known() {
    return known;
  }

  /// Returns why the stored value is not in use, or an empty string if there is no problem.
  public String problem() {
    return Objects.requireNonNullElse(problem, "");
  }

  /// Returns whether both have the same type, default and validator.
  boolean isDeclaredLike(SettingState<?> other) {
    return values.type().equals(other.values.type())
        && Objects.deepEquals(values.initial(), other.values.initial())
        && validator.equals(other.validator);
  }

  SettingValues<T> values() {
    return values;
  }

  public Subscription onChange(Consumer<T> listener) {
    AtomicBoolean subscribed = new AtomicBoolean(true);
    // Check the flag before each call: the subscription may be closed while other listeners are
    // still being notified of the same value.
    Consumer<T> guarded =
        next -> {
          if (subscribed.get()) {
            listener.accept(next);
          }
        };
    callbacks.execute(
        () -> {
          listeners.add(guarded);
          if (!subscribed.get()) {
            listeners.remove(guarded);
          } else if (known) {
            guarded.accept(value);
          }
        });
    return () -> {
      subscribed.set(false);
      listeners.remove(guarded);
    };
  }

  /// Validates an encoded value. Returns why this program cannot use it, or [Refusal#NONE] if it
  /// can.
  ///
  /// @param typedByHand whether a person may have typed the value. If so, an unknown field is
  ///   rejected as a typo, unless the current value already has that field.
  Refusal validate(byte[] bytes, boolean typedByHand) {
    try {
      return runValidator(
          values.read(bytes, field -> !typedByHand || unknownFields.contains(field)));
    } catch (IOException e) {
      return invalid(String.valueOf(e.getMessage()));
    } catch (Throwable e) {
      return invalid("its validator failed: " + e);
    }
  }

  private static Refusal invalid(String reason) {
    return new Refusal(
        ErrorCode.INVALID_ARGUMENT,
        reason.substring(0, Math.min(reason.length(), REFUSAL_CHARS_MAX)));
  }

  /// Runs the validator, which accepts a value by returning null or an empty string.
  private Refusal runValidator(T candidate) {
    String reason = validator.apply(candidate);
    return reason == null || reason.isEmpty() ? Refusal.NONE : invalid(reason);
  }

  /// Makes a stored value the current one, unless it is invalid.
  ///
  /// @param bytes the encoded value, or null if the key is unset
  /// @return whether the caller should notify the listeners
  boolean apply(byte @Nullable [] bytes) {
    Refusal refusal = bytes == null ? Refusal.NONE : validate(bytes, /* typedByHand= */ false);
    if (!refusal.isEmpty()) {
      refuse(refusal.sentence());
      return false;
    }
    Set<String> unknown = new LinkedHashSet<>();
    try {
      value =
          bytes == null ? values.initial() : values.read(bytes, field -> ignore(field, unknown));
    } catch (IOException e) {
      throw new IllegalStateException(
          "failed to decode a value that has just passed validation", e);
    }
    if (!unknownFields.containsAll(unknown)) {
      LOG.warn(
          "the value of \"{}\" in the configuration has fields that this program ignores: {}",
          key,
          unknown);
    }
    unknownFields = unknown;
    problem = null;
    known = true;
    return true;
  }

  /// Records why the stored value cannot be used. An earlier value stays in effect.
  void refuse(String reason) {
    problem = reason;
    refused = true;
    LOG.warn("the value of \"{}\" in the configuration is not used, because {}", key, reason);
  }

  private static boolean ignore(String field, Set<String> ignored) {
    ignored.add(field);
    return true;
  }

  /// Calls the listeners with the value.
  void notifyListeners() {
    for (Consumer<T> listener : listeners) {
      try {
        listener.accept(value);
      } catch (RuntimeException e) {
        LOG.warn("a listener failed on the value of \"{}\"", key, e);
      }
    }
  }
}
