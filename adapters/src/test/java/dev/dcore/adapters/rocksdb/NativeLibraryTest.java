package dev.dcore.adapters.rocksdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDB;

/// Tests the error message on a platform whose native library is not bundled with the adapters.
final class NativeLibraryTest {
  @ParameterizedTest
  @CsvSource({
    "librocksdbjni-osx-absent.jnilib, classifier osx",
    "librocksdbjni-win64-absent.dll, classifier win64",
    "librocksdbjni-linux-absent-musl.so, classifier linux64-musl",
    "librocksdbjni-linux64.so, noexec: the cause"
  })
  void aRefusalSaysWhatToDo(String file, String advice) {
    String sentence = NativeLibrary.loadErrorMessage(file, new UnsatisfiedLinkError("the cause"));

    assertTrue(sentence.contains(advice), sentence);
  }

  @Test
  void theVersionToAddIsThatOfTheDependency() {
    String jar = RocksDB.class.getProtectionDomain().getCodeSource().getLocation().toString();

    assertTrue(jar.contains("rocksdbjni-" + NativeLibrary.VERSION + "-"), jar);
  }
}
