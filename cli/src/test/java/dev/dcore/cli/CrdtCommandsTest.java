package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.node.Crdts;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.crdt.CrdtApi;
import dev.dcore.node.internal.crdt.CrdtApi.Level;
import dev.dcore.node.internal.crdt.CrdtApi.Target;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.InSimulator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// Tests `dcore crdt` and its routes on agents without a shared store.
@ExtendWith(InSimulator.class)
@Tag("slow")
class CrdtCommandsTest {
  private static final Level ONE = new Level("one", Duration.ofSeconds(5));

  /// Waits for the other agent, with a timeout that a passing test never reaches.
  private static final String ALL = " --consistency=all --timeout=50s";

  @TempDir private Path directory;
  private Dcore dcore;
  private LocalAgents agents;

  record Cart(List<String> items) {}

  @BeforeEach
  void start() throws Exception {
    dcore = new Dcore(directory);
    agents = LocalAgents.up(dcore, 2, "gossip");
    assertEquals("no update has reached n1 yet\n", out("status --agent=n1"));
    assertEquals("no objects on n1\n", out("list --agent=n1"));
  }

  @AfterEach
  void stop() {
    agents.close();
  }

  private Dcore.Ended run(String line) throws Exception {
    return dcore.run(("crdt " + line).split(" "));
  }

  private String out(String line) throws Exception {
    return run(line).succeeded().out();
  }

  @Test
  void anEntryWithATimeToLiveIsRemoved() throws Exception {
    assertEquals("inserted\n", out("insert ttl/online ann --ttl=1d --agent=n1"));
    assertEquals("inserted\n", out("insert ttl/online bob --ttl=1ms --agent=n1"));
    assertEquals("stored\n", out("put ttl/sessions ann tea --ttl=1ms --agent=n1"));

    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (out("list --agent=n1").contains("ttl/sessions")) {
      assertTrue(System.nanoTime() < deadline, "the map's only entry does not expire");
    }
    assertEquals("ann\n", out("get ttl/online --agent=n1"));
    assertEquals("deleted\n", out("delete ttl/online --agent=n1" + ALL));
  }

  @Test
  void whatOneAgentWritesAnotherReads() throws Exception {
    assertEquals("1\n", out("add all/visits --agent=n1"));
    assertEquals("-4\n", out("add all/visits -5 --agent=n2" + ALL));
    assertEquals("enabled\n", out("enable all/open --agent=n1" + ALL));
    assertEquals("stored\n", out("set all/motd hello --agent=n1" + ALL));
    assertEquals("inserted\n", out("insert all/tags red --agent=n1" + ALL));
    assertEquals("stored\n", out("put all/carts ann tea --type=multi-map --agent=n1" + ALL));
    assertEquals("stored\n", out("put all/carts bob jam --agent=n2"));

    assertEquals("-4\n", out("get all/visits --agent=n1"));
    assertEquals("true\n", out("get all/open --agent=n2"));
    assertEquals("hello\n", out("get all/motd --agent=n2"));
    assertEquals("red\n", out("get all/tags --agent=n2"));
    assertEquals("ann  tea\nbob  jam\n", out("get all/carts --agent=n2"));
    assertEquals(
        """
        NAME        TYPE       ENTRIES
        all/carts   multi-map  2
        all/motd    register   1
        all/open    flag       1
        all/tags    set        1
        all/visits  counter    1
        """,
        out("list all/ --agent=n2"));

    assertEquals("removed\n", out("remove all/carts ann --agent=n2" + ALL));
    assertEquals("disabled\n", out("disable all/open --agent=n2" + ALL));
    assertEquals("deleted\n", out("delete all/tags --agent=n2" + ALL));
    run("get all/carts ann --agent=n2").is(1, "n2 has no \"ann\" in the multi-map \"all/carts\"");
    assertEquals("false\n", out("get all/open --type=flag --agent=n1"));
    run("get all/tags --agent=n1").is(1, "n1 has no object \"all/tags\"");
    assertTrue(out("status --agent=n1").contains("quorums count 2 replicas"));
  }

  @Test
  void programsReadWhatCommandsWrite() throws Exception {
    var _ = out("put java ann {\"items\":[\"tea\"]} --agent=n1");
    var _ = out("set java 5 --raw --agent=n1");

    var crdts = agents.node("n1").crdts();
    assertEquals(Optional.of(new Cart(List.of("tea"))), crdts.map("java", Cart.class).get("ann"));
    assertEquals(Optional.of(5), crdts.register("java", Integer.class).get());
    run("get java --agent=n1").is(2, "several types (map, register): choose one with --type");
    assertEquals("5\n", out("get java --type=register --agent=n1"));
  }

  @Test
  void badInputGetsOneSentence() throws Exception {
    var _ = out("insert bad x --agent=n1");
    run("add " + "n".repeat(129)).is(2, "1 to 128 bytes");
    run("add n --consistency=most").is(2, "one, majority, all or a number");
    run("add n --consistency=3").is(1, "needs 3 of 2 replicas");
    run("add n --timeout=1h").is(2, "from 1ms to 50s");
    run("set r v --type=map").is(2, "register, multi-register");
    run("set r " + "v".repeat(40_000)).is(2, "more than 32 KiB");
    run("insert s " + "e".repeat(1_025)).is(2, "at most 1024 bytes");
    run("get bad --agent=n1 --consistency=all").is(2, "give a key");
    run("get bad --agent=n1 --from=!").is(2, "`next` value");
    run("remove none k").is(1, "has no set or map \"none\"");
    run("watch none").is(1, "give its --type");
    run("forget n9").is(1, "is not a replica");
  }

  @Test
  void theRoutesRefuseWhatATypeDoesNotHave() throws Exception {
    refuses(Kind.COUNTER, null, null, "cannot be set");
    refuses(Kind.FLAG, null, null, "takes no value");
    refuses(Kind.MAP, null, null, "needs a key");
    refuses(Kind.REGISTER, "k", null, "only sets and maps have keys");
    refuses(Kind.MULTI_MAP, "k", Bytes.utf8("AAAA"), "`context` of an earlier read");
  }

  private void refuses(Kind type, @Nullable String key, byte @Nullable [] replaces, String said)
      throws Exception {
    Caller agent = Caller.of(dcore.client("n1"));
    var put = new CrdtApi.Put(new Target("refused", type), key, replaces, null, ONE, new byte[1]);
    var refused = assertThrows(AdminClient.Refused.class, () -> agent.call(CrdtApi.PUT, put));
    assertEquals(400, refused.status());
    assertTrue(String.valueOf(refused.getMessage()).contains(said), refused::getMessage);
  }

  @Test
  void forgettingAMemberSaysWhatItRisksAndThatQuorumsStillCountTheLeastNumber() throws Exception {
    var _ = out("add last" + ALL);
    Dcore.await("n2 enrols", PATIENCE, () -> out("status --agent=n1").contains("n2 "));
    run("forget n2 --agent=n1").is(1, "still running");
    agents.node("n2").close();
    Dcore.await(
        "n2 has left",
        Duration.ofMinutes(1),
        () -> !agents.node("n1").members().getLast().state().participates());

    Dcore.Ended forgot = run("forget n2 --agent=n1").succeeded();
    assertTrue(forgot.out().startsWith("forgot n2; quorums still count 2 replicas"));
    assertTrue(forgot.err().contains("two forgotten members overwrote"), forgot.err());
  }

  @Test
  void aMemberWithAFullDiskNamesTheObjectsWhoseListenersGetNoChanges() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger("dev.dcore.node.internal.crdt.LocalCrdts");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(ch.qos.logback.classic.Level.WARN);
    Crdts crdts = agents.node("n1").crdts();
    try {
      var _ = crdts.set("earlier").onChange((_, _) -> {});
      World.current().simulation().processes().getFirst().disk().capacity(0);
      assertThrows(
          DcoreException.class,
          () -> {
            for (int i = 0; i < 1_000; i++) {
              crdts.map("filler", String.class).put("filler", "x".repeat(30_000));
            }
          });
      Dcore.await("a warning", PATIENCE, () -> log.list.toString().contains("earlier"));

      var _ = crdts.set("later").onChange((_, _) -> {});
      assertTrue(log.list.getLast().toString().contains("later"), log.list::toString);
    } finally {
      logger.setLevel(null);
      logger.detachAppender(log);
    }
  }

  @Test
  void usersTextStaysText() throws Exception {
    String name = "text &type=set#?%41+";
    String text = "x\nn9\r\u001b[2J\u202e&key=b";
    dcore.run("crdt", "put", name, text, text, "--agent=n1").succeeded();

    String table = dcore.run("crdt", "get", name, "--agent=n1").succeeded().out();
    String json = dcore.run("crdt", "get", name, text, "--json", "--agent=n1").succeeded().out();

    assertEquals(1, table.lines().count(), table);
    assertFalse((table + json).contains("\u001b") || (table + json).contains("\u202e"), table);
    assertEquals(text, JsonObject.parse(json).get("key"));
    assertEquals(Optional.of(text), agents.node("n1").crdts().map(name, String.class).get(text));
  }
}
