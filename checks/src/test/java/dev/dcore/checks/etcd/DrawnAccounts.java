package dev.dcore.checks.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.AuthDisableRequest;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleDeleteRequest;
import io.etcd.jetcd.api.AuthRoleGetRequest;
import io.etcd.jetcd.api.AuthRoleGrantPermissionRequest;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.etcd.jetcd.api.AuthRoleRevokePermissionRequest;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserChangePasswordRequest;
import io.etcd.jetcd.api.AuthUserDeleteRequest;
import io.etcd.jetcd.api.AuthUserGetRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import io.etcd.jetcd.api.AuthUserListRequest;
import io.etcd.jetcd.api.AuthUserRevokeRoleRequest;
import io.etcd.jetcd.api.Permission;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Generates random valid and invalid requests for etcd's Auth service. It uses few users and
/// roles, so that the requests interact.
final class DrawnAccounts {
  /// Both a user name and a role name.
  static final String ROOT = "root";

  static final List<String> USERS = List.of(ROOT, "ann", "Bob", "zoë/1");
  static final Message ENABLE = AuthEnableRequest.getDefaultInstance();
  static final Message DISABLE = AuthDisableRequest.getDefaultInstance();

  private static final List<String> ROLES = List.of("readers", "Writers", "ann", "é");
  private static final List<String> PASSWORDS = List.of("secret", "pass word:é");

  private final DrawnRequests draw;

  /// Candidates for a revocation, which must name a permission's exact range.
  private final List<AuthRoleGrantPermissionRequest> granted = new ArrayList<>();

  /// The fixed range end for each role and key. If a key had two range ends, etcd might add a
  /// second permission on a range instead of replacing the first.
  private final Map<String, Map<ByteString, ByteString>> ends = new HashMap<>();

  DrawnAccounts(DrawnRequests draw) {
    this.draw = draw;
  }

  /// Requests that, from any initial state, create every user, grant permissions and enable
  /// authentication. If there are no accounts yet, the first two attempts to enable it fail.
  List<Message> setUp() {
    granted.clear();
    List<Message> calls = new ArrayList<>();
    for (String role : ROLES) {
      ends.remove(role);
      calls.add(AuthRoleDeleteRequest.newBuilder().setRole(role).build());
      calls.add(AuthRoleAddRequest.newBuilder().setName(role).build());
      calls.addAll(List.of(permit(role), permit(role), permit(role)));
    }
    calls.add(AuthUserDeleteRequest.newBuilder().setName(ROOT).build());
    calls.add(ENABLE);
    for (String user : USERS) {
      calls.addAll(List.of(add(user), assign(user, draw.of(ROLES)), assign(user, draw.of(ROLES))));
    }
    calls.addAll(List.of(ENABLE, assign(ROOT, ROOT), ENABLE));
    return calls;
  }

  /// Requests that hash a password are rare, because they are slow by design.
  Message call() {
    return switch (draw.below(32)) {
      case 0 -> add(user());
      case 1 -> AuthUserDeleteRequest.newBuilder().setName(user()).build();
      case 2 -> changePassword(user());
      case 3, 4, 5, 6, 7 -> assign(user(), role());
      case 8, 9 -> AuthUserRevokeRoleRequest.newBuilder().setName(user()).setRole(role()).build();
      case 10, 11, 12 -> AuthUserGetRequest.newBuilder().setName(user()).build();
      case 13 -> AuthUserListRequest.getDefaultInstance();
      case 14, 15 -> AuthRoleAddRequest.newBuilder().setName(role()).build();
      case 16 -> AuthRoleDeleteRequest.newBuilder().setRole(role()).build();
      case 17, 18, 19, 20 -> AuthRoleGetRequest.newBuilder().setRole(role()).build();
      case 21 -> AuthRoleListRequest.getDefaultInstance();
      case 22, 23, 24 -> revoke(draw.of(granted));
      case 25 -> draw.oneIn(3) ? DISABLE : ENABLE;
      default -> permit(role());
    };
  }

  Message changePassword(String user) {
    return AuthUserChangePasswordRequest.newBuilder()
        .setName(user)
        .setPassword(draw.of(PASSWORDS))
        .build();
  }

  private Message add(String user) {
    return AuthUserAddRequest.newBuilder().setName(user).setPassword(draw.of(PASSWORDS)).build();
  }

  private static Message assign(String user, String role) {
    return AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
  }

  /// Always uses a valid range: etcd 3.4 stores invalid ranges, but later versions reject them.
  private AuthRoleGrantPermissionRequest permit(String role) {
    ByteString key = draw.of(DrawnRequests.KEYS);
    Permission permission =
        Permission.newBuilder()
            .setPermTypeValue(Math.min(draw.below(4), Permission.Type.READWRITE_VALUE))
            .setKey(key)
            .setRangeEnd(
                ends.computeIfAbsent(role, _ -> new HashMap<>())
                    .computeIfAbsent(key, draw::validEnd))
            .build();
    granted.add(
        AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build());
    return granted.getLast();
  }

  private Message revoke(AuthRoleGrantPermissionRequest grant) {
    return AuthRoleRevokePermissionRequest.newBuilder()
        .setRole(draw.oneIn(8) ? role() : grant.getName())
        .setKey(grant.getPerm().getKey())
        .setRangeEnd(draw.oneIn(8) ? draw.of(DrawnRequests.KEYS) : grant.getPerm().getRangeEnd())
        .build();
  }

  private String user() {
    return draw.oneIn(15) ? "" : draw.of(USERS);
  }

  private String role() {
    return draw.oneIn(20) ? "" : draw.oneIn(12) ? ROOT : draw.of(ROLES);
  }
}
