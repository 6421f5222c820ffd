package dev.dcore.sim.pairs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Node;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.persistence.DiskFault;
import dev.dcore.sim.persistence.SimDisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.function.Executable;

/// A column of the table. Each condition asserts that it has taken effect.
enum Condition {
  MEMBER("member") {
    @Override
    List<Caller> callers(Site site) throws Exception {
      return List.of(site.member("n1"));
    }

    @Override
    void prove(Site site, Caller caller) throws Exception {
      assertEquals("raft", site.node("n1").coordinator());
      assertTrue(site.witness().cluster().member(caller.dcore().name()).orElseThrow().alive());
    }
  },

  FAILOVER("failover") {
    @Override
    List<Caller> callers(Site site) throws Exception {
      return List.of(site.adminClient());
    }

    @Override
    void begin(Site site, Caller caller) throws Exception {
      assertEquals("n1", caller.dcore().members().getFirst().name());
      site.node("n1").halt();
    }

    @Override
    void prove(Site site, Caller caller) throws Exception {
      assertNotEquals("n1", caller.dcore().members().getFirst().name());
    }
  },

  TEAM("team's token") {
    @Override
    List<Caller> callers(Site site) throws Exception {
      return List.of(site.teamClient());
    }

    @Override
    void prove(Site site, Caller caller) {
      assertFails(ErrorCode.PERMISSION_DENIED, () -> caller.dcore().keyValues().get("first"));
    }
  },

  WITHDRAWAL("withdrawal") {
    @Override
    List<Caller> callers(Site site) throws Exception {
      return List.of(site.teamClient(), site.adminClient());
    }

    @Override
    void begin(Site site, Caller caller) throws Exception {
      site.owner("n1").delete("/v1/access", "name", "team");
      site.owner("n1").delete("/v1/access", "name", "client");
    }

    @Override
    void prove(Site site, Caller caller) {
      assertFails(ErrorCode.UNAUTHENTICATED, () -> caller.http().call().get("/v1/status"));
    }
  },

  QUOTA("full quota") {
    @Override
    void begin(Site site, Caller caller) throws Exception {
      site.owner("n1").send("PUT", "/v1/quota", new byte[0], "prefix", Site.PREFIX, "bytes", 1);
    }

    @Override
    void prove(Site site, Caller caller) throws Exception {
      assertFails(ErrorCode.STORE_FULL, () -> site.witness().keyValues().put(Site.PREFIX, ""));
      site.witness().keyValues().put("another team", "has room");
    }

    @Override
    boolean lift(Site site) throws Exception {
      site.owner("n1").delete("/v1/quota", "prefix", Site.PREFIX);
      return true;
    }
  },

  DISK("full disk") {
    // Each log continues until it has used up its preallocated space.
    @Override
    void begin(Site site, Caller caller) throws Exception {
      Node node = site.node("n1");
      String filler = "x".repeat(30_000);
      disk().capacity(0);
      for (int i = 0; i < WRITES_MAX && !hasStopped(node); i++) {
        node.keyValues().put("filler", filler);
      }
      // A client's watches must fail over before a refusal of replicated data moves the client.
      Thread.sleep(Duration.ofSeconds(2));
      exhaust(() -> node.crdts().map("filler", String.class).put("filler", filler));
      exhaust(() -> node.messages().reliable("filler").send("n1", "filler", filler).get());
    }

    @Override
    void prove(Site site, Caller caller) throws Exception {
      assertTrue(hasStopped(site.node("n1")));
      assertTrue(disk().counts().of(DiskFault.FULL) > 0);
    }

    @Override
    boolean lift(Site site) throws Exception {
      disk().capacity(Long.MAX_VALUE);
      Thread.sleep(Duration.ofSeconds(10));
      return true;
    }
  },

  RESTORE("restore") {
    @Override
    List<Caller> callers(Site site) throws Exception {
      return List.of(site.member("embedded"), site.adminClient());
    }

    @Override
    void begin(Site site, Caller caller) throws Exception {
      site.witness().keyValues().put("first", "overwritten");
      Site.AGENTS.stream()
          .map(name -> site.node(name).leave())
          .toList()
          .forEach(CompletableFuture::join);
    }

    @Override
    void proceed(Site site) throws Exception {
      Thread.sleep(LinearizableStore.LEASE);
      site.restore();
      site.startAgents();
    }

    @Override
    void prove(Site site, Caller caller) throws Exception {
      assertEquals(Optional.of("write"), caller.dcore().keyValues().get("first"));
    }
  },

  GOSSIP("gossip") {
    @Override
    List<Caller> callers(Site site) throws Exception {
      return List.of(site.member("n2"), site.adminClient());
    }

    @Override
    void begin(Site site, Caller caller) throws Exception {
      FAILOVER.begin(site, caller);
    }

    @Override
    void prove(Site site, Caller caller) throws Exception {
      FAILOVER.prove(site, caller);
      assertEquals("gossip", site.witness().coordinator());
      assertEquals(Optional.empty(), site.witness().group());
    }
  };

  /// More than the preallocated space of a log takes.
  private static final int WRITES_MAX = 1_000;

  final String heading;

  Condition(String heading) {
    this.heading = heading;
  }

  List<Caller> callers(Site site) throws Exception {
    return List.of(site.member("n1"), site.adminClient());
  }

  /// Sets in, after the callers have opened and used their handles.
  void begin(Site site, Caller caller) throws Exception {}

  /// Continues while the callers' next calls are in flight.
  void proceed(Site site) throws Exception {}

  abstract void prove(Site site, Caller caller) throws Exception;

  /// Ends the condition and returns true, if the same handles must then work again.
  boolean lift(Site site) throws Exception {
    return false;
  }

  /// Whether it holds before any handle is opened.
  boolean isPermanent() {
    return this == MEMBER || this == TEAM;
  }

  /// Whether it begins with an outage, in which any call may fail as retryable or indeterminate.
  boolean interrupts() {
    return this == FAILOVER || this == DISK || this == RESTORE || this == GOSSIP;
  }

  private static void assertFails(ErrorCode code, Executable call) {
    assertEquals(code, ErrorCode.of(assertThrows(Exception.class, call)));
  }

  private static SimDisk disk() {
    return World.current().simulation().processes().getFirst().disk();
  }

  private static boolean hasStopped(Node node) throws Exception {
    return !node.group().orElseThrow().status().get().stopped().isEmpty();
  }

  private static void exhaust(Executable write) {
    assertThrows(
        Exception.class,
        () -> {
          for (int i = 0; i < WRITES_MAX; i++) {
            write.execute();
          }
        });
  }
}
