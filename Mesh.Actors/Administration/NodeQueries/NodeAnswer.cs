using System.Text;

namespace Mesh.Administration;

/// <summary>One node's answer to a query, or the lack of one.</summary>
/// <param name="Node">Its name.</param>
/// <param name="End">The result.</param>
/// <param name="Body">See <see cref="NodeQueryAnswer.Body"/>; empty without an answer.</param>
internal sealed record NodeAnswer(string Node, NodeQueryStatus End, ReadOnlyMemory<byte> Body)
{
    /// <summary>There was no answer in time.</summary>
    public static NodeAnswer None(string node) => new(node, NodeQueryStatus.NoAnswer, default);

    /// <summary>The node could not answer.</summary>
    public static NodeAnswer Failed(string node, string why) => new(node, NodeQueryStatus.Failed, Encoding.UTF8.GetBytes(why));
}

/// <summary>One node's deserialized answer, or why there is none.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Value">Its answer; null when there is none.</param>
/// <param name="Fault">Why there is none, as text to follow the node's name and a colon; null when there is one.</param>
internal sealed record NodeAnswer<TAnswer>(string Node, TAnswer? Value, string? Fault)
    where TAnswer : class
{
}
