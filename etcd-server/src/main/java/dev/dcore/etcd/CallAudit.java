package dev.dcore.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.node.internal.audit.Actor;
import dev.dcore.node.internal.audit.AuditEntry;
import dev.dcore.node.internal.audit.AuditLog;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Observes the messages of one [Call], and records it in the audit log when it ends. Confined to
/// the event loop of the [Port].
final class CallAudit {
  /// The read-only methods, which are logged only if they are refused. The empty name stands for
  /// HTTP endpoints that have no gRPC name. All other methods, including any that are added later,
  /// are logged by default.
  private static final Set<String> READS =
      Set.of(
          "",
          "Range",
          "Watch",
          "LeaseTimeToLive",
          "LeaseLeases",
          "LeaseKeepAlive",
          "Leader",
          "Observe",
          "Status",
          "Alarm",
          "MemberList",
          "Check",
          "AuthStatus",
          "UserGet",
          "UserList",
          "RoleGet",
          "RoleList");

  /// The request fields that are safe to log. Any other field may contain a stored value or a
  /// password.
  private static final List<String> LOGGABLE_FIELDS =
      List.of("name", "user", "role", "ID", "leader", "perm");

  /// A single zero byte, which etcd uses to mean that a key range is unbounded.
  private static final ByteString NO_END = ByteString.copyFrom(new byte[1]);

  /// The audit log reserves the name [Actor#OWNER] for whoever holds the agent's own token. If an
  /// etcd user or certificate happens to have that name, it is logged with this prefix.
  private static final String ESCAPE_PREFIX = "etcd:";

  private final AuditLog log;
  private final Caller caller;
  private final String method;
  private @Nullable String user;
  private @Nullable Message request;
  private @Nullable Message response;

  /// The keys of the lease that the call revokes, or null if they are not known.
  private @Nullable List<byte[]> leaseKeys;

  /// The audit entries of watch creation requests that have not been answered yet, oldest first.
  private final Deque<AuditEntry> pendingWatches = new ArrayDeque<>(0);

  /// Creates the observer for one call.
  ///
  /// @param method the method's gRPC name; see [Method#name]
  CallAudit(AuditLog log, Caller caller, String method) {
    this.log = log;
    this.caller = caller;
    this.method = method;
  }

  /// Records the authenticated user, who is logged instead of the certificate's name.
  void onUser(String name) {
    user = name;
  }

  /// If this call revokes a lease, records the keys attached to that lease. Passing null clears the
  /// recorded keys.
  void onLeaseKeys(@Nullable List<byte[]> keys) {
    leaseKeys = revokesLease() ? keys : null;
  }

  boolean hasLeaseKeys() {
    return leaseKeys != null;
  }

  private boolean revokesLease() {
    return method.endsWith("/LeaseRevoke");
  }

  void onRequest(Message message) {
    if (!(message instanceof Wire.WatchRequest watch)) {
      request = message;
    } else if (watch.hasCreateRequest()) {
      AuditEntry entry = new AuditEntry("Watch", false);
      addFields(entry, watch.getCreateRequest());
      pendingWatches.add(entry);
    }
  }

  void onResponse(Message message) {
    if (message instanceof Wire.WatchResponse watch) {
      onWatch(watch);
    } else if (message instanceof Wire.TxnResponse || request instanceof Wire.GrantRequest) {
      response = message;
    }
  }

  /// Logs a watch if it was denied. This cannot be left to `onEnd`, because the denial is an
  /// ordinary response and the stream stays open.
  private void onWatch(Wire.WatchResponse watch) {
    AuditEntry pending = watch.getCreated() ? pendingWatches.poll() : null;
    if (watch.getCanceled()) {
      for (EtcdError error : EtcdError.values()) {
        if (watch.getCancelReason().endsWith(error.text()) && isRefusal(error.code())) {
          record(pending == null ? new AuditEntry("Watch", false) : pending, Status.of(error));
          return;
        }
      }
    }
  }

  void onEnd(Status finalStatus) {
    Status status =
        finalStatus.equals(Status.LOG_IN_AGAIN)
            ? Status.of(EtcdError.INVALID_AUTH_TOKEN)
            : finalStatus;
    String operation = method.substring(method.lastIndexOf('/') + 1);
    boolean readOnly = READS.contains(operation);
    if (!readOnly || isRefusal(status.code())) {
      // The call changed nothing if no request arrived, or if it was a failed login.
      boolean mayHaveChanged =
          !readOnly && request != null && (status.isOk() || !operation.equals("Authenticate"));
      AuditEntry entry =
          new AuditEntry(operation.isEmpty() ? "request" : operation, mayHaveChanged);
      if (request != null) {
        describe(entry, request);
      }
      if (revokesLease()) {
        entry.revokes(leaseKeys);
      }
      if (!status.isOk() || entry.isNotable()) {
        record(entry, status);
      }
    }
    request = null;
    response = null;
    leaseKeys = null;
    pendingWatches.clear();
  }

  /// Whether a status code may mean that access was denied. This includes `INVALID_ARGUMENT`, which
  /// etcd returns for a missing user or a wrong password.
  private static boolean isRefusal(Code code) {
    return code == Code.UNAUTHENTICATED
        || code == Code.PERMISSION_DENIED
        || code == Code.INVALID_ARGUMENT;
  }

  private void record(AuditEntry entry, Status status) {
    if (!status.isOk()) {
      entry.failed(result(status), status.http().code());
    }
    String holder = user == null ? caller.certificate() : user;
    if (holder != null && (holder.equals(Actor.OWNER) || holder.startsWith(ESCAPE_PREFIX))) {
      holder = ESCAPE_PREFIX + holder;
    }
    log.record(
        new Actor(
            holder, null, caller.address().getAddress(), Actor.Via.ETCD, "POST", "/" + method),
        entry);
  }

  private ErrorCode result(Status status) {
    return switch (status.code()) {
      case UNAUTHENTICATED -> ErrorCode.UNAUTHENTICATED;
      case PERMISSION_DENIED -> ErrorCode.PERMISSION_DENIED;
      case INVALID_ARGUMENT ->
          method.endsWith("/Authenticate") ? ErrorCode.UNAUTHENTICATED : ErrorCode.INVALID_ARGUMENT;
      case NOT_FOUND -> ErrorCode.NOT_FOUND;
      case FAILED_PRECONDITION, OUT_OF_RANGE -> ErrorCode.FAILED_PRECONDITION;
      case RESOURCE_EXHAUSTED ->
          status.error() == EtcdError.NO_SPACE ? ErrorCode.STORE_FULL : ErrorCode.LIMIT_EXCEEDED;
      case UNIMPLEMENTED -> ErrorCode.UNSUPPORTED;
      default -> request == null ? ErrorCode.UNAVAILABLE : ErrorCode.INDETERMINATE;
    };
  }

  private void describe(AuditEntry entry, Message message) {
    switch (message) {
      case Wire.PutRequest put -> entry.name(put.getKey().toByteArray()).lease(put.getLease());
      case Wire.GrantPermissionRequest grant ->
          addFields(entry.detail("permission", grant.getPerm().getPermType()), grant);
      case Wire.DeleteRequest delete -> addKeyRange(entry, delete.getKey(), delete.getRangeEnd());
      case Wire.TxnRequest txn when response instanceof Wire.TxnResponse txnResponse -> {
        if (!addWrittenKeys(entry, txn, txnResponse)) {
          entry.unchanged();
        }
      }
      case Wire.TxnRequest txn -> addAllKeys(entry, txn);
      default -> addFields(entry, response == null ? message : response);
    }
  }

  /// Adds the keys that the transaction wrote to the entry, and returns whether there are any.
  private boolean addWrittenKeys(
      AuditEntry entry, Wire.TxnRequest txn, Wire.TxnResponse txnResponse) {
    List<Wire.Operation> steps =
        txnResponse.getSucceeded() ? txn.getSuccessList() : txn.getFailureList();
    boolean wroteKeys = false;
    for (int i = 0; i < steps.size(); i++) {
      Wire.Operation step = steps.get(i);
      if (step.hasRequestTxn()) {
        wroteKeys |=
            addWrittenKeys(
                entry, step.getRequestTxn(), txnResponse.getResponses(i).getResponseTxn());
      } else if (step.hasRequestPut() || step.hasRequestDeleteRange()) {
        addOperation(entry, step);
        wroteKeys = true;
      }
    }
    return wroteKeys;
  }

  private void addAllKeys(AuditEntry entry, Wire.TxnRequest txn) {
    txn.getSuccessList().forEach(step -> addOperation(entry, step));
    txn.getFailureList().forEach(step -> addOperation(entry, step));
    txn.getCompareList()
        .forEach(compare -> addKeyRange(entry, compare.getKey(), compare.getRangeEnd()));
  }

  private void addOperation(AuditEntry entry, Wire.Operation step) {
    switch (step.getKindCase()) {
      case REQUEST_PUT -> describe(entry, step.getRequestPut());
      case REQUEST_DELETE_RANGE -> describe(entry, step.getRequestDeleteRange());
      case REQUEST_RANGE -> addFields(entry, step.getRequestRange());
      case REQUEST_TXN -> addAllKeys(entry, step.getRequestTxn());
      case KIND_NOT_SET -> {}
    }
  }

  private static void addFields(AuditEntry entry, Message message) {
    for (String field : LOGGABLE_FIELDS) {
      switch (value(message, field)) {
        case String name -> entry.name(name);
        case ByteString name -> entry.name(name.toByteArray());
        case Long lease -> entry.name(lease.toString());
        case Message nested -> addFields(entry, nested);
        case null, default -> {}
      }
    }
    if (value(message, "key") instanceof ByteString key) {
      addKeyRange(
          entry,
          key,
          value(message, "range_end") instanceof ByteString end ? end : ByteString.EMPTY);
    }
  }

  private static @Nullable Object value(Message message, String name) {
    FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
    return field == null || field.isRepeated() || !message.hasField(field)
        ? null
        : message.getField(field);
  }

  private static void addKeyRange(AuditEntry entry, ByteString key, ByteString end) {
    if (end.isEmpty()) {
      entry.name(key.toByteArray());
    } else if (!end.equals(NO_END)) {
      entry.name(new KeyRange(key.toByteArray(), end.toByteArray()));
    } else {
      entry.name(key.equals(NO_END) ? KeyRange.ALL : new KeyRange(key.toByteArray(), null));
    }
  }
}
