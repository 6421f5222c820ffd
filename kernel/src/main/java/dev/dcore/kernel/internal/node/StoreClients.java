package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.EffectQueue;
import dev.dcore.kernel.internal.replica.Steps;
import dev.dcore.kernel.internal.store.client.Client;
import dev.dcore.kernel.internal.store.client.ClientEffect;
import dev.dcore.kernel.internal.store.client.ClientInput;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A node's two clients of the store: one for users' calls, and one for upkeep such as the renewal
/// of leases. Each has its own queue, window and session, so upkeep never waits behind a backlog.
final class StoreClients {
  /// How long a leaving node waits for its sessions to close. If there is no leader to close them,
  /// they expire later.
  private static final long CLOSE_NANOS = Duration.ofMillis(500).toNanos();

  /// The ticket of the request that closes a session. The application's tickets are positive.
  private static final long CLOSE_TICKET = 0;

  private final Function<Choices, Client> factory;
  private final Choices choices;
  private final LongSupplier clock;
  private final Steps steps;
  private final Consumer<ClientEffect.Call> onCall;
  private final Consumer<ClientEffect.Completed> onCompleted;
  private final Lane ordinary;

  /// Null until it is first needed. It then starts with the latest of the inputs below.
  private @Nullable Lane upkeep;

  private ClientInput.@Nullable Nodes nodes;
  private ClientInput.@Nullable Leader leader;
  private ClientInput.@Nullable Close close;

  StoreClients(
      Function<Choices, Client> factory,
      Choices choices,
      LongSupplier clock,
      Steps steps,
      Consumer<ClientEffect.Call> onCall,
      Consumer<ClientEffect.Completed> onCompleted) {
    this.factory = factory;
    this.choices = choices;
    this.clock = clock;
    this.steps = steps;
    this.onCall = onCall;
    this.onCompleted = onCompleted;
    this.ordinary = new Lane(factory.apply(choices));
  }

  void submit(ClientInput request, boolean isUpkeep) {
    (isUpkeep ? upkeep() : ordinary).step(request);
  }

  private Lane upkeep() {
    Lane lane = upkeep;
    if (lane == null) {
      lane = new Lane(factory.apply(choices.of("upkeep")));
      upkeep = lane;
      lane.step(nodes);
      lane.step(leader);
      lane.step(close);
    }
    return lane;
  }

  void withdraw(long ticket) {
    ordinary.withdraw(ticket);
    if (upkeep != null) {
      upkeep.withdraw(ticket);
    }
  }

  /// Passes news or a reply to both clients. Call ids are unique, so only one accepts a reply.
  void tell(ClientInput input) {
    if (input instanceof ClientInput.Nodes known) {
      nodes = known;
    } else if (input instanceof ClientInput.Leader known) {
      leader = known;
    }
    if (upkeep != null) {
      upkeep.step(input);
    }
    ordinary.step(input);
  }

  long deadlineNanos() {
    return upkeep == null ? ordinary.wakeNanos : Math.min(ordinary.wakeNanos, upkeep.wakeNanos);
  }

  void onWoken() {
    if (upkeep != null) {
      upkeep.onWoken();
    }
    ordinary.onWoken();
  }

  void close() {
    close = new ClientInput.Close(CLOSE_TICKET, CLOSE_NANOS);
    tell(close);
  }

  /// Whether the sessions are closed, or the attempt has timed out.
  boolean isClosed() {
    return ordinary.closed && (upkeep == null || upkeep.closed);
  }

  private final class Lane {
    private final Client client;
    private final EffectQueue<ClientEffect> effects = new EffectQueue<>(this::execute);
    private long wakeNanos = Long.MAX_VALUE;
    private boolean closed;

    Lane(Client client) {
      this.client = client;
    }

    void step(@Nullable ClientInput input) {
      if (input != null) {
        steps.input(client, input);
        client.step(clock.getAsLong(), input, effects);
        effects.handleAll();
      }
    }

    void withdraw(long ticket) {
      client.withdraw(clock.getAsLong(), ticket, effects);
      effects.handleAll();
    }

    void onWoken() {
      if (clock.getAsLong() >= wakeNanos) {
        wakeNanos = Long.MAX_VALUE;
        step(new ClientInput.Wake());
      }
    }

    private void execute(ClientEffect effect) {
      switch (effect) {
        case ClientEffect.WakeAt(long nanos) -> wakeNanos = nanos;
        case ClientEffect.Completed done when done.ticket() == CLOSE_TICKET -> closed = true;
        case ClientEffect.Completed done -> onCompleted.accept(done);
        case ClientEffect.Call call -> onCall.accept(call);
      }
    }
  }
}
