/// Pages in Chromium, and a large cluster to show in them. Start with [Browser].
///
/// Invariant: this package never lets the browser reach another machine.
@NullMarked
package dev.dcore.testbed.browser;

import org.jspecify.annotations.NullMarked;
