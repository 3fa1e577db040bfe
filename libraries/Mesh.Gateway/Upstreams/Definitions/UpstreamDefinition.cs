using System.Collections.Immutable;

namespace Mesh.Upstreams;

/// <summary>How requests are forwarded to one HTTP service; defined by <c>mesh.upstreams.NAME</c> or the gateway's API.</summary>
internal sealed record UpstreamDefinition
{
    /// <summary>The service's name: a lower-case DNS label that begins with a letter.</summary>
    public required string Name { get; init; }

    /// <summary>Host names of this service, in addition to <c>NAME.mesh</c>; in lower case.</summary>
    public required ImmutableArray<string> Hosts { get; init; }

    /// <summary>DNS names whose records are instances, in addition to the instances configured one by one.</summary>
    public required ImmutableArray<DnsName> Dns { get; init; }

    /// <summary>Where a request's key is found.</summary>
    public required KeySource Key { get; init; }

    /// <summary>The policy for requests with a key.</summary>
    public required string Policy { get; init; }

    /// <summary>The policy for requests without a key.</summary>
    public required string KeylessPolicy { get; init; }

    /// <summary>
    /// The bound of <c>bounded-load</c>: how many times its fair share of the requests in flight an instance may have.
    /// </summary>
    public required double LoadFactor { get; init; }

    /// <summary>How long a new instance gets only a share of its requests; zero disables this.</summary>
    public required TimeSpan SlowStart { get; init; }

    /// <summary>Whether a safe request that takes longer than nearly all others is also sent to a second instance.</summary>
    public required bool Hedge { get; init; }

    /// <summary>How long to wait for the response's headers when the caller sets no deadline.</summary>
    public required TimeSpan Deadline { get; init; }

    /// <summary>How long a body or an upgraded connection may be idle.</summary>
    public required TimeSpan IdleTimeout { get; init; }

    /// <summary>The most requests that this node has in flight to one instance; at least 1.</summary>
    public required int MaxInFlight { get; init; }

    /// <summary>The largest body, in bytes, that is buffered so that it can be sent again; 0 upward.</summary>
    public required int ReplayLimit { get; init; }

    /// <summary>
    /// Whether instances speak HTTP/2 without negotiation (gRPC without TLS); otherwise TLS negotiates, or HTTP/1.1 is used.
    /// </summary>
    public required bool Http2 { get; init; }

    /// <summary>Whether requests without a key prefer instances in this node's zone.</summary>
    public required bool PreferZone { get; init; }

    /// <summary>How instances are probed.</summary>
    public required HealthCheck Check { get; init; }

    /// <summary>All host names of this service.</summary>
    public IEnumerable<string> AllHosts => Hosts.Prepend($"{Name}{HostSuffix}");

    /// <summary>The suffix that makes a host name of a service's name.</summary>
    public const string HostSuffix = ".mesh";
}
