package dev.dcore.sim.mutants;

/// A deliberate bug in the code under test.
///
/// @param name describes the bug, in kebab case
/// @param source the file's path, relative to the project root
/// @param line the line to replace, without indentation; it must occur exactly once. If the code
///   checks something twice, give several lines, each with a matching line in `replacement`
/// @param replacement the new text
/// @param seed a seed known to detect the bug; for [ShrunkMistakesTest], one that shrinks well
record Mutant(String name, String source, String line, String replacement, long seed) {}
