package dev.dcore.kernel.internal.recipes.catalogue;

import dev.dcore.kernel.catalogue.Health;
import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.RecordCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The keys of the service catalogue, and the encoding of their values. Field numbers are
/// append-only.
///
/// ```text
/// dcore/service/NAME/at/ADDRESS        a [Registration]; stays until it is removed
/// dcore/service/NAME/health/ADDRESS    its [Health]; expires with its agent's session
/// dcore/service/NAME/gone/ADDRESS      a registration whose agent was written off
/// ```
public final class CatalogueKeys {
  private static final String ROOT = "dcore/service/";

  /// All keys of the catalogue.
  public static final KeyRange ALL = KeyRange.ofPrefix(Bytes.utf8(ROOT));

  static final String AT = "at";
  static final String HEALTH = "health";
  private static final String GONE = "gone";

  private static final RecordCodec<String> TAG =
      RecordCodec.<String>of("tag").text(1, tag -> tag).build(in -> in.text(1));

  /// The codec for registrations. It repeats the service and address from the key, so that a value
  /// can be decoded on its own.
  public static final RecordCodec<Registration> REGISTRATIONS =
      RecordCodec.<Registration>of("registration")
          .text(1, Registration::service)
          .text(2, each -> each.address().host())
          .number(3, each -> each.address().port())
          .list(4, TAG, Registration::tags)
          .text(5, Registration::agent)
          .text(6, Registration::check)
          .number(7, Registration::intervalNanos)
          .build(
              in ->
                  new Registration(
                      in.text(1),
                      new Address(in.text(2), in.integer(3)),
                      in.list(4, TAG),
                      in.text(5),
                      in.text(6),
                      in.number(7)));

  /// The codec for a flag that is appended to an encoded registration. The flag says that the
  /// instance follows its agent to a new IP address.
  static final RecordCodec<Boolean> AT_AGENT =
      RecordCodec.<Boolean>of("registration").flag(8, flag -> flag).build(in -> in.flag(8));

  public static final RecordCodec<Health> HEALTHS = RecordCodec.plain("health", Health.class);

  private CatalogueKeys() {}

  /// Registers an instance, replacing any instance of the service at the same address.
  public static KvMutation register(Registration registration) {
    byte[] key = key(registration.service(), AT, registration.address().toString());
    return new KvOp.Put(key, REGISTRATIONS.encode(registration));
  }

  /// As [#register], for an instance on its agent's host. If the agent restarts at another IP
  /// address, the registration is updated to that address.
  public static KvOp.Put registerAtAgent(Registration registration) {
    byte[] key = key(registration.service(), AT, registration.address().toString());
    return new KvOp.Put(
        key, Bytes.joined(REGISTRATIONS.encode(registration), AT_AGENT.encode(true)));
  }

  /// Removes all instances of a service.
  public static KvMutation remove(String service) {
    return new KvOp.Delete(ofService(service));
  }

  /// Returns the keys of all instances of a service.
  public static KeyRange ofService(String service) {
    return KeyRange.ofPrefix(Bytes.utf8(ROOT + service + "/"));
  }

  /// Returns the keys of one instance.
  public static List<KeyRange> ofInstance(String service, Address address) {
    return Stream.of(AT, GONE, HEALTH)
        .map(kind -> key(service, kind, address.toString()))
        .map(KvOp::only)
        .toList();
  }

  /// Removes one instance.
  public static KvMutation remove(String service, Address address) {
    return new KvMutation.Txn(
        List.of(),
        List.of(
            KvOp.Delete.of(key(service, AT, address.toString())),
            KvOp.Delete.of(key(service, HEALTH, address.toString())),
            KvOp.Delete.of(key(service, GONE, address.toString()))),
        List.of());
  }

  /// Whether the key holds the health of an instance.
  public static boolean isHealth(byte[] key) {
    List<String> parts = ALL.contains(key) ? parts(key) : List.of();
    return parts.size() > 1 && parts.get(1).equals(HEALTH);
  }

  static byte[] key(String service, String kind, String address) {
    return Bytes.utf8(ROOT + service + "/" + kind + "/" + address);
  }

  /// Splits a key into service, kind and address. A key that does not follow the layout may yield
  /// fewer or more parts.
  static List<String> parts(byte[] key) {
    String text = new String(key, StandardCharsets.UTF_8);
    return List.of(text.substring(Math.min(text.length(), ROOT.length())).split("/", -1));
  }

  /// Decodes a key's value. Returns null if the key was deleted or its value is malformed.
  public static <T> @Nullable T read(KvItem item, RecordCodec<T> codec) {
    try {
      return item.version() == 0 ? null : codec.decode(item.value());
    } catch (MalformedFrame _) {
      return null;
    }
  }
}
