package dev.dcore.spring.orders;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.CrdtMultiMap;
import dev.dcore.node.Dcore;
import dev.dcore.node.Job;
import dev.dcore.node.JobQueue;
import dev.dcore.node.KeptTopic;
import dev.dcore.node.Setting;
import dev.dcore.node.TextTransaction;
import dev.dcore.spring.JobWorker;
import dev.dcore.spring.OnOneInstance;
import dev.dcore.spring.ScheduledRun;
import dev.dcore.spring.TopicSubscriber;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/// Version 1 of the application.
@Component("orders")
public class OrdersV1 {
  private static final int VERSION = 1;

  record Order(int number) {}

  record Limits(int perDay) {}

  /// Not a record, so it needs Jackson.
  static class Account {
    public Set<Integer> orders = new TreeSet<>();
  }

  private final Dcore dcore;
  private final Outside outside;
  private final JobQueue<Order> shipments;
  private final KeptTopic<Order> placed;
  private final CrdtMultiMap<Account> accounts;
  private final Setting<Limits> limits;

  OrdersV1(Dcore dcore, Outside outside) throws DcoreException, InterruptedException {
    this.dcore = dcore;
    this.outside = outside;
    shipments = dcore.queue("shipments", Order.class);
    placed = dcore.durableTopic("placed", Order.class);
    accounts = dcore.crdts().multiMap("accounts", Account.class);
    limits = dcore.configuration().setting("limits", Limits.class, new Limits(0));
  }

  @Scheduled(fixedDelayString = "3s")
  void place() throws DcoreException, InterruptedException {
    int number = outside.nextOrder(VERSION);
    if (number == 0) {
      return;
    }
    Order order = new Order(number);
    accounts.update(Outside.customerOf(number), concurrent -> adding(order, concurrent));
    dcore
        .keyValues()
        .transact(
            keys -> {
              shipments.putIn(keys, order);
              placed.publishIn(keys, order);
              return order;
            });
    outside.onPlaced(number);
  }

  private static Account adding(Order order, List<Account> concurrent) {
    Account merged = new Account();
    concurrent.forEach(each -> merged.orders.addAll(each.orders));
    merged.orders.add(order.number());
    return merged;
  }

  /// Every third job fails once, so that one version retries what the other has released.
  @JobWorker(queue = "shipments", concurrency = 2)
  void ship(Order order, Job<Order> job, TextTransaction keys)
      throws DcoreException, InterruptedException {
    outside.onReceived(VERSION, order.number(), null);
    if (order.number() % 3 == 0 && job.attempt() == 1) {
      throw new IllegalStateException("the carrier is busy");
    }
    count("parcels/" + order.number(), keys);
  }

  @TopicSubscriber(topic = "placed", name = "announcer")
  void announce(Order order, TextTransaction keys) throws DcoreException, InterruptedException {
    outside.onReceived(VERSION, order.number(), null);
    count("letters/" + order.number(), keys);
  }

  private static void count(String key, TextTransaction keys)
      throws DcoreException, InterruptedException {
    keys.put(key, String.valueOf(Integer.parseInt(keys.get(key).orElse("0")) + 1));
  }

  @Scheduled(fixedDelayString = "5s")
  void tune() throws DcoreException, InterruptedException {
    outside.onLimitRead(dcore.name(), limits.get().perDay());
    int perDay = outside.nextLimit(VERSION);
    if (perDay != 0) {
      limits.set(new Limits(perDay));
      outside.onLimitSet(perDay);
    }
  }

  @Scheduled(cron = "0 * * * * *")
  @OnOneInstance
  void report() {
    outside.onTick(ScheduledRun.current().tick().orElseThrow());
  }

  @Scheduled(fixedDelayString = "4s")
  @OnOneInstance
  void sweep() {
    outside.onSweep(dcore.name(), ScheduledRun.current().fencingToken());
  }
}
