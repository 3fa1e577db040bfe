using System.Collections.Immutable;
using System.Text;

namespace Mesh.Keys;

/// <summary>
/// The topic keys to which a key has subscribed. Topic keys know their subscribers; the key records this copy so that
/// <see cref="IState{T}.DeleteKey"/> can end its subscriptions. Immutable.
/// </summary>
internal sealed class KeySubscriptions
{
    /// <summary>The maximum number of subscriptions. Each commit of the key writes all names, and one commit must be able to end them all.</summary>
    public const int MaxCount = 50_000;

    /// <summary>The maximum size of their names.</summary>
    public const int MaxBytes = 4 * 1024 * 1024;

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

    /// <summary>Returns the subscriptions with one more.</summary>
    /// <exception cref="InvalidOperationException">That would exceed a limit.</exception>
    public KeySubscriptions Add(in TopicKey topicKey)
    {
        var name = topicKey.ToString();
        if (Names.Contains(name))
        {
            return this;
        }

        var bytes = _bytes + Encoding.UTF8.GetByteCount(name);
        if (Names.Count >= MaxCount || bytes > MaxBytes)
        {
            throw new InvalidOperationException(
                $"Cannot subscribe to '{topicKey.Topic}', because the key has {Names.Count} subscriptions with {_bytes} bytes of names. The "
                + $"maximum is {MaxCount} subscriptions with {MaxBytes} bytes, which is not configurable. Spread the subscriptions over "
                + "several keys, or receive the whole topic with AllKeysTo.");
        }

        return new(Names.Add(name), bytes);
    }

    public KeySubscriptions Remove(in TopicKey topicKey)
    {
        var name = topicKey.ToString();
        return Names.Contains(name) ? new(Names.Remove(name), _bytes - Encoding.UTF8.GetByteCount(name)) : this;
    }

    public IEnumerable<TopicKey> GetTopicKeys() => Names.Select(name => TopicKey.Parse(name)!.Value);
}
