using System.Transactions;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.EntityFrameworkCore.Tests.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>The changes of <see cref="IMeshBackground"/> commit by themselves, so no transaction can contain them.</summary>
public sealed class BackgroundChangeTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const string Declared = "0 19 * * *";
    private const string Changed = "0 7 * * *";

    private static readonly Func<IMeshBackground, Task>[] Changes =
    [
        background => background.ChangeScheduleAsync("daily", Changed, "UTC"),
        background => background.ResetScheduleAsync("daily"),
        background => background.TriggerAsync("daily"),
        background => background.PauseAsync(PauseTarget.Service("stock")),
        background => background.ResumeAsync(PauseTarget.Service("stock")),
        background => background.ChangeLimitAsync("mail", new()),
        background => background.ResetLimitAsync("mail"),
        background => background.CancelJobAsync("planner", "a"),
        background => background.ChangeAsync(BackgroundAction.Retry, new() { Name = "stock", State = BackgroundState.Failed }),
    ];

    [MeshService("planner")]
    public interface IPlanner
    {
        Task Apply(string expression);
    }

    [PostgresFact]
    public async Task Change_InATransactionOrAStatefulMethod_IsRefusedButAJobOfThatMethodCanMakeIt()
    {
        var connection = await postgres.CreateDatabaseAsync();
        await using var stock = await StockCluster.StartAsync(
            connection,
            services => services.AddDbContext<StockDb>(options => options.UseNpgsql(connection).UseMeshOutbox()),
            mesh => mesh.AddService<IPlanner, Planner>().AddSchedule<IPlanner>("daily", Declared, "UTC", planner => planner.Apply(Declared)));
        var background = stock.Cluster.Background;
        await using var scope = stock.Cluster.Nodes[0].Services.CreateAsyncScope();

        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await AssertRefusedAsync("after the transaction");
        }

        await using (await scope.ServiceProvider.GetRequiredService<StockDb>().Database.BeginTransactionAsync())
        {
            await AssertRefusedAsync("after the transaction");
        }

        var key = stock.Scripts.Add(async run =>
        {
            await AssertRefusedAsync("stateful service 'stock'");
            Assert.Empty(await background.ListPausesAsync());
            run.Messages.Enqueue<IPlanner>(planner => planner.Apply(Changed));
        });
        Assert.Equal(Declared, await GetExpressionAsync());
        await stock.Get(key).Change();

        await Eventually.Async(async () => await GetExpressionAsync() == Changed, () => "the job has not run", TimeSpan.FromMinutes(1));

        async Task<string> GetExpressionAsync() => Assert.Single(await background.ListSchedulesAsync()).Expression;

        async Task AssertRefusedAsync(string text)
        {
            foreach (var change in Changes)
            {
                Mentions.All((await Assert.ThrowsAsync<InvalidOperationException>(() => change(background))).Message, "IMeshBackground.", text);
            }
        }
    }

    private sealed class Planner(IMeshBackground background) : IPlanner
    {
        public Task Apply(string expression) => background.ChangeScheduleAsync("daily", expression, "UTC");
    }
}
