package dev.dcore.node.internal.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.internal.membership.swim.SwimTrace;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

class TraceLogTest {
  @Test
  void providerWithoutKeysAndValuesGetsAnEventOnce() {
    List<Object> lines = new ArrayList<>();
    InvocationHandler plain =
        (logger, method, arguments) ->
            method.isDefault()
                ? InvocationHandler.invokeDefault(logger, method, arguments)
                : arguments == null || lines.add(arguments[0]);
    Class<?>[] types = {Logger.class};
    Logger logger = (Logger) Proxy.newProxyInstance(Logger.class.getClassLoader(), types, plain);

    new TraceLog(logger).trace(0, new SwimTrace.Refuted(1, 2, "n3"));

    assertEquals(List.of("refuted accused=1 incarnation=2 accuser=n3"), lines);
  }
}
