package dev.dcore.kernel.transport;

import dev.dcore.kernel.annotations.Internal;

/// Codecs for an [Address] that is nested in another record.
@Internal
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
