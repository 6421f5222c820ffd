package dev.dcore.sim.threads.jvm;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.GarbageCollectorMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.OpenDescriptors;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.CompilationMXBean;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.lang.management.PlatformManagedObject;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import javax.management.JMException;
import javax.management.MBeanNotificationInfo;
import javax.management.MBeanServer;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/// Fake platform MXBeans that describe the same idle computer in every run. They never consult the
/// real beans: an attribute that is not listed here is zero, and a setter does nothing.
final class HostBeans {
  private static final String HEAP = "Tenured Gen";
  private static final String COLLECTOR = "MarkSweepCompact";
  private static final long MEMORY_BYTES = 4 * HostHooks.HEAP_BYTES;
  private static final long DESCRIPTORS_MAX = 1 << 20;

  private static final MemoryUsage USAGE =
      new MemoryUsage(0, HostHooks.HEAP_BYTES / 4, HostHooks.HEAP_BYTES / 2, HostHooks.HEAP_BYTES);

  private static final List<PlatformManagedObject> ALL =
      List.of(
          bean(UnixOperatingSystemMXBean.class, "java.lang:type=OperatingSystem"),
          bean(MemoryMXBean.class, "java.lang:type=Memory"),
          bean(MemoryPoolMXBean.class, "java.lang:type=MemoryPool,name=" + HEAP),
          bean(GarbageCollectorMXBean.class, "java.lang:type=GarbageCollector,name=" + COLLECTOR),
          bean(ClassLoadingMXBean.class, "java.lang:type=ClassLoading"),
          bean(CompilationMXBean.class, "java.lang:type=Compilation"),
          bean(BufferPoolMXBean.class, "java.nio:type=BufferPool,name=direct"),
          bean(BufferPoolMXBean.class, "java.nio:type=BufferPool,name=mapped"));

  private HostBeans() {}

  private static PlatformManagedObject bean(Class<?> type, String name) {
    Class<?>[] interfaces = {type, NotificationEmitter.class};
    return (PlatformManagedObject)
        Proxy.newProxyInstance(
            ClassLoader.getPlatformClassLoader(), interfaces, new FixedValues(name));
  }

  /// Returns the fake beans that implement this interface. An empty list means that the real beans
  /// are used.
  static List<PlatformManagedObject> of(Class<?> type) {
    return ALL.stream().filter(type::isInstance).toList();
  }

  /// Called when the JDK is about to register a real platform bean. The JDK registers the memory
  /// bean exactly once, so that call is used to register all the fake beans.
  ///
  /// @return true if the real bean with this name is replaced, and must not be registered
  static boolean replace(Object server, String name) {
    try {
      ObjectName real = new ObjectName(name);
      if ("Memory".equals(real.getKeyProperty("type"))) {
        for (PlatformManagedObject bean : ALL) {
          ((MBeanServer) server).registerMBean(bean, bean.getObjectName());
        }
      }
      return replaces(real);
    } catch (JMException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Returns whether the fake beans replace the real bean with this `ObjectName`.
  static boolean replaces(Object name) {
    ObjectName real = (ObjectName) name;
    String type = real.getDomain().startsWith("java.") ? real.getKeyProperty("type") : null;
    return "MemoryManager".equals(type)
        || ALL.stream().anyMatch(bean -> bean.getObjectName().getKeyProperty("type").equals(type));
  }

  /// Advertises GC notifications, although none is ever sent, because libraries log a warning
  /// otherwise.
  private static MBeanNotificationInfo[] notificationsOf(Object bean) {
    String[] types = {GarbageCollectionNotificationInfo.GARBAGE_COLLECTION_NOTIFICATION};
    return bean instanceof GarbageCollectorMXBean
        ? new MBeanNotificationInfo[] {
          new MBeanNotificationInfo(types, Notification.class.getName(), "GC Notification")
        }
        : new MBeanNotificationInfo[0];
  }

  /// Answers all calls on one fake bean with fixed values. Unlisted getters return zero, false or
  /// null, according to their type.
  private record FixedValues(String name) implements InvocationHandler {
    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object invoke(Object bean, Method method, Object[] arguments)
        throws JMException {
      return switch (method.getName()) {
        case "equals" -> bean == arguments[0];
        case "hashCode" -> name.hashCode();
        case "toString" -> name;
        case "getObjectName" -> new ObjectName(name);
        case "getName" ->
            bean instanceof UnixOperatingSystemMXBean
                ? System.getProperty("os.name")
                : name.substring(name.lastIndexOf('=') + 1);
        case "getArch" -> System.getProperty("os.arch");
        case "getVersion" -> System.getProperty("os.version");
        case "getAvailableProcessors" -> Home.PROCESSORS;
        case "getTotalMemorySize", "getTotalPhysicalMemorySize" -> MEMORY_BYTES;
        case "getFreeMemorySize", "getFreePhysicalMemorySize" -> MEMORY_BYTES / 2;
        case "getOpenFileDescriptorCount" -> OpenDescriptors.countOfCaller();
        case "getMaxFileDescriptorCount" -> DESCRIPTORS_MAX;
        case "getHeapMemoryUsage", "getUsage", "getPeakUsage", "getCollectionUsage" -> USAGE;
        case "getNonHeapMemoryUsage" -> new MemoryUsage(0, 0, 0, -1);
        case "getType" -> MemoryType.HEAP;
        case "getMemoryManagerNames" -> new String[] {COLLECTOR};
        case "getMemoryPoolNames" -> new String[] {HEAP};
        case "getNotificationInfo" -> notificationsOf(bean);
        case "isValid", "isUsageThresholdSupported", "isCollectionUsageThresholdSupported" -> true;
        default ->
            method.getReturnType() == void.class
                ? null
                : Array.get(Array.newInstance(method.getReturnType(), 1), 0);
      };
    }
  }
}
