using System.Collections.Immutable;

namespace Mesh;

/// <summary>An active problem that needs an operator's attention.</summary>
/// <param name="Kind">The kind of problem in kebab case, such as <c>ring-disagreement</c>.</param>
/// <param name="Subject">The name of the service or node that has the problem.</param>
/// <param name="Nodes">The sorted names of the nodes that cause the problem.</param>
/// <param name="Text">A description of the problem for the operator.</param>
public sealed record Alarm(string Kind, string Subject, ImmutableArray<string> Nodes, string Text);
