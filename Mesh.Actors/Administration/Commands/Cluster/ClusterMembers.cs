using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;
using AkkaCluster = Akka.Cluster.Cluster;

namespace Mesh.Administration;

/// <summary>Helpers shared by the commands of the <c>cluster</c> palette.</summary>
internal static class ClusterMembers
{
    /// <summary>Name of the argument that selects a member.</summary>
    public const string Address = "address";

    /// <summary>Its switches on the command line.</summary>
    public static readonly ImmutableArray<string> Switches = ["-a", "--address"];

    /// <summary>Akka's cluster extension on this node.</summary>
    public static AkkaCluster Of(CommandContext context) => AkkaCluster.Get(context.Services.GetRequiredService<ActorSystem>());

    /// <summary>This node as a member; null while it is not one.</summary>
    public static Member? Self(AkkaCluster cluster) =>
        cluster.State.Members.FirstOrDefault(member => member.UniqueAddress.Equals(cluster.SelfUniqueAddress));

    /// <summary>Finds a member by its address, or by its host and port.</summary>
    /// <exception cref="CommandFailedException">There is none; the message lists all members.</exception>
    public static Address Find(AkkaCluster cluster, string given) => cluster.State.Members
        .Select(member => member.Address)
        .FirstOrDefault(address => IsMeantBy(address, given))
        ?? throw new CommandFailedException(cluster.State.Members.IsEmpty
            ? $"-a is {given}, but this node is not in a cluster and knows no other nodes."
            : $"-a is {given}; it must be one of {string.Join(", ", cluster.State.Members.Select(member => member.Address))}.");

    private static bool IsMeantBy(Address address, string given) =>
        IsSame(given, $"{address}") || IsSame(given, $"{address.Host}:{address.Port}");

    private static bool IsSame(string given, string known) => given.Equals(known, StringComparison.OrdinalIgnoreCase);
}
