import org.jspecify.annotations.NullMarked;

/// Implements the kernel module's I/O interfaces (its "ports") with real threads, sockets, files,
/// clocks and entropy.
@NullMarked
@SuppressWarnings("module") // The targets of the qualified exports are compiled after this module.
module dev.dcore.io {
  requires static transitive org.jspecify;
  requires transitive dev.dcore.kernel;
  requires io.netty.buffer;
  requires io.netty.codec;
  requires io.netty.codec.dns;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires io.netty.transport.classes.epoll;
  requires io.netty.transport.unix.common;
  requires java.naming;
  requires org.bouncycastle.pkix;
  requires org.bouncycastle.provider;
  requires org.slf4j;

  exports dev.dcore.io.backup to
      dev.dcore.cli,
      dev.dcore.node;
  exports dev.dcore.io.coordinators;
  exports dev.dcore.io.dns;
  exports dev.dcore.io.http;
  exports dev.dcore.io.http.server to
      dev.dcore.etcd;
  exports dev.dcore.io.identity;
  exports dev.dcore.io.persistence;
  exports dev.dcore.io.platform to
      dcore.spring.boot.starter,
      dev.dcore.adapters,
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine,
      dev.dcore.vertx;
  exports dev.dcore.io.restore to
      dev.dcore.cli,
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.io.retry to
      dev.dcore.adapters,
      dev.dcore.cli,
      dev.dcore.node,
      dev.dcore.sim.engine;
  exports dev.dcore.io.runtime;
  exports dev.dcore.io.transport to
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine;

  uses dev.dcore.io.coordinators.KvConnector;
  uses dev.dcore.io.persistence.StateBackend;
}
