package dev.dcore.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.kernel.testing.FuzzTarget;
import dev.dcore.kernel.testing.Fuzzing;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The body of a gRPC or JSON call yields requests or a [EtcdFailed], with bounded allocation, and
/// however its bytes arrive. Each request survives a round trip, and can be converted for the
/// store. The first byte of an input selects the encoding and the type of the requests.
class EncodingFuzzTest extends FuzzTarget {
  private static final Message PUT = Wire.PutRequest.getDefaultInstance();
  private static final Message RANGE = Wire.RangeRequest.getDefaultInstance();

  /// Together, these have every kind of field that a request can have.
  private static final List<Message> TYPES =
      List.of(
          PUT,
          RANGE,
          Wire.TxnRequest.getDefaultInstance(),
          Wire.WatchRequest.getDefaultInstance(),
          Wire.AlarmRequest.getDefaultInstance(),
          Wire.ProclaimRequest.getDefaultInstance(),
          Wire.UserAddRequest.getDefaultInstance(),
          Wire.GrantPermissionRequest.getDefaultInstance());

  enum Format {
    GRPC,
    JSON;

    Encoding reader(Message type) {
      Method method = Method.of(Method.Kind.BOTH_STREAM, type, Need.NOTHING, _ -> _ -> {});
      return this == GRPC
          ? new GrpcEncoding(null, type, null, EtcdLimits.DEFAULT)
          : new JsonEncoding(null, method, EtcdLimits.DEFAULT);
    }

    byte[] write(Message request) {
      return this == GRPC
          ? GrpcEncoding.frame(request)
          : JsonEncoding.bytes(JsonEncoding.print(request) + "\n");
    }
  }

  private record Read(List<Message> requests, Status status) {}

  EncodingFuzzTest() {
    super(EncodingFuzzIT.class);
  }

  @Override
  protected List<byte[]> validInputs() {
    List<byte[]> inputs = new ArrayList<>();
    for (int selector = 0; selector < 2 * TYPES.size(); selector++) {
      for (int variant = 0; variant < 4; variant += 2) {
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        input.write(selector);
        input.writeBytes(format(selector).write(filled(type(selector).toBuilder(), variant)));
        input.writeBytes(format(selector).write(filled(type(selector).toBuilder(), variant + 1)));
        inputs.add(input.toByteArray());
      }
    }
    inputs.add(
        bytes(
            "\3 {\"rangeEnd\":\"YQ\\n==\",\"sortOrder\":1,\"limit\":5,\"key\":null,\"x\":[{\"}\":1.5}]}"));
    return inputs;
  }

  private static Format format(int selector) {
    return selector % 2 == 0 ? Format.GRPC : Format.JSON;
  }

  private static Message type(int selector) {
    return TYPES.get(selector / 2 % TYPES.size());
  }

  /// Sets every field. The variant chooses the values, and the member of each `oneof`.
  private static Message filled(Message.Builder message, int variant) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      OneofDescriptor oneof = field.getContainingOneof();
      if (oneof != null && !oneof.getField(variant % oneof.getFieldCount()).equals(field)) {
        continue;
      }
      Object value =
          switch (field.getJavaType()) {
            case MESSAGE -> filled(message.newBuilderForField(field), oneof == null ? variant : 2);
            case BYTE_STRING -> ByteString.copyFromUtf8("key" + variant);
            case STRING -> "é\"}" + variant;
            case ENUM -> field.getEnumType().getValues().getLast();
            case BOOLEAN -> true;
            case LONG -> variant - 1L;
            case INT, FLOAT, DOUBLE -> throw new AssertionError("add a value for " + field);
          };
      var _ =
          field.isRepeated()
              ? message.addRepeatedField(field, value)
              : message.setField(field, value);
    }
    return message.build();
  }

  @Override
  protected boolean accepts(byte[] input) {
    return input.length > 0
        && accepts(
            format(input[0] & 0xFF),
            type(input[0] & 0xFF),
            Arrays.copyOfRange(input, 1, input.length));
  }

  private static boolean accepts(Format format, Message type, byte[] body) {
    // Each JSON request, which can be as short as two bytes, gets a parser with its own buffer.
    long bytesMax = (128 << 10) + (format == Format.JSON ? 4_096L : 256L) * body.length;
    Read whole = Fuzzing.allocatingAtMost(bytesMax, () -> read(format, type, body));
    assertEquals(whole, read(format, type, body, pieceBytes(body)), "the input in pieces");
    assertTrue(format == Format.GRPC || whole.status.http().code() < 500, whole.status::text);
    for (Message request : whole.requests) {
      for (Format other : EnumSet.of(format, Format.GRPC)) {
        assertEquals(
            new Read(List.of(request), Status.OK), read(other, type, other.write(request)));
      }
      try {
        Object _ =
            request instanceof Wire.WatchRequest watch
                ? Requests.watch(watch)
                : Requests.operation(request);
      } catch (EtcdFailed e) {
        assertEquals(Code.INVALID_ARGUMENT, Status.of(e).code());
      }
    }
    return whole.status.isOk();
  }

  @Test
  void laterBytesDoNotChangeARequest() {
    Message first = filled(PUT.toBuilder(), 2);
    Message second = filled(PUT.toBuilder(), 3);
    byte[] frame = Format.GRPC.write(first);
    byte[] body =
        ByteBuffer.allocate(2 * frame.length).put(frame).put(Format.GRPC.write(second)).array();

    assertEquals(List.of(first, second), read(Format.GRPC, PUT, body, body.length - 1).requests);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'compare':[{'version':1,'lease':null,'result':7},{'target':'MOD','modRevision':'-9223372036854775808'}]}",
        "{'success':[{'request_put':{'key':'YR==','lease':'007'},'request_range':null}],'failure':[]}",
        "{'compare':[{}],'compare':[{'version':1,'version':2}]}",
        "{'compare':[{'version':1,'lease':2}]}",
        "{'compare':[{'version':9223372036854775808}]}",
        "{'compare':[{'target':'EQUAL'}]}",
        "{'compare':[null]}"
      })
  void jsonMeansTheSameAsToProtobufsParser(String text) {
    String json = text.replace('\'', '"');
    Message.Builder txn = Wire.TxnRequest.newBuilder();
    List<Message> read = read(Format.JSON, txn.build(), bytes(json)).requests;
    try {
      JsonFormat.parser().merge(json, txn);
      assertEquals(List.of(txn.build()), read);
    } catch (IOException _) {
      assertEquals(List.of(), read);
    }
  }

  @Test
  void anExponentIsNotAnEnumsName() {
    assertFalse(accepts(Format.JSON, RANGE, bytes("{\"sort_order\":\"1e0\"}")));
  }

  @Test
  void anUnpairedSurrogateIsReplaced() {
    assertTrue(
        accepts(
            Format.JSON,
            Wire.UserAddRequest.getDefaultInstance(),
            bytes("{\"name\":\"\\ud800\"}")));
  }

  @ParameterizedTest
  @EnumSource
  void unknownFieldsCostLittle(Format format) {
    UnknownFieldSet.Builder unknown = UnknownFieldSet.newBuilder();
    IntStream.range(100, 10_000).forEach(number -> unknown.mergeVarintField(number, 1));
    byte[] body =
        format == Format.GRPC
            ? format.write(PUT.toBuilder().setUnknownFields(unknown.build()).build())
            : bytes("{\"x\":[" + "{},".repeat(10_000) + "{}]}");

    Read read = Fuzzing.allocatingAtMost(8L * body.length, () -> read(format, PUT, body));

    assertEquals(new Read(List.of(PUT), Status.OK), read);
  }

  private static Read read(Format format, Message type, byte[] body) {
    return read(format, type, body, body.length);
  }

  private static Read read(Format format, Message type, byte[] body, int pieceBytes) {
    Encoding encoding = format.reader(type);
    List<Message> requests = new ArrayList<>();
    ByteBuf unsent = Unpooled.wrappedBuffer(body);
    ByteBuf input = Unpooled.EMPTY_BUFFER;
    try {
      while (unsent.isReadable()) {
        input =
            Encoding.append(input, unsent.readSlice(Math.min(pieceBytes, unsent.readableBytes())));
        boolean ended = !unsent.isReadable();
        for (Message next = encoding.read(input, ended);
            next != null;
            next = encoding.read(input, ended)) {
          requests.add(next);
        }
      }
      return new Read(requests, Status.OK);
    } catch (EtcdFailed e) {
      return new Read(requests, Status.of(e));
    }
  }
}
