package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.access.AccountChange;
import dev.dcore.kernel.internal.store.access.Accounts;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.node.KeyValues;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.etcd.EtcdAccounts;
import dev.dcore.node.internal.etcd.EtcdService;
import dev.dcore.node.internal.security.Passes;
import dev.dcore.node.internal.security.SecurityFeature;
import dev.dcore.sim.program.AccessModel.Call;
import dev.dcore.sim.program.AccessModel.Credential;
import dev.dcore.sim.program.AccessModel.Enqueue;
import dev.dcore.sim.program.AccessModel.Get;
import dev.dcore.sim.program.AccessModel.Inspect;
import dev.dcore.sim.program.AccessModel.Kind;
import dev.dcore.sim.program.AccessModel.Lease;
import dev.dcore.sim.program.AccessModel.Put;
import dev.dcore.sim.program.AccessModel.Renew;
import dev.dcore.sim.program.AccessModel.Revoke;
import dev.dcore.sim.program.AccessModel.Take;
import dev.dcore.sim.program.AccessModel.Watch;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Makes the calls of an [AccessModel] at one agent.
///
/// Tokens use HTTP and the Java client. The etcd port is in another module, so its credentials are
/// looked up where the port looks them up: in the agent's [Passes] and [EtcdAccounts].
record AccessCalls(SecuredAgents agents, String agent) {
  static final byte[] VALUE = utf8("value");
  private static final Duration WAIT = Duration.ofSeconds(20);

  enum Outcome {
    SERVED,
    REFUSED,
    /// The call has failed for another reason than its rights, or a wait has timed out.
    FAILED
  }

  /// @param java whether a token uses the Java client, if that has the call
  Outcome make(Credential who, Call call, boolean java) throws Exception {
    return outcome(
        () ->
            switch (who.kind()) {
              case TOKEN, DASHBOARD -> java ? byClient(who, call) : byHttp(who, call);
              case CERTIFICATE -> byCertificate(who.name(), utf8(((Put) call).key()));
              case PASSWORD, ANONYMOUS -> byAccount(who, utf8(((Put) call).key()));
            });
  }

  private static Outcome outcome(Callable<Outcome> call) throws Exception {
    try {
      return call.call();
    } catch (IOException | ExecutionException | TimeoutException e) {
      ErrorCode code = ErrorCode.of(e);
      boolean refused =
          code == ErrorCode.PERMISSION_DENIED
              || code == ErrorCode.UNAUTHENTICATED
              || EtcdService.failure(e).error() == EtcdError.AUTH_OLD_REVISION;
      return refused ? Outcome.REFUSED : Outcome.FAILED;
    }
  }

  private Outcome byHttp(Credential who, Call call) throws IOException {
    AdminClient http = agents.http(agent, who.secret());
    return switch (call) {
      case Get(String key) -> served(http.get("/v1/kv/list", "prefix", key));
      case Put(String key) -> served(http.send("PUT", "/v1/kv", VALUE, "key", key));
      case Enqueue(String queue) ->
          served(http.send("POST", "/v1/queue/put", VALUE, "queue", queue));
      case Renew(Lease lease) -> served(http.post("/v1/lease/keep-alive", "lease", lease.id()));
      case Revoke(Lease lease) -> served(http.post("/v1/lease/revoke", "lease", lease.id()));
      case Inspect(String path, Role _) -> served(http.get(path));
      case Take(String queue) -> take(http.within(WAIT.plus(SecuredAgents.TIMEOUT)), queue);
      case Watch(String key) -> watch(http, key);
    };
  }

  private static Outcome take(AdminClient http, String queue) throws IOException {
    JsonObject taken = http.post("/v1/queue/take", "queue", queue, "wait", WAIT.toMillis());
    return taken.list("jobs").isEmpty() ? Outcome.FAILED : Outcome.SERVED;
  }

  /// Waits for a change of the key. An agent refuses an open watch by ending it.
  private static Outcome watch(AdminClient http, String key) throws IOException {
    long deadline = System.nanoTime() + WAIT.toNanos();
    AdminClient.Events events = http.stream("/v1/kv/watch", "prefix", key);
    try (events) {
      for (String line = events.next(deadline); line != null; line = events.next(deadline)) {
        if (line.contains(key)) {
          return Outcome.SERVED;
        }
      }
      return Outcome.FAILED;
    } catch (IOException _) {
      return Outcome.REFUSED;
    }
  }

  private Outcome byClient(Credential who, Call call) throws Exception {
    try (DcoreClient client = agents.client(agent, who.secret())) {
      KeyValues keys = client.keyValues().bytes();
      return switch (call) {
        case Get(String key) -> served(keys.get(utf8(key)).get());
        case Put(String key) -> served(keys.put(utf8(key), VALUE).get());
        case Enqueue(String queue) -> served(client.queue(queue, String.class).put("job").get());
        case Renew(Lease lease) -> served(keys.keepAlive(lease.id()).get());
        case Revoke(Lease lease) -> served(keys.revokeLease(lease.id()).get());
        case Inspect _, Take _, Watch _ -> byHttp(who, call);
      };
    }
  }

  private Outcome byCertificate(String name, byte[] key) throws Exception {
    MemberNode node = agents.node(agent);
    Pass pass =
        SecurityFeature.of(node.features())
            .passes()
            .ofCertificate(name)
            .orElse(new Pass(name, null, Rights.ALL, List.of(Passes.unnamed(name)), null));
    if (!pass.isValid(Scheduler.SYSTEM) || !pass.rights().allows(Action.WRITE, key)) {
      return Outcome.REFUSED;
    }
    try (EtcdService etcd = etcd()) {
      var _ = await(etcd.caughtUp());
      return served(await(pass.call(() -> etcd.put(EtcdRequest.Put.of(key, VALUE, 0)))));
    }
  }

  /// A password stands for its hash.
  private Outcome byAccount(Credential who, byte[] key) throws Exception {
    try (EtcdService etcd = etcd();
        EtcdAccounts copy = etcd.accounts(() -> {})) {
      Accounts all = await(copy.refresh()).accounts();
      boolean allowed =
          who.kind() == Kind.ANONYMOUS
              ? !all.enabled()
              : all.user(who.name())
                  .filter(user -> Arrays.equals(user.passwordHash(), utf8(who.secret())))
                  .filter(user -> all.rightsOf(user).allows(Action.WRITE, key))
                  .isPresent();
      return allowed ? Outcome.SERVED : Outcome.REFUSED;
    }
  }

  /// Changes etcd's users as their administrator.
  void change(AccountChange change) throws Exception {
    try (EtcdService etcd = etcd();
        EtcdAccounts copy = etcd.accounts(() -> {})) {
      var _ = await(copy.refresh());
      var _ = await(Pass.lasting("root", Role.ADMINISTER).call(() -> copy.change(change)));
    }
  }

  private EtcdService etcd() throws IOException {
    try {
      return agents.node(agent).etcd();
    } catch (IllegalStateException e) {
      throw new IOException(agent + " is paused or down", e);
    }
  }

  /// A node that has crashed never answers.
  static <T> T await(Future<T> answer) throws Exception {
    return answer.get(SecuredAgents.TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
  }

  private static Outcome served(Object unusedAnswer) {
    return Outcome.SERVED;
  }
}
