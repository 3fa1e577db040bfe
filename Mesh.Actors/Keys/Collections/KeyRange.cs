namespace Mesh;

/// <summary>A range of the keys of an <see cref="IStateMap{TKey, TValue}"/>. The default value includes all keys.</summary>
/// <remarks>To create a range, use the methods of <see cref="KeyRange"/>.</remarks>
/// <typeparam name="TKey">The type of the keys.</typeparam>
public readonly record struct KeyRange<TKey>
    where TKey : notnull
{
    internal Bound? Lower { get; init; }

    internal Bound? Upper { get; init; }

    internal string? Prefix { get; init; }

    /// <summary>Returns this range with another upper bound, which is excluded.</summary>
    /// <param name="key">The bound.</param>
    public KeyRange<TKey> Before(TKey key) => this with { Upper = new(key, IsIncluded: false) };

    /// <summary>Returns this range with another upper bound, which is included.</summary>
    /// <param name="key">The bound.</param>
    public KeyRange<TKey> Through(TKey key) => this with { Upper = new(key, IsIncluded: true) };

    internal readonly record struct Bound(TKey Key, bool IsIncluded);
}

/// <summary>Creates ranges of keys, for example <c>KeyRange.From(10L).Before(20)</c>.</summary>
public static class KeyRange
{
    /// <summary>Returns the range of a key and all higher keys.</summary>
    /// <typeparam name="TKey">The type of the keys.</typeparam>
    /// <param name="key">The bound.</param>
    public static KeyRange<TKey> From<TKey>(TKey key)
        where TKey : notnull => new() { Lower = new(key, IsIncluded: true) };

    /// <summary>Returns the range of all keys above a key.</summary>
    /// <inheritdoc cref="From" path="/*[not(self::summary)]"/>
    public static KeyRange<TKey> After<TKey>(TKey key)
        where TKey : notnull => new() { Lower = new(key, IsIncluded: false) };

    /// <summary>Returns the range of all keys below a key.</summary>
    /// <inheritdoc cref="From" path="/*[not(self::summary)]"/>
    public static KeyRange<TKey> Before<TKey>(TKey key)
        where TKey : notnull => default(KeyRange<TKey>).Before(key);

    /// <summary>Returns the range of a key and all lower keys.</summary>
    /// <inheritdoc cref="From" path="/*[not(self::summary)]"/>
    public static KeyRange<TKey> Through<TKey>(TKey key)
        where TKey : notnull => default(KeyRange<TKey>).Through(key);

    /// <summary>Returns the range of the keys that start with a prefix.</summary>
    /// <param name="prefix">The prefix, which is literal text.</param>
    public static KeyRange<string> WithPrefix(string prefix) => new() { Prefix = prefix ?? throw new ArgumentNullException(nameof(prefix)) };
}
