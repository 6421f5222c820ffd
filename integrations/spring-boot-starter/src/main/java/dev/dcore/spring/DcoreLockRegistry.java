package dev.dcore.spring;

import dev.dcore.io.coordinators.FencedLock;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.Dcore;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Date;
import java.util.UUID;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ReflectionUtils;

/// Adapts [Dcore#locks] to Spring Integration's `LockRegistry`. Thread-safe.
///
/// Locks have no time to live. A lock stays held as long as the application instance that holds it
/// is alive and can reach the cluster. The registry caches nothing, so there is nothing to renew or
/// expire.
@Internal
public final class DcoreLockRegistry implements LockRegistry<FencedLock> {
  private final Dcore dcore;

  public DcoreLockRegistry(Dcore dcore) {
    this.dcore = dcore;
  }

  /// Returns the lock for a key. The key's string form is the lock's name. If that string is not a
  /// valid name, for example because it is too long, its hash is used instead.
  ///
  /// @param lockKey a string, character, number, boolean, UUID, enum constant, date or time, or a
  ///   record of those. Other types are rejected, because their string form may differ between
  ///   application instances, so that equal keys would get different locks
  /// @throws CannotAcquireLockException if this instance is a remote client and has not reached any
  ///   server (agent) yet
  @Override
  public FencedLock obtain(Object lockKey) {
    String text = text(lockKey);
    try {
      return lock(text);
    } catch (IllegalArgumentException _) {
      return lock(UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString());
    }
  }

  @SuppressWarnings("JavaUtilDate") // Date.toString() is avoided: it depends on the time zone.
  private static String text(Object key) {
    return switch (key) {
      case CharSequence _, Character _, Number _, Boolean _, UUID _ -> key.toString();
      case Enum<?> constant -> constant.name();
      case Date date -> Instant.ofEpochMilli(date.getTime()).toString();
      case Object time when time.getClass().getPackageName().equals("java.time") -> time.toString();
      case Record record -> textOfFields(record);
      default ->
          throw new IllegalArgumentException(
              "a lock's key must be a string, number, UUID, enum constant, date, or a record of"
                  + " those, not a "
                  + key.getClass().getTypeName());
    };
  }

  /// Formats a record as a lock name. Each field is preceded by its length, so that different
  /// records never share a lock.
  private static String textOfFields(Record record) {
    StringBuilder name = new StringBuilder(record.getClass().getSimpleName());
    for (RecordComponent field : record.getClass().getRecordComponents()) {
      Method accessor = field.getAccessor();
      ReflectionUtils.makeAccessible(accessor);
      Object value = ReflectionUtils.invokeMethod(accessor, record);
      String text = value == null ? "" : text(value);
      name.append('-').append(value == null ? "" : text.length() + "." + text);
    }
    return name.toString();
  }

  private FencedLock lock(String name) {
    try {
      return dcore.locks().lock(name).asJavaLock();
    } catch (DcoreException e) {
      throw new CannotAcquireLockException(e.sentence(), e);
    }
  }
}
