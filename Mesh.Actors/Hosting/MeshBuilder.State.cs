namespace Mesh;

/// <content>Where the state of typed services is stored.</content>
public sealed partial class MeshBuilder
{
    /// <summary>
    /// Keeps the <see cref="IState{T}"/> of typed services in PostgreSQL, so that it outlives nodes. The tables are created when a node starts.
    /// </summary>
    /// <param name="connectionString">That of Npgsql, such as <c>Host=db;Database=shop;Username=shop;Password=…</c>. The deployment's
    /// configuration, <c>mesh.state.postgres</c>, wins over it.</param>
    /// <exception cref="InvalidOperationException">The node has got its whole configuration already.</exception>
    /// <exception cref="ArgumentNullException">There is no connection string.</exception>
    public MeshBuilder UsePostgres(string connectionString) => Set(
        "mesh.state.postgres",
        connectionString ?? throw new ArgumentNullException(
            nameof(connectionString), "The connection string is null; one such as \"Host=db;Database=shop;Username=shop\" is wanted."));
}
