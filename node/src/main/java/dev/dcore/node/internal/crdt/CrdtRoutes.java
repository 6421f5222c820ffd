package dev.dcore.node.internal.crdt;

import static dev.dcore.kernel.internal.store.access.Kind.VALUES;
import static dev.dcore.node.admin.Routes.await;

import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Kind;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Listed;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Page;
import dev.dcore.node.internal.base.Texts;
import dev.dcore.node.internal.crdt.CrdtApi.Changed;
import dev.dcore.node.internal.crdt.CrdtApi.Counted;
import dev.dcore.node.internal.crdt.CrdtApi.Edit;
import dev.dcore.node.internal.crdt.CrdtApi.EntryInfo;
import dev.dcore.node.internal.crdt.CrdtApi.EntryPage;
import dev.dcore.node.internal.crdt.CrdtApi.Forgotten;
import dev.dcore.node.internal.crdt.CrdtApi.Found;
import dev.dcore.node.internal.crdt.CrdtApi.Level;
import dev.dcore.node.internal.crdt.CrdtApi.ObjectInfo;
import dev.dcore.node.internal.crdt.CrdtApi.ObjectPage;
import dev.dcore.node.internal.crdt.CrdtApi.Target;
import dev.dcore.node.internal.crdt.CrdtApi.Written;
import dev.dcore.node.internal.crdt.CrdtPort.Notice;
import dev.dcore.node.internal.crdt.CrdtPort.Quorum;
import dev.dcore.node.internal.endpoints.AllowedPage;
import dev.dcore.node.internal.endpoints.Server;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Serves the HTTP endpoints of [CrdtApi] from this node's replica of the CRDTs.
record CrdtRoutes(String agent, LocalCrdts replica, CrdtSession session) {
  /// The size limit of a page. No more entries are added once its keys and values exceed it.
  private static final int PAGE_BYTES = 256 << 10;

  /// The memory reserved for the JSON of one page.
  private static final int ANSWER_BYTES = 2 << 20;

  void serve(Server server) {
    server.serve(CrdtApi.ADD, this::add);
    server.serve(CrdtApi.PUT, this::put);
    server.serve(CrdtApi.REMOVE, this::remove);
    server.serve(CrdtApi.UPDATE, this::update);
    server.serve(CrdtApi.CLEAR, this::clear);
    server.serve(CrdtApi.GET, this::get);
    server.serve(CrdtApi.ENTRIES, this::entries);
    server.stream(CrdtApi.WATCH, this::watch, _ -> List.of(), CrdtRoutes::changed);
    server.serve(CrdtApi.LIST, this::list);
    server.serve(CrdtApi.STATUS, _ -> await(replica.status()));
    server.serve(
        CrdtApi.FORGET, request -> new Forgotten(agent, await(replica.forget(request.member()))));
  }

  private Counted add(CrdtApi.Add add) throws RequestRefused {
    String name = CrdtNames.id(add.name(), Kind.COUNTER).name();
    return new Counted(agent, await(replica.add(name, add.amount(), add.level().quorum())));
  }

  private Written put(CrdtApi.Put put) throws RequestRefused, DcoreException {
    Edit edit = new Edit(put.key(), put.value(), text(put.replaces()));
    return write(put.target(), List.of(edit), put.ttl(), put.level());
  }

  private Written remove(CrdtApi.Key key) throws RequestRefused, DcoreException {
    return write(key.target(), List.of(new Edit(key.key(), null, null)), null, key.level());
  }

  private Written update(CrdtApi.Update update) throws RequestRefused, DcoreException {
    return write(update.target(), update.edits().edits(), update.ttl(), update.level());
  }

  private Written write(Target target, List<Edit> edits, @Nullable Duration ttl, Level level)
      throws RequestRefused, DcoreException {
    List<Change> changes = new ArrayList<>(edits.size());
    for (Edit each : edits) {
      changes.add(change(target.type(), each));
    }
    long ttlMillis = ttl == null ? 0 : ReplicatedObject.ttlMillis(ttl);
    await(replica.write(target.id(), changes, ttlMillis, level.quorum()));
    return new Written(agent);
  }

  private static Change change(Kind kind, Edit edit) throws DcoreException {
    byte[] key = ReplicatedObject.encodeKey(key(kind, edit.key()));
    byte[] value = edit.value();
    String replaces = edit.replaces();
    if (value == null) {
      require(replaces == null, "`replaces` cannot be used with a removal");
      return new Change.Delete(key);
    }
    require(kind != Kind.COUNTER, "a counter cannot be set: add to it");
    require(
        value.length == 0 || (kind != Kind.FLAG && kind != Kind.SET),
        "a " + CrdtNames.word(kind) + " takes no value");
    if (replaces != null) {
      return new Change.Replace(key, Opaque.dots(replaces), value);
    }
    // `replaces` names the earlier writes that this one supersedes. Without it, a write to a custom
    // CRDT is stored alongside the existing states, and readers merge them all.
    return kind == Kind.CUSTOM
        ? new Change.Replace(key, List.of(), value)
        : new Change.Put(key, value);
  }

  private static String key(Kind kind, @Nullable String key) {
    if (key == null) {
      require(!kind.keyed(), "a " + CrdtNames.word(kind) + " needs a key");
      return ReplicatedObject.WHOLE;
    }
    require(kind.keyed() || key.isEmpty(), "only sets and maps have keys");
    return key;
  }

  private static @Nullable String text(byte @Nullable [] parameter) {
    return parameter == null ? null : Texts.of(parameter);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }

  private Written clear(CrdtApi.Clear clear) throws DcoreException, InterruptedException {
    Quorum quorum = clear.level().quorum();
    new ReplicatedObject(session.within(quorum.timeout()), clear.target().id())
        .clear(quorum.level());
    return new Written(agent);
  }

  private Found get(CrdtApi.Key get) throws RequestRefused {
    ObjectId object = get.target().id();
    Item item = await(replica.read(object, key(object.kind(), get.key()), get.level().quorum()));
    return new Found(agent, object.kind(), EntryInfo.of(object.kind(), item));
  }

  private EntryPage entries(CrdtApi.Scan scan, Request request)
      throws RequestRefused, InterruptedException {
    ObjectId object = scan.target().id();
    byte[] from = Opaque.cursor(text(scan.from()));
    request.expectAnswer(ANSWER_BYTES);
    Page<Item> page = await(replica.scan(object, from, scan.limit()));
    List<EntryInfo> entries = new ArrayList<>();
    byte[] next = page.next();
    long bytes = 0;
    for (Item each : page.items()) {
      if (bytes > PAGE_BYTES) {
        next = Texts.utf8(each.key());
        break;
      }
      entries.add(EntryInfo.of(object.kind(), each));
      bytes += each.key().length() + each.values().stream().mapToLong(value -> value.length).sum();
    }
    long size = await(replica.size(object));
    return new EntryPage(agent, object.kind(), size, entries, Opaque.ofCursor(next));
  }

  private ItemWatch watch(Target target) throws DcoreException {
    return replica.watchForClient(target.id());
  }

  private static Changed changed(Notice notice) {
    Item item = notice.item();
    return item == null
        ? new Changed(true, null, notice.complete())
        : new Changed(false, EntryInfo.of(notice.object().kind(), item), notice.complete());
  }

  private ObjectPage list(CrdtApi.ListObjects list) throws RequestRefused {
    String prefix = Objects.requireNonNullElse(list.prefix(), "");
    AllowedPage<Listed, byte[]> page =
        AllowedPage.read(
            VALUES,
            each -> each.object().name(),
            Opaque.cursor(list.from()),
            from -> {
              Page<Listed> found = await(replica.list(prefix, from));
              return new AllowedPage<>(found.items(), found.next());
            });
    List<ObjectInfo> objects =
        page.items().stream()
            .map(each -> new ObjectInfo(each.object().name(), each.object().kind(), each.size()))
            .toList();
    return new ObjectPage(agent, objects, Opaque.ofCursor(page.next()));
  }
}
