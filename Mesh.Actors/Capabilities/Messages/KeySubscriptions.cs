using System.Collections.Immutable;
using System.Text;
using Mesh.Broadcasting;

namespace Mesh.Capabilities;

/// <summary>
/// The topic keys to which a key has subscribed. Topic keys know their subscribers; the key records this copy so that
/// <see cref="IState{T}.DeleteKey"/> can end its subscriptions. Immutable.
/// </summary>
internal sealed class KeySubscriptions
{
    /// <summary>The maximum number of recorded subscriptions: each commit of the key writes all of them.</summary>
    public const int MaxCount = 1_000;

    /// <summary>The maximum size of their names.</summary>
    public const int MaxBytes = 64 * 1024;

    private readonly int _bytes;

    private KeySubscriptions(ImmutableSortedSet<string> names, int bytes) => (Names, _bytes) = (names, bytes);

    public static KeySubscriptions None { get; } = new(ImmutableSortedSet.Create<string>(StringComparer.Ordinal), 0);

    /// <summary>The topic keys, each as <c>TOPIC/KEY</c>.</summary>
    public ImmutableSortedSet<string> Names { get; }

    public bool IsEmpty => Names.IsEmpty;

    /// <summary>Creates the subscriptions from their stored names. Ignores names that are not topic keys.</summary>
    public static KeySubscriptions FromNames(IEnumerable<string?> stored)
    {
        var names = None.Names.Union(stored.OfType<string>().Where(name => TopicKey.Parse(name) is { Page: "" }));
        return names.IsEmpty ? None : new(names, names.Sum(Encoding.UTF8.GetByteCount));
    }

    /// <summary>Returns the subscriptions with one more; null if that exceeds a limit.</summary>
    public KeySubscriptions? TryAdd(in TopicKey topicKey)
    {
        var name = topicKey.ToString();
        if (Names.Contains(name))
        {
            return this;
        }

        var bytes = _bytes + Encoding.UTF8.GetByteCount(name);
        return Names.Count < MaxCount && bytes <= MaxBytes ? new(Names.Add(name), bytes) : null;
    }

    public KeySubscriptions Remove(in TopicKey topicKey)
    {
        var name = topicKey.ToString();
        return Names.Contains(name) ? new(Names.Remove(name), _bytes - Encoding.UTF8.GetByteCount(name)) : this;
    }

    public IEnumerable<TopicKey> GetTopicKeys() => Names.Select(name => TopicKey.Parse(name)!.Value);
}
