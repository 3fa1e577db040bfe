using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>Deployments that change the contract of a typed service.</summary>
internal static class ContractScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("23d", "a typed service gets a field, an argument and a method, node by node", Tier.Change, Needs.Processes, ReplaceAsync),
    ];

    private static async Task ReplaceAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3, setUp: (setup, _) => Of(setup, OrderBuild.Old));
        var callers = context.DisposeAtEnd(await OrderCallers.StartAsync(
            context.OwnAddress, context.SetupLike(cluster).Seeds, cluster.Nodes.Select(node => node.Address.Gateway)));
        await context.DelayAsync(1);

        FaultyNode[] nodes = [.. cluster.Nodes];
        var began = Monotonic.Now;
        var isReplaced = true;
        for (var i = 0; i < nodes.Length && isReplaced; i++)
        {
            nodes[i].Terminate();
            isReplaced = await nodes[i].EndsWithinAsync(TimeSpan.FromSeconds(30));
            nodes[i] = context.CreateOutsider(nodes[i].Number, Of(context.SetupLike(cluster), OrderBuild.Next));
            await nodes[i].StartAsync();
            isReplaced &= await cluster.AgreeWithinAsync(30, nodes) is not null;
        }

        var took = Monotonic.Duration(Monotonic.Now - began);
        var unknown = callers.NewMethod.Unknown;
        await context.DelayAsync(1);
        await callers.EndAsync();

        context.Promise("all nodes are replaced", 60, isReplaced ? took : null);
        context.Promise("0 calls misread", callers.Misread.Count == 0, Sum(callers.Misread, callers.Answers));
        context.Promise("0 failed requests", callers.Failed.Count == 0, Sum(callers.Failed, callers.Answers));
        context.Promise(
            "an old node answers the new method with unknown-method",
            unknown > 0 && callers.NewMethod.Unknown == unknown && callers.NewMethod.Answered > 0,
            $"{callers.NewMethod.Unknown} refused, {callers.NewMethod.Answered} answered");
    }

    private static NodeSetup Of(NodeSetup setup, string build) => setup with { Variables = setup.Variables.SetItem(OrderBuild.Variable, build) };

    private static string Sum(IReadOnlyCollection<string> faults, int answers) =>
        faults.Count == 0 ? $"0 of {answers}" : $"{faults.Count} of {answers + faults.Count}: {string.Join("; ", faults.Take(3))}";
}
