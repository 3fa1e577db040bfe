using System.Collections.Immutable;

namespace Mesh.Workflows;

/// <summary>A signal that a receive has taken. A stored format.</summary>
/// <param name="Receive">The name of the receive.</param>
/// <param name="Method">The name of the contract's method.</param>
/// <param name="At">When the receive took the signal.</param>
internal sealed record NotedSignal(string Receive, string Method, DateTimeOffset At)
{
    private const int MaxStored = 20;

    /// <summary>Returns the latest signals of both lists; null if there are none.</summary>
    public static ImmutableList<NotedSignal>? Append(ImmutableList<NotedSignal>? stored, IReadOnlyCollection<NotedSignal> added) =>
        added.Count == 0 ? stored : [.. (stored ?? []).Concat(added).TakeLast(MaxStored)];

    public UnhandledSignal ToPublic() => new(Receive, Method, At);
}
