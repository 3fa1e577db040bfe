using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.EntityFrameworkCore.Tests.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>What each value of <c>on-rollback</c> stores.</summary>
public sealed class RollbackChoiceTests(RollbackChoiceTests.Clusters clusters) : IClassFixture<RollbackChoiceTests.Clusters>
{
    private const string Setting = "mesh.service-defaults.on-rollback";
    private const string Restore = "restore-state";
    private const string Keep = "keep-state";
    private const string Refused = "refused";

    [PostgresTheory]
    [InlineData(Restore, "count 0, rows '', messages 0")]
    [InlineData(Keep, "count 1, rows '', messages 0")]
    public async Task Method_CountsAWrongCodeAndDoesNotCommit_KeepsTheCountOnlyWithKeepState(string choice, string expected) =>
        Assert.Equal(expected, await RunAsync(choice, async run =>
        {
            await using var transaction = await run.Db.Database.BeginTransactionAsync();
            AddToCount(run, 1);
            Send(run.Messages, run.Key);
            Send(run.Db.Messages(), run.Key);
            await run.SaveLineAsync();
            run.Db.ChangeTracker.Clear();
        }));

    [PostgresTheory]
    [InlineData(Restore, "count 4, rows '', messages 0")]
    [InlineData(Keep, "count 14, rows '', messages 0")]
    public async Task Method_ChangesANumberAgainAfterASavepoint_AddsToTheRestoredOrKeptNumber(string choice, string expected) =>
        Assert.Equal(expected, await RunAsync(choice, async run =>
        {
            await using var transaction = await run.Db.Database.BeginTransactionAsync();
            await transaction.CreateSavepointAsync("express");
            AddToCount(run, 10);
            await transaction.RollbackToSavepointAsync("express");
            AddToCount(run, 4);
            await transaction.CommitAsync();
        }));

    [PostgresTheory]
    [InlineData(Restore)]
    [InlineData(Keep)]
    public async Task Rollback_UndoesAnEarlierMessage_FailsTheCall(string choice)
    {
        var stock = clusters[choice];
        var key = stock.Scripts.Add(async run =>
        {
            Send(run.Db.Messages(), run.Key);
            await using (await run.Db.Database.BeginTransactionAsync())
            {
                await run.SaveLineAsync();
            }

            run.Db.ChangeTracker.Clear();
        });

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await stock.Get(key).Change());

        Mentions.All(failure.Message, "a rollback has undone the message", "jornal", "SaveChanges before BeginTransaction");
        Assert.Equal("count 0, rows '', messages 0", await DescribeAsync(stock, key));
    }

    [PostgresTheory]
    [InlineData(Restore, false, false)]
    [InlineData(Restore, false, true)]
    [InlineData(Restore, true, false)]
    [InlineData(Restore, true, true)]
    [InlineData(Keep, true, false)]
    [InlineData(Keep, true, true)]
    public async Task Save_AfterARollback_ThrowsUntilTheContextIsCleared(string choice, bool savesFirst, bool sendsAgain)
    {
        const string Expected = "count 0, rows 'first', messages 1";

        Assert.Equal(Expected, await RunAsync(choice, run => SaveAsync(run.Db, run.Key)));
        Assert.Equal(Expected, await RunOutsideAsync(choice, SaveAsync));

        async Task SaveAsync(StockDb db, string key)
        {
            var line = new Line { Key = key, Tags = ["first"] };
            await using (await db.Database.BeginTransactionAsync())
            {
                db.Add(line);
                Send(db.Messages(), key);
                await (savesFirst ? db.SaveChangesAsync(acceptAllChangesOnSuccess: false) : Task.CompletedTask);
            }

            if (sendsAgain)
            {
                Send(db.Messages(), key);
            }

            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());
            Mentions.All(refusal.Message, "Line", "jornal", "ChangeTracker.Clear()");

            db.ChangeTracker.Clear();
            db.Add(line);
            Send(db.Messages(), key);
            await db.SaveChangesAsync();
        }
    }

    [PostgresTheory]
    [InlineData(Restore)]
    [InlineData(Keep)]
    public async Task RollbackToSavepoint_DiscardsTheMessageOfAnUnsavedRow_RefusesThatRow(string choice)
    {
        Assert.Equal("count 0, rows '', messages 0", await RunOutsideAsync(choice, async (db, key) =>
        {
            await using var transaction = await db.Database.BeginTransactionAsync();
            await transaction.CreateSavepointAsync("item");
            db.Add(new Line { Key = key, Tags = ["first"] });
            Send(db.Messages(), key);
            await transaction.RollbackToSavepointAsync("item");
            await Assert.ThrowsAsync<InvalidOperationException>(() => db.SaveChangesAsync());
            await transaction.CommitAsync();
        }));
    }

    [PostgresTheory]
    [InlineData(Restore, false, false)]
    [InlineData(Keep, false, false)]
    [InlineData(Keep, true, false)]
    [InlineData(Restore, true, true)]
    public async Task Method_RepeatsARolledBackChange_FailsUnlessTheContextWasCleared(string choice, bool saves, bool usesSavepoint)
    {
        Assert.Equal("count 0, rows 'paid', messages 1", await PayAsync(clears: true, sends: true));
        Assert.Equal(Refused, await PayAsync(clears: false, sends: true));
        Assert.Equal(Refused, await PayAsync(clears: false, sends: false));

        Task<string> PayAsync(bool clears, bool sends) => RunAsync(choice, async run =>
        {
            var line = run.Db.Add(new Line { Key = run.Key, Tags = ["new"] }).Entity;
            await run.Db.SaveChangesAsync();
            await using (var transaction = await run.Db.Database.BeginTransactionAsync())
            {
                await transaction.CreateSavepointAsync("voucher");
                line.Tags![0] = "paid";
                await (saves ? run.Db.SaveChangesAsync() : Task.CompletedTask);
                if (usesSavepoint)
                {
                    await transaction.RollbackToSavepointAsync("voucher");
                    await transaction.CommitAsync();
                }
            }

            if (clears)
            {
                run.Db.ChangeTracker.Clear();
                line = await run.Db.Lines.SingleAsync(row => row.Key == run.Key);
            }

            line.Tags![0] = "paid";
            if (sends)
            {
                Send(run.Messages, run.Key);
            }
        });
    }

    [PostgresFact]
    public async Task Setting_ForAServiceWithoutAContext_IsReportedButTheDefaultIsNot()
    {
        await using var stock = await clusters.StartAsync(
            Restore, mesh => mesh.Set("mesh.services.ledger.on-rollback", Keep).Set("mesh.services.stock.on-rollback", Keep));

        var warning = Assert.Single(stock.Log, line => line.Contains("on-rollback", StringComparison.Ordinal));

        Mentions.All(warning, "mesh.services.ledger.on-rollback", "IMeshDb");
    }

    private static void AddToCount(Run run, int amount) => run.State.Value = new() { Count = run.State.Value.Count + amount };

    private static void Send(IMessages messages, string key) => messages.To<IMisspelled>($"to/{key}").Send(journal => journal.Add("1"));

    private static async Task<string> RunAsync(StockCluster stock, Func<Run, Task> script)
    {
        var key = stock.Scripts.Add(script);
        try
        {
            await stock.Get(key).ChangeOnlyTables();
        }
        catch (MeshException refusal) when (refusal.Message.Contains("Cannot store the ", StringComparison.Ordinal))
        {
            return Refused;
        }

        return await DescribeAsync(stock, key);
    }

    private static async Task<string> DescribeAsync(StockCluster stock, string key)
    {
        var rows = await stock.QueryAsync<string>("select string_agg(tags[1], ' ') from lines where key = @key", new { key });
        var messages = await stock.QueryAsync<int>("select count(*) from runtime.mesh_message where key = 'to/' || @key", new { key });
        return $"count {await stock.Get(key).GetCount()}, rows '{rows}', messages {messages}";
    }

    private Task<string> RunAsync(string choice, Func<Run, Task> script) => RunAsync(clusters[choice], script);

    private async Task<string> RunOutsideAsync(string choice, Func<StockDb, string, Task> script)
    {
        var key = Guid.NewGuid().ToString("N");
        await using var scope = clusters[choice].Cluster.Nodes[0].Services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<StockDb>();
        await db.Database.CreateExecutionStrategy().ExecuteAsync(() => script(db, key));
        return await DescribeAsync(clusters[choice], key);
    }

    /// <summary>One cluster for each value of the setting.</summary>
    public sealed class Clusters : IAsyncLifetime
    {
        private readonly SharedPostgres _postgres = new();
        private readonly Dictionary<string, StockCluster> _byChoice = [];

        public StockCluster this[string choice] => _byChoice[choice];

        public async Task<StockCluster> StartAsync(string choice, Action<MeshBuilder>? configure = null) => await StockCluster.StartAsync(
            await _postgres.CreateDatabaseAsync(),
            configure: mesh =>
            {
                mesh.Set(Setting, choice);
                configure?.Invoke(mesh);
            });

        public async Task InitializeAsync()
        {
            if (PostgresServer.Missing is null)
            {
                await _postgres.InitializeAsync();
                foreach (var choice in new[] { Restore, Keep })
                {
                    _byChoice[choice] = await StartAsync(choice);
                }
            }
        }

        public async Task DisposeAsync()
        {
            foreach (var stock in _byChoice.Values)
            {
                await stock.DisposeAsync();
            }

            await _postgres.DisposeAsync();
        }
    }
}
