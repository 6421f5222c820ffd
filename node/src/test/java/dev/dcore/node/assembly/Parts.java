package dev.dcore.node.assembly;

import dev.dcore.node.Node;
import dev.dcore.node.context.NodeContext;
import dev.dcore.node.members.MembersFeature;
import dev.dcore.node.members.Reports;
import dev.dcore.node.messaging.MessageBus;
import dev.dcore.node.topics.Topics;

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
