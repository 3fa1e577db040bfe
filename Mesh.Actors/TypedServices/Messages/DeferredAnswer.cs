namespace Mesh.TypedServices;

/// <summary>Lets the method of a message take over the duty to answer the sender, so that it can answer in a later commit.</summary>
internal sealed class DeferredAnswer
{
    private static readonly AsyncLocal<DeferredAnswer?> Flow = new();

    private DeferredAnswer(ReplyAddress address) => Address = address;

    /// <summary>Null unless the sender of the running message awaits an answer.</summary>
    public static DeferredAnswer? Current => Flow.Value;

    public ReplyAddress Address { get; }

    /// <summary>Set by the method. It has no effect if the call fails or is refused.</summary>
    public bool IsTaken { get; set; }

    /// <summary>Call this only from an async method, which keeps the value out of its caller's execution context.</summary>
    public static DeferredAnswer Offer(ReplyAddress address) => Flow.Value = new(address);
}
