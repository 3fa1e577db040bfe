using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Services;

/// <content>Requests that exceed a limit.</content>
internal sealed partial class KeyedHost
{
    private const int BytesPerKey = 2_048; // an actor takes about 1 KB, and is there for what it holds

    private static readonly long KeysInMemory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / BytesPerKey;

    /// <summary>How many keyed services the node has, this one included: they share its memory.</summary>
    public int KeyedServices { get; init; } = 1;

    public override int KeyLimit => Definition.KeyLimit ?? (int)Math.Clamp(KeysInMemory / KeyedServices, 1, int.MaxValue);

    /// <summary>The current monotonic time.</summary>
    public TimeSpan Now => _clock.Monotonic();

    /// <summary>Answers a counted request whose key has too many waiting requests, or a running one that doesn't end.</summary>
    public void RejectFull(in IncomingRequest request)
    {
        Interlocked.Decrement(ref _unanswered);
        Overload(
            request,
            $"{Definition.MailboxLimit} requests for this key of '{Definition.Name}' wait already, or one that runs does not "
            + "end.");
    }

    /// <summary>Answers a counted request whose key has no actor, because the key limit is reached.</summary>
    public void RejectKey(in IncomingRequest request)
    {
        Interlocked.Decrement(ref _unanswered);
        Overload(
            request,
            $"{KeyLimit} keys of '{Definition.Name}' are in memory here, as many as mesh.services.{Definition.Name}.key-limit allows.");
    }
}
