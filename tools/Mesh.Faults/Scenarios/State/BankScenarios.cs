using System.Collections.Immutable;
using Mesh.Faults.Databases;

namespace Mesh.Faults.Scenarios;

/// <summary>A bank whose accounts are typed services with a store: money moves by messages between them, and must neither vanish nor appear.</summary>
internal static class BankScenarios
{
    private const int Nodes = 3;
    private const int BusyPayers = 24;

    /// <summary>What fits into a minute.</summary>
    private static readonly ImmutableArray<BankFaultKind> InShort =
        [BankFaultKind.LateCommits, BankFaultKind.KillBeforeAnswers, BankFaultKind.CutConnections, BankFaultKind.DatabaseCrash, BankFaultKind.CutOff];

    internal static Scenario[] All { get; } =
    [
        new("45", "a bank: faults of nodes, database and connections", Tier.Night, Needs.Postgres,
            context => BreakAsync(context, busyPayers: 0)),
        new("45b", "a bank with a busy account whose calls share commits", Tier.Night, Needs.Postgres,
            context => BreakAsync(context, BusyPayers)),
    ];

    private static async Task BreakAsync(ScenarioContext context, int busyPayers)
    {
        var lasts = context.For ?? TimeSpan.FromSeconds(context.FullOrShort(600, 0));
        var database = context.DisposeAtEnd(new ScenarioDatabase(Path.Combine(context.Folder, "postgres.log")));
        await database.StartAsync();
        ImmutableArray<DatabaseRelay> relays =
            [.. Enumerable.Range(0, Nodes).Select(_ => context.DisposeAtEnd(new DatabaseRelay(context.OwnAddress.Host, database.Socket)))];
        var cluster = await context.StartAsync(Nodes, setUp: (setup, number) => setup.WithStore(relays[number - 1].ConnectionString));
        var load = new BankLoad(context, cluster, database.AskAsync) { RemindEvery = context.FullOrShort(20, 10), BusyPayers = busyPayers };
        await load.RunAsync(book => new BankFaults(context, cluster, database, relays, book)
            .RunAndPromiseAsync(context.IsShort ? InShort : [.. Enum.GetValues<BankFaultKind>()], lasts));
    }
}
