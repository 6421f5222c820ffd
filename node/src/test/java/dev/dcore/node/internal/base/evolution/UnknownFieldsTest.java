package dev.dcore.node.internal.base.evolution;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Codec;
import dev.dcore.node.internal.messaging.Payloads;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class UnknownFieldsTest {
  record Item(String name) implements Comparable<Item> {
    @Override
    public int compareTo(Item other) {
      return name.compareTo(other.name);
    }
  }

  record Cart(List<Item> items, List<Item> saved) {}

  record Shelf(Map<String, Item> places, double weight) {}

  record Sorted(Set<Item> items) {
    Sorted {
      items = new TreeSet<>(items);
    }
  }

  private static final Item TEA = new Item("tea");
  private static final Item JAM = new Item("jam");
  private static final String CART = "{'items':[{'name':'tea','gift':1},{'name':'jam','gift':2}]}";

  private static byte[] bytes(String json) {
    return json.replace('\'', '"').getBytes(UTF_8);
  }

  private static String write(Object value, String... stored) throws Exception {
    Payloads payloads = new Payloads(Codec.JSON_RECORDS);
    List<byte[]> read = Arrays.stream(stored).map(UnknownFieldsTest::bytes).toList();
    byte[] written =
        UnknownFields.carry(read, payloads.encode(value), payloads.reencoding(value.getClass()));
    return new String(written, UTF_8).replace('"', '\'');
  }

  private static String refusal(Object value, String... stored) {
    return assertThrows(UnknownFields.WouldBeLost.class, () -> write(value, stored)).getMessage();
  }

  @Test
  void aFieldStaysWithItsKeyAndIsRemovedWithIt() throws Exception {
    assertEquals(
        "{'places':{'a':{'name':'jam','x':1.10}},'weight':-0.0,'y':[1e400]}",
        write(
            new Shelf(Map.of("a", JAM), -0.0),
            "{'places':{'a':{'name':'tea','x':1.10},'b':{'name':'egg','x':2}},'y':[1e400]}"));
  }

  @Test
  void aFieldFollowsItsElement() throws Exception {
    assertEquals(
        "{'items':[{'name':'egg'},{'name':'jam','gift':2},{'name':'tea','gift':1}],'saved':[]}",
        write(new Cart(List.of(new Item("egg"), JAM, TEA), List.of()), CART));
    assertEquals(
        "{'items':[{'name':'jam','gift':2}],'saved':[]}",
        write(new Cart(List.of(JAM), List.of()), CART));
    assertEquals(
        "{'items':[{'name':'jam','gift':2}],'saved':[{'name':'tea','gift':1}]}",
        write(new Cart(List.of(JAM), List.of(TEA)), CART));
    assertEquals(
        "{'items':[{'name':'jam','gift':2},{'name':'tea','gift':1}]}",
        write(new Sorted(Set.of(TEA, JAM)), CART));
  }

  sealed interface Slot<T> {}

  record Filled<T>(T content) implements Slot<T> {}

  record Store(Map<String, List<Slot<Item>>> slots, Optional<Item> offer, Item[] old, Object any) {}

  @Test
  void onlyAValueWithAnUnknownFieldNeedsARoundTrip() {
    Reencoding stores = new Payloads(Codec.JSON_RECORDS).reencoding(Store.class);
    String json =
        "{'slots':{'a':[{'@type':'Filled','content':{'name':'tea'#}#}]},"
            + "'offer':{'name':'jam'#},'old':[null,{'name':'egg'#}],'any':{'x':[{}]}#}";

    assertTrue(stores.keepsAllOf(bytes(json.replace("#", ""))));
    for (int at = json.indexOf('#'); at >= 0; at = json.indexOf('#', at + 1)) {
      String newer = (json.substring(0, at) + ",'x':1" + json.substring(at)).replace("#", "");
      assertTrue(UnknownFields.areIn(bytes(newer), stores), newer);
    }
    assertFalse(UnknownFields.areIn(bytes("{'any':1,'offer':{'name':'jam'}}"), stores));
  }

  @Test
  void aChangedElementIsRefused() {
    String said = refusal(new Cart(List.of(new Item("green tea"), JAM), List.of()), CART);
    assertTrue(said.contains("list element with the field \"gift\""), said);
  }

  @Test
  void concurrentValuesMustAgreeInAnUnknownField() throws Exception {
    String one = "{'name':'a','x':1}";
    assertEquals("{'name':'tea','x':1,'y':2}", write(TEA, one, "{'name':'b','x':1,'y':2}"));
    assertTrue(refusal(TEA, one, "{'name':'b','x':2}").contains("differ in the field \"x\""));
  }

  @Test
  void aFormerNameThatTheCodecReadsIsNotCarried() throws Exception {
    Reencoding current = new Payloads(Codec.JSON_RECORDS).reencoding(Item.class);
    Reencoding aliased =
        json -> current.of(bytes(new String(json, UTF_8).replace("title", "name")));
    byte[] written =
        UnknownFields.carry(
            List.of(bytes("{'title':'tea','x':1}")), bytes("{'name':'jam'}"), aliased);
    assertEquals("{\"name\":\"jam\",\"x\":1}", new String(written, UTF_8));
  }

  @Test
  void aCompressedValueStaysCompressed() throws Exception {
    record Newer(String name, String notes) {}
    Payloads payloads = new Payloads(Codec.compressing(Codec.JSON_RECORDS, 100));
    String notes = "n".repeat(100_000);
    byte[] written =
        UnknownFields.carry(
            List.of(payloads.encode(new Newer("tea", notes))),
            payloads.encode(JAM),
            payloads.reencoding(Item.class));
    assertEquals(new Newer("jam", notes), payloads.decode(written, Newer.class));
    assertTrue(written.length < 1_000);
  }

  @Test
  void anotherFormatIsRefusedOnlyIfItLosesData() {
    Reencoding twoColumns = row -> Arrays.copyOf(row, 3);
    assertThrows(
        UnknownFields.WouldBeLost.class,
        () -> UnknownFields.carry(List.of(bytes("a,b,c")), bytes("a,x"), twoColumns));
    assertFalse(UnknownFields.areIn(bytes("a,b"), twoColumns));
    assertFalse(UnknownFields.areIn(bytes("a,b#1"), _ -> bytes("a,b#2")), "a nonce");
    assertFalse(UnknownFields.areIn(bytes("old:a,b"), _ -> bytes("a,b")), "a conversion");
  }

  @Test
  void aWidenedNumberKeepsItsDigits() throws Exception {
    record Parcel(float weight, int count) {}
    assertEquals(
        "{'weight':0.5000000001,'count':2}",
        write(new Parcel(0.5f, 2), "{'weight':0.5000000001,'count':1}"));
  }

  @Test
  void manyReformattedStringsAreNotTakenForSubstitutes() {
    record Code(String text) {
      Code {
        text = text.replaceAll("[^a-z]", "");
      }
    }
    var codes = IntStream.range(1, 400).mapToObj(i -> "{'text':'-" + "a".repeat(i) + "'}");
    Reencoding reencoding = new Payloads(Codec.JSON_RECORDS).reencoding(Code[].class);

    assertEquals("a", new Code("-a").text());
    assertFalse(UnknownFields.areIn(bytes(codes.toList().toString()), reencoding));
  }

  /// Comparing all pairs would take minutes.
  @Test
  @Timeout(30)
  void aLongListOfSubstitutesIsPairedInLinearTime() {
    record Parcel(float weight, int id) {}
    var items = IntStream.range(0, 20_000).mapToObj(i -> "{'weight':0.5000000001,'id':" + i + "}");
    Reencoding parcels = new Payloads(Codec.JSON_RECORDS).reencoding(Parcel[].class);

    assertEquals(
        20_000, StoredValue.of(bytes(items.toList().toString()), parcels).lostFields().size());
  }

  @Test
  void theElementsOfAListShareTheirProbes() {
    Reencoding carts = new Payloads(Codec.JSON_RECORDS).reencoding(Cart.class);
    var items = IntStream.range(0, 500).mapToObj(i -> "{'name':'tea','x':'" + i + "'}").toList();
    AtomicInteger roundTrips = new AtomicInteger();
    Reencoding counted =
        json -> {
          roundTrips.incrementAndGet();
          return carts.of(json);
        };

    assertTrue(UnknownFields.areIn(bytes("{'items':" + items + "}"), counted));
    assertEquals(3, roundTrips.get());
  }
}
