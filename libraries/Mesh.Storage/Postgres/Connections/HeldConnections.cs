using System.Data;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Counts the connections that the stores of this process have taken from Npgsql's pools. Thread-safe.</summary>
/// <remarks>
/// A store keeps its idle connections, so Npgsql's metrics report them as used. The counts are static because those metrics also cover the
/// whole process.
/// </remarks>
internal static class HeldConnections
{
    private static readonly Lock Gate = new();
    private static readonly Dictionary<string, int> ByPool = [];

    /// <summary>Returns the name that Npgsql gives to a pool, unless the application names the pool.</summary>
    public static string GetPoolName(string connectionString) =>
        new NpgsqlConnectionStringBuilder(connectionString) { Password = null }.ConnectionString;

    /// <summary>Returns the number of connections that the stores hold.</summary>
    /// <param name="pool">A result of <see cref="GetPoolName"/>; null for all pools.</param>
    public static int Count(string? pool)
    {
        lock (Gate)
        {
            return pool is null ? ByPool.Values.Sum() : ByPool.GetValueOrDefault(pool);
        }
    }

    /// <summary>Counts an open connection until it is closed or lost.</summary>
    public static void Add(string pool, NpgsqlConnection connection)
    {
        var isCounted = true;
        Change(pool, 1);
        connection.StateChange += (_, _) => Remove();
        if (connection.State != ConnectionState.Open)
        {
            Remove(); // Npgsql's keepalive can close the connection before the handler is added
        }

        void Remove()
        {
            if (Interlocked.Exchange(ref isCounted, false))
            {
                Change(pool, -1);
            }
        }
    }

    private static void Change(string pool, int change)
    {
        lock (Gate)
        {
            if ((ByPool[pool] = ByPool.GetValueOrDefault(pool) + change) == 0)
            {
                ByPool.Remove(pool);
            }
        }
    }
}
