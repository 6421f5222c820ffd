package dev.dcore.spring;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.io.internal.security.JoinToken;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.testing.Ports;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.base.metrics.Health;
import dev.dcore.node.internal.base.metrics.Metric;
import dev.dcore.node.internal.members.StoppingMembers;
import dev.dcore.spring.Apps.Beans;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;

/// Checks the starter's properties, lifecycle, health indicators and metrics.
@Tag("real-time")
class StartTest {
  @TempDir static Path directory;
  @RegisterExtension final Apps apps = new Apps();

  /// A member refuses to begin beside the data that an interrupted run has left.
  @BeforeAll
  static void clearTheDefaultDirectories() throws Exception {
    PrivateFiles.deleteTree(Files.createDirectories(Path.of(".dcore")));
  }

  @Test
  void instancesWithTheSameTwoPropertiesStartOneAfterAnotherAndKeepTheirIdentity()
      throws Exception {
    int port = Ports.free();
    String[] properties = {
      "dcore.seeds=127.0.0.1:" + port, "dcore.expect=3", "dcore.start-timeout=1ms"
    };
    var first = apps.start(properties);
    HealthIndicator health = first.getBean(HealthIndicator.class);
    assertThat(health.health().getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
    var second = apps.start(properties);
    List<Node> nodes =
        Stream.of(first, second, apps.start(properties)).map(it -> it.getBean(Node.class)).toList();
    try {
      Apps.await("readiness", () -> nodes.stream().allMatch(node -> Health.ready(node).ok()));
      Apps.await("health", () -> health.health().getStatus().equals(Status.UP));
      String name = nodes.getFirst().name();
      assertThat(name).endsWith("-" + port);
      assertThat(InetAddress.getLocalHost().getHostName()).startsWith(name.replace("-" + port, ""));
      assertThat(nodes.getFirst().dataDirectory()).endsWith(Path.of(".dcore", name));
      nodes.getLast().keyValues().put("greeting", "hello");

      var id = nodes.get(1).members().getFirst().id();
      second.close();
      Node again = apps.start(properties[0], properties[1]).getBean(Node.class);
      assertThat(again.members().getFirst().id()).isEqualTo(id);
      assertThat(again.keyValues().get("greeting")).contains("hello");
    } finally {
      apps.closeAll();
      for (Node node : nodes) {
        PrivateFiles.deleteTree(node.dataDirectory());
      }
    }
  }

  @Test
  void namedVotersBeginTheStoreAndALearnerNeedsOnlySeeds(@TempDir Path home) throws Exception {
    String seeds = "dcore.seeds=127.0.0.1:" + Ports.free();
    BiFunction<String, String, Node> start =
        (name, voters) ->
            apps.start(
                    Beans.DEPLOYED,
                    seeds,
                    "dcore.voters=" + voters,
                    "dcore.name=" + name,
                    "dcore.data-directory=" + home.resolve(name),
                    "dcore.start-timeout=0")
                .getBean(Node.class);
    List<Node> nodes =
        List.of(start.apply("a", "b, c"), start.apply("b", "b, c"), start.apply("c", "b, c"));
    Node learner = start.apply("d", "");
    Apps.await("readiness", () -> nodes.stream().allMatch(node -> Health.ready(node).ok()));
    nodes.getFirst().keyValues().put("greeting", "hello");

    assertThat(learner.keyValues().get("greeting")).contains("hello");
    assertThat(Node.findVoters(home.resolve("b")))
        .containsExactlyInAnyOrder(
            Node.identity(home.resolve("b")), Node.identity(home.resolve("c")));
    apps.closeAll();
  }

  @SpringBootTest(
      classes = DcoreAutoConfiguration.class,
      properties = {"dcore.seeds=", "dcore.expect=1", "dcore.name="})
  static class AsInTheGuide {}

  @Test
  void aSpringBootTestSharesNothingAndLeavesNothing() throws Exception {
    TestContext test = new TestContextManager(AsInTheGuide.class).getTestContext();
    Node one = test.getApplicationContext().getBean(Node.class);
    try {
      one.keyValues().put("owner", "one");
      assertThat(apps.start().getBean(Dcore.class).keyValues().get("owner")).isEmpty();
    } finally {
      test.markApplicationContextDirty(null);
    }
    assertThat(one.dataDirectory()).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"seeds=", "name=a", "bind=127.0.0.1:0", "data-directory=unused"})
  void anApplicationIsNotAloneByAccident(String property) {
    assertThat(apps.refusal(Beans.DEPLOYED, "dcore." + property))
        .contains("Set dcore.seeds", "dcore.expect=1");
  }

  @Test
  void aSoleInstanceKeepsItsData() throws Exception {
    String[] properties = {"dcore.seeds=", "dcore.expect=1"};
    Node first = apps.start(Beans.DEPLOYED, properties).getBean(Node.class);
    try {
      first.keyValues().put("order", "paid");
      apps.closeAll();

      Node again = apps.start(Beans.DEPLOYED, properties).getBean(Node.class);
      assertThat(again.keyValues().get("order")).contains("paid");
    } finally {
      apps.closeAll();
      PrivateFiles.deleteTree(first.dataDirectory());
    }
  }

  @Test
  void aDirectoryOrPortInUseIsExplained() {
    String shared = "dcore.data-directory=" + directory.resolve("shared");
    Node node = apps.start(shared, "dcore.start-timeout=0").getBean(Node.class);

    assertThat(apps.refusal(Beans.NONE, shared))
        .contains("test context uses the directory", "its own dcore.data-directory");
    assertThat(
            apps.refusal(
                Beans.NONE,
                "dcore.bind=" + node.address(),
                "dcore.data-directory=" + directory.resolve("other")))
        .contains("is in use", "its own dcore.bind");
    assertThat(apps.refusal(Beans.NONE, "dcore.admin=" + node.address())).contains("dcore.admin");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          voters=a,b,c                                   | dcore.voters asks for 3 instances
          expect=3                                       | Set dcore.seeds
          expect=99 seeds=127.0.0.1:PORT data-directory=DIR | dcore.expect is invalid
          seeds=127.0.0.1:port expect=3                  | dcore.seeds is invalid
          data-directory=${UNSET_VOLUME}/dcore           | unresolved placeholder ${UNSET_VOLUME}
          leader.roles=${UNSET_ROLE} start-timeout=0     | dcore.leader.roles has the unresolved
          leader.roles=a leader.lease=400d start-timeout=0 | dcore.leader.lease is longer
          name=a/b                                       | dcore.name is invalid
          join-token=none                                | dcore.join-token is invalid
          coordinator=consul                             | dcore.coordinator is invalid
          temporary=30                                   | 30 is not true, false or a time
          sharedKeys=yes                                 | Set dcore.coordinator to gossip
          coordinator=gossip shared-keys=true leader.roles=a start-timeout=0 | with consensus
          coordinator=Etcd endpoints=,                   | dcore.endpoints is not set
          credentials=DIR/none                           | Set dcore.credentials to the path
          insecure=true credentials=DIR                  | dcore.insecure and dcore.credentials
          leader.lease=1s enabled=false                  | dcore.leader.lease is only
          bind=0.0.0.0:0 data-directory=DIR              | Set dcore.advertise
          client.directory=DIR expect=3 bind=127.0.0.1:0 | only a member can use dcore.bind, dcore.expect
          client.directory=DIR                           | correct dcore.client.directory
          client.directory=DIR client.token=t            | already supplies
          client.agents=127.0.0.1:PORT                   | dcore.client.token
          client.agents=0.0.0.0:PORT client.token=t start-timeout=0 | Set dcore.client.authority
          bind=0.0.0.0:0 advertise=127.0.0.1:PORT seeds=127.0.0.1:PORT expect=3 data-directory=DIR \
            | Set dcore.credentials or dcore.join-token, or dcore.insecure=true
          """)
  void wrongPropertiesAreNamed(String given, String expected) throws Exception {
    String port = Integer.toString(Ports.free());
    String[] properties =
        Stream.of(given.split(" +"))
            .map(each -> "dcore." + each.replace("PORT", port))
            .map(each -> each.replace("DIR", directory.resolve("unused").toString()))
            .toArray(String[]::new);
    assertThat(apps.refusal(Beans.NONE, properties)).containsIgnoringCase(expected);
  }

  @Test
  void emptyValuesAreAbsentAndKeywordsHaveAnyCase() {
    var context =
        apps.start(
            "dcore.seeds=,",
            "dcore.cluster=",
            "dcore.coordinator=",
            "dcore.leader.roles=,",
            "dcore.storage-engine=MEMORY");
    assertThat(context.getBean(Node.class).sharesKeyValues()).isTrue();
    assertThat(apps.start("dcore.enabled=yes").getBeansOfType(Node.class)).hasSize(1);
    assertThatThrownBy(() -> apps.start("dcore.enabled=ture"))
        .hasStackTraceContaining("dcore.enabled");
  }

  @Test
  void valuesAreReadAsPeopleWriteThem() {
    Path volume = directory.resolve("volume");
    var context =
        apps.start(
            "DCORE_DATA_DIR=" + volume,
            "dcore.name='quoted'",
            "dcore.enabled=",
            "dcore.insecure=",
            "dcore.expect=\"1\"",
            "dcore.transport=",
            "dcore.start-timeout=0",
            "dcore.stop-timeout=1m30s",
            "dcore.leader.lease=30 s",
            "dcore.leader.roles=\"a,b\"",
            "dcore.tags[0]=zone=a");

    Node node = context.getBean(Node.class);
    assertThat(node.name()).isEqualTo("quoted");
    assertThat(node.dataDirectory()).isEqualTo(volume);
    assertThat(node.tags()).containsEntry("zone", "a").doesNotContainKey("0");
    DcoreProperties properties = context.getBean(DcoreProperties.class);
    assertThat(properties.stopTimeout()).hasSeconds(90);
    assertThat(properties.leader().lease()).hasSeconds(30);
    assertThat(properties.leader().roles()).containsExactly("a", "b");
  }

  @Test
  void aPropertyMakesTheMemberLasting() {
    var context = apps.start("dcore.lasting=true", "dcore.start-timeout=0");

    assertThat(context.getBean(Node.class).tags()).containsEntry("dcore.lasting", "true");
  }

  @Test
  void aPropertyMakesTheMemberTemporary() {
    var context = apps.start("dcore.temporary=10m", "dcore.start-timeout=0");

    assertThat(context.getBean(Node.class).tags()).containsEntry("dcore.temporary", "600s");
  }

  @Test
  void aMemberWithoutAReplicaNeedsOnlySeeds(@TempDir Path home) throws Exception {
    Node voter = apps.start().getBean(Node.class);
    Node member =
        apps.start(
                "dcore.no-replica=true",
                "dcore.seeds=" + voter.address(),
                "dcore.bind=127.0.0.1:0",
                "dcore.data-directory=" + home)
            .getBean(Node.class);
    member.keyValues().put("key", "value");

    assertThat(member.tags()).containsEntry("dcore.replica", "false");
    assertThat(voter.keyValues().get("key")).contains("value");
    member.close();
  }

  @Test
  void aDisabledStarterNeedsNoVariables() {
    var context =
        apps.start("dcore.enabled=false", "dcore.name=${UNSET}", "dcore.leader.roles=${UNSET}");
    assertThat(context.getBeansOfType(Dcore.class)).isEmpty();
  }

  @Test
  void theMainAutoConfigurationCanBeExcluded() {
    try (var context =
        new AnnotationConfigApplicationContext(
            DcoreIntegrationAutoConfiguration.class, DcoreSchedulingAutoConfiguration.class)) {
      assertThat(context.getBeansOfType(Dcore.class)).isEmpty();
    }
  }

  /// AOT processing evaluates the conditions at build time, when the properties may differ.
  @ParameterizedTest
  @ValueSource(strings = {"dcore.client.directory=elsewhere", "dcore.enabled=false"})
  void anApplicationBuiltAsAMemberDoesNotIgnoreItsProperties(String late) {
    Beans built =
        it -> it.addBeanFactoryPostProcessor(_ -> TestPropertyValues.of(late).applyTo(it));
    assertThat(apps.refusal(built)).contains("was built as a member", "AOT");
  }

  @Test
  void aJoinTokenWithoutSeedsIsExplained() {
    JoinToken token = new JoinToken("0".repeat(8), "0".repeat(32), "0".repeat(64));
    assertThat(apps.refusal(Beans.NONE, "dcore.join-token=" + token)).contains("Set dcore.seeds");
  }

  @Test
  void aMistypedPropertyIsNamed() {
    assertThatThrownBy(() -> apps.start("dcore.seed=127.0.0.1:1"))
        .rootCause()
        .hasMessageContaining("dcore.seed");
  }

  @Test
  void anOlderSpringBootIsRefused() {
    DcoreAutoConfiguration.requireSupported("4.0.10");
    assertThatThrownBy(() -> DcoreAutoConfiguration.requireSupported("3.5.16"))
        .hasMessageEndingWith("3.5.16: use Spring Boot 4.0 or later");
  }

  @Test
  void customizersAndApplicationsReachTheMemberEvenIfBeansAreLazy() {
    CompletableFuture<Node> ranOn = new CompletableFuture<>();
    Application application =
        new Application() {
          @Override
          public ApplicationSpec spec() {
            return ApplicationSpec.of("greeter");
          }

          @Override
          public ApplicationRun start(ApplicationContext context) {
            ranOn.complete(context.node());
            return () -> {};
          }
        };
    apps.start(
        Beans.NONE
            .and(Application.class, application)
            .and(NodeCustomizer.class, node -> node.name("custom"))
            .lazily(),
        "dcore.tags.zone=b");

    assertThat(ranOn.join().name()).isEqualTo("custom");
    assertThat(ranOn.join().tags()).containsAllEntriesOf(Map.of("zone", "b"));
  }

  @Test
  void aClientUsesItsAgentAndIsOutOfServiceWithoutIt() throws Exception {
    Path home = directory.resolve("agent");
    Node agent =
        apps.start("dcore.data-directory=" + home, "dcore.admin=127.0.0.1:0").getBean(Node.class);
    var local = apps.start("dcore.client.directory=" + home, "dcore.name=shop");
    var remote =
        apps.start(
            "dcore.client.agents=" + AgentFacts.read(home).orElseThrow().admin(),
            "dcore.client.token=" + Files.readString(home.resolve("token")));
    local.getBean(DcoreClient.class).keyValues().put("from", local.getBean(Dcore.class).name());
    assertThat(remote.getBean(Dcore.class).keyValues().get("from")).contains("shop");
    HealthIndicator health = remote.getBean(HealthIndicator.class);
    Apps.await("health", () -> health.health().getStatus().equals(Status.UP));

    assertThat(
            apps.refusal(
                Beans.NONE,
                "dcore.client.agents=" + AgentFacts.read(home).orElseThrow().admin(),
                "dcore.client.token=wrong"))
        .contains("Set dcore.client.token");

    agent.halt();
    assertThat(health.health().getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
  }

  @Test
  void theApplicationsOwnBeansWinAndEachHasItsHealth() {
    Node one = apps.start("dcore.start-timeout=0").getBean(Node.class);
    Node other = apps.start("dcore.start-timeout=0").getBean(Node.class);
    other.halt();

    var context = apps.start(Beans.of("one", one).and(Beans.of("other", other)));

    assertThat(context.getBeansOfType(Dcore.class)).containsOnlyKeys("one", "other");
    var health = context.getBean(CompositeHealthContributor.class);
    assertThat(((HealthIndicator) health.getContributor("other")).health().getStatus())
        .isEqualTo(Status.DOWN);
    assertThat(health.getContributor("one")).isNotNull();
  }

  @Test
  void metersAreInTheApplicationsRegistryUntilItCloses() throws Exception {
    MeterRegistry registry = new SimpleMeterRegistry();
    var context =
        apps.start(Beans.of(MetricsAutoConfiguration.class).and(MeterRegistry.class, registry));
    context.getBean(Dcore.class).keyValues().put("a", "1");
    assertThat(registry.get("dcore.members").tag("state", "alive").gauge().value()).isEqualTo(1);
    Apps.await("a timer", () -> registry.find(Metric.STORE_REQUESTS.id()).timer() != null);

    context.close();
    assertThat(registry.getMeters()).noneMatch(it -> it.getId().getName().startsWith("dcore"));
  }

  /// Replaces the bean as `@MockitoBean` does, after the conditions were evaluated for a member.
  @Test
  void aTestCanReplaceTheMemberWithAnotherDcore() {
    Dcore other = apps.start("dcore.start-timeout=0").getBean(Dcore.class);
    Dcore mock = (Dcore) new ProxyFactory(Dcore.class, new SingletonTargetSource(other)).getProxy();
    BeanFactoryPostProcessor replace =
        beans -> {
          var registry = (BeanDefinitionRegistry) beans;
          registry.removeBeanDefinition("dcore");
          registry.registerBeanDefinition("dcore", new RootBeanDefinition(Dcore.class, () -> mock));
        };
    var context =
        apps.start(
            Beans.of(MetricsAutoConfiguration.class)
                .and(MeterRegistry.class, new SimpleMeterRegistry())
                .and(it -> it.addBeanFactoryPostProcessor(replace)));
    assertThat(context.getBean(Dcore.class)).isSameAs(mock);
  }

  /// The node's own tests check that the voters then wait.
  @Test
  void votersLearnOfAShutdownBeforeTheApplicationDrains() {
    var context = apps.start();
    Node node = context.getBean(Node.class);
    Supplier<Boolean> stopping =
        () ->
            node.messages()
                    .request(node.name(), StoppingMembers.NAME, new byte[0], byte[].class, PATIENCE)
                    .join()
                    .length
                > 0;
    context.publishEvent(new ContextClosedEvent(new GenericApplicationContext())); // Of a child.
    assertThat(stopping.get()).isFalse();
    CompletableFuture<Boolean> whileDraining = new CompletableFuture<>();
    var beans = context.getDefaultListableBeanFactory();
    beans.registerDisposableBean("drain", () -> whileDraining.complete(stopping.get()));

    context.close();
    assertThat(whileDraining).isCompletedWithValue(true);
  }

  record Farewell(Node node, CompletableFuture<Phase> seen) implements DisposableBean {
    @Override
    public void destroy() {
      seen.complete(node.phase());
    }
  }

  @Test
  void theMemberLeavesAfterItsUsersAndAfterExecutorsHaveDrained() {
    CountDownLatch draining = new CountDownLatch(1);
    ThreadPoolTaskExecutor executor =
        new ThreadPoolTaskExecutor() {
          @Override
          public void destroy() {
            draining.countDown();
            super.destroy();
          }
        };
    executor.setWaitForTasksToCompleteOnShutdown(true);
    executor.setAwaitTerminationMillis(PATIENCE.toMillis());
    CompletableFuture<Phase> seen = new CompletableFuture<>();
    var context =
        apps.start(
            Beans.NONE
                .and(ThreadPoolTaskExecutor.class, executor)
                .and(CompletableFuture.class, seen)
                .and(Beans.of(Farewell.class)));
    Node node = context.getBean(Node.class);
    var lastWrite =
        executor.submitCompletable(
            () -> {
              draining.await();
              node.keyValues().put("last", "words");
              return node.phase();
            });

    context.close();
    assertThat(lastWrite).isCompletedWithValue(Phase.UP);
    assertThat(seen).isCompletedWithValue(Phase.UP);
    assertThat(node.whenDown()).isDone();
  }
}
