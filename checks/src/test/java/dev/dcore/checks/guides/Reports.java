package dev.dcore.checks.guides;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import java.time.Duration;

/// A singleton keeps running, and loses no increment of a key that it reads and writes.
final class Reports implements Guide {
  private static final Duration TICK = Duration.ofSeconds(1);

  private final class Reporter implements Application {
    @Override
    public ApplicationSpec spec() {
      return ApplicationSpec.of("reporter").withVersion("1.2").onOneNode();
    }

    @Override
    public ApplicationRun start(ApplicationContext context) {
      context.thread(
          () -> {
            while (true) {
              if (isWanted) {
                report(context.node());
              }
              Thread.sleep(TICK);
            }
          });
      return () -> {};
    }
  }

  private final Model model;
  private final Ledger reports;

  /// The programs ask for each report, so that the singleton slows down with them.
  private boolean isWanted;

  private int written;

  Reports(Model model) {
    this.model = model;
    reports = model.ledger("report");
  }

  @Override
  public void configure(NodeBuilder builder) {
    builder.application(new Reporter());
  }

  @Override
  public Program start(Reader reader) {
    return new Program(
        () -> {
          int before = written;
          isWanted = true;
          Thread.sleep(TICK.multipliedBy(2));
          Unmet.unless(written > before, "the singleton does not run");
        },
        () -> read(reader.dcore()));
  }

  private void report(Node node) throws Exception {
    String text = read(node);
    model.work();
    reports.record(id -> node.keyValues().put("reporter", text + id + " "));
    written++;
    isWanted = false;
  }

  private String read(Dcore dcore) throws Exception {
    return reports.readText(() -> dcore.keyValues().get("reporter").orElse(""));
  }
}
