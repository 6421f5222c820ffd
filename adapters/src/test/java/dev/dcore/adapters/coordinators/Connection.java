package dev.dcore.adapters.coordinators;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchNotice;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.ThrowingConsumer;

/// A blocking connection to the store under test.
///
/// Names and values are strings with one character per byte, from 0x00 to 0xFF.
///
/// @param prefix the prefix of all keys that the test uses
public record Connection(KvStore store, String prefix) {

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  static <T> T await(CompletableFuture<T> future) throws ExecutionException {
    try {
      return future.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError("no answer came", e);
    }
  }

  static void awaitAll(Stream<CompletableFuture<KvAnswer>> requests) throws ExecutionException {
    await(CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new)));
  }

  /// Asserts that the request is rejected with a readable one-line message, and returns it.
  static String refusal(CompletableFuture<?> request) {
    Throwable failure = assertThrows(ExecutionException.class, () -> await(request)).getCause();
    KvStoreFailed refused = assertInstanceOf(KvStoreFailed.class, failure);
    assertFalse(refused.indeterminate(), "what is refused is not done");
    String sentence = refused.getMessage();
    assertTrue(sentence.matches("[^\n]*[a-z][^\n]* [^\n]*"), "not a sentence: " + sentence);
    assertFalse(sentence.contains("Exception"), "not for people: " + sentence);
    return sentence;
  }

  /// Checks the response, or accepts a rejection with a readable message: stores differ in what
  /// they retain and number, and may reject what they cannot support.
  static void answeredOrRefused(
      CompletableFuture<KvAnswer> request, ThrowingConsumer<KvAnswer> check) throws Throwable {
    try {
      await(request);
    } catch (ExecutionException _) {
      refusal(request);
      return;
    }
    check.accept(await(request));
  }

  byte[] key(String name) {
    return bytes(prefix + name);
  }

  String name(KvItem item) {
    return text(item.key()).substring(prefix.length());
  }

  /// The range of this test's keys whose names begin with `start`.
  public KeyRange range(String start) {
    return KeyRange.ofPrefix(key(start));
  }

  KvAnswer execute(KvMutation command) throws ExecutionException {
    return await(store.execute(command));
  }

  /// Executes a command and asserts the type of its response.
  <A extends KvAnswer> A execute(Class<A> answer, KvMutation command) throws ExecutionException {
    return assertInstanceOf(answer, execute(command));
  }

  KvAnswer ask(KvQuery query) throws ExecutionException {
    return await(store.ask(query, ReadLevel.LINEARIZABLE));
  }

  KvOp.Put putting(String name, String value) {
    return new KvOp.Put(key(name), bytes(value));
  }

  public KvAnswer.Stored put(String name, String value) throws ExecutionException {
    return put(name, value, 0);
  }

  KvAnswer.Stored put(String name, String value, long lease) throws ExecutionException {
    return execute(KvAnswer.Stored.class, new KvOp.Put(key(name), bytes(value), lease));
  }

  /// Puts each key with its own name as the value.
  void putAll(String... names) throws ExecutionException {
    awaitAll(Stream.of(names).map(name -> store.execute(putting(name, name))));
  }

  KvAnswer.Granted grant(Duration ttl) throws ExecutionException {
    return execute(KvAnswer.Granted.class, new KvMutation.GrantLease(0, ttl.toNanos()));
  }

  KvAnswer keepAlive(long lease) throws ExecutionException {
    return await(store.keepAlive(lease));
  }

  public KvAnswer.Deleted delete(String name) throws ExecutionException {
    return execute(KvAnswer.Deleted.class, KvOp.Delete.of(key(name)));
  }

  Optional<KvItem> item(String name) throws ExecutionException {
    return found(ask(new KvQuery.Get(key(name), 0))).items().stream().findFirst();
  }

  Optional<String> value(String name) throws ExecutionException {
    return item(name).map(item -> text(item.value()));
  }

  KvAnswer.Found scan(KeyRange range, int limit, boolean descending) throws ExecutionException {
    return found(ask(new KvQuery.Scan(range, limit, descending, 0)));
  }

  /// The names of the first 1,000 keys in a range.
  List<String> names(KeyRange range) throws ExecutionException {
    return names(scan(range, 1_000, false));
  }

  List<String> names(KvAnswer.Found found) {
    return found.items().stream().map(this::name).toList();
  }

  KvAnswer.Decided decide(List<KvCompare> compares, List<KvOp> then, List<KvOp> otherwise)
      throws ExecutionException {
    return execute(KvAnswer.Decided.class, new KvMutation.Txn(compares, then, otherwise));
  }

  boolean holds(KvCompare compare) throws ExecutionException {
    return decide(List.of(compare), List.of(), List.of()).succeeded();
  }

  static KvAnswer.Found found(KvAnswer answer) {
    return assertInstanceOf(KvAnswer.Found.class, answer);
  }

  /// Waits until the key no longer exists.
  void awaitEnd(String name) throws ExecutionException {
    KvStore.Notices changes = watch(KvOp.only(key(name)), 0);
    while (item(name).isPresent()) {
      await(changes.next());
    }
    changes.end();
  }

  /// @param from the first revision of interest, or 0 for the next one
  public KvStore.Notices watch(KeyRange range, long from) throws ExecutionException {
    if (from == 0) {
      // Make a lagging server catch up, or the watch would report earlier writes.
      var _ = await(store.ask(new KvQuery.Scan(range, 1, false, 0), ReadLevel.FOLLOWER));
    }
    return await(store.watch(new KvWatch(range, from)));
  }

  /// The events of these notices, each as `a=1` or `a is gone`.
  public List<String> changes(List<WatchNotice> notices) {
    return notices.stream()
        .flatMap(notice -> assertInstanceOf(WatchNotice.Events.class, notice).events().stream())
        .map(
            event ->
                name(event.item())
                    + (event.deleted() ? " is gone" : "=" + text(event.item().value())))
        .toList();
  }

  /// Collects notices until one reaches `revision`.
  public static List<WatchNotice> notices(KvStore.Notices changes, long revision)
      throws ExecutionException {
    List<WatchNotice> all = new ArrayList<>();
    while (all.isEmpty() || all.getLast().revision() < revision) {
      all.addAll(await(changes.next()));
    }
    return all;
  }
}
