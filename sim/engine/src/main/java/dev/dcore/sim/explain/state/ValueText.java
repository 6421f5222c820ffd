package dev.dcore.sim.explain.state;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.kernel.service.DurableRecord;
import dev.dcore.kernel.service.DurableValue;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Formats the value of one field. It uses the `toString` of the JDK's classes and of records.
/// Other objects show their fields, since their `toString` could change or hang the run. The cost
/// is bounded, because a replay formats a node after each of its steps.
final class ValueText {
  /// Formatting stops at this length, which is more than anyone reads.
  private static final int LENGTH_MAX = 2_000;

  private static final int DEPTH_MAX = 8;

  /// A longer sequence shows its first and its last elements, since logs change at their end.
  private static final int ELEMENTS_MAX = 40;

  private static final int FIRST_ELEMENTS = 10;

  /// Up to this many omitted elements show as a digest, so that a change among them is noticed.
  private static final int DIGESTED_MAX = 1_000;

  private static final ClassValue<Boolean> DESCRIBES_ITSELF =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          try {
            Method method = type.getMethod("toString");
            // The method that the compiler generates for a record would print identity hashes.
            boolean isGenerated = type.isRecord() && Modifier.isFinal(method.getModifiers());
            Class<?> owner = method.getDeclaringClass();
            return owner != Object.class && (isOpaque(owner) || (type.isRecord() && !isGenerated));
          } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
          }
        }
      };

  private final StringBuilder text = new StringBuilder();

  /// The objects that are being formatted, and the node's services, which are shown separately.
  private final Deque<Object> enclosing;

  private ValueText(List<?> services) {
    enclosing = new ArrayDeque<>(services);
  }

  static String of(@Nullable Object value, List<?> services) {
    ValueText formatter = new ValueText(services);
    try {
      formatter.append(value, 0);
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      formatter.text.append("<").append(e.getClass().getSimpleName()).append(">");
    }
    StringBuilder text = formatter.text;
    return ShownText.inline(
        text.length() <= LENGTH_MAX ? text.toString() : part(text, 0, LENGTH_MAX) + "…");
  }

  /// Like `subSequence`, but moves an end that would split a surrogate pair to the pair's start.
  static String part(CharSequence text, int from, int to) {
    IntUnaryOperator whole =
        at ->
            at > 0 && at < text.length() && Character.isLowSurrogate(text.charAt(at)) ? at - 1 : at;
    return text.subSequence(whole.applyAsInt(from), whole.applyAsInt(to)).toString();
  }

  /// Whether the fields of a class are not the user's business.
  static boolean isOpaque(Class<?> type) {
    ClassLoader loader = type.getClassLoader();
    return loader == null
        || loader.equals(ClassLoader.getPlatformClassLoader())
        || type.isHidden()
        || type.getName().startsWith("dev.dcore.kernel.")
        || type.getProtectionDomain().equals(ValueText.class.getProtectionDomain());
  }

  @SuppressWarnings("ReferenceEquality") // A user's equals may be slow, or may throw.
  static boolean same(Object first, @Nullable Object second) {
    return first == second;
  }

  private void append(@Nullable Object value, int depth) {
    if (value == null) {
      text.append("null");
    } else if (depth > DEPTH_MAX || enclosing.stream().anyMatch(each -> same(each, value))) {
      text.append("…");
    } else if (text.length() <= LENGTH_MAX) {
      enclosing.push(value);
      appendObject(value, depth + 1);
      enclosing.pop();
    }
  }

  private void appendObject(Object value, int depth) {
    switch (value) {
      case String string ->
          text.append('"').append(string, 0, Math.min(string.length(), LENGTH_MAX)).append('"');
      case byte[] bytes ->
          text.append("0x")
              .append(HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, LENGTH_MAX)));
      case Enum<?> constant -> text.append(constant.name());
      case Member member -> text.append(member.name());
      case DurableRecord<?> saved -> append(saved.get(), depth);
      case DurableValue saved -> append(saved.get(), depth);
      case Optional<?> maybe when maybe.isPresent() -> append(maybe.get(), depth);
      case Map.Entry<?, ?> entry -> {
        append(entry.getKey(), depth);
        text.append('=');
        append(entry.getValue(), depth);
      }
      case Map<?, ?> map -> appendAll("{", map.entrySet(), "}", depth);
      case Collection<?> all -> appendAll("[", all, "]", depth);
      case Object array when array.getClass().isArray() ->
          appendAll("[", new Elements(array), "]", depth);
      case Object other when DESCRIBES_ITSELF.get(other.getClass()) -> text.append(other);
      default -> appendFields(value, depth);
    }
  }

  private void appendFields(Object value, int depth) {
    Class<?> type = value.getClass();
    text.append(type.isHidden() ? "lambda" : type.getSimpleName());
    String separator = "[";
    for (var field : Fields.values(value).entrySet()) {
      text.append(separator).append(field.getKey()).append('=');
      append(field.getValue(), depth);
      separator = ", ";
    }
    text.append(separator.equals("[") ? "" : "]");
  }

  private void appendAll(String open, Collection<?> all, String close, int depth) {
    int omitted = Math.max(0, all.size() - ELEMENTS_MAX);
    List<@Nullable Object> last = new ArrayList<>();
    if (omitted > 0 && all instanceof SequencedCollection<?> sequence) {
      sequence.reversed().stream().limit(ELEMENTS_MAX - FIRST_ELEMENTS).forEach(last::addFirst);
    }
    text.append(open);
    String separator = "";
    var elements = all.iterator();
    for (int i = last.size(); i < ELEMENTS_MAX && elements.hasNext(); i++) {
      text.append(separator);
      append(elements.next(), depth);
      separator = ", ";
    }
    if (omitted > 0) {
      text.append(", … ").append(omitted).append(" more");
      appendDigest(elements, omitted <= DIGESTED_MAX ? omitted : 0, depth);
    }
    for (Object each : last) {
      text.append(", ");
      append(each, depth);
    }
    text.append(close);
  }

  private void appendDigest(Iterator<?> elements, int count, int depth) {
    int length = text.length();
    int digest = 0;
    for (int i = 0; i < count && elements.hasNext(); i++) {
      append(elements.next(), depth);
      digest = 31 * digest + text.substring(length).hashCode();
      text.setLength(length);
    }
    text.append(count == 0 ? "" : " #" + Integer.toHexString(digest));
  }

  /// An array of any type, as a list.
  private static final class Elements extends AbstractList<@Nullable Object> {
    private final Object array;

    Elements(Object array) {
      this.array = array;
    }

    @Override
    public @Nullable Object get(int index) {
      return Array.get(array, index);
    }

    @Override
    public int size() {
      return Array.getLength(array);
    }
  }
}
