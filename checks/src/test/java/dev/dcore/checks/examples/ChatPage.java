package dev.dcore.checks.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.testbed.browser.Browser;
import java.util.List;

/// What a user does and sees on the chat example's page. Texts must not contain quotes.
record ChatPage(Browser.Tab tab) {
  static final String SECRET = "open; sesame";

  /// Fills in the form, and submits it.
  void signIn(String user, String secret, String room) throws Exception {
    tab.await("document.forms.login.onsubmit && !document.forms.login.inert");
    tab.value(
        """
        (form => {
          form.user.value = '%s'; form.secret.value = '%s'; form.room.value = '%s';
          form.requestSubmit();
        })(document.forms.login)
        """
            .formatted(user, secret, room));
  }

  /// Signs in as Ann, and waits until the page can fail over.
  void enter(String room) throws Exception {
    signIn("Ann", SECRET, room);
    awaitText("#people", "ann");
    tab.await("visit.agents.length > 0");
  }

  void leave() throws Exception {
    click("header", "Leave");
    tab.await("document.forms.login.onsubmit");
  }

  void type(String text) throws Exception {
    tab.value("field.value = '" + text + "'; field.dispatchEvent(new Event('input'))");
  }

  void send(String text) throws Exception {
    type(text);
    click("#send", "Send");
  }

  void edit(int message) throws Exception {
    click("#messages li[value=\"" + message + "\"]", "Edit");
  }

  /// Clicks the button with this label, once it is there.
  void click(String within, String label) throws Exception {
    String button =
        "[...document.querySelectorAll('%s button')].find(each => each.textContent == '%s')"
            .formatted(within, label);
    tab.await(button);
    tab.value(button + ".click()");
  }

  /// Makes the requests to the room fail, as without a network. The open stream is not affected.
  void failRequests() throws Exception {
    tab.value(
        """
        window.fetch = (real => (address, options) => address.startsWith('/rooms/')
            ? Promise.reject(new TypeError()) : real(address, options))(fetch)
        """);
  }

  /// Cuts the page off from its agent, and waits until the page of another one has loaded.
  void failOver() throws Exception {
    Object host = tab.value("location.host");
    failRequests();
    tab.value("stop()");
    tab.await("location.host != '" + host + "' && document.readyState == 'complete'");
  }

  void awaitText(String selector, String part) throws Exception {
    tab.await("document.querySelector('" + selector + "').innerText.includes('" + part + "')");
  }

  /// The text of each message in this list.
  List<?> texts(String list) throws Exception {
    return (List<?>)
        tab.value("[...document.querySelectorAll('" + list + " .text')].map(e => e.textContent)");
  }

  /// Waits until the outbox is empty and the last text is shown, and compares all messages.
  void assertMessages(String... texts) throws Exception {
    tab.await("!document.querySelector('#outbox').firstChild");
    awaitText("#messages", texts[texts.length - 1]);
    assertEquals(List.of(texts), texts("#messages"));
  }

  /// Unloads the page, which frees its connections, and fails if its script has thrown.
  void close() throws Exception {
    Object failures = tab.value("failures");
    tab.value("location.replace('about:blank')");
    assertEquals(List.of(), failures);
  }
}
