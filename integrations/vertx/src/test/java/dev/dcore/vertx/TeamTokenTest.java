package dev.dcore.vertx;

import static dev.dcore.vertx.Instances.awaitEquals;
import static dev.dcore.vertx.Instances.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import dev.dcore.io.coordinators.NotGranted;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Dcore;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.testbed.cluster.SharedAgent;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.shareddata.AsyncMap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Instances whose clients have only rights by name.
@Tag("real-time")
class TeamTokenTest {
  private static SharedAgent agent;

  @RegisterExtension final Instances instances = new Instances();

  @BeforeAll
  static void startAgent(@TempDir Path directory) throws Exception {
    agent = new SharedAgent(directory);
  }

  @AfterAll
  static void stopAgent() {
    agent.close();
  }

  private Vertx join(Dcore dcore, String cluster) {
    return instances.start(
        new DcoreClusterManager(dcore, cluster, Duration.ofMinutes(10)),
        new VertxOptions().setHAEnabled(true));
  }

  @Test
  void aTeamSharesItsClusterWithAnInstanceThatHasAllRights() throws Exception {
    try (DcoreClient client = agent.grant("billing", "write", "billing/")) {
      Vertx member = join(agent.node(), "billing");
      Vertx team = join(client, "billing");

      team.eventBus().consumer("a", it -> it.reply("team")).completion().await();
      member.eventBus().consumer("b", it -> it.reply("member")).completion().await();
      assertThat(member.eventBus().request("a", "").await().body()).isEqualTo("team");
      assertThat(team.eventBus().request("b", "").await().body()).isEqualTo("member");

      member.sharedData().getAsyncMap("a/map").await().put("theirs", 1, 600_000).await();
      AsyncMap<String, Integer> map =
          team.sharedData().<String, Integer>getAsyncMap("a/map").await();
      map.put("own", 2, 600_000).await();
      assertThat(map.replace("theirs", 3).await()).isEqualTo(1);
      assertThat(map.entries().await()).isEqualTo(Map.of("own", 2, "theirs", 3));
      map.clear().await();

      assertThat(member.sharedData().getCounter("c").await().addAndGet(1).await()).isEqualTo(1);
      assertThat(team.sharedData().getCounter("c").await().addAndGet(1).await()).isEqualTo(2);

      var _ = team.sharedData().getLock("report").await();
      assertThat(failure(member.sharedData().getLockWithTimeout("report", 1)))
          .isInstanceOf(NotGranted.class);

      team.close().await();
      var keys = agent.node().keyValues();
      awaitEquals(1, () -> keys.list("dcore/vertx/billing/live/member/").size());
    }
  }

  @Test
  void aJoinOutsideTheRightsNamesTheGrantThatAllowsIt() throws Exception {
    String needed;
    try (DcoreClient client = agent.grant("shop", "write", "shop/")) {
      assertThatException()
          .isThrownBy(() -> join(client, "default"))
          .withMessageContainingAll("\"default\"", "dcore.vertx.cluster", "--write 'default/'");
      Throwable refused = assertThatException().isThrownBy(() -> join(client, "shop/a")).actual();
      needed = refused.getMessage().replaceFirst(".*--write '([^']*)'.*", "$1");
    }
    try (DcoreClient client = agent.grant("shop", "write", needed)) {
      var counter = join(client, "shop/a").sharedData().getCounter("c").await();
      assertThat(counter.incrementAndGet().await()).isEqualTo(1);

      agent.revoke("shop");
      assertThat(ErrorCode.of(failure(counter.incrementAndGet())).isDenial()).isTrue();
    }
  }
}
