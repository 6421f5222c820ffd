package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.access.AccountChange;
import dev.dcore.kernel.internal.store.access.Accounts;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.etcd.EtcdService;
import dev.dcore.node.internal.security.Passes;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves etcd's Auth service: logins, users and roles. A client may also log in with a token from
/// `dcore access grant` as its password ([Passes]). Confined to the event loop of the [Port].
final class AuthCalls {
  private static final Logger LOG = LoggerFactory.getLogger(AuthCalls.class);

  /// Builds a response from the stored users and roles.
  interface ResponseBuilder<Q> {
    Message of(Q request, Accounts accounts, Wire.Header header) throws EtcdFailed;
  }

  /// Converts a request into a change to the users or roles. It is asynchronous because it may have
  /// to hash a password.
  interface ChangePreparer<Q> {
    CompletableFuture<AccountChange> of(Q request) throws EtcdFailed;
  }

  private final EtcdService service;
  private final Responses responses;
  private final Identities identities;
  private final Passwords passwords;

  /// Completes when the last queued change of users or roles has ended. Changes run one at a time,
  /// because concurrent ones would conflict.
  private CompletableFuture<?> lastChange = CompletableFuture.completedFuture(true);

  AuthCalls(EtcdService service, Responses responses, Identities identities, Passwords passwords) {
    this.service = service;
    this.responses = responses;
    this.identities = identities;
    this.passwords = passwords;
  }

  // ----------------------------------------------------------------------------------------- login

  Method login() {
    Wire.AuthenticateRequest type = Wire.AuthenticateRequest.getDefaultInstance();
    return Method.of(Method.Kind.UNARY, type, Need.NOTHING, Login::new);
  }

  private final class Login extends MultiStepHandler {
    Login(Call call) {
      super(call);
    }

    @Override
    public void onRequest(Message request) {
      then(identities.passes.ready(), _ -> logIn((Wire.AuthenticateRequest) request));
    }

    private void logIn(Wire.AuthenticateRequest in) {
      Passes passes = identities.passes;
      // Strip whitespace: a token read from a file or a Kubernetes secret usually ends with a
      // newline.
      String token = in.getPassword().strip();
      if (passes
          .ofPassword(in.getName(), token)
          .filter(pass -> pass.isValid(Scheduler.SYSTEM))
          .isPresent()) {
        onToken(in.getName(), Identities.GRANT + token);
      } else {
        then(identities.latest(), snapshot -> logIn(in, snapshot.accounts()));
      }
    }

    private void logIn(Wire.AuthenticateRequest in, Accounts accounts) {
      String name = in.getName();
      if (accounts.enabled()) {
        then(
            passwords.logIn(accounts, name, in.getPassword(), call.caller().address().getAddress()),
            token -> onToken(name, token));
        return;
      }
      // etcd's own authentication is disabled, so the usual answer is AUTH_NOT_ENABLED. But a
      // client that gets this answer continues with the permissions of its connection, which may be
      // broader than those of its token. So an invalid token gets AUTH_FAILED instead. The error
      // does not depend on the user name, so it does not reveal which users have access.
      boolean loginRequired =
          call.caller().needsPassword() || Passes.resemblesToken(in.getPassword());
      call.finish(Status.of(loginRequired ? EtcdError.AUTH_FAILED : EtcdError.AUTH_NOT_ENABLED));
    }

    private void onToken(String name, String token) {
      call.identify(name);
      reply(
          header ->
              Wire.AuthenticateResponse.newBuilder().setHeader(header).setToken(token).build());
    }
  }

  // ----------------------------------------------------------------------------------------- reads

  <Q extends Message> Method read(Q type, Need need, ResponseBuilder<Q> answer) {
    return UnaryCall.method(
        type,
        need,
        // Get the header after the linearizable read, so that its revision is not stale.
        (_, in) ->
            identities
                .accounts
                .read()
                .thenCompose(
                    accounts -> header().thenCompose(ready -> answer(answer, in, accounts, ready))),
        Function.identity());
  }

  private static <Q> CompletableFuture<Message> answer(
      ResponseBuilder<Q> answer, Q request, Accounts accounts, Wire.Header header) {
    try {
      return CompletableFuture.completedFuture(answer.of(request, accounts, header));
    } catch (EtcdFailed e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<Wire.Header> header() {
    return service.members().status().thenApply(status -> responses.header(status.revision()));
  }

  static Message status(Wire.Empty in, Accounts accounts, Wire.Header header) {
    return Wire.AuthStatusResponse.newBuilder()
        .setHeader(header)
        .setEnabled(accounts.enabled())
        .setAuthRevision(accounts.revision())
        .build();
  }

  static Message users(Wire.Empty in, Accounts accounts, Wire.Header header) {
    List<String> names = accounts.users().stream().map(Accounts.User::name).toList();
    return Wire.UsersResponse.newBuilder().setHeader(header).addAllUsers(names).build();
  }

  static Message roles(Wire.Empty in, Accounts accounts, Wire.Header header) {
    List<String> names = accounts.roles().stream().map(Accounts.Role::name).toList();
    return Wire.RolesResponse.newBuilder().setHeader(header).addAllRoles(names).build();
  }

  static Message user(Wire.NameRequest in, Accounts accounts, Wire.Header header)
      throws EtcdFailed {
    List<String> roles = AccountChange.user(accounts, in.getName()).roles();
    return Wire.RolesResponse.newBuilder().setHeader(header).addAllRoles(roles).build();
  }

  static Message role(Wire.RoleRequest in, Accounts accounts, Wire.Header header)
      throws EtcdFailed {
    Wire.PermissionsResponse.Builder out = Wire.PermissionsResponse.newBuilder().setHeader(header);
    for (Accounts.Permission each : AccountChange.role(accounts, in.getRole()).permissions()) {
      Wire.Permission.Type typeIfWritable =
          each.read() ? Wire.Permission.Type.READWRITE : Wire.Permission.Type.WRITE;
      out.addPermBuilder()
          .setPermType(each.write() ? typeIfWritable : Wire.Permission.Type.READ)
          .setKey(Responses.bytes(each.key()))
          .setRangeEnd(Responses.bytes(each.rangeEnd()));
    }
    return out.build();
  }

  // --------------------------------------------------------------------------------------- changes

  <Q extends Message> Method change(Q type, Function<Q, AccountChange> change) {
    return prepared(type, in -> CompletableFuture.completedFuture(change.apply(in)));
  }

  /// Defines an RPC that changes users or roles after an asynchronous preparation step.
  <Q extends Message> Method prepared(Q type, ChangePreparer<Q> prepare) {
    return Method.of(Method.Kind.UNARY, type, Need.ROOT, call -> new Change<>(call, prepare));
  }

  /// A password's hash is ignored. If the request has nothing else, the user gets a random
  /// password, because an empty one would let anyone log in.
  CompletableFuture<AccountChange> addUser(Wire.UserAddRequest in) throws EtcdFailed {
    boolean onlyHash = in.getPassword().isEmpty() && !in.getHashedPassword().isEmpty();
    if (onlyHash) {
      LOG.warn("A new etcd user's password hash is ignored: use etcdctl user passwd");
    }
    CompletableFuture<byte[]> hash =
        in.getOptions().getNoPassword()
            ? CompletableFuture.completedFuture(new byte[0])
            : passwords.hash(onlyHash ? UUID.randomUUID().toString() : in.getPassword());
    return hash.thenApply(hashed -> AccountChange.addUser(in.getName(), hashed));
  }

  /// As in etcd, setting an empty password disables the user's password login.
  CompletableFuture<AccountChange> changePassword(Wire.ChangePasswordRequest in) throws EtcdFailed {
    requireUnhashed(in.getPassword(), in.getHashedPassword());
    String name = in.getName();
    String password = in.getPassword().isEmpty() ? UUID.randomUUID().toString() : in.getPassword();
    return identities
        .latest()
        .thenCompose(snapshot -> changePassword(name, password, hashOf(snapshot.accounts(), name)));
  }

  /// Prepares a password change. Login tokens are tied to the password's hash, so the old hash is
  /// kept if the password is unchanged. Tokens and watches then stay valid when a configuration
  /// tool sets the same password on every run.
  ///
  /// If a concurrent change has already replaced the old hash, a new hash is stored. Restoring the
  /// old hash would revive the tokens that the concurrent change invalidated.
  private CompletableFuture<AccountChange> changePassword(
      String name, String password, byte[] oldHash) {
    return passwords
        .hash(password)
        .thenCombine(
            passwords.matches(oldHash, password),
            (newHash, samePassword) ->
                current -> {
                  boolean keepOldHash =
                      samePassword && Arrays.equals(oldHash, hashOf(current, name));
                  return AccountChange.changePassword(name, keepOldHash ? oldHash : newHash)
                      .apply(current);
                });
  }

  private static byte[] hashOf(Accounts accounts, String name) {
    return accounts.user(name).map(Accounts.User::passwordHash).orElse(new byte[0]);
  }

  private static void requireUnhashed(String password, String hash) throws EtcdFailed {
    if (password.isEmpty() && !hash.isEmpty()) {
      throw Status.refusal(Code.UNIMPLEMENTED, "dcore: send the password, not its hash");
    }
  }

  static AccountChange grantPermission(Wire.GrantPermissionRequest in) {
    Wire.Permission.Type type = in.getPerm().getPermType();
    if (!in.hasPerm() || type == Wire.Permission.Type.UNRECOGNIZED) {
      return _ -> {
        throw new EtcdFailed(EtcdError.PERMISSION_NOT_GIVEN);
      };
    }
    return AccountChange.grantPermission(
        in.getName(),
        new Accounts.Permission(
            type != Wire.Permission.Type.WRITE,
            type != Wire.Permission.Type.READ,
            in.getPerm().getKey().toByteArray(),
            in.getPerm().getRangeEnd().toByteArray()));
  }

  private final class Change<Q> extends MultiStepHandler {
    private final ChangePreparer<Q> prepare;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    Change(Call call, ChangePreparer<Q> prepare) {
      super(call);
      this.prepare = prepare;
    }

    @Override
    @SuppressWarnings("unchecked") // The method's requests are always parsed as Q.
    public void onRequest(Message request) throws EtcdFailed {
      then(prepare.of((Q) request), change -> enqueue(request, change));
    }

    private void enqueue(Message request, AccountChange change) {
      CompletableFuture<?> previousChange = lastChange;
      lastChange = CompletableFuture.allOf(previousChange, ended);
      then(previousChange.copy(), _ -> apply(request, change));
    }

    private void apply(Message request, AccountChange change) {
      then(
          call.attempt(request, () -> identities.accounts.change(change)),
          _ -> reply(header -> Wire.Done.newBuilder().setHeader(header).build()));
    }

    @Override
    public void onClose() {
      super.onClose();
      ended.complete(true);
    }
  }

  /// Handles a unary call that takes several asynchronous steps. The step in flight is cancelled
  /// when the call ends.
  private abstract class MultiStepHandler implements Method.Handler {
    final Call call;
    private CompletableFuture<?> step = CompletableFuture.completedFuture(true);

    MultiStepHandler(Call call) {
      this.call = call;
    }

    <A> void then(CompletableFuture<A> next, Consumer<A> onDone) {
      step = next;
      call.await(next, onDone);
    }

    /// Sends the response, with the current revision in its header. If the revision cannot be read,
    /// the last known one is used: the call has already taken effect, so it must not fail.
    void reply(Function<Wire.Header, Message> response) {
      then(
          header().exceptionally(_ -> responses.header(service.revision())),
          header -> {
            call.send(response.apply(header), null);
            call.finish(Status.OK);
          });
    }

    @Override
    public boolean isLongLived() {
      return false; // Not a long-lived call, so revoking a permission does not end it.
    }

    @Override
    public void onClose() {
      step.cancel(false);
    }
  }
}
