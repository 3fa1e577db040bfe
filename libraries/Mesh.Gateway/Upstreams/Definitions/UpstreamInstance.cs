using System.Collections.Immutable;

namespace Mesh.Upstreams;

/// <summary>One server of an upstream.</summary>
/// <param name="Service">The upstream's name.</param>
/// <param name="Id">Its stable id in the service, which determines its places on the ring.</param>
/// <param name="Address">An <c>http</c> or <c>https</c> URL with a host and a port; no path.</param>
/// <param name="Weight">Its share relative to the others; 1 to 100.</param>
/// <param name="Zone">Its zone; empty when none is configured.</param>
internal sealed record UpstreamInstance(string Service, string Id, Uri Address, int Weight, string Zone)
{
    /// <summary>Labels for its operator; Mesh does not interpret them.</summary>
    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>How long it stays registered without a heartbeat; null for no limit.</summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>The name sent in <c>Host</c> and used for TLS; null to use the address.</summary>
    public string? Host { get; init; }

    /// <summary>0, or more for a backup: it gets requests only when all instances with a lower number fail.</summary>
    public int Priority { get; init; }

    /// <summary>Whether both are the same server, even if weight, zone or other settings differ.</summary>
    public bool IsSameServerAs(UpstreamInstance other) =>
        Service == other.Service && Id == other.Id && Address == other.Address && Host == other.Host;

    /// <inheritdoc/>
    public bool Equals(UpstreamInstance? other) =>
        other is not null && IsSameServerAs(other) && Weight == other.Weight && Zone == other.Zone && Priority == other.Priority
        && TimeToLive == other.TimeToLive && Metadata.SequenceEqual(other.Metadata);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Service, Id, Address, Weight);
}
