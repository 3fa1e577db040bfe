using Npgsql;

namespace Mesh.Faults.Databases;

/// <summary>Another client of a database. It opens a new connection each second, and counts the connections of a role.</summary>
internal sealed class ConnectionProbe : IAsyncDisposable
{
    private readonly PeriodicTimer _timer = new(TimeSpan.FromSeconds(1));
    private readonly Task _probing;

    internal ConnectionProbe(string connectionString, string countedRole) =>
        _probing = ProbeAsync($"{connectionString};Pooling=false", countedRole);

    internal int Attempts { get; private set; }

    internal int Failures { get; private set; }

    internal string? FirstFailure { get; private set; }

    internal long MostConnections { get; private set; }

    /// <summary>Stops after the current attempt. The results are then final.</summary>
    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _probing;
    }

    private async Task ProbeAsync(string connectionString, string countedRole)
    {
        do
        {
            Attempts++;
            try
            {
                await using var connection = new NpgsqlConnection(connectionString);
                await connection.OpenAsync();
                await using var count = new NpgsqlCommand($"select count(*) from pg_stat_activity where usename = '{countedRole}'", connection);
                MostConnections = Math.Max(MostConnections, (long)(await count.ExecuteScalarAsync())!);
            }
            catch (Exception exception) when (exception is NpgsqlException or TimeoutException)
            {
                Failures++;
                FirstFailure ??= exception.Message;
            }
        }
        while (await _timer.WaitForNextTickAsync());
    }
}
