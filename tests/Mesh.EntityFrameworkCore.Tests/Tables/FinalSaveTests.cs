using Mesh.EntityFrameworkCore.Tests.Support;

namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>A method leaves one row and one message to Mesh's final save, whose command also begins the key's transaction.</summary>
public sealed class FinalSaveTests(SharedPostgres postgres) : IClassFixture<SharedPostgres>
{
    private const int Calls = 20;

    [MeshService("counter")]
    public interface ICounter
    {
        ValueTask<int> Add(int amount);
    }

    [PostgresFact]
    public async Task Message_ToAnIdleKey_DoesNotStartWithItsInsert()
    {
        await using var stock = await StartAsync();
        await stock.QueryAsync<int>("""
            create table public.started (seq bigint);
            create function record() returns trigger language plpgsql as $$ begin insert into public.started values (new.seq); return null; end $$;
            create trigger record after insert on runtime.mesh_message for each row when (new.state = 'running') execute function record()
            """);

        await SendWithRowsAsync(stock);

        Assert.Equal(0, await stock.QueryAsync<int>("select count(*) from public.started"));
    }

    [PostgresFact]
    public async Task Row_TableHasATriggerBeforeItsInsert_IsStoredWithItsMessage()
    {
        await using var stock = await StartAsync();
        await stock.QueryAsync<int>("""
            create function keep() returns trigger language plpgsql as $$ begin return new; end $$;
            create trigger keep before insert on public.lines for each row execute function keep()
            """);

        var sender = await SendWithRowsAsync(stock);

        await stock.AssertStoredAsync(sender, Calls, rows: Calls);
    }

    /// <summary>Repeats the call, so that the receiver is loaded and idle for most messages. Returns the sender's key.</summary>
    private static async Task<string> SendWithRowsAsync(StockCluster stock)
    {
        var sender = stock.Scripts.Add(run =>
        {
            run.AddLine();
            run.Db.Messages().To<ICounter>("all").Send(counter => counter.Add(1));
            return Task.CompletedTask;
        });
        for (var call = 0; call < Calls; call++)
        {
            await stock.Get(sender).Change();
            await stock.Cluster.WaitUntilIdleAsync();
        }

        Assert.Equal(Calls, await stock.Cluster.Get<ICounter>("all").Add(0));
        return sender;
    }

    private async Task<StockCluster> StartAsync() =>
        await StockCluster.StartAsync(await postgres.CreateDatabaseAsync(), configure: mesh => mesh.AddService<ICounter, Counter>());

    private sealed class Counter(IState<Tally> state) : ICounter
    {
        public ValueTask<int> Add(int amount) => new((state.Value = new() { Count = state.Value.Count + amount }).Count);
    }
}
