package dev.dcore.sim.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.leaderless.Leaderless;
import dev.dcore.kernel.leaderless.LeaderlessConfig;
import dev.dcore.kernel.leaderless.Questions;
import dev.dcore.kernel.service.Host;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.service.SimulatedCluster;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstCopyTest {
  @ParameterizedTest
  @ValueSource(ints = {0, 50})
  void theFirstCopyComesFromMembersThatDoNotSupportItsRequest(int entries) {
    SimulatedCluster cluster =
        SimulatedCluster.start(
            1, 3, host -> new Leaderless(ofRelease04(host), LeaderlessConfig.DEFAULT));
    List<SimProcess> nodes = cluster.nodes();
    if (entries > 0) {
      var puts = IntStream.range(0, entries).mapToObj(i -> Trio.put("k" + i, "v")).toList();
      var update = new Questions.Update(Trio.MAP, puts, Consistency.ONE, 0);
      assertTrue(cluster.ask(nodes.getFirst(), update).orElseThrow().ok());
    }
    assertTrue(cluster.ask(nodes.getLast(), new Questions.AwaitFirstCopy()).isPresent());
    assertEquals(
        entries, cluster.ask(nodes.getLast(), new Questions.Size(Trio.MAP)).orElseThrow().get());
  }

  private static Host ofRelease04(Host host) {
    return (Host)
        Proxy.newProxyInstance(
            Host.class.getClassLoader(),
            new Class<?>[] {Host.class},
            (_, method, arguments) ->
                method.getName().equals("serve") && arguments[0].equals("dcore.crdt.copy")
                    ? null
                    : method.invoke(host, arguments));
  }
}
