package dev.dcore.node.messaging;

import dev.dcore.kernel.delivery.Courier;
import dev.dcore.kernel.letters.Letter;
import dev.dcore.node.admin.Role;
import dev.dcore.node.api.Endpoint;
import dev.dcore.node.api.Events;
import dev.dcore.node.api.Field;
import dev.dcore.node.api.Param;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The admin API's operations on messages. They pass bytes on as they are: the programs at both
/// ends know what these mean.
@SuppressWarnings("ArrayRecordComponent")
public final class MessagingApi {
  public static final Endpoint<Ask, Answered> REQUEST =
      Endpoint.post(
              "/v1/message/request", "Sends a message to one member, and waits for its answer.")
          .takes(Ask.class)
          .returns(Answered.class);

  public static final Endpoint<AskMany, Answers> QUERY =
      Endpoint.post(
              "/v1/message/query",
              "Sends a message to all living members that have some tags, and waits for their"
                  + " answers.")
          .takes(AskMany.class)
          .returns(Answers.class);

  public static final Endpoint<Publish, Sent> PUBLISH =
      Endpoint.post("/v1/message/publish", "Sends a message to the current subscribers of a topic.")
          .takes(Publish.class)
          .returns(Sent.class);

  public static final Endpoint<Subscribe, Events<Notice>> SUBSCRIBE =
      Endpoint.get(
              "/v1/message/subscribe",
              "Streams the messages of a topic as they arrive at this agent.")
          .takes(Subscribe.class)
          .streams(Notice.class);

  public static final Endpoint<Confirm, Confirmed> CONFIRM =
      Endpoint.post("/v1/message/confirm", "Tells the sender that a text of the inbox was handled.")
          .takes(Confirm.class)
          .returns(Confirmed.class)
          .needs(Role.READ)
          .whileLeaving();

  public static final Endpoint<SendReliably, Numbered> SEND_RELIABLY =
      Endpoint.post(
              "/v1/message/keep",
              "Sends a text to a member's inbox, and keeps it on disk until something reads it"
                  + " there.")
          .takes(SendReliably.class)
          .returns(Numbered.class);

  public static final Endpoint<Numbered, Explained> EXPLAIN =
      Endpoint.get("/v1/message/explain", "Says where a reliable message is, and what delays it.")
          .takes(Numbered.class)
          .returns(Explained.class)
          .refuses(404, "This node has sent no such message.");

  public static final Endpoint<ListDead, DeadPage> DEAD_LETTERS =
      Endpoint.get("/v1/message/dead", "Lists the reliable messages that this node has given up.")
          .takes(ListDead.class)
          .returns(DeadPage.class);

  public static final Endpoint<Numbered, Numbered> RETRY =
      Endpoint.post("/v1/message/retry", "Sends a dead letter again, under a new number.")
          .takes(Numbered.class)
          .returns(Numbered.class)
          .refuses(404, "There is no such dead letter.");

  public static final Endpoint<Numbered, Numbered> DISCARD =
      Endpoint.post("/v1/message/discard", "Deletes a dead letter.")
          .takes(Numbered.class)
          .returns(Numbered.class)
          .refuses(404, "There is no such dead letter.");

  static final long HOUR_MILLIS = 3_600_000;
  static final long YEAR_MILLIS = 365 * 24 * HOUR_MILLIS;
  static final int PAGE_MAX = 1_000;

  private MessagingApi() {}

  /// What a member is asked.
  public record Question(
      @Param("The name of the message, which selects its handler.") String name,
      @Param(value = "How long to wait for an answer.", min = 1, max = HOUR_MILLIS, orElse = "5000")
          Duration timeout,
      @Param(body = Letter.BODY_BYTES_MAX) byte[] message) {}

  public record Ask(@Param("The member's name or id.") String to, Question question) {}

  public record AskMany(
      @Param("KEY=VALUE; only members with all these tags are asked.") List<String> tag,
      Question question) {}

  public record Answered(String from, byte[] answer) {}

  public record Answers(@Field("One for each member that was asked.") List<Reply> answers) {}

  public record Reply(
      String from,
      @Field(flat = true) @Nullable Body body,
      @Field(value = "Why the member has not answered.", optional = true) @Nullable String error,
      @Field(value = "The code of the error.", optional = true) @Nullable String code) {}

  public record Body(byte[] answer) {}

  public record Publish(
      String topic,
      @Param("Only the subscribers on this member get it.") @Nullable String to,
      @Param(body = Letter.BODY_BYTES_MAX) byte[] message) {}

  public record Sent(@Field("The number of members that it is on its way to.") int members) {}

  public record Subscribe(
      String topic,
      @Param(
              "A reliable text of the inbox gets a receipt, and its sender keeps it until that is"
                  + " confirmed.")
          boolean confirm) {}

  /// A line of a subscription.
  public record Notice(
      @Field("`begin` at first, then `message`.") String type,
      @Field(value = "The agent's name, at the beginning.", optional = true) @Nullable String name,
      @Field(flat = true) @Nullable Message message,
      @Field(value = "Confirm the message with this.", optional = true) @Nullable Long receipt) {}

  public record Message(
      String from,
      byte[] body,
      @Field("The number of messages before it that this subscriber was too slow for.")
          long lost) {}

  public record Confirm(long receipt) {}

  public record Confirmed(
      @Field("False when its stream has ended; then the text comes again.") boolean confirmed) {}

  public record SendReliably(
      @Param("The member's name or id; it need not be there yet.") String to,
      @Param(
              value = "After this time it becomes a dead letter; a day unless given.",
              min = 1,
              max = YEAR_MILLIS)
          @Nullable Duration timeout,
      @Param(body = Courier.BODY_BYTES_MAX) byte[] text) {}

  /// The number that a node has given to one of its reliable messages.
  public record Numbered(long number) {}

  public record Explained(long number, @Field("A sentence for people.") String where) {}

  public record ListDead(
      @Param(value = "The last number of the page before.", orElse = "0") long after,
      @Param(min = 1, max = PAGE_MAX) int limit) {}

  public record DeadPage(List<Dead> letters, boolean more) {}

  public record Dead(
      long number,
      String to,
      String channel,
      String name,
      byte[] body,
      String reason,
      @Field("Whether it may have been handled.") boolean unsure) {}
}
