package dev.dcore.kernel.applications;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.membership.MemberName;
import java.util.List;

/// Describes an application: its name and version, where it runs, and what it depends on. An
/// application can divide its keys into shards, called *shares*. Each share runs on one node.
///
/// ```java
/// ApplicationSpec.of("shop").withVersion("2.1").byKey(16).needing("prices");
/// ```
///
/// @param name the application's name, which must be unique on a node and follow the rules for
///   member names
/// @param version free text; `dcore app list` shows which node runs which version
/// @param shares 0 to run on every node, 1 to run on one node, or otherwise the number of shares
/// @param needs the names of the applications that must be running first
@Api
public record ApplicationSpec(String name, String version, int shares, List<String> needs) {
  /// The maximum number of shares. The cluster has to place and track each share as a separate
  /// resource. More shares would not spread the load further, because clusters have fewer nodes
  /// than this.
  public static final int SHARES_MAX = 1_024;

  private static final int VERSION_CHARS_MAX = 100;

  /// @throws IllegalArgumentException if a component is invalid
  public ApplicationSpec {
    MemberName.require("the name of an application", name);
    if (version.isBlank() || version.length() > VERSION_CHARS_MAX) {
      throw new IllegalArgumentException(
          "the version of the application " + name + " must have 1 to 100 characters");
    }
    if (shares < 0 || shares > SHARES_MAX) {
      throw new IllegalArgumentException(
          "the application " + name + " can have up to " + SHARES_MAX + " shares, not " + shares);
    }
    needs = List.copyOf(needs);
  }

  /// Returns a spec for an application that runs on every node and has no dependencies.
  public static ApplicationSpec of(String name) {
    return new ApplicationSpec(name, "1", 0, List.of());
  }

  /// Returns a copy with this version.
  ///
  /// @throws IllegalArgumentException if the version is longer than 100 characters
  public ApplicationSpec withVersion(String newVersion) {
    return new ApplicationSpec(name, newVersion, shares, needs);
  }

  /// Returns a copy that runs on one node of the cluster, and fails over to another if that node
  /// dies.
  public ApplicationSpec onOneNode() {
    return new ApplicationSpec(name, version, 1, needs);
  }

  /// Returns a copy that is sharded by key. Each share runs on one node, and the shares are spread
  /// over all nodes.
  ///
  /// @param count the number of shares; keep it the same in all versions, because another count
  ///   assigns keys to other shares
  public ApplicationSpec byKey(int count) {
    return new ApplicationSpec(name, version, count, needs);
  }

  /// Returns a copy that starts only once these applications are running. The list replaces any
  /// earlier dependencies.
  public ApplicationSpec needing(String... applications) {
    return new ApplicationSpec(name, version, shares, List.of(applications));
  }

  /// Returns whether the cluster chooses the nodes that run the application.
  ///
  /// @hidden
  @Internal
  public boolean isPlaced() {
    return shares > 0;
  }

  /// Returns the zero-based index of the share that owns the key.
  ///
  /// @hidden
  @Internal
  public int shareOf(String key) {
    return shares < 2 ? 0 : Math.floorMod(key.hashCode(), shares);
  }

  /// Returns the name of the resource that represents the share.
  ///
  /// @hidden
  @Internal
  public String resource(int share) {
    return shares < 2 ? name : name + "-" + share;
  }
}
