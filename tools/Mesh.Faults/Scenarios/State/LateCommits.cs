using Mesh.Faults.Bank;
using Mesh.Faults.Databases;
using Mesh.Faults.Processes;

namespace Mesh.Faults.Scenarios;

/// <summary>
/// Kills a node while its commits are on their way to the database, and lets them arrive when other nodes have its accounts. Only then callers
/// repeat their requests, and ask what the accounts have.
/// </summary>
internal static class LateCommits
{
    private const int LoadedAfter = 3; // an account that is only read is loaded when it is read again
    private const int RemovedWithin = 30;

    /// <param name="context">The run.</param>
    /// <param name="cluster">The nodes.</param>
    /// <param name="node">The node to kill.</param>
    /// <param name="relay">Its way to the database.</param>
    /// <param name="book">The accounts.</param>
    /// <param name="id">The first part of the ids of its requests.</param>
    internal static async Task CauseAsync(
        ScenarioContext context, Cluster cluster, FaultyNode node, DatabaseRelay relay, BankBook book, string id)
    {
        var (own, other) = (node.Number - 1, node.Number); // turns: through this node first, and through another one
        var (receiver, senders) = (BankBook.QuietKeys[0], BankBook.QuietKeys[1..]);
        var first = await Task.WhenAll(senders.Select(key => book.PayAsync(key, receiver, BankBook.LeastCents, $"{id}-first-{key}", other)));
        string[] keys = [.. first.Where(paid => paid.Node == node.Name).Select(paid => paid.Payment.From)];

        relay.HoldRequestsWith("\"from\":\"quiet-"); // in the messages that such a commit sends
        var arrived = new TaskCompletionSource();
        var paying = Task.WhenAll(keys.Select(key => book.PayAsync(key, receiver, BankBook.LeastCents, $"{id}-{key}", own, arrived.Task)));
        while (!relay.IsHolding && !paying.IsCompleted)
        {
            await context.DelayAsync(0.01);
        }

        await context.KillAsync(node);

        // Until it is removed, whoever answers in its place compares each read with the store.
        await cluster.AgreeWithinAsync(RemovedWithin, cluster.But(node));
        for (var time = 0; time < LoadedAfter; time++)
        {
            await Task.WhenAll(keys.Select(key => book.ShowAsync(key, other)));
        }

        relay.Release();
        await relay.WaitUntilClosedAsync(context.Patience);
        arrived.SetResult();
        foreach (var (payment, _) in await paying)
        {
            await book.ShowAsync(payment.From, other);
        }
    }
}
