namespace Mesh.Storage;

/// <summary>One node's share of the connections of a database server. Pure.</summary>
/// <param name="ServerConnections">The lowest of the connection limits of the server, the role and the database.</param>
/// <param name="Nodes">The number of running nodes; 0 if that is not known yet.</param>
internal sealed record ConnectionShare(int ServerConnections, int Nodes)
{
    /// <summary>One connection for the health check, and two for statements, so that one slow statement does not stop the node.</summary>
    public const int Min = 3;

    public const int Max = 12;

    /// <summary>The connections that PostgreSQL reserves for superusers by default. The shares leave room for them.</summary>
    public const int UsualReserve = 3;

    private const int MinForOtherClients = UsualReserve + 2;

    /// <summary>The connections for Mesh's own statements and the health check. The nodes divide half of the server.</summary>
    public int Own => Nodes == 0 ? Min : Math.Clamp(ServerConnections / 2 / Nodes, Min, Max);

    /// <summary>Whether the smallest share of all nodes leaves connections to other clients.</summary>
    public bool Fits => Nodes * Min <= Usable;

    private int Usable => Math.Max(0, ServerConnections - Math.Max(MinForOtherClients, ServerConnections / 10));

    /// <summary>Returns the connections that remain for the application's background work on a node, beside Mesh's own.</summary>
    public int GetRemaining(int own) => Math.Max(1, (Usable / Math.Max(1, Nodes)) - own);
}
