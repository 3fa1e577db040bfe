using System.CommandLine;
using System.Globalization;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.Contenders;
using Mesh.Benchmarks.Processes;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Events;

/// <summary><c>events</c>: how fast events reach keys that subscribe, and listeners.</summary>
internal static class EventsVerb
{
    private static readonly IContender[] Known = [.. Contestants.WithSubscribers.Union(Contestants.WithListeners)];

    private static readonly Option<string> Contenders = Options.List("--contenders", "The contenders.", Contestants.Names(Known, ","));
    private static readonly Option<int> Runs = Options.Number("--runs", "How often the clusters with listeners are started.", 1);
    private static readonly Option<int> Many = Options.Number("--many", "The keys for one event, and the events for one key.", 10_000);
    private static readonly Option<string> Listeners = Options.List("--listeners", "The numbers of listeners.", "1,100,1000");
    private static readonly Option<int> Rounds = Options.Number("--rounds", "How often each is measured.", 5);
    private static readonly Option<double> Seconds = Options.Seconds("--seconds", "About how long a round of listeners takes.", 1);
    private static readonly Option<double> WarmUp = Options.Seconds("--warm-up", "How long each cluster is warmed up at most.", 30);
    private static readonly Option<bool> Quick = Options.Flag("--quick", "One round with few keys and listeners: does it run?");
    private static readonly Option<FileInfo?> Document = Options.Document();

    internal static Command Command { get; } = Create();

    private static async Task<Findings> RunAsync(EventsPlan plan, CancellationToken cancellation)
    {
        var (subscribers, faults) = (new List<SubscriberFigures>(), new List<string>());
        var listeners = new ListenerFigures([], []);
        var (toKeys, toListeners) = (new SubscribersRun(plan, Console.Error), new ListenersRun(plan, Console.Error));
        foreach (var contender in Contestants.WithSubscribers.Intersect(plan.Contenders))
        {
            await TryAsync(async () => subscribers.Add(await toKeys.MeasureAsync(contender, cancellation)));
        }

        for (var run = 0; run < plan.Runs; run++)
        {
            await TryAsync(async () =>
            {
                var found = await toListeners.MeasureAsync([.. Contestants.WithListeners.Intersect(plan.Contenders)], cancellation);
                listeners = found with { Samples = listeners.Samples.AddRange(found.Samples) };
            });
        }

        return EventsReport.Of(plan, subscribers, listeners, faults);

        async Task TryAsync(Func<Task> measure)
        {
            try
            {
                await measure();
            }
            catch (NodeFailedException fault)
            {
                faults.Add(fault.Message);
                Console.Error.WriteLine(fault.Message);
            }
        }
    }

    private static Command Create()
    {
        Listeners.Validators.Add(Options.All("--listeners", text => int.TryParse(text, out var count) && count > 0, "numbers from 1 on"));
        Contenders.Validators.Add(
            Options.All("--contenders", name => Known.Any(known => known.Name == name), Contestants.Names(Known, ", ")));
        var command = new Command("events", "Events to keys that subscribe, with PostgreSQL and without; to listeners, beside Orleans.")
        {
            Contenders, Many, Listeners, Runs, Rounds, Seconds, WarmUp, Quick, Document,
        };
        command.SetAction(async (result, cancellation) =>
            Report.Write(await RunAsync(PlanOf(result), cancellation), result.GetValue(Document)));
        return command;
    }

    private static EventsPlan PlanOf(ParseResult result) => CreateLoads(result) with
    {
        Contenders = [.. result.GetValue(Contenders)!.Split(',').Distinct().Select(Contestants.Find)],
        Runs = result.GetValue(Quick) ? 1 : result.GetValue(Runs),
    };

    private static EventsPlan CreateLoads(ParseResult result) => result.GetValue(Quick)
        ? new(Many: 300, Listeners: [1, 10], Rounds: 1, Seconds: 0.2, WarmUp: TimeSpan.Zero)
        : new(
            result.GetValue(Many),
            [.. result.GetValue(Listeners)!.Split(',').Select(count => int.Parse(count, CultureInfo.InvariantCulture)).Distinct()],
            result.GetValue(Rounds),
            result.GetValue(Seconds),
            TimeSpan.FromSeconds(result.GetValue(WarmUp)));
}
