/// Utilities that the API and its implementation share: strings, names and HTTP connections.
/// [Implementation] connects the API's static methods to the code behind them.
///
/// Invariant: this package never depends on a feature.
@NullMarked
package dev.dcore.node.internal.base;

import org.jspecify.annotations.NullMarked;
