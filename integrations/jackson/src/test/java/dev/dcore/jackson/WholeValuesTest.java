package dev.dcore.jackson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonProperty.Access;
import dev.dcore.node.Codec;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.sql.Timestamp;
import java.text.SimpleDateFormat;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/// Which values of ordinary classes count as whole.
@SuppressWarnings("JavaUtilDate") // Users declare such fields.
class WholeValuesTest {
  private static final Codec CODEC = JacksonCodec.create();

  static class Entity {
    public long id;
    String secret;

    @Override
    public boolean equals(Object other) {
      return other instanceof Entity entity && entity.id == id;
    }

    @Override
    public int hashCode() {
      return Long.hashCode(id);
    }
  }

  record Envelope<T>(T body) {}

  @Test
  void equalsHidesNoLostFieldInAnyContainer() {
    record InSet(Set<Entity> all) {}
    record InMap(Map<String, Entity[]> all) {}
    record InReference(Optional<AtomicReference<Entity>> one) {}
    Entity entity = new Entity();
    entity.secret = "s";

    for (Object value :
        List.of(
            entity,
            new InSet(Set.of(entity)),
            new InMap(Map.of("k", new Entity[] {entity})),
            new InReference(Optional.of(new AtomicReference<>(entity))),
            new Envelope<>(entity))) {
      assertEquals(
          "secret would be read back as null instead of String; make sure it is fully serialized, or exclude it with transient or Jackson's @JsonIgnore",
          refusal(value));
    }
  }

  static final class Page extends ArrayList<String> {
    private static final long serialVersionUID = 1;
    public int total;
  }

  @Test
  void aCollectionsOwnFieldCounts() {
    Page page = new Page();
    page.total = 7;

    assertTrue(refusal(page).startsWith("total "));
  }

  static final class Cached extends Entity {
    final Object monitor = new Object();
    final ReentrantLock lock = new ReentrantLock();
    final Map<Integer, Integer> priceCache = new HashMap<>();
    List<String> tags;
    private String label;

    public List<String> getTags() {
      return tags == null ? List.of() : tags;
    }

    String label() {
      if (label == null) {
        label = "#" + id;
      }
      return label;
    }
  }

  @Test
  void cachesLocksAndDefaultsDoNotCountAsDataLoss() throws IOException {
    Cached value = new Cached();
    value.priceCache.put(1, 2);

    assertEquals(value.label(), copy(value).label());
    value.label = "not computed";
    assertTrue(refusal(value).startsWith("label "));
  }

  static final class Login extends Entity {
    private String storedName;

    @JsonProperty(access = Access.WRITE_ONLY)
    public String getName() {
      return storedName;
    }
  }

  @Test
  void aGetterWithAnotherNameShowsALoss() {
    Login login = new Login();
    login.storedName = "ann";

    assertTrue(refusal(login).startsWith("storedName "));
  }

  static final class Card extends Entity {
    private String number = "";
    private int pin;

    public String getNumber() {
      return number.replaceAll(".(?=.{4})", "*");
    }

    boolean accepts(int entered) {
      return entered == pin;
    }
  }

  @Test
  void aLossThatNoGetterShowsIsRefused() {
    Card masked = new Card();
    masked.number = "41111111";
    Card hidden = new Card();
    hidden.pin = 7;

    assertTrue(hidden.accepts(7));
    assertTrue(refusal(masked).startsWith("number would be read back"), refusal(masked));
    assertTrue(refusal(hidden).startsWith("pin would be read back"), refusal(hidden));
  }

  static final class Folder extends Entity {
    private List<Folder> children = List.of();

    public List<Folder> getChildren() {
      return new ArrayList<>(children);
    }
  }

  @Test
  void aLossDeepBehindCopyingGettersIsFoundPromptly() {
    Folder folder = new Folder();
    folder.secret = "s";
    for (int depth = 0; depth < 40; depth++) {
      Folder parent = new Folder();
      parent.children = List.of(folder);
      folder = parent;
    }

    assertTrue(refusal(folder).startsWith("secret "));
  }

  static final class Sequence {
    public long next;
    private String label;

    long next() {
      return next++;
    }

    String label() {
      if (label == null) {
        label = "ids";
      }
      return label;
    }
  }

  @Test
  void theCheckDoesNotAdvanceACounter() throws IOException {
    Sequence value = new Sequence();

    assertEquals(value.label(), copy(value).label());
    assertEquals(0, value.next());
  }

  static final class Quote extends Entity {
    String cachedBy;

    public void setCachedBy(String server) {
      cachedBy = server;
    }
  }

  @Test
  void aFieldWithASetterIsNotTreatedAsACache() {
    Quote quote = new Quote();
    quote.setCachedBy("a");

    assertTrue(refusal(quote).startsWith("cachedBy "));
  }

  /// Like a library's value class, it has several implementations and its own serializer.
  abstract static class Rope {
    protected int cursor;
    public String note;

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static Rope of(String text) {
      return new Rope() {
        @Override
        public String toString() {
          return text;
        }
      };
    }

    @Override
    public abstract String toString();

    @Override
    public boolean equals(Object other) {
      return other instanceof Rope && toString().equals(other.toString());
    }

    @Override
    public int hashCode() {
      return toString().hashCode();
    }
  }

  static final class EmptyRope extends Rope {
    @Override
    public String toString() {
      return "";
    }
  }

  @Test
  void aLibrarysValueMayChangeItsRepresentation() throws IOException {
    record Texts(Rope used, Rope empty, ByteBuffer bytes) {}
    var module = new SimpleModule().addSerializer(Rope.class, ToStringSerializer.instance);
    Codec codec = JacksonCodec.of(JsonMapper.builder().addModule(module).build());
    var texts = new Texts(Rope.of("a"), new EmptyRope(), ByteBuffer.allocate(2).asReadOnlyBuffer());
    texts.used.cursor = 1;

    assertEquals(texts, codec.decode(codec.encode(texts), Texts.class));
    texts.used.note = "visible";
    assertThrows(IOException.class, () -> codec.encode(texts));
  }

  @Test
  void aPatternKeepsItsFlagsOrIsRefused() throws IOException {
    record Rule(Pattern names) {}

    assertTrue(copy(new Rule(Pattern.compile("(?i)a"))).names.matcher("A").matches());
    assertTrue(refusal(new Rule(Pattern.compile("a", Pattern.DOTALL))).startsWith("names "));
  }

  enum Size {
    @JsonProperty("s")
    SMALL
  }

  @Test
  void aModuleMayReadAnEnum() throws IOException {
    ValueDeserializer<Size> reader =
        new ValueDeserializer<>() {
          @Override
          public Size deserialize(JsonParser parser, DeserializationContext context) {
            return Size.SMALL;
          }
        };
    var module = new SimpleModule().addDeserializer(Size.class, reader);
    Codec codec = JacksonCodec.of(JsonMapper.builder().addModule(module).build());

    assertEquals(Size.SMALL, codec.decode("\"tiny\"".getBytes(UTF_8), Size.class));
  }

  @Test
  void aLossDeepInsideUntypedFieldsIsFoundPromptly() {
    Object value = new BigDecimal("3.14159265358979323846");
    for (int depth = 0; depth < 40; depth++) {
      value = new Envelope<>(value);
    }

    assertTrue(refusal(value).startsWith("body "));
  }

  @JsonIgnoreProperties(
      value = {"created", "next"},
      allowGetters = true)
  static final class Audited {
    @JsonProperty(access = Access.READ_ONLY)
    public long id;

    @JsonProperty(access = Access.READ_ONLY)
    public Runnable unreadable;

    public long created;
    @JsonAnySetter final Map<String, Object> others = new HashMap<>();

    @JsonProperty(access = Access.READ_ONLY)
    public long getNext() {
      return id + 1;
    }
  }

  @Test
  void readOnlyPropertiesArrive() throws IOException {
    Audited value = new Audited();
    value.id = 1;
    value.created = 2;

    Audited copy = copy(value);

    assertEquals(List.of(1L, 2L, Map.of()), List.of(copy.id, copy.created, copy.others));
  }

  @Test
  void aStoredReadOnlyPropertyThatCannotBeReadIsSkipped() throws IOException {
    assertNull(CODEC.decode("{\"unreadable\":{}}".getBytes(UTF_8), Audited.class).unreadable);
  }

  @Test
  void treesAreComparedAsJson() throws IOException {
    record Hook(JsonNode payload) {}
    var tree = JsonMapper.shared().createObjectNode().put("id", 5L).put("raw", new byte[] {1});
    tree.putArray("all").add(new BigDecimal("19.99")).add(0.1f).addNull().addPOJO(new Entity());

    assertEquals(tree.toString(), copy(new Hook(tree)).payload.toString());
    assertTrue(copy(new Hook(null)).payload.isNull());
    tree.put("pi", new BigDecimal("3.14159265358979323846"));
    assertTrue(refusal(new Hook(tree)).startsWith("an item of payload "));
  }

  @Test
  void beansAndDatesInAnObjectArriveAsJson() throws IOException {
    assertEquals(
        Map.of("bean", Map.of("id", 0), "at", "1970-01-01T00:00:00.001Z"),
        copy(new Envelope<>(Map.of("bean", new Entity(), "at", new Date(1)))).body);
  }

  @Test
  void aCoarseDateFormatTruncatesNothingAndItsMapperReadsAll() throws IOException {
    record Dated(Date at) {}
    JsonMapper mapper =
        JsonMapper.builder().defaultDateFormat(new SimpleDateFormat("yyyy-MM-dd HH:mm:ss")).build();
    Codec codec = JacksonCodec.of(mapper);

    for (Date at : List.of(new Date(1_000), new Date(1_234), new Timestamp(1_234))) {
      assertEquals(
          at.getTime(), mapper.readValue(codec.encode(new Dated(at)), Dated.class).at.getTime());
    }
  }

  /// Its `equals` and `hashCode` never end, like those that Lombok generates.
  static final class Tree {
    @JsonManagedReference public List<Tree> children = new ArrayList<>();
    @JsonBackReference public Tree parent;

    @Override
    public boolean equals(Object other) {
      return other instanceof Tree tree
          && Objects.equals(parent, tree.parent)
          && children.equals(tree.children);
    }

    @Override
    public int hashCode() {
      return Objects.hash(parent, children);
    }
  }

  @Test
  void aBackReferenceArrivesWithItsParent() throws IOException {
    Tree root = new Tree();
    root.children = List.of(new Tree(), new Tree());
    root.children.getFirst().parent = root;

    Tree copy = copy(root);

    assertSame(copy, copy.children.getFirst().parent);
    assertTrue(refusal(root.children.getFirst()).startsWith("parent "));
  }

  static final class Team extends Entity {
    @JsonIgnoreProperties("rivals")
    public List<Team> rivals;

    public Entity owner;
  }

  /// Has the methods of Hibernate's proxy and of its initializer.
  static final class Proxy extends Entity {
    private final Entity target = new Entity();

    public long getId() {
      return target.id;
    }

    @JsonIgnore
    public Object getHibernateLazyInitializer() {
      return this;
    }

    @JsonIgnore
    public Object getImplementation() {
      return target;
    }
  }

  @Test
  void anEntityArrivesWithoutItsProxiesAndWrappers() throws IOException {
    Team team = new Team();
    Proxy proxy = new Proxy();
    proxy.target.id = 7;
    team.owner = proxy;
    team.rivals =
        new AbstractList<>() {
          @Override
          public Team get(int index) {
            return team;
          }

          @Override
          public int size() {
            return 1;
          }
        };

    assertEquals(7, copy(team).rivals.getFirst().owner.id);
    proxy.target.secret = "s";
    assertTrue(refusal(team).startsWith("secret "));
  }

  /// A failed comparison calls the getters.
  static final class Counted extends Entity {
    transient int reads;

    public long getId() {
      reads++;
      return id;
    }
  }

  @Test
  void aReorderedSetIsMatchedWithoutSearching() throws IOException {
    record Many(HashSet<Counted> all) {}
    Many many = new Many(new LinkedHashSet<>());
    for (int id = 5_000; id > 0; id--) {
      Counted item = new Counted();
      item.id = id;
      many.all.add(item);
    }

    assertEquals(many, copy(many));
    assertTrue(many.all.stream().allMatch(item -> item.reads == 1));
  }

  @SuppressWarnings("unchecked") // The copy has the value's class.
  private static <T> T copy(T value) throws IOException {
    return (T) CODEC.decode(CODEC.encode(value, value.getClass()), value.getClass());
  }

  private static String refusal(Object value) {
    return assertThrows(IOException.class, () -> CODEC.encode(value, value.getClass()))
        .getMessage();
  }
}
