using System.Collections.Immutable;

namespace Mesh;

/// <summary>A current problem that needs a person's attention.</summary>
/// <param name="Kind">The kind of problem, in kebab case: <c>ring-disagreement</c>.</param>
/// <param name="Subject">The name of the service or node that has the problem.</param>
/// <param name="Nodes">The names of the nodes that cause it, sorted.</param>
/// <param name="Text">The whole problem in a sentence.</param>
public sealed record Alarm(string Kind, string Subject, ImmutableArray<string> Nodes, string Text);
