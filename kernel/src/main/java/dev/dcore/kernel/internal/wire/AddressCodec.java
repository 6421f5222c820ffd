package dev.dcore.kernel.internal.wire;

import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.RecordCodec;

/// Codecs for an [Address] that is nested in another record.
public final class AddressCodec {
  /// The codec for an address that a member advertises to its peers. Decoding rejects addresses
  /// that other machines cannot use.
  public static final RecordCodec<Address> ADVERTISED =
      schema().build(in -> address(in).advertised());

  /// The codec for an address that a node stores for its own use. Decoding accepts any valid
  /// address.
  public static final RecordCodec<Address> KEPT = schema().build(AddressCodec::address);

  private AddressCodec() {}

  private static RecordCodec.Schema<Address> schema() {
    return RecordCodec.<Address>of("address").text(1, Address::host).number(2, Address::port);
  }

  private static Address address(RecordCodec.Values in) {
    return new Address(in.text(1), in.integer(2));
  }
}
