package dev.dcore.sim.consensus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.client.ClientCall;
import dev.dcore.kernel.internal.store.queue.QueueCommand;
import dev.dcore.kernel.internal.store.queue.QueueMachine;
import dev.dcore.kernel.internal.store.queue.QueueMessages;
import dev.dcore.kernel.internal.store.queue.QueueQuestion;
import dev.dcore.kernel.internal.store.topic.TopicAnswer;
import dev.dcore.kernel.internal.store.topic.TopicCommand;
import dev.dcore.kernel.internal.store.topic.TopicMachine;
import dev.dcore.kernel.internal.store.topic.TopicMessages;
import dev.dcore.kernel.internal.store.topic.TopicQuestion;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.QueueAnswer;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.sim.runtime.SimProcess;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Checks what a group retains, in addition to its writes, after all its nodes crash.
final class GroupRestartTest {
  private static final long SECOND = 1_000_000_000L;

  private final SimulatedGroup group =
      new SimulatedGroup(1, 3, 3, _ -> GroupConfig.of(List.of()).machine());

  @BeforeEach
  void start() {
    group.startAll();
    group.runFor(5);
  }

  @Test
  void aLocalReadWithoutAMajorityHasWhatWasAppliedAndNothingElse() {
    SimProcess leader = group.leader();
    group.put(leader, "key", "committed");
    group.runFor(1);
    group.voters().stream().filter(each -> each != leader).forEach(SimProcess::kill);
    long _ = group.begin(leader, new KvOp.Put(Bytes.utf8("key"), Bytes.utf8("only in its log")));
    group.runFor(1);
    leader.kill();

    leader.start();
    group.runFor(1);

    assertEquals("committed", group.get(leader, "key", ReadLevel.LOCAL));
  }

  @Test
  void anElapsedDelayDoesNotRestartAndTheLogStopsGrowing() throws Exception {
    QueueCommand put = new QueueCommand.Put("q", "", new byte[1], 30 * SECOND, 3);
    write(QueueMachine.NAME, QueueMessages.COMMANDS.encode(put));
    group.runFor(35);
    long position = group.status(group.leader()).state();
    group.runFor(10);
    assertEquals(position, group.status(group.leader()).state());

    crashAndStart();

    QueueQuestion all = new QueueQuestion.Queues("", 1, false);
    byte[] said = ask(QueueMachine.NAME, QueueMessages.QUESTIONS.encode(all));
    var queues = assertInstanceOf(QueueAnswer.Queues.class, QueueMessages.ANSWERS.decode(said));
    assertEquals(1, queues.queues().getFirst().waiting());
  }

  @Test
  void aTopicDoesNotKeepItsMessagesForTheirWholeTimeAgain() throws Exception {
    TopicCommand keep = new TopicCommand.Keep("t", 60 * SECOND, 1 << 20);
    write(TopicMachine.NAME, TopicMessages.COMMANDS.encode(keep));
    TopicCommand publish = new TopicCommand.Publish("t", 1, List.of(new byte[1]));
    write(TopicMachine.NAME, TopicMessages.COMMANDS.encode(publish));
    group.runFor(50);

    crashAndStart();
    group.runFor(20);

    TopicQuestion all = new TopicQuestion.Messages("t", 1);
    byte[] said = ask(TopicMachine.NAME, TopicMessages.QUESTIONS.encode(all));
    var left = assertInstanceOf(TopicAnswer.Messages.class, TopicMessages.ANSWERS.decode(said));
    assertEquals(List.of(), left.batches());
  }

  private void crashAndStart() {
    group.voters().forEach(SimProcess::losePower);
    group.startAll();
    group.runFor(5);
  }

  private void write(String machine, byte[] command) {
    GroupRequest request = SimulatedGroup.write(NamedMachines.request(machine, command));
    assertInstanceOf(ClientReply.Written.class, group.reply(group.leader(), request));
  }

  private byte[] ask(String machine, byte[] question) {
    ClientCall call = new ClientCall.Query(NamedMachines.request(machine, question), true);
    ClientReply reply = group.reply(group.leader(), new GroupRequest.Call(call));
    return assertInstanceOf(ClientReply.Answered.class, reply).result();
  }
}
