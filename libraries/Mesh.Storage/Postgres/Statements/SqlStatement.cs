using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>A statement that can run alone or in a pipeline.</summary>
/// <param name="Sql">The text.</param>
/// <param name="AddParameters">Adds the parameters.</param>
/// <param name="ReadAsync">Reads all rows.</param>
internal readonly record struct SqlStatement<T>(
    string Sql, Action<NpgsqlParameterCollection> AddParameters, Func<NpgsqlDataReader, Task<T>> ReadAsync);
