package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.node.resources.Ownership;

/// A resource that this node owns, as its [ResourceHandler] sees it. Thread-safe.
public final class OwnedResource {
  private final Ownership ownership;

  OwnedResource(Ownership ownership) {
    this.ownership = ownership;
  }

  public String name() {
    return ownership.name();
  }

  public ResourceSpec spec() {
    return ownership.spec();
  }

  /// Rises with each owner. Give it to what you change, and let that refuse smaller ones: a node
  /// that was suspended does not know that another one has the resource now. 0 before
  /// [ResourceHandler#start].
  public long fencingToken() {
    return ownership.fencingToken();
  }

  /// Whether no other node can have it yet, as far as this machine's clock runs right. False once
  /// [ResourceHandler#stop] has returned.
  public boolean held() {
    return ownership.held();
  }

  /// Keeps a state for the next owner, in case this node dies.
  ///
  /// @throws KvStoreFailed when this node does not own the resource any more, and when the store
  ///   does not take it
  public void save(byte[] state) throws KvStoreFailed, InterruptedException {
    ownership.save(state);
  }

  /// Gives it to another node, because this one cannot run it well now. It is stopped first. This
  /// node gets it again after half a minute, if no other can have it.
  ///
  /// @param why shown by `dcore resource explain`
  public void giveUp(String why) {
    ownership.giveUp(why);
  }
}
