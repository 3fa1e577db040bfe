using System.Collections.Concurrent;
using System.Globalization;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Generated;

/// <summary>
/// Sends signals at random times to each of the <see cref="SignalLoops"/>, and kills nodes. The cluster also replays each turn.
/// </summary>
public sealed class GeneratedSignalTests(ITestOutputHelper output) : CaseTest(output)
{
    private const int Ticks = 18;

    private static readonly int Seed =
        int.TryParse(Environment.GetEnvironmentVariable("MESH_PROPERTY_SEED"), CultureInfo.InvariantCulture, out var seed) ? seed : 1;

    private readonly ITestOutputHelper _output = output;

    private readonly Dictionary<string, Subject> _subjects = (
        from spelling in SignalLoops.Spellings.Keys
        from usesRounds in new[] { false, true }
        from restarts in new[] { false, true }
        select new Subject(spelling, usesRounds, restarts)).ToDictionary(subject => subject.Name);

    [Fact]
    public async Task Signals_AtRandomTimes_AreReceivedOnceOrReported()
    {
        var losses = await FindLossesAsync();

        Assert.True(losses.Count == 0, $"Seed {Seed}:\n{string.Join('\n', losses)}");
    }

    [Theory]
    [InlineData(nameof(Safeguard.SignalsWaitForAnAwait))]
    [InlineData(nameof(Safeguard.UnreceivedSignalsRestart))]
    public async Task Signals_WithoutARule_AreLost(string rule)
    {
        SwitchOff(Enum.Parse<Safeguard>(rule));

        var losses = await FindLossesAsync();

        losses.ForEach(_output.WriteLine);
        Assert.NotEmpty(losses);
    }

    private async Task<List<string>> FindLossesAsync()
    {
        var random = new Random(Seed);
        await StartClusterAsync(run => _subjects[run.Context.Key].RunAsync(run), nodes: 2);
        await Task.WhenAll(_subjects.Keys.Select(key => Cluster.Get<ICase>(key).StartAsync("input").AsTask()));
        for (var tick = 1; tick <= Ticks; tick++)
        {
            await AdvanceAsync(TimeSpan.FromSeconds(10 * random.Next(1, 8)));
            await Task.WhenAll(_subjects.Values.Where(_ => random.Next(4) == 0).Select(SendAsync));
            if (tick % 7 == 0)
            {
                await Cluster.KillNode(Cluster.Nodes[random.Next(2)].Name);
                await Cluster.StartNode();
            }
        }

        var losses = new List<string>();
        foreach (var subject in _subjects.Values)
        {
            var status = await WaitForEndAsync(Cluster.Get<ICase>(subject.Name));
            var reported = subject.Restarts ? 0 : status.UnreceivedSignals.Count;
            int[] booked = [.. subject.Booked.Distinct().Select(booking => booking.Number)];
            if (status.Phase != WorkflowPhase.Completed || !booked.SequenceEqual(Enumerable.Range(0, subject.Acknowledged - reported)))
            {
                losses.Add($"{subject.Name}: [{string.Join(' ', booked)}] of {subject.Acknowledged}, {reported} reported. {status.Error}");
            }
        }

        return losses;
    }

    private async Task AdvanceAsync(TimeSpan time)
    {
        await Cluster.Settle();
        Clock.Advance(time);
    }

    private async Task<WorkflowStatus<string>> WaitForEndAsync(ICase instance)
    {
        for (var minutes = 0; ; minutes++)
        {
            await Cluster.Settle();
            var status = await instance.GetStatusAsync();
            if (status.Phase != WorkflowPhase.Running || minutes == 1_000)
            {
                return status;
            }

            await AdvanceAsync(TimeSpan.FromMinutes(1));
        }
    }

    private async Task SendAsync(Subject subject)
    {
        var (instance, payment) = (Cluster.Get<ICase>(subject.Name), new Payment(subject.Acknowledged));
        try
        {
            await (subject.Restarts ? instance.StartAndPay("input", payment) : instance.Pay(payment));
            subject.Acknowledged++;
        }
        catch (MeshException refusal) when (refusal.Code == "already-ended" && !subject.Restarts)
        {
            // The sender knows that this signal has had no effect.
        }
    }

    private sealed record Subject(string Spelling, bool UsesRounds, bool Restarts)
    {
        public string Name => $"{Spelling}{(UsesRounds ? ", in rounds" : "")}{(Restarts ? ", restarts" : "")}";

        public int Acknowledged { get; set; }

        /// <summary>A step that runs again after a kill adds the same pair again.</summary>
        public ConcurrentQueue<(int Number, string StepId)> Booked { get; } = new();

        public async Task<string> RunAsync(Run run)
        {
            var count = Restarts ? 2 : 4;
            await (UsesRounds ? run.Context.LoopAsync("loop", 0, rounds => rounds < count, PlayAsync) : RepeatAsync(run.Context, count));
            return "done";

            Task RepeatAsync(IWorkflowContext context, int times) =>
                SignalLoops.Spellings[Spelling](new(context, run.Log, (payment, id) => Booked.Enqueue((payment.Cents, id))), times);

            async Task<int> PlayAsync(IWorkflowContext round, int rounds)
            {
                await RepeatAsync(round, 1);
                return rounds + 1;
            }
        }
    }
}
