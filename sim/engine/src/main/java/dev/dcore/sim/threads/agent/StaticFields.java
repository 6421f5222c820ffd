package dev.dcore.sim.threads.agent;

import java.lang.classfile.TypeKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the static fields of one class, final or not, without loading their types.
public final class StaticFields {
  /// A static field that is not a compile-time constant.
  public record Variable(String name, TypeKind kind) {}

  private final Class<?> type;
  private final List<Variable> variables;
  private final long[] offsets;

  public StaticFields(Class<?> type, List<Variable> variables) {
    this.type = type;
    this.variables = variables;
    this.offsets = new long[variables.size()];
    for (int i = 0; i < offsets.length; i++) {
      offsets[i] = Memory.raw().objectFieldOffset(type, variables.get(i).name);
    }
  }

  /// Sets a primitive field to `bits`, or a reference field to `reference`.
  public void set(int index, @Nullable Object reference, long bits) {
    Memory memory = Memory.raw();
    long offset = offsets[index];
    switch (variables.get(index).kind) {
      case REFERENCE -> memory.putReference(type, offset, reference);
      case LONG, DOUBLE -> memory.putLong(type, offset, bits);
      case INT, FLOAT -> memory.putInt(type, offset, (int) bits);
      case SHORT, CHAR -> memory.putShort(type, offset, (short) bits);
      case BYTE, BOOLEAN -> memory.putByte(type, offset, (byte) bits);
      case VOID -> throw new IllegalStateException("a field cannot have the type void");
    }
  }

  public void clear() {
    for (int i = 0; i < offsets.length; i++) {
      set(i, null, 0);
    }
  }
}
