using Mesh.Configuration;
using Mesh.FunctionalTests.Nodes;
using Mesh.Node.Services;

namespace Mesh.FunctionalTests.AccessLog;

/// <summary>Three real nodes with the service <c>sessions</c>.</summary>
public sealed class SessionsCluster : IAsyncLifetime
{
    /// <summary>Sessions are in memory. A node that a busy machine keeps from its lease for 4 s would lose them.</summary>
    private const string PatientLease =
        """
        mesh { lease.duration = 30s, formation.sole-seed-wait = 40s }
        akka.cluster.split-brain-resolver.stable-after = 60s
        """;

    internal TestCluster Cluster { get; private set; } = null!;

    internal HostPort Seed => Cluster[0].State.View.Self!.Address is { Host: { } host, Port: { } port }
        ? new(host, port)
        : throw new InvalidOperationException("A member's address has a host and a port.");

    public async Task InitializeAsync() =>
        Cluster = await TestCluster.StartAsync(3, mesh => mesh.AddService<Sessions>("sessions"), PatientLease);

    public async Task DisposeAsync() => await Cluster.DisposeAsync();
}
