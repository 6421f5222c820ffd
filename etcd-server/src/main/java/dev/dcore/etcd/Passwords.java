package dev.dcore.etcd;

import dev.dcore.io.internal.security.PasswordKey;
import dev.dcore.kernel.internal.store.access.Accounts;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Hashes and checks passwords on a dedicated thread pool. The pool uses only half of the
/// processors, so that logins cannot starve the node. A task is skipped if its future has been
/// cancelled. Thread-safe.
final class Passwords implements AutoCloseable {
  /// Maximum number of queued tasks. Any further logins would time out while they wait.
  private static final int WAITING_MAX = 1_024;

  private interface Work<T> {
    T run() throws EtcdFailed;
  }

  private final LoginLimiter attempts = new LoginLimiter();
  private final ThreadPoolExecutor threads;

  Passwords() {
    int count = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    threads =
        new ThreadPoolExecutor(
            count,
            count,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(WAITING_MAX),
            Thread.ofPlatform().name("etcd-passwords").daemon().factory());
    threads.allowCoreThreadTimeOut(true);
  }

  CompletableFuture<byte[]> hash(String password) {
    return run(() -> PasswordKey.hash(password));
  }

  CompletableFuture<Boolean> matches(byte[] hash, String password) {
    return run(() -> PasswordKey.open(hash, password).isPresent());
  }

  /// Checks a password, and returns an auth token. An unknown user and a wrong password cause the
  /// same error and take the same time, so that user names cannot be probed.
  CompletableFuture<String> logIn(
      Accounts accounts, String name, String password, InetAddress clientAddress) {
    if (!attempts.allows(clientAddress, name, System.nanoTime())) {
      return CompletableFuture.failedFuture(tooManyFailures());
    }
    return run(
        () -> {
          // Check again, because logins queued ahead of this one may have failed meanwhile.
          if (!attempts.allows(clientAddress, name, System.nanoTime())) {
            throw tooManyFailures();
          }
          byte[] hash = accounts.user(name).map(Accounts.User::passwordHash).orElse(new byte[0]);
          // `open` returns the user's signing key only if the password matches the hash.
          PasswordKey key = PasswordKey.open(hash, password).orElse(null);
          if (key == null) {
            attempts.onFailure(clientAddress, name, System.nanoTime());
            throw new EtcdFailed(EtcdError.AUTH_FAILED);
          }
          return Tokens.issue(name, key, accounts, System.currentTimeMillis());
        });
  }

  private static EtcdFailed tooManyFailures() {
    return new EtcdFailed(
        EtcdError.TOO_MANY_REQUESTS,
        Code.RESOURCE_EXHAUSTED,
        "dcore: too many logins from this address have failed; try again in a minute");
  }

  private <T> CompletableFuture<T> run(Work<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    try {
      threads.execute(
          () -> {
            try {
              if (!result.isDone()) {
                result.complete(work.run());
              }
            } catch (EtcdFailed | RuntimeException e) {
              result.completeExceptionally(e);
            }
          });
    } catch (RejectedExecutionException _) {
      result.completeExceptionally(new EtcdFailed(EtcdError.TOO_MANY_REQUESTS));
    }
    return result;
  }

  @Override
  public void close() {
    var _ = threads.shutdownNow();
  }
}
