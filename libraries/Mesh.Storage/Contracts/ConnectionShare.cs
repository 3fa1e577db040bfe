namespace Mesh.Storage;

/// <summary>One node's share of the connections of a database server. Pure.</summary>
/// <param name="ServerConnections">The server's <c>max_connections</c>.</param>
/// <param name="Nodes">The number of running nodes; 0 if that is not known yet.</param>
internal sealed record ConnectionShare(int ServerConnections, int Nodes)
{
    /// <summary>One connection for the health check, and two for statements, so that one slow statement does not stop the node.</summary>
    public const int Min = 3;

    public const int Max = 12;

    /// <summary>By default, PostgreSQL reserves three of these connections for superusers.</summary>
    private const int MinForOtherClients = 5;

    /// <summary>The connections for Mesh's own statements and the health check. The nodes divide half of the server.</summary>
    public int Own => Nodes == 0 ? Min : Math.Clamp(ServerConnections / 2 / Nodes, Min, Max);

    /// <summary>The connections that remain for the application's background work on this node.</summary>
    public int Remaining => Math.Max(1, (Usable / Math.Max(1, Nodes)) - Own);

    /// <summary>Whether the smallest share of all nodes leaves connections to other clients.</summary>
    public bool Fits => Nodes * Min <= Usable;

    private int Usable => Math.Max(0, ServerConnections - Math.Max(MinForOtherClients, ServerConnections / 10));
}
