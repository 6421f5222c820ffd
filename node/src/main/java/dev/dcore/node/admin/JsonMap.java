package dev.dcore.node.admin;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Makes the compiler add a bridge method `Map json()` to [AgentFacts]. Binaries of release 0.1
/// link to that descriptor, and a class cannot declare two methods that differ only in return type.
interface JsonMap {
  Map<String, @Nullable Object> json();
}
