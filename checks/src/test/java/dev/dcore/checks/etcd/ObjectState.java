package dev.dcore.checks.etcd;

import java.util.Map;

/// One version of a Kubernetes object that a test has written.
///
/// @param version its `resourceVersion`, which is the store's revision
/// @param step the label that identifies the write that produced this version
record ObjectState(String name, long version, String step) {
  static ObjectState of(Object json) {
    Map<?, ?> labels = (Map<?, ?>) metadata(json).get("labels");
    return new ObjectState(
        (String) metadata(json).get("name"), version(json), (String) labels.get("step"));
  }

  /// The `resourceVersion` of an object, a list or a bookmark.
  static long version(Object json) {
    return Long.parseLong((String) metadata(json).get("resourceVersion"));
  }

  static Map<?, ?> metadata(Object json) {
    return (Map<?, ?>) ((Map<?, ?>) json).get("metadata");
  }
}
