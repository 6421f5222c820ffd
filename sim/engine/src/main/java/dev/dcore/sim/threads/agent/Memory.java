package dev.dcore.sim.threads.agent;

import java.lang.classfile.ClassFile;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.jspecify.annotations.Nullable;

/// Raw access to memory and fields. A generated subclass forwards each abstract method to the
/// method of the same name in the JDK's `Unsafe`.
///
/// Using method handles instead would cause infinite recursion. Linking a handle computes the
/// identity hashes of classes, which calls `IdentityHashes`, which in turn uses this class.
public abstract class Memory {
  private static final ClassDesc UNSAFE = ClassDesc.of("jdk.internal.misc.Unsafe");

  Memory() {}

  /// Returns the only instance. The simulator's Java agent must already have exported
  /// `jdk.internal.misc` to this module.
  public static Memory raw() {
    return Generated.INSTANCE;
  }

  public abstract int getInt(long address);

  public abstract void putInt(long address, int value);

  public abstract int getInt(Object owner, long offset);

  public abstract void putInt(Object owner, long offset, int value);

  public abstract long getLong(Object owner, long offset);

  public abstract long getLong(long address);

  abstract void putLong(Object owner, long offset, long value);

  abstract void putShort(Object owner, long offset, short value);

  abstract void putByte(Object owner, long offset, byte value);

  public abstract @Nullable Object getReference(Object owner, long offset);

  public abstract void putReference(Object owner, long offset, @Nullable Object value);

  public abstract boolean compareAndSetReference(
      Object owner, long offset, @Nullable Object expected, @Nullable Object value);

  /// Creates an object without calling a constructor.
  public abstract Object allocateInstance(Class<?> type);

  public abstract void ensureClassInitialized(Class<?> type);

  /// Returns a field's offset. This also works for a static field: pass the `Class` as the owner
  /// when accessing it.
  public abstract long objectFieldOffset(Class<?> type, String name);

  /// Whether the static initializer has yet to run.
  public abstract boolean shouldBeInitialized(Class<?> type);

  public abstract long arrayBaseOffset(Class<?> type);

  public abstract int arrayIndexScale(Class<?> type);

  abstract void copyMemory(
      @Nullable Object from, long fromOffset, @Nullable Object to, long toOffset, long bytes);

  public final byte[] read(long address, int count) {
    byte[] bytes = new byte[count];
    copyMemory(null, address, bytes, arrayBaseOffset(byte[].class), count);
    return bytes;
  }

  public final void write(long address, byte[] bytes, int count) {
    copyMemory(bytes, arrayBaseOffset(byte[].class), null, address, Math.min(count, bytes.length));
  }

  private static final class Generated {
    static final Memory INSTANCE;

    static {
      try {
        Class<?> type = MethodHandles.lookup().defineClass(subclass());
        INSTANCE = (Memory) type.getConstructor().newInstance();
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(e.toString(), e);
      }
    }

    private static byte[] subclass() {
      ClassDesc parent = ClassDesc.of(Memory.class.getName());
      return ClassFile.of()
          .build(
              ClassDesc.of(Memory.class.getName() + "OfUnsafe"),
              type -> {
                type.withFlags(ClassFile.ACC_PUBLIC | ClassFile.ACC_FINAL).withSuperclass(parent);
                ClassFiles.constructor(type, parent);
                for (Method method : Memory.class.getDeclaredMethods()) {
                  if (Modifier.isAbstract(method.getModifiers())) {
                    MethodTypeDesc signature = ClassFiles.describe(method);
                    type.withMethodBody(
                        method.getName(),
                        signature,
                        ClassFile.ACC_PUBLIC,
                        code -> {
                          code.invokestatic(UNSAFE, "getUnsafe", MethodTypeDesc.of(UNSAFE));
                          ClassFiles.load(code, signature, 1);
                          code.invokevirtual(UNSAFE, method.getName(), signature);
                          code.return_(TypeKind.from(signature.returnType()));
                        });
                  }
                }
              });
    }
  }
}
