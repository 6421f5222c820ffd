package dev.dcore.cli.coordination;

import dev.dcore.cli.command.Output;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.TypedText;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.internal.recipes.locks.TokenBase;
import dev.dcore.kernel.internal.recipes.resources.ResourceKeys;
import dev.dcore.kernel.internal.store.LargePut;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.admin.JsonObject;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.LineNumberReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Writes and reads the files of `dcore coordinator export` and `import`, with one JSON object per
/// line.
///
/// ```json
/// {"format": 1, "content": "keys and values"}
/// {"key": "greeting", "keyEncoding": "utf-8", "value": "hello", "encoding": "utf-8"}
/// {"keys": 1, "fencingToken": 42}
/// ```
///
/// Keys and values that are not valid UTF-8 have the encoding `base64`. The last line holds the key
/// count. Without that line the file is truncated, and nothing is imported.
///
/// The last line may also hold an upper bound on the fencing tokens issued so far. A fencing token
/// is a store revision plus an offset, the *base* ([TokenBase]). An import raises the base, so that
/// tokens keep increasing across the migration.
final class ExportFile {
  private static final int PAGE = 500;
  private static final long FORMAT = 1;

  /// The largest number that a [TokenBase] holds.
  private static final long TOKEN_MAX = 999_999_999_999_999_999L;

  /// Three ranges that together cover all keys: those before, after and in the service catalogue. A
  /// standalone store returns the catalogue's keys only if their range is scanned separately.
  private static final List<KeyRange> AROUND_SERVICES =
      List.of(
          new KeyRange(new byte[0], CatalogueKeys.ALL.from()),
          new KeyRange(Objects.requireNonNull(CatalogueKeys.ALL.to()), null),
          CatalogueKeys.ALL);

  private ExportFile() {}

  /// The result of an export.
  ///
  /// @param skipped the number of keys skipped because they have a lease or a time to live
  record ExportResult(long keys, long skipped) {}

  /// The result of an import.
  ///
  /// @param keys the number of keys that now have the value given in the file
  /// @param different the number of keys that already had a different value and were not
  ///   overwritten
  /// @param tokensRise whether new fencing tokens will be higher than those that the exported store
  ///   issued
  record ImportResult(long keys, long different, boolean tokensRise) {}

  /// Exports the store's keys, replacing the file atomically.
  ///
  /// @param standalone whether the store belongs to a single agent, in which case its service keys
  ///   need a separate scan
  static ExportResult write(KvStore store, boolean standalone, Path file)
      throws IOException, KvStoreFailed, InterruptedException {
    Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
    requireRegularFile(target);
    Path temporary = PrivateFiles.createTempFile(target.resolveSibling(""), ".export", ".part");
    try {
      ExportResult written =
          writeAll(store, standalone ? AROUND_SERVICES : List.of(KeyRange.ALL), temporary);
      PrivateFiles.move(temporary, target);
      return written;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /// Rejects anything but a regular file. A pipe would not work, because an export replaces its
  /// file and an import reads the file twice.
  private static void requireRegularFile(Path file) throws IOException {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      throw new IOException("it is not a regular file");
    }
  }

  private static ExportResult writeAll(KvStore store, List<KeyRange> ranges, Path file)
      throws IOException, KvStoreFailed, InterruptedException {
    long keys = 0;
    long skipped = 0;
    try (BufferedWriter out = Files.newBufferedWriter(file)) {
      line(out, new JsonObject().with("format", FORMAT).with("content", "keys and values"));
      long revision = 0; // All pages are read at the revision of the first.
      for (KeyRange remaining : ranges) {
        if (remaining.equals(CatalogueKeys.ALL)) {
          revision = 0; // Gossip serves these keys, with revisions of its own.
        }
        KvAnswer.Found page;
        do {
          page =
              StoreCalls.await(
                  store.ask(
                      new KvQuery.Scan(remaining, PAGE, false, revision), ReadLevel.LINEARIZABLE),
                  KvAnswer.Found.class);
          revision = revision == 0 ? page.revision() : revision;
          for (KvItem item : page.items()) {
            remaining = remaining.after(item.key());
            if (Arrays.equals(item.key(), TokenBase.key())) {
              continue;
            }
            if (item.lease() == 0) {
              keys++;
              line(
                  out,
                  new JsonObject()
                      .withBytes("key", "keyEncoding", item.key())
                      .withBytes("value", "encoding", item.value()));
            } else {
              skipped++;
            }
          }
        } while (page.more());
      }
      long token = hasTransactions(store) ? token(base(store)) : 1;
      line(out, new JsonObject().with("keys", keys).with("fencingToken", token));
    }
    return new ExportResult(keys, skipped);
  }

  private static KvAnswer.Found base(KvStore store) throws KvStoreFailed, InterruptedException {
    return get(store, TokenBase.key());
  }

  private static KvAnswer.Found get(KvStore store, byte[] key)
      throws KvStoreFailed, InterruptedException {
    return StoreCalls.await(
        store.ask(new KvQuery.Get(key, 0), ReadLevel.LINEARIZABLE), KvAnswer.Found.class);
  }

  /// Returns an upper bound on the fencing tokens issued so far. Every future token will be higher.
  private static long token(KvAnswer.Found base) {
    return TokenBase.of(base.items()) + base.revision();
  }

  /// Raises the base, the offset that the store adds to a revision to form a fencing token.
  ///
  /// @param needed a function from the store's current revision to the minimum base
  private static void raiseBase(KvStore store, LongUnaryOperator needed)
      throws KvStoreFailed, InterruptedException {
    while (hasTransactions(store)) {
      KvAnswer.Found base = base(store);
      long minimumBase = needed.applyAsLong(base.revision());
      if (TokenBase.of(base.items()) >= minimumBase) {
        return;
      }
      long expectedRevision = base.items().isEmpty() ? 0 : base.items().getFirst().revision();
      byte[] raised = Long.toString(minimumBase).getBytes(StandardCharsets.US_ASCII);
      KvMutation raise =
          new KvMutation.Txn(
              List.of(KvCompare.revisionIs(TokenBase.key(), expectedRevision)),
              List.of(new KvOp.Put(TokenBase.key(), raised)),
              List.of());
      KvAnswer _ = StoreCalls.await(store.execute(raise), KvAnswer.Decided.class);
    }
  }

  /// Returns whether the store supports transactions. Without them it has no locks, and therefore
  /// no fencing tokens.
  private static boolean hasTransactions(KvStore store) {
    return store.guarantees().transactionStepsMax() > 0;
  }

  /// Returns the epoch of the resource that `put` stores (see `dcore resource`), or 0 if it stores
  /// something else. A resource's fencing token is its epoch plus the revision at which its key was
  /// created. The import must therefore raise the base to at least the epoch, or later tokens could
  /// be lower.
  private static long epoch(KvOp.Put put) {
    if (!KeyRange.ofPrefix(ResourceKeys.resource("")).contains(put.key())) {
      return 0;
    }
    try {
      return Math.min(ResourceKeys.RESOURCES.decode(put.value()).epoch(), TOKEN_MAX);
    } catch (MalformedFrame _) {
      return 0; // A malformed resource never gets an owner, so it needs no token.
    }
  }

  private static void line(BufferedWriter out, JsonObject json) throws IOException {
    out.write(Output.json(json));
    out.write('\n');
  }

  /// Imports the file into the store. Existing keys are overwritten only if `replace` is set.
  static ImportResult read(KvStore store, Path file, boolean replace)
      throws IOException, KvStoreFailed, InterruptedException {
    requireRegularFile(file);
    long token = validate(file);
    // Raise the base before importing any key. An imported resource is assigned an owner
    // immediately, and that owner's fencing token must already be high enough.
    raiseBase(store, revision -> token - revision);
    long highestEpoch = 0;
    long keys = 0;
    long different = 0;
    try (LineNumberReader in = reader(file)) {
      JsonObject _ = next(in);
      for (JsonObject item = next(in); item.textOrNull("key") != null; item = next(in)) {
        KvOp.Put put = parsePut(item);
        long epoch = epoch(put);
        if (epoch > highestEpoch && StoreCalls.get(store, put.key()).isEmpty()) {
          raiseBase(store, _ -> epoch);
          highestEpoch = epoch;
        }
        if (put(store, put, replace)) {
          keys++;
        } else {
          different++;
        }
      }
    }
    return new ImportResult(keys, different, token > 0);
  }

  /// Imports one key, overwriting an existing value only if `replace` is set. Returns whether the
  /// key now has the imported value.
  private static boolean put(KvStore store, KvOp.Put put, boolean replace)
      throws KvStoreFailed, InterruptedException {
    if (!hasTransactions(store)) {
      return putUnconditionally(store, put, replace);
    }
    StoreLimits defaultLimits = StoreLimits.DEFAULT;
    if (put.key().length > defaultLimits.keyBytesMax()
        || put.value().length > defaultLimits.valueBytesMax()) {
      KvMutation large = LargePut.of(put.key(), put.value(), replace);
      return StoreCalls.await(store.execute(large), KvAnswer.Decided.class).succeeded()
          || hasValue(get(store, put.key()), put.value());
    }
    if (replace) {
      KvAnswer _ = StoreCalls.await(store.execute(put), KvAnswer.Stored.class);
      return true;
    }
    KvMutation create =
        new KvMutation.Txn(
            List.of(KvCompare.absent(put.key())), List.of(put), List.of(new KvOp.Get(put.key())));
    try {
      KvAnswer.Decided decided = StoreCalls.await(store.execute(create), KvAnswer.Decided.class);
      return decided.succeeded()
          || hasValue((KvAnswer.Found) decided.answers().getFirst(), put.value());
    } catch (KvStoreFailed e) {
      if (e.code() != ErrorCode.UNSUPPORTED) {
        throw e;
      }
      return putUnconditionally(store, put, false); // A gossip-based store has no transactions.
    }
  }

  private static boolean putUnconditionally(KvStore store, KvOp.Put put, boolean replace)
      throws KvStoreFailed, InterruptedException {
    try {
      KvAnswer.Found found = get(store, put.key());
      if (!replace && !found.items().isEmpty()) {
        return hasValue(found, put.value());
      }
      KvAnswer _ = StoreCalls.await(store.execute(put), KvAnswer.Stored.class);
      return true;
    } catch (KvStoreFailed e) {
      String key = new String(put.key(), StandardCharsets.UTF_8);
      throw new KvStoreFailed(
          e.code(), "the import stopped at " + Output.json(key) + ": " + e.sentence());
    }
  }

  private static boolean hasValue(KvAnswer.Found found, byte[] value) {
    return !found.items().isEmpty() && Arrays.equals(found.items().getFirst().value(), value);
  }

  /// Validates the whole file.
  ///
  /// @return its fencing token, or 0 if it has none
  /// @throws IOException with a message for the user
  private static long validate(Path file) throws IOException {
    try (LineNumberReader in = reader(file)) {
      JsonObject head = next(in);
      if (head.numberOrNull("format") == null) {
        throw new IOException("it is not an export of keys and values");
      }
      if (head.number("format") != FORMAT) {
        throw new IOException("its format " + head.number("format") + " is not supported");
      }
      long keys = 0;
      JsonObject line = next(in);
      for (; line.textOrNull("key") != null; line = next(in)) {
        try {
          KvOp.Put _ = parsePut(line);
        } catch (IOException e) {
          throw new IOException("in line " + in.getLineNumber() + " " + e.getMessage(), e);
        }
        keys++;
      }
      if (line.number("keys") != keys) {
        throw new IOException(
            "its last line says that it has "
                + line.number("keys")
                + " keys, but there are "
                + keys);
      }
      if (nextLine(in) != null) {
        throw new IOException(
            "line "
                + in.getLineNumber()
                + " follows the end of the export: import one export at a time");
      }
      long token = line.numberOrNull("fencingToken") == null ? 0 : line.number("fencingToken");
      if (token < 0 || token > TOKEN_MAX) {
        throw new IOException(
            "its fencing token " + token + " is outside the range 0 to " + TOKEN_MAX);
      }
      return token;
    } catch (CharacterCodingException e) {
      throw new IOException("it is not valid UTF-8", e);
    }
  }

  private static LineNumberReader reader(Path file) throws IOException {
    return new LineNumberReader(Files.newBufferedReader(file, StandardCharsets.UTF_8));
  }

  /// Returns the next non-blank line, or null at the end.
  private static @Nullable String nextLine(LineNumberReader in) throws IOException {
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String text = TypedText.word(line);
      if (!text.isEmpty()) {
        return text;
      }
    }
    return null;
  }

  private static JsonObject next(LineNumberReader in) throws IOException {
    String text = nextLine(in);
    if (text == null) {
      throw new IOException("it is truncated");
    }
    try {
      return JsonObject.parse(text);
    } catch (IOException e) {
      throw new IOException(
          "it is not an export of keys and values, or line " + in.getLineNumber() + " is damaged",
          e);
    }
  }

  private static KvOp.Put parsePut(JsonObject item) throws IOException {
    byte[] key = item.bytes("key", "keyEncoding");
    byte[] value = item.bytes("value", "encoding");
    if (key.length == 0 || key.length > LargePut.KEY_BYTES_MAX) {
      throw new IOException("the key must have 1 to " + LargePut.KEY_BYTES_MAX + " bytes");
    }
    if (key.length + value.length > LargePut.BYTES_MAX) {
      throw new IOException(
          "the key and the value have more than " + LargePut.BYTES_MAX + " bytes");
    }
    return new KvOp.Put(key, value);
  }
}
