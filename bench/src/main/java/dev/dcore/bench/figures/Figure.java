package dev.dcore.bench.figures;

/// A quantity that a benchmark measures.
public record Figure(String name, String unit) {}
