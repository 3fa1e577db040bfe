using Mesh.Storage.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Storage.Tests;

/// <summary>What holds for many keys at once, and while somebody else blocks the database.</summary>
public abstract class StoreWaitingContract : StoreTest
{
    private protected StoreWaitingContract(TestDatabase database)
        : base(database)
    {
    }

    [StoreFact]
    public async Task BeyondTheBoundCommitsAreTurnedAwayAtOnce()
    {
        await ReopenAsync(new StoreOptions { MaxWaiting = 2, Clock = new FakeTimeProvider() }); // the group under way does not take long
        var keys = await ClaimAsync(3);
        var late = await ClaimAsync("late");
        Task<CommitOutcome>[] commits;
        await using (await Beside.BlockAsync())
        {
            commits = [.. keys.Select(key => CommitAsync(key, "1"))];

            var result = await Store.CommitAsync(new KeyCommit { Before = late }, default);

            Assert.Equal(CommitOutcome.Unavailable, result.Outcome);
            Mentions.All(result.Detail, "account/late", "2 operations are already waiting", "busy");
        }

        Assert.All(await Task.WhenAll(commits), outcome => Assert.Equal(CommitOutcome.Committed, outcome));
    }

    [StoreFact]
    public async Task ACommitThatHasNotBegunAtItsDeadlineNeverTakesPlace()
    {
        await ReopenAsync(new StoreOptions { Clock = new FakeTimeProvider() }); // the group under way does not take long
        var early = await ClaimAsync("early");
        var late = await ClaimAsync("late");
        using var deadline = new CancellationTokenSource();
        Task<CommitOutcome> commit;
        await using (await Beside.BlockAsync())
        {
            commit = CommitAsync(early, "1", deadline.Token);
            var waiting = CommitAsync(late, "1", deadline.Token);

            await deadline.CancelAsync();

            Assert.Equal(CommitOutcome.Unavailable, await waiting);
        }

        Assert.Equal(CommitOutcome.Committed, await commit);
        Assert.Null(await ReadAsync("late"));
    }

    [StoreFact]
    public async Task NoCommitIsLostOrDoneTwiceWhileOwnersChange()
    {
        const int Keys = 20, Owners = 6, Commits = 60;
        var stores = new List<StateStore> { Store };
        while (Beside.IsShared && stores.Count < 3)
        {
            stores.Add(await OpenAsync());
        }

        var committed = await Task.WhenAll(Enumerable.Range(0, Owners).Select(async owner =>
        {
            var random = new Random(owner);
            var store = stores[owner % stores.Count];
            var counts = new int[Keys];
            for (var commit = 0; commit < Commits; commit++)
            {
                var key = random.Next(Keys);
                counts[key] += await IncrementAsync(store, Key($"{key}"), random) ? 1 : 0;
            }

            return counts;
        }));

        for (var key = 0; key < Keys; key++)
        {
            Assert.Equal($"{committed.Sum(counts => counts[key])}", await ReadAsync($"{key}") ?? "0");
        }

        Assert.Equal((long)committed.Sum(counts => counts.Sum()), await Beside.QueryAsync("select count(*) from mesh_message"));
        Assert.InRange(committed.Sum(counts => counts.Sum()), Owners * Commits / 2, Owners * Commits);
    }

    private static async Task<bool> IncrementAsync(StateStore store, DurableKey key, Random random)
    {
        var claimed = await store.ClaimAsync(key, default);
        var count = claimed.Stored.State is { } state ? int.Parse(Text(state)!, null) : 0;
        var result = await store.CommitAsync(
            new KeyCommit
            {
                Before = new KeyVersion(key, claimed.Claim, claimed.Stored.Version),
                State = Json($"{count + 1}"),
                Sent = [new OutgoingMessage(Key($"{random.Next()}"), "count", Json("1"))],
            },
            default);
        Assert.True(result.Outcome is CommitOutcome.Committed or CommitOutcome.ClaimLost, $"{result}");
        return result.Outcome == CommitOutcome.Committed;
    }

    private Task<KeyVersion[]> ClaimAsync(int count) => Task.WhenAll(Enumerable.Range(0, count).Select(number => ClaimAsync($"{number}")));
}
