package dev.dcore.kernel.internal.wire.encoding;

import dev.dcore.kernel.internal.base.Invariant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Maps an enum's constants to their wire codes. A code is an index into an explicit, append-only
/// list, so reordering the enum's source does not change it. Immutable.
public final class EnumCodes<E extends Enum<E>> {
  private final List<E> byCode;
  private final Map<E, Integer> codes;

  private EnumCodes(List<E> byCode) {
    this.byCode = byCode;
    this.codes = new EnumMap<>(byCode.getFirst().getDeclaringClass());
    for (int code = 0; code < byCode.size(); code++) {
      Invariant.check(codes.put(byCode.get(code), code) == null, "a constant is listed twice");
    }
    Invariant.check(
        byCode.size() == byCode.getFirst().getDeclaringClass().getEnumConstants().length,
        "every constant must have a code");
  }

  /// Creates the mapping for an enum.
  ///
  /// @param constants all constants of the enum. The first gets code 0, the second code 1, and so
  ///   on.
  @SafeVarargs
  @SuppressWarnings("varargs") // List.of copies the array and keeps no reference to it
  public static <E extends Enum<E>> EnumCodes<E> of(E... constants) {
    return new EnumCodes<>(List.of(constants));
  }

  public int code(E constant) {
    return Invariant.present(codes.get(constant), "every constant must have a code");
  }

  public E constant(long code) {
    if (code < 0 || code >= byCode.size()) {
      throw new IllegalArgumentException("unknown constant " + code);
    }
    return byCode.get((int) code);
  }
}
