using System.Diagnostics;
using System.Globalization;
using Mesh.Faults.Databases;
using Mesh.Faults.Monitoring;
using Mesh.Faults.Networks;
using Mesh.Faults.Processes;

namespace Mesh.Faults.Scenarios;

/// <summary>Runs scenarios one after the other.</summary>
/// <param name="network">The prefix of the network namespaces in which to run; null for the loopback.</param>
/// <param name="without">The safeguards that are switched off, separated by commas.</param>
/// <param name="isShort">Whether to run with less load and shorter waits.</param>
/// <param name="folder">The folder for records, histories and logs.</param>
/// <param name="keepsAll">Whether to keep those of successful scenarios, too.</param>
internal sealed class ScenarioRunner(string? network, string without, bool isShort, string folder, bool keepsAll)
{
    private int _runs;

    /// <summary>How long scenarios last that have no end of their own; null for their default.</summary>
    internal TimeSpan? For { get; init; }

    /// <summary>The seed of random faults.</summary>
    internal int Seed { get; init; } = 1;

    /// <summary>The number of messages, jobs or workflows in a backlog; null for the scenario's default.</summary>
    internal int? Size { get; init; }

    /// <summary>Returns what a scenario needs and this machine lacks. Unless that is nothing, the scenario has to be reported as skipped.</summary>
    internal Needs MissingFor(Scenario scenario) => scenario.Needs & ~(
        (network is null ? 0 : Needs.Network)
        | (ScenarioDatabase.IsInstalled ? Needs.Postgres : 0)
        | (PrometheusServer.IsInstalled ? Needs.Prometheus : 0)
        | (PgBouncer.IsInstalled ? Needs.PgBouncer : 0)
        | (scenario.Needs.HasFlag(Needs.Docker) && network is null && NodeContainer.IsAvailable ? Needs.Docker : 0)
        | (MovableClock.CanBeMade ? Needs.Compiler : 0));

    /// <summary>Runs a scenario. One that throws gets a broken promise in its result.</summary>
    internal async Task<ScenarioResult> RunAsync(Scenario scenario)
    {
        var time = Stopwatch.StartNew();
        var own = Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"{scenario.Row}-{Environment.ProcessId}-{++_runs}"));
        if (Directory.Exists(own))
        {
            Directory.Delete(own, recursive: true);
        }

        Directory.CreateDirectory(own);
        INodeNetwork nodeNetwork = network is null ? new LoopbackNetwork() : new NamespaceNetwork(network);
        var context = new ScenarioContext(nodeNetwork, own, without, isShort) { For = For, Seed = Seed, Size = Size };
        await using (context.ConfigureAwait(false))
        {
            try
            {
                await scenario.Run(context).ConfigureAwait(false);
            }
            catch (Exception exception) // reported as a broken promise, so that the next scenario can run
            {
                await context.ReportExceptionAsync("the scenario runs to completion", exception).ConfigureAwait(false);
            }
        }

        var result = new ScenarioResult(scenario, context.Promises, time.Elapsed, own) { HasThrown = context.HasThrown };
        if (!result.IsGood || keepsAll)
        {
            return result;
        }

        Directory.Delete(own, recursive: true);
        return result with { Folder = null };
    }
}
