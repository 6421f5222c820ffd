package dev.dcore.io.http;

import dev.dcore.io.OnNio;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("real-time")
@ExtendWith(OnNio.class)
final class NioHttpPortTest extends HttpPortTest {}
