package dev.dcore.checks.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.etcd.LocalEtcd;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that thousands of random calls get the same responses, status codes and error messages
/// from our store as from a real etcd, both without authentication and with random users and roles.
/// Revisions are compared through a [RevisionMap].
@Tag("real-time")
@Tag("soak")
@Needs("etcd")
class SameAnswersTest {
  private static final int CALLS = Soak.size("dcore.etcd.calls", 1_000, 100_000);
  private static final int USER_ROUNDS = Soak.size("dcore.etcd.userRounds", 1, 40);
  private static final int MEMBERS = Soak.size("dcore.etcd.members", 1, 3);

  /// The outcomes that every seed must produce.
  private static final List<String> OUTCOMES =
      List.of(
          "FAILED_PRECONDITION: etcdserver: authentication is not enabled",
          "FAILED_PRECONDITION: etcdserver: lease already exists",
          "FAILED_PRECONDITION: etcdserver: role name not found",
          "FAILED_PRECONDITION: etcdserver: root user does not exist",
          "FAILED_PRECONDITION: etcdserver: root user does not have root role",
          "INVALID_ARGUMENT: etcdserver: authentication failed, invalid user ID or password",
          "INVALID_ARGUMENT: etcdserver: duplicate key given in txn request",
          "INVALID_ARGUMENT: etcdserver: key is not provided",
          "INVALID_ARGUMENT: etcdserver: key not found",
          "INVALID_ARGUMENT: etcdserver: lease is provided",
          "INVALID_ARGUMENT: etcdserver: user name is empty",
          "INVALID_ARGUMENT: etcdserver: value is provided",
          "NOT_FOUND: etcdserver: requested lease not found",
          "OK",
          "OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted",
          "OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision",
          "PERMISSION_DENIED: etcdserver: permission denied",
          "UNAUTHENTICATED: etcdserver: invalid auth token",
          "watch compacted",
          "watch refused",
          "watch served",
          "write refused for its response");

  @Test
  void randomCallsGetTheAnswersOfARealEtcd(@TempDir Path directory) throws Exception {
    try (RealEtcd etcd = RealEtcd.start(directory);
        LocalEtcd local = LocalEtcd.start(MEMBERS);
        GrpcClient theirs = new GrpcClient(etcd.endpoint());
        GrpcClient ours = new GrpcClient(follower(local))) {
      Comparison comparison = new Comparison(theirs, ours, Soak.FRESH_SEED);
      UsersComparison users = new UsersComparison(comparison);
      try {
        for (int calls = 0; calls < CALLS; calls += Comparison.ROUND_CALLS) {
          comparison.round();
        }
        comparison.deleteLargestValues();
        for (int round = 0; round < USER_ROUNDS; round++) {
          users.round();
        }
      } catch (AssertionError e) {
        throw new AssertionError(
            e.getMessage() + "\nto replay: -Ddcore.seeds.fresh=" + Soak.FRESH_SEED, e);
      }
      System.out.println(comparison.outcomes());
      assertEquals(OUTCOMES, OUTCOMES.stream().filter(comparison.outcomes()::containsKey).toList());
    }
  }

  /// Prefers a follower, because it may learn a write's result before it has applied the write.
  private static String follower(LocalEtcd local) throws Exception {
    int leader = local.cluster().leader();
    return local.endpoints().get(leader % local.endpoints().size()).getAuthority();
  }
}
