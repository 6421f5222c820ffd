import org.jspecify.annotations.NullMarked;

/// A cluster manager for Vert.x. Start with [dev.dcore.vertx.DcoreClusterManager].
@NullMarked
module dev.dcore.vertx {
  requires transitive dev.dcore.node;
  requires transitive io.vertx.core;
  requires org.slf4j;

  exports dev.dcore.vertx;

  uses io.vertx.core.spi.VertxServiceProvider;

  provides io.vertx.core.spi.VertxServiceProvider with
      dev.dcore.vertx.discovery.DcoreProvider;
}
