package dev.dcore.sim.mutants;

/// A deliberate mistake in the code under test.
///
/// @param name what goes wrong, in kebab case
/// @param source the file, from the project's root
/// @param line the line that is replaced, without its indentation; it stands there once. Where the
///   code checks a thing twice, several such lines, each with a line of the replacement
/// @param replacement what stands there instead
/// @param seed of a run that is known to find it; for [ShrunkMistakesTest], one that shrinks well
record Mutant(String name, String source, String line, String replacement, long seed) {}
