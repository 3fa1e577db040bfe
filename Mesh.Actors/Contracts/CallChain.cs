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

    private static readonly AsyncLocal<CallChain?> Flow = new();
    private static readonly AsyncLocal<CallChain?> Inherited = new();
    private static long _lastId = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long))); // differs between nodes

    private long _id; // most calls send no requests, and need none
    private volatile bool _hasEnded;

    /// <summary>Creates a call that came with a request from another node.</summary>
    public CallChain(string service, string key, CallChain? caller, ulong id)
        : this(service, key, caller) => _id = (long)id;

    /// <summary>
    /// The keyed call that the current code works for; null for none. It flows like any <see cref="AsyncLocal{T}"/>, also into work
    /// that the handler leaves running: nobody waits for that once the call has ended.
    /// </summary>
    public static CallChain? Current
    {
        get => Flow.Value is { _hasEnded: false } call ? call : null;
        set => Flow.Value = value;
    }

    /// <summary>The same as <see cref="Current"/>, but null in a stateless handler that the keyed call has called.</summary>
    public static CallChain? Own => Current is { } call && call != Inherited.Value ? call : null;

    public string Service => service;

    public string Key => key;

    public CallChain? Caller => caller;

    /// <summary>What the call's own requests must wait for; null if its method sees only committed state.</summary>
    public IEarlierCalls? EarlierCalls { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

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

    /// <summary>Makes the call that waits for a stateless handler the current call of that handler.</summary>
    public static void Inherit(CallChain caller) => Flow.Value = Inherited.Value = caller;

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
