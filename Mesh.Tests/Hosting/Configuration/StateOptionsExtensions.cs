using Mesh.Keys;
using Mesh.Storage.Postgres;
using Mesh.Storage.Sqlite;

namespace Mesh.Tests.Hosting;

internal static class StateOptionsExtensions
{
    /// <summary>Returns the directory or the connection string of the store; empty if there is no store.</summary>
    public static string GetLocation(this StateOptions state) => state.Provider switch
    {
        SqliteStoreProvider sqlite => sqlite.Directory,
        PostgresStoreProvider postgres => postgres.ConnectionString,
        _ => "",
    };
}
