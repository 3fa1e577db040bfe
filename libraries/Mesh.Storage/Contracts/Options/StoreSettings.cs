namespace Mesh.Storage;

/// <summary>The names of settings, as messages recommend them.</summary>
internal static class StoreSettings
{
    /// <summary>The setting for PostgreSQL in each mode. Replicas that set <c>mesh.state.postgres</c> would each form a cluster.</summary>
    public const string Postgres = "mesh.cluster.postgres (in code, UsePostgresCluster), or mesh.state.postgres if the nodes have seeds";
}
