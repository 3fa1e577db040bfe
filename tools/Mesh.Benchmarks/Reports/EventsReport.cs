using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Events;

namespace Mesh.Benchmarks.Reports;

/// <summary>A run of <c>events</c> as a document.</summary>
internal static class EventsReport
{
    private const double Megabyte = 1e6;

    private static readonly string[] Guarantees =
    [
        "## Differences",
        "",
        "| | Mesh listeners | Orleans memory streams |",
        "|---|---|---|",
        "| Publisher | Stored topic: a key, together with its change. Transient topic: any code on a node | Any client or grain |",
        "| Failing listener | Gets each event at most once, and sees a gap in the numbers | Is called again for up to a minute |",
        "| Slow listener | Is disconnected with an error | Catches up while the cache still has its events |",
        "| Subscription | Ends with its enumeration | Is stored until it is removed |",
        "| Network traffic | Each event once per node | One call per listener, with one event or a batch |",
        "| Node failure | Listeners lose the events in its memory | The events in its queues are lost |",
        "",
        "Orleans intends its memory streams for development and tests. Its broadcast channel is not measured, because it reaches only one grain",
        "of each type, and no listening program.",
        "",
    ];

    internal static Findings Of(
        EventsPlan plan, IReadOnlyList<SubscriberFigures> subscribers, ListenerFigures listeners, IReadOnlyList<string> faults) => new(
        [
            "# Events",
            "",
            .. Surroundings.Lines(),
            $"- load: {Plan.Nodes} nodes on loopback; an event is a small record; one node publishes, one event with each call, and"
                + $" {PublishEvents.InFlight} calls in flight; medians of {plan.Rounds} rounds; nodes are asked every"
                + $" {Burst.Look.TotalMilliseconds} ms what has come",
            $"- listeners: {plan.Runs} runs with new processes; a range covers all their rounds",
            $"- warm-up: the same loads, until the compiler is quiet or for {plan.WarmUp.TotalSeconds} s",
            "",
            .. plan.Contenders.Select(one => $"- **{one.Name}**: {one.Description}"),
            "",
            .. subscribers.Count == 0 ? [] : Subscribers(subscribers),
            .. Listeners(plan, listeners),
            .. Guarantees,
            .. Report.Faults(faults),
        ],
        faults.Count == 0);

    private static IEnumerable<string> Subscribers(IReadOnlyList<SubscriberFigures> found) =>
    [
        "## Keys that subscribe",
        "",
        "From the first call until each event has changed the state of each key, and with a store until that is stored.",
        "The keys are active. At the end each is asked how many events it has. Memory is resident, and that of the largest node.",
        "",
        .. Report.Head("contender", "events", "keys", "seconds [min-max]", "MB before", "peak MB"),
        .. found.SelectMany(one => one.Samples.GroupBy(sample => sample.Load), (one, rounds) => Report.Row(
            one.Contender,
            $"{rounds.Key.Events:N0}",
            $"{rounds.Key.Keys:N0}",
            Text(Spread.Of(rounds.Select(round => round.Seconds)), "N2"),
            $"{Spread.Of(rounds.Select(round => round.BytesBefore / Megabyte)).Median:N0}",
            $"{Spread.Of(rounds.Select(round => round.PeakBytes / Megabyte)).Median:N0}")),
        "",
        .. found.Select(one => $"- {one.Contender}: with all subscribers, and after {one.Events:N0} events, the nodes together have"
            + $" {one.GrownBytes / Megabyte:N0} MB of live objects more than before;"
            + $" the warm-up's last pass compiled {one.Compiled:N0} methods"),
        "",
    ];

    private static IEnumerable<string> Listeners(EventsPlan plan, ListenerFigures found) =>
    [
        "## Listeners",
        "",
        "Listeners of one key, spread over the nodes. All clusters stay up, and get each load in turn. A round has as many events as its",
        $"contender passes on in about {plan.Seconds} s, and lasts from the first call until the last listener has the last one.",
        "",
        .. Report.Head("contender", "listeners", "events/s [min-max]", "to all listeners, /s", "ratio to best competitor", "missed", "cut off"),
        .. found.Samples.GroupBy(sample => (sample.Contender, sample.Listeners), sample => sample.Burst).Select(rounds =>
        {
            var rate = Spread.Of(rounds.Select(burst => burst.PerSecond));
            return Report.Row(
                rounds.Key.Contender,
                $"{rounds.Key.Listeners:N0}",
                Text(rate, "N0"),
                $"{rate.Median * rounds.Key.Listeners:N0}",
                $"{rate.Median / BestOfPeers(found, rounds.Key.Listeners):N2}",
                $"{rounds.Sum(burst => burst.Missed):N0} of {rounds.Sum(burst => (long)burst.Events) * rounds.Key.Listeners:N0}",
                $"{rounds.Sum(burst => burst.CutOff):N0}");
        }),
        "",
        .. found.Compiled.OrderBy(one => one.Key, StringComparer.Ordinal)
            .Select(one => $"- {one.Key}: the warm-up's last pass compiled {one.Value:N0} methods"),
        "",
    ];

    private static double BestOfPeers(ListenerFigures found, int listeners) => found.Samples
        .Where(sample => sample.Listeners == listeners && Contestants.IsPeer(sample.Contender))
        .GroupBy(sample => sample.Contender, sample => sample.Burst.PerSecond)
        .Select(rates => Spread.Of(rates).Median)
        .DefaultIfEmpty(double.NaN)
        .Max();

    private static string Text(Spread spread, string format) =>
        $"{spread.Median.ToString(format, null)} [{spread.Least.ToString(format, null)}-{spread.Most.ToString(format, null)}]";
}
