package dev.dcore.node.junit;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.NodeBuilder;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.function.Consumer;
import org.junit.jupiter.api.extension.ExtendWith;

/// Injects an in-process [dev.dcore.node.LocalCluster] as a parameter of a test's methods or
/// constructor.
///
/// ```java
/// @DcoreCluster(nodes = 3)
/// class OrdersTest {
///   @Test
///   void ordersSurviveACrash(LocalCluster cluster) throws Exception {
///     cluster.node(1).keyValues().put("order/1", "paid");
///     cluster.kill(1);
///     assertEquals(Optional.of("paid"), cluster.node(2).keyValues().get("order/1"));
///   }
/// }
/// ```
///
/// On a class, all tests share one cluster and its data, and killed nodes are restarted before each
/// test. On a method, the test gets its own cluster. If a test fails, the recent notable events of
/// all nodes are printed.
// The warning about exports is suppressed: this module does not re-export JUnit, because only test
// modules use this type, and they require JUnit themselves.
@Api
@SuppressWarnings("exports")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(DcoreClusterExtension.class)
public @interface DcoreCluster {
  /// The number of nodes, which are named `n1` to `nN`.
  int nodes() default 3;

  /// A class that configures each node's builder before the node starts, for example with a state
  /// machine, services or tags (see [dev.dcore.node.LocalCluster#start]). It needs a no-argument
  /// constructor.
  Class<? extends Consumer<NodeBuilder>> settings() default Unchanged.class;

  /// The default for [DcoreCluster#settings], which changes nothing.
  final class Unchanged implements Consumer<NodeBuilder> {
    /// Creates an instance. The JUnit extension calls this constructor by reflection.
    public Unchanged() {}

    @Override
    public void accept(NodeBuilder node) {}
  }
}
