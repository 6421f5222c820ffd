package dev.dcore.node;

import java.util.function.Consumer;

public abstract class LocalCluster {
  public static native LocalCluster start(int count, Consumer<NodeBuilder> customizer)
      throws Exception;
}
