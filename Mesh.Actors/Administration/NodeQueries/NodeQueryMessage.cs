using Akka.Event;

namespace Mesh.Administration;

/// <summary>A message between <see cref="NodeQueryActor"/>s. Not logged as a dead letter: the receiver may have left.</summary>
internal abstract record NodeQueryMessage : IDeadLetterSuppression;

/// <summary>Asks a node for information that only it has, or to do something.</summary>
/// <param name="Kind">The kind of query; see <see cref="NodeQueryKinds"/>.</param>
/// <param name="Timeout">How long the caller waits; a later answer is useless.</param>
/// <param name="Body">The query's parameters, in the format of its kind: JSON in UTF-8.</param>
internal sealed record NodeQuery(string Kind, TimeSpan Timeout, ReadOnlyMemory<byte> Body) : NodeQueryMessage;

/// <summary>The answer to an <see cref="NodeQuery"/>.</summary>
/// <param name="End">The result.</param>
/// <param name="Body">The answer in the format of its kind; without one, the reason as a sentence in UTF-8.</param>
internal sealed record NodeQueryAnswer(NodeQueryStatus End, ReadOnlyMemory<byte> Body) : NodeQueryMessage;

/// <summary>Result of a query to one node.</summary>
internal enum NodeQueryStatus : byte
{
    /// <summary>The node answered.</summary>
    Answered = 0,

    /// <summary>The node's version does not know this kind.</summary>
    UnknownKind = 1,

    /// <summary>The node could not answer, and sent the reason.</summary>
    Failed = 2,

    /// <summary>No answer in time: the node is gone, frozen or cut off, or its version does not support queries.</summary>
    NoAnswer = 3,
}
