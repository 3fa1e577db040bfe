using Mesh.TypedServices;

namespace Mesh.Workflows;

/// <summary>Recognizes the requests that continue work which has begun. A queue that is full of calls does not refuse them. Pure.</summary>
internal static class FinishingRequests
{
    /// <summary>Returns whether a request may use the reserve of the workflow's queue.</summary>
    /// <param name="payload">The request.</param>
    /// <param name="hasLimits">
    /// Whether the node has limits. Notifications of mail then carry grants, and cannot fill the reserve, because starts are paced.
    /// </param>
    public static bool Includes(ReadOnlySpan<byte> payload, bool hasLimits) => TypedCall.TryRead(payload, out var method, out _, out _)
        && (method.SequenceEqual("$report"u8)
            || method.SequenceEqual("$checkpoint"u8)
            || method.SequenceEqual("$wake"u8)
            || (hasLimits && method.SequenceEqual("$mail"u8)));
}
