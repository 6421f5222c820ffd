package dev.dcore.bench.kv;

import dev.dcore.testbed.process.Child;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.jspecify.annotations.Nullable;

/// The main class of an Aeron Cluster member, for the key-value benchmark.
///
/// A write commits only after a majority has synced it to disk. At sync level 1, Aeron's
/// `RecordingWriter` syncs each block of the log before reporting it as recorded, and the leader
/// commits only what a majority has recorded. Reads also go through the log, because Aeron does not
/// implement Raft's ReadIndex.
///
/// The benchmark controls the process with these commands:
///
/// ```
/// leader    returns whether this member is the leader
/// rest      polls rarely, to free the CPU while another system is measured
/// work      polls at full speed again
/// ```
///
/// Clients use these messages:
///
/// ```
/// request: [request number, 8 bytes][PUT or GET, 1 byte][body, encoded by KvBytes]
/// answer:  [request number, 8 bytes][value]
/// ```
public final class AeronServer {
  static final byte PUT = 0;
  static final byte GET = 1;
  static final int HEADER_BYTES = Long.BYTES + 1;

  /// The channel URI. It selects large datagrams, which loopback allows, and buffers that fit in
  /// the CPU cache.
  static final String CHANNEL = "aeron:udp?term-length=4m|mtu=32k";

  /// The polling interval after a `rest` command. It is far below the heartbeat timeout of 10
  /// seconds.
  static final Duration IDLE_POLL_INTERVAL = Duration.ofMillis(200);

  private static final String ANY_PORT = "aeron:udp?endpoint=" + KvPlace.HOST + ":0";

  /// Level 1 forces file data to disk, like `fdatasync`. The default, 0, never syncs.
  private static final int SYNC_LEVEL = 1;

  /// The size of the socket buffers and the flow control window: several times the bytes in flight.
  private static final int WINDOW_BYTES = 1 << 20;

  /// The session timeout. It exceeds any pause in the load, so the client needs no keep-alives.
  private static final Duration SESSION_TIMEOUT = Duration.ofHours(1);

  private static final int YIELDS_MAX = 50;
  private static final long PARK_NANOS_MIN = 20_000;
  private static final long PARK_NANOS_MAX = 200_000;

  /// Idle threads wait on this latch. Its count is 1 while the member rests, and 0 otherwise.
  private volatile CountDownLatch awake = new CountDownLatch(0);

  private AeronServer() {}

  /// Starts the member.
  ///
  /// @param arguments the data directory, the media driver's directory, this member's id, the list
  ///   of all members in Aeron's notation, and the endpoint of this member's archive
  public static void main(String[] arguments) {
    new AeronServer().serve(arguments);
  }

  private void serve(String[] arguments) {
    Path data = Path.of(arguments[0]);
    File clusterDirectory = data.resolve("cluster").toFile();
    ClusteredMediaDriver _ =
        ClusteredMediaDriver.launch(
            driver(arguments[1], ThreadingMode.SHARED).sharedIdleStrategy(new Polling()),
            new Archive.Context()
                .archiveDir(data.resolve("archive").toFile())
                .controlChannel("aeron:udp?endpoint=" + arguments[4])
                .replicationChannel(ANY_PORT)
                .fileSyncLevel(SYNC_LEVEL)
                .catalogFileSyncLevel(SYNC_LEVEL)
                .threadingMode(ArchiveThreadingMode.SHARED)
                .idleStrategySupplier(Polling::new),
            new ConsensusModule.Context()
                .clusterDir(clusterDirectory)
                .clusterMemberId(Integer.parseInt(arguments[2]))
                .clusterMembers(arguments[3])
                .ingressChannel(CHANNEL)
                .logChannel(CHANNEL)
                .replicationChannel(ANY_PORT)
                .fileSyncLevel(SYNC_LEVEL)
                .sessionTimeoutNs(SESSION_TIMEOUT.toNanos())
                .idleStrategySupplier(Polling::new));
    Service service = new Service();
    ClusteredServiceContainer _ =
        ClusteredServiceContainer.launch(
            new ClusteredServiceContainer.Context()
                .aeronDirectoryName(arguments[1])
                .clusterDir(clusterDirectory)
                .clusteredService(service)
                .idleStrategySupplier(Polling::new));
    Child.serve(
        line -> {
          if (line.equals("leader")) {
            return String.valueOf(service.isLeader);
          }
          CountDownLatch previousLatch = awake;
          awake = new CountDownLatch(line.equals("rest") ? 1 : 0);
          previousLatch.countDown();
          return line;
        });
  }

  static MediaDriver.Context driver(String directory, ThreadingMode threads) {
    return new MediaDriver.Context()
        .aeronDirectoryName(directory)
        .dirDeleteOnStart(true)
        .threadingMode(threads)
        .termBufferSparseFile(false)
        .socketRcvbufLength(WINDOW_BYTES)
        .socketSndbufLength(WINDOW_BYTES)
        .initialWindowLength(WINDOW_BYTES);
  }

  /// Returns a strategy that yields and then parks briefly. It never spins, because thirteen
  /// polling threads share two cores. Yielding without parking lowers throughput, and Aeron's
  /// default park of 1 ms doubles the latency.
  static IdleStrategy idleStrategy() {
    return new BackoffIdleStrategy(0, YIELDS_MAX, PARK_NANOS_MIN, PARK_NANOS_MAX);
  }

  /// An idle strategy that polls rarely while the member rests.
  private final class Polling implements IdleStrategy {
    private final IdleStrategy working = idleStrategy();

    @Override
    public void idle(int workCount) {
      if (workCount > 0) {
        reset();
      } else {
        idle();
      }
    }

    @Override
    public void idle() {
      try {
        if (awake.await(IDLE_POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS)) {
          working.idle();
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void reset() {
      working.reset();
    }
  }

  /// The replicated map. It does not support snapshots, which are never requested.
  private static final class Service implements ClusteredService {
    private final KvBytes values = new KvBytes();
    private final ExpandableArrayBuffer answer = new ExpandableArrayBuffer();
    private @Nullable Cluster cluster;
    private volatile boolean isLeader;

    @Override
    public void onStart(Cluster started, Image snapshot) {
      cluster = started;
    }

    @Override
    public void onSessionMessage(
        ClientSession session,
        long timestamp,
        DirectBuffer buffer,
        int offset,
        int length,
        Header header) {
      byte[] body = new byte[length - HEADER_BYTES];
      buffer.getBytes(offset + HEADER_BYTES, body);
      int answerBytes = Long.BYTES;
      if (buffer.getByte(offset + Long.BYTES) == PUT) {
        values.apply(body);
      } else if (isLeader) {
        byte[] value = values.read(body);
        answer.putBytes(Long.BYTES, value);
        answerBytes += value.length;
      }
      answer.putLong(0, buffer.getLong(offset));
      // On a follower, the offer sends nothing and succeeds.
      while (mustRetry(session.offer(answer, 0, answerBytes))) {
        Objects.requireNonNull(cluster).idleStrategy().idle();
      }
    }

    private static boolean mustRetry(long result) {
      return result == Publication.BACK_PRESSURED || result == Publication.ADMIN_ACTION;
    }

    @Override
    public void onRoleChange(Cluster.Role role) {
      isLeader = role == Cluster.Role.LEADER;
    }

    @Override
    public void onSessionOpen(ClientSession session, long timestamp) {}

    @Override
    public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {}

    @Override
    public void onTimerEvent(long correlationId, long timestamp) {}

    @Override
    public void onTakeSnapshot(ExclusivePublication snapshot) {
      throw new UnsupportedOperationException("this service takes no snapshots");
    }

    @Override
    public void onTerminate(Cluster ended) {}
  }
}
