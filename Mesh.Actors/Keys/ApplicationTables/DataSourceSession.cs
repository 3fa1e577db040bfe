using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.Keys;

/// <summary>A connection from the application's data source. A scoped service.</summary>
/// <param name="services">
/// Supplies the data source. The data source is not a constructor parameter, because most applications do not register one.
/// </param>
internal sealed class DataSourceSession(IServiceProvider services) : ITableSession, IAsyncDisposable
{
    private NpgsqlConnection? _connection;

    public async ValueTask<DbConnection> OpenAsync(CancellationToken cancellationToken) =>
        _connection = await services.GetRequiredService<NpgsqlDataSource>().OpenConnectionAsync(cancellationToken).ConfigureAwait(false);

    public ValueTask DisposeAsync() => _connection?.DisposeAsync() ?? default;
}
