package dev.dcore.testbed.maven;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Finds the pages of the manual by name: `store` is `docs/guides/store.md`. Names are unique
/// across folders, so moving a page breaks no test.
public final class Manual {
  private static final String INDEX = "docs/README.md";

  private Manual() {}

  /// Returns the page that lists all others.
  public static Path index() {
    return OutsideProject.checkout().resolve(INDEX);
  }

  /// Returns all pages except the index, by name.
  ///
  /// @throws IllegalStateException if two pages have the same name
  public static SortedMap<String, Path> pages() {
    return pages(OutsideProject.checkout());
  }

  /// As [#pages()], in another checkout.
  public static SortedMap<String, Path> pages(Path checkout) {
    Path index = checkout.resolve(INDEX);
    SortedMap<String, Path> pages = new TreeMap<>();
    try (Stream<Path> files = Files.walk(index.getParent())) {
      for (Path file :
          files.filter(f -> f.toString().endsWith(".md") && !f.equals(index)).toList()) {
        Path other = pages.put(file.getFileName().toString().replace(".md", ""), file);
        if (other != null) {
          throw new IllegalStateException(file + " has the same name as " + other + ": rename one");
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return pages;
  }

  /// Returns the page with this name, which must exist.
  public static Path page(String name) {
    Path page = pages().get(name);
    if (page == null) {
      throw new IllegalArgumentException("the manual has no page " + name + ".md");
    }
    return page;
  }
}
