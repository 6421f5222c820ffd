package dev.dcore.node.internal.operations.dashboard;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.kernel.cluster.Member;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Serves the dashboard's static files.
final class Page {
  private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._-]+");

  private static final String STYLES = "page.css";
  private static final Set<String> SCRIPTS =
      Set.of("actions.js", "dom.js", "link.js", "map.js", "model.js", "page.js", "views.js");

  /// A placeholder in the page's content security policy. It is replaced with the members' hosts,
  /// so that the page can fail over to another agent. The browser blocks all other hosts.
  private static final String HOSTS_PLACEHOLDER = "{others}";

  private static final int HOSTS_MAX = 32;

  private Page() {}

  static Answer page(List<Member> members) throws IOException {
    String allowedOrigins =
        members.stream()
            .map(member -> member.address().host())
            .filter(host -> HOST.matcher(host).matches()) // Prevents markup injection.
            .distinct()
            .limit(HOSTS_MAX)
            .map(host -> " http://" + host + ":* https://" + host + ":*")
            .collect(Collectors.joining());
    String page = new String(read("page.html"), StandardCharsets.UTF_8);
    return Answer.of(
        200,
        "text/html; charset=utf-8",
        page.replace(HOSTS_PLACEHOLDER, allowedOrigins).getBytes(StandardCharsets.UTF_8));
  }

  static Answer file(String name) throws RequestRefused, IOException {
    if (!name.equals(STYLES) && !SCRIPTS.contains(name)) {
      throw new RequestRefused(404, "the dashboard has no such file");
    }
    return Answer.of(200, name.equals(STYLES) ? "text/css" : "text/javascript", read(name));
  }

  private static byte[] read(String name) throws IOException {
    try (InputStream in = Page.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IOException("the dashboard resource " + name + " is missing");
      }
      return in.readAllBytes();
    }
  }
}
