package dev.dcore.node.internal.messaging.topics;

import dev.dcore.kernel.internal.store.access.Kind;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.node.KeptMessage;
import dev.dcore.node.internal.base.Field;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.Need;
import dev.dcore.node.internal.endpoints.Param;
import dev.dcore.node.internal.store.StoreApi.Origin;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The admin API for durable topics. It treats message bodies as opaque bytes.
@SuppressWarnings("ArrayRecordComponent") // Bodies are only passed on.
public final class TopicApi {
  /// The longest wait per request, so that an agent does not keep waiting for a vanished reader.
  static final long WAIT_MILLIS_MAX = 20_000;

  static final long NUMBER_MAX = Long.MAX_VALUE - 1;
  static final String AFTER_RESTORE =
      "Message numbers skip ahead when the store is restored from a backup. This is the first"
          + " number after such a gap, or 0 if there is none.";

  static final String FROM = "The time to start reading from; 0 for the oldest message.";

  public static final Endpoint<Publish, Published> PUBLISH =
      Endpoint.post(
              "/v1/topic/publish", "Appends the request body to a durable topic as a message.")
          .takes(Publish.class)
          .returns(Published.class)
          .needs(Need.write(Kind.TOPICS, Publish::topic));

  public static final Endpoint<Read, ReadPage> READ =
      Endpoint.post(
              "/v1/topic/read", "Saves a subscriber's progress and returns its next messages.")
          .takes(Read.class)
          .returns(ReadPage.class)
          // A reader that neither waits nor reports progress only renews its lease.
          .renewsIf(
              Pattern.compile("^(?!.*[?&](wait|handled)=0*[1-9]).*[?&]reader=0*[1-9]")
                  .asPredicate())
          .idempotent()
          .needs(Need.write(Kind.TOPICS, request -> request.reader().topic()));

  public static final Endpoint<Reader, Changed> RELEASE =
      Endpoint.post(
              "/v1/topic/release",
              "Releases a subscriber, so that another reader can take over immediately.")
          .takes(Reader.class)
          .returns(Changed.class)
          .idempotent()
          .needs(Need.write(Kind.TOPICS, Reader::topic));

  public static final Endpoint<Seek, Changed> SEEK =
      Endpoint.post("/v1/topic/move", "Moves a subscriber to a point in time.")
          .takes(Seek.class)
          .returns(Changed.class)
          .needs(Need.write(Kind.TOPICS, Seek::topic));

  public static final Endpoint<Skip, Skipped> SKIP =
      Endpoint.post("/v1/topic/skip", "Moves a subscriber past its next message.")
          .takes(Skip.class)
          .returns(Skipped.class)
          .needs(Need.write(Kind.TOPICS, Skip::topic));

  public static final Endpoint<Scan, ScanPage> MESSAGES =
      Endpoint.get("/v1/topic/messages", "Returns a topic's messages without using a subscriber.")
          .takes(Scan.class)
          .returns(ScanPage.class)
          .needs(Need.read(Kind.TOPICS, Scan::topic));

  public static final Endpoint<Retention, Changed> RETENTION =
      Endpoint.post(
              "/v1/topic/keep", "Sets how long a topic retains its messages, even unread ones.")
          .takes(Retention.class)
          .returns(Changed.class)
          .needs(Need.write(Kind.TOPICS, Retention::topic));

  public static final Endpoint<ListTopics, TopicPage> TOPICS =
      Endpoint.get("/v1/topic", "Lists the durable topics and their subscribers.")
          .takes(ListTopics.class)
          .returns(TopicPage.class)
          .needs(Need.filtered(Kind.TOPICS));

  public static final Endpoint<Delete, Deleted> DELETE =
      Endpoint.delete(
              "/v1/topic", "Deletes a topic with its messages and subscribers, or one subscriber.")
          .takes(Delete.class)
          .returns(Deleted.class)
          .needs(Need.write(Kind.TOPICS, Delete::topic));

  private TopicApi() {}

  public record Publish(String topic, @Param(body = TopicMachine.BODIES_BYTES_MAX) byte[] body) {}

  public record Published(@Field(flat = true) Origin origin, String topic, long number) {}

  /// Identifies a reader and reports its progress. A subscriber is a named position in a topic, and
  /// its reader is the one consumer that is currently reading from that position.
  public record Reader(
      String topic,
      String subscriber,
      @Param(
              value = "The `reader` value of the previous response; 0 to start.",
              max = NUMBER_MAX,
              orElse = "0",
              refusal = "reader must be a number")
          long reader,
      @Param(
              value = "The number of the last message that was processed.",
              max = NUMBER_MAX,
              orElse = "0",
              refusal = "handled must be a number")
          long handled) {}

  public record Read(
      Reader reader,
      @Param(
              value =
                  "The reader's lease. If it does not read again within this time, "
                      + "another reader may take over the subscriber.",
              min = 1,
              orElse = "30000")
          Duration time,
      @Param(
              name = "wait",
              value =
                  "How long to wait for a message. Pass 0 while you are still processing "
                      + "messages, because another reader may take over from a waiting reader.",
              max = WAIT_MILLIS_MAX,
              orElse = "0")
          Duration waitTime) {}

  public record ReadPage(
      @Field(flat = true) Origin origin,
      String topic,
      @Field("A reader's first response may be empty, even if it asked to wait.")
          List<Message> messages,
      @Field(
              "The reader's ID, to pass to the next `read`. It is 0 if another reader holds the "
                  + "subscriber, or if this reader must start over, as after a move or a restore.")
          long reader,
      @Field(value = AFTER_RESTORE, since = "0.3") long afterRestore) {}

  public record Message(
      long number,
      Instant time,
      byte[] body,
      @Field("How many messages before this one were discarded without being read.") long lost) {
    public static Message of(KeptMessage message) {
      return new Message(message.number(), message.time(), message.bytes(), message.lost());
    }
  }

  public record Changed(@Field(flat = true) Origin origin, String topic) {}

  public record Seek(
      String topic, String subscriber, @Param(value = FROM, orElse = "0") Instant from) {}

  public record Skip(
      String topic,
      String subscriber,
      @Param(
              value = "The number of the message. Fails if the subscriber has not reached it.",
              min = 1,
              max = NUMBER_MAX,
              refusal = "number must be the number of a message")
          long number) {}

  public record Skipped(
      @Field(flat = true) Origin origin,
      String topic,
      @Field("False if the subscriber is already past the message.") boolean skipped) {}

  public record Scan(
      String topic,
      @Param(value = FROM, orElse = "0") Instant from,
      @Param(
              value = "The number of the first message to return. An alternative to `from`.",
              max = NUMBER_MAX,
              refusal = "number must be a number")
          @Nullable Long number,
      @Param(
              name = "wait",
              value = "How long to wait for a message.",
              max = WAIT_MILLIS_MAX,
              orElse = "0")
          Duration waitTime) {}

  public record ScanPage(
      @Field(flat = true) Origin origin,
      String topic,
      List<Message> messages,
      @Field(
              value =
                  "Identifies the topic's incarnation. It changes when the topic is deleted and "
                      + "recreated, which restarts the message numbers at 1.",
              since = "0.3")
          long born,
      @Field(value = AFTER_RESTORE, since = "0.3") long afterRestore) {}

  public record Retention(
      String topic,
      @Param(value = "The maximum age of a message; 0 leaves it unchanged.", orElse = "0")
          Duration time,
      @Param(value = "The maximum space in the store; 0 leaves it unchanged.", orElse = "0")
          long bytes) {}

  public record ListTopics(@Param("The last topic on the previous page.") @Nullable String after) {}

  public record TopicPage(@Field(flat = true) Origin origin, List<Listed> topics, boolean more) {}

  public record Listed(
      String topic,
      long messages,
      @Field("The number of the next message.") long next,
      long bytes,
      @Field("The age at which even unread messages are removed; 0 for never.") long keepMillis,
      @Field("The size beyond which even unread messages are removed; 0 for none.") long keepBytes,
      List<Subscriber> subscribers) {}

  public record Subscriber(String subscriber, long next, long unread, long lost) {}

  public record Delete(
      String topic,
      @Param("If omitted, the whole topic is deleted.") @Nullable String subscriber) {}

  public record Deleted(@Field(flat = true) Origin origin, String topic, boolean deleted) {}
}
