package dev.dcore.checks.libraries;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import java.util.concurrent.TimeUnit;

/// A gRPC server and client with default settings, which would select Netty's native transport.
final class GrpcPeer {
  private static final MethodDescriptor<StringValue, StringValue> NAME =
      MethodDescriptor.newBuilder(
              ProtoUtils.marshaller(StringValue.getDefaultInstance()),
              ProtoUtils.marshaller(StringValue.getDefaultInstance()))
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("Peer/Name")
          .build();

  private GrpcPeer() {}

  public static void main(String[] arguments) throws Exception {
    ServerServiceDefinition service =
        ServerServiceDefinition.builder("Peer")
            .addMethod(
                NAME,
                ServerCalls.asyncUnaryCall(
                    (_, answer) -> {
                      answer.onNext(StringValue.of(Programs.self()));
                      answer.onCompleted();
                    }))
            .build();
    Grpc.newServerBuilderForPort(9000, InsecureServerCredentials.create())
        .addService(service)
        .build()
        .start();
    ManagedChannel channel =
        Grpc.newChannelBuilder(Programs.next() + ":9000", InsecureChannelCredentials.create())
            .build();
    while (true) {
      CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS);
      try {
        StringValue name =
            ClientCalls.blockingUnaryCall(channel, NAME, options, StringValue.of("?"));
        assert name.getValue().equals(Programs.next());
        Programs.succeeded();
      } catch (StatusRuntimeException _) {
        // The channel reconnects automatically.
      }
      Thread.sleep(500);
    }
  }
}
