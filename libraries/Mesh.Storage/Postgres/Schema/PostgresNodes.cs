using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>The table <c>mesh_node</c> in PostgreSQL.</summary>
internal sealed class PostgresNodes(PostgresConnections connections) : INodeTable
{
    /// <summary>The oid of the schema that has the other tables. The search path may also contain the tables of another cluster.</summary>
    public const string Schema = "(select relnamespace from pg_class where oid = 'mesh_message'::regclass)";

    /// <summary>PL/pgSQL that creates the table.</summary>
    public const string Create = $$"""
        execute format($table$ create table if not exists %s.mesh_node ( -- the nodes that use these tables
          id          text primary key,           -- name#incarnation
          address     text not null,
          certificate bytea,                      -- SHA-256; null if the node has seeds
          cluster     text,
          leader      text,                       -- the cluster leader that the node sees
          services    text[] not null default '{}', -- the services whose state the node stores
          born        timestamptz not null default clock_timestamp(),
          seen        timestamptz not null default clock_timestamp()
        ) $table$, {{Schema}}::regnamespace);
        """;

    /// <summary>A lost write is repeated within a second, so it need not wait for the disk or for a standby.</summary>
    private const string Unsynced = PostgresStatements.Unsynced;

    private const string Write = $"""
        {Unsynced}
        insert into mesh_node (id, address, cluster, services, certificate, leader)
        select $1, $2, nullif($3, ''), $4, decode(nullif($5, ''), 'hex'), nullif($6, '') from unsynced
            on conflict (id) do update set cluster = excluded.cluster, leader = excluded.leader, seen = clock_timestamp()
        """;

    private const string List = """
        select id, address, cluster, case when id <> all($1) then services end,
               extract(epoch from clock_timestamp() - seen)::float8, encode(certificate, 'hex'), leader
          from mesh_node order by born, id
        """;

    private const string Remove = $"{Unsynced} delete from mesh_node using unsynced where id = $1";

    /// <summary>A row from the future was written before the clock was set back.</summary>
    private const string RemoveExpired =
        $"{Unsynced} delete from mesh_node using unsynced where abs(extract(epoch from clock_timestamp() - seen)) >= $1";

    /// <summary>Begins the element of <c>services</c> that has the cluster's name. A further column would need the owner of the table.</summary>
    private const string NamePrefix = "$cluster:";

    private const string ApplicationPrefix = "$application:";

    /// <summary>The last listing, by node. The services are most of a row and never change, so they are read once.</summary>
    private volatile Dictionary<string, NodeRow> _known = [];

    /// <inheritdoc/>
    public Task WriteAsync(NodeRow row)
    {
        string[] services = [.. row.Services, .. Mark(ApplicationPrefix, row.Application), .. Mark(NamePrefix, row.ClusterName)];
        return ExecuteAsync(Write, row.Id, row.Address, row.Cluster ?? "", services, row.CertificateHash ?? "", row.Leader ?? "");
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<NodeRow>> ListAsync()
    {
        var known = _known;
        var nodes = await RunAsync(List, [known.Keys.ToArray()], rows => ReadNodesAsync(rows, known)).ConfigureAwait(false);
        _known = nodes.ToDictionary(node => node.Id);
        return nodes;
    }

    /// <inheritdoc/>
    public Task RemoveAsync(string id) => ExecuteAsync(Remove, id);

    /// <inheritdoc/>
    public Task RemoveExpiredAsync() => ExecuteAsync(RemoveExpired, NodeRow.ExpiresAfter.TotalSeconds);

    private static async Task<List<NodeRow>> ReadNodesAsync(NpgsqlDataReader rows, Dictionary<string, NodeRow> known)
    {
        var nodes = new List<NodeRow>();
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            var id = rows.GetString(0);
            var (services, name, application) = known.TryGetValue(id, out var row)
                ? (row.Services, row.ClusterName, row.Application)
                : Split(rows.GetFieldValue<string[]>(3));
            nodes.Add(new(id, rows.GetString(1), rows.GetTextOrNull(2), services)
            {
                ClusterName = name,
                Application = application,
                Age = TimeSpan.FromSeconds(rows.GetDouble(4)).Duration(),
                CertificateHash = rows.GetTextOrNull(5),
                Leader = rows.GetTextOrNull(6),
            });
        }

        return nodes;
    }

    private static string[] Mark(string prefix, string? value) => value is null ? [] : [prefix + value];

    private static (IReadOnlyList<string> Services, string? ClusterName, string? Application) Split(string[] stored)
    {
        return ([.. stored.Where(element => !element.StartsWith('$'))], Find(NamePrefix), Find(ApplicationPrefix));

        string? Find(string prefix) => Array.Find(stored, element => element.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];
    }

    private Task<bool> ExecuteAsync(string sql, params object[] values) => RunAsync(sql, values, _ => Task.FromResult(true));

    private async Task<T> RunAsync<T>(string sql, object[] values, Func<NpgsqlDataReader, Task<T>> read)
    {
        try
        {
            return await connections.RunUrgentAsync(
                sql,
                parameters => Array.ForEach(values, value => parameters.Add(SqlCall.CreateParameter(value))),
                read).ConfigureAwait(false);
        }
        catch (DatabaseException exception) when (exception.InnerException is PostgresException { SqlState: PostgresErrorCodes.UndefinedTable })
        {
            throw new DatabaseException(exception.Fault, $"the table mesh_node does not exist. {PostgresFaults.ScriptAdvice}", exception);
        }
    }
}
