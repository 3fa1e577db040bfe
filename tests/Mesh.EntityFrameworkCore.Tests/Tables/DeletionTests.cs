namespace Mesh.EntityFrameworkCore.Tests.Tables;

/// <summary>What a method sends to its own key through its context, before and after it deletes that key.</summary>
[Collection(StockTests.Name)]
public sealed class DeletionTests(StockFixture fixture)
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(200);

    private StockCluster Stock => fixture.Stock;

    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task DeleteKey_ContextSendsBeforeAndAfter_RunsOnlyWhatWasSentAfter(bool isJob)
    {
        var key = Stock.Scripts.Add(run =>
        {
            if (run.Attempt == 1)
            {
                run.Db.Messages().To<IStock>(run.Key).SendAfter(Soon / 2, stock => stock.ChangeOnlyTables());
                run.State.DeleteKey();
                if (isJob)
                {
                    run.Db.Messages().Job<IStock>(run.Key).EnqueueAfter(Soon, stock => stock.Change());
                }
                else
                {
                    run.Db.Messages().To<IStock>(run.Key).SendAfter(Soon, stock => stock.Change());
                }
            }

            return Task.CompletedTask;
        });

        await Stock.Get(key).Change();

        await Eventually.Async(async () => await Stock.Get(key).GetCount() == 1, () => string.Join('\n', Stock.Log.TakeLast(10)), TimeSpan.FromSeconds(30));
        Assert.Equal(2, Stock.Scripts.CountAttempts(key));
    }
}
