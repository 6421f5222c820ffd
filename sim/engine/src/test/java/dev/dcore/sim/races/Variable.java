package dev.dcore.sim.races;

import java.lang.invoke.VarHandle.AccessMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// A variable of a generated program, and the source code of every way to reach it. The code refers
/// to the program's class as `$`, and to its instance as `it`.
///
/// @param copy 0 or 1, for two neighbours of the same kind
record Variable(String name, Place place, String type, boolean isVolatile, int copy) {
  enum Place {
    INSTANCE,
    STATIC,
    ELEMENT,
    BUFFER,
    ATOMIC,
    ATOMIC_ELEMENT
  }

  /// A statement that accesses the variable, and what its specification promises.
  ///
  /// @param orders whether a read acquires, or a write releases
  /// @param isPlain whether the access can race
  /// @param writes false for a comparison that fails
  record Way(String code, boolean orders, boolean isPlain, boolean writes) {
    Way(String code, boolean orders, boolean isPlain) {
      this(code, orders, isPlain, true);
    }
  }

  Variable neighbour() {
    return new Variable(name, place, type, isVolatile, 1 - copy);
  }

  boolean isReference() {
    return type.equals("String");
  }

  /// Declares the variable and its neighbour.
  String declaration() {
    String two = " %1$s0 = %2$s, %1$s1 = %2$s;";
    return switch (place) {
      case INSTANCE, STATIC ->
          (place == Place.STATIC ? "static " : "")
              + (isVolatile ? "volatile " : "")
              + "%2$s %1$s0, %1$s1;".formatted(name, type);
      case ELEMENT -> "final %2$s[] %1$s = new %2$s[2];".formatted(name, type);
      case BUFFER -> "final ByteBuffer" + two.formatted(name, "ByteBuffer.allocateDirect(8)");
      case ATOMIC -> "final " + atomic() + two.formatted(name, "new " + atomic() + "()");
      case ATOMIC_ELEMENT -> "final %2$sArray %1$s = new %2$sArray(2);".formatted(name, atomic());
    };
  }

  /// Returns the ways, in groups that use the same API.
  List<List<Way>> ways(boolean writes) {
    List<List<Way>> groups = new ArrayList<>();
    if (place == Place.ATOMIC || place == Place.ATOMIC_ELEMENT) {
      return List.of(ofAtomic(writes));
    }
    groups.add(ofHandle(writes, "%1$s.%2$s(%4$s)"));
    if (place != Place.BUFFER) {
      groups.add(ofHandle(writes, "%1$s.toMethodHandle(%3$s).invoke(%4$s)"));
      groups.add(
          ofHandle(writes, "varHandleInvoker(%3$s, %1$s.accessModeType(%3$s)).invoke(%1$s%5$s)"));
      groups.add(
          ofHandle(
              writes,
              "insertCoordinates(dropCoordinates(%1$s, 0, int.class), 0, 7%6$s).%2$s(%7$s)"));
      groups.add(asDeclared(writes));
    }
    if (place != Place.BUFFER && !type.equals("short")) {
      groups.add(ofUnsafe(writes));
    }
    if (place == Place.INSTANCE && isVolatile && !type.equals("short")) {
      groups.add(ofUpdater(writes));
    }
    return groups;
  }

  private List<Way> ofHandle(boolean writes, String format) {
    String handle =
        switch (place) {
          case INSTANCE -> "lookup().findVarHandle(" + member() + ")";
          case STATIC -> "lookup().findStaticVarHandle(" + member() + ")";
          case ELEMENT -> "arrayElementVarHandle(" + type + "[].class)";
          default -> "byteBufferViewVarHandle(" + type + "[].class, ByteOrder.nativeOrder())";
        };
    String coordinates =
        switch (place) {
          case INSTANCE -> ", it";
          case STATIC -> "";
          case ELEMENT -> ", it." + name + ", " + copy;
          default -> ", it." + name + copy + ", 0";
        };
    List<Way> ways = new ArrayList<>();
    for (AccessMode mode : AccessMode.values()) {
      String method = mode.methodName();
      if (isApplicable(method, writes) && !(isReference() && method.matches(".*(Add|Bit).*"))) {
        String values = values(method, writes);
        String all = coordinates + values;
        String code =
            format.formatted(
                handle, method, "AccessMode." + mode, rest(all), all, coordinates, rest(values));
        Way way = way(code, method, writes);
        boolean canRace = !isVolatile && place != Place.BUFFER;
        ways.add(new Way(way.code, way.orders, way.isPlain && canRace));
      }
    }
    return ways;
  }

  /// The ways in which the variable's declaration decides the mode.
  private List<Way> asDeclared(boolean writes) {
    String value = writes ? ", " + one() : "";
    String kind = writes ? "Setter(" : "Getter(";
    String reflect = writes ? ".set(" : ".get(";
    String direct = place == Place.ELEMENT ? "it." + name + "[" + copy + "]" : "it." + name + copy;
    List<String> codes = new ArrayList<>();
    codes.add(writes ? direct + " = " + one() : "var seen = " + direct);
    if (place == Place.ELEMENT) {
      codes.add("java.lang.reflect.Array" + reflect + "it." + name + ", " + copy + value + ")");
    } else if (place == Place.STATIC) {
      codes.add(field() + reflect + "null" + value + ")");
      codes.add("lookup().findStatic" + kind + member() + ").invoke(" + rest(value) + ")");
    } else {
      codes.add(field() + reflect + "it" + value + ")");
      codes.add("lookup().find" + kind + member() + ").invoke(it" + value + ")");
      codes.add("lookup().unreflect" + kind + field() + ").bindTo(it).invoke(" + rest(value) + ")");
    }
    return codes.stream().map(code -> new Way(code + ";", isVolatile, !isVolatile)).toList();
  }

  private List<Way> ofUnsafe(boolean writes) {
    String kind = isReference() ? "Object" : capitalized(type);
    String address =
        switch (place) {
          case INSTANCE -> "it, U.objectFieldOffset(" + field() + ")";
          case STATIC -> "U.staticFieldBase(%1$s), U.staticFieldOffset(%1$s)".formatted(field());
          default ->
              "it.%s, U.arrayBaseOffset(%2$s[].class) + %3$d * U.arrayIndexScale(%2$s[].class)"
                  .formatted(name, type, copy);
        };
    List<Way> ways = new ArrayList<>();
    for (String method :
        writes
            ? List.of("put#", "put#Volatile", "putOrdered#", "getAndSet#", "compareAndSwap#")
            : List.of("get#", "get#Volatile", "getAndSet#", "compareAndSwap#")) {
      String code =
          "U." + method.replace("#", kind) + "(" + address + values(method, writes) + ");";
      boolean isPlain = method.matches("...#");
      ways.add(new Way(code, !isPlain, isPlain && !isVolatile));
    }
    return ways;
  }

  private List<Way> ofUpdater(boolean writes) {
    String updater =
        "%sFieldUpdater.newUpdater($.class, %s\"%s%d\")."
            .formatted(atomic(), isReference() ? "String.class, " : "", name, copy);
    return List.of(writes ? "set" : "get", writes ? "lazySet" : "get", "compareAndSet", "getAndSet")
        .stream()
        .map(it -> new Way(updater + it + "(it" + values(it, writes) + ");", true, false))
        .toList();
  }

  private List<Way> ofAtomic(boolean writes) {
    String receiver = place == Place.ATOMIC ? "it." + name + copy : "it." + name;
    String index = place == Place.ATOMIC ? "" : ", " + copy;
    List<Way> ways = new ArrayList<>();
    for (AccessMode mode : AccessMode.values()) {
      String like = mode.methodName();
      if (isApplicable(like, writes) && !like.matches("getAnd.*(Add|Bit|Acquire|Release).*")) {
        String method =
            switch (like) {
              case "get", "set" -> like + "Plain";
              case "getVolatile", "setVolatile" -> like.substring(0, 3);
              case "weakCompareAndSet" -> like + "Volatile";
              default -> like;
            };
        String code = receiver + "." + method + "(" + rest(index + values(like, writes)) + ")";
        Way way = way(code, like, writes);
        ways.add(new Way(way.code, way.orders, false));
      }
    }
    if (writes) {
      String fails = rest(index + values("compareAndSet", false));
      ways.add(new Way(receiver + ".compareAndSet(" + fails + ");", false, false, false));
    }
    return ways;
  }

  private static boolean isApplicable(String method, boolean writes) {
    return method.contains("And") || method.startsWith(writes ? "set" : "get");
  }

  /// The table in the documentation of `VarHandle`.
  private static Way way(String call, String method, boolean writes) {
    boolean isPlain = method.equals("get") || method.equals("set");
    boolean isWeak = method.matches(".*(Opaque|Plain|" + (writes ? "Acquire" : "Release") + ")");
    String code = writes && method.startsWith("weak") ? "while (!(boolean) " + call + ")" : call;
    return new Way(code + ";", !isPlain && !isWeak, isPlain);
  }

  /// The values that a method takes, each after a comma.
  private String values(String method, boolean writes) {
    if (method.contains("ompareAnd")) {
      return ", "
          + (!writes ? one() : isReference() ? "(String) null" : "(" + type + ") 0")
          + ", "
          + one();
    }
    return writes || method.contains("And") ? ", " + one() : "";
  }

  private String one() {
    return isReference() ? "\"one\"" : "(" + type + ") 1";
  }

  private String member() {
    return "$.class, \"" + name + copy + "\", " + type + ".class";
  }

  private String field() {
    return "$.class.getDeclaredField(\"" + name + copy + "\")";
  }

  private String atomic() {
    return isReference() ? "AtomicReference" : type.equals("int") ? "AtomicInteger" : "AtomicLong";
  }

  private static String rest(String list) {
    return list.isEmpty() ? list : list.substring(", ".length());
  }

  private static String capitalized(String word) {
    return word.substring(0, 1).toUpperCase(Locale.ROOT) + word.substring(1);
  }
}
