using System.Security.Cryptography;

namespace Mesh.Contracts;

/// <summary>A call of a keyed actor, linked to the calls that wait for its answer.</summary>
/// <remarks>
/// A keyed actor takes one request at a time. If its handler waits for an answer that needs the same actor again, none ever comes.
/// So the requests that a handler sends carry this chain, across nodes: the actor's host recognizes its own call in it.
/// </remarks>
/// <param name="service">The actor's service.</param>
/// <param name="key">The actor's key.</param>
/// <param name="caller">The call that sent this one; null if the sender was not a keyed actor.</param>
internal sealed class CallChain(string service, string key, CallChain? caller)
{
    /// <summary>How many calls travel with a request. A longer cycle lasts until its first deadline.</summary>
    public const int MaxLength = 16;

    private static long _lastId = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))); // differs between nodes

    private long _id; // most calls send no requests, and need none
    private volatile bool _hasEnded;

    /// <summary>Creates a call that came with a request from another node.</summary>
    public CallChain(string service, string key, CallChain? caller, ulong id)
        : this(service, key, caller) => _id = (long)id;

    /// <summary>Whether the call has been answered, so that it waits for nothing. Known only on the call's own node.</summary>
    public bool HasEnded => _hasEnded;

    public string Service => service;

    public string Key => key;

    public CallChain? Caller => caller;

    /// <summary>The attempt that is this call, or waits for it; null for none.</summary>
    public AttemptIdentity? Attempt { get; init; }

    /// <summary>Identifies the call on every node.</summary>
    public ulong Id
    {
        get
        {
            if (Volatile.Read(ref _id) == 0)
            {
                Interlocked.CompareExchange(ref _id, Interlocked.Increment(ref _lastId), 0);
            }

            return (ulong)Volatile.Read(ref _id);
        }
    }

    /// <summary>Called when the call was answered.</summary>
    public void End() => _hasEnded = true;

    /// <summary>Whether a call is this one, or waits for it.</summary>
    public bool Contains(CallChain call)
    {
        var id = Volatile.Read(ref call._id); // 0: no other node knows of it
        for (var one = this; one is not null; one = one.Caller)
        {
            if (one == call || (id != 0 && Volatile.Read(ref one._id) == id))
            {
                return true;
            }
        }

        return false;
    }
}
