using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.FailureDetection;
using Mesh.Primitives;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>Explains a node's condition, in words that follow its name and condition. Pure.</summary>
internal static class Reasons
{
    /// <summary>
    /// The explanation without a full stop; empty for a healthy node. It stays the same while nothing changes, because it is read aloud.
    /// </summary>
    internal static string Of(NodeSnapshot node) => (node.State, Accusations(node.Accusers)) switch
    {
        (NodeCondition.Healthy, _) => "",
        (NodeCondition.Suspect, { Length: > 0 } accused) => accused,
        (NodeCondition.Unreachable, { Length: > 0 } accused) => $"{accused}. The cluster will remove it unless it recovers",
        (NodeCondition.Starved, _) => "it gets too little CPU time",
        (NodeCondition.NoLease, _) => FirstSentence(node.Why[(node.Why.IndexOf(": ", StringComparison.Ordinal) + 1)..]).TrimStart(),
        _ => Within(FirstSentence(node.Why)),
    };

    /// <summary>Lists the nodes that suspect it, by cause: <c>node1 and node2 lost their connections to it</c>.</summary>
    private static string Accusations(ImmutableArray<SuspicionReport> accusers) => string.Join("; ", accusers
        .GroupBy(one => one.Cause, StringComparer.Ordinal)
        .OrderByDescending(group => group.Count())
        .Select(group => InWords(group.Key, [.. group.Select(one => one.By)])));

    private static string InWords(string cause, string[] by)
    {
        var (who, isOne) = (Figures.Names(by), by.Length == 1);
        return cause switch
        {
            _ when cause == Word(SuspicionCause.ConnectionLost) =>
                isOne ? $"{who} lost its connection to it" : $"{who} lost their connections to it",
            _ when cause == Word(SuspicionCause.PingUnanswered) => $"{who} got no answer from it in time",
            _ when cause == Word(SuspicionCause.PhiAboveThreshold) =>
                isOne ? $"{who} has not heard from it for too long" : $"{who} have not heard from it for too long",
            _ when cause == Word(SuspicionCause.NeverConnected) => $"{who} could not connect to it yet",
            _ when cause == Word(SuspicionCause.Unreachable) => $"{who} cannot reach it",
            _ when cause == Word(SuspicionCause.ThreadPoolStarved) => "its thread pool is starved, so it stands aside",
            _ when cause == Word(SuspicionCause.StoreLost) => "it cannot reach the database, so it stands aside",
            _ when cause == Word(SuspicionCause.StoreSlow) => "its connection to the database is slow, so it stands aside",
            _ when cause == Word(SuspicionCause.DataPortUnreachable) => "another replica cannot reach its data port, so it stands aside",
            _ => isOne ? $"{who} suspects it ({cause})" : $"{who} suspect it ({cause})",
        };
    }

    private static string Word(SuspicionCause cause) => EnumNames.Of(cause);

    private static string FirstSentence(string why) => why.Split(". ")[0].TrimEnd('.');

    /// <summary>Changes a sentence so that it continues another. Any other first word is kept, because it may be a name.</summary>
    private static string Within(string why) =>
        why.StartsWith("The ", StringComparison.Ordinal)
            ? $"{char.ToLowerInvariant(why[0])}{why[1..]}"
            : why;
}
