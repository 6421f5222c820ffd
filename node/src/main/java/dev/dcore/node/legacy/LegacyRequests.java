package dev.dcore.node.legacy;

import dev.dcore.io.backup.BackupFormat;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminClient.Refused;
import dev.dcore.node.endpoints.Caller;
import dev.dcore.node.endpoints.Events;
import dev.dcore.node.messaging.MessagingApi;
import dev.dcore.node.messaging.MessagingApi.Subscribe;
import dev.dcore.node.remote.RemoteApi;
import dev.dcore.node.store.KvApi;
import dev.dcore.node.store.StoreApi;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Fallbacks for individual requests that agents of earlier releases reject.
public final class LegacyRequests {
  /// The status with which an agent refuses a parameter that it does not know.
  private static final int UNKNOWN_PARAMETER = 400;

  private LegacyRequests() {}

  /// Subscribes to a topic. If the agent rejects message confirmations, as release 0.2 does,
  /// subscribes again without them.
  public static Events<MessagingApi.Notice> subscribe(Caller agent, Subscribe request)
      throws IOException {
    try {
      return agent.stream(MessagingApi.SUBSCRIBE, request);
    } catch (Refused e) {
      if (!request.confirm() || e.status() != UNKNOWN_PARAMETER) {
        throw e;
      }
      return agent.stream(MessagingApi.SUBSCRIBE, new Subscribe(request.topic(), false));
    }
  }

  /// Downloads a complete backup, or only the store from an agent of release 0.3 or earlier.
  public static void backup(Caller agent, ReadLevel read, OutputStream to) throws IOException {
    try {
      agent.copy(StoreApi.BACKUP, new StoreApi.Backup(read, BackupFormat.COMPLETE, true), to);
    } catch (Refused e) {
      if (e.status() != UNKNOWN_PARAMETER) {
        throw e;
      }
      agent.copy(StoreApi.BACKUP, new StoreApi.Backup(read, BackupFormat.STORE_ONLY, false), to);
    }
  }

  /// Asks an agent to check that etcd or ZooKeeper accepts a write in time. An agent of release 0.2
  /// has no such check, so it is asked to read a key instead.
  ///
  /// @param coordinator the name of the external system, for use in the error message
  /// @return the problem, or null if there is none
  public static @Nullable String coordinatorProblem(
      AdminClient agent, String coordinator, Duration timeout) throws IOException {
    Caller caller = Caller.of(agent);
    try {
      var check = caller.call(RemoteApi.COORDINATOR, new RemoteApi.Describe(timeout)).check();
      return check == null ? null : check.problem();
    } catch (Refused e) {
      if (e.status() != UNKNOWN_PARAMETER) {
        throw e;
      }
    }
    try {
      var _ = caller.call(KvApi.LIST, new KvApi.ListKeys(null, null, 1, ReadLevel.LINEARIZABLE));
      return null;
    } catch (IOException e) {
      return "%s does not answer %s (%s): check that its servers are running"
          .formatted(coordinator, agent.name(), e.getMessage());
    }
  }

  /// Translates `NOT_FOUND` from a CRDT call into advice to upgrade the agent. CRDT operations
  /// never use that code for a missing key, so it means that the agent runs release 0.2 and lacks
  /// the route.
  public static DcoreException explainCrdts(DcoreException failure) {
    return failure.code() == ErrorCode.NOT_FOUND
        ? new DcoreException(
            ErrorCode.UNSUPPORTED,
            "the agent's release has no replicated data types: upgrade it",
            failure)
        : failure;
  }
}
