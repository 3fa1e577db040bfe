using Mesh.Contracts;

namespace Mesh.Services;

/// <content>Requests that exceed a limit.</content>
internal sealed partial class KeyedHost
{
    public KeyMemory Memory { get; init; } = KeyMemory.Process;

    /// <summary>How many keyed services the node has, this one included: they share its memory.</summary>
    public int KeyedServices { get; init; } = 1;

    public override int KeyLimit => Definition.KeyLimit ?? Memory.GetKeyLimit(KeyedServices);

    /// <summary>The number of keys above which idle keys leave while memory is short. A configured key limit replaces it.</summary>
    public int CacheLimit => Definition is { IsDurable: true, KeyLimit: null } ? Memory.GetCacheLimit(KeyedServices) : int.MaxValue;

    /// <summary>
    /// Recognizes the payloads that may use a reserve of another <c>queue-limit</c> places when the queue is full; null for no reserve.
    /// </summary>
    public Func<ReadOnlyMemory<byte>, bool>? MayUseReserve { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Answers a counted request whose key has too many waiting requests, or a running one that doesn't end.</summary>
    public void RejectFull(in IncomingRequest request)
    {
        Interlocked.Decrement(ref _unanswered);
        Overload(
            request,
            $"this key of '{Definition.Name}' is overloaded: either {Definition.MailboxLimit} requests are already waiting "
            + "(mailbox-limit), or a running request has not returned after its deadline. Retry later.");
    }

    /// <summary>Answers a counted request whose key has no actor, because the key limit is reached.</summary>
    public void RejectKey(in IncomingRequest request)
    {
        Interlocked.Decrement(ref _unanswered);
        Overload(
            request,
            $"this node already has {KeyLimit} keys of '{Definition.Name}' in memory, which is the limit "
            + $"(mesh.services.{Definition.Name}.key-limit). Retry later, raise the limit, or add nodes.");
    }

    /// <summary>Counts a request as unanswered, or rejects it if the service's queue is full.</summary>
    private bool TryEnterQueue(in IncomingRequest request)
    {
        if (request.InternalKind is null)
        {
            Threads?.OnCallArrived();
        }

        var limit = Definition.GetQueueLimit(request.Payload.Length);
        var position = Interlocked.Increment(ref _unanswered) - Volatile.Read(ref _timerTurns);
        if (position <= limit || FitsFullQueue(request, position, limit))
        {
            return true;
        }

        Interlocked.Decrement(ref _unanswered);
        Activations.GetValueOrDefault(request.Key!)?.OnTurnedAway();
        Overload(request, $"service '{Definition.Name}' is overloaded on this node: {limit} requests are already "
            + "waiting or running (queue-limit). Retry later.");
        return false;
    }

    private bool FitsFullQueue(in IncomingRequest request, int position, int limit)
    {
        var extraPlaces = Safeguards.IsOn(Safeguard.QueueShares) ? _shares.GetExtraPlaces(limit) : 0;
        if (MayUseReserve?.Invoke(request.Payload) == true)
        {
            return position - extraPlaces <= 2L * limit;
        }

        var isWithinShare = !Activations.TryGetValue(request.Key!, out var activation) || activation.Places < QueueShares.PlacesPerKey;
        return isWithinShare && position - extraPlaces <= limit;
    }
}
