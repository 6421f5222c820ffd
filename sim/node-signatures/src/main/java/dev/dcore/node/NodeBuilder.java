package dev.dcore.node;

public abstract class NodeBuilder {}
