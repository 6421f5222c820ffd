package dev.dcore.kernel.internal.membership;

import static dev.dcore.kernel.internal.membership.ClusterMessages.STATES;

import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.Tag;
import dev.dcore.kernel.internal.wire.AddressCodec;
import dev.dcore.kernel.internal.wire.TagCodec;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// What a node persists about its cluster across restarts: members to rejoin through, tombstones of
/// dead and departed members, and its own metadata.
///
/// The members and tombstones are hints that may be stale. A remembered member is contacted but not
/// assumed alive, and a member overrides its tombstone by announcing a higher incarnation.
///
/// The snapshot is encoded as Protocol Buffers and written alternately to two files by
/// [dev.dcore.kernel.internal.storage.SlotTurns], which adds a version and a checksum.
///
/// @param living members that were alive or suspect, at most [#LIVING_MAX]
/// @param tombstones members that are dead or have left, at most [#TOMBSTONES_MAX]
/// @param own this node's metadata
public record MembersSnapshot(List<Living> living, List<Tombstone> tombstones, Described own) {
  /// Maximum number of live members that are stored. A sample suffices, because one reachable
  /// member is enough to rejoin.
  public static final int LIVING_MAX = 256;

  /// Maximum number of tombstones; the oldest are dropped first. This covers a year in which each
  /// of a thousand nodes loses its data directory every month.
  public static final int TOMBSTONES_MAX = 12_000;

  /// Maximum number of tombstones that include the member's profile (name, address and metadata).
  /// Only these members reappear in the member list after a restart. A longer list would be of no
  /// use to an operator.
  public static final int LISTED_MAX = 256;

  /// The largest file that is read.
  public static final int BYTES_MAX = 1 << 20;

  /// Identifies a snapshot file: `DCMS`.
  public static final int MAGIC = 0x44434D53;

  /// The snapshot of a new node.
  public static final MembersSnapshot EMPTY =
      new MembersSnapshot(List.of(), List.of(), Described.NOTHING);

  /// A member that was alive or suspect.
  public record Living(NodeId id, long incarnation, String name, Address address) {
    /// @throws IllegalArgumentException if a component is invalid
    public Living {
      requireIdentity(id, incarnation);
    }
  }

  /// A member that is dead or has left. Only an Alive message with a higher incarnation can revive
  /// it.
  ///
  /// @param state `DEAD` or `LEFT`
  /// @param reaped whether the member had already been removed from the member list
  /// @param accuser the node whose probe of this member failed, or the node on which an operator
  ///   forced it to leave. If there is neither, this is [NodeId#NONE]
  /// @param profile the member's encoded profile, or an empty array if the member should not appear
  ///   in the member list after a restart. The array must not be modified
  public record Tombstone(
      NodeId id,
      long incarnation,
      MemberState state,
      boolean reaped,
      NodeId accuser,
      byte[] profile) {
    private static final byte[] NO_PROFILE = {};

    /// Creates a tombstone for a member that should not appear in the member list after a restart.
    public Tombstone(NodeId id, long incarnation, MemberState state, boolean reaped) {
      this(id, incarnation, state, reaped, NodeId.NONE, NO_PROFILE);
    }

    /// @throws IllegalArgumentException if a component is invalid
    public Tombstone {
      requireIdentity(id, incarnation);
      if (state.participates()) {
        throw new IllegalArgumentException("a tombstone's state must be dead or left");
      }
    }

    /// Returns whether the member is listed again after a restart.
    public boolean listed() {
      return profile.length > 0;
    }

    /// Compares the profile by content.
    @Override
    public boolean equals(Object other) {
      return other instanceof Tombstone tombstone
          && tombstone.id.equals(id)
          && tombstone.incarnation == incarnation
          && tombstone.state == state
          && tombstone.reaped == reaped
          && tombstone.accuser.equals(accuser)
          && Arrays.equals(tombstone.profile, profile);
    }

    @Override
    public int hashCode() {
      return id.hashCode() * 31 + Long.hashCode(incarnation);
    }
  }

  /// A node's own metadata, both as configured and as changed at runtime.
  ///
  /// @param given the metadata that the node was configured with
  /// @param changed the metadata that the node last announced
  public record Described(Metadata given, Metadata changed) {
    public static final Described NOTHING = new Described(Metadata.EMPTY, Metadata.EMPTY);

    /// The prefix of the tags that options such as `temporary` set.
    private static final String MARKS = "dcore.";

    /// Returns the metadata that the node should use after a restart. This is what it last
    /// announced, with the marks that it is configured with now. If other configured tags have
    /// changed, the new configuration wins.
    ///
    /// @throws IllegalArgumentException if a new mark makes the tags too large
    public Metadata atStart(Metadata configured) {
      if (!withoutMarks(configured).equals(withoutMarks(given))) {
        return configured;
      }
      Map<String, String> tags = changed.asMap();
      given.tags().stream().filter(Described::isMark).forEach(it -> tags.remove(it.key()));
      configured.tags().stream()
          .filter(Described::isMark)
          .forEach(it -> tags.put(it.key(), it.value()));
      return Metadata.of(tags);
    }

    private static List<Tag> withoutMarks(Metadata metadata) {
      return metadata.tags().stream().filter(it -> !isMark(it)).toList();
    }

    private static boolean isMark(Tag tag) {
      return tag.key().startsWith(MARKS);
    }
  }

  private static final RecordCodec<Living> LIVING =
      RecordCodec.plain("remembered member", Living.class, AddressCodec.KEPT);

  private static final RecordCodec<Tombstone> TOMBSTONE =
      RecordCodec.<Tombstone>of("tombstone")
          .id(1, Tombstone::id)
          .number(2, Tombstone::incarnation)
          .constant(3, STATES, Tombstone::state)
          .flag(4, Tombstone::reaped)
          .id(5, Tombstone::accuser)
          .bytes(6, Tombstone::profile)
          .build(
              in ->
                  new Tombstone(
                      in.id(1),
                      in.number(2),
                      in.constant(3, STATES),
                      in.flag(4),
                      in.id(5),
                      in.bytes(6)));

  private static final RecordCodec<MembersSnapshot> CODEC =
      RecordCodec.<MembersSnapshot>of("snapshot of members")
          .list(1, LIVING, MembersSnapshot::living)
          .list(2, TOMBSTONE, MembersSnapshot::tombstones)
          .list(3, TagCodec.CODEC, snapshot -> snapshot.own().given().tags())
          .list(4, TagCodec.CODEC, snapshot -> snapshot.own().changed().tags())
          .build(
              in ->
                  new MembersSnapshot(
                      in.list(1, LIVING),
                      in.list(2, TOMBSTONE),
                      new Described(
                          Metadata.ofTags(in.list(3, TagCodec.CODEC)),
                          Metadata.ofTags(in.list(4, TagCodec.CODEC)))));

  /// @throws IllegalArgumentException if a list exceeds its limit
  public MembersSnapshot {
    living = List.copyOf(living);
    tombstones = List.copyOf(tombstones);
    if (living.size() > LIVING_MAX || tombstones.size() > TOMBSTONES_MAX) {
      throw new IllegalArgumentException(
          "the snapshot is too large: "
              + living.size()
              + " members, "
              + tombstones.size()
              + " tombstones");
    }
  }

  public byte[] encode() {
    return CODEC.encode(this);
  }

  /// Decodes a snapshot.
  ///
  /// @throws MalformedFrame if the bytes are not a valid snapshot. Malformed input never causes any
  ///   other exception
  public static MembersSnapshot decode(byte[] bytes) throws MalformedFrame {
    return CODEC.decode(bytes);
  }

  private static void requireIdentity(NodeId id, long incarnation) {
    if (id.equals(NodeId.NONE)) {
      throw new IllegalArgumentException("a member's id is missing");
    }
    if (!Incarnation.valid(incarnation)) {
      throw new IllegalArgumentException("incarnation " + incarnation + " is out of range");
    }
  }
}
