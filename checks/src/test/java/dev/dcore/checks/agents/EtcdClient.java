package dev.dcore.checks.agents;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.sim.program.Simulated;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A process that calls the agents round-robin through jetcd over TLS, and records a [History].
final class EtcdClient {
  static final String REGISTER = "register";

  /// The directory with the client's certificate.
  static final String FILES = "/etc/client";

  private static final String LEDGER = "ledger/";
  private static final int WORKERS = 3;
  private static final int TIMEOUT_SECONDS = 3;
  private static final int PAUSE_MILLIS_MAX = 400;
  private static final int LEASE_SECONDS = 5;

  /// A watch that is idle for this long is reopened, in case its agent is partitioned.
  private static final int WATCH_SECONDS = 5;

  private final History history = Simulated.shared("history", History.class);
  private final SslContext tls;
  private final Client client;
  private final KV kv;

  private EtcdClient() throws IOException, GeneralSecurityException {
    tls =
        GrpcSslContexts.forClient()
            .trustManager(certificate("authority.pem"))
            .keyManager(key("client-key.pem"), certificate("client.pem"))
            .build();
    client = connect(Cluster.AGENTS);
    kv = client.getKVClient();
  }

  /// @param arguments the client's number
  public static void main(String[] arguments) throws Exception {
    EtcdClient own = new EtcdClient();
    List<Thread> workers = new ArrayList<>();
    for (int i = 0; i < WORKERS; i++) {
      int number = Integer.parseInt(arguments[0]) * WORKERS + i;
      workers.add(Thread.ofPlatform().start(() -> own.work(number)));
    }
    Thread.ofPlatform().start(own::watch);
    for (Thread worker : workers) {
      worker.join();
    }
    for (String agent : Cluster.AGENTS) {
      own.list(agent);
    }
  }

  /// Netty could read the files itself, but would load the Bouncy Castle provider on every start.
  private static X509Certificate certificate(String file)
      throws IOException, GeneralSecurityException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(decoded(file)));
  }

  private static PrivateKey key(String file) throws IOException, GeneralSecurityException {
    return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(decoded(file)));
  }

  private static byte[] decoded(String file) throws IOException {
    String pem = Files.readString(Path.of(FILES, file));
    return Base64.getMimeDecoder().decode(pem.replaceAll("-----.*-----", ""));
  }

  /// Disables retries: a retry could apply a write twice without the history recording that.
  private Client connect(List<String> agents) {
    return Client.builder()
        .endpoints(
            agents.stream()
                .map(agent -> "https://" + agent + ":" + Cluster.ETCD_PORT)
                .toArray(String[]::new))
        .sslContext(tls)
        .loadBalancerPolicy("round_robin")
        .connectTimeout(Duration.ofSeconds(TIMEOUT_SECONDS))
        .waitForReady(false)
        .retryMaxAttempts(0)
        .build();
  }

  private void work(int number) {
    String seen = null;
    try {
      while (!history.isOver()) {
        try {
          switch (ThreadLocalRandom.current().nextInt(8)) {
            case 0, 1, 2 -> seen = get(number);
            case 3 -> put(number);
            case 4 -> swap(number, seen);
            case 5 -> lease();
            default -> append();
          }
        } catch (ExecutionException | TimeoutException e) {
          IO.println("a call fails: " + e);
          Thread.sleep(Duration.ofSeconds(1)); // Each unknown outcome widens the checker's search.
        }
        Thread.sleep(ThreadLocalRandom.current().nextInt(PAUSE_MILLIS_MAX));
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private String get(int number) throws InterruptedException, ExecutionException, TimeoutException {
    int operation = history.get(number);
    List<KeyValue> found = await(kv.get(bytes(REGISTER))).getKvs();
    String value = found.isEmpty() ? null : found.getFirst().getValue().toString(UTF_8);
    history.found(operation, value);
    return value;
  }

  private void put(int number) throws InterruptedException, ExecutionException, TimeoutException {
    String value = history.newName();
    int operation = history.put(number, value);
    var _ = await(kv.put(bytes(REGISTER), bytes(value)));
    history.done(operation);
  }

  private void swap(int number, String expected)
      throws InterruptedException, ExecutionException, TimeoutException {
    String value = history.newName();
    CmpTarget<?> target =
        expected == null ? CmpTarget.version(0) : CmpTarget.value(bytes(expected));
    int operation = history.swap(number, expected, value);
    var answer =
        kv.txn()
            .If(new Cmp(bytes(REGISTER), Cmp.Op.EQUAL, target))
            .Then(Op.put(bytes(REGISTER), bytes(value), PutOption.DEFAULT))
            .commit();
    history.compared(operation, await(answer).isSucceeded());
  }

  private void append() throws InterruptedException, ExecutionException, TimeoutException {
    String key = LEDGER + history.newName();
    var _ = await(kv.put(bytes(key), ByteSequence.EMPTY));
    history.appended(key);
  }

  /// Only generates load: a keep-alive stream to serve, and a key to expire.
  private void lease() throws InterruptedException, ExecutionException, TimeoutException {
    long lease = await(client.getLeaseClient().grant(LEASE_SECONDS)).getID();
    PutOption leased = PutOption.builder().withLeaseId(lease).build();
    var _ = await(kv.put(bytes("leased/" + history.newName()), ByteSequence.EMPTY, leased));
    var _ = await(client.getLeaseClient().keepAliveOnce(lease));
  }

  /// Watches the ledger from the first revision, and resumes after the last revision seen.
  @SuppressWarnings("try")
  private void watch() {
    List<String> keys = history.newWatch();
    long next = 1;
    while (true) {
      BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
      WatchOption from = WatchOption.builder().isPrefix(true).withRevision(next).build();
      try (Watch.Watcher _ = client.getWatchClient().watch(bytes(LEDGER), from, responses::add)) {
        WatchResponse response;
        while ((response = responses.poll(WATCH_SECONDS, TimeUnit.SECONDS)) != null) {
          for (WatchEvent event : response.getEvents()) {
            keys.add(event.getKeyValue().getKey().toString(UTF_8));
            next = event.getKeyValue().getModRevision() + 1;
          }
        }
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }

  /// Reads the ledger through one agent, unless another client has already done so.
  private void list(String agent) throws InterruptedException {
    GetOption all = GetOption.builder().isPrefix(true).build();
    while (!history.hasLedgerOf(agent)) {
      try (Client direct = connect(List.of(agent))) {
        history.listed(
            agent,
            await(direct.getKVClient().get(bytes(LEDGER), all)).getKvs().stream()
                .sorted(Comparator.comparingLong(KeyValue::getModRevision))
                .map(each -> each.getKey().toString(UTF_8))
                .toList());
      } catch (ExecutionException | TimeoutException e) {
        IO.println(agent + " does not list the ledger: " + e);
        Thread.sleep(Duration.ofSeconds(1));
      }
    }
  }

  private static <T> T await(Future<T> answer)
      throws InterruptedException, ExecutionException, TimeoutException {
    return answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
