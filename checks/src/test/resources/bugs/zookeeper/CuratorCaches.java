// release: org.apache.curator:curator-recipes:5.9.0 org.apache.zookeeper:zookeeper:3.10.0 io.dropwizard.metrics:metrics-core:4.1.12.1 org.xerial.snappy:snappy-java:1.1.10.5 org.slf4j:slf4j-api:2.0.17 org.slf4j:slf4j-simple:2.0.17
//
// finding: curator-1
// options: --faults partition
// seed:    4
// fails:   the cache differs from the server
// real:    RealCurator.java cache
// prints:  DELETED /s/parent/old and 0 more\s+cached: \[/s, /s/parent, /s/value]

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.zookeeper.KeeperException;

/// Services are deployed again and again, each time with a new instance. Long after the last
/// change and the last fault, a `CuratorCache` and its listener know the server's tree.
class CuratorCaches {
  public static void main(String[] arguments) throws Exception {
    Curators.start(Reader.class, "reader");
    CuratorFramework client = Curators.connect();
    Curators.repeat(
        1_500,
        () -> {
          if (!Curators.notes().containsKey("stop")) {
            deploy(client, "/services/" + Curators.random(4));
          }
        });
    Zoo.suffer(15);
    Curators.notes().put("stop", true);
    Thread.sleep(30_000);

    Map<String, String> stored = new TreeMap<>();
    read(client, "/services", stored);
    IO.println("stored=" + stored + "\n" + Curators.notes());
    assert stored.equals(Curators.notes().get("cached")) : "the cache differs from the server";
    assert stored.equals(Curators.notes().get("heard")) : "the listener has missed a change";
  }

  private static void deploy(CuratorFramework client, String service) throws Exception {
    client.delete().quietly().deletingChildrenIfNeeded().forPath(service);
    byte[] address = ("port " + Curators.random(60_000)).getBytes();
    client.create().creatingParentsIfNeeded().forPath(service + "/" + Curators.random(2), address);
  }

  private static void read(CuratorFramework client, String path, Map<String, String> tree)
      throws Exception {
    try {
      tree.put(path, new String(client.getData().forPath(path)));
      for (String child : client.getChildren().forPath(path)) {
        read(client, path + "/" + child, tree);
      }
    } catch (KeeperException.NoNodeException _) {
      // No deployment has succeeded.
    }
  }

  static class Reader {
    public static void main(String[] arguments) {
      Map<String, String> heard = new ConcurrentSkipListMap<>();
      Curators.notes().put("heard", heard);
      CuratorCache cache = CuratorCache.build(Curators.connect(), "/services");
      cache.listenable().addListener((_, before, after) -> update(heard, before, after));
      cache.start();
      Curators.repeat(
          4_000,
          () -> {
            Map<String, String> cached = new TreeMap<>();
            cache.stream().forEach(node -> update(cached, null, node));
            Curators.notes().put("cached", cached);
          });
    }

    private static void update(Map<String, String> tree, ChildData before, ChildData after) {
      if (after == null) {
        tree.remove(before.getPath());
      } else {
        tree.put(after.getPath(), new String(after.getData()));
      }
    }
  }
}
