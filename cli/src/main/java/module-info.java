import org.jspecify.annotations.NullMarked;

/// The `dcore` command. Start with [dev.dcore.cli.Main].
@NullMarked
module dev.dcore.cli {
  requires static transitive org.jspecify;
  requires transitive dev.dcore.kernel;
  requires dev.dcore.etcd;
  requires dev.dcore.io;
  requires transitive dev.dcore.node;
  requires dev.dcore.sim;
  requires ch.qos.logback.classic;
  requires ch.qos.logback.core;
  requires com.fasterxml.jackson.jr.ob;
  requires transitive info.picocli;
  requires java.compiler;
  requires jdk.management;
  requires org.slf4j;

  opens dev.dcore.cli to
      info.picocli;
  opens dev.dcore.cli.agents to
      info.picocli;
  opens dev.dcore.cli.applications to
      info.picocli;
  opens dev.dcore.cli.chaos to
      info.picocli;
  opens dev.dcore.cli.cluster to
      info.picocli;
  opens dev.dcore.cli.command to
      info.picocli;
  opens dev.dcore.cli.coordination to
      info.picocli;
  opens dev.dcore.cli.crdt to
      info.picocli;
  opens dev.dcore.cli.doctor to
      info.picocli;
  opens dev.dcore.cli.members to
      info.picocli;
  opens dev.dcore.cli.messages to
      info.picocli;
  opens dev.dcore.cli.monitoring to
      info.picocli;
  opens dev.dcore.cli.queue to
      info.picocli;
  opens dev.dcore.cli.resources to
      info.picocli;
  opens dev.dcore.cli.security to
      info.picocli;
  opens dev.dcore.cli.sim to
      info.picocli;
  opens dev.dcore.cli.sim.check to
      info.picocli;
  opens dev.dcore.cli.sim.lessons to
      info.picocli;
  opens dev.dcore.cli.sim.measure to
      info.picocli;
  opens dev.dcore.cli.sim.options to
      info.picocli;
  opens dev.dcore.cli.sim.run to
      info.picocli;
  opens dev.dcore.cli.sim.script to
      info.picocli;
  opens dev.dcore.cli.store to
      info.picocli;

  uses dev.dcore.cli.CommandProvider;
  uses dev.dcore.node.Application;

  provides ch.qos.logback.classic.spi.Configurator with
      dev.dcore.cli.logging.Logging;
}
