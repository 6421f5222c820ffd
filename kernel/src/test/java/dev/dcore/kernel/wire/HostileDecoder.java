package dev.dcore.kernel.wire;

import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Slice;
import dev.dcore.kernel.internal.identity.Crypto;
import dev.dcore.kernel.internal.identity.Keyring;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessSamples;
import dev.dcore.kernel.internal.protocols.secrets.Protection;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.kernel.internal.storage.SlotPair;
import dev.dcore.kernel.internal.storage.SlotPairEffect;
import dev.dcore.kernel.internal.storage.SlotPairInput;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.internal.store.topic.TopicMessages;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.Frames;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A decoder of untrusted bytes. For any input, it must either throw its documented error or return
/// a value that survives a round trip.
///
/// @param decoder decodes the input, translating the documented error to [MalformedFrame]
/// @param encoder encodes a decoded value; returns no bytes if the format has no encoder
/// @param good a valid input to use as a seed
record HostileDecoder<T>(
    String name, Sample.Decoder<T> decoder, Function<T, byte[]> encoder, byte[] good) {
  /// The first byte of a fuzzer input is an index into this list.
  static final List<HostileDecoder<?>> ALL = all();

  /// @return whether the bytes were accepted
  /// @throws AssertionError if the decoder violates its contract
  boolean accepts(byte[] bytes) {
    byte[] once;
    try {
      once = encoder.apply(decoder.decode(bytes));
    } catch (MalformedFrame e) {
      return false;
    }
    try {
      if (!Arrays.equals(once, encoder.apply(decoder.decode(once)))) {
        throw new AssertionError(name + ": what was read is written and read as something else");
      }
    } catch (MalformedFrame e) {
      throw new AssertionError(name + ": what was read is written and then refused", e);
    }
    return true;
  }

  @Override
  public String toString() {
    return name;
  }

  /// Calls [#accepts] on the decoder that the first byte selects, so that one fuzzer run covers all
  /// decoders.
  static void decodeChosen(byte[] input) {
    if (input.length > 0) {
      HostileDecoder<?> decoder = ALL.get((input[0] & 0xFF) % ALL.size());
      boolean _ = decoder.accepts(Arrays.copyOfRange(input, 1, input.length));
    }
  }

  /// Returns each decoder's valid input, prefixed with the byte that selects the decoder.
  static Stream<byte[]> seeds() {
    return IntStream.range(0, ALL.size())
        .mapToObj(
            chosen -> {
              byte[] good = ALL.get(chosen).good;
              return ByteBuffer.allocate(1 + good.length).put((byte) chosen).put(good).array();
            });
  }

  private static List<HostileDecoder<?>> all() {
    Frame frame = new Frame(1, 2, 7, Samples.N1, 3, 4, Slice.of(new byte[] {5, 6}));
    List<HostileDecoder<?>> all = new ArrayList<>();
    all.add(
        new HostileDecoder<>(
            "datagram", Frame::ofDatagram, HostileDecoder::datagram, datagram(frame)));
    all.add(
        new HostileDecoder<>(
            "stream frame", Frame::ofStreamFrame, HostileDecoder::streamFrame, streamFrame(frame)));
    all.add(new HostileDecoder<>("slot", HostileDecoder::load, _ -> new byte[0], slot()));
    all.add(
        new HostileDecoder<>(
            "address",
            HostileDecoder::parse,
            address -> address.toString().getBytes(StandardCharsets.UTF_8),
            "[::1]:7000".getBytes(StandardCharsets.UTF_8)));
    all.add(
        new HostileDecoder<>(
            "identity",
            HostileDecoder::identity,
            NodeIdentity::encode,
            new NodeIdentity(Samples.N1, 5).encode()));
    Samples.all().forEach(sample -> all.add(message(sample)));
    all.addAll(StoreSamples.decoders());
    all.addAll(typed("queue ", QueueMessages.COMMANDS, QueueSamples.commands()));
    all.addAll(typed("queue ", QueueMessages.QUESTIONS, QueueSamples.questions()));
    all.addAll(typed("queue ", QueueMessages.ANSWERS, QueueSamples.answers()));
    all.addAll(typed("topic ", TopicMessages.COMMANDS, TopicSamples.commands()));
    all.addAll(typed("topic ", TopicMessages.QUESTIONS, TopicSamples.questions()));
    all.addAll(typed("topic ", TopicMessages.ANSWERS, TopicSamples.answers()));
    all.add(new HostileDecoder<>("secrets", HostileDecoder::secrets, Secrets::encode, secrets()));
    all.addAll(typed("etcd command ", EtcdMessages.COMMANDS, EtcdSamples.commands()));
    all.addAll(typed("etcd query ", EtcdMessages.QUERIES, EtcdSamples.queries()));
    all.addAll(typed("etcd question ", EtcdMessages.LEADER_QUERIES, EtcdSamples.leaderQueries()));
    all.addAll(typed("etcd response ", EtcdMessages.RESPONSES, EtcdSamples.responses()));
    for (byte[] good : LeaderlessSamples.encoded()) {
      all.add(record("crdt " + all.size(), LeaderlessSamples.CODEC, good));
    }
    return List.copyOf(all);
  }

  private static <M> HostileDecoder<M> record(String name, RecordCodec<M> codec, byte[] good) {
    return new HostileDecoder<>(name, codec::decode, codec::encode, good);
  }

  private static <M> List<HostileDecoder<M>> typed(
      String prefix, MessageTable.Typed<M> codec, Map<String, M> samples) {
    return samples.entrySet().stream()
        .map(
            each ->
                new HostileDecoder<>(
                    prefix + each.getKey(),
                    codec::decode,
                    codec::encode,
                    codec.encode(each.getValue())))
        .toList();
  }

  private static <M> HostileDecoder<M> message(Sample<M> sample) {
    return new HostileDecoder<>(sample.name(), sample::decode, sample.encoder(), sample.bytes());
  }

  private static byte[] datagram(Frame frame) {
    return Frames.datagram(frame).toDatagram();
  }

  private static byte[] streamFrame(Frame frame) {
    return Frames.onStream(frame).toStreamFrame();
  }

  private static byte[] slot() {
    try {
      return Golden.read("slot");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static SlotPairEffect load(byte[] bytes) throws MalformedFrame {
    List<SlotPairEffect> effects = new ArrayList<>();
    SlotPair slots = new SlotPair();
    slots.step(0, new SlotPairInput.Load(), _ -> {});
    slots.step(0, new SlotPairInput.ReadDone(bytes), _ -> {});
    slots.step(0, new SlotPairInput.ReadDone(bytes), effects::add);
    SlotPairEffect answer = effects.getFirst();
    if (answer instanceof SlotPairEffect.Damaged) {
      throw new MalformedFrame("the documented answer to damage");
    }
    return answer;
  }

  /// Also builds the keyring, as a node does on its event loop after decoding.
  private static Secrets secrets(byte[] bytes) throws MalformedFrame {
    Secrets secrets = Secrets.decode(bytes);
    Keyring _ = secrets.keyring(Protection.COMPLETE);
    return secrets;
  }

  private static byte[] secrets() {
    SortedMap<String, byte[]> entries = new TreeMap<>();
    entries.put(Secrets.key(1), new byte[Crypto.KEY_BYTES]);
    entries.put(Secrets.KEY, new byte[] {'1'});
    return Secrets.NONE.with(entries, Samples.N1).encode();
  }

  private static Address parse(byte[] bytes) throws MalformedFrame {
    try {
      return Address.parse(new String(bytes, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException e) {
      throw new MalformedFrame("the documented error of what a person wrote");
    }
  }

  private static NodeIdentity identity(byte[] bytes) throws MalformedFrame {
    try {
      return NodeIdentity.decode(bytes);
    } catch (Invariant.Violation e) {
      throw new MalformedFrame("the documented error of what a checksum covered");
    }
  }
}
