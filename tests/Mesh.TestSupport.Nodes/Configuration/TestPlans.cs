using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Node.Startup;

namespace Mesh.Tests.Support;

/// <summary>The nodes that a process would start, from a configuration without files.</summary>
internal static class TestPlans
{
    /// <summary>Returns the plans of a configuration without faults.</summary>
    internal static ImmutableArray<NodePlan> Of(int nodes, string hocon, params (string Name, string? Value)[] environment)
    {
        var (plans, faults) = Read(nodes, hocon, environment);
        Assert.Empty(faults);
        return plans;
    }

    /// <summary>Returns the plans, or the faults of the configuration.</summary>
    internal static (ImmutableArray<NodePlan> Plans, ImmutableArray<string> Faults) Read(
        int nodes,
        string hocon,
        params (string Name, string? Value)[] environment) =>
        NodePlans.Read(nodes, [new HoconSource("x", hocon)], TestDeployment.Variables(environment));
}
