using System.Globalization;
using Mesh.Faults.Carts;
using Mesh.Faults.Databases;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Shopping carts that outlive the node that owns them.</summary>
internal static class CartScenarios
{
    private const int Callers = 20;
    private const int Expiring = 30;
    private const int GoneWithin = 2;
    private const int AnsweredWithin = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    internal static Scenario[] All { get; } =
    [
        new("46", "kill -9 of the owner of shopping carts", Tier.Change, Needs.Postgres,
            context => OwnerIsKilledAsync(context, restarts: false)),
        new("46r", "kill -9 and immediate restart of the owner of shopping carts", Tier.Night, Needs.Postgres,
            context => OwnerIsKilledAsync(context, restarts: true)),
    ];

    private static async Task OwnerIsKilledAsync(ScenarioContext context, bool restarts)
    {
        var keepFor = context.FullOrShort(30, 20);
        var database = context.DisposeAtEnd(new ScenarioDatabase(Path.Combine(context.Folder, "postgres.log")));
        await database.StartAsync();
        var cluster = await context.StartAsync(3, setUp: (setup, _) => setup.WithStore(database.ConnectionString));
        using var caller = new RepeatingCaller([cluster[1].Address.Gateway, cluster[2].Address.Gateway]);
        var book = new CartBook(caller);
        var load = context.DisposeAtEnd(new ClosedLoop(Callers, Pause, book.AddAsync));
        load.Start(context.Seed);
        await context.DelayAsync(context.FullOrShort(10, 4));

        string[] expiring = [.. Enumerable.Range(0, Expiring).Select(number => $"expiring-{number}")];
        var filled = await Task.WhenAll(expiring.Select(cart => book.AddAsync(cart, keepFor, cart, cart.Length)));
        if (restarts)
        {
            context.Supervise(cluster);
        }

        var killed = await context.KillAsync(cluster[3]);
        var shown = await Task.WhenAll(expiring.Select(book.ShowAsync));
        var isInTime = Monotonic.Now < filled.Min(answer => answer.Span.From).After(keepFor);

        var due = filled.Max(answer => answer.Span.To).After(keepFor);
        await context.DelayAsync(Math.Max(0, Monotonic.Duration(due - Monotonic.Now).TotalSeconds));
        var gone = await WaitUntilEmptyAsync(context, book, expiring, due);
        await load.EndAsync();

        var violations = CartAudit.Violations(book.Additions, await book.ShowAllAsync()).ToArray();
        context.PromiseUnbroken("no acknowledged item is missing", [.. violations], CartAudit.Missing);
        context.PromiseUnbroken("no item is duplicated", [.. violations], CartAudit.Twice);
        context.Promise(
            "callers get only Replied",
            caller.Unwanted.Count == 0 && book.Answers.All(answer => answer.IsReplied),
            string.Create(CultureInfo.InvariantCulture, $"{book.Answers.Count(answer => answer.IsReplied)} of {book.Answers.Count}")
            + string.Concat(caller.Unwanted.Select(kind => $"; {kind.Value} {kind.Key}")));
        context.Promise(
            "longest wait of a caller", AnsweredWithin, book.Answers.Where(answer => answer.Span.To > killed).Max(answer => answer.Took));
        context.Promise(
            $"items that expire after {keepFor} s exist until then",
            isInTime && shown.All(numbers => numbers.Length == 1),
            $"in {shown.Count(numbers => numbers.Length == 1)} of {Expiring} carts, {filled.Count(answer => answer.Node == cluster[3].Name)} of them of the killed node"
            + (isInTime ? "" : ", but asked too late"));
        context.Promise("expiring items are removed after their expiry", GoneWithin, gone);
        if (restarts)
        {
            context.Promise("the restarted node rejoins", AnsweredWithin, await cluster.AgreeWithinAsync(AnsweredWithin, cluster.Nodes));
        }
    }

    /// <summary>Returns how long after a moment the last of these carts was empty; null if one never was.</summary>
    private static async Task<TimeSpan?> WaitUntilEmptyAsync(ScenarioContext context, CartBook book, string[] carts, long since)
    {
        const int Patience = 30;
        while ((await Task.WhenAll(carts.Select(book.ShowAsync))).Any(numbers => numbers.Length > 0))
        {
            if (Monotonic.Duration(Monotonic.Now - since).TotalSeconds > Patience)
            {
                return null;
            }

            await context.DelayAsync(0.1);
        }

        return Monotonic.Duration(Monotonic.Now - since);
    }
}
