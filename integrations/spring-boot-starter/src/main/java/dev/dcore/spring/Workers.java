package dev.dcore.spring;

import dev.dcore.node.Dcore;
import dev.dcore.node.WorkerGroup;
import dev.dcore.node.internal.assembly.options.Misconfigured;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;

/// Manages the application's job workers and topic subscribers, in one group per bean. They start
/// and stop with the application context. Once started, they keep the JVM alive until they are
/// closed. Thread-safe.
final class Workers implements SmartLifecycle, DisposableBean {
  private static final Logger LOG = LoggerFactory.getLogger(Workers.class);

  /// The lifecycle phase, the same as that of Spring Kafka's listener containers. Handlers start
  /// after the web server, executors and endpoints, and stop before them.
  private static final int PHASE = Integer.MAX_VALUE - 100;

  /// A group of workers and subscribers, which is closed when its bean is destroyed.
  ///
  /// @param bean the bean, or null if the group is not tied to one
  private record Entry(@Nullable Object bean, WorkerGroup group) {}

  /// A bean with annotated methods, whose workers and subscribers will be created when the context
  /// starts.
  ///
  /// @param createWorkers the callback that creates them
  private record PendingBean(String name, Object bean, Consumer<Dcore> createWorkers) {}

  private final ApplicationContext context;

  // Guarded by this.
  private final List<Entry> entries = new ArrayList<>();
  private final List<PendingBean> pending = new ArrayList<>();
  private boolean running;
  private boolean keptAlive;
  private boolean expectsReplacements;

  Workers(ApplicationContext context) {
    this.context = context;
  }

  /// Runs code that creates a bean. Any workers and subscribers that the code starts are managed by
  /// this class from then on.
  <T extends @Nullable Object> T collect(Supplier<T> code) {
    return collect(null, code);
  }

  private <T extends @Nullable Object> T collect(@Nullable Object bean, Supplier<T> code) {
    WorkerGroup group = new WorkerGroup();
    T result = group.collect(code);
    Entry entry = new Entry(bean, group);
    synchronized (this) {
      entries.add(entry);
      var _ = group.whenClosed().thenRunAsync(() -> forget(entry), Thread::startVirtualThread);
      if (running) {
        start(entry);
      }
    }
    return result;
  }

  /// Registers the annotated methods of a bean. Their workers are not created before the context
  /// starts, because the `Dcore` bean may itself depend on this bean.
  void add(String name, Object bean, Consumer<Dcore> createWorkers) {
    PendingBean methods = new PendingBean(name, bean, createWorkers);
    synchronized (this) {
      if (!running) {
        pending.add(methods);
        return;
      }
    }
    createWorkers(methods);
  }

  private void createWorkers(PendingBean methods) {
    if (!context.getBean(DcoreProperties.class).enabled()) {
      LOG.warn("dcore.enabled is false, so {} gets no jobs or messages", methods.name());
      return;
    }
    Dcore dcore = context.getBeanProvider(Dcore.class).getIfUnique();
    if (dcore == null) {
      throw new Misconfigured(
          "The workers and subscribers of " + methods.name() + " need exactly one Dcore bean",
          "if there are several, mark one of them @Primary");
    }
    var _ =
        collect(
            methods.bean(),
            () -> {
              methods.createWorkers().accept(dcore);
              return true;
            });
  }

  /// Drains and closes the workers and subscribers of a bean that is being destroyed.
  @SuppressWarnings("ReferenceEquality") // Beans are compared by identity.
  void remove(Object bean) {
    synchronized (this) {
      pending.removeIf(each -> each.bean() == bean);
    }
    entries().stream().filter(each -> each.bean() == bean).forEach(each -> each.group().close());
  }

  private synchronized List<Entry> entries() {
    return List.copyOf(entries);
  }

  @SuppressWarnings("ReferenceEquality") // Comparing entries would call the beans' equals.
  private synchronized void forget(Entry entry) {
    entries.removeIf(each -> each == entry);
    notifyAll();
  }

  /// Creates all workers before starting any, so that no job is taken if a method is misconfigured.
  @Override
  public void start() {
    for (PendingBean next = pollPendingOrStartAll(); next != null; next = pollPendingOrStartAll()) {
      createWorkers(next);
    }
  }

  /// Removes and returns the next pending bean. If none is left, starts all workers and returns
  /// null.
  private synchronized @Nullable PendingBean pollPendingOrStartAll() {
    if (!pending.isEmpty()) {
      return pending.removeFirst();
    }
    running = true;
    entries.forEach(this::start);
    return null;
  }

  private synchronized void start(Entry entry) {
    entry.group().start();
    if (!keptAlive) {
      keptAlive = true;
      Thread.ofPlatform().name("dcore-keep-alive").daemon(false).start(this::keepAlive);
    }
  }

  /// Keeps the JVM alive even when there are no workers. A Spring scope may replace the only bean
  /// that has workers, and the JVM must not exit before the new bean exists.
  synchronized void expectReplacements() {
    expectsReplacements = true;
  }

  /// Blocks a non-daemon thread while there are workers. Handlers run on virtual threads, which do
  /// not keep the JVM alive.
  private synchronized void keepAlive() {
    try {
      while (expectsReplacements || !entries.isEmpty()) {
        wait();
      }
    } catch (InterruptedException _) {
      // Whoever interrupts this thread wants the JVM to end.
    }
    keptAlive = false;
  }

  /// Stops all workers, and blocks until their handlers return or `dcore.stop-timeout` passes.
  /// Spring's asynchronous `stop` is not used, because after its own timeout Spring would destroy
  /// beans that a running handler still needs.
  @Override
  public void stop() {
    CompletableFuture<?>[] drained;
    synchronized (this) {
      running = false;
      drained = entries.stream().map(it -> it.group().stop()).toArray(CompletableFuture<?>[]::new);
    }
    CompletableFuture.allOf(drained).join();
  }

  /// Closes all workers, and lets the JVM exit even if a handler never returns.
  @Override
  public void destroy() {
    for (Entry entry : entries()) {
      entry.group().close();
      forget(entry);
    }
    synchronized (this) {
      expectsReplacements = false;
      notifyAll();
    }
  }

  @Override
  public synchronized boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return PHASE;
  }
}
