package dev.dcore.spring;

import dev.dcore.io.coordinators.FencedLock;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.Dcore;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.LockRegistry;

/// Spring Integration's view of [Dcore#locks]. Thread-safe.
///
/// A lock has no time to live of its own: it lasts while its instance is alive and reaches the
/// cluster. The registry caches nothing, so there is nothing to renew or expire.
public final class DcoreLockRegistry implements LockRegistry<FencedLock> {
  private final Dcore dcore;

  public DcoreLockRegistry(Dcore dcore) {
    this.dcore = dcore;
  }

  /// Returns the lock whose name is the key's text. A text that is not a valid name, for example
  /// because it is too long, is hashed.
  ///
  /// @param lockKey a string, number, UUID or enum constant. The text of other objects may differ
  ///   between instances, which would then not exclude each other
  /// @throws CannotAcquireLockException if a client has not reached any agent yet
  @Override
  public FencedLock obtain(Object lockKey) {
    String text =
        switch (lockKey) {
          case CharSequence _, Number _, UUID _ -> lockKey.toString();
          case Enum<?> constant -> constant.name();
          default ->
              throw new IllegalArgumentException(
                  "a lock's key must be a string, number, UUID or enum constant, not a "
                      + lockKey.getClass().getTypeName());
        };
    try {
      return lock(text);
    } catch (IllegalArgumentException _) {
      return lock(UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString());
    }
  }

  private FencedLock lock(String name) {
    try {
      return dcore.locks().lock(name).asJavaLock();
    } catch (DcoreException e) {
      throw new CannotAcquireLockException(e.sentence(), e);
    }
  }
}
