package dev.dcore.checks.libraries;

import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;

/// A JGroups member on the default stack, which uses UDP multicast. It reports success once it has
/// received a message from every peer.
final class JGroupsPeer {
  private JGroupsPeer() {}

  public static void main(String[] arguments) throws Exception {
    Set<String> heard = new ConcurrentSkipListSet<>();
    try (JChannel channel = new JChannel().name(Programs.self())) {
      channel.setReceiver(
          new Receiver() {
            @Override
            public void receive(Message message) {
              heard.add(message.getObject());
            }
          });
      channel.connect("peers");
      while (true) {
        channel.send(null, Programs.self());
        Thread.sleep(500);
        if (channel.getView().size() == 3 && heard.containsAll(Programs.PEERS)) {
          Programs.succeeded();
          heard.clear();
        }
      }
    }
  }
}
