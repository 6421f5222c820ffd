package dev.dcore.node.internal.assembly;

import dev.dcore.node.Node;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.members.MembersFeature;
import dev.dcore.node.internal.members.Reports;
import dev.dcore.node.internal.messaging.MessageBus;
import dev.dcore.node.internal.messaging.topics.Topics;

/// Gives tests access to a node's internal components.
public final class Parts {
  private Parts() {}

  public static NodeContext context(Node node) {
    return MemberNode.of(node).features.context;
  }

  public static MessageBus bus(Node node) {
    return (MessageBus) node.messages();
  }

  public static Reports reports(Node node) {
    return MemberNode.of(node).features.members.reports();
  }

  public static MembersFeature members(Node node) {
    return MemberNode.of(node).features.members;
  }

  public static Topics topics(Node node) {
    return MemberNode.of(node).features.topics.topics();
  }
}
