package shop;

import static org.junit.jupiter.api.Assertions.*;
import static org.mockito.Mockito.*;

import dev.dcore.sim.junit.SimulatedTest;
import io.mockk.impl.JvmMockKGateway;
import java.util.*;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.KClass;
import org.junit.jupiter.api.Test;

/// The same tests run in the real JVM, and in the simulator.
abstract class Libraries {
  static class PlainTest extends Libraries {}

  @SimulatedTest(seeds = 2)
  static class AnnotatedTest extends Libraries {}

  record Price(int cents) {}

  static class Mailer {
    final String send(String to) {
      return "real";
    }

    static int quota() {
      return 1;
    }
  }

  @Test
  void mocksARecordOnAnotherThread() throws InterruptedException {
    Price price = mock(Price.class);
    when(price.cents()).thenReturn(7);
    Thread reader = Thread.ofPlatform().start(() -> assertEquals(7, price.cents()));
    reader.join();
    verify(price).cents();
    assertEquals(3, new Price(3).cents());
  }

  @Test
  void verifiesAFinalMethod() {
    Mailer mailer = mock(Mailer.class);
    assertThrows(AssertionError.class, () -> verify(mailer).send("customer"));
    assertNull(mailer.send("customer"));
    reset(mailer);
    verifyNoInteractions(mailer);
    assertEquals("real", spy(new Mailer()).send("customer"));
  }

  @Test
  void mocksAStaticMethodAndAConstructor() {
    try (var statics = mockStatic(Mailer.class);
        var created = mockConstruction(Price.class)) {
      statics.when(Mailer::quota).thenReturn(9);
      assertEquals(9, Mailer.quota());
      assertEquals(0, new Price(3).cents());
    }
    assertEquals(1, Mailer.quota());
  }

  @Test
  void spiesOnAClassOfTheJdk() {
    List<String> names = spy(new ArrayList<>());
    names.add("tea");
    verify(names).add("tea");
  }

  static class Basket extends ArrayList<String> {
    final void tidy() {}
  }

  @Test
  void mocksWhatAClassInheritsFromTheJdk() {
    Basket basket = mock(Basket.class);
    when(basket.size()).thenReturn(4);
    assertEquals(4, basket.size());
  }

  @Test
  void mockKMocksAFinalClass() {
    Price price =
        JvmMockKGateway.Companion.getDefaultImplementation()
            .getMockFactory()
            .mockk(kotlin(Price.class), null, true, new KClass<?>[0], false);
    assertTrue(price.toString().contains("Price(#"), price::toString);
  }

  @Test
  void kotlinReflects() {
    assertFalse(kotlin(String.class).getSupertypes().isEmpty());
  }

  @Test
  void findsTheServiceOfAModule() {
    assertInstanceOf(Till.Cash.class, ServiceLoader.load(Till.class).findFirst().orElseThrow());
  }

  private static <T> KClass<T> kotlin(Class<T> type) {
    return JvmClassMappingKt.getKotlinClass(type);
  }
}
