package dev.dcore.sim.runtime;

import dev.dcore.kernel.contracts.CryptoContract;
import dev.dcore.kernel.internal.identity.Crypto;

class KeyedHashTest extends CryptoContract {
  @Override
  protected Crypto crypto() {
    return new KeyedHash();
  }
}
