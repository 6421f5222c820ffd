import com.fasterxml.jackson.annotation.JsonAlias
import com.fasterxml.jackson.annotation.JsonIgnore
import dev.dcore.jackson.JacksonCodec
import dev.dcore.node.Codec
import java.io.IOException

data class Mail(@param:JsonAlias("recipient") val to: String, val attempts: Int = 3, val note: String? = "none")

@JvmInline value class Id(val number: Long)

data class Attachment(val id: Id, val bytes: ByteArray, val isInline: Boolean, val names: Set<String>) {
  val size by lazy { bytes.size }
  @get:JsonIgnore var cache: Any? = null
}

@JvmRecord data class Stored(val name: String, val count: Int = 1)

sealed class State {
  data class Sent(val mail: Mail) : State()
  data class Failed(val mail: Mail, val codes: List<Int> = listOf(1)) : State()
  data object Idle : State()
}

class Secretive(val shown: Int) {
  private var hidden = 0
  fun changed() = apply { hidden++ }
}

val codec: Codec = JacksonCodec.create()

inline fun <reified T : Any> read(json: String): T = codec.decode(json.toByteArray(), T::class.java)

inline fun <reified T : Any> copy(value: T): T = codec.decode(codec.encode(value, T::class.java), T::class.java)

fun same(expected: Any?, actual: Any?) = check(expected == actual) { "expected $expected, not $actual" }

fun refused(call: () -> Any) = check(runCatching(call).exceptionOrNull() is IOException) { "not refused" }

fun main() {
  same(Mail("ann", 3, "none"), read<Mail>("""{"recipient":"ann","newer":1}"""))
  same(Mail("ann", 0, null), copy(Mail("ann", 0, null)))
  refused { read<Mail>("{}") }
  same(State.Sent(Mail("ann")), copy<State>(State.Sent(Mail("ann"))))
  same(State.Idle, copy<State>(State.Idle))
  same(State.Idle, codec.decode(codec.encode(State.Idle), State::class.java))
  refused { codec.decode(codec.encode(State.Sent(Mail("ann"))), State.Failed::class.java) }
  refused { codec.decode(codec.encode(State.Sent(Mail("ann"))), State.Idle::class.java) }
  same(State.Failed(Mail("ann")), read<State.Failed>("""{"@type":"Failed","mail":{"to":"ann"}}"""))
  same(Stored("a", 1), read<Stored>("""{"name":"a"}"""))
  val attachment = copy(Attachment(Id(7), byteArrayOf(1, 2), true, setOf("a")).apply { cache = Any() })
  same(listOf(Id(7), 2, true), listOf(attachment.id, attachment.size, attachment.isInline))
  same(Stored("a", 2), codec.decode(Codec.JSON_RECORDS.encode(Stored("a", 2)), Stored::class.java))
  refused { copy(Secretive(1).changed()) }
}
