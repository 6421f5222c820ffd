package dev.dcore.sim.races;

import dev.dcore.sim.races.Variable.Place;
import dev.dcore.sim.races.Variable.Way;
import java.util.List;
import java.util.random.RandomGenerator;

/// A generated program in which one thread writes data and then a flag, and a later thread reads a
/// flag and then uses data. Each of the four accesses takes a random [Way].
///
/// @param race a pattern for the variable that must be reported, or an empty string
record Publication(String name, String source, String race) {
  /// What all programs share, and begin with.
  static final String PRELUDE =
      """
      import static java.lang.invoke.MethodHandles.*;
      import java.lang.invoke.VarHandle;
      import java.lang.invoke.VarHandle.AccessMode;
      import java.nio.*;
      import java.util.concurrent.*;
      import java.util.concurrent.atomic.*;
      """;

  static final String BASE =
      """
      public abstract class Base {
        static final sun.misc.Unsafe U;
        static {
          try {
            var field = sun.misc.Unsafe.class.getDeclaredField("theUnsafe");
            field.setAccessible(true);
            U = (sun.misc.Unsafe) field.get(null);
          } catch (Exception e) { throw new Error(e); }
        }
        abstract void first() throws Throwable;
        abstract void second() throws Throwable;
        public Object call() throws Exception {
          Thread other = Thread.ofPlatform().start(() -> {
            try { first(); } catch (Throwable e) { throw new Error(e); }
          });
          Thread.sleep(60_000);
          try { second(); } catch (Throwable e) { throw new Error(e); }
          other.join();
          return null;
        }
      }
      """;

  private static final List<String> RELEASING =
      List.of("VarHandle.releaseFence();", "VarHandle.fullFence();", "U.storeFence();");
  private static final List<String> ACQUIRING =
      List.of("VarHandle.acquireFence();", "VarHandle.fullFence();", "U.loadFence();");

  static Publication draw(String name, RandomGenerator random) {
    Variable flag = variable("flag", List.of(Place.values()), random.nextBoolean(), random);
    Variable data =
        variable("data", List.of(Place.INSTANCE, Place.STATIC, Place.ELEMENT), false, random);
    boolean isSameFlag = random.nextInt(8) > 0;
    boolean isSameData = random.nextInt(8) > 0;
    Way raise = pick(pick(flag.ways(true), random), random);
    Way see = pick(pick((isSameFlag ? flag : flag.neighbour()).ways(false), random), random);
    boolean hasFences = random.nextInt(3) == 0;
    // A fence on the wrong side of the access orders nothing.
    boolean fencesBefore = hasFences && random.nextInt(4) > 0;
    boolean fencesAfter = hasFences && random.nextInt(4) > 0;
    String release = hasFences ? pick(RELEASING, random) : "";
    String acquire = hasFences ? pick(ACQUIRING, random) : "";
    // The flag has a class of its own, because the accesses beside a fence are not checked.
    String source =
        """
      public class $ extends Base implements Callable<Object> {
        %s
        %s
        static class Flag {
          static void raise($ it) throws Throwable { %s }
          static void see($ it) throws Throwable { %s }
        }
        void first() throws Throwable { $ it = this; %s Flag.raise(it); }
        void second() throws Throwable { $ it = this; Flag.see(it); %s }
      }
      """
            .formatted(
                flag.declaration(),
                data.declaration(),
                fencesBefore ? release + raise.code() : raise.code() + release,
                fencesAfter ? see.code() + acquire : acquire + see.code(),
                plain(data, true, random),
                plain(isSameData ? data : data.neighbour(), random.nextBoolean(), random));
    boolean isOrdered =
        isSameFlag
            && raise.writes()
            && (raise.orders() || fencesBefore)
            && (see.orders() || fencesAfter || flag.isReference());
    boolean flagRaces = isSameFlag && raise.isPlain() && see.isPlain() && !hasFences;
    String race = flagRaces ? shown(flag) : isSameData && !isOrdered ? shown(data) : "";
    return new Publication(name, source.replace("$", name), race);
  }

  private static Variable variable(
      String name, List<Place> places, boolean isVolatile, RandomGenerator random) {
    Place place = pick(places, random);
    boolean isField = place == Place.INSTANCE || place == Place.STATIC;
    List<String> types =
        place == Place.BUFFER
            ? List.of("int", "long")
            : List.of("int", "long", "String", isField || place == Place.ELEMENT ? "short" : "int");
    return new Variable(name, place, pick(types, random), isField && isVolatile, random.nextInt(2));
  }

  private static String plain(Variable data, boolean writes, RandomGenerator random) {
    List<Way> ways = data.ways(writes).stream().flatMap(List::stream).filter(Way::isPlain).toList();
    return pick(ways, random).code();
  }

  private static String shown(Variable variable) {
    return variable.place() == Place.ELEMENT
        ? "\\S*"
            + variable.type()
            + "\\[\\] in "
            + (variable.name().equals("flag") ? "\\S+raise" : "\\S+(first|second)")
        : "\\S+\\." + variable.name() + variable.copy();
  }

  private static <T> T pick(List<T> options, RandomGenerator random) {
    return options.get(random.nextInt(options.size()));
  }
}
