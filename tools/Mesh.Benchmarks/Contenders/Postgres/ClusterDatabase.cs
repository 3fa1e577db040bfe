using Npgsql;

namespace Mesh.Benchmarks.Contenders.Postgres;

/// <summary>A database for one cluster. Disposal drops it.</summary>
internal sealed class ClusterDatabase : IDisposable
{
    private readonly string _name;

    /// <param name="place">The cluster.</param>
    /// <param name="tables">Creates what the contender does not create itself.</param>
    internal ClusterDatabase(ContenderPlace place, string? tables = null)
        : this(NameOf(place), tables)
    {
    }

    /// <param name="name">The database's name.</param>
    /// <param name="tables">Creates what the contender does not create itself.</param>
    internal ClusterDatabase(string name, string? tables = null)
    {
        _name = name;
        Execute("postgres", $"create database {_name}");
        if (tables is not null)
        {
            Execute(_name, tables);
        }

        Execute(_name, "checkpoint"); // so that none has to write what the one before it has left
    }

    internal string ConnectionString => ConnectionTo(_name);

    /// <summary>The connection string for the processes of a cluster.</summary>
    internal static string ConnectionTo(ContenderPlace place) => ConnectionTo(NameOf(place));

    internal void Execute(string sql) => Execute(_name, sql);

    public void Dispose() => Execute("postgres", $"drop database {_name} with (force)");

    private static string NameOf(ContenderPlace place) => $"cluster_{place.BasePort}";

    private static string ConnectionTo(string database) => $"{BenchmarkServer.Address};Database={database}";

    private static void Execute(string database, string sql)
    {
        using var connection = new NpgsqlConnection($"{ConnectionTo(database)};Pooling=false;Command Timeout=60");
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        command.ExecuteNonQuery();
    }
}
