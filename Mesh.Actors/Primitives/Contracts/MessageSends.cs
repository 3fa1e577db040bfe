using System.Collections.Concurrent;

namespace Mesh.Contracts;

/// <summary>The sends of one attempt of a message to a stateless service. Thread-safe.</summary>
internal sealed class MessageSends
{
    /// <summary>Bounds the memory of an attempt.</summary>
    private const int MaxSends = 1_000;

    private ConcurrentQueue<Guid[]>? _sends; // most attempts send nothing

    /// <summary>Whether the attempt has made more sends than this object keeps.</summary>
    public bool HasOverflowed { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>The inbox IDs by which a later attempt recognizes these sends.</summary>
    public IEnumerable<Guid> Ids => Volatile.Read(ref _sends)?.SelectMany(ids => ids) ?? [];

    public void Add(IEnumerable<Guid> ids)
    {
        var sends = LazyInitializer.EnsureInitialized(ref _sends);
        if (sends.Count < MaxSends)
        {
            sends.Enqueue([.. ids]);
        }
        else
        {
            HasOverflowed = true;
        }
    }
}
