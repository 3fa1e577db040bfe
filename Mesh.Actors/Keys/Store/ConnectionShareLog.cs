using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about the connections to PostgreSQL: 3420 to 3429 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class ConnectionShareLog
{
    [LoggerMessage(
        3420,
        LogLevel.Warning,
        "Too few PostgreSQL connections: {Nodes} nodes need {Needed} connections, and the limit is {MaxConnections}. The server "
        + "may refuse nodes and other clients. Raise max_connections or the connection limit of the role or the database, run fewer nodes, "
        + "or connect through a pooler such as PgBouncer")]
    public static partial void TooFewConnections(this ILogger log, int nodes, int needed, int maxConnections);
}
