using System.Collections.Immutable;

namespace Mesh.Faults.Processes;

/// <summary>A ring as a node reports it.</summary>
/// <param name="Digest">The ring's digest.</param>
/// <param name="Members">The names of its members, sorted.</param>
internal sealed record RingSeen(string Digest, ImmutableArray<string> Members);
