namespace Mesh.Storage.Sqlite;

/// <summary>The table <c>mesh_node</c> in SQLite. The first write creates it. All its users have the clock of one machine.</summary>
internal sealed class SqliteNodes(SqliteSession writer, SqliteSession reader) : INodeTable
{
    private const string Create = """
        create table if not exists mesh_node (
          id text primary key, address text not null, cluster text not null, services text not null, born real not null, seen real not null)
        """;

    private const string Now = "unixepoch('now', 'subsec')";

    private const string Write = $"""
        insert into mesh_node values ($0, $1, $2, $3, {Now}, {Now})
            on conflict (id) do update set cluster = excluded.cluster, seen = excluded.seen
        """;

    /// <inheritdoc/>
    public Task WriteAsync(NodeRow row) => writer.WriteAsync(isDurable: false, session =>
    {
        session.Execute(Create);
        return session.Execute(Write, row.Id, row.Address, row.Cluster!, string.Join(' ', row.Services));
    });

    /// <inheritdoc/>
    public Task<IReadOnlyList<NodeRow>> ListAsync() => reader.RunAsync<IReadOnlyList<NodeRow>>(session => session.All(
        $"select id, address, cluster, services, abs({Now} - seen) from mesh_node order by born, id",
        row => new NodeRow(row.GetString(0), row.GetString(1), row.GetString(2), row.GetString(3).Split(' '))
        {
            Age = TimeSpan.FromSeconds(row.GetDouble(4)),
        }));

    /// <inheritdoc/>
    public Task RemoveAsync(string id) =>
        writer.WriteAsync(isDurable: false, session => session.Execute("delete from mesh_node where id = $0", id));

    /// <inheritdoc/>
    public Task RemoveExpiredAsync() => writer.WriteAsync(
        isDurable: false, session => session.Execute($"delete from mesh_node where abs({Now} - seen) >= $0", NodeRow.ExpiresAfter.TotalSeconds));
}
