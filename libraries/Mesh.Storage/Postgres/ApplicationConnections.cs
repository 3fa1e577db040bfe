using System.Runtime.CompilerServices;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Remembers what Mesh has learned about the physical connections of the application's pools. Thread-safe.</summary>
internal sealed class ApplicationConnections
{
    private readonly ConditionalWeakTable<object, ApplicationConnection> _known = [];
    private volatile bool _mayPrepare = true;

    /// <summary>
    /// Whether commits are prepared. That ends when Npgsql refuses to prepare, or when a prepared statement has disappeared, for example
    /// because the application runs <c>DISCARD ALL</c>.
    /// </summary>
    public bool MayPrepare
    {
        get => _mayPrepare;
        set => _mayPrepare = value;
    }

    /// <summary>Returns the record of an open connection.</summary>
    /// <remarks>Npgsql does not expose a physical connection, but keeps one dictionary of server parameters for each.</remarks>
    public ApplicationConnection Get(NpgsqlConnection connection) => _known.GetValue(connection.PostgresParameters, static _ => new());
}

/// <summary>One physical connection of the application. Only the transaction that holds the connection uses this object.</summary>
internal sealed class ApplicationConnection
{
    /// <summary>The count of outages when the connection's latest transaction began, if that transaction was committed.</summary>
    public long? TrustedAt { get; set; }

    /// <summary>Whether the connection reaches the server without a pooler.</summary>
    public bool IsDirect { get; set; }

    /// <summary>The commit statements that are prepared on the connection.</summary>
    public HashSet<string> Prepared { get; } = [];
}
