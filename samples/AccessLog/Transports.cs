namespace Mesh.Samples.AccessLog;

/// <summary>The transports, by the names that <c>--via</c> accepts.</summary>
internal static class Transports
{
    /// <summary>Through the HTTP gateways.</summary>
    public const string Http = "http";

    /// <summary>As a member of the cluster, through <see cref="MeshClient"/>.</summary>
    public const string Client = "client";

    /// <summary>As a member of the cluster, by asking its routing actor.</summary>
    public const string Router = "router";

    /// <summary>From outside the cluster, by asking the routing actor of a node through Akka's <c>ClusterClient</c>.
    /// </summary>
    public const string ClusterClient = "cluster-client";

    /// <summary>The names of all transports.</summary>
    public static string[] All { get; } = [Http, Client, Router, ClusterClient];

    /// <summary>Opens a transport, and waits until it can send.</summary>
    /// <exception cref="OpenFailedException">The cluster is unreachable.</exception>
    /// <exception cref="MeshConfigurationException">The settings of this process are invalid.</exception>
    public static async Task<ITransport> OpenAsync(Way way, CancellationToken cancellation) => way.Via switch
    {
        Http => new HttpTransport(way.Gateways),
        Client => new ClientTransport(await MemberNode.JoinAsync(way, cancellation)),
        Router => new RouterTransport(await MemberNode.JoinAsync(way, cancellation)),
        ClusterClient => await ClusterClientTransport.OpenAsync(way, cancellation),
        _ => throw new ArgumentOutOfRangeException(
            nameof(way), way.Via, $"The transport must be one of: {string.Join(", ", All)}."),
    };
}

/// <summary>The exception that is thrown when the cluster is unreachable.</summary>
internal sealed class OpenFailedException(string message) : Exception(message);
