using System.Collections.Immutable;
using Mesh.Faults.Records;

namespace Mesh.Faults.Checking;

/// <summary>A ring that a node used, from when it was first seen to when it was last seen.</summary>
/// <param name="Observer">The node's name.</param>
/// <param name="Span">When it was seen.</param>
/// <param name="Digest">The ring's digest.</param>
/// <param name="Members">The names of its members.</param>
internal sealed record RingSpan(string Observer, Span Span, string Digest, ImmutableArray<string> Members);
