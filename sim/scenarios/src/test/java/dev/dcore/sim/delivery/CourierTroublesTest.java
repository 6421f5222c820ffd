package dev.dcore.sim.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.membership.former.Fate;
import dev.dcore.kernel.internal.protocols.channels.Courier;
import dev.dcore.kernel.internal.protocols.channels.Item;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.service.DurableKeys.Edit;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.persistence.DiskFaults;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests reliable messages with little storage space, failing disks and lost files.
class CourierTroublesTest {
  private static final long HOUR = Duration.ofHours(1).toNanos();
  private static final int ROOM_BYTES = 64 << 10;

  /// The name prefix of messages that the receiver stores as values.
  private static final String KEY = "key ";

  private final List<Long> received = new ArrayList<>();
  private final List<DurableKeys> storages = new ArrayList<>();
  private final SimulatedCluster cluster = SimulatedCluster.start(1, 2, Taker::new);
  private final SimProcess sender = cluster.nodes().get(0);
  private final SimProcess receiver = cluster.nodes().get(1);

  /// Accepts every message, and reports a failure if the result cannot be saved.
  private final class Taker implements Service {
    private final Courier courier;

    Taker(Host host) {
      this.courier = new Courier(notingStorage(host), this::receive, ROOM_BYTES);
    }

    private void receive(Courier.Arrival arrival) {
      arrival.items().forEach(item -> received.add(item.number()));
      long last = arrival.items().getLast().number();
      List<Edit> edits =
          arrival.items().stream()
              .filter(item -> item.name().startsWith(KEY))
              .map(item -> new Edit(Bytes.utf8(item.name()), item.body()))
              .toList();
      courier.handled(
          new Courier.Handled(arrival.ticket(), last, edits, true, 0, ""),
          failure -> {
            if (!failure.isEmpty()) {
              courier.handled(
                  new Courier.Handled(arrival.ticket(), 0, List.of(), true, 0, failure), _ -> {});
            }
          });
    }

    @Override
    public void start(NodeIdentity self) {
      courier.start(self);
    }

    @Override
    public void onMember(MemberEvent event) {
      courier.onMember(event);
    }
  }

  private Host notingStorage(Host host) {
    return (Host)
        Proxy.newProxyInstance(
            Host.class.getClassLoader(),
            new Class<?>[] {Host.class},
            (_, method, arguments) -> {
              Object result = method.invoke(host, arguments);
              if (result instanceof DurableKeys keys) {
                storages.add(keys);
              }
              return result;
            });
  }

  private static Courier.Send message(String to, long timeoutNanos) {
    List<Item> items = List.of(new Item(0, "number", new byte[100]));
    return new Courier.Send("numbers", to, timeoutNanos, () -> items);
  }

  private String send(String to, long timeoutNanos) {
    return cluster.ask(sender, message(to, timeoutNanos)).orElseThrow().refusal().sentence();
  }

  @Test
  void messagesThatWereHandledLeaveTheirRoom() {
    for (int round = 0; round < 20; round++) {
      for (int i = 0; i < 50; i++) {
        sender.ask(
            message(receiver.name(), HOUR), sent -> assertEquals("", sent.refusal().sentence()));
      }
      cluster.runFor(Duration.ofSeconds(1));
    }
    assertEquals(1_000, received.size());
  }

  @Test
  void aTimeoutContinuesAfterTheSendersRestarts() {
    assertEquals("", send("absent", Duration.ofMinutes(5).toNanos()));
    for (int run = 0; run < 2; run++) {
      cluster.runFor(Duration.ofSeconds(125));
      sender.losePower();
      cluster.runFor(Duration.ofSeconds(100));
      sender.start();
    }
    List<String> fates = new ArrayList<>();
    sender.ask(new Courier.Await(1), fates::add);

    cluster.runFor(Duration.ofSeconds(45));
    assertEquals(List.of(), fates);
    cluster.runFor(Duration.ofSeconds(20));
    assertEquals(List.of("absent did not handle it in time"), fates);
  }

  @Test
  void messagesAreRefusedWhenTheirFilesCannotBeOpened() {
    sender.disk().failWith(1);
    assertNotEquals("", send(receiver.name(), HOUR));
    assertNotEquals("", send(receiver.name(), HOUR));
  }

  @Test
  void aMessageWhoseSyncFailsMayBeSentAndLaterOnesAreNot() {
    assertEquals("", send(receiver.name(), HOUR));
    cluster.runFor(Duration.ofSeconds(1));
    sender.disk().failWith(new DiskFaults(0, 0, 1, 0, 0, 0));
    Courier.Send send = message(receiver.name(), HOUR);

    assertEquals(ErrorCode.INDETERMINATE, cluster.ask(sender, send).orElseThrow().refusal().code());
    assertEquals(
        ErrorCode.FAILED_PRECONDITION, cluster.ask(sender, send).orElseThrow().refusal().code());
  }

  @Test
  void aHandlerIsNotCalledAgainWhenNothingCanBeSaved() {
    assertEquals("", send(receiver.name(), HOUR));
    cluster.runFor(Duration.ofSeconds(1));
    receiver.disk().failWith(1);
    assertEquals("", send(receiver.name(), HOUR));
    cluster.runFor(Duration.ofMinutes(1));
    assertEquals(List.of(1L, 2L), received);
  }

  @Test
  void deadLettersLeaveRoomForMessagesToOthers() {
    while (send("n9", 1).isEmpty()) {
      cluster.runFor(Duration.ofMillis(100));
    }
    assertEquals("", send(receiver.name(), HOUR));
  }

  private long sendAndRun(Item... items) {
    Courier.Send send = new Courier.Send("numbers", receiver.name(), HOUR, () -> List.of(items));
    long number = cluster.ask(sender, send).orElseThrow().number();
    cluster.runFor(Duration.ofSeconds(20));
    return number;
  }

  private static Item value(String key, int bytes) {
    return new Item(0, KEY + key, new byte[bytes]);
  }

  private String fateOf(long number) {
    return cluster.ask(sender, new Courier.Await(number)).orElseThrow();
  }

  private static void loseMessages(SimProcess node) {
    node.kill();
    SortedMap<String, byte[]> files = new TreeMap<>(node.disk().image());
    assertTrue(files.keySet().removeIf(name -> name.startsWith("messages-")));
    node.disk().wipe();
    node.disk().load(files);
    node.start();
  }

  @Test
  void aSenderThatLostItsFilesGivesNoNumberTwice() {
    List<Long> sent = new ArrayList<>();
    for (int life = 0; life < 3; life++) {
      sent.add(sendAndRun(value("a", 1)));
      sent.add(sendAndRun(value("a", 1)));
      loseMessages(sender);
    }
    assertEquals(sent, received);
    assertEquals(sent.stream().distinct().sorted().toList(), sent);
    assertEquals("there is no message 1", fateOf(1));
  }

  /// Restores old files at the sender, which is left stopped. The receiver has handled messages 1
  /// to 3, but the restored files record only message 1.
  private void putBackAnOlderCopy() {
    long _ = sendAndRun(value("a", 1));
    SortedMap<String, byte[]> copy = copyMessages();
    long _ = sendAndRun(value("a", 1), value("a", 1));
    putBack(copy);
  }

  private SortedMap<String, byte[]> copyMessages() {
    SortedMap<String, byte[]> copy = new TreeMap<>(sender.disk().image());
    copy.keySet().removeIf(name -> !name.startsWith("messages-"));
    return copy;
  }

  private void putBack(SortedMap<String, byte[]> copy) {
    sender.kill();
    SortedMap<String, byte[]> files = new TreeMap<>(sender.disk().image());
    files.keySet().removeIf(name -> name.startsWith("messages-"));
    files.putAll(copy);
    sender.disk().wipe();
    sender.disk().load(files);
  }

  @Test
  void aSenderWithAnOlderCopyOfItsFilesReportsNothingAsHandledThatWasNot() {
    putBackAnOlderCopy();
    sender.start();

    assertEquals(2, sendAndRun(value("b", 1)));
    assertTrue(fateOf(2).contains("older copy"), fateOf(2));
    assertEquals(4, cluster.ask(sender, new Courier.Revive(2, true)).orElseThrow());
    assertEquals("", fateOf(sendAndRun(value("b", 1))));
    assertEquals(List.of(1L, 2L, 3L, 4L, 5L), received);
  }

  @Test
  void anOlderCopyIsNoticedAfterItHasNumberedPastTheReceiverAndRestarted() {
    putBackAnOlderCopy();
    receiver.kill();
    sender.start();
    assertEquals(2, sendAndRun(value("b", 1), value("b", 1), value("b", 1)));
    sender.kill();
    sender.start();
    receiver.start();
    cluster.runFor(Duration.ofMinutes(1));

    assertTrue(fateOf(2).contains("older copy"), fateOf(2));
    assertTrue(fateOf(3).contains("older copy"), fateOf(3));
    assertEquals("", fateOf(4));
    assertEquals(List.of(1L, 2L, 3L, 4L), received);
  }

  @Test
  void anExpiredMessageOfAnOlderCopyStaysADeadLetter() {
    putBackAnOlderCopy();
    receiver.kill();
    sender.start();
    assertEquals("", send(receiver.name(), Duration.ofSeconds(30).toNanos()));
    sender.kill();
    sender.start();
    cluster.runFor(Duration.ofSeconds(40));
    receiver.start();
    assertEquals(3, sendAndRun(value("b", 1)));
    cluster.runFor(Duration.ofMinutes(1));

    assertTrue(fateOf(2).contains("in time"), fateOf(2));
    assertTrue(fateOf(3).contains("older copy"), fateOf(3));
  }

  /// Message 2 expires, and the receiver handles message 3. The copy has message 2 as pending, or
  /// as a dead letter that may have been handled.
  @ParameterizedTest
  @ValueSource(ints = {1, 70})
  void aDeadLetterIsNotReportedAsHandledByAnOlderCopy(int copiedAfterSeconds) {
    long _ = sendAndRun(value("a", 1));
    receiver.kill();
    assertEquals("", send(receiver.name(), Duration.ofMinutes(1).toNanos()));
    assertEquals("", send(receiver.name(), HOUR));
    cluster.runFor(Duration.ofSeconds(copiedAfterSeconds));
    SortedMap<String, byte[]> copy = copyMessages();
    cluster.runFor(Duration.ofSeconds(70));
    sender.losePower();
    sender.start();
    receiver.start();
    cluster.runFor(Duration.ofMinutes(1));
    assertEquals("", fateOf(3));
    receiver.losePower();
    receiver.start();

    putBack(copy);
    sender.start();
    cluster.runFor(Duration.ofMinutes(1));

    assertTrue(fateOf(2).contains("older copy"), fateOf(2));
    assertEquals(4, cluster.ask(sender, new Courier.Revive(2, true)).orElseThrow());
    assertEquals("", fateOf(4));
    assertEquals(List.of(1L, 3L, 4L), received);
  }

  @Test
  void aMessageThatAnOlderCopyLacksIsNotReportedAsHandled() {
    putBackAnOlderCopy();
    sender.start();
    assertEquals(2, sendAndRun(value("b", 1)));
    assertEquals("there is no message 3", fateOf(3));
    sender.kill();
    sender.start();

    assertEquals("", fateOf(sendAndRun(value("b", 1))));
    assertEquals("there is no message 3", fateOf(3));
  }

  @Test
  void aReceiverThatLostItsFilesGetsOnlyWhatWaits() {
    long first = sendAndRun(value("a", 1));
    receiver.kill();
    long second = sendAndRun(value("a", 1));
    receiver.start();
    loseMessages(receiver);
    assertEquals(List.of(first, second, sendAndRun(value("a", 1))), received);
  }

  @Test
  void onlyMessagesThatAddValuesAreRefusedWhenValuesHaveNoRoom() {
    int third = ROOM_BYTES / 3;
    assertEquals("", fateOf(sendAndRun(value("a", third), value("b", third))));
    receiver.kill();
    receiver.start();

    long first = sendAndRun(value("small", 1), value("c", third), value("small", 2));

    assertEquals("", fateOf(first));
    assertTrue(fateOf(first + 1).contains("delete some values"), fateOf(first + 1));
    assertEquals("", fateOf(first + 2));
    assertEquals("", fateOf(sendAndRun(value("a", 0))));
    assertEquals("", fateOf(sendAndRun(value("c", third))));
  }

  @Test
  void bothEndsOfARouteOutlastAWriteOffUntilItIsForgotten() {
    assertEquals("", send(receiver.name(), HOUR));
    cluster.runFor(Duration.ofSeconds(1));
    int before = storedKeys();
    for (boolean forgotten : List.of(false, true)) {
      for (SimProcess node : cluster.nodes()) {
        Member other = node.members().getLast();
        node.ask(new Fate.Notice(other.id(), Set.of(other.name()), forgotten), _ -> {});
      }
      cluster.runFor(Duration.ofSeconds(1));
      assertEquals(forgotten ? before - 2 : before, storedKeys());
    }
  }

  @Test
  void aRouteThatIsInUseWhenItsReceiverIsForgottenIsDeletedLater() {
    assertEquals("", send(receiver.name(), HOUR));
    cluster.runFor(Duration.ofSeconds(1));
    int before = storedKeys();
    Member other = sender.members().getLast();
    receiver.pause();
    sender.ask(message(other.name(), HOUR), _ -> {});
    cluster.runFor(Duration.ofMillis(100));
    sender.ask(new Fate.Notice(other.id(), Set.of(other.name()), true), _ -> {});
    cluster.runFor(Duration.ofMillis(10));
    receiver.resume();
    cluster.runFor(Duration.ofSeconds(2));
    assertEquals(before, storedKeys());

    sender.ask(new Fate.Notice(other.id(), Set.of("another"), true), _ -> {});
    cluster.runFor(Duration.ofSeconds(1));
    assertEquals(before - 1, storedKeys());
  }

  private int storedKeys() {
    return storages.stream()
        .mapToInt(keys -> keys.read().list(KeyRange.ALL, 100, OrderedView.Order.ASCENDING).size())
        .sum();
  }
}
