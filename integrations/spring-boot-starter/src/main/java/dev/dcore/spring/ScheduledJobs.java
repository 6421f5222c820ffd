package dev.dcore.spring;

import dev.dcore.node.internal.assembly.options.Misconfigured;
import dev.dcore.node.internal.assembly.options.StartProperties;
import dev.dcore.node.internal.coordination.schedules.Candidacy;
import dev.dcore.node.internal.coordination.schedules.RunHistory;
import dev.dcore.node.internal.coordination.schedules.ScheduledJob;
import dev.dcore.node.internal.coordination.schedules.ScheduledName;
import java.lang.reflect.Method;
import java.time.Clock;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.KotlinDetector;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.util.function.SingletonSupplier;

/// The registry of the application's [OnOneInstance] methods: scheduled methods that run on only
/// one instance of the application. Each method has its own leader election, and runs on the
/// winner. This instance is a candidate in all these elections while Spring's scheduler is running.
/// Thread-safe.
final class ScheduledJobs implements SmartLifecycle, ApplicationListener<ContextClosedEvent> {
  private static final class Entry {
    final String bean;
    final Object target;
    final String method;
    final ScheduledJob job;
    @Nullable Candidacy candidacy;

    Entry(String bean, Object target, String method, ScheduledJob job) {
      this.bean = bean;
      this.target = target;
      this.method = method;
      this.job = job;
    }

    /// Returns whether this entry's method belongs to the given bean instance.
    @SuppressWarnings("ReferenceEquality") // Beans are compared by identity.
    boolean belongsTo(Object object) {
      return target == object;
    }

    void resign() {
      if (candidacy != null) {
        candidacy.resign();
      }
    }
  }

  private final ApplicationContext context;

  /// Looked up lazily to avoid a cycle: the `Dcore` bean may depend on a bean with a scheduled
  /// method.
  private final SingletonSupplier<Elections> elections;

  /// The clock of Spring's task scheduler, or the system clock if there is no unique scheduler
  /// bean.
  private volatile Clock clock = Clock.system(ZoneId.systemDefault());

  // Maps each job's name to its entry. Guarded by `this`.
  private final Map<String, Entry> entries = new LinkedHashMap<>();
  private boolean running;

  ScheduledJobs(ApplicationContext context) {
    this.context = context;
    this.elections = SingletonSupplier.of(() -> context.getBean(Elections.class));
  }

  /// Returns the job for an annotated method, and registers the job on first use. A method with
  /// several schedules has only one job.
  ///
  /// @param explicitName the name in the annotation, or null to use the default name
  /// @param bean the bean's name
  /// @param target the bean instance
  /// @param annotatedMethod the annotated method
  synchronized ScheduledJob job(
      @Nullable String explicitName, String bean, Object target, Method annotatedMethod) {
    String method = annotatedMethod.getName();
    String subject = "@OnOneInstance of " + bean + "." + method;
    if (explicitName != null) {
      var _ = StartProperties.resolved(subject, explicitName);
    }
    ScheduledName name =
        Misconfigured.check(
            subject,
            () ->
                explicitName == null
                    ? defaultName(application(subject), bean, annotatedMethod)
                    : new ScheduledName(explicitName, explicitName));
    Entry entry = entries.get(name.text());
    if (entry == null) {
      RunHistory history = new RunHistory(name, () -> elections.obtain().dcore());
      entry = new Entry(bean, target, method, new ScheduledJob(name, history, () -> clock));
      entries.put(name.text(), entry);
      if (running) {
        joinElection(entry);
      }
    } else if (!entry.bean.equals(bean) || !entry.method.equals(method)) {
      throw new Misconfigured(
          "%s.%s and %s.%s are both @OnOneInstance(\"%s\")"
              .formatted(entry.bean, entry.method, bean, method, name.text()),
          "give each method its own name");
    } else if (!entry.belongsTo(target)) {
      throw new Misconfigured(
          "Several beans named %s have the @OnOneInstance method %s, and only one would run it"
              .formatted(bean, method),
          "make the bean a singleton, or register each under its own bean name");
    }
    return entry.job;
  }

  /// Returns the default name, `application/bean.method`.
  private static ScheduledName defaultName(String application, String bean, Method method) {
    String unqualified = bean + "." + method.getName();
    // Kotlin appends $MODULE to the name of an internal function.
    int suffix = unqualified.indexOf('$', bean.length() + 2);
    boolean mangled = suffix > 0 && KotlinDetector.isKotlinType(method.getDeclaringClass());
    String declared = mangled ? unqualified.substring(0, suffix) : unqualified;
    return new ScheduledName(application + "/" + declared, unqualified);
  }

  /// The name is required, because applications without one could not be told apart. Only one of
  /// them would run a method that they all have.
  private String application(String subject) {
    String name = context.getEnvironment().getProperty("spring.application.name", "").strip();
    if (name.isEmpty()) {
      throw new Misconfigured(
          subject + " needs the application's name, or other applications would share the method",
          "set spring.application.name");
    }
    return name;
  }

  /// Unregisters the methods of a bean that is being destroyed, so that another instance takes
  /// over.
  synchronized void remove(String bean, Object target) {
    Predicate<Entry> destroyed = each -> each.bean.equals(bean) || each.belongsTo(target);
    entries.values().stream().filter(destroyed).forEach(Entry::resign);
    entries.values().removeIf(destroyed);
  }

  @Override
  public void start() {
    context
        .getBeanProvider(TaskScheduler.class)
        .ifUnique(scheduler -> clock = scheduler.getClock());
    Elections _ = elections.obtain();
    synchronized (this) {
      running = true;
      entries.values().forEach(this::joinElection);
    }
  }

  /// Makes this instance a candidate in the job's election.
  private void joinElection(Entry entry) {
    ScheduledName name = entry.job.name();
    entry.candidacy =
        elections.obtain().enter(name.election(), name::electionIn, entry.job::lead).orElse(null);
  }

  /// Resigns from all elections as soon as the context starts to close, because Spring's schedulers
  /// stop running jobs at that point. Resigning only in `stop` would delay the takeover by another
  /// instance until the web server has drained.
  @Override
  public synchronized void onApplicationEvent(ContextClosedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      entries.values().forEach(Entry::resign);
    }
  }

  @Override
  public synchronized void stop(Runnable callback) {
    running = false;
    List<Candidacy> candidacies = new ArrayList<>();
    for (Entry entry : entries.values()) {
      entry.resign();
      if (entry.candidacy != null) {
        candidacies.add(entry.candidacy);
      }
    }
    var _ = Candidacies.whenEnded(candidacies).thenRun(callback);
  }

  @Override
  public void stop() {
    stop(() -> {});
  }

  @Override
  public synchronized boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return ExecutorConfigurationSupport.DEFAULT_PHASE;
  }
}
