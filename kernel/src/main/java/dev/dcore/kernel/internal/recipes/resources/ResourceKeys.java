package dev.dcore.kernel.internal.recipes.resources;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.wire.TagCodec;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.resources.Host;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.resources.ResourceType;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// The store keys of resources, and the encoding of their values. Field numbers are append-only.
///
/// ```text
/// dcore/resource/at/NAME          Resource: its specification and its owner
/// dcore/resource/host/TYPE/ID     Host: a member's offer to own resources of the type. It expires
///                                 with the member's session. An empty TYPE means all types without
///                                 a handler (application code that runs the resources)
/// dcore/resource/type/TYPE        ResourceType: the type's settings
/// dcore/resource/balance/TYPE     exists while a request to rebalance the type is pending
/// dcore/resource/token-base       TokenBase: an offset for fencing tokens
/// dcore/resource-state/NAME       the resource's last saved state
/// ```
public final class ResourceKeys {
  private static final String ROOT = "dcore/resource/";
  static final String AT = ROOT + "at/";
  static final String HOST = ROOT + "host/";
  static final String TYPE = ROOT + "type/";
  static final String BALANCE = ROOT + "balance/";
  private static final String STATE = "dcore/resource-state/";

  /// The range of all these keys except the saved states. [ResourceDuty], the task that manages
  /// resources on each member, watches it.
  public static final KeyRange ALL = KeyRange.ofPrefix(Bytes.utf8(ROOT));

  private static final RecordCodec<ResourceSpec> SPEC =
      RecordCodec.<ResourceSpec>of("resource spec")
          .text(1, ResourceSpec::type)
          .number(2, ResourceSpec::weight)
          .text(3, ResourceSpec::spread)
          .list(4, TagCodec.CODEC, spec -> spec.needs().tags())
          .list(5, TagCodec.CODEC, spec -> spec.tags().tags())
          .text(6, ResourceSpec::origin)
          .text(7, ResourceSpec::from)
          .text(8, ResourceSpec::to)
          .build(
              in ->
                  new ResourceSpec(
                      in.text(1),
                      in.number(2),
                      in.text(3),
                      Metadata.ofTags(in.list(4, TagCodec.CODEC)),
                      Metadata.ofTags(in.list(5, TagCodec.CODEC)),
                      in.text(6),
                      in.text(7),
                      in.text(8)));

  public static final RecordCodec<Resource> RESOURCES =
      RecordCodec.<Resource>of("resource")
          .record(1, SPEC, Resource::spec)
          .text(2, Resource::owner)
          .number(3, Resource::epoch)
          .text(4, Resource::target)
          .flag(5, Resource::prepared)
          .flag(6, Resource::ending)
          .text(7, Resource::reason)
          .text(8, resource -> String.join("\n", resource.refused()))
          .flag(9, Resource::runs)
          .build(
              in ->
                  new Resource(
                      in.record(1, SPEC),
                      in.text(2),
                      in.number(3),
                      in.text(4),
                      in.flag(9),
                      in.flag(5),
                      in.flag(6),
                      in.text(7),
                      in.text(8).isEmpty() ? List.of() : List.of(in.text(8).split("\n", -1))));

  /// Omits the host's id, which is part of the key.
  public static final RecordCodec<Host> HOSTS =
      RecordCodec.<Host>of("host")
          .text(1, Host::name)
          .list(2, TagCodec.CODEC, host -> host.tags().tags())
          .number(3, Host::capacity)
          .flag(4, Host::draining)
          .number(5, Host::writes)
          .build(
              in ->
                  new Host(
                      "",
                      in.text(1),
                      Metadata.ofTags(in.list(2, TagCodec.CODEC)),
                      in.number(3),
                      in.flag(4),
                      in.number(5)));

  public static final RecordCodec<ResourceType> TYPES =
      RecordCodec.plain("resource type", ResourceType.class);

  private ResourceKeys() {}

  public static byte[] resource(String name) {
    return Bytes.utf8(AT + name);
  }

  /// Returns what the store has for as long as the resource keeps this owner and epoch, and the
  /// owner keeps its session. Other fields change during that time, but they are encoded later.
  public static Fence fence(String name, Resource owned) {
    byte[] ownership =
        RESOURCES.encode(
            new Resource(
                owned.spec(),
                owned.owner(),
                owned.epoch(),
                "",
                false,
                false,
                false,
                "",
                List.of()));
    return new Fence(
        List.of(
            new Fence.Key(resource(name), 0, ownership),
            new Fence.Key(host(owned.spec().type(), owned.owner()), 0)));
  }

  public static byte[] type(String name) {
    return Bytes.utf8(TYPE + name);
  }

  static byte[] balance(String type) {
    return Bytes.utf8(BALANCE + type);
  }

  /// Returns the key of a resource's saved state.
  public static byte[] state(String name) {
    return Bytes.utf8(STATE + name);
  }

  /// Returns the key under which a member offers to host resources of a type.
  ///
  /// @param id the host id, which must not contain a slash
  static byte[] host(String type, String id) {
    return Bytes.utf8(HOST + type + "/" + id);
  }
}
