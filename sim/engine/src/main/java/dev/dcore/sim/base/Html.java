package dev.dcore.sim.base;

import dev.dcore.kernel.internal.base.ShownText;

/// Keeps users' text from becoming markup, in HTML and SVG.
public final class Html {
  private Html() {}

  /// The result is safe as an element's content, and as an attribute in double quotes.
  public static String escape(String text) {
    return ShownText.lines(text)
        .replace("&", "&amp;")
        .replace("<", "&lt;")
        .replace(">", "&gt;")
        .replace("\"", "&quot;");
  }
}
