using System.Collections.Immutable;

namespace Mesh.Routing;

/// <summary>What a route considers besides the ring and suspicion. Arrays match the ring's members, index for index.</summary>
internal sealed record RouteConditions
{
    public static RouteConditions None { get; } = new();

    /// <summary>The service's load as a whole; null when it is not measured.</summary>
    public ServiceLoads? Service { get; init; }

    /// <summary>The load of each member; empty when it is not measured.</summary>
    public ImmutableArray<ServiceLoad> Loads { get; init; } = [];

    /// <summary>The share of its keys that each member gets, 0 to 1; empty when no member is in its slow start.</summary>
    public ImmutableArray<double> Shares { get; init; } = [];

    /// <summary>How many times its fair share of the requests in flight a node may have; above 1.</summary>
    public double LoadFactor { get; init; } = 1.25;

    /// <summary>The sum of the members' weights.</summary>
    public int TotalWeight { get; init; } = 1;

    /// <summary>Makes the random choices of nodes differ.</summary>
    public ulong Seed { get; init; }

    /// <summary>Whether suspects are avoided; false only in tests that show what this is for.</summary>
    public bool AvoidsSuspects { get; init; } = true;
}
