using System.Collections.Immutable;
using Mesh.Inspection;

namespace Mesh.Administration;

/// <summary>Formats the nodes that did not answer, for all commands that query every node.</summary>
internal static class UnansweredNodes
{
    /// <summary>An empty line, then one line per node without an answer; nothing when all have answered.</summary>
    public static IEnumerable<OutputPart> Lines<TAnswer>(IEnumerable<NodeAnswer<TAnswer>> answers)
        where TAnswer : class
    {
        OutputPart[] lines =
            [.. answers.Where(one => one.Value is null).Select(one => Output.LineOf(new OutputSpan($"{one.Node}: {one.Fault}", Tone.Bad)))];
        return lines is [] ? [] : [Output.LineOf(), .. lines];
    }

    /// <summary>The same for JSON; empty when all have answered.</summary>
    public static ImmutableArray<UnansweredDocument> Documents<TAnswer>(IEnumerable<NodeAnswer<TAnswer>> answers)
        where TAnswer : class =>
        [.. answers.Where(one => one.Value is null).Select(one => new UnansweredDocument(one.Node, one.Fault))];
}
