package dev.dcore.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteCoalescerTest {
  private final EmbeddedChannel channel = new EmbeddedChannel(new WriteCoalescer());

  private ChannelFuture write(String text) {
    return channel.write(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII));
  }

  private List<String> flushed() {
    channel.flush();
    List<String> buffers = new ArrayList<>();
    for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
      buffers.add(next.toString(StandardCharsets.US_ASCII));
      next.release();
    }
    return buffers;
  }

  @Test
  void smallWritesShareABufferAndKeepTheirOrder() {
    String large = "x".repeat(WriteCoalescer.SMALL_BYTES_MAX + 1);
    List<ChannelFuture> writes = List.of(write("a"), write("b"), write(large), write("c"));
    assertFalse(writes.getFirst().isDone());

    assertEquals(List.of("ab", large, "c"), flushed());
    assertTrue(writes.stream().allMatch(ChannelFuture::isSuccess));
  }

  @Test
  void theBytesThatWaitAreBounded() {
    String small = "x".repeat(WriteCoalescer.SMALL_BYTES_MAX);
    for (int bytes = 0; bytes <= WriteCoalescer.WAITING_BYTES_MAX; bytes += small.length()) {
      var _ = write(small);
    }

    assertEquals(List.of("x".repeat(WriteCoalescer.WAITING_BYTES_MAX), small), flushed());
  }

  @Test
  void writesThatWaitFailWhenTheConnectionCloses() {
    ByteBuf part = Unpooled.buffer().writeByte(1);
    ChannelFuture written = channel.write(part);

    var _ = channel.close();

    assertNotNull(written.cause());
    assertEquals(0, part.refCnt());
  }
}
