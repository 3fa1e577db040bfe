using System.Collections.Immutable;
using System.Net.Sockets;

namespace Mesh.Upstreams;

/// <summary>The result of resolving a DNS name.</summary>
/// <param name="Servers">The servers that it resolves to; empty when none were found.</param>
/// <param name="TimeToLive">How long the result is valid, according to the records.</param>
/// <param name="Gaps">The address queries that got no answer.</param>
/// <param name="Fault">What went wrong, in words; null when nothing did.</param>
internal sealed record DnsAnswer(
    ImmutableArray<ResolvedServer> Servers, TimeSpan TimeToLive, ImmutableArray<UnansweredQuery> Gaps, string? Fault)
{
    /// <summary>
    /// The most servers that one name may have. Of more, the first are used, in the order of their priorities and addresses.
    /// </summary>
    public const int MaxServers = 128;

    /// <summary>Creates the result of a failed query.</summary>
    /// <param name="fault">The reason, in words.</param>
    public static DnsAnswer Failed(string fault) => new([], TimeSpan.Zero, [], fault);

    /// <summary>Merges this answer into the servers known so far; sorted, so that equal answers are equal.</summary>
    /// <remarks>
    /// An empty answer keeps all known servers: stale ones are better than none, and health checks detect those that are gone.
    /// For the same reason, known servers are kept where an address query got no answer.
    /// </remarks>
    /// <param name="known">The servers known before.</param>
    public ImmutableArray<ResolvedServer> MergeInto(ImmutableArray<ResolvedServer> known) => Servers.IsEmpty
        ? known
        :
        [
            .. Servers
                .Concat(known.Where(server => Gaps.Contains(new UnansweredQuery(server.Host, server.Family))))
                .OrderBy(server => server.Priority)
                .DistinctBy(server => (server.Address, server.Port))
                .OrderBy(server => server.Priority)
                .ThenBy(server => server.Family)
                .ThenBy(server => Convert.ToHexString(server.Address.GetAddressBytes()), StringComparer.Ordinal)
                .ThenBy(server => server.Port)
                .Take(MaxServers),
        ];
}

/// <summary>An address query that got no answer.</summary>
/// <param name="Host">The queried name.</param>
/// <param name="Family">IPv4 or IPv6.</param>
internal readonly record struct UnansweredQuery(string Host, AddressFamily Family);
