package dev.dcore.node.internal.endpoints;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.internal.base.Field;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class JsonTest {
  enum Mood {
    VERY_GOOD
  }

  record Place(String town, @Field(optional = true) boolean capital) {}

  record Person(
      @Field(flat = true) @Nullable Place place,
      @Field(name = "for") Duration stay,
      Instant at,
      Mood mood,
      @Nullable String note,
      @Field(optional = true) @Nullable Long age,
      @Field(since = "0.3") List<Place> visited,
      Map<String, String> tags) {}

  record Blob(@Field(encoding = "how") byte[] data) {}

  record Stamp(@Field(alias = "position") long revision) {}

  record Stamped(@Field(flat = true) @Nullable Stamp stamp) {}

  private static final String LEAST = "\"for\":5,\"at\":\"1970-01-01T00:00:00Z\",\"tags\":{}";

  private static Person person(String text) {
    Place place = new Place(text, false);
    return new Person(
        place,
        Duration.ofSeconds(2),
        Instant.EPOCH,
        Mood.VERY_GOOD,
        null,
        null,
        List.of(place),
        Map.of(text, text));
  }

  @Test
  void aRecordIsWrittenInOrderAndReadBack() throws IOException {
    JsonObject json = Json.object(person("Ulm"));

    assertEquals(
        "{town=Ulm, for=2000, at=1970-01-01T00:00:00Z, mood=very-good, note=null,"
            + " visited=[{town=Ulm}], tags={Ulm=Ulm}}",
        json.toString());
    assertEquals(person("Ulm"), Json.read(Person.class, json));
  }

  @Test
  void fieldsOfOtherReleasesMayBeAbsentOrUnknown() throws IOException {
    Person read = read("\"mood\":\"very-good\",\"later\":[1]");

    assertNull(read.place());
    assertEquals(List.of(), read.visited());
  }

  @Test
  void aRenamedFieldIsWrittenUnderBothNamesAndReadUnderEither() throws IOException {
    Stamped stamped = new Stamped(new Stamp(7));

    assertEquals("{revision=7, position=7}", Json.object(stamped).toString());
    assertEquals(stamped, Json.read(Stamped.class, Map.of("revision", 7)));
    assertEquals(stamped, Json.read(Stamped.class, Map.of("position", 7)));
  }

  @Test
  void aFieldThatIsMissingOrWrongIsNamed() {
    assertEquals(
        "the field mood is missing or not very-good",
        assertThrows(IOException.class, () -> read("\"mood\":null")).getMessage());
    assertEquals(
        "the field age is missing or not a number",
        assertThrows(IOException.class, () -> read("\"mood\":\"very-good\",\"age\":\"1\""))
            .getMessage());
  }

  @Test
  void bytesAreTextWhereTheyCanBe() throws IOException {
    JsonObject binary = Json.object(new Blob(new byte[] {-1}));

    assertEquals("{data=a, how=utf-8}", Json.object(new Blob(new byte[] {'a'})).toString());
    assertEquals("{data=/w==, how=base64}", binary.toString());
    assertArrayEquals(new byte[] {-1}, Json.read(Blob.class, binary).data());
  }

  @Test
  void allStringsOfAShownRecordAreEscaped() {
    String foreign = "a\u001b[2Jb";

    assertFalse(Json.shown(person(foreign)).toString().contains("\u001b"));
    assertEquals(person(Json.shown(foreign)), Json.shown(person(foreign)));
  }

  private static Person read(String fields) throws IOException {
    return Json.read(Person.class, JsonObject.parse("{" + LEAST + "," + fields + "}"));
  }
}
