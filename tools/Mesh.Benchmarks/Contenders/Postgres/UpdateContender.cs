using Npgsql;

namespace Mesh.Benchmarks.Contenders.Postgres;

/// <summary>
/// What the database alone can do: the process that calls updates the row of a key itself, and commits. The other processes do nothing.
/// </summary>
internal sealed class UpdateContender : IContender
{
    private const string Tables = "create table orders (key text primary key, version bigint not null, state json not null)";

    /// <inheritdoc/>
    public string Name => "postgres";

    /// <inheritdoc/>
    public string Description { get; } =
        $"no runtime: update … where key = … by Npgsql {Versions.Of<NpgsqlConnection>()}, prepared, a connection for each request in flight, at most"
        + $" {UpdateNode.MaxConnections}";

    /// <inheritdoc/>
    public IDisposable Prepare(ContenderPlace place) => new ClusterDatabase(place, Tables);

    /// <inheritdoc/>
    public Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation) =>
        Task.FromResult<IContenderNode>(new UpdateNode(ClusterDatabase.ConnectionTo(place), isCaller: place.Index == 0));
}
