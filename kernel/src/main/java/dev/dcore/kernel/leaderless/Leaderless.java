package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;

/// Replicates data types to all members, without a leader. It answers [Questions].
public final class Leaderless implements Service {
  public Leaderless(Host host, LeaderlessConfig config) {}
}
