package dev.dcore.bench.coordination;

import dev.dcore.bench.kv.KvKind;
import dev.dcore.bench.kv.KvSystem;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A lock service, with the client library that reaches it.
enum Access {
  CLIENT("ours", KvKind.DCORE),
  CURATOR("Curator", KvKind.ZOOKEEPER);

  private final String title;
  private final KvKind servers;

  Access(String title, KvKind servers) {
    this.title = title;
    this.servers = servers;
  }

  /// The name shown in reports.
  String title() {
    return title;
  }

  /// The kind of servers that this client connects to.
  KvKind servers() {
    return servers;
  }

  /// Returns the leader's connection details, to pass to [#connect].
  List<String> leaderAddress(KvSystem system) throws TestbedFailed, InterruptedException {
    return this == CLIENT
        ? List.of(system.home(system.leader()).toString())
        : system.leaderConnectionDetails();
  }

  /// Opens a new session.
  ///
  /// @param leader the leader's connection details
  Locks connect(List<String> leader) throws IOException {
    if (this == CURATOR) {
      return new CuratorLocks(leader);
    }
    try {
      LinearizableStore session = DcoreClient.connect(Path.of(leader.getFirst())).locks();
      return Locks.of(name -> session.lock(name).asJavaLock());
    } catch (KvStoreFailed e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}
