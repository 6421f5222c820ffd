package dev.dcore.sim.threads.patching;

import java.io.ByteArrayOutputStream;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.invoke.MethodHandleInfo;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rewrites a class file (JVMS 4) so that the calls selected by [Redirects] go to the simulator's
/// *hooks*, which are static methods of a generated bridge class.
///
/// A static call is redirected by changing only its constant pool entry. An instance call, or a
/// read of a static field, is overwritten with a static call of the same length. All code offsets
/// and stack maps therefore stay valid, and no other class has to be loaded.
///
/// Each constant starts with a one-byte tag, followed by these fields:
///
/// ```
/// constant             at offset 1        at offset 3
/// Fieldref, Methodref  class              name and type
/// NameAndType          name               descriptor
/// InvokeDynamic        bootstrap method   name and type
/// Utf8                 length             bytes
/// ```
public final class Redirected {
  private static final int POOL_COUNT_OFFSET = 8;
  private static final int CONSTANTS_MAX = 0xffff - 64;
  private static final int TABLE_SWITCH = 0xaa;
  private static final int LOOKUP_SWITCH = 0xab;
  private static final int WIDE = 0xc4;
  private static final int INCREMENT = 0x84;
  private static final int GET_STATIC = 0xb2;
  private static final int INVOKE_VIRTUAL = 0xb6;
  private static final int INVOKE_SPECIAL = 0xb7;
  private static final int INVOKE_STATIC = 0xb8;
  private static final int INVOKE_INTERFACE = 0xb9;
  private static final int[] INSTRUCTION_BYTES = new int[256];

  /// Common types whose hash code is computed from their contents. Calls to their `hashCode` need
  /// no hook, because only identity hash codes vary between runs.
  private static final List<String> HASHED_BY_VALUE =
      List.of(
          "java/lang/String",
          "java/util/List",
          "java/util/Set",
          "java/util/Map",
          "java/util/Map$Entry");

  static {
    for (Opcode each : Opcode.values()) {
      if (!each.isWide()) {
        INSTRUCTION_BYTES[each.bytecode()] = each.sizeIfFixed();
      }
    }
  }

  private final byte[] original;
  private final int[] poolOffsets;
  private final int poolEnd;
  private final ByteArrayOutputStream added = new ByteArrayOutputStream();
  private ByteBuffer bytes;
  private int poolCount;

  /// The constant pool index of the bridge class, or 0 if nothing has been redirected yet.
  private int bridge;

  /// A Bloom filter of the names of the redirected methods.
  private long nameFilter;

  /// Maps the constant pool index of each redirected instance method or field to the index of its
  /// hook.
  private int @Nullable [] hooks;

  private Redirected(byte[] original) {
    this.original = original;
    this.bytes = ByteBuffer.wrap(original);
    this.poolCount = readU2(POOL_COUNT_OFFSET);
    this.poolOffsets = new int[poolCount];
    int at = POOL_COUNT_OFFSET + Short.BYTES;
    for (int i = 1; i < poolCount; i++) {
      poolOffsets[i] = at;
      if (original[at] == PoolEntry.TAG_LONG || original[at] == PoolEntry.TAG_DOUBLE) {
        i++;
      }
      at += 1 + constantBytes(at);
    }
    this.poolEnd = at;
  }

  /// Redirects the given calls in a class file.
  ///
  /// @return the rewritten class file, or the same array if the class makes none of these calls
  public static byte[] apply(byte[] original, List<Redirects.Call> calls) {
    return calls.isEmpty() ? original : new Redirected(original).with(calls);
  }

  private byte[] with(List<Redirects.Call> calls) {
    for (Redirects.Call call : calls) {
      nameFilter |= bloomBit(call.method().length(), call.method().charAt(0));
    }
    for (int i = 1; i < poolOffsets.length && poolCount < CONSTANTS_MAX; i++) {
      int tag = poolOffsets[i] == 0 ? 0 : original[poolOffsets[i]];
      if (tag == PoolEntry.TAG_FIELDREF
          || tag == PoolEntry.TAG_METHODREF
          || tag == PoolEntry.TAG_INTERFACE_METHODREF) {
        redirect(i, calls);
      }
    }
    if (bridge == 0) {
      return original;
    }
    if (hooks != null) {
      changeMembers(hooks);
    }
    return ByteBuffer.allocate(original.length + added.size())
        .put(bytes.array(), 0, poolEnd)
        .put(added.toByteArray())
        .put(bytes.array(), poolEnd, original.length - poolEnd)
        .putShort(POOL_COUNT_OFFSET, (short) poolCount)
        .array();
  }

  private static long bloomBit(int length, int first) {
    return 1L << (length * 7 + first);
  }

  private void redirect(int method, List<Redirects.Call> calls) {
    int at = poolOffsets[method];
    int nameAndType = poolOffsets[readU2(at + 3)];
    int nameAt = poolOffsets[readU2(nameAndType + 1)];
    if ((nameFilter & bloomBit(readU2(nameAt + 1), original[nameAt + 3])) == 0) {
      return;
    }
    String name = text(readU2(nameAndType + 1));
    for (Redirects.Call call : calls) {
      if (!call.method().equals(name)) {
        continue;
      }
      String owner = ownerOf(method);
      String type = text(readU2(nameAndType + 3));
      if (owner.equals(call.owner()) || mayBeObjectMethod(method)) {
        redirect(method, call, type);
        return;
      }
    }
  }

  private void redirect(int method, Redirects.Call call, String type) {
    if (bridge == 0) {
      bytes = ByteBuffer.wrap(original.clone());
      bridge = add(PoolEntry.TAG_CLASS, addText(Bridge.NAME));
    }
    if (Bridge.has(call.hook().concat(type))) {
      bytes.putShort(poolOffsets[method] + 1, (short) bridge);
      bytes.putShort(poolOffsets[method] + 3, (short) addName(call.hook(), type));
    } else {
      hooks = hooks == null ? new int[poolOffsets.length] : hooks;
      String hookDescriptor =
          !type.startsWith("(")
              ? "()".concat(type)
              : "(L".concat(call.owner()).concat(";").concat(type.substring(1));
      hooks[method] = add(PoolEntry.TAG_METHODREF, bridge, addName(call.hook(), hookDescriptor));
    }
  }

  // ------------------------------------------------------------------------------ the instructions

  /// Walks the class file after the constant pool, and patches each Code attribute and the
  /// BootstrapMethods attribute. The offsets are those of JVMS 4.1 and 4.7.
  private void changeMembers(int[] targets) {
    int at = poolEnd + 6;
    at += 2 + 2 * readU2(at);
    for (int fieldsThenMethods = 0; fieldsThenMethods < 2; fieldsThenMethods++) {
      int members = readU2(at);
      at += 2;
      for (; members > 0; members--) {
        int attributes = readU2(at + 6);
        at += 8;
        for (; attributes > 0; attributes--) {
          if (text(readU2(at)).equals("Code")) {
            changeCode(at + 14, bytes.getInt(at + 10), targets);
          }
          at += 6 + bytes.getInt(at + 2);
        }
      }
    }
    int attributes = readU2(at);
    for (at += 2; attributes > 0; attributes--, at += 6 + bytes.getInt(at + 2)) {
      if (text(readU2(at)).equals("BootstrapMethods")) {
        changeReferences(at + 6, targets);
      }
    }
  }

  /// Redirects method references such as `Object::hashCode`. They have no call instruction: the
  /// target is the second of a bootstrap method's three arguments.
  private void changeReferences(int table, int[] targets) {
    ByteBuffer unpatched = ByteBuffer.wrap(original);
    int[] entries = new int[readU2(table)];
    for (int i = 0, at = table + 2; i < entries.length; i++, at += 4 + 2 * readU2(at + 2)) {
      entries[i] = at;
    }
    for (int site : poolOffsets) {
      if (site != 0
          && original[site] == PoolEntry.TAG_INVOKE_DYNAMIC
          && poolCount < CONSTANTS_MAX) {
        int entry = entries[readU2(site + 1)];
        int handle =
            readU2(entry + 2) == 3
                ? poolOffsets[Short.toUnsignedInt(unpatched.getShort(entry + 6))]
                : 0;
        if (handle != 0 && original[handle] == PoolEntry.TAG_METHOD_HANDLE) {
          changeReference(site, entry + 6, readU2(handle + 2), targets);
        }
      }
    }
  }

  private void changeReference(int site, int argument, int method, int[] targets) {
    if (targets[method] == 0) {
      return;
    }
    added.write(PoolEntry.TAG_METHOD_HANDLE);
    bytes.putShort(argument, (short) add(MethodHandleInfo.REF_invokeStatic, targets[method]));
    int nameAndType = poolOffsets[readU2(site + 3)];
    String type = text(readU2(nameAndType + 3));
    if (!type.startsWith("()")) {
      // The method reference is bound to a receiver, as in `x::hashCode`. That receiver now becomes
      // the hook's first argument, so the call site must declare exactly the hook's parameter type.
      String owner = mayBeObjectMethod(method) ? "java/lang/Object" : ownerOf(method);
      String widened = "(L".concat(owner).concat(";").concat(type.substring(type.indexOf(')')));
      bytes.putShort(site + 3, (short) addName(text(readU2(nameAndType + 1)), widened));
    }
  }

  /// Returns whether the call may resolve to `hashCode`, `notify` or `notifyAll` of `Object`.
  /// Comparing the class in the method reference (its *owner*) is not enough, because a compiler
  /// may name any subtype there.
  private boolean mayBeObjectMethod(int method) {
    return switch (nameAndTypeOf(method)) {
      case "hashCode()I" -> mayInheritHash(method);
      case "notify()V", "notifyAll()V" -> true;
      default -> false;
    };
  }

  /// Whether a `hashCode` call may reach `Object.hashCode`. javac names a class as the owner only
  /// if the class overrides the method, but other compilers may name any class.
  private boolean mayInheritHash(int method) {
    return !HASHED_BY_VALUE.contains(ownerOf(method))
        && (original[poolOffsets[method]] == PoolEntry.TAG_INTERFACE_METHODREF
            || !isCompiledFromJava());
  }

  private boolean isCompiledFromJava() {
    for (int i = poolOffsets.length - 1; i > 0; i--) {
      if (original[poolOffsets[i]] == PoolEntry.TAG_UTF8 && text(i).endsWith(".java")) {
        return true;
      }
    }
    return false;
  }

  private String nameAndTypeOf(int method) {
    int at = poolOffsets[readU2(poolOffsets[method] + 3)];
    return text(readU2(at + 1)).concat(text(readU2(at + 3)));
  }

  private String ownerOf(int method) {
    return text(readU2(poolOffsets[readU2(poolOffsets[method] + 1)] + 1));
  }

  private void changeCode(int start, int length, int[] targets) {
    for (int at = start; at < start + length; at += instructionBytes(start, at)) {
      int opcode = Byte.toUnsignedInt(original[at]);
      int hook = 0;
      if (opcode == GET_STATIC || opcode == INVOKE_VIRTUAL || opcode == INVOKE_INTERFACE) {
        hook = targets[readU2(at + 1)];
      } else if (opcode == INVOKE_SPECIAL && isObjectHashCode(readU2(at + 1), targets)) {
        int name = addName("identityHashCode", "(Ljava/lang/Object;)I");
        hook = add(PoolEntry.TAG_METHODREF, bridge, name);
      }
      if (hook != 0) {
        bytes.put(at, (byte) INVOKE_STATIC).putShort(at + 1, (short) hook);
        if (opcode == INVOKE_INTERFACE) {
          bytes.putShort(at + 3, (short) 0); // Fill the two leftover bytes with NOPs.
        }
      }
    }
  }

  private boolean isObjectHashCode(int method, int[] targets) {
    return targets[method] != 0
        && ownerOf(method).equals("java/lang/Object")
        && nameAndTypeOf(method).equals("hashCode()I");
  }

  private int instructionBytes(int start, int at) {
    int opcode = Byte.toUnsignedInt(original[at]);
    int operands = start + ((at - start + 4) & ~3);
    return switch (opcode) {
      case TABLE_SWITCH ->
          operands - at + 16 + 4 * (bytes.getInt(operands + 8) - bytes.getInt(operands + 4));
      case LOOKUP_SWITCH -> operands - at + 8 + 8 * bytes.getInt(operands + 4);
      case WIDE -> Byte.toUnsignedInt(original[at + 1]) == INCREMENT ? 6 : 4;
      default -> Math.max(1, INSTRUCTION_BYTES[opcode]);
    };
  }

  // ----------------------------------------------------------------------------- the constant pool

  private int readU2(int at) {
    return Short.toUnsignedInt(bytes.getShort(at));
  }

  private String text(int constant) {
    int at = poolOffsets[constant];
    return new String(original, at + 3, readU2(at + 1), StandardCharsets.ISO_8859_1);
  }

  /// Returns the size of a constant, excluding its tag.
  private int constantBytes(int at) {
    return switch (original[at]) {
      case PoolEntry.TAG_UTF8 -> 2 + readU2(at + 1);
      case PoolEntry.TAG_LONG, PoolEntry.TAG_DOUBLE -> 8;
      case PoolEntry.TAG_METHOD_HANDLE -> 3;
      case PoolEntry.TAG_CLASS,
          PoolEntry.TAG_STRING,
          PoolEntry.TAG_METHOD_TYPE,
          PoolEntry.TAG_MODULE,
          PoolEntry.TAG_PACKAGE ->
          2;
      default -> 4;
    };
  }

  private int addName(String name, String type) {
    return add(PoolEntry.TAG_NAME_AND_TYPE, addText(name), addText(type));
  }

  private int addText(String text) {
    int constant = add(PoolEntry.TAG_UTF8, text.length());
    added.writeBytes(text.getBytes(StandardCharsets.ISO_8859_1));
    return constant;
  }

  private int add(int tag, int... shorts) {
    added.write(tag);
    for (int each : shorts) {
      added.write(each >> 8);
      added.write(each);
    }
    return poolCount++;
  }
}
