using Dapper;
using Mesh.EntityFrameworkCore.Tests.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>Compares what random scripts store with <see cref="RollbackModel"/>.</summary>
public sealed class GeneratedRollbackTests(StockFixture fixture) : IClassFixture<StockFixture>
{
    private const int Seeds = 75;

    private static readonly string[] Refusals = ["Cannot save the context", "Cannot store the state", "Cannot repeat the save"];

    private StockCluster Stock => fixture.Stock;

    [PostgresFact]
    public Task Script_OutsideAKey_StoresWhatTheModelStores() => RunAllAsync(isInKey: false);

    [PostgresFact]
    public Task Script_InAKey_StoresWhatTheModelStoresOrIsRefused() => RunAllAsync(isInKey: true);

    private async Task RunAllAsync(bool isInKey)
    {
        await Stock.QueryAsync<int>(
            $"insert into lines (key, code) values ('', '{RollbackScript.TakenCode}') on conflict (code) do nothing");
        var (failures, refusals) = (new List<string>(), 0);
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var script = new RollbackScript(seed, isInKey);
            var key = Stock.Scripts.Add(run => script.RunAsync(run.Db, run.Key, run));
            var error = await Record.ExceptionAsync(
                () => isInKey ? Stock.Get(key).ChangeOnlyTables().AsTask() : RunOutsideAsync(script, key));
            var modeled = script.Model.Finish();
            var isRefused = isInKey && (script.Model.MayBeRefused || script.Model.MustBeRefused)
                && Refusals.Any(refusal => error?.Message.Contains(refusal, StringComparison.Ordinal) == true);
            var expected = isRefused ? "" : script.Model.MustBeRefused ? "a refusal" : modeled;
            var stored = await ReadStoredAsync(key);
            refusals += isRefused ? 1 : 0;
            if (stored != expected || (error is not null && !isRefused))
            {
                failures.Add($"Seed {seed}: {script}\n  expected: {expected}\n  stored: {stored}\n  error: {error?.Message}");
            }
        }

        var shortest = string.Join('\n', failures.OrderBy(text => text.Length).Take(5));
        Assert.True(failures.Count == 0, $"{failures.Count} scripts failed.\n{shortest}");
        Assert.InRange(refusals, 0, Seeds / 2);
    }

    private async Task RunOutsideAsync(RollbackScript script, string key)
    {
        await using var scope = Stock.Cluster.Nodes[0].Services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<StockDb>();
        await db.Database.CreateExecutionStrategy().ExecuteAsync(() => script.RunAsync(db, key, run: null));
    }

    private async Task<string> ReadStoredAsync(string key)
    {
        await using var connection = Stock.Cluster.Nodes[0].Services.GetRequiredService<NpgsqlDataSource>().CreateConnection();
        var names = await connection.ExecuteScalarAsync<string[]>(
            """
            select array(select split_part(code, '/', 2) from lines where key = @key
              union all select split_part(key, '/', 2) from runtime.mesh_message where key like @key || '/%')
            """,
            new { key });
        return string.Join(' ', names!.Concat(Enumerable.Repeat("state", await Stock.Get(key).GetCount())).Order(StringComparer.Ordinal));
    }
}
