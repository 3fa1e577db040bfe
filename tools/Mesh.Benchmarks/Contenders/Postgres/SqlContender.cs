using Npgsql;

namespace Mesh.Benchmarks.Contenders.Postgres;

/// <summary>
/// What the database alone can do: the process that calls reads or updates the row of a key itself. The other processes do nothing.
/// </summary>
internal sealed class SqlContender(bool reads) : IContender
{
    private const string Tables = "create table orders (key text primary key, version bigint not null, state json not null)";

    internal static SqlContender Update { get; } = new(reads: false);

    internal static SqlContender Select { get; } = new(reads: true);

    /// <inheritdoc/>
    public string Name => reads ? "postgres-select" : "postgres";

    /// <inheritdoc/>
    public string Description =>
        $"no runtime: {(reads ? "select" : "update")} … where key = … by Npgsql {Versions.Of<NpgsqlConnection>()}, prepared, "
        + $"a connection for each request in flight, at most {SqlNode.MaxConnections}";

    /// <inheritdoc/>
    public IDisposable Prepare(ContenderPlace place) => new ClusterDatabase(place, Tables);

    /// <inheritdoc/>
    public Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation) =>
        Task.FromResult<IContenderNode>(new SqlNode(ClusterDatabase.ConnectionTo(place), isCaller: place.Index == 0, reads));
}
