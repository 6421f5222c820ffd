/// The settings that members and clients share. This package watches their keys, runs validators on
/// proposed changes, and calls listeners. Start at
/// [dev.dcore.node.internal.coordination.configuration.ConfigurationSession].
///
/// Invariant: this package never runs a user's validator or listener on the session's thread.
@NullMarked
package dev.dcore.node.internal.coordination.configuration;

import org.jspecify.annotations.NullMarked;
