package dev.dcore.kernel.internal.membership.events;

import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;

/// The wire codes and schemas of [EventMessage], for which codes 48 to 63 are reserved. Only small
/// messages that cannot trigger a large reply travel as datagrams.
public final class EventMessages {
  /// The code of [EventMessage.Have]. Messages with this code or a higher one travel on streams.
  private static final int HAVE_CODE = 52;

  private static final RecordCodec<UserEvent> EVENT = RecordCodec.plain("event", UserEvent.class);

  private static final RecordCodec<EventMessage.Spread> SPREAD =
      RecordCodec.plain("event spread", EventMessage.Spread.class, EVENT);

  private static final RecordCodec<EventMessage.Old> OLD =
      RecordCodec.plain("old event", EventMessage.Old.class, EVENT);

  private static final RecordCodec<EventMessage.Recent> RECENT =
      RecordCodec.<EventMessage.Recent>of("recent events")
          .fixed(1, EventMessage.Recent::digest)
          .build(in -> new EventMessage.Recent(in.number(1)));

  /// Maps each wire code to its message type. A code must never be reused for another type.
  public static final MessageTable<EventMessage> TABLE =
      new MessageTable.Builder<EventMessage>()
          .add(48, EventMessage.Spread.class, SPREAD)
          .plain(49, "event time question", EventMessage.AskTime.class)
          .plain(50, "event time", EventMessage.TimeIs.class)
          .add(51, EventMessage.Recent.class, RECENT)
          .plain(HAVE_CODE, "recent event names", EventMessage.Have.class)
          .plain(53, "missed events", EventMessage.Missed.class, OLD)
          .build();

  private EventMessages() {}

  /// Returns whether messages with this code travel as datagrams. All others travel on streams.
  public static boolean isDatagram(int code) {
    return code < HAVE_CODE;
  }
}
