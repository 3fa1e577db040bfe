using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Mesh.EntityFrameworkCore.Creation;

/// <summary>Hides Mesh's tables from <c>EnsureCreated</c>, which creates nothing in a database that has any table.</summary>
/// <remarks>The interceptor changes the query of <c>NpgsqlDatabaseCreator.HasTables</c>, because that class is not a public API.</remarks>
internal sealed class EnsureCreatedInterceptor : DbCommandInterceptor
{
    private const string Selection = "SELECT CASE WHEN COUNT(*) = 0 THEN FALSE ELSE TRUE END";
    private const string Condition = "cls.relkind IN (";
    private const string WithoutMesh =
        "cls.relname !~ '^mesh_(schema|state|message|reply|answer|origin|node|inbox|outbox|collection|entry|cleared|index|job_end)(_|$)' AND ";

    public static EnsureCreatedInterceptor Instance { get; } = new();

    public override InterceptionResult<object> ScalarExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<object> result)
    {
        if (command.CommandText.StartsWith(Selection, StringComparison.Ordinal))
        {
            command.CommandText = command.CommandText.Replace(Condition, WithoutMesh + Condition, StringComparison.Ordinal);
        }

        return result;
    }

    public override ValueTask<InterceptionResult<object>> ScalarExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<object> result, CancellationToken cancellationToken = default) =>
        new(ScalarExecuting(command, eventData, result));
}
