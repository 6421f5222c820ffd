package dev.dcore.spring;

import dev.dcore.node.internal.coordination.schedules.Schedule;
import dev.dcore.node.internal.coordination.schedules.ScheduledJob;
import io.micrometer.observation.ObservationRegistry;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.format.annotation.DurationFormat;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.scheduling.support.ScheduledMethodRunnable;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/// Extends Spring's processor of `@Scheduled`, so that each scheduled call of an [OnOneInstance]
/// method goes through the method's [ScheduledJob].
///
/// This has three advantages over a proxy: the job wraps all of the bean's AOP advice, final
/// classes work, and direct calls of the method are not affected.
final class OneInstanceProcessor extends ScheduledAnnotationBeanPostProcessor {
  // Spring passes neither the bean's name nor the `@Scheduled` annotation to `createRunnable`, so
  // these two scoped values carry them there.
  private static final ScopedValue<String> BEAN_NAME = ScopedValue.newInstance();
  private static final ScopedValue<Scheduled> SCHEDULE = ScopedValue.newInstance();

  /// Gives access to the task scheduler. Spring does not choose the scheduler until the context has
  /// been refreshed, and `started` completes at that point.
  private static final class Registrar extends ScheduledTaskRegistrar {
    final CompletableFuture<Void> started = new CompletableFuture<>();

    @Override
    public void afterPropertiesSet() {
      super.afterPropertiesSet();
      started.complete(null);
    }

    TaskScheduler scheduler() {
      return Objects.requireNonNull(getScheduler());
    }
  }

  private final Registrar registrar;
  private @Nullable BeanFactory beans;
  private StringValueResolver placeholders = text -> text;
  private volatile @Nullable ScheduledJobs jobs;

  OneInstanceProcessor() {
    this(new Registrar());
  }

  private OneInstanceProcessor(Registrar registrar) {
    super(registrar);
    this.registrar = registrar;
  }

  @Override
  public void setBeanFactory(BeanFactory beans) {
    super.setBeanFactory(beans);
    this.beans = beans;
  }

  @Override
  public void setEmbeddedValueResolver(StringValueResolver resolver) {
    super.setEmbeddedValueResolver(resolver);
    placeholders = resolver;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    return ScopedValue.where(BEAN_NAME, beanName)
        .call(() -> super.postProcessAfterInitialization(bean, beanName));
  }

  @Override
  protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
    ScopedValue.where(SCHEDULE, scheduled)
        .run(() -> super.processScheduled(scheduled, method, bean));
  }

  @Override
  protected Runnable createRunnable(Object target, Method method, @Nullable String qualifier) {
    Runnable originalTask = super.createRunnable(target, method, qualifier);
    OnOneInstance annotation =
        AnnotatedElementUtils.findMergedAnnotation(method, OnOneInstance.class);
    if (annotation == null) {
      return originalTask;
    }
    String cron = resolve(SCHEDULE.get().cron());
    if (cron.equals(Scheduled.CRON_DISABLED)) {
      return originalTask; // Disabled on this instance, so stay out of the election.
    }
    ScheduledJobs scheduledJobs = Objects.requireNonNull(beans).getBean(ScheduledJobs.class);
    jobs = scheduledJobs;
    String explicitName = annotation.value().isEmpty() ? null : resolve(annotation.value());
    ScheduledJob job = scheduledJobs.job(explicitName, BEAN_NAME.get(), target, method);
    // Wrap the work in a ScheduledMethodRunnable, from which Spring reads the qualifier that
    // selects the scheduler. The wrapper records no metrics, because `originalTask` records them
    // whenever the method actually runs.
    UnaryOperator<Runnable> asTask =
        work ->
            new ScheduledMethodRunnable(target, method, qualifier, () -> ObservationRegistry.NOOP) {
              @Override
              public void run() {
                work.run();
              }
            };
    ScheduledJob.Alarm alarm = (work, at) -> registrar.scheduler().schedule(asTask.apply(work), at);
    ScheduledJob.Task task =
        (term, tick) -> {
          new ScheduledRun(term.fencingToken(), term::held, tick).execute(originalTask::run);
          return true;
        };
    ScheduledJob.Trigger trigger = job.add(schedule(SCHEDULE.get()), task);
    var _ = registrar.started.thenRun(() -> trigger.start(alarm));
    return asTask.apply(trigger::onCall);
  }

  /// Parses the annotation. Spring later checks that it has exactly one kind of schedule.
  private Schedule schedule(Scheduled scheduled) {
    String cron = resolve(scheduled.cron());
    if (!cron.isEmpty()) {
      String zone = resolve(scheduled.zone());
      return new Schedule.Cron(
          CronExpression.parse(cron)::next,
          zone.isBlank() ? null : StringUtils.parseTimeZoneString(zone).toZoneId());
    }
    ChronoUnit unit = scheduled.timeUnit().toChronoUnit();
    Duration rate = period(scheduled.fixedRate(), scheduled.fixedRateString(), unit);
    return rate.isPositive()
        ? new Schedule.Periodic(rate, false)
        : new Schedule.Periodic(
            period(scheduled.fixedDelay(), scheduled.fixedDelayString(), unit), true);
  }

  /// Returns the duration set by a numeric attribute or its string variant, such as `fixedRate` and
  /// `fixedRateString`. Returns zero if neither is set.
  private Duration period(long number, String text, ChronoUnit unit) {
    String resolved = resolve(text);
    return resolved.isEmpty()
        ? Duration.of(Math.max(number, 0), unit)
        : DurationFormatterUtils.detectAndParse(resolved, DurationFormat.Unit.fromChronoUnit(unit));
  }

  private String resolve(String text) {
    return Objects.requireNonNullElse(placeholders.resolveStringValue(text), "");
  }

  @Override
  public void postProcessBeforeDestruction(Object bean, String beanName) {
    super.postProcessBeforeDestruction(bean, beanName);
    ScheduledJobs scheduledJobs = jobs;
    if (scheduledJobs != null) {
      scheduledJobs.remove(beanName, bean);
    }
  }
}
