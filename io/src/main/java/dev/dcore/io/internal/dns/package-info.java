/// A DNS server for one domain, built on Netty's codec. Start with [DnsPort]; a [DnsZone] supplies
/// the records.
///
/// Invariant: this package never queries another server. Queries for other domains are refused.
@NullMarked
package dev.dcore.io.internal.dns;

import org.jspecify.annotations.NullMarked;
