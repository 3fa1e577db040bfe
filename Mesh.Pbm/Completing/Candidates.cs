using System.Collections.Immutable;
using Mesh.Inspection;

namespace Mesh.Pbm.Completing;

/// <summary>Finds the completions of a word among known words and the values that the node lists.</summary>
internal static class Candidates
{
    /// <summary>Time limit for finding completions for a shell.</summary>
    public static TimeSpan TimeLimit { get; } = TimeSpan.FromSeconds(1);

    /// <summary>The same at the prompt, where a late answer costs the connection.</summary>
    public static TimeSpan SessionTimeLimit { get; } = TimeSpan.FromSeconds(5);

    /// <summary>The completions that begin with what the user typed, sorted.</summary>
    /// <param name="session">The session to request values from; null for none.</param>
    /// <param name="offer">What the position allows.</param>
    /// <param name="word">What the user typed.</param>
    /// <param name="cancellation">Cancels the request, after which the session can't be used any more.</param>
    /// <exception cref="PbmException">The connection was lost during the request.</exception>
    public static async Task<ImmutableArray<string>> OfAsync(
        NodeSession? session, CompletionSet offer, string word, CancellationToken cancellation)
    {
        var values = session is not null && offer.Argument?.Kind is { } kind
            ? await session.ValuesAsync(kind, word, offer.Service, cancellation)
            : [];
        return
        [
            .. offer.Words.Concat(values)
                .Where(candidate => candidate.StartsWith(word, StringComparison.Ordinal) && IsHarmless(candidate))
                .Distinct(StringComparer.Ordinal)
                .Order(StringComparer.Ordinal),
        ];
    }

    // Completions are inserted into a command line.
    private static bool IsHarmless(string candidate) =>
        !candidate.Contains('"', StringComparison.Ordinal) && TerminalText.Escape(candidate) == candidate;
}
