using System.Collections.Immutable;

namespace Mesh.Membership;

/// <summary>
/// The event that a node publishes on the Akka.NET event stream when nodes have used different hash rings for a service for more than 3
/// seconds. The node publishes the event again when the disagreement ends.
/// </summary>
/// <param name="Service">The service's name.</param>
/// <param name="Nodes">
/// The sorted names of the nodes whose ring differs from the most common ring. If no ring is the most common, the list has all nodes.
/// </param>
/// <param name="HasEnded">
/// Whether this disagreement has ended. If the nodes still disagree in another way, a separate event reports that.
/// </param>
internal sealed record RingDisagreement(string Service, ImmutableArray<string> Nodes, bool HasEnded);
