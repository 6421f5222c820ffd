package dev.dcore.node.internal.audit;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvOp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The audit record of one call: its operation, the names (such as keys or queues) that it acted
/// on, and its result. One thread fills in the entry and passes it to [AuditLog#record]. An entry's
/// size is bounded, however large the call is.
public final class AuditEntry {
  /// The entry of the HTTP request that this thread is serving. Handlers use it to add details that
  /// are not in the URL.
  public static final ScopedValue<AuditEntry> CURRENT = ScopedValue.newInstance();

  /// Maximum number of names listed individually, which covers most transactions. Further names are
  /// summarized by their common prefix.
  static final int NAMES_MAX = 32;

  /// The approximate heap size of an entry or a name, excluding the bytes of names.
  private static final int OVERHEAD_BYTES = 96;

  /// Maximum total length of the details. It is large enough to list every prefix of an access
  /// grant.
  private static final int DETAILS_CHARS_MAX = 32 << 10;

  final List<String> details = new ArrayList<>(0);
  final List<Name> names = new ArrayList<>(1);
  String operation;

  /// Number of names beyond [#NAMES_MAX].
  int omitted;

  @Nullable ErrorCode failure;
  int status = 200;

  private List<byte[]> leaseKeys = List.of();
  private boolean leaseKeysComplete = true;
  private boolean mutating;
  private int detailsChars;

  // The caller. `AuditLog` sets this field and the next when it records the entry.
  @Nullable Actor actor;
  Instant at = Instant.EPOCH;

  /// Creates an entry for a call.
  ///
  /// @param mutating true for writes and backups, which are always logged. Other calls are logged
  ///   only if they are denied
  public AuditEntry(String operation, boolean mutating) {
    this.operation = operation;
    this.mutating = mutating;
  }

  public AuditEntry operation(String name) {
    operation = name;
    return this;
  }

  /// Marks the call as a read, such as a transaction whose chosen branch has no write.
  public AuditEntry unchanged() {
    mutating = false;
    return this;
  }

  public AuditEntry name(String name) {
    return name(Bytes.utf8(name));
  }

  /// Adds a key that the call acts on. The caller must not modify the array afterwards.
  public AuditEntry name(byte[] key) {
    return add(Name.of(key));
  }

  public AuditEntry name(KeyRange keys) {
    return KvOp.isOnly(keys) ? name(keys.from()) : add(Name.of(keys));
  }

  /// Notes that the call revokes a lease. The keys attached to the lease are added to the entry's
  /// names, unless the call is refused.
  ///
  /// @param keys the lease's keys as read just before the call, or null if that read failed
  public AuditEntry revokes(@Nullable List<byte[]> keys) {
    leaseKeys = keys == null ? List.of() : keys;
    leaseKeysComplete = keys != null;
    return this;
  }

  /// Records how many keys the lease revocation actually deleted. If fewer keys were passed to
  /// [#revokes], the list of names is marked as incomplete.
  public AuditEntry revoked(int keys) {
    leaseKeysComplete = keys <= leaseKeys.size();
    return this;
  }

  void addLeaseKeysToNames() {
    if (mayHaveChanged()) {
      leaseKeys.forEach(this::name);
      if (!leaseKeysComplete) {
        add(Name.UNKNOWN);
      }
    }
    leaseKeys = List.of();
  }

  /// Adds a `name=value` detail. It must not contain stored user data or secrets.
  public AuditEntry detail(String name, Object value) {
    if (detailsChars <= DETAILS_CHARS_MAX) {
      String detail = name + "=" + value;
      detailsChars += detail.length();
      details.add(detailsChars <= DETAILS_CHARS_MAX ? detail : "…");
    }
    return this;
  }

  /// Records the lease to which the call attaches a key. An id of 0 means no lease.
  public AuditEntry lease(long id) {
    return id == 0 || details.contains("lease=" + id) ? this : detail("lease", id);
  }

  private AuditEntry add(Name name) {
    if (names.size() < NAMES_MAX) {
      names.add(name);
    } else if (omitted++ == 0) {
      // Start the extra element that holds the common prefix of all omitted names.
      names.add(name.commonPrefix(name));
    } else {
      names.set(NAMES_MAX, names.getLast().commonPrefix(name));
    }
    return this;
  }

  /// Sets the result of a call that has no HTTP status of its own.
  public AuditEntry failed(ErrorCode code) {
    return failed(
        code,
        switch (code) {
          case UNAUTHENTICATED -> 401;
          case PERMISSION_DENIED -> 403;
          case INDETERMINATE -> 500;
          default -> 409;
        });
  }

  public AuditEntry failed(ErrorCode code, int httpStatus) {
    failure = code;
    return status(httpStatus);
  }

  public AuditEntry status(int httpStatus) {
    status = httpStatus;
    return this;
  }

  /// Returns whether the error means that access was denied. Denied calls are always logged, even
  /// reads.
  public static boolean isDenial(@Nullable ErrorCode code) {
    return code != null && code.isDenial();
  }

  /// Returns whether the call tried to change something, or was denied.
  public boolean isNotable() {
    return mutating || isDenial(failure);
  }

  boolean mayHaveChanged() {
    return mutating && (failure == null || failure.indeterminate());
  }

  int heapBytes() {
    int bytes = (2 + details.size()) * OVERHEAD_BYTES + operation.length() + detailsChars;
    for (Name name : names) {
      bytes += OVERHEAD_BYTES + name.length();
    }
    return bytes;
  }
}
