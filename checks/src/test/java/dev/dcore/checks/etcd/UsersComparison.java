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

/// A [Comparison] of calls by random users, whose roles and permissions change between calls.
final class UsersComparison {
  static final int ROUND_CALLS = 600;

  /// Stays below the limit at which our store, unlike etcd, rejects further login attempts.
  private static final int FAILED_LOGINS_MAX = 8;

  private final Comparison comparison;
  private final DrawnRequests draw;
  private final DrawnAccounts accounts;
  private final Map<String, String> passwords = new HashMap<>();

  /// The users with a valid token. No user gets a second token, because etcd 3.4 revokes only one.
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

  /// Skips an anonymous lookup of the empty user name. etcd treats an anonymous client as the user
  /// with that name, who may look itself up. Both stores reject the call, but for different
  /// reasons.
  private void callAuth(@Nullable String user, Message request) {
    if (!enabled || user != null || !request.equals(AuthUserGetRequest.getDefaultInstance())) {
      call(user, request);
    }
  }

  /// Generates a key or lease request, avoiding those for which the manual says that our checks are
  /// stricter than etcd's.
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

  /// Avoids open-ended watches, for which etcd checks permissions only on the first key.
  private WatchCreateRequest watch() {
    WatchCreateRequest watch = withoutEmptyRanges(draw.watch());
    return watch.getRangeEnd().equals(DrawnRequests.NO_END) ? watch() : watch;
  }

  /// etcd does not check permissions in nested transactions, and checks only the key of a put.
  private static List<RequestOp> checkedByEtcd(List<RequestOp> steps) {
    return steps.stream()
        .filter(step -> !step.hasRequestTxn())
        .map(step -> Messages.rewritten(step, UsersComparison::plainPut))
        .toList();
  }

  /// Whether etcd allows an empty range depends on the shape of its permission tree.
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

  /// @return the user, now logged in, or another user if this one does not exist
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
            // As documented, only etcd revokes tokens when the password is unchanged.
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
