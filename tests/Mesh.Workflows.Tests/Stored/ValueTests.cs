using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>How inputs, signals and results are stored and read.</summary>
public sealed class ValueTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [MeshService("payroll")]
    internal interface IPayroll : IWorkflow<Wages, string>;

    [Theory]
    [InlineData("renamed member", "Missing: cents. Unknown: available.")]
    [InlineData("renamed member of an element", "Missing: [].cents.")]
    [InlineData("renamed nullable member", "Missing: amount.")]
    [InlineData("new result", "had no result")]
    public async Task RecordedResult_ThatTheNewTypeWouldLose_Blocks(string change, string reason)
    {
        static async Task<string> AfterAsync(Run run, Task step)
        {
            await step;
            return $"{await run.Context.ReceiveAsync<Approval>("approval")}";
        }

        await StartAsync(run => AfterAsync(run, change switch
        {
            "renamed member" or "renamed nullable member" => run.Context.StepAsync("charge", _ => new Shortage(7)),
            "new result" => Step(run.Context, "charge"),
            _ => run.Context.StepAsync("charge", _ => new[] { new Shortage(7) }),
        }));
        await SettleAsync();

        await DeployAsync<SecondBuild>(run => AfterAsync(run, change switch
        {
            "renamed member of an element" => run.Context.StepAsync("charge", _ => new[] { new Charge(7) }),
            "renamed nullable member" => run.Context.StepAsync("charge", _ => new Estimate(7)),
            _ => run.Context.StepAsync("charge", _ => new Charge(7)),
        }));
        await Job.Approve(new());

        AssertBlocked(await SettleAsync(), "unreadable-value", "'charge'", reason);
    }

    [Fact]
    public async Task Step_WhoseResultTypeCannotBeStored_BlocksBeforeItRuns()
    {
        await StartAsync(async run => $"{await run.Context.StepAsync("ask", _ =>
        {
            Record("asked");
            return new Dictionary<string, object>();
        })}");

        AssertBlocked(await SettleAsync(), "unwritable-value", "'ask'");
        Assert.Empty(Effects);
    }

    [Fact]
    public async Task Loop_WhoseStateWouldLoseItsComparer_Blocks()
    {
        await StartAsync(async run => string.Concat(await run.Context.LoopAsync(
            "codes", ImmutableHashSet.Create<string>(StringComparer.OrdinalIgnoreCase), codes => codes.IsEmpty, (_, codes) => Task.FromResult(codes.Add("A")))));

        AssertBlocked(await SettleAsync(), "unwritable-value", "'codes'", "JSON does not store comparers");
    }

    [Fact]
    public async Task Loop_WhoseStateHasMeshsStableComparer_Continues()
    {
        await StartAsync(async run => $"{(await run.Context.LoopAsync(
            "codes", ImmutableHashSet<string>.Empty, codes => codes.Count < 3, (_, codes) => Task.FromResult(codes.Add($"{codes.Count}")))).Count}");

        Assert.Equal("3", await CompleteAsync());
    }

    [Fact]
    public async Task Start_WithTheSameSetsAndDictionariesInAnotherOrder_IsRecognized()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            1, new FakeTimeProvider(), mesh => mesh.AddWorkflow<IPayroll, Payroll>());
        var payroll = cluster.Get<IPayroll>("may");
        await payroll.StartAsync(new(new() { ["anna"] = ["a", "b"], ["ben"] = [] }, [1, 2]));

        await payroll.StartAsync(new(new() { ["ben"] = [], ["anna"] = ["b", "a"] }, [1, 2]));

        await AssertRefusedAsync("already-started", () => payroll.StartAsync(new(new() { ["anna"] = ["a", "b"], ["ben"] = [] }, [2, 1])));
        await AssertRefusedAsync("already-started", () => payroll.StartAsync(new(new() { ["anna"] = ["a"], ["ben"] = ["b"] }, [1, 2])));
    }

    /// <summary>
    /// The generated workflows show the same order in two processes. This test shows that the process's hash codes play no part.
    /// </summary>
    [Fact]
    public void HashOrderedCollections_WithStringKeys_AreReadWithAStableComparer()
    {
        var values = new WorkflowValues(new(System.Text.Json.JsonSerializerOptions.Web));
        var json = new RawJson("""{"set":["a"],"map":{"a":1},"concurrent":{"a":1}}""");

        var read = values.ReadChecked<Hashed>(json, "The input of", "test");

        var expected = (int)System.IO.Hashing.XxHash32.HashToUInt32("a\0"u8);
        Assert.All(
            [read.Set.KeyComparer, ((ImmutableDictionary<string, int>)read.Map).KeyComparer, read.Concurrent.Comparer],
            comparer => Assert.Equal(expected, comparer.GetHashCode("a")));
        Assert.Equal(1, values.ReadChecked<Quoted>(new("""{"map":{"a":"1"}}"""), "The input of", "test").Map["a"]);
    }

    internal sealed record Charge(int Cents);

    internal sealed record Estimate(int? Amount);

    internal sealed record Wages(Dictionary<string, HashSet<string>> Accounts, int[] Weeks);

    internal sealed record Hashed(
        ImmutableHashSet<string> Set, IImmutableDictionary<string, int> Map, ConcurrentDictionary<string, int> Concurrent);

    internal sealed record Quoted(
        [property: JsonNumberHandling(JsonNumberHandling.AllowReadingFromString)] ImmutableDictionary<string, int> Map);

    internal sealed class Payroll : IWorkflowDefinition<Wages, string>
    {
        public Task<string> RunAsync(IWorkflowContext context, Wages input, CancellationToken cancellationToken) => Task.FromResult("paid");
    }
}
