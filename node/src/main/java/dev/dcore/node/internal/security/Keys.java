package dev.dcore.node.internal.security;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.identity.Keyring;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.protocols.secrets.SecretSharing;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.Security;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// Rotates the keys that encrypt datagrams. A rotation has three steps: `install` distributes a new
/// key to all members, `use` makes them encrypt with it, and `remove` deletes the old key. See
/// [Security] for details.
public final class Keys {
  /// How long [#install] waits for a new key to reach all members.
  private static final Duration SPREAD_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration BACKOFF_FIRST = Duration.ofMillis(20);
  private static final Duration BACKOFF_MAX = Duration.ofMillis(500);

  private final Scheduler scheduler;
  private final SharedSecrets secrets;

  Keys(Scheduler scheduler, SharedSecrets secrets) {
    this.scheduler = scheduler;
    this.secrets = secrets;
  }

  public List<Security.Key> list() throws NodeFailed {
    List<SecretSharing.Holder> holders = secrets.ask(new SecretSharing.Compare());
    Secrets localSecrets = secrets.read();
    List<Security.Key> keys = new ArrayList<>();
    for (int number : keyring(localSecrets).keys().keySet()) {
      List<String> membersWithKey = new ArrayList<>();
      List<String> membersWithoutKey = new ArrayList<>();
      for (SecretSharing.Holder holder : holders) {
        Secrets memberSecrets = holder.secrets();
        boolean hasKey =
            memberSecrets != null
                && Arrays.equals(
                    memberSecrets.get(Secrets.key(number)), localSecrets.get(Secrets.key(number)));
        (hasKey ? membersWithKey : membersWithoutKey).add(holder.member().name());
      }
      keys.add(
          new Security.Key(
              number, number == keyring(localSecrets).used(), membersWithKey, membersWithoutKey));
    }
    return keys;
  }

  public int install() throws NodeFailed {
    Keyring keyring = keyring(secrets.read());
    int number = keyring.keys().isEmpty() ? 1 : keyring.keys().lastKey() + 1;
    // If the highest number is taken, use the lowest free one.
    for (int free = 1; number > Keyring.NUMBER_MAX && free <= Keyring.NUMBER_MAX; free++) {
      number = keyring.keys().containsKey(free) ? number : free;
    }
    if (number > Keyring.NUMBER_MAX) {
      throw new NodeFailed("the cluster has " + Keyring.NUMBER_MAX + " keys: remove some");
    }
    secrets.change(Map.of(Secrets.key(number), Credentials.newKey()));
    awaitSpread(number);
    return number;
  }

  private void awaitSpread(int number) throws NodeFailed {
    Backoff backoff = scheduler.backoff(BACKOFF_FIRST, BACKOFF_MAX);
    long deadline = scheduler.nanoTime() + SPREAD_TIMEOUT.toNanos();
    try {
      while (!key(number).missing().isEmpty() && deadline - scheduler.nanoTime() > 0) {
        scheduler.sleep(backoff.next(deadline - scheduler.nanoTime()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NodeFailed(ErrorCode.INDETERMINATE, "the caller was interrupted", e);
    }
  }

  public void use(int number) throws NodeFailed {
    List<String> missing = key(number).missing();
    if (!missing.isEmpty()) {
      throw new NodeFailed(
          "these members lack key "
              + number
              + " or do not answer: "
              + String.join(", ", missing)
              + ": they will get it as soon as they are reachable");
    }
    secrets.change(Map.of(Secrets.KEY, Bytes.utf8(String.valueOf(number))));
  }

  public void remove(int number) throws NodeFailed {
    if (key(number).used()) {
      throw new NodeFailed("key " + number + " is in use: use another one first");
    }
    secrets.change(Map.of(Secrets.key(number), SharedSecrets.NONE));
  }

  private Security.Key key(int number) throws NodeFailed {
    return list().stream()
        .filter(key -> key.number() == number)
        .findFirst()
        .orElseThrow(() -> new NodeFailed("there is no key " + number));
  }

  private static Keyring keyring(Secrets snapshot) {
    return snapshot.keyring(Protection.COMPLETE);
  }
}
