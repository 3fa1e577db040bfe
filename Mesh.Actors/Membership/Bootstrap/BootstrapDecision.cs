using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>The next step of a node that is in no cluster.</summary>
internal abstract record BootstrapDecision
{
    private BootstrapDecision()
    {
    }

    /// <summary>Keep asking.</summary>
    internal sealed record Waits(string Why) : BootstrapDecision;

    /// <summary>Join the cluster of the member at that address.</summary>
    internal sealed record Joins(HostPort Member, ClusterId Cluster) : BootstrapDecision;

    /// <summary>Form a new cluster.</summary>
    internal sealed record Forms : BootstrapDecision;

    /// <summary>A restart changes nothing: end with <see cref="ExitCode.BadConfiguration"/>.</summary>
    internal sealed record IsRefused(ImmutableArray<string> Reasons) : BootstrapDecision;

    /// <summary>The node did not become Up in the cluster that it joined or formed: end, and restart.</summary>
    internal sealed record GivesUp(string Why) : BootstrapDecision
    {
        /// <summary>Returns the decision of a node whose time limit has passed.</summary>
        public static GivesUp After(TimeSpan limit) => new(
            $"this node did not become a full member (Up) within {Quantity.Show(limit)} (mesh.formation.give-up-after) of joining or "
            + "forming a cluster. Check that the nodes can reach each other, and restart this node.");
    }
}
