import dev.dcore.kernel.internal.base.tracing.Remark;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.spring.orders.Auditor;
import dev.dcore.spring.orders.OrdersV1;
import dev.dcore.spring.orders.OrdersV2;
import dev.dcore.spring.orders.Outside;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.scheduling.annotation.EnableScheduling;

/// Upgrades three instances one at a time, and rolls them back. Each replacement happens under load
/// and faults, just before a cron tick. After each, nothing may be missing.
class Rollout {
  private static final List<String> INSTANCES = List.of("app1", "app2", "app3");

  /// Of the cron schedule.
  private static final Duration PERIOD = Duration.ofMinutes(1);

  private static final Duration FAULTS = Duration.ofSeconds(12);

  /// Longer than a lease, a visibility timeout and a subscriber's failover together.
  private static final Duration RECOVERY_MAX = Duration.ofSeconds(90);

  private final Books books = new Books();
  private final Log log = new Log();
  private final Map<String, Integer> versions = new TreeMap<>();

  /// Prints the run's log and its verdict. `dcore sim run` would run the seed twice.
  ///
  /// @param words the seed, and the strength of the faults
  public static void main(String[] words) {
    long seed = Long.parseLong(words[0]);
    var faults = new FaultChoice(List.of(), FaultChoice.Strength.valueOf(words[1]));
    Rollout rollout = new Rollout();
    Trial trial =
        new Trial(seed, 0, faults, run -> run.observe(Observer.both(run.observer(), rollout.log)));
    boolean preempts = faults.strength() != FaultChoice.Strength.NONE;
    Simulated.Outcome end = Simulated.attempt(trial, () -> rollout.deploy(seed, preempts));
    IO.println(end.details());
    IO.println(rollout.books.placed.size() + " orders, faults " + end.faults());
    IO.println("seed " + seed + (end.why().isEmpty() ? " passes" : " fails: " + end.why()));
  }

  private void deploy(long seed, boolean preempts) throws InterruptedException {
    Simulated.preempt(preempts ? Preemption.SYNCHRONIZATION : Preemption.NONE);
    Simulated.share("outside", books);
    Simulated.heal();
    INSTANCES.forEach(instance -> start(instance, 1));
    books.open = true;
    await(books::isServed, () -> "the first version does not serve");
    books.open = false;
    long step = seed;
    for (int version : List.of(2, 1)) {
      List<String> remaining = new ArrayList<>(INSTANCES);
      while (!remaining.isEmpty()) {
        String next = remaining.contains(books.leader) ? books.leader : remaining.getFirst();
        remaining.remove(next);
        replace(next, version, step++ % 2 == 1);
      }
    }
  }

  private void replace(String instance, int version, boolean kills) throws InterruptedException {
    long period = PERIOD.toSeconds();
    Instant tick = Instant.ofEpochSecond((Instant.now().getEpochSecond() + 10) / period * period);
    tick = tick.plus(PERIOD);
    Thread.sleep(Duration.between(Instant.now(), tick.minusSeconds(9)));
    books.open = true;
    books.calm = false;
    books.tuning = 0;
    log.faults.clear();
    Simulated.faults(FAULTS);
    Thread.sleep(Duration.ofSeconds(7));

    IO.println(instance + " is replaced with version " + version);
    SimulatedMachine machine = Simulated.machine(instance);
    if (kills) {
      machine.kill();
    } else {
      machine.stop();
    }
    start(instance, version);
    Thread.sleep(FAULTS);
    Simulated.heal();
    check(tick);
  }

  private void check(Instant tick) throws InterruptedException {
    books.readers.clear();
    books.placedLately = 0;
    // The older version writes last, so that the newer one cannot restore a lost field.
    for (int version : new TreeSet<>(versions.values()).reversed()) {
      books.tuning = version;
      int before = books.limits.size();
      await(() -> books.hasConfirmedAfter(before), () -> "version " + version + " sets no limit");
    }
    await(books::isServed, () -> "the instances do not serve again");
    books.open = false;
    books.stored = Map.of();
    books.auditing = true;
    await(() -> books.missing().isEmpty(), books::missing);
    books.auditing = false;
    await(() -> books.hasRun(tick, log.faults), () -> "no instance runs the tick " + tick);
    books.calm = true;
    int sweeps = books.sweeps;
    await(() -> books.sweeps > sweeps + 2, () -> "no instance sweeps");
  }

  private void await(BooleanSupplier condition, Supplier<String> failure)
      throws InterruptedException {
    long deadline = Simulated.nanos() + RECOVERY_MAX.toNanos();
    while (!condition.getAsBoolean()) {
      assert Simulated.nanos() < deadline : failure.get();
      assert log.deaths.isEmpty() : log.deaths;
      Thread.sleep(500);
    }
  }

  private void start(String instance, int version) {
    versions.put(instance, version);
    Simulated.machine(instance)
        .property("version", String.valueOf(version))
        .start(
            Instance.class,
            "--spring.application.name=orders",
            "--spring.main.banner-mode=off",
            "--spring.task.scheduling.pool.size=6",
            "--dcore.name=" + instance,
            "--dcore.seeds=app1:7000,app2:7000,app3:7000",
            "--dcore.expect=3",
            "--dcore.insecure=true",
            "--dcore.codec=jackson");
  }

  @EnableAutoConfiguration
  @EnableScheduling
  static class Instance {
    public static void main(String[] arguments) {
      Class<?> orders = Integer.getInteger("version") == 1 ? OrdersV1.class : OrdersV2.class;
      Outside outside = Simulated.shared("outside", Outside.class);
      SpringApplication application = new SpringApplication(Instance.class, orders, Auditor.class);
      application.addInitializers(it -> it.getBeanFactory().registerSingleton("outside", outside));
      application.run(arguments);
    }
  }

  /// Prints the faults and the instances' output, and reads them as an operator would.
  private static class Log implements Observer {
    final List<String> deaths = new ArrayList<>();

    /// The kinds that have struck in this replacement.
    final Set<String> faults = new TreeSet<>();

    @Override
    public void struck(Fault fault) {
      print("fault: " + fault.words());
      faults.add(fault.kind());
    }

    @Override
    public void traced(SimProcess process, TraceEvent event) {
      if (event instanceof ApplicationFailure(String words) && words.contains("thread died")) {
        deaths.add(process.name() + ": " + words);
      } else if (event instanceof Remark(String line) && !line.strip().startsWith("at ")) {
        print(process.name() + " " + line);
      }
    }

    /// Inside the run, printing would notify the observers again.
    private static void print(String line) {
      var _ = Carrier.outside(() -> System.out.append(line + "\n"));
    }
  }

  /// What the application has confirmed, and what it has done since.
  private static class Books implements Outside {
    /// Whether it hands out orders and limits.
    boolean open;

    /// Whether the cluster has recovered from the last faults.
    boolean calm;

    /// The only version that gets limits, or 0 for both.
    int tuning;

    boolean auditing;
    Map<String, String> stored = Map.of();

    /// The version that got each order, and each limit.
    final Map<Integer, Integer> orders = new TreeMap<>();

    final Map<Integer, Integer> limits = new TreeMap<>();

    final Set<Integer> placed = new TreeSet<>();
    int placedLately;

    /// For each confirmed limit, the last that had been handed out when it was confirmed.
    final Map<Integer, Integer> confirmed = new TreeMap<>();

    /// The limit that each instance has read since the last faults.
    final Map<String, Integer> readers = new TreeMap<>();

    final Set<Instant> ticks = new TreeSet<>();
    final Set<Instant> unfinished = new TreeSet<>();
    String leader = "";
    long token;
    int sweeps;

    @Override
    public int nextOrder(int version) {
      return next(orders, version);
    }

    @Override
    public int nextLimit(int version) {
      return tuning == 0 || tuning == version ? next(limits, version) : 0;
    }

    private int next(Map<Integer, Integer> versions, int version) {
      if (!open) {
        return 0;
      }
      versions.put(versions.size() + 1, version);
      return versions.size();
    }

    @Override
    public void onPlaced(int order) {
      placed.add(order);
      placedLately++;
    }

    @Override
    public void onReceived(int version, int order, String coupon) {
      String expected = version == 2 && orders.get(order) == 2 ? Outside.couponOf(order) : null;
      assert Objects.equals(coupon, expected) : "order " + order + " has the coupon " + coupon;
    }

    @Override
    public void onLimitSet(int limit) {
      confirmed.put(limit, limits.size());
    }

    @Override
    public void onLimitRead(String instance, int limit) {
      readers.put(instance, limit);
    }

    @Override
    public void onTick(Instant tick) {
      assert ticks.add(tick) : "the tick " + tick + " runs twice";
    }

    @Override
    public void onUnfinished(Instant tick) {
      unfinished.add(tick);
    }

    /// A leader that was paused may run late, and is fenced.
    @Override
    public void onSweep(String instance, long fencingToken) {
      if (fencingToken > token || (fencingToken == token && instance.equals(leader))) {
        token = fencingToken;
        leader = instance;
        sweeps++;
      } else {
        assert !calm : "two instances lead: " + leader + " and " + instance;
      }
    }

    @Override
    public int ordersToAudit() {
      return auditing ? orders.size() : 0;
    }

    @Override
    public void onAudit(Map<String, String> values) {
      stored = new TreeMap<>(values);
    }

    boolean isServed() {
      return readers.size() == INSTANCES.size() && placedLately >= 5;
    }

    boolean hasConfirmedAfter(int limit) {
      return confirmed.keySet().stream().anyMatch(later -> later > limit);
    }

    /// Names the first thing that the last audit lacks, or returns an empty string.
    String missing() {
      if (stored.isEmpty()) {
        return "no instance completes an audit";
      }
      for (int order : orders.keySet()) {
        String parcels = stored.getOrDefault("parcels/" + order, "0");
        String letters = stored.getOrDefault("letters/" + order, "0");
        String account = stored.getOrDefault(Outside.customerOf(order), "");
        if (!placed.contains(order) && parcels.equals("0") && letters.equals("0")) {
          continue;
        } else if (!parcels.equals("1") || !letters.equals("1")) {
          return "order %d has %s parcels and %s letters".formatted(order, parcels, letters);
        } else if (!account.matches(".*[\\[,]" + order + "[,\\]].*")) {
          return "an account has lost order " + order + ": " + account;
        } else if (orders.get(order) == 2 && !account.contains(Outside.couponOf(order))) {
          return "an account has lost its coupon: " + account;
        }
      }
      String setting = stored.get("limits");
      return setting == null ? "the setting is lost" : missingInSetting(setting);
    }

    /// The manual names two exceptions. A run that has begun is not repeated, even if a fault ends
    /// it before its first statement. Of two ticks that are due, only the later one runs, but only
    /// a clock that jumps makes a tick that late here.
    boolean hasRun(Instant tick, Set<String> faults) {
      return ticks.contains(tick)
          || (!faults.isEmpty() && unfinished.contains(tick))
          || (faults.contains("clock jump") && ticks.contains(tick.plus(PERIOD)));
    }

    private String missingInSetting(String json) {
      int limit = Integer.parseInt(json.replaceFirst(".*\"perDay\": ?(\\d+).*", "$1"));
      // An unconfirmed change can take effect at any time.
      if (hasConfirmedAfter(confirmed.getOrDefault(limit, Integer.MAX_VALUE))) {
        return "a change of the setting is lost: " + json;
      } else if (confirmed.keySet().stream().anyMatch(each -> limits.get(each) == 2)
          && !json.matches(".*\"discount\": ?" + DISCOUNT + ".*")) {
        return "the setting has lost its discount: " + json;
      }
      return readers.values().stream().allMatch(read -> read == limit)
          ? ""
          : "the setting is " + json + ", but the instances read " + readers;
    }
  }
}
