package dev.dcore.sim.service;

/// Ends a user's `simulate` as soon as it has revealed what the caller wants to know. It is an
/// error, so that the method does not catch it.
final class CutShort extends Error {
  private static final long serialVersionUID = 1;
  final transient Object found;

  CutShort(Object found) {
    this.found = found;
  }
}
