package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.DurableKeys.Edit;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// The state machine behind a service's durable keys. Each command is a list of puts and deletes,
/// which it applies atomically. It answers no queries, because the service reads the state
/// directly.
public final class KeyEdits implements StateMachine {
  private static final byte[] NOTHING = {};

  private static final RecordCodec<Edit> EDIT =
      RecordCodec.<Edit>of("edit")
          .bytes(1, Edit::key)
          .bytes(2, edit -> edit.value() == null ? NOTHING : edit.value())
          .flag(3, edit -> edit.value() == null)
          .build(in -> new Edit(in.bytes(1), in.flag(3) ? null : in.bytes(2)));

  private static final RecordCodec<List<Edit>> CODEC =
      RecordCodec.<List<Edit>>of("edits").list(1, EDIT, all -> all).build(in -> in.list(1, EDIT));

  public static byte[] command(List<Edit> edits) {
    return CODEC.encode(edits);
  }

  @Override
  public byte[] apply(byte[] command, StateWriter state) throws UnknownCommand {
    List<Edit> edits;
    try {
      edits = CODEC.decode(command);
    } catch (MalformedFrame e) {
      throw new UnknownCommand("the command is not a list of edits: " + e.reason());
    }
    for (Edit edit : edits) {
      byte[] value = edit.value();
      if (value == null) {
        state.erase(edit.key());
      } else {
        state.overwrite(edit.key(), value);
      }
    }
    return NOTHING;
  }

  @Override
  public byte[] query(byte[] query, StateHistory state) throws UnknownQuery {
    throw new UnknownQuery("a service's durable keys cannot be queried");
  }

  @Override
  public String refusal(byte[] command, StateReader state) {
    return ""; // An empty reason accepts the command.
  }
}
