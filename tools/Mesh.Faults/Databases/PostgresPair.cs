namespace Mesh.Faults.Databases;

/// <summary>A PostgreSQL and its standby. Nodes know both, and have to find the one that takes writes.</summary>
/// <param name="folder">The folder for their logs.</param>
internal sealed class PostgresPair(string folder) : IAsyncDisposable
{
    /// <summary>The server that takes writes, until <see cref="FailOverAsync"/>.</summary>
    internal ScenarioDatabase Primary { get; private set; } = new(Path.Combine(folder, "primary.log"));

    /// <summary>The server that takes over.</summary>
    internal ScenarioDatabase Standby { get; private set; } = new(Path.Combine(folder, "standby.log"));

    /// <summary>How nodes reach the two.</summary>
    internal string ConnectionString => ScenarioDatabase.ConnectionTo($"{Primary.Host},{Standby.Host}");

    /// <summary>Starts both.</summary>
    /// <param name="isSynchronous">Whether each commit waits for the standby.</param>
    internal async Task StartAsync(bool isSynchronous)
    {
        await Primary.StartAsync().ConfigureAwait(false);
        await Standby.FollowAsync(Primary).ConfigureAwait(false);
        if (isSynchronous)
        {
            await Primary.WaitForStandbyAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Asks the server that takes writes.</summary>
    internal Task<long?> AskAsync(string sql) => Primary.AskAsync(sql);

    /// <summary>Ends the primary at once, and promotes the standby, which may have been away.</summary>
    /// <param name="between">What happens when nobody takes writes.</param>
    internal async Task FailOverAsync(Func<Task> between)
    {
        await Primary.StopAsync(isCrash: true).ConfigureAwait(false);
        await between().ConfigureAwait(false);
        if (!Standby.IsRunning)
        {
            await Standby.StartAsync().ConfigureAwait(false);
        }

        await Standby.PromoteAsync().ConfigureAwait(false);
        (Primary, Standby) = (Standby, Primary);
    }

    public async ValueTask DisposeAsync()
    {
        await Standby.DisposeAsync().ConfigureAwait(false);
        await Primary.DisposeAsync().ConfigureAwait(false);
    }
}
