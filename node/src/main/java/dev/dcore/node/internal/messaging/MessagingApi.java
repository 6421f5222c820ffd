package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.internal.protocols.channels.Courier;
import dev.dcore.kernel.internal.protocols.rpc.Letter;
import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.base.Role;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Events;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.Param;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The admin API for messages. It treats message bodies as opaque bytes.
@SuppressWarnings("ArrayRecordComponent")
public final class MessagingApi {
  public static final Endpoint<Ask, Answered> REQUEST =
      Endpoint.post("/v1/message/request", "Sends a request to one member and waits for its reply.")
          .takes(Ask.class)
          .returns(Answered.class)
          .needs(Need.write(Kind.REQUESTS, request -> request.question().name()));

  public static final Endpoint<AskMany, Answers> QUERY =
      Endpoint.post(
              "/v1/message/query",
              "Sends a request to all live members with the given tags, and waits for "
                  + "their replies.")
          .takes(AskMany.class)
          .returns(Answers.class)
          .needs(Need.write(Kind.REQUESTS, request -> request.question().name()));

  public static final Endpoint<Publish, Sent> PUBLISH =
      Endpoint.post(
              "/v1/message/publish", "Publishes a message to the current subscribers of a topic.")
          .takes(Publish.class)
          .returns(Sent.class)
          .needs(Need.write(Kind.TOPICS, Publish::topic));

  public static final Endpoint<Subscribe, Events<Notice>> SUBSCRIBE =
      Endpoint.get(
              "/v1/message/subscribe",
              "Streams the messages of a topic as they arrive at this agent.")
          .takes(Subscribe.class)
          .streams(Notice.class)
          .needs(Need.read(Kind.TOPICS, Subscribe::topic));

  public static final Endpoint<Confirm, Confirmed> CONFIRM =
      Endpoint.post("/v1/message/confirm", "Acknowledges an inbox message to its sender.")
          .takes(Confirm.class)
          .returns(Confirmed.class)
          .whileLeaving()
          .needs(Need.checkedByHandler(Role.READ, "read topics"));

  public static final Endpoint<SendReliably, Numbered> SEND_RELIABLY =
      Endpoint.post(
              "/v1/message/keep",
              "Sends a text message to a member's inbox, and keeps it on disk until it is read.")
          .takes(SendReliably.class)
          .returns(Numbered.class)
          .needs(Role.OPERATE);

  public static final Endpoint<Numbered, Explained> EXPLAIN =
      Endpoint.get(
              "/v1/message/explain",
              "Returns the delivery status of a reliable message, and the cause of any delay.")
          .takes(Numbered.class)
          .returns(Explained.class)
          .refuses(404, "This node did not send such a message.")
          .needs(Role.READ);

  public static final Endpoint<ListDead, DeadPage> DEAD_LETTERS =
      Endpoint.get(
              "/v1/message/dead",
              "Lists this node's dead letters: reliable messages that it stopped trying to"
                  + " deliver.")
          .takes(ListDead.class)
          .returns(DeadPage.class)
          .needs(Role.READ);

  public static final Endpoint<Numbered, Numbered> RETRY =
      Endpoint.post("/v1/message/retry", "Resends a dead letter under a new number.")
          .takes(Numbered.class)
          .returns(Numbered.class)
          .refuses(404, "The dead letter does not exist.")
          .needs(Role.OPERATE);

  public static final Endpoint<Numbered, Numbered> DISCARD =
      Endpoint.post("/v1/message/discard", "Deletes a dead letter.")
          .takes(Numbered.class)
          .returns(Numbered.class)
          .refuses(404, "The dead letter does not exist.")
          .needs(Role.OPERATE);

  static final long HOUR_MILLIS = 3_600_000;
  static final long YEAR_MILLIS = 365 * 24 * HOUR_MILLIS;
  static final int PAGE_MAX = 1_000;

  private MessagingApi() {}

  /// The parameters of a request to a member.
  public record Question(
      @Param("The message name, which selects the handler.") String name,
      @Param(value = "How long to wait for a reply.", min = 1, max = HOUR_MILLIS, orElse = "5000")
          Duration timeout,
      @Param(body = Letter.BODY_BYTES_MAX) byte[] message) {}

  public record Ask(@Param("The member's name or ID.") String to, Question question) {}

  public record AskMany(
      @Param("KEY=VALUE. Only members with all of these tags are queried.") List<String> tag,
      Question question) {}

  public record Answered(String from, byte[] answer) {}

  public record Answers(@Field("One entry per queried member.") List<Reply> answers) {}

  public record Reply(
      String from,
      @Field(flat = true) @Nullable Body body,
      @Field(value = "Why the member did not reply.", optional = true) @Nullable String error,
      @Field(value = "The error code.", optional = true) @Nullable String code) {}

  public record Body(byte[] answer) {}

  public record Publish(
      String topic,
      @Param("Delivers only to subscribers on this member.") @Nullable String to,
      @Param(body = Letter.BODY_BYTES_MAX) byte[] message) {}

  public record Sent(
      @Field("The number of members that the message is being sent to.") int members) {}

  public record Subscribe(
      String topic,
      @Param(
              "Adds a receipt to each reliable inbox message. The sender keeps the "
                  + "message until the receipt is confirmed.")
          boolean confirm) {}

  /// One event in a subscription's stream.
  public record Notice(
      @Field("`begin` first, then `message`.") String type,
      @Field(value = "For `begin`: the agent's name.", optional = true) @Nullable String name,
      @Field(flat = true) @Nullable Message message,
      @Field(value = "Pass this to `confirm` to acknowledge the message.", optional = true)
          @Nullable Long receipt) {}

  public record Message(
      String from,
      byte[] body,
      @Field("The number of messages dropped before this one because the subscriber was too slow.")
          long lost) {}

  public record Confirm(long receipt) {}

  public record Confirmed(
      @Field("False if the message's stream has ended. The message is then redelivered.")
          boolean confirmed) {}

  public record SendReliably(
      @Param("The member's name or ID. The member need not have joined yet.") String to,
      @Param(
              value =
                  "The time after which the message becomes a dead letter. Defaults to one day.",
              min = 1,
              max = YEAR_MILLIS)
          @Nullable Duration timeout,
      @Param(body = Courier.BODY_BYTES_MAX) byte[] text) {}

  /// Identifies a reliable message by the number that the sending node assigned to it.
  public record Numbered(long number) {}

  public record Explained(long number, @Field("A human-readable explanation.") String where) {}

  public record ListDead(
      @Param(value = "The last message number on the previous page.", orElse = "0") long after,
      @Param(min = 1, max = PAGE_MAX) int limit) {}

  public record DeadPage(List<Dead> letters, boolean more) {}

  public record Dead(
      long number,
      String to,
      String channel,
      String name,
      byte[] body,
      String reason,
      @Field("Whether the message may have been handled.") boolean unsure) {}
}
