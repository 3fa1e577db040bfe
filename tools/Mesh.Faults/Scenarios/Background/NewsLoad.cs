using System.Collections.Immutable;
using Mesh.Faults.Databases;
using Mesh.Faults.News;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Callers who publish events while something happens. Then it compares their answers with what subscribers have.</summary>
/// <param name="context">The run.</param>
/// <param name="cluster">The nodes.</param>
/// <param name="database">Their database.</param>
internal sealed class NewsLoad(ScenarioContext context, Cluster cluster, ScenarioDatabase database)
{
    /// <summary>The promise that the order of mailboxes keeps.</summary>
    internal const string InOrder = "events arrive in order for each topic key and each publisher";

    private const string Once = "each acknowledged event takes effect once in each subscriber, others in all or in none";
    private const int Callers = 3;
    private const int SettlesWithin = 60;
    private const string Waiting = "select count(*) from mesh_message";
    private const string Begun = Waiting + " where state = 'running' or failures + crashes > 0";

    /// <summary>Callers skip their turn while more messages wait, so that a slow machine gets fewer events.</summary>
    private const int MostWaiting = 10_000;

    /// <summary>An event is a thousand messages, and two processors run the nodes and their database.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(4);

    /// <summary>Runs the load until something has happened, and checks the subscribers.</summary>
    /// <param name="disturb">Lets it happen. It gets a function that publishes at once, so that events are under way at a fault.</param>
    internal async Task RunAsync(Func<Func<Task>, Task> disturb)
    {
        using var caller = new RepeatingCaller(cluster.Nodes.Select(node => node.Address.Gateway));
        var book = new NewsBook(caller);
        await book.SubscribeAsync();

        // Ends before the caller that it uses, also if a fault throws.
        await using var callers = new ClosedLoop(Callers, Pause, async (random, call) =>
        {
            if (await database.AskAsync(Waiting) is not > MostWaiting)
            {
                await book.PublishAsync(random, call);
            }
        });
        callers.Start(context.Seed);
        var (chance, bursts) = (new Random(context.Seed), 0);
        await disturb(async () =>
        {
            bursts++;
            await book.PublishAsync(chance, $"first-{bursts}");
            await book.PublishAsync(chance, $"second-{bursts}");
        });
        await callers.EndAsync();
        await book.CloseAsync();

        var settled = await Mailboxes.SettleAsync(context, database.AskAsync, Waiting, SettlesWithin);
        var stored = await StoredNews.ReadAsync(database);
        var violations = NewsAudit.Violations(book.Publications, NewsBook.Readers, stored).ToImmutableArray();
        if (settled is null)
        {
            // An event that still waits is not lost, so nothing can be said about that.
            context.ReportFigure("waiting", $"{await database.AskAsync(Waiting)}, {await database.AskAsync(Begun)} of them begun");
        }
        else
        {
            context.PromiseUnbroken(Once, violations, NewsAudit.Once);
        }

        context.PromiseUnbroken(InOrder, violations, NewsAudit.Order);
        context.Promise("no message waits at the end", SettlesWithin, settled);
        await Mailboxes.PromiseNoneParkedAsync(context, database.AskAsync);
        ReportEvents(book.Publications, stored);
    }

    private void ReportEvents(IReadOnlyCollection<Publication> calls, StoredNews stored)
    {
        const int Enough = 10;
        var acknowledged = calls.Where(call => call.Last > 0).Sum(call => call.Count);
        var effects = stored.Readers.Values.Sum(reader => reader.Channels.Values.Sum(intake => intake.Count));
        context.Promise(
            $"at least {Enough} events were acknowledged",
            acknowledged >= Enough,
            $"{acknowledged}; {stored.Readers.Count} keys that subscribe by request have {effects} in all");

        var archived = stored.Archives.Values.SelectMany(archive => archive.Items, (_, item) => item.Value.Call).ToHashSet();
        var unknown = calls.Where(call => call.Last is null).ToLookup(call => archived.Contains(call.Call), call => call.Count);
        var refused = calls.Where(call => call.Last == 0).Sum(call => call.Count);
        context.ReportFigure(
            "other events", $"{refused} refused; without an answer {unknown[true].Sum()} took effect, and {unknown[false].Sum()} did not");
    }
}
