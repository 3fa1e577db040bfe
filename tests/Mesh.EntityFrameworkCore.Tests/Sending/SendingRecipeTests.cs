using Mesh.EntityFrameworkCore.Tests.Outbox;
using Mesh.EntityFrameworkCore.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.EntityFrameworkCore.Tests.Sending;

public sealed class SendingRecipeTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    [MeshService("total")]
    public interface ITotal
    {
        [On<Deposited>]
        ValueTask Add(Deposited deposited);

        [ReadOnly]
        ValueTask<long> Read();
    }

    [PostgresFact]
    public Task Handler_InAnEndpointACallAndARepeatedMessage_StoresOneEventForEachRow() => AssertOneEventForEachRowAsync(retried: null);

    [PostgresFact]
    public Task Handler_SaveIsRetried_StoresOneEventForEachRow() => AssertOneEventForEachRowAsync(FailingStep.Save);

    [PostgresFact]
    public Task Handler_CommitIsRetried_StoresOneEventForEachRow() => AssertOneEventForEachRowAsync(FailingStep.Commit);

    private async Task AssertOneEventForEachRowAsync(FailingStep? retried)
    {
        var failure = new TransientFailure(retried);
        var connection = await postgres.CreateDatabaseAsync();
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(TimeProvider.System.GetUtcNow()), // no sweep runs, so each event needs its notification
            mesh => mesh
                .UseDbContext<BankDb>().AddService<IAccount, AccountService>().AddService<ITotal, TotalService>(),
            new()
            {
                Hocon = ShopApp.InPostgres(connection),
                Services = services => services.AddDbContext<BankDb>(options => failure.Configure(options, connection)),
            });
        await using var scope = cluster.Nodes[0].Services.CreateAsyncScope();
        var (db, mesh) = (scope.ServiceProvider.GetRequiredService<BankDb>(), scope.ServiceProvider.GetRequiredService<IMesh>());
        await ShopApp.QueryAsync(connection, db.Database.GenerateCreateScript());

        failure.Arm();
        await DepositHandler.HandleAsync(db, "anna", 1);
        Assert.False(failure.IsPending);
        db.Add(new Deposit { Account = "anna" }).Entity.Events.Enqueue(new Deposited(4_000));
        SaveSynchronously(db);
        await mesh.Get<IAccount>("anna").Deposit(20);
        await ConsumeAsync(mesh, "anna", 300, "m1", CancellationToken.None);
        await ConsumeAsync(mesh, "anna", 300, "m1", CancellationToken.None);

        await Eventually.Async(async () => await mesh.Get<ITotal>("anna").Read() == 4_321, () => "a wrong total", TimeSpan.FromMinutes(1));
        Assert.Equal((0, 4), (await ShopApp.QueryAsync(connection, "select count(*) from mesh_message"), await db.Deposits.CountAsync()));
    }

    private static void SaveSynchronously(BankDb db) => db.SaveChanges();

    private static async Task ConsumeAsync(
        IMesh mesh, string accountId, long cents, string brokerMessageId, CancellationToken cancellationToken)
    {
        // recipe: docs/guides/messages.md
        await mesh.SendAsync(
            messages => messages.To<IAccount>(accountId).Send(account => account.Deposit(cents)),
            new() { MessageId = $"deposits/{brokerMessageId}" },
            cancellationToken);
        // end recipe
    }

    public sealed record Total
    {
        public long Cents { get; init; }
    }

    private sealed class TotalService(IState<Total> state) : ITotal
    {
        public ValueTask Add(Deposited deposited)
        {
            state.Value = new() { Cents = state.Value.Cents + deposited.Cents };
            return default;
        }

        public ValueTask<long> Read() => new(state.Value.Cents);
    }
}
