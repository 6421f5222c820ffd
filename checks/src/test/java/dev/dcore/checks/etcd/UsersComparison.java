package dev.dcore.checks.etcd;

import static dev.dcore.checks.etcd.DrawnAccounts.ROOT;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.AuthDisableRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.AuthUserDeleteRequest;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A [Comparison] of calls by drawn users, whose roles and permissions change meanwhile.
final class UsersComparison {
  static final int ROUND_CALLS = 600;

  /// Below the number at which we, unlike etcd, refuse further attempts.
  private static final int FAILED_LOGINS_MAX = 8;

  private final Comparison comparison;
  private final DrawnRequests draw;
  private final DrawnAccounts accounts;
  private final Map<String, String> passwords = new HashMap<>();

  /// The users that have a valid token. None gets a second: etcd 3.4 withdraws only one of them.
  private final Set<String> loggedIn = new HashSet<>();

  private boolean enabled;
  private int failedLogins;

  UsersComparison(Comparison comparison) {
    this.comparison = comparison;
    this.draw = comparison.draw();
    this.accounts = new DrawnAccounts(draw);
  }

  /// Begins and ends with authentication disabled.
  void round() throws InterruptedException {
    var _ = logIn(ROOT, "secret");
    accounts.setUp().forEach(request -> call(null, request));
    failToLogIn(ROOT, "wrong");
    call(caller(ROOT), accounts.changePassword(ROOT));
    call(null, accounts.changePassword(ROOT));
    for (int call = 0; call < ROUND_CALLS; call++) {
      if (!enabled) {
        call(null, DrawnAccounts.ENABLE);
      }
      String user = draw.oneIn(30) ? null : caller(draw.of(DrawnAccounts.USERS));
      if (draw.oneIn(5)) {
        callAuth(draw.oneIn(2) ? caller(ROOT) : user, accounts.call());
      } else if (user != null && draw.oneIn(20)) {
        comparison.compareCreation(user, watch());
      } else {
        call(user, request(user));
      }
    }
    call(caller(ROOT), DrawnAccounts.DISABLE);
    for (int call = 0; call < ROUND_CALLS / 20; call++) {
      Message request = accounts.call();
      call(null, request instanceof AuthEnableRequest ? draw.call() : request);
    }
  }

  /// etcd takes a client without a user for the user with the empty name, who may look itself up.
  /// Both refuse that call, but for different reasons.
  private void callAuth(@Nullable String user, Message request) {
    if (!enabled || user != null || !request.equals(AuthUserGetRequest.getDefaultInstance())) {
      call(user, request);
    }
  }

  /// Draws a request for keys or leases, except for those that the manual says we check more
  /// strictly than etcd does.
  private Message request(@Nullable String user) {
    Message request = draw.call();
    if (!enabled || ROOT.equals(user)) {
      return request;
    }
    boolean stricter =
        switch (request) {
          case LeaseKeepAliveRequest _ -> true;
          case LeaseTimeToLiveRequest left -> user == null || left.getKeys();
          case LeaseGrantRequest _, LeaseRevokeRequest _ -> user == null;
          case TxnRequest txn -> user == null && txn.getCompareCount() == 0;
          default -> false;
        };
    if (stricter) {
      return request(user);
    }
    return withoutEmptyRanges(
        request instanceof TxnRequest txn
            ? txn.toBuilder()
                .clearSuccess()
                .addAllSuccess(checkedByEtcd(txn.getSuccessList()))
                .clearFailure()
                .addAllFailure(checkedByEtcd(txn.getFailureList()))
                .build()
            : request);
  }

  /// Of a watch without an end, etcd checks only the first key.
  private WatchCreateRequest watch() {
    WatchCreateRequest watch = withoutEmptyRanges(draw.watch());
    return watch.getRangeEnd().equals(DrawnRequests.NO_END) ? watch() : watch;
  }

  /// etcd checks no nested transaction, and of a put only its key.
  private static List<RequestOp> checkedByEtcd(List<RequestOp> steps) {
    return steps.stream()
        .filter(step -> !step.hasRequestTxn())
        .map(step -> Messages.rewritten(step, UsersComparison::plainPut))
        .toList();
  }

  /// Whether etcd allows an empty range depends on the shape of its tree of permissions.
  private static <M extends Message> M withoutEmptyRanges(M request) {
    return Messages.rewritten(
        request,
        part -> {
          FieldDescriptor key = part.getDescriptorForType().findFieldByName("key");
          FieldDescriptor end = part.getDescriptorForType().findFieldByName("range_end");
          if (end != null) {
            part.setField(
                end,
                DrawnRequests.validEnd(
                    (ByteString) part.getField(key), (ByteString) part.getField(end)));
          }
        });
  }

  private static void plainPut(Message.Builder step) {
    if (step instanceof PutRequest.Builder put) {
      put.clearPrevKv().clearLease();
    }
  }

  /// @return the user, now with a token; or another if it does not exist
  private @Nullable String caller(String user) {
    if (!enabled) {
      return null;
    }
    if (!passwords.containsKey(user)) {
      return caller(draw.of(DrawnAccounts.USERS));
    }
    return loggedIn.contains(user) || logIn(user, passwords.get(user)) ? user : null;
  }

  private boolean logIn(String user, String password) {
    Message request = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    return comparison.compare(null, request) && loggedIn.add(user);
  }

  private void failToLogIn(String user, String password) {
    if (failedLogins++ < FAILED_LOGINS_MAX) {
      var _ = logIn(user, password);
    }
  }

  private void call(@Nullable String user, Message request) {
    if (comparison.compare(user, request)) {
      switch (request) {
        case AuthEnableRequest _ -> enabled = true;
        case AuthDisableRequest _ -> {
          enabled = false;
          loggedIn.clear();
        }
        case AuthUserAddRequest add -> passwords.put(add.getName(), add.getPassword());
        case AuthUserChangePasswordRequest change -> {
          if (change.getPassword().equals(passwords.put(change.getName(), change.getPassword()))) {
            // As the manual says, only etcd ends the tokens when the password stays the same.
            loggedIn.remove(change.getName());
          }
          onTokenWithdrawn(change.getName());
        }
        case AuthUserDeleteRequest delete -> {
          String password = passwords.remove(delete.getName());
          onTokenWithdrawn(delete.getName());
          failToLogIn(delete.getName(), password);
        }
        default -> {}
      }
    }
  }

  private void onTokenWithdrawn(String user) {
    if (loggedIn.remove(user)) {
      call(user, DrawnRequests.deleteAll());
    }
  }
}
