using System.Data.Common;
using Mesh.Keys;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Counts the connections that background work opens through a context in the node's budget. Other code is not affected.</summary>
internal sealed class BudgetInterceptor : DbConnectionInterceptor
{
    public static BudgetInterceptor Instance { get; } = new();

    /// <summary>A synchronous open does not wait, because hundreds of waiting steps would block as many threads.</summary>
    public override InterceptionResult ConnectionOpening(DbConnection connection, ConnectionEventData eventData, InterceptionResult result)
    {
        FindLease(connection, eventData)?.OpenNow(connection);
        return result;
    }

    public override async ValueTask<InterceptionResult> ConnectionOpeningAsync(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
    {
        if (FindLease(connection, eventData) is { } lease)
        {
            await lease.OpenAsync(connection, cancellationToken).ConfigureAwait(false);
        }

        return result;
    }

    public override void ConnectionClosed(DbConnection connection, ConnectionEndEventData eventData) => Close(connection);

    public override Task ConnectionClosedAsync(DbConnection connection, ConnectionEndEventData eventData) => CloseAsync(connection);

    public override void ConnectionDisposed(DbConnection connection, ConnectionEndEventData eventData) => Close(connection);

    public override Task ConnectionDisposedAsync(DbConnection connection, ConnectionEndEventData eventData) => CloseAsync(connection);

    public override void ConnectionFailed(DbConnection connection, ConnectionErrorEventData eventData) => Close(connection);

    public override Task ConnectionFailedAsync(
        DbConnection connection, ConnectionErrorEventData eventData, CancellationToken cancellationToken = default) => CloseAsync(connection);

    private static ConnectionLease? FindLease(DbConnection connection, ConnectionEventData eventData)
    {
        if (connection is not NpgsqlConnection || eventData.Context is not { } context || ConnectionLease.Current is not { } lease)
        {
            return null;
        }

        lease.Budget.AddOtherPool(context.GetType(), () => new NpgsqlConnectionStringBuilder(connection.ConnectionString).MaxPoolSize);
        return lease;
    }

    private static void Close(DbConnection connection) => ConnectionLease.Current?.Close(connection);

    private static Task CloseAsync(DbConnection connection)
    {
        Close(connection);
        return Task.CompletedTask;
    }
}
