namespace Mesh;

/// <summary>The names of Mesh's meters (<c>System.Diagnostics.Metrics</c>). <c>docs/reference/metrics.md</c> lists the metrics.</summary>
public static class MeshMeters
{
    /// <summary>The meter for requests that callers send through this node, including attempts and retries.</summary>
    public const string Requests = "Mesh.Requests";

    /// <summary>The meter for the services that run on this node.</summary>
    public const string Services = "Mesh.Services";

    /// <summary>The meter for connections between nodes, and for the health of peers as this node sees it.</summary>
    public const string Links = "Mesh.Links";

    /// <summary>The meter for cluster members, hash rings and the lease.</summary>
    public const string Cluster = "Mesh.Cluster";

    /// <summary>The meter for this node's readiness, processing delays and refused connections.</summary>
    public const string Node = "Mesh.Node";

    /// <summary>The meter for HTTP requests that are forwarded to upstreams.</summary>
    public const string Upstreams = "Mesh.Upstreams";

    /// <summary>The meter for the expiration of certificates.</summary>
    public const string Certificates = "Mesh.Certificates";

    /// <summary>A pattern that matches all of Mesh's meters. Pass the pattern to OpenTelemetry's <c>AddMeter</c>.</summary>
    public const string All = "Mesh.*";
}
