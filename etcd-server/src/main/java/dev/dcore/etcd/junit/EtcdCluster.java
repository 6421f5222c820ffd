package dev.dcore.etcd.junit;

import dev.dcore.kernel.annotations.Api;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/// Starts a local etcd-compatible cluster for a JUnit test. The test receives it as a
/// [dev.dcore.etcd.LocalEtcd] parameter of a method or constructor.
///
/// ```java
/// @EtcdCluster
/// class RegistryTest {
///   @Test
///   void registers(LocalEtcd etcd) {
///     try (Client client = Client.builder().endpoints(etcd.endpoints()).build()) { … }
///   }
/// }
/// ```
///
/// If a class is annotated, all its tests share one cluster and its keys, and killed members are
/// restarted before each test. If a method is annotated, that test gets its own cluster.
// Suppress the warning that this type exposes JUnit types although JUnit is not a transitive
// dependency. Any module that uses this type already requires JUnit.
@Api
@SuppressWarnings("exports")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(EtcdClusterExtension.class)
public @interface EtcdCluster {
  /// The number of members. One starts fastest; use three to test failover.
  int members() default 1;
}
