namespace Mesh.Analyzers.Tests;

public sealed class DeterminismAnalyzerTests
{
    [Theory]
    [InlineData("_ = DateTime.UtcNow;", "MESH201", "Use context.Now")]
    [InlineData("_ = DateTimeOffset.Now;", "MESH201", "Use context.Now")]
    [InlineData("_ = TimeProvider.System.GetUtcNow();", "MESH201", "Use context.Now")]
    [InlineData("_ = System.Diagnostics.Stopwatch.StartNew();", "MESH201", "Use context.Now")]
    [InlineData("_ = Guid.NewGuid();", "MESH201", "context.StepAsync(\"id\", _ => Guid.NewGuid())")]
    [InlineData("_ = new Random().Next();", "MESH201", "Get it in a step")]
    [InlineData("_ = Random.Shared.Next();", "MESH201", "Get it in a step")]
    [InlineData("_ = System.IO.File.Exists(input);", "MESH201", "Get it in a step")]
    [InlineData("_ = s_flag;", "MESH201", "Make it readonly")]
    [InlineData("await Task.Delay(5);", "MESH202", "context.SleepAsync")]
    [InlineData("await Task.Run(() => 1);", "MESH202", "Run the work in a step")]
    [InlineData("await context.SleepAsync(\"a\", default).ConfigureAwait(false);", "MESH202", "Remove the call to ConfigureAwait")]
    [InlineData("await context.SleepAsync(\"a\", default).WaitAsync(TimeSpan.Zero);", "MESH202", "RaceAsync")]
    [InlineData("context.SleepAsync(\"a\", default).Wait();", "MESH202", "Use await")]
    [InlineData("new CancellationTokenSource().CancelAfter(5);", "MESH202", "RaceAsync")]
    [InlineData("_ = new CancellationTokenSource(5);", "MESH202", "RaceAsync")]
    [InlineData("await new CancellationTokenSource().CancelAsync();", "MESH202", "Call Cancel instead")]
    [InlineData("await carrier.Ship();", "MESH203", "Move it into a step")]
    [InlineData("await _copy.Ship();", "MESH203", "[Deterministic]")]
    [InlineData("var count = 0; await context.StepAsync(\"a\", _ => { count++; });", "MESH204", "Return the value instead")]
    [InlineData("await context.StepAsync(\"a\", _ => { _total = 1; });", "MESH204", "'_total'")]
    [InlineData("var items = new List<int>(); await context.StepAsync(\"a\", _ => items.Add(1));", "MESH204", "'items'")]
    [InlineData("await context.StepAsync(\"a\", _ => context.SleepAsync(\"b\", default));", "MESH205", "before or after the step")]
    [InlineData("await context.StepAsync(\"a\", _ => Task.Delay(5, token));", "MESH205", "step.CancellationToken")]
    [InlineData("var sum = 0; await context.LoopAsync(\"a\", 0, n => n < 3, (_, n) => Task.FromResult(sum += n));", "MESH206", "in the loop's state")]
    [InlineData("await context.LoopAsync(\"a\", 0, n => n < 3, (_, n) => Task.FromResult(++_total));", "MESH206", "'_total'")]
    [InlineData("var seen = new List<int>(); await context.LoopAsync(\"a\", 0, n => n < 3, (_, n) => Task.FromResult(seen.Count));", "MESH206", "read-only type")]
    [InlineData("await context.LoopAsync(\"a\", 0, n => n < 3, (_, n) => context.StepAsync(\"b\", _ => 1));", "MESH206", "first parameter")]
    public async Task Mistake_IsAnErrorThatShowsTheFix(string statement, string id, string fix)
    {
        var finding = Assert.Single(await AnalyzeAsync(statement));

        Assert.Contains($"error {id}", finding, StringComparison.Ordinal);
        Assert.Contains(fix, finding, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("_ = new[] { 1 }.Select(_ => DateTime.UtcNow).ToList();", "")]
    [InlineData("_ = Local(); DateTime Local() => DateTime.UtcNow;", "")]
    [InlineData("_ = Outer();", "static DateTime Outer() => new Helper<int>().Time; sealed class Helper<T> { public DateTime Time => DateTime.UtcNow; }")]
    [InlineData("", "static DateTime Unused(IWorkflowContext context) => DateTime.UtcNow;")]
    public async Task Clock_InALambdaOrACalledMethod_IsFound(string statement, string members) =>
        Assert.Contains("MESH201", Assert.Single(await AnalyzeAsync(statement, members)), StringComparison.Ordinal);

    [Theory]
    [InlineData("await context.StepAsync(\"a\", async step => { var id = Guid.NewGuid(); await Task.Delay(5, step.CancellationToken); await carrier.Ship(); });", "")]
    [InlineData("await context.StepAsync(\"a\", _ => Read() + context.Key);", "static string Read() => $\"{DateTime.UtcNow}\";")]
    [InlineData("await context.StepAsync(\"a\", Read);", "Task Read(StepContext step) => carrier.Ship();")]
    [InlineData("_ = Read();", "[Deterministic] static DateTime Read() => DateTime.UtcNow;")]
    [InlineData("_ = prices.Get(); log.LogInformation(\"{Key}\", key.Value); _ = new Random(1).Next(); _ = nameof(DateTime.UtcNow);", "")]
    [InlineData("await ShipAsync(context, carrier);", "static Task ShipAsync(IWorkflowContext context, ICarrier to) => context.StepAsync(\"a\", _ => to.Ship());")]
    [InlineData("using var race = CancellationTokenSource.CreateLinkedTokenSource(token); await context.SleepAsync(\"a\", default, race.Token).ConfigureAwait(true); race.Cancel();", "")]
    [InlineData("await context.LoopAsync(\"a\", 0, n => n < 3, async (round, n) => { var sum = n; await round.SleepAsync(input + context.Key, default, token); return ++sum; });", "")]
    [InlineData("", "static DateTime NotCalled() => DateTime.UtcNow;")]
    public async Task DeterministicCode_IsAccepted(string statement, string members) => Assert.Empty(await AnalyzeAsync(statement, members));

    private static Task<string[]> AnalyzeAsync(string statement, string members = "") => AnalyzerTests.AnalyzeAsync(
        $$"""
        using System.Linq; using Mesh.Workflows; using Microsoft.Extensions.Logging;
        public interface ICarrier { Task Ship(); }
        public interface IPrices { int Get(); }
        public sealed class Order(ICarrier carrier, [Deterministic] IPrices prices, ILogger<Order> log, MeshKey key) : IWorkflowDefinition<string>
        {
            private static bool s_flag;
            private readonly ICarrier _copy = carrier;
            private int _total;
            public async Task RunAsync(IWorkflowContext context, string input, CancellationToken token) { {{statement}} }
            {{members}}
        }
        """,
        new DeterminismAnalyzer());
}
