namespace Mesh.Storage;

/// <summary>The reason for a failure in the node's own queues, as opposed to an error of the database.</summary>
internal static class StoreOverload
{
    public const string Reason = "the store is busy with other work of this node";

    /// <summary>Returns whether the text of a failure has this reason. Results and replies carry a failure only as text.</summary>
    public static bool IsReasonFor(string failure) => failure.Contains(Reason, StringComparison.Ordinal);
}
