using System.Text.Json;
using Mesh.Storage.Postgres;

namespace Mesh.Storage.Tests.Support;

/// <summary>What the statements of one operation have read, and their plans.</summary>
internal sealed record StatementCost(long Rows, long Buffers, string Plans);

/// <summary>
/// Records <c>EXPLAIN (ANALYZE, BUFFERS)</c> of the statements that a database really runs, including those of triggers. Operations must
/// run one at a time, so that they all use one session.
/// </summary>
internal sealed class PlanRecorder(PostgresDatabase database)
{
    private readonly List<string> _notices = [];

    /// <summary>The statements and the plans of the last operation.</summary>
    public string LastText => string.Join('\n', _notices);

    public async Task StartAsync()
    {
        await using var session = await database.BorrowSessionAsync();
        session.Connection.Notice += (_, arguments) => _notices.Add(arguments.Notice.MessageText);
        await PostgresMigration.ExecuteAsync(session.Connection, """
            load 'auto_explain'; set auto_explain.log_min_duration = 0; set auto_explain.log_level = notice;
            set auto_explain.log_analyze = on; set auto_explain.log_buffers = on; set auto_explain.log_timing = off;
            set auto_explain.log_nested_statements = on; set auto_explain.log_format = json; set statement_timeout = 0
            """);
    }

    public async Task SetPlanModeAsync(string mode)
    {
        await using var session = await database.BorrowSessionAsync();
        await PostgresMigration.ExecuteAsync(session.Connection, $"set plan_cache_mode = {mode}");
    }

    public async Task<StatementCost> MeasureAsync(Func<Task> operation)
    {
        _notices.Clear();
        await operation();
        Assert.NotEmpty(_notices);

        var plans = _notices.ConvertAll(text => JsonElement.Parse(text[text.IndexOf('{', StringComparison.Ordinal)..]).GetProperty("Plan"));
        var scans = plans.SelectMany(GetNodes).Where(node => node.TryGetProperty("Relation Name", out _)).ToList();
        return new(scans.Sum(CountRows), scans.Sum(CountBuffers), string.Join(", ", scans.Select(Describe)));
    }

    private static IEnumerable<JsonElement> GetNodes(JsonElement node) =>
        node.TryGetProperty("Plans", out var children) ? children.EnumerateArray().SelectMany(GetNodes).Prepend(node) : [node];

    private static long CountRows(JsonElement node) =>
        (long)((Read(node, "Actual Rows") + Read(node, "Rows Removed by Filter")) * Read(node, "Actual Loops"));

    private static long CountBuffers(JsonElement node) => (long)(Read(node, "Shared Hit Blocks") + Read(node, "Shared Read Blocks"));

    private static double Read(JsonElement node, string name) => node.TryGetProperty(name, out var value) ? value.GetDouble() : 0;

    private static string Describe(JsonElement node) =>
        $"{(node.TryGetProperty("Index Name", out var index) ? index : node.GetProperty("Relation Name"))} "
        + $"{CountRows(node)}/{CountBuffers(node)}";
}
