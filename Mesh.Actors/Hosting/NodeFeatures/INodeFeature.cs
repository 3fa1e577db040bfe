using System.Collections.Immutable;
using Akka.Actor;
using Mesh.Administration;

namespace Mesh.Hosting;

/// <summary>
/// A part of a node outside of its core. It implements the members for what it brings, and has a line in <see cref="NodeFeatures"/>.
/// Another package adds its features to the <see cref="Primitives.NodeModules"/>.
/// </summary>
internal interface INodeFeature
{
    /// <summary>Unique among the features. A node lists its alarms in the order of these names.</summary>
    string Name { get; }

    /// <summary>Its condition for accepting requests: always one of the same name, or always null. Read from any thread.</summary>
    ReadinessCheck? Readiness => null;

    /// <summary>Returns its child of <c>/user/mesh</c>; null if it needs none. Called once, when the actor system runs.</summary>
    FeatureActor? DescribeActor(FeatureContext context) => null;

    /// <summary>Returns all its alarms, every 30 s; null if it has none to poll, or its actor publishes them.</summary>
    IEnumerable<Alarm>? PollAlarms() => null;
}

/// <summary>What the actors of features need of a node that runs.</summary>
/// <param name="Queries">Queries the other nodes.</param>
/// <param name="Leave">Makes this node drain, leave the cluster and stop, with an exit code and a reason.</param>
internal sealed record FeatureContext(INodeQueryClient Queries, Action<int, string> Leave)
{
    /// <summary>Stops this node without draining, with an exit code and a reason.</summary>
    public Action<int, string> Exit { get; init; } = Leave;
}

/// <summary>A child of <c>/user/mesh</c>. It receives each <see cref="Membership.MeshView"/>.</summary>
/// <param name="Name">The last element of its path, which <c>pbm</c> shows.</param>
/// <param name="PropsOf">Returns its props, given the callback that takes all alarms of its feature whenever they change.</param>
internal sealed record FeatureActor(string Name, Func<Action<ImmutableArray<Alarm>>, Props> PropsOf)
{
    /// <summary>Whether it also receives <see cref="AlarmsChanged"/>.</summary>
    public bool ReceivesAlarms { get; init; }
}
