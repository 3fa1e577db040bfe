using Dapper;
using Mesh.Configuration;
using Mesh.EntityFrameworkCore.Tests.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Tests.Rollbacks;

/// <summary>Compares what random scripts store with <see cref="RollbackModel"/>.</summary>
/// <remarks><c>MESH_ROLLBACK_SEEDS</c> sets the number of scripts.</remarks>
public sealed class GeneratedRollbackTests(RollbackChoiceTests.Clusters clusters) : IClassFixture<RollbackChoiceTests.Clusters>
{
    private static readonly int Seeds = int.TryParse(Environment.GetEnvironmentVariable("MESH_ROLLBACK_SEEDS"), out var seeds) ? seeds : 75;

    private static readonly string[] Refusals = ["may still have a rolled-back change", "Cannot save Line"];

    private StockCluster Stock { get; set; } = null!;

    [PostgresFact]
    public Task Script_OutsideAKey_StoresWhatTheModelStores() => RunAllAsync("restore-state", OnRollback.RestoreState, isInKey: false);

    [PostgresTheory]
    [InlineData("restore-state", OnRollback.RestoreState)]
    [InlineData("keep-state", OnRollback.KeepState)]
    public Task Script_InAKey_StoresWhatTheModelStoresOrIsRefused(string setting, OnRollback rule) => RunAllAsync(setting, rule, isInKey: true);

    /// <summary>Returns what the model stores after a script has ended with an error or without, or a text that no script stores.</summary>
    private static string GetExpected(RollbackScript script, bool isInKey, Exception? error)
    {
        var (model, modeled) = (script.Model, script.Model.Finish());
        if (model.Refusals.Any(refusal => refusal.Key < script.CompletedSteps && refusal.Value.IsRequired))
        {
            return "a refused save";
        }

        if (model.RefusedCommits.Keys.Any(step => step < script.CompletedSteps))
        {
            return "a refused commit";
        }

        if (error is null)
        {
            return modeled;
        }

        if (error.Message.Contains("a rollback has undone the message", StringComparison.Ordinal))
        {
            return isInKey && model.HasLostMessage ? "" : model.RefusedCommits.GetValueOrDefault(script.CompletedSteps, "no error");
        }

        if (model.Refusals.TryGetValue(script.CompletedSteps, out var save) && error.Message.Contains("Cannot save Line", StringComparison.Ordinal))
        {
            return isInKey ? "" : save.Committed;
        }

        if (!isInKey && model.StaleSaves.TryGetValue(script.CompletedSteps, out var committed)
            && error.Message.Contains("still shows a rolled-back change", StringComparison.Ordinal))
        {
            return committed;
        }

        var isRefused = isInKey && model.MayBeRefused && Refusals.Any(refusal => error.Message.Contains(refusal, StringComparison.Ordinal));
        return isRefused ? "" : "no error";
    }

    private async Task RunAllAsync(string setting, OnRollback rule, bool isInKey)
    {
        Stock = clusters[setting];
        await Stock.QueryAsync<int>(
            $"insert into lines (key, code) values ('', '{RollbackScript.TakenCode}') on conflict (code) do nothing");
        var (failures, refusals) = (new List<string>(), 0);
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var script = new RollbackScript(seed, isInKey, rule);
            var key = Stock.Scripts.Add(run => script.RunAsync(run.Db, run.Key, run));
            var error = await Record.ExceptionAsync(
                () => isInKey ? Stock.Get(key).ChangeOnlyTables().AsTask() : RunOutsideAsync(script, key));
            var (expected, stored) = (GetExpected(script, isInKey, error), await ReadStoredAsync(key));
            refusals += error is null ? 0 : 1;
            if (stored != expected)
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
