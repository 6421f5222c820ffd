package dev.dcore.sim.loading;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;

/// Lists the services that the modules of a build provide. A run loads their classes into an
/// unnamed module, where `ServiceLoader` only reads `META-INF/services`.
final class ModuleServices {
  static final String DIRECTORY = "META-INF/services/";

  private ModuleServices() {}

  /// Returns a file with the providers in the modules of this loader, if there are any.
  static List<URL> of(ClassLoader loader, String resource) {
    String providers =
        ModuleLayer.boot().modules().stream()
            .filter(each -> loader.equals(each.getClassLoader()))
            .map(Module::getDescriptor)
            .filter(each -> !each.isAutomatic() && !each.name().startsWith("jdk."))
            .sorted()
            .flatMap(each -> each.provides().stream())
            .filter(each -> resource.equals(DIRECTORY + each.service()))
            .map(ModuleDescriptor.Provides::providers)
            .flatMap(List::stream)
            .collect(Collectors.joining("\n"));
    try {
      return providers.isEmpty()
          ? List.of()
          : List.of(URL.of(URI.create("dcore-modules:/" + resource), new Constant(providers)));
    } catch (MalformedURLException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class Constant extends URLStreamHandler {
    private final String text;

    Constant(String text) {
      this.text = text;
    }

    @Override
    protected URLConnection openConnection(URL location) {
      return new URLConnection(location) {
        @Override
        public void connect() {}

        @Override
        public InputStream getInputStream() {
          return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
        }
      };
    }
  }
}
