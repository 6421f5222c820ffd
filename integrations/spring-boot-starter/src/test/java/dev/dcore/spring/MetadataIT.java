package dev.dcore.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.node.internal.assembly.options.StartProperties;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;

/// Checks the configuration metadata that the build generates for IDEs.
class MetadataIT {
  private static final Path FILE =
      Path.of("target/classes/META-INF/spring-configuration-metadata.json");

  private static Stream<String> names(String prefix, Class<?> type) {
    return Stream.of(type.getRecordComponents()).flatMap(each -> names(prefix, each));
  }

  private static Stream<String> names(String prefix, RecordComponent component) {
    String name = prefix + "." + DataObjectPropertyName.toDashedForm(component.getName());
    return component.getType().isRecord() ? names(name, component.getType()) : Stream.of(name);
  }

  private static Map<Object, Map<?, ?>> properties() throws IOException {
    Map<Object, Map<?, ?>> properties = new TreeMap<>();
    for (Object each : (List<?>) JSON.std.mapFrom(FILE.toFile()).get("properties")) {
      properties.put(((Map<?, ?>) each).get("name"), (Map<?, ?>) each);
    }
    return properties;
  }

  @Test
  void everyPropertyOfTheTableHasAComponent() {
    assertThat(names("dcore", DcoreProperties.class))
        .containsAll(StartProperties.NAMES.stream().map(name -> "dcore." + name).toList());
  }

  @Test
  void everyPropertyHasADescriptionAndItsDefault() throws Exception {
    Map<Object, Map<?, ?>> properties = properties();

    assertThat(names("dcore", DcoreProperties.class))
        .contains("dcore.client.agents")
        .allSatisfy(
            name ->
                assertThat((String) properties.get(name).get("description"))
                    .endsWith(".")
                    .doesNotContain("@", "//"));
    assertThat(properties.get("dcore.leader.lease").get("defaultValue")).isEqualTo("10s");
    assertThat(properties.get("dcore.cluster").get("defaultValue")).isEqualTo("dcore");
    assertThat(properties).containsKey("management.health.dcore.enabled");
  }
}
