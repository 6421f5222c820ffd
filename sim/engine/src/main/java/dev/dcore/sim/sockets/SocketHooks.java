package dev.dcore.sim.sockets;

import static dev.dcore.sim.sockets.SimSocket.UNAVAILABLE;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Where;
import dev.dcore.sim.threads.agent.Descriptors;
import dev.dcore.sim.threads.agent.Memory;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.Patch;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.SelectableChannel;
import java.nio.channels.Selector;
import java.nio.channels.spi.SelectorProvider;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Hooks that replace the system calls beneath the JDK's sockets and channels with simulated ones.
/// Simulated threads are virtual threads, on which the JDK makes only non-blocking calls and waits
/// in its poller. The poller is therefore hooked too.
///
/// Each hook receives the `Carrier`, the real thread that runs the simulation. The carrier's *home*
/// is the current simulated process. A hook returns null to let the JDK's method run as usual, or
/// `Patch.DONE` to skip a void method. See [Patch].
// Hooks are called only by generated code, which passes arguments by position. Some hooks therefore
// declare parameters that they do not use.
@SuppressWarnings({"UnusedVariable", "DoNotCallSuggester"})
public final class SocketHooks {
  private static final String NET = "sun/nio/ch/Net.";
  private static final String UNIX = "sun/nio/ch/UnixDomainSockets.";
  private static final String FD = "Ljava/io/FileDescriptor;";
  private static final String PRE_CLOSE = "sun/nio/ch/NativeDispatcher.preClose(" + FD;
  private static final String FAMILY = "Ljava/net/ProtocolFamily;";
  private static final String SOCKET = "sun/nio/ch/NioSocketImpl";
  private static final String STREAM = "sun/nio/ch/SocketChannelImpl";
  private static final String SERVER = "sun/nio/ch/ServerSocketChannelImpl";
  private static final String DATAGRAMS = "sun/nio/ch/DatagramChannelImpl";

  private static final int SHUT_READ = 0;
  private static final int SHUT_WRITE = 1;
  private static final int UNSUPPORTED_CASE = -6;

  /// The size of an `iovec`: an address and a length.
  private static final int VECTOR_BYTES = 2 * Long.BYTES;

  private static final Method DESCRIPTOR = Privates.method("sun.nio.ch.SelChImpl", "getFD", 0);
  private static final Method KILL = Privates.method("sun.nio.ch.SelChImpl", "kill", 0);
  private static final Method ENCODE =
      Privates.method("sun.nio.ch.NativeSocketAddress", "encode", 2);
  private static final Field SENDER = Privates.field(DATAGRAMS.replace('/', '.'), "sourceSockAddr");

  private SocketHooks() {}

  private static @Nullable SimSocket find(Carrier carrier, FileDescriptor fd) {
    return find(carrier, Descriptors.number(fd));
  }

  private static @Nullable SimSocket find(Carrier carrier, int number) {
    return Descriptors.isSimulated(number) && carrier.where().isInProcess()
        ? SimTcp.of(carrier).network().descriptors.get(number)
        : null;
  }

  /// Like [#find], but fails the run if the socket is real, because real I/O is nondeterministic.
  private static @Nullable SimSocket requireSimulated(Carrier carrier, int number) {
    SimSocket socket = find(carrier, number);
    if (socket == null && SharedState.isSimulated(carrier)) {
      throw carrier.refuse("uses a socket that was opened outside the run: open it inside");
    }
    return socket;
  }

  private static FileDescriptor register(SimSocket socket, FileDescriptor fd) {
    socket.owner.network().descriptors.put(Descriptors.simulate(fd), socket);
    return fd;
  }

  /// Returns the simulated socket or pipe end that backs the channel.
  static Pollable pollableOf(Carrier carrier, SelectableChannel channel) {
    Pollable pipe = SimPipe.pollableOf(channel);
    return pipe != null
        ? pipe
        : Objects.requireNonNull(
            requireSimulated(carrier, Descriptors.number(descriptor(channel))));
  }

  private static FileDescriptor descriptor(Object channel) {
    return (FileDescriptor) Objects.requireNonNull(Privates.call(DESCRIPTOR, channel));
  }

  /// Closes the socket of a closed channel, once the last selector has deregistered the channel.
  static void release(SelectableChannel channel) {
    var _ = Privates.call(KILL, channel);
  }

  // --------------------------------------------------------------------------- opening and closing

  /// Disables IPv6 and Windows's exclusive binding. With exclusive binding, the JDK would not pass
  /// `SO_REUSEADDR` to the socket.
  @Patch({NET + "isIPv6Available()", NET + "useExclusiveBind()"})
  public static @Nullable Boolean disableFeature(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? false : null;
  }

  @Patch(NET + "socket(" + FAMILY + "Z)")
  public static @Nullable FileDescriptor socket(
      Carrier carrier, ProtocolFamily family, boolean stream) {
    if (!SharedState.isSimulated(carrier)) {
      return null;
    }
    SimTcp owner = SimTcp.of(carrier);
    return register(
        stream
            ? new TcpSocket(
                owner, new SocketOptions(), carrier.where() == Where.VISIT ? null : carrier.home())
            : new UdpSocket(owner, carrier.home()),
        new FileDescriptor());
  }

  @Patch(NET + "serverSocket(" + FAMILY + ")")
  public static @Nullable FileDescriptor serverSocket(Carrier carrier, ProtocolFamily family)
      throws IOException {
    FileDescriptor fd = socket(carrier, family, true);
    SimSocket socket = fd == null ? null : find(carrier, fd);
    if (socket != null) {
      socket.option("SO_REUSEADDR", true);
    }
    return fd;
  }

  @Patch("java/nio/channels/spi/SelectorProvider.openSelector()")
  public static @Nullable Selector openSelector(Carrier carrier, SelectorProvider provider) {
    return SharedState.isSimulated(carrier) ? new SimSelector(carrier, provider) : null;
  }

  @Patch("sun/nio/ch/SelectorProviderImpl.openPipe()")
  public static @Nullable Pipe openPipe(Carrier carrier, SelectorProvider provider) {
    return SharedState.isSimulated(carrier) ? new SimPipe(carrier, provider) : null;
  }

  @Patch("sun/nio/ch/SelectorImpl.lockAndDoSelect(Ljava/util/function/Consumer;J)")
  public static void rejectRealSelector(Carrier carrier) {
    if (SharedState.isSimulated(carrier)) {
      throw carrier.refuse("uses a selector that was opened outside the run: open it inside");
    }
  }

  @Patch(
      value = "sun/nio/ch/NativeDispatcher.close(" + FD + ")",
      callsIn = {SOCKET, STREAM, SERVER, DATAGRAMS})
  public static @Nullable Object close(Carrier carrier, Object dispatcher, FileDescriptor fd) {
    SimSocket socket = find(carrier, fd);
    if (socket != null) {
      socket.owner.network().descriptors.remove(Descriptors.number(fd));
      socket.descriptor.close();
      socket.close();
      socket.onChange();
      if (socket instanceof TcpSocket stream && carrier.running() != null && !carrier.isOver()) {
        stream.linger();
      }
    }
    return Descriptors.isSimulated(Descriptors.number(fd)) ? Patch.DONE : null;
  }

  /// Wakes the threads that wait for a socket that is about to be closed.
  @Patch(PRE_CLOSE + "JJ)" + Patch.OR + PRE_CLOSE + "Ljava/lang/Thread;Ljava/lang/Thread;)")
  public static @Nullable Object preClose(Carrier carrier, Object dispatcher, FileDescriptor fd) {
    SimSocket socket = find(carrier, fd);
    if (socket != null) {
      socket.blocked.wake();
    }
    return Descriptors.isSimulated(Descriptors.number(fd)) ? Patch.DONE : null;
  }

  @Patch(
      value = NET + "shutdown(" + FD + "I)",
      callsIn = {SOCKET, STREAM})
  public static @Nullable Object shutdown(Carrier carrier, FileDescriptor fd, int how) {
    if (find(carrier, fd) instanceof TcpSocket socket) {
      socket.shutdown(how != SHUT_WRITE, how != SHUT_READ);
      return Patch.DONE;
    }
    return null;
  }

  // ------------------------------------------------------------------------------------ connecting

  @Patch(NET + "bind(" + FAMILY + FD + "Ljava/net/InetAddress;I)")
  public static @Nullable Object bind(
      Carrier carrier, ProtocolFamily family, FileDescriptor fd, InetAddress address, int port)
      throws IOException {
    SimSocket socket = find(carrier, fd);
    if (socket != null) {
      socket.bind(new InetSocketAddress(address, port));
      return Patch.DONE;
    }
    return null;
  }

  @Patch(
      value = NET + "listen(" + FD + "I)",
      callsIn = {SOCKET, SERVER})
  public static @Nullable Object listen(Carrier carrier, FileDescriptor fd, int backlog)
      throws IOException {
    if (find(carrier, fd) instanceof TcpSocket socket) {
      socket.listen(backlog);
      return Patch.DONE;
    }
    return null;
  }

  @Patch(
      value = NET + "accept(" + FD + FD + "[Ljava/net/InetSocketAddress;)",
      callsIn = {SOCKET, SERVER})
  public static @Nullable Integer accept(
      Carrier carrier, FileDescriptor fd, FileDescriptor next, InetSocketAddress[] peer)
      throws IOException {
    if (!(requireSimulated(carrier, Descriptors.number(fd)) instanceof TcpSocket socket)) {
      return null;
    }
    carrier.onPoll();
    TcpSocket accepted = socket.accept();
    if (accepted == null) {
      return UNAVAILABLE;
    }
    var _ = register(accepted, next);
    peer[0] = accepted.remote();
    return 1;
  }

  @Patch(NET + "connect(" + FAMILY + FD + "Ljava/net/InetAddress;I)")
  public static @Nullable Integer connect(
      Carrier carrier, ProtocolFamily family, FileDescriptor fd, InetAddress address, int port)
      throws IOException {
    SimSocket socket = requireSimulated(carrier, Descriptors.number(fd));
    return socket != null ? socket.connect(new InetSocketAddress(address, port)) : null;
  }

  @Patch(NET + "pollConnectNow(" + FD + ")")
  public static @Nullable Boolean isConnected(Carrier carrier, FileDescriptor fd)
      throws IOException {
    carrier.onPoll();
    return find(carrier, fd) instanceof TcpSocket socket ? socket.isConnected() : null;
  }

  @Patch(NET + "localAddress(" + FD + ")")
  public static @Nullable InetSocketAddress localAddress(Carrier carrier, FileDescriptor fd) {
    SimSocket socket = find(carrier, fd);
    return socket != null ? socket.local() : null;
  }

  // --------------------------------------------------------------------------- Unix domain sockets

  /// Returns a TCP socket as a placeholder. That suffices, because binding or connecting a Unix
  /// domain socket always fails in a simulation.
  @Patch(UNIX + "socket()")
  public static @Nullable FileDescriptor unixSocket(Carrier carrier) {
    return socket(carrier, StandardProtocolFamily.UNIX, true);
  }

  @Patch(UNIX + "connect(" + FD + "Ljava/nio/file/Path;)")
  public static void connectUnix(Carrier carrier, FileDescriptor fd, Path path) throws IOException {
    failUnix(
        carrier, fd, "connects to the Unix domain socket " + path, "No such file or directory");
  }

  @Patch(UNIX + "bind(" + FD + "Ljava/nio/file/Path;)")
  public static void bindUnix(Carrier carrier, FileDescriptor fd) throws IOException {
    failUnix(carrier, fd, "binds a Unix domain socket", "Operation not permitted");
  }

  private static void failUnix(Carrier carrier, FileDescriptor fd, String action, String error)
      throws SocketException {
    if (requireSimulated(carrier, Descriptors.number(fd)) != null) {
      carrier.home().onOutsideCall(action, "which cannot be simulated: use TCP");
      throw new SocketException(error);
    }
  }

  // --------------------------------------------------------------------------------------- options

  @Patch(
      value = "sun/nio/ch/IOUtil.configureBlocking(" + FD + "Z)",
      callsIn = {SOCKET, STREAM, SERVER, DATAGRAMS})
  public static @Nullable Object configureBlocking(Carrier carrier, FileDescriptor fd) {
    return find(carrier, fd) == null ? null : Patch.DONE;
  }

  @Patch(NET + "setSocketOption(" + FD + FAMILY + "Ljava/net/SocketOption;Ljava/lang/Object;)")
  public static @Nullable Object setOption(
      Carrier carrier,
      FileDescriptor fd,
      ProtocolFamily family,
      SocketOption<?> option,
      @Nullable Object value)
      throws IOException {
    SimSocket socket = find(carrier, fd);
    if (socket == null) {
      return null;
    }
    socket.option(option.name(), value);
    return Patch.DONE;
  }

  @Patch(NET + "getSocketOption(" + FD + FAMILY + "Ljava/net/SocketOption;)")
  public static @Nullable Object getOption(
      Carrier carrier, FileDescriptor fd, ProtocolFamily family, SocketOption<?> option) {
    SimSocket socket = find(carrier, fd);
    return socket != null ? socket.options.get(option) : null;
  }

  // --------------------------------------------------------------------------------------- waiting

  @Patch(
      value = "sun/nio/ch/Poller.poll(IIJLjava/util/function/BooleanSupplier;)",
      callsIn = {SOCKET, DATAGRAMS, "sun/nio/ch/SelChImpl"})
  public static @Nullable Object poll(
      Carrier carrier, int fd, int event, long nanos, BooleanSupplier isOpen) {
    SimSocket socket = requireSimulated(carrier, fd);
    if (socket == null) {
      return null;
    }
    if (isOpen.getAsBoolean()) {
      socket.blocked.await(Math.max(0, nanos), !isStandIn(carrier));
    }
    return Patch.DONE;
  }

  /// Hides interrupts from the JDK's socket code if the current thread is a *stand-in*: a virtual
  /// thread that simulates a platform thread. Interrupting a virtual thread closes the socket on
  /// which it is blocked. Interrupting a platform thread does not, and a stand-in must behave the
  /// same way.
  @Patch(
      value = "java/lang/Thread.isInterrupted()",
      callsIn = {SOCKET, DATAGRAMS, "sun/nio/ch/DatagramSocketAdaptor"})
  public static @Nullable Boolean hideInterrupt(Carrier carrier) {
    return isStandIn(carrier) ? false : null;
  }

  private static boolean isStandIn(Carrier carrier) {
    SimThread thread = carrier.running();
    return thread != null && thread.isStandIn();
  }

  // ------------------------------------------------------------------------------------------ data

  @Patch(
      value = NET + "available(" + FD + ")",
      callsIn = {SOCKET, STREAM})
  public static @Nullable Integer available(Carrier carrier, FileDescriptor fd) {
    carrier.onPoll();
    return find(carrier, fd) instanceof TcpSocket socket ? socket.available() : null;
  }

  @Patch(
      value = NET + "sendOOB(" + FD + "B)",
      callsIn = {SOCKET, STREAM})
  public static @Nullable Integer sendUrgent(Carrier carrier, FileDescriptor fd, byte data)
      throws IOException {
    return find(carrier, fd) instanceof TcpSocket socket ? socket.writeUrgent(data) : null;
  }

  @Patch({
    "sun/nio/ch/SocketDispatcher.read(" + FD + "JI)",
    "sun/nio/ch/DatagramDispatcher.read(" + FD + "JI)"
  })
  public static @Nullable Integer read(
      Carrier carrier, Object dispatcher, FileDescriptor fd, long address, int length)
      throws IOException {
    SimSocket socket = requireSimulated(carrier, Descriptors.number(fd));
    if (socket == null) {
      return null;
    }
    carrier.onPoll();
    byte[] bytes = socket.read(length);
    if (bytes != null) {
      Memory.raw().write(address, bytes, bytes.length);
    }
    return countOf(socket, bytes);
  }

  /// Returns the result that the JDK expects of a read: `UNAVAILABLE` if it would block, -1 at the
  /// end of a stream, and otherwise the number of bytes.
  private static int countOf(SimSocket socket, byte @Nullable [] read) {
    if (read == null) {
      return UNAVAILABLE;
    }
    return read.length == 0 && socket instanceof TcpSocket ? -1 : read.length;
  }

  @Patch({
    "sun/nio/ch/SocketDispatcher.readv(" + FD + "JI)",
    "sun/nio/ch/DatagramDispatcher.readv(" + FD + "JI)"
  })
  public static @Nullable Long readVectors(
      Carrier carrier, Object dispatcher, FileDescriptor fd, long vectors, int count)
      throws IOException {
    SimSocket socket = requireSimulated(carrier, Descriptors.number(fd));
    if (socket == null) {
      return null;
    }
    carrier.onPoll();
    long capacity = 0;
    for (int i = 0; i < count; i++) {
      capacity += lengthOf(vectors, i);
    }
    byte[] bytes = socket.read(Math.clamp(capacity, 0, Integer.MAX_VALUE));
    for (int i = 0, at = 0; bytes != null && at < bytes.length; at += lengthOf(vectors, i++)) {
      byte[] rest = Arrays.copyOfRange(bytes, at, bytes.length);
      Memory.raw().write(addressOf(vectors, i), rest, lengthOf(vectors, i));
    }
    return (long) countOf(socket, bytes);
  }

  @Patch({
    "sun/nio/ch/SocketDispatcher.write(" + FD + "JI)",
    "sun/nio/ch/DatagramDispatcher.write(" + FD + "JI)"
  })
  public static @Nullable Integer write(
      Carrier carrier, Object dispatcher, FileDescriptor fd, long address, int length)
      throws IOException {
    SimSocket socket = requireSimulated(carrier, Descriptors.number(fd));
    if (socket == null) {
      return null;
    }
    int count = socket.write(Memory.raw().read(address, Math.min(length, socket.writeBytesMax())));
    carrier.onPoll();
    return count;
  }

  @Patch({
    "sun/nio/ch/SocketDispatcher.writev(" + FD + "JI)",
    "sun/nio/ch/DatagramDispatcher.writev(" + FD + "JI)"
  })
  public static @Nullable Long writeVectors(
      Carrier carrier, Object dispatcher, FileDescriptor fd, long vectors, int count)
      throws IOException {
    SimSocket socket = requireSimulated(carrier, Descriptors.number(fd));
    if (socket == null) {
      return null;
    }
    ByteArrayOutputStream gathered = new ByteArrayOutputStream();
    for (int i = 0; i < count; i++) {
      int length = Math.min(lengthOf(vectors, i), socket.writeBytesMax() - gathered.size());
      gathered.writeBytes(Memory.raw().read(addressOf(vectors, i), length));
    }
    long written = socket.write(gathered.toByteArray());
    carrier.onPoll();
    return written;
  }

  private static long addressOf(long vectors, int index) {
    return Memory.raw().getLong(vectors + (long) index * VECTOR_BYTES);
  }

  private static int lengthOf(long vectors, int index) {
    return (int) Memory.raw().getLong(vectors + (long) index * VECTOR_BYTES + Long.BYTES);
  }

  /// Reports `sendfile` as unsupported, so that the JDK copies the file to the simulated socket
  /// itself.
  @Patch("sun/nio/ch/FileChannelImpl.transferToSocketChannel(JILsun/nio/ch/SocketChannelImpl;)")
  public static @Nullable Long sendFile(Carrier carrier) {
    return carrier.where().isInProcess() ? Long.valueOf(UNSUPPORTED_CASE) : null;
  }

  // ------------------------------------------------------------------------------------- datagrams

  @Patch(
      DATAGRAMS
          + ".sendFromNativeBuffer("
          + FD
          + "Ljava/nio/ByteBuffer;Ljava/net/InetSocketAddress;)")
  public static @Nullable Integer send(
      Carrier carrier, Object channel, FileDescriptor fd, ByteBuffer from, InetSocketAddress to)
      throws IOException {
    if (!(requireSimulated(carrier, Descriptors.number(fd)) instanceof UdpSocket socket)) {
      return null;
    }
    byte[] bytes = new byte[from.remaining()];
    from.get(from.position(), bytes);
    int count = socket.send(bytes, to);
    from.position(from.limit());
    carrier.onPoll();
    return count;
  }

  @Patch(DATAGRAMS + ".receiveIntoNativeBuffer(Ljava/nio/ByteBuffer;IIZ)")
  public static @Nullable Integer receive(Carrier carrier, Object channel, ByteBuffer into)
      throws IOException {
    if (!(requireSimulated(carrier, Descriptors.number(descriptor(channel)))
        instanceof UdpSocket socket)) {
      return null;
    }
    carrier.onPoll();
    if (!(socket.receive() instanceof UdpSocket.Datagram(InetSocketAddress from, byte[] bytes))) {
      return UNAVAILABLE;
    }
    int count = Math.min(bytes.length, into.remaining());
    into.put(bytes, 0, count);
    var _ = Privates.call(ENCODE, Privates.get(SENDER, channel), StandardProtocolFamily.INET, from);
    return count;
  }

  @Patch(value = DATAGRAMS + ".disconnect0(" + FD + "Z)", callsIn = DATAGRAMS)
  public static @Nullable Object disconnect(Carrier carrier, FileDescriptor fd) {
    if (find(carrier, fd) instanceof UdpSocket socket) {
      socket.disconnect();
      return Patch.DONE;
    }
    return null;
  }

  @Patch(NET + "join4(" + FD + "III)")
  public static @Nullable Integer join(Carrier carrier, FileDescriptor fd, int group) {
    if (find(carrier, fd) instanceof UdpSocket socket) {
      socket.join(Host.address("", group));
      return 0;
    }
    return null;
  }

  @Patch(NET + "drop4(" + FD + "III)")
  public static @Nullable Object leave(Carrier carrier, FileDescriptor fd, int group) {
    if (find(carrier, fd) instanceof UdpSocket socket) {
      socket.leave(Host.address("", group));
      return Patch.DONE;
    }
    return null;
  }

  @Patch(value = NET + "setInterface4(" + FD + "I)", callsIn = DATAGRAMS)
  public static @Nullable Object setInterface(Carrier carrier, FileDescriptor fd, int address) {
    if (find(carrier, fd) instanceof UdpSocket socket) {
      socket.multicastInterface = address;
      return Patch.DONE;
    }
    return null;
  }

  @Patch(value = NET + "getInterface4(" + FD + ")", callsIn = DATAGRAMS)
  public static @Nullable Integer getInterface(Carrier carrier, FileDescriptor fd) {
    return find(carrier, fd) instanceof UdpSocket socket ? socket.multicastInterface : null;
  }
}
