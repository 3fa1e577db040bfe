using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Telemetry;

namespace Mesh.Transport;

/// <summary>Whether the operating system has the TLS 1.3 server that connections between nodes need.</summary>
/// <param name="Limitation">Why it does not; null if it does.</param>
/// <param name="IsCertain">False if an administrator may have enabled TLS 1.3 anyway.</param>
internal sealed record TlsPlatform(string? Limitation, bool IsCertain = true)
{
    private const string Remedy = "Remove mesh.tls for development on this machine, or run the nodes in Linux containers.";

    public static TlsPlatform MacOS { get; } = new(".NET has no TLS 1.3 server on macOS");

    public static TlsPlatform OldWindows { get; } = new("Windows supports TLS 1.3 only from Windows 11 and Windows Server 2022", IsCertain: false);

    /// <summary>The platform of this process.</summary>
    public static TlsPlatform Current { get; } = Detect();

    /// <summary>Returns the configuration error of a node with TLS that could never reach its seeds; null if it may start.</summary>
    /// <remarks>A node that is its own only seed works without peers, so it gets a warning instead.</remarks>
    public string? Validate(NodeOptions node)
    {
        var needsPeers = Voters.Of(node).Any(voter => voter != Voters.AddressOf(node));
        return Limitation is not null && IsCertain && needsPeers
            ? $"mesh.tls cannot be used on this machine: connections between nodes need TLS 1.3, and {Limitation}. {Remedy}"
            : null;
    }

    /// <summary>Logs a warning and raises an alarm if other nodes cannot connect to this node over TLS.</summary>
    public void Report(NodeContext node)
    {
        if (Limitation is null)
        {
            return;
        }

        node.Log.TlsUnsupported(Limitation, Remedy);
        node.Alarms.Raise("tls-unsupported", node.Name, $"Other nodes cannot connect to {node.Name} over TLS: {Limitation}. {Remedy}");
    }

    private static TlsPlatform Detect()
    {
        if (OperatingSystem.IsMacOS())
        {
            return MacOS;
        }

        return OperatingSystem.IsWindows() && !OperatingSystem.IsWindowsVersionAtLeast(10, 0, 20_348) ? OldWindows : new(Limitation: null);
    }
}
