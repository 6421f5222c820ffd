/// Replaces the API's handles with mocks and fakes, as a user's unit tests do.
///
/// Invariant: this package never starts a node, except to check that a real node rejects mocks.
@NullMarked
package dev.dcore.checks.fakes;

import org.jspecify.annotations.NullMarked;
