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

  exports dev.dcore.io.coordinators;
  exports dev.dcore.io.http;
  exports dev.dcore.io.persistence;
  exports dev.dcore.io.runtime;
  exports dev.dcore.io.internal.backup to
      dev.dcore.cli,
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.io.internal.coordinators to
      dev.dcore.adapters,
      dev.dcore.cli,
      dev.dcore.node;
  exports dev.dcore.io.internal.disk to
      dev.dcore.adapters,
      dev.dcore.cli,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.vertx;
  exports dev.dcore.io.internal.disk.inspection to
      dev.dcore.cli;
  exports dev.dcore.io.internal.dns to
      dev.dcore.cli,
      dev.dcore.node;
  exports dev.dcore.io.internal.http to
      dev.dcore.etcd;
  exports dev.dcore.io.internal.loop to
      dev.dcore.cli,
      dev.dcore.node,
      dev.dcore.sim;
  exports dev.dcore.io.internal.net to
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.sim.engine;
  exports dev.dcore.io.internal.platform to
      dcore.spring.boot.starter,
      dev.dcore.adapters,
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.sim.engine,
      dev.dcore.vertx;
  exports dev.dcore.io.internal.retry to
      dev.dcore.adapters,
      dev.dcore.cli,
      dev.dcore.node,
      dev.dcore.sim.engine;
  exports dev.dcore.io.internal.security to
      dev.dcore.adapters,
      dev.dcore.cli,
      dev.dcore.etcd,
      dev.dcore.node,
      dev.dcore.sim,
      dev.dcore.vertx;

  // RecordCodec accesses the records in these packages by reflection.
  opens dev.dcore.io.internal.security to
      dev.dcore.kernel;

  uses dev.dcore.io.internal.coordinators.KvConnector;
  uses dev.dcore.io.persistence.StateBackend;
}
