using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Contenders.Akka;
using Mesh.Benchmarks.Processes;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Floods;

/// <summary>Runs <see cref="FloodKey"/> in turn on a route and on tuned Sharding, whose clusters run side by side.</summary>
/// <param name="messages">The number of messages in each flood.</param>
/// <param name="warmUps">The number of rounds that are not counted.</param>
/// <param name="rounds">The number of rounds that are measured.</param>
/// <param name="progress">Receives each figure when it has been measured.</param>
internal sealed class FloodRun(int messages, int warmUps, int rounds, TextWriter progress)
{
    private const int Nodes = 3;
    private const string Title = "# A flood of one stored key";

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    private static MeshContender Route => MeshContender.StoredRoute;

    private static ShardedOrdersContender Sharding => ShardedOrdersContender.StoredTuned;

    /// <summary>Measures all rounds. A contender that does not start, or loses a message, is reported in place of the figures.</summary>
    internal async Task<Findings> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await using var route = await ContenderCluster.StartAsync(Route, Nodes, ProbeTimeout);
            await using var sharding = await ContenderCluster.StartAsync(Sharding, Nodes, ProbeTimeout);
            var samples = new List<Round>();
            for (var number = 1 - warmUps; number <= rounds; number++)
            {
                var round = new Round(await FloodAsync(route, cancellationToken), await FloodAsync(sharding, cancellationToken));
                progress.WriteLine(
                    $"{(number > 0 ? $"round {number}" : "warm-up")}: {Route.Name} {round.RouteSeconds:N2} s, {Sharding.Name} {round.ShardingSeconds:N2} s");
                samples.Add(round);
            }

            return CreateReport(samples[warmUps..]);
        }
        catch (NodeFailedException exception)
        {
            return new([Title, "", .. Report.Faults([exception.Message])], IsWhole: false);
        }
    }

    private async Task<double> FloodAsync(ContenderCluster cluster, CancellationToken cancellationToken) =>
        (await cluster.Nodes[0].AskAsync<FloodTime>(new FloodKey(messages), FloodKey.Limit).WaitAsync(cancellationToken)).Seconds;

    private Findings CreateReport(List<Round> samples) => new(
        [
            Title,
            "",
            .. Surroundings.Lines(),
            DurableReport.DatabaseLine,
            $"- load: one sender inside the first of {Nodes} nodes sends {messages:N0} messages to a key of another node, all but the last with Tell",
            $"- method: the contenders take turns; rounds: {warmUps} of warm-up, {rounds} measured; a range is from the lowest to the highest round",
            "",
            $"- **{Route.Name}**: {Route.Description}",
            $"- **{Sharding.Name}**: {Sharding.Description}",
            "",
            .. Report.Head("contender", "until the last message is stored, s", "messages/s", "median messages/s"),
            CreateRow(Route, [.. samples.Select(round => round.RouteSeconds)]),
            CreateRow(Sharding, [.. samples.Select(round => round.ShardingSeconds)]),
            "",
            $"Ratio of the rates within a round: {Spread.Of(samples.Select(round => round.ShardingSeconds / round.RouteSeconds)).ToRange("N2")}",
            "",
        ],
        IsWhole: true);

    private string CreateRow(IContender contender, double[] seconds)
    {
        var rates = Spread.Of(seconds.Select(time => messages / time));
        return Report.Row(contender.Name, Spread.Of(seconds).ToRange("N2"), rates.ToRange("N0"), $"{rates.Median:N0}");
    }

    private readonly record struct Round(double RouteSeconds, double ShardingSeconds);
}
