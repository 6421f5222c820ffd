package dev.dcore.io.internal.dns;

import dev.dcore.io.internal.dns.DnsZone.Entry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.AbstractDnsOptPseudoRrRecord;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsOpCode;
import io.netty.handler.codec.dns.DnsQuery;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponse;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.handler.codec.dns.DnsSection;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Builds the response to a DNS query from a [DnsZone] (RFC 1035, 2308, 2782 and 6891).
final class DnsResponder {
  /// The largest datagram that avoids IP fragmentation, as agreed for DNS flag day 2020.
  static final int DATAGRAM_MAX = 1_232;

  /// The largest datagram for clients without EDNS.
  private static final int PLAIN_DATAGRAM_MAX = 512;

  private static final int STREAM_MAX = 65_535;

  private static final int HEADER_BYTES = 12;
  private static final int OPT_BYTES = 11;

  /// Size of a record's fixed fields in bytes: type, class, TTL and data length.
  private static final int RECORD_BYTES = 10;

  /// The TTL of all records. It is short, because the zone can change at any time and queries are
  /// cheap.
  private static final int TTL_SECONDS = 1;

  /// The extended response code for an unsupported EDNS version.
  private static final int BAD_VERSION = 16;

  /// The "DNSSEC OK" flag, which a response echoes although nothing is signed (RFC 3225, 3).
  private static final int DNSSEC_OK = 0x8000;

  /// The name server of the zone, in its `SOA` and `NS` records.
  private static final String SERVER = "ns";

  private final DnsZone zone;
  private final String suffix;

  DnsResponder(DnsZone zone) {
    this.zone = zone;
    this.suffix = "." + zone.domain() + ".";
  }

  /// Answers a query.
  ///
  /// @param response an empty response with the query's id
  /// @param datagram whether the response must fit in a UDP datagram
  <R extends DnsResponse> R answer(DnsQuery query, R response, boolean datagram) {
    response.setOpCode(query.opCode()).setRecursionDesired(query.isRecursionDesired());
    List<DnsRecord> options = options(query);
    int flags = options.isEmpty() ? 0 : (int) options.getFirst().timeToLive() & DNSSEC_OK;
    ResponseBuilder builder =
        new ResponseBuilder(response, datagram ? PLAIN_DATAGRAM_MAX : STREAM_MAX);
    DnsQuestion question = question(query);
    if (question != null) {
      response.addRecord(DnsSection.QUESTION, question);
      // A question takes its name, one extra length byte, and two bytes each for type and class.
      builder.remainingBytes -= question.name().length() + 5;
    }
    if (!options.isEmpty()) {
      int version = (int) (options.getFirst().timeToLive() >> 16) & 0xFF;
      if (datagram) {
        // An OPT record stores the client's maximum datagram size in its class field.
        int wanted = options.getFirst().dnsClass();
        builder.remainingBytes +=
            Math.clamp(wanted, PLAIN_DATAGRAM_MAX, DATAGRAM_MAX) - PLAIN_DATAGRAM_MAX;
      }
      builder.remainingBytes -= OPT_BYTES;
      if (version > 0) {
        response.addRecord(DnsSection.ADDITIONAL, new OptRecord(BAD_VERSION >> 4, flags));
        return response;
      }
    }
    if (!query.opCode().equals(DnsOpCode.QUERY)) {
      response.setCode(DnsResponseCode.NOTIMP);
    } else if (question == null || options.size() > 1) {
      response.setCode(DnsResponseCode.FORMERR);
    } else {
      answer(question, builder);
    }
    if (!options.isEmpty()) {
      response.addRecord(DnsSection.ADDITIONAL, new OptRecord(0, flags));
    }
    return response;
  }

  /// Returns the query's question, or null unless it has exactly one.
  private static @Nullable DnsQuestion question(DnsQuery query) {
    return query.count(DnsSection.QUESTION) == 1 ? query.recordAt(DnsSection.QUESTION) : null;
  }

  private static List<DnsRecord> options(DnsQuery query) {
    List<DnsRecord> records = new ArrayList<>();
    for (int i = 0; i < query.count(DnsSection.ADDITIONAL); i++) {
      DnsRecord each = query.recordAt(DnsSection.ADDITIONAL, i);
      if (each.type().equals(DnsRecordType.OPT)) {
        records.add(each);
      }
    }
    return records;
  }

  private void answer(DnsQuestion question, ResponseBuilder builder) {
    DnsResponse response = builder.response;
    String queriedName = "." + question.name().toLowerCase(Locale.ROOT);
    boolean isTransfer =
        question.type().equals(DnsRecordType.AXFR) || question.type().equals(DnsRecordType.IXFR);
    boolean isInternet =
        question.dnsClass() == DnsRecord.CLASS_IN || question.dnsClass() == DnsRecord.CLASS_ANY;
    if (!queriedName.endsWith(suffix) || !isInternet || isTransfer) {
      response.setCode(DnsResponseCode.REFUSED);
      return;
    }
    String name = queriedName.substring(0, queriedName.length() - suffix.length());
    Optional<List<Entry>> found;
    try {
      found = zone.find(name.isEmpty() ? name : name.substring(1));
    } catch (IllegalStateException _) {
      response.setCode(DnsResponseCode.SERVFAIL);
      return;
    }
    response.setAuthoritativeAnswer(true);
    if (found.isEmpty()) {
      response.setCode(DnsResponseCode.NXDOMAIN);
    }
    boolean answered = false;
    boolean full = false;
    List<Entry> entries = found.orElse(List.of());
    for (Entry each : entries) {
      DnsRecord record = record(question, each);
      if (record != null && !full) {
        full = !builder.add(DnsSection.ANSWER, record);
        answered = true;
      }
    }
    if (name.isEmpty() && asksFor(question, DnsRecordType.SOA)) {
      answered = builder.add(DnsSection.ANSWER, soaRecord());
    }
    if (name.isEmpty() && asksFor(question, DnsRecordType.NS)) {
      ByteBuf server = writeName(Unpooled.buffer(), SERVER + suffix);
      answered = builder.add(DnsSection.ANSWER, raw(question.name(), DnsRecordType.NS, server));
    }
    if (full) {
      response.setTruncated(true);
    } else if (!answered) {
      boolean _ = builder.add(DnsSection.AUTHORITY, soaRecord());
    } else if (question.type().equals(DnsRecordType.SRV)) {
      addHosts(entries, builder);
    }
  }

  /// Adds as many of the `SRV` targets' addresses as fit. Clients look up the rest.
  private void addHosts(List<Entry> entries, ResponseBuilder builder) {
    List<InetAddress> added = new ArrayList<>();
    for (Entry each : entries) {
      if (each instanceof Entry.Server(int _, String host, InetAddress address)
          && !added.contains(address)) {
        added.add(address);
        if (!builder.add(DnsSection.ADDITIONAL, host(host + suffix, address))) {
          return;
        }
      }
    }
  }

  private static boolean asksFor(DnsQuestion question, DnsRecordType type) {
    return question.type().equals(type) || question.type().equals(DnsRecordType.ANY);
  }

  /// Converts an entry to a record, or returns null if the question asks for another type.
  private @Nullable DnsRecord record(DnsQuestion question, Entry entry) {
    DnsRecord record =
        switch (entry) {
          case Entry.Host(InetAddress address) -> host(question.name(), address);
          case Entry.Server(int port, String host, InetAddress _) ->
              raw(
                  question.name(),
                  DnsRecordType.SRV,
                  // Priority 0 and weight 1, so all instances rank equally.
                  writeName(
                      Unpooled.buffer().writeShort(0).writeShort(1).writeShort(port),
                      host + suffix));
          case Entry.Text(String text) -> {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            yield raw(
                question.name(),
                DnsRecordType.TXT,
                Unpooled.buffer().writeByte(bytes.length).writeBytes(bytes));
          }
        };
    return asksFor(question, record.type()) ? record : null;
  }

  private static DnsRecord host(String name, InetAddress address) {
    return raw(
        name,
        address instanceof Inet4Address ? DnsRecordType.A : DnsRecordType.AAAA,
        Unpooled.wrappedBuffer(address.getAddress()));
  }

  /// Returns the zone's `SOA` record, which says how long a client may cache a negative answer.
  private DnsRecord soaRecord() {
    String domain = suffix.substring(1);
    ByteBuf content =
        writeName(writeName(Unpooled.buffer(), SERVER + suffix), "hostmaster" + suffix);
    for (int each : new int[] {1, 3_600, 600, 86_400, TTL_SECONDS}) {
      content.writeInt(each); // Serial, refresh, retry, expire, and the negative-caching TTL.
    }
    return raw(domain, DnsRecordType.SOA, content);
  }

  private static DnsRecord raw(String name, DnsRecordType type, ByteBuf content) {
    return new DefaultDnsRawRecord(name, type, TTL_SECONDS, content);
  }

  /// Writes a name as length-prefixed labels.
  private static ByteBuf writeName(ByteBuf to, String name) {
    for (String label : name.split("\\.", 0)) {
      to.writeByte(label.length()).writeBytes(label.getBytes(StandardCharsets.US_ASCII));
    }
    return to.writeByte(0);
  }

  /// Tracks how many bytes a response has left for records.
  private static final class ResponseBuilder {
    private final DnsResponse response;
    private int remainingBytes;

    private ResponseBuilder(DnsResponse response, int bytes) {
      this.response = response;
      this.remainingBytes = bytes - HEADER_BYTES;
    }

    /// Adds a record to the response, or returns false if it does not fit.
    private boolean add(DnsSection section, DnsRecord record) {
      int bytes =
          record.name().length()
              + 1
              + RECORD_BYTES
              + ((DefaultDnsRawRecord) record).content().readableBytes();
      if (bytes > remainingBytes) {
        return false;
      }
      remainingBytes -= bytes;
      response.addRecord(section, record);
      return true;
    }
  }

  /// This server's EDNS `OPT` record.
  private static final class OptRecord extends AbstractDnsOptPseudoRrRecord {
    private final int flags;

    private OptRecord(int extendedCode, int flags) {
      super(DATAGRAM_MAX, extendedCode, 0);
      this.flags = flags;
    }

    /// Adds the EDNS flags, which an `OPT` record stores in its TTL field.
    @Override
    public long timeToLive() {
      return super.timeToLive() | flags;
    }
  }
}
