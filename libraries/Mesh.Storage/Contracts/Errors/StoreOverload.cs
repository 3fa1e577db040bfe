namespace Mesh.Storage;

/// <summary>The reason for a failure in the node's own queues, as opposed to an error of the database.</summary>
internal static class StoreOverload
{
    private const string Reason = "the store is busy with other work of this node";

    private static readonly TimeSpan SilentAfter = TimeSpan.FromSeconds(1);

    /// <summary>Says why an operation has waited in a queue. The node's load is the cause only while the store completes operations.</summary>
    /// <param name="withoutProgress">How long the queue has had work, and has completed none of it.</param>
    public static string Explain(TimeSpan withoutProgress) =>
        withoutProgress < SilentAfter ? Reason : "the store has not answered earlier operations";

    /// <summary>Returns whether the text of a failure has this reason. Results and replies carry a failure only as text.</summary>
    public static bool IsReasonFor(string failure) => failure.Contains(Reason, StringComparison.Ordinal);
}
