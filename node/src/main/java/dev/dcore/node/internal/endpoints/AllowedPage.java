package dev.dcore.node.internal.endpoints;

import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.internal.store.access.Action;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.internal.store.access.Rights;
import dev.dcore.node.internal.context.Pass;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One page of a list of named items, filtered to those that the caller may read.
///
/// @param next the cursor of the following page, or null for the last
public record AllowedPage<T, C>(List<T> items, @Nullable C next) {
  /// Reads a page of the unfiltered list.
  @FunctionalInterface
  public interface Source<T, C> {
    AllowedPage<T, C> from(C cursor) throws RequestRefused;
  }

  /// Creates a page whose `next` cursor is the name of its last item, if more items follow.
  public static <T> AllowedPage<T, String> of(
      List<T> items, boolean more, Function<T, String> name) {
    return new AllowedPage<>(items, more ? name.apply(items.getLast()) : null);
  }

  /// Reads the next page of items that the current caller ([Pass#current]) may see.
  ///
  /// The returned cursor must not leak a name that the caller may not read. A cursor contains the
  /// name of either the last item of its page or the first item of the next. This method therefore
  /// keeps appending source pages until the caller may read both of those items, or the list ends.
  public static <T, C> AllowedPage<T, C> read(
      Kind kind, Function<T, String> name, C cursor, Source<T, C> source) throws RequestRefused {
    Rights rights = Pass.current().rights();
    AllowedPage<T, C> page = source.from(cursor);
    if (rights.allowsAll(Action.READ)) {
      return page;
    }
    Predicate<T> allowed = each -> rights.allows(Action.READ, kind, name.apply(each));
    List<T> items = new ArrayList<>();
    while (true) {
      page.items.stream().filter(allowed).forEach(items::add);
      C next = page.next;
      if (next == null) {
        return new AllowedPage<>(items, null);
      }
      boolean lastItemAllowed = !page.items.isEmpty() && allowed.test(page.items.getLast());
      page = source.from(next);
      if (lastItemAllowed && !page.items.isEmpty() && allowed.test(page.items.getFirst())) {
        return new AllowedPage<>(items, next);
      }
    }
  }
}
