package dev.dcore.node.internal.crdt;

import static dev.dcore.node.internal.crdt.ReplicatedObject.WHOLE;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.Crdt;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.CrdtCustom;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.base.evolution.Defaults;
import java.io.IOException;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Presents a [ReplicatedObject] as a user-defined CRDT, whose states are merged with `join`.
///
/// A newer version of the user's class may have stored fields that this program's version lacks.
/// Overwriting that state would lose those fields. An update therefore leaves the state in place,
/// and stores its own result as a sibling (a concurrent value). Readers join all siblings. When a
/// program that knows every field makes an update, the siblings collapse into one state again.
public final class ReplicatedCustom<T extends Crdt<T>> extends CrdtCustom<T> {
  private final ReplicatedObject object;
  private final TypedValues<T> values;
  private final T initial;
  private final Defaults defaults;

  ReplicatedCustom(ReplicatedObject object, Class<T> type, T initial) {
    this.object = object;
    this.values = new TypedValues<>(object, type);
    this.initial = initial;
    this.defaults = new Defaults(initial, encodedOrNull(initial), values.reencoding());
  }

  @Override
  public T update(BiFunction<T, Writer, T> change, Consistency level)
      throws DcoreException, InterruptedException {
    Merges.Step step =
        (stored, localWriter) -> {
          T state = joinAll(stored);
          // A writer id can be reused only if the state includes that writer's last update. The
          // state includes an update if joining the two changes nothing.
          Writer writer = localWriter.writer(earlier -> state.join(decode(earlier)).equals(state));
          byte[] encodedResult = encode(state.join(change.apply(state, writer)));
          return Stream.concat(
                  Stream.of(encodedResult), values.statesWithUnknownFields(WHOLE, stored).stream())
              .toList();
        };
    return decode(object.merge(WHOLE, step, level));
  }

  @Override
  public T get(Consistency level) throws DcoreException, InterruptedException {
    return joinAll(object.read(WHOLE, level).values());
  }

  @Override
  public void clear(Consistency level) throws DcoreException, InterruptedException {
    object.clear(level);
  }

  @Override
  public Subscription onChange(Consumer<T> listener) {
    return object.onChange(item -> joinAll(item.values()), listener);
  }

  private T joinAll(List<byte[]> stored) throws DcoreException {
    T state = stored.isEmpty() ? initial : initial.join(decode(stored.getFirst()));
    for (int i = 1; i < stored.size(); i++) {
      state = join(state, decode(stored.get(i)));
    }
    return state;
  }

  /// Joins two states in both orders, and keeps the result that has more of its fields set.
  ///
  /// The order can matter when programs use different versions of the class. Suppose that an older
  /// program copied a set's element into its own state, and dropped a field that it does not know.
  /// Both states now hold the same write, so `join` keeps just one copy, and which one depends on
  /// the order. This method picks the order that keeps the complete copy.
  private T join(T left, T right) throws DcoreException {
    T forward = left.join(right);
    T backward = right.join(left);
    return forward.equals(backward) || dataScore(forward) >= dataScore(backward)
        ? forward
        : backward;
  }

  private int dataScore(T state) throws DcoreException {
    return defaults.dataScore(object.encode(state, values.type()));
  }

  private T decode(byte[] stored) throws DcoreException {
    try {
      return values.decode(WHOLE, defaults.complete(stored));
    } catch (IOException e) {
      throw values.unreadable(WHOLE, e);
    }
  }

  private byte[] encode(T state) throws DcoreException {
    try {
      return ReplicatedObject.requireValueFits(
          defaults.withNulls(object.encode(state, values.type())));
    } catch (IOException e) {
      throw ReplicatedObject.unencodable(e);
    }
  }

  /// Encodes the initial state, or returns null if the codec rejects it. In that case, missing
  /// fields get no defaults.
  private byte @Nullable [] encodedOrNull(T state) {
    try {
      return object.encode(state, values.type());
    } catch (DcoreException | RuntimeException _) {
      return null;
    }
  }
}
