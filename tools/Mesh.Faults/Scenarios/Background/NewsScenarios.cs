using System.Collections.Immutable;
using Mesh.Faults.Databases;
using Mesh.Faults.Processes;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>Events that go to a thousand subscribing keys, through an upgrade and the faults of the bank.</summary>
internal static class NewsScenarios
{
    private const int Nodes = 3;

    /// <summary>In the commit of each subscriber.</summary>
    private const string Intake = "\"outOfTurn\":";

    /// <summary>Late commits are made of transfers.</summary>
    private static readonly ImmutableArray<BankFaultKind> InFull = [.. Enum.GetValues<BankFaultKind>().Except([BankFaultKind.LateCommits])];

    private static readonly ImmutableArray<BankFaultKind> InShort =
        [BankFaultKind.KillBeforeAnswers, BankFaultKind.Freeze, BankFaultKind.CutConnections, BankFaultKind.DatabaseCrash];

    internal static Scenario[] All { get; } =
    [
        new("51", "events to 1,000 keys: an upgrade, and faults", Tier.Night, Needs.Postgres, BreakAsync),
    ];

    /// <summary>The short form has no upgrade, so that it needs no other build.</summary>
    private static async Task BreakAsync(ScenarioContext context)
    {
        var lasts = context.For ?? TimeSpan.FromSeconds(context.FullOrShort(300, 0));
        var next = context.IsShort ? null : await OtherBuild.WithNextProtocolAsync();
        var database = context.DisposeAtEnd(new ScenarioDatabase(Path.Combine(context.Folder, "postgres.log")));
        await database.StartAsync();
        ImmutableArray<DatabaseRelay> relays =
            [.. Enumerable.Range(0, Nodes).Select(_ => context.DisposeAtEnd(new DatabaseRelay(context.OwnAddress.Host, database.Socket)))];
        var cluster = await context.StartAsync(Nodes, setUp: (setup, number) =>
            (setup with { Variables = setup.Variables.Add(NewsServices.Variable, "on") })
                .WithStore(relays[number - 1].ConnectionString));

        await new NewsLoad(context, cluster, database).RunAsync(async publish =>
        {
            foreach (var node in next is null ? [] : cluster.Nodes)
            {
                await publish();
                context.Promise($"{node.Name} is upgraded under load", UpgradeScenarios.JoinsWithin, await UpgradeAsync(cluster, node, next!));
            }

            var faults = new BankFaults(context, cluster, database, relays, book: null) { BeforeEach = publish, CutAfter = Intake };
            await faults.RunAndPromiseAsync(context.IsShort ? InShort : InFull, lasts);
        });
    }

    /// <summary>Replaces a node with another build, and returns how long that took from its start until all were one cluster.</summary>
    /// <exception cref="InvalidOperationException">It does not end, or does not join.</exception>
    private static async Task<TimeSpan> UpgradeAsync(Cluster cluster, FaultyNode node, string assembly)
    {
        node.Terminate();
        if (!await node.EndsWithinAsync(TimeSpan.FromSeconds(30)))
        {
            throw new InvalidOperationException($"{node.Name} does not end when it is asked to.");
        }

        node.Assembly = assembly;
        await node.StartAsync();
        return await cluster.AgreeWithinAsync(UpgradeScenarios.JoinsWithin, cluster.Nodes)
            ?? throw new InvalidOperationException($"{node.Name} does not join after its upgrade: {cluster.Seen}");
    }
}
