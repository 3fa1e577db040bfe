using System.Diagnostics;
using Mesh.Tests.Support;
using Shop.Drills.Support;
using Xunit.Abstractions;

namespace AkkaBank.Drills;

public sealed class FaultTests(ITestOutputHelper output) : IAsyncLifetime
{
    /// <summary>The drill has eight steps, so it sends at least 20,000 messages.</summary>
    private const int MinMessagesPerStep = 2_500;

    private const int ExitCodeForRestart = 70;

    /// <summary>
    /// Each commit takes 25 ms. Messages then wait in the routes without saturating the processors, which would starve a starting node.
    /// A fault is also likely to interrupt a commit.
    /// </summary>
    private readonly PostgresServer _postgres = new(["fsync=on", "commit_delay=25000", "commit_siblings=0"]);

    private readonly NumberedAccount[] _accounts = [.. Enumerable.Range(1, 12).Select(number => new NumberedAccount($"account-{number}"))];

    public Task InitializeAsync() => _postgres.InitializeAsync();

    public Task DisposeAsync() => _postgres.DisposeAsync();

    [PostgresFact]
    public async Task Deposits_KillJoinFreezeAndRollingRestart_TakeEffectOnceAndInOrder()
    {
        var logs = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "logs", Path.GetRandomFileName())).FullName;
        output.WriteLine($"The logs are in {logs}.");
        var database = _postgres.ConnectionTo("public");
        await PlainAkka.DepositThroughShardingAsync(database, _accounts);
        await using var projection = await PlainAkka.StartProjectionAsync(database);
        await using Branch north = new("north", database, logs), south = new("south", database, logs), west = new("west", database, logs);
        Branch[] branches = [north, south, west];
        await Task.WhenAll(branches.Select(branch => branch.StartAsync()));

        await RunStepAsync("kill", north, [south, west], load => KillAsync(load, north));
        await RunStepAsync("join", north, [south, west], load => JoinAsync(load, north));
        await RunStepAsync("short freeze", west, [north, south], load => FreezeBrieflyAsync(load, west));
        await RunStepAsync("long freeze", south, [north, west], load => FreezeUntilRemovedAsync(load, south, observer: north));
        await RunStepAsync("join", south, [north, west], load => JoinAsync(load, south));
        foreach (var branch in branches)
        {
            await RunStepAsync("restart", branch, [.. branches.Except([branch])], load => RestartAsync(load, branch));
        }

        // Each node has been restarted, so these totals come from the database.
        foreach (var branch in branches)
        {
            Assert.Equal(new Cash(branch.Name, branch.CashTaken), await branch.GetCashAsync());
            foreach (var account in _accounts)
            {
                Assert.Equal(account.ExpectedBalance, (await branch.GetBalanceAsync(account.Name)).Amount);
            }
        }

        var totals = new Totals(_accounts.Sum(account => account.Confirmed), _accounts.Sum(account => account.ExpectedBalance));
        await Wait.UntilAsync("the sample's ledger has all events", async () => await north.GetTotalsAsync() == totals);

        // The accounts move back to Sharding.
        await Task.WhenAll(branches.Select(branch => branch.Process.StopAsync()));
        await PlainAkka.DepositThroughShardingAsync(database, _accounts);
        await projection.CheckProjectionAsync(_accounts);

        var total = _accounts.Sum(account => account.Confirmed);
        output.WriteLine($"{total:N0} messages took effect, and reached the projection, once and in order.");
        Assert.True(total >= 20_000, $"Only {total} messages were sent.");
    }

    private static async Task KillAsync(DepositLoad load, Branch branch)
    {
        await load.UntilAsync(branch, hasAccounts: true);
        await branch.KillAsync();
        await load.UntilAsync(branch, hasAccounts: false);
    }

    private static async Task JoinAsync(DepositLoad load, Branch branch)
    {
        await branch.StartAsync();
        await load.UntilAsync(branch, hasAccounts: true);
    }

    /// <summary>The node wakes up with stale state, and with calls that other nodes have run in the meantime. Its keys then return.</summary>
    private static async Task FreezeBrieflyAsync(DepositLoad load, Branch branch)
    {
        await load.UntilAsync(branch, hasAccounts: true);
        await branch.Process.SignalAsync("STOP");
        await load.UntilAsync(branch, hasAccounts: false);
        await branch.Process.SignalAsync("CONT");
        await load.UntilAsync($"{branch.Name} returns or exits", () => load.RunsOn(branch) || branch.Process.ExitCode is not null);
        if (branch.Process.ExitCode is { } exitCode) // on a slow machine, the cluster has removed the node by now
        {
            Assert.Equal(ExitCodeForRestart, exitCode);
            await JoinAsync(load, branch);
        }
    }

    private static async Task FreezeUntilRemovedAsync(DepositLoad load, Branch branch, Branch observer)
    {
        await load.UntilAsync(branch, hasAccounts: true);
        await branch.Process.SignalAsync("STOP");
        await load.UntilAsync(branch, hasAccounts: false);
        await Wait.UntilAsync($"{branch.Name} is removed", async () => !(await observer.ExplainAsync("any")).Ring.Contains(branch.Name));
        await branch.Process.SignalAsync("CONT");
        await load.UntilAsync($"{branch.Name} exits", () => branch.Process.ExitCode is not null);
        Assert.Equal(ExitCodeForRestart, branch.Process.ExitCode);
    }

    private static async Task RestartAsync(DepositLoad load, Branch branch)
    {
        await load.UntilAsync(branch, hasAccounts: true);
        await branch.Process.StopAsync();
        Assert.Equal(0, branch.Process.ExitCode);
        await load.UntilAsync(branch, hasAccounts: false);
        await JoinAsync(load, branch);
    }

    /// <summary>Causes a fault of one node while the other nodes send deposits.</summary>
    private async Task RunStepAsync(string name, Branch affected, Branch[] senders, Func<DepositLoad, Task> fault)
    {
        var watch = Stopwatch.StartNew();
        var load = new DepositLoad(_accounts, senders);
        try
        {
            await load.UntilAllAdvanceAsync();
            await fault(load);
            await load.UntilAllAdvanceAsync();
            await load.UntilAsync("enough messages are answered", () => load.Confirmed >= MinMessagesPerStep);
        }
        finally
        {
            await load.StopAsync();
        }

        var splitBatches = load.CountSplitBatches(affected);
        output.WriteLine($"{name} {affected.Name}: {load.Confirmed:N0} messages in {watch.Elapsed.TotalSeconds:N0} s;"
            + $" {splitBatches} batches changed their node; the slowest batch took {load.SlowestBatch.TotalSeconds:N1} s");
        Assert.True(splitBatches > 0, "No key moved in the middle of a batch, so this step has proved nothing.");
        await CheckPbmAsync(senders[0]);
        foreach (var sender in senders)
        {
            Assert.Equal(sender.CashTaken, (await sender.GetCashAsync()).Total);
        }
    }

    /// <summary>Checks that pbm lists the node's actors, and names the node that runs an account, for one account of each node.</summary>
    private async Task CheckPbmAsync(Branch branch)
    {
        var actors = (await branch.RunPbmAsync("actor", "hierarchy")).Split('\n');
        string[] expected = ["/user/teller", $"/user/cash-book/{branch.Name}", "/user/mesh/routes/account", "/user/mesh/services/account"];
        Assert.All(expected, path => Assert.Contains(path, actors));
        foreach (var account in _accounts.DistinctBy(account => account.Node))
        {
            // A key can still move between the two questions.
            await Wait.UntilAsync(
                $"pbm names the node of {account.Name}",
                async () => (await branch.ExplainAsync(account.Name)).Node == (await branch.GetBalanceAsync(account.Name)).Node);
        }
    }
}
