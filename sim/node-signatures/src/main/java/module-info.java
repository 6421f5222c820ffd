/// The three types of the module `node` that `Simulated` and `CrdtLaws` name in released
/// signatures, with the members that they call. The engine compiles against these declarations, and
/// runs with the real ones. The scenarios' tests make each of those calls.
module dev.dcore.node {
  exports dev.dcore.node;
}
