using System.Collections.Concurrent;
using System.Data.Common;
using Mesh.Configuration;
using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.EntityFrameworkCore.Tests.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>A rollback in a key's method covers everything that the key's commit stores.</summary>
public sealed class KeyRollbackTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [MeshService("wallet")]
    public interface IWallet
    {
        ValueTask ChangeAroundRollback(bool deletesKey);

        ValueTask ChangeReplacedObject();

        ValueTask ChangeAfterTwoRollbacks();

        ValueTask UndoByHand();

        ValueTask ChangeRestoredList(bool clearsState);

        ValueTask ListenAroundRollback();

        ValueTask Note(string note);

        [On<OrderPlaced>(ByRequest = true)]
        ValueTask OnPlaced(OrderPlaced placed);

        [ReadOnly]
        ValueTask<string> Show();
    }

    [PostgresFact]
    public async Task Rollback_KeyIsChangedOrDeleted_KeepsOnlyTheChangesBeforeAndAfter()
    {
        await using var stock = await StartAsync();

        foreach (var deletesKey in new[] { false, true })
        {
            var wallet = stock.Cluster.Get<IWallet>($"{deletesKey}");
            await wallet.ChangeAroundRollback(deletesKey);

            Assert.Equal("before after, before, before, False", await wallet.Show());
        }
    }

    [PostgresFact]
    public async Task Rollback_ServiceKeepsState_KeepsStateCollectionsRemindersTimersAndSubscriptions()
    {
        await using var stock = await StartAsync(OnRollback.KeepState);
        var (changed, listening) = (stock.Cluster.Get<IWallet>("changed"), stock.Cluster.Get<IWallet>("listening"));

        await changed.ChangeAroundRollback(deletesKey: false);
        await listening.ListenAroundRollback();
        await WaitForAsync(stock, listening, "inside");
        await PublishAsync(stock, before: "unsubscribed", inside: "event");
        await WaitForAsync(stock, listening, "event");

        Assert.Equal("before inside after, before inside, before inside, True", await changed.Show());
        Assert.Equal("inside event, , , False", await listening.Show());
    }

    [PostgresFact]
    public async Task Rollback_RestoredStateIsChangedAgain_StoresThatChange()
    {
        await using var stock = await StartAsync();
        var (changed, cleared) = (stock.Cluster.Get<IWallet>("changed"), stock.Cluster.Get<IWallet>("cleared"));

        await changed.ChangeRestoredList(clearsState: false);
        await cleared.ChangeRestoredList(clearsState: true);

        Assert.Equal(("first, , , False", ", , , False"), (await changed.Show(), await cleared.Show()));
    }

    [PostgresFact]
    public async Task Rollback_MutableStateIsHeld_KeepsLaterChangesAndUndoesNothingTwice()
    {
        await using var stock = await StartAsync();
        var (twice, byHand) = (stock.Cluster.Get<IWallet>("twice"), stock.Cluster.Get<IWallet>("by hand"));

        await twice.ChangeAfterTwoRollbacks();
        await byHand.UndoByHand();

        Assert.Equal(("before after, , , False", "before, , , False"), (await twice.Show(), await byHand.Show()));
    }

    [PostgresFact]
    public async Task Rollback_TimersAndSubscriptionsAreChanged_KeepsOnlyTheEarlierOnes()
    {
        await using var stock = await StartAsync();
        var wallet = stock.Cluster.Get<IWallet>("a");

        await wallet.ListenAroundRollback();
        await WaitForAsync(stock, wallet, "timer");
        await PublishAsync(stock, before: "event", inside: "inside");
        await WaitForAsync(stock, wallet, "event");

        Assert.Equal("timer event, , , False", await wallet.Show());
    }

    [PostgresFact]
    public async Task Rollback_ReplacedStateObjectIsChanged_IsRefused()
    {
        await using var stock = await StartAsync();

        var failure = await Assert.ThrowsAsync<MeshException>(async () => await stock.Cluster.Get<IWallet>("a").ChangeReplacedObject());

        Mentions.All(failure.Message, "Read IState.Value again");
    }

    [PostgresFact]
    public async Task Interceptor_AfterTheCommit_HasTheRequestContextAndIsWarnedOfAnUnsavedMessage()
    {
        var (connection, interceptor) = (await postgres.CreateDatabaseAsync(), new AfterCommit());
        await using var stock = await StockCluster.StartAsync(
            connection,
            services => services.AddDbContext<StockDb>(
                options => options.UseNpgsql(connection).UseMeshOutbox().AddInterceptors(interceptor)),
            mesh => mesh.AddContext<Tenant>());
        var services = stock.Cluster.Nodes[0].Services;
        interceptor.Tenant = services.GetRequiredService<IMeshContext<Tenant>>();

        var key = stock.Scripts.Add(run => run.SaveLineAsync());
        await services.GetRequiredService<IMesh>().WithContext(new Tenant("acme")).Get<IStock>(key).Change();

        Assert.Equal(["acme"], interceptor.Seen);
        Mentions.Any(stock.Log, "Messages were never saved", "jornal");
    }

    private static Task WaitForAsync(StockCluster stock, IWallet wallet, string note) => Eventually.Async(
        async () => (await wallet.Show()).Contains(note, StringComparison.Ordinal)
            && await stock.QueryAsync<int>("select count(*) from runtime.mesh_message") == 0,
        () => $"the note '{note}' is missing",
        TimeSpan.FromMinutes(1));

    private static async Task PublishAsync(StockCluster stock, string before, string inside) => await stock.Cluster.SendAsync(messages =>
    {
        messages.Publish("inside", new OrderPlaced(inside));
        messages.Publish("before", new OrderPlaced(before));
    });

    private async Task<StockCluster> StartAsync(OnRollback? onRollback = null) => await StockCluster.StartAsync(
        await postgres.CreateDatabaseAsync(),
        configure: mesh => mesh.AddService<IWallet, WalletService>(settings => settings.OnRollback = onRollback));

    public sealed class Wallet
    {
        public List<string> Notes { get; init; } = [];
    }

    private sealed class WalletService(
        IState<Wallet> state, IMeshDb<StockDb> db, IStateMap<string, int> entries, IReminders<IWallet> reminders, IKeyActivation activation,
        ITimers<IWallet> timers, IEvents events) : IWallet
    {
        public async ValueTask ChangeAroundRollback(bool deletesKey)
        {
            Change("before");
            await using (await db.Context.Database.BeginTransactionAsync())
            {
                if (deletesKey)
                {
                    state.DeleteKey();
                }

                Change("inside");
                activation.KeepActive = true;
            }

            state.Value.Notes.Add("after");
        }

        public async ValueTask ChangeReplacedObject()
        {
            var wallet = state.Value;
            await using (await db.Context.Database.BeginTransactionAsync())
            {
                wallet.Notes.Add("inside");
            }

            wallet.Notes.Add("after");
        }

        public async ValueTask ChangeAfterTwoRollbacks()
        {
            state.Value.Notes.Add("before");
            await using var transaction = await db.Context.Database.BeginTransactionAsync();
            await transaction.CreateSavepointAsync("inner");
            state.Value.Notes.Add("inside");
            await transaction.RollbackToSavepointAsync("inner");
            var wallet = state.Value;
            await transaction.RollbackAsync();
            wallet.Notes.Add("after");
        }

        public async ValueTask UndoByHand()
        {
            var wallet = state.Value;
            wallet.Notes.Add("before");
            await using (await db.Context.Database.BeginTransactionAsync())
            {
                wallet.Notes.Add("inside");
            }

            wallet.Notes.RemoveAt(wallet.Notes.Count - 1);
        }

        public async ValueTask ChangeRestoredList(bool clearsState)
        {
            state.Value.Notes.AddRange(["first", "second"]);
            await using (await db.Context.Database.BeginTransactionAsync())
            {
                state.Value.Notes.Add("inside");
            }

            if (clearsState)
            {
                state.Clear();
            }
            else
            {
                state.Value.Notes.RemoveAt(state.Value.Notes.Count - 1);
            }
        }

        public async ValueTask ListenAroundRollback()
        {
            timers.Once("before", TimeSpan.FromMilliseconds(50), wallet => wallet.Note("timer"));
            events.Subscribe<OrderPlaced>("before");
            await using var transaction = await db.Context.Database.BeginTransactionAsync();
            timers.Cancel("before");
            events.Unsubscribe<OrderPlaced>("before");
            timers.Once("inside", TimeSpan.FromMilliseconds(1), wallet => wallet.Note("inside"));
            events.Subscribe<OrderPlaced>("inside");
        }

        public ValueTask Note(string note)
        {
            state.Value.Notes.Add(note);
            return default;
        }

        public ValueTask OnPlaced(OrderPlaced placed) => Note(placed.Order);

        public async ValueTask<string> Show() => string.Join(
            ", ",
            string.Join(' ', state.Value.Notes),
            string.Join(' ', await entries.Entries().Select(entry => entry.Key).ToListAsync()),
            string.Join(' ', reminders.All.Keys),
            activation.KeepActive);

        private void Change(string name)
        {
            state.Value.Notes.Add(name);
            entries.Set(name, 1);
            reminders.Set(name, TimeSpan.FromDays(1), wallet => wallet.ChangeReplacedObject());
        }
    }

    private sealed class AfterCommit : DbTransactionInterceptor
    {
        public IMeshContext<Tenant> Tenant { get; set; } = null!;

        public ConcurrentQueue<string> Seen { get; } = new();

        public override Task TransactionCommittedAsync(
            DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
        {
            Seen.Enqueue(Tenant.TryGetValue(out var tenant) ? tenant.Name : "nobody");
            eventData.Context!.Messages().To<IMisspelled>("a").Send(journal => journal.Add("1"));
            return Task.CompletedTask;
        }
    }
}
