package dev.dcore.sim.aim;

/// One thing that a program does, however often it does it.
///
/// @param name what the user reads, such as `app commits on db:5432 at Bank.java:27`
/// @param id names the place's draws. It does not depend on line numbers, so that a new comment
///   changes neither a seed nor a saved run
record Place(String name, String id) {}
