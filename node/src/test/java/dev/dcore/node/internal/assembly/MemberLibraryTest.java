package dev.dcore.node.internal.assembly;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.node.Node;
import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A client-only program may get Netty from another dependency, which is enough to create a node
/// builder.
class MemberLibraryTest {
  @Test
  void anOptionSaysWhichLibraryItLacks() throws Exception {
    List<URL> path = new ArrayList<>();
    for (String each : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (!each.matches(".*(bouncycastle|micrometer|prometheus).*\\.jar")) {
        path.add(Path.of(each).toUri().toURL());
      }
    }
    try (var loader =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      Object builder = loader.loadClass(Node.class.getName()).getMethod("builder").invoke(null);

      String advice = ", which dcore-client leaves out: depend on dev.dcore:dcore-node";
      String certificates = "a member's certificates need Bouncy Castle" + advice;
      assertEquals(certificates, refusal(builder, "joinToken", String.class, "any"));
      assertEquals(certificates, refusal(builder, "credentials", Path.class, Path.of("any")));
      assertEquals(certificates, refusal(builder, "authorityDirectory", Path.class, Path.of("a")));
      assertEquals(
          "a member's admin API needs Prometheus's libraries" + advice,
          refusal(builder, "admin", String.class, "127.0.0.1:0"));
    }
  }

  private static String refusal(Object builder, String option, Class<?> type, Object value)
      throws NoSuchMethodException {
    Method method = builder.getClass().getSuperclass().getMethod(option, type);
    return assertThrows(InvocationTargetException.class, () -> method.invoke(builder, value))
        .getCause()
        .getMessage();
  }
}
