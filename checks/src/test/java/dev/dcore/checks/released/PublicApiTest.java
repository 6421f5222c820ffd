package dev.dcore.checks.released;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.released.ExportedClasses;
import dev.dcore.kernel.released.PublicApi;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the API comparison reports each kind of breaking change and allows each kind of
/// compatible addition.
class PublicApiTest {
  /// Each row has a class body before the change, the body after it, and part of the expected
  /// message.
  private static final String BREAKS =
      """
      public class A {}                                 |                                                  | $A: is exported
      public class A {}                                 | class A {}                                       | $A: is exported
      public class A {}                                 | public final class A {}                          | can be extended
      public class A {}                                 | public abstract class A {}                       | can be instantiated
      public class A {}                                 | public class A { private A() {} }                | new(
      public static class A {}                          | public class A {}                                | new()
      public class A {}                                 | public interface A {}                            | is a class
      public class A<T> {}                              | public class A<T extends Number> {}              | is a class <T>
      public interface A {}                             | public sealed interface A {} record B() implements A {} | can be extended
      public sealed interface A {} record B() implements A {} | public interface A {}                      | is sealed
      public class A implements Cloneable {}            | public class A {}                                | extends Cloneable
      public record A(int a) {}                         | public record A(int a, int b) { public A(int a) { this(a, 0); } } | has the components
      public enum A { X, Y }                            | public enum A { X }                              | A Y
      public int f;                                     |                                                  | int f
      public int f;                                     | public long f;                                   | int f
      public int f;                                     | public final int f = 0;                          | int f
      public void m() {}                                |                                                  | void m()
      protected void m() {}                             |                                                  | protected void m()
      public void m() {}                                | protected void m() {}                            | void m()
      public void m() {}                                | public static void m() {}                        | void m()
      public void m() {}                                | public final void m() {}                         | void m()
      public void m(int a) {}                           | public void m(long a) {}                         | void m(int)
      public void m(int a) {}                           | public void m(int a, int... b) {}                | void m(int)
      public void m(int... a) {}                        | public void m(int[] a) {}                        | void m(int...)
      public Object m() { return 1; }                   | public Integer m() { return 1; }                 | Object m()
      public void m(Iterable<Long> a) {}                | public void m(Iterable<Byte> a) {}               | m(Iterable<Long>)
      public void m() {}                                | public void m() throws Exception {}              | void m()
      public void m() throws Exception {}               | public void m() {}                               | m() throws Exception
      class B { public void m() {} } public class A extends B {} | class B {} public class A extends B {}  | $A: void m()
      public interface A {}                             | public interface A { void m(); }                 | never requires m()
      public interface A {}                             | public interface A extends Runnable {}           | never requires run()
      public interface A { default void m() {} }        | public interface A { void m(); }                 | never requires m()
      public abstract class A {}                        | public abstract class A { abstract void m(); }   | never requires m()
      public @interface A {}                            | public @interface A { int a(); }                 | never requires a()
      public final class A {}                           | public abstract class A {} | can be instantiated
      public final class A { A() {} }                   | public interface A {} | is a class
      public interface A {}                             | public abstract class A {} | is an interface
      public record A() {}                              | public abstract class A {} | has the components
      public static void m() {}                         | public void m() {} | static void m()
      public static int f;                              | public int f; | static int f
      public int f;                                     | public static int f; | int f
      public class A { public static void m() {} }      | interface B { static void m() {} } public class A implements B {} | static void m()
      public class A { public int f; }                  | class B { public int f; } public class A extends B { private int f; } | int f
      public class B {} public class A extends B {}     | public class B {} public class A {} | $A: extends
      public static class A { public A(Iterable<Long> a) {} } | public class A { public A(Iterable<Long> a) {} } | new(Iterable<Long>)
      public <T> void m(T a) {}                         | public <T extends Number> void m(T a) {} | <T> void m(T)
      public class A<T extends Number> { public void m(T a) {} } | class B<T> { public void m(T a) {} } public class A<T extends Number> extends B<T> {} | void m(T)
      class B<T extends Number> { public T[] f; } public class A extends B<Long> {} | class B<T> { public T[] f; } public class A extends B<Long> {} | T[] f
      interface B { Object m(); } public final class A implements B { public Long m() { return 1L; } } | public final class A { public Long m() { return 1L; } } | Object m()
      public abstract class A { public void m() {} }    | public abstract class A { public abstract void m(); } | never requires m()
      public interface A { Object m(); }                | interface B { Object m(); } public interface A extends B { Long m(); } | never narrows m()
      public class A { public Object m() { return 1; } } | interface B { Object m(); } public class A implements B { public Long m() { return 1L; } } | never narrows m()
      public class A {}                                 | public class A { public final String toString() { return ""; } } | never forbids overriding toString()
      public class B { public void m() {} } public class A extends B {} | public class B { public void m() {} } public class A extends B { public final void m() {} } | never forbids overriding m()
      public class B { B() {} protected void m() {} } public class A extends B {} | public class B { B() {} } public class A extends B {} | $A: protected void m()
      public class B { B() {} public void m() {} } public class A extends B {} | public class B { B() {} public final void m() {} } public class A extends B {} | $A: void m()
      """;

  private static final String ADDITIONS =
      """
                                                        | public class A {} public int f; public void m() {}
      public class A {}                                 | public class A extends Exception implements Cloneable {}
      public final class A { public final void m() {} } | public class A { public void m() {} }
      public final void m() {}                          | public void m() {}
      public enum A { X }                               | public enum A { W, X, Y {} }
      public interface A {}                             | public interface A { default void m() {} static void n() {} }
      public interface A { void m(); }                  | public interface A { default void m() {} }
      public interface A { void m(); }                  | public interface B { void m(); } public interface A extends B {}
      public class A { public void m() {} }             | class B { public void m() {} } public class A extends B {}
      public final class A { public Object m() { return 1; } } | interface B { Object m(); } public final class A implements B { public Long m() { return 1L; } }
      public final class A { A() {} public void m() {} } | public abstract class A { protected A() {} public abstract void m(); }
      public class A<T> { public void m(T a) {} }       | class B<T> { public void m(T a) {} } public class A<T> extends B<T> {}
      public class A { public final String toString() { return ""; } } | public class A { public final String toString() { return ""; } public final void m() {} }
      public interface A { Object m(); } public interface B extends A { Long m(); } | public interface A { Object m(); } public interface B extends A { Long m(); } public interface C extends B {}
      public sealed interface A {} record B() implements A {} | public sealed interface A { int c(); } record B(int c) implements A {} public record C(int c) implements A {}
      public @interface A {}                            | public @interface A { int a() default 0; }
      public void m(int[] a) {}                         | public void m(int... a) {}
      public void m() {}                                | public synchronized void m() throws IllegalStateException {}
      void m() {} private int f; class A {}             |
      """;

  @TempDir private Path directory;

  @TestFactory
  Stream<DynamicTest> breaksAreFoundAndAdditionsAllowed() throws Exception {
    List<String[]> rows = (BREAKS + ADDITIONS).lines().map(line -> line.split("\\|", -1)).toList();
    PublicApi before = compile("before", rows, row -> row[0], "exports dropped;");
    PublicApi after = compile("after", rows, row -> row[1], "exports dropped to java.base;");
    List<String> breaks = after.breaks(before.promises());

    List<DynamicTest> tests = new ArrayList<>();
    for (int i = 0; i < rows.size(); i++) {
      String[] row = rows.get(i);
      String type = "kept.Row" + i;
      String found =
          breaks.stream().filter(each -> each.matches(type + "[$:].*")).collect(joining("\n"));
      tests.add(
          DynamicTest.dynamicTest(
              row[0].strip() + " -> " + row[1].strip(),
              row.length == 2
                  ? () -> assertEquals("", found)
                  : () -> assertTrue(found.contains(row[2].strip()), found)));
    }
    tests.add(
        DynamicTest.dynamicTest(
            "a package that is not exported to everyone",
            () -> assertTrue(breaks.contains("dropped.A: is exported"), breaks::toString)));
    return tests.stream();
  }

  private PublicApi compile(
      String version, List<String[]> rows, Function<String[], String> body, String export)
      throws Exception {
    Path sources = Files.createDirectory(directory.resolve(version));
    Files.writeString(
        sources.resolve("module-info.java"), "module m { exports kept; " + export + " }");
    Files.writeString(sources.resolve("A.java"), "package dropped; public class A {}");
    for (int i = 0; i < rows.size(); i++) {
      Files.writeString(
          sources.resolve("Row" + i + ".java"),
          "package kept; public class Row" + i + " { " + body.apply(rows.get(i)) + " }");
    }
    Path classes = directory.resolve(version + "-classes");
    Javac.compile(sources, classes);
    // Left open because reflection loads classes lazily. A directory loader holds no open files.
    URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()});
    return new PublicApi(ExportedClasses.of(classes, loader));
  }
}
