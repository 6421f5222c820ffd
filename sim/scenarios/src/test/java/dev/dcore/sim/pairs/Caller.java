package dev.dcore.sim.pairs;

import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import java.util.concurrent.Callable;

/// A program that uses the features: a member, or a client with a token.
///
/// @param http calls the operations that have no handle, with the program's rights
record Caller(String kind, Dcore dcore, Callable<AdminClient> http) {
  boolean isMember() {
    return dcore instanceof Node;
  }
}
