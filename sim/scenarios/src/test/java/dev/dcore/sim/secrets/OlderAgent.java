package dev.dcore.sim.secrets;

import dev.dcore.kernel.cluster.ProtocolRange;
import dev.dcore.kernel.cluster.swim.Swim;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.runtime.NodeConfig;
import dev.dcore.kernel.secrets.SecretSharing;
import dev.dcore.kernel.secrets.Secrets;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.sim.runtime.SimProcess;
import java.util.List;

/// Answers comparisons and accepts pushes as release 0.5 does. It forwards nothing.
final class OlderAgent implements Service {
  private record Message(long digest, byte[] secrets) {}

  private static final RecordCodec<Message> CODEC =
      RecordCodec.<Message>of("talk about secrets")
          .fixed(1, Message::digest)
          .bytes(2, Message::secrets)
          .flag(3, _ -> true)
          .flag(4, _ -> true)
          .build(in -> new Message(in.number(1), in.bytes(2)));

  private Secrets secrets;

  private OlderAgent(Host host, Secrets initial) {
    secrets = initial;
    host.serve("secrets", (_, body, answer) -> answer.accept(new Outcome.Ok(reply(body))));
    host.answer(SecretSharing.Read.class, (_, answer) -> answer.accept(secrets));
  }

  /// Restarts a node as release 0.5.
  static void downgrade(SimProcess node, Secrets initial) {
    restart(node, new ProtocolRange(1, 1), host -> new OlderAgent(host, initial));
  }

  static void upgrade(SimProcess node, Secrets initial) {
    restart(node, ProtocolRange.OURS, host -> new SecretSharing(host, initial, true, _ -> {}));
  }

  private static void restart(SimProcess node, ProtocolRange protocol, Service.Factory service) {
    if (node.running()) {
      node.kill();
    }
    NodeConfig config = node.config();
    var settings =
        new Swim.Settings(
            node.name(),
            node.address(),
            Metadata.EMPTY,
            config.settings().seeds(),
            false,
            protocol);
    node.configure(new NodeConfig(config.cluster(), config.swim(), settings));
    node.services(List.of(service));
    node.start();
  }

  private byte[] reply(byte[] body) {
    try {
      Message request = CODEC.decode(body);
      secrets = secrets.merge(Secrets.decode(request.secrets));
      boolean sendsAll = request.secrets.length == 0 && request.digest != secrets.digest();
      return CODEC.encode(new Message(secrets.digest(), sendsAll ? secrets.encode() : new byte[0]));
    } catch (MalformedFrame e) {
      throw new AssertionError(e);
    }
  }
}
