using System.Collections.Immutable;
using System.Net.Sockets;
using Mesh.Administration;

namespace Mesh.Node.Startup;

/// <summary>Runs the nodes of this process, from the first start to the last stop.</summary>
internal sealed class NodeGroup : IAsyncDisposable
{
    private static readonly TimeSpan PrintTimeout = TimeSpan.FromSeconds(5);

    private readonly ImmutableArray<NodeHost> _hosts;
    private readonly TextWriter _out;
    private readonly TextWriter _error;

    private NodeGroup(ImmutableArray<NodePlan> plans, TextWriter output, TextWriter error, NodeCustomization? extras)
    {
        _hosts = [.. plans.Select(plan => new NodeHost(plan, extras))];
        _out = output;
        _error = error;
    }

    /// <summary>Runs the nodes until they are asked to stop, or until all have ended by themselves.</summary>
    /// <param name="plans">The nodes.</param>
    /// <param name="reload">Reloads their configuration; null when there is nothing to reload.</param>
    /// <param name="output">Receives messages for people.</param>
    /// <param name="error">Receives errors.</param>
    /// <param name="extras">Customization beyond the configuration.</param>
    /// <returns>The process's exit code: the worst of its nodes.</returns>
    internal static async Task<int> RunAsync(
        ImmutableArray<NodePlan> plans, Reload? reload, TextWriter output, TextWriter error, NodeCustomization? extras = null)
    {
        using var signals = new StopSignals();
        var group = new NodeGroup(plans, output, error, extras);
        await using (group.ConfigureAwait(false))
        {
            await group.AnnounceAsync(StartupGreeting.Starting(plans), StartupGreeting.LogStart).ConfigureAwait(false);
            if (plans[0].Unread is { IsEmpty: false } unread)
            {
                group._hosts[0].LogOf("Mesh.Node").VariablesUnread(string.Join("; ", unread));
            }

            if (await group.StartAsync(signals.StopRequested).ConfigureAwait(false) is { } failed)
            {
                return failed;
            }

            reload?.OnStarted(group._hosts);
            using var watching = new CancellationTokenSource();
            var greeting = group.AnnounceReadyAsync(watching.Token);
            await Task.WhenAny(signals.StopRequested, Task.WhenAll(group._hosts.Select(group.WatchAsync))).ConfigureAwait(false);
            reload?.OnStopping();
            await watching.CancelAsync().ConfigureAwait(false);
            await greeting.ConfigureAwait(false);
            return await StopAsync(group._hosts).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Starts the nodes one after the other. If one fails, those before it leave again.</summary>
    /// <returns>Null when all have started; otherwise the exit code of the process.</returns>
    private async Task<int?> StartAsync(Task stopAsked)
    {
        _ = stopAsked.ContinueWith(
            _ => Array.ForEach([.. _hosts], host => host.AbandonStart()),
            CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        for (var started = 0; started < _hosts.Length; started++)
        {
            try
            {
                await _hosts[started].StartAsync().ConfigureAwait(false);
            }
            catch (Exception fault) // any failure to start ends the process, with a message
            {
                if (_hosts[started].Runtime.Lifecycle.Ending is { } end)
                {
                    // The node ended itself while it was starting, and its start failed because of that.
                    await PrintAsync(_error, $"{_hosts[started].Plan.Name}: {end.Why}").ConfigureAwait(false);
                    await StopAsync(_hosts[..started]).ConfigureAwait(false);
                    return end.ExitCode;
                }

                var isPort = fault.GetBaseException() is SocketException;
                var isService = fault is MeshConfigurationException; // its actors are running already, so it stops like the others
                var isKnown = isPort || isService;
                var why = isKnown ? fault.GetBaseException().Message : fault.ToString();
                await PrintAsync(_error, $"{_hosts[started].Plan.Name} could not start: {why}").ConfigureAwait(false);
                await StopAsync(_hosts[..(isService ? started + 1 : started)]).ConfigureAwait(false);
                return isKnown ? ExitCode.BadConfiguration : ExitCode.Removed;
            }
        }

        return null;
    }

    /// <summary>Reports a node that ends by itself; the others continue.</summary>
    private async Task WatchAsync(NodeHost host)
    {
        await host.Ended.ConfigureAwait(false);
        var code = await host.StopAsync().ConfigureAwait(false);
        if (code != ExitCode.Stopped)
        {
            var why = host.EndReason ?? "the node was removed from the cluster, or could not continue. See its log for the cause.";
            await PrintAsync(_error, $"{host.Plan.Name}: {why}").ConfigureAwait(false);
        }
    }

    private async Task AnnounceReadyAsync(CancellationToken cancellation)
    {
        if (await AreReadyAsync(cancellation).ConfigureAwait(false))
        {
            await AnnounceAsync(StartupGreeting.Ready(_hosts[0].Plan), (log, _) => log.NodeReady()).ConfigureAwait(false);
        }
    }

    /// <summary>Prints lines for people. If the log is for programs, each node logs an event instead.</summary>
    private async Task AnnounceAsync(IEnumerable<string> lines, Action<ILogger, NodePlan> tell)
    {
        if (_hosts[0].Plan.Options.Log.IsJson)
        {
            foreach (var host in _hosts)
            {
                tell(host.LogOf("Mesh.Node"), host.Plan);
            }

            return;
        }

        await PrintAsync(_out, lines).ConfigureAwait(false);
    }

    /// <summary>Prints, but gives up waiting: while nobody reads standard output, the console's lock holds up standard error too.</summary>
    private static async Task PrintAsync(TextWriter writer, params IEnumerable<string> lines)
    {
        var printing = Task.Factory.StartNew(
            () => Array.ForEach([.. lines], writer.WriteLine), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await printing.WaitAsync(PrintTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (printing.IsFaulted)
        {
            await printing.ConfigureAwait(false);
        }
    }

    private async Task<bool> AreReadyAsync(CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        try
        {
            while (!_hosts.All(host => host.State.Readiness.IsReadyAndLinked()))
            {
                await timer.WaitForNextTickAsync(cancellation).ConfigureAwait(false);
            }

            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Stops the nodes one by one, the last started first: nodes that leave at the same time wait for each other.</summary>
    /// <returns>The worst of their exit codes.</returns>
    private static async Task<int> StopAsync(ImmutableArray<NodeHost> hosts)
    {
        var worst = ExitCode.Stopped;
        foreach (var host in hosts.Reverse())
        {
            worst = Math.Max(worst, await host.StopAsync().ConfigureAwait(false));
        }

        return worst;
    }
}
