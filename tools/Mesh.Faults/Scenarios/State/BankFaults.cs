using System.Collections.Concurrent;
using System.Collections.Immutable;
using Mesh.Faults.Bank;
using Mesh.Faults.Databases;
using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>Causes the faults of the bank, one after the other. Nodes that have ended are started again.</summary>
/// <param name="context">The run.</param>
/// <param name="cluster">The nodes.</param>
/// <param name="database">The database.</param>
/// <param name="relays">The way of each node to it.</param>
/// <param name="book">The accounts; null if there are none, and no late commits are caused.</param>
internal sealed class BankFaults(
    ScenarioContext context, Cluster cluster, ScenarioDatabase database, ImmutableArray<DatabaseRelay> relays, BankBook? book)
{
    private const double RemovedAfter = 16;
    private const double BackWithin = 90;

    /// <summary>
    /// In the message that a reminder sends. Its commit has neither a caller's reply nor a consumed message, by which a second one would be known.
    /// </summary>
    private static readonly string ReminderMessage = $"\"cents\":{Account.ReminderCents}}}";

    private readonly ConcurrentDictionary<FaultyNode, bool> _held = new(); // nodes that must stay down for a while
    private readonly List<BankFault> _done = [];

    /// <summary>A text in the commits after which connections are cut.</summary>
    internal string CutAfter { get; init; } = ReminderMessage;

    /// <summary>Runs right before each fault.</summary>
    internal Func<Task> BeforeEach { get; init; } = () => Task.CompletedTask;

    /// <summary>Causes faults until the time is up, each kind at least once, and promises that the cluster recovers from each.</summary>
    internal async Task RunAndPromiseAsync(IReadOnlyCollection<BankFaultKind> kinds, TimeSpan lasts)
    {
        var isWhole = await RunAsync(kinds, lasts);
        context.Promise(
            $"seed {context.Seed}: the cluster recovers after each fault",
            isWhole,
            string.Join(", ", _done.CountBy(fault => fault.Kind).Select(kind => $"{kind.Value} {kind.Key}")));
    }

    /// <returns>Whether all nodes were one cluster again each time.</returns>
    private async Task<bool> RunAsync(IReadOnlyCollection<BankFaultKind> kinds, TimeSpan lasts)
    {
        context.Supervise(cluster, _held.ContainsKey);
        var until = Monotonic.Now + lasts.Nanoseconds();
        using var faults = BankFault.Draw(new Random(context.Seed), kinds, cluster.Nodes.Length).GetEnumerator();
        var hit = Task.CompletedTask; // the requests that were under way at the last fault of a node
        while ((Monotonic.Now < until || _done.Count < kinds.Count) && faults.MoveNext())
        {
            var fault = faults.Current;
            if (StopsNode(fault.Kind))
            {
                await hit; // a request that is lost with two nodes is taken for their cause, and gets no result: row 24b shows that
                if (!await BecomeWholeAsync())
                {
                    return false; // with two of three nodes away, nobody would answer
                }
            }

            _done.Add(fault);
            await BeforeEach();
            await CauseAsync(fault, cluster[fault.Node], relays[fault.Node - 1]);
            hit = StopsNode(fault.Kind) && book is not null ? book.WhenRequestsEndAsync() : hit;
            await context.DelayAsync(fault.Rest);
        }

        return await BecomeWholeAsync();
    }

    private static bool StopsNode(BankFaultKind kind) => kind is BankFaultKind.Kill or BankFaultKind.KillBeforeAnswers
        or BankFaultKind.LateCommits or BankFaultKind.Freeze or BankFaultKind.LongFreeze or BankFaultKind.Deployment;

    private async Task CauseAsync(BankFault fault, FaultyNode node, DatabaseRelay relay)
    {
        const double Moment = 0.2;
        switch (fault.Kind)
        {
            case BankFaultKind.Kill:
                await context.KillAsync(node);
                break;
            case BankFaultKind.KillBeforeAnswers:
                relay.HoldAnswers();
                await context.DelayAsync(Moment);
                await context.KillAsync(node);
                relay.Release();
                break;
            case BankFaultKind.LateCommits:
                _held[node] = true;
                await LateCommits.CauseAsync(context, cluster, node, relay, book!, $"late-{_done.Count}");
                _held.TryRemove(node, out _);
                break;
            case BankFaultKind.Freeze:
                await context.FreezeAsync(node, fault.Seconds);
                break;
            case BankFaultKind.LongFreeze:
                await context.FreezeAsync(node, RemovedAfter);
                break;
            case BankFaultKind.Deployment:
                foreach (var next in cluster.Nodes)
                {
                    next.Terminate();
                    await next.EndsWithinAsync(TimeSpan.FromSeconds(30));
                    await BecomeWholeAsync();
                }

                break;
            case BankFaultKind.CutOff:
                relay.Hold();
                await context.DelayAsync(fault.Seconds);
                relay.Release();
                break;
            case BankFaultKind.CutConnections:
                await Task.WhenAll(relays.Select(one => one.CutAfterAsync(CutAfter))).WaitAsync(context.Patience);
                break;
            case BankFaultKind.DatabaseRestart or BankFaultKind.DatabaseCrash:
                await database.RestartAsync(isCrash: fault.Kind == BankFaultKind.DatabaseCrash);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(fault), fault.Kind, "Unknown kind of fault.");
        }
    }

    /// <summary>Waits until all nodes are one cluster, and stay so: one that resumes sees only after a moment that it was removed.</summary>
    private async Task<bool> BecomeWholeAsync()
    {
        const double Moment = 1;
        if (await cluster.AgreeWithinAsync(BackWithin, cluster.Nodes) is null)
        {
            return false;
        }

        await context.DelayAsync(Moment);
        return await cluster.AgreeWithinAsync(BackWithin, cluster.Nodes) is not null;
    }
}
