using System.Collections.Concurrent;
using System.Diagnostics;
using Shop.Drills.Support;

namespace AkkaBank.Drills;

/// <summary>Keeps a batch of numbered deposits in flight for each account. Each account has one sending branch.</summary>
public sealed class DepositLoad
{
    /// <summary>The batches of all accounts together stay below a route's <c>queue-limit</c>.</summary>
    private const int BatchSize = 50;

    private readonly IReadOnlyList<NumberedAccount> _accounts;
    private readonly ConcurrentQueue<Batch> _batches = new();
    private readonly Task[] _senders;

    private volatile bool _isStopping;

    public DepositLoad(IReadOnlyList<NumberedAccount> accounts, IReadOnlyList<Branch> branches)
    {
        _accounts = accounts;
        _senders = [.. accounts.Select((account, index) => SendAsync(account, branches[index % branches.Count]))];
    }

    public int Confirmed => _batches.Count * BatchSize;

    public TimeSpan SlowestBatch => _batches.Max(batch => batch.Duration);

    /// <summary>Counts the batches that ran on this node and on another. Their keys moved while messages waited in a route.</summary>
    public int CountSplitBatches(Branch node) => _batches.Count(batch => batch.Nodes.Count > 1 && batch.Nodes.Contains(node.Name));

    /// <summary>Whether the last batch of any account ended on this node.</summary>
    public bool RunsOn(Branch node) => _accounts.Any(account => account.Node == node.Name);

    /// <summary>Waits until some accounts run on the node, or until none does.</summary>
    public Task UntilAsync(Branch node, bool hasAccounts) =>
        UntilAsync($"{node.Name} runs {(hasAccounts ? "some" : "no")} accounts", () => RunsOn(node) == hasAccounts);

    /// <summary>Waits until each account has had one more batch answered.</summary>
    public Task UntilAllAdvanceAsync()
    {
        var before = _accounts.ToDictionary(account => account, account => account.Confirmed);
        return UntilAsync("all accounts advance", () => before.All(pair => pair.Key.Confirmed > pair.Value));
    }

    /// <summary>Waits for a condition, and fails as soon as a reply is wrong.</summary>
    public Task UntilAsync(string description, Func<bool> condition) => Wait.UntilAsync(description, async () =>
    {
        await Task.WhenAll(_senders.Where(sender => sender.IsCompleted));
        return condition();
    });

    public Task StopAsync()
    {
        _isStopping = true;
        return Task.WhenAll(_senders);
    }

    private async Task SendAsync(NumberedAccount account, Branch branch)
    {
        while (!_isStopping)
        {
            var deposits = account.CreateNext(BatchSize);
            var startedAt = Stopwatch.GetTimestamp();
            var replies = await branch.PayInAsync(deposits);
            account.Confirm(deposits, replies);
            _batches.Enqueue(new([.. replies.Select(reply => reply.Node)], Stopwatch.GetElapsedTime(startedAt)));
        }
    }

    private sealed record Batch(HashSet<string> Nodes, TimeSpan Duration);
}
