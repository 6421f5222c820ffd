/// Topics as clients and commands read them, through the admin API of agents. Start with
/// [AgentTopic].
///
/// Invariant: this package never confirms a message before its handler has returned.
@NullMarked
package dev.dcore.node.topics.remote;

import org.jspecify.annotations.NullMarked;
