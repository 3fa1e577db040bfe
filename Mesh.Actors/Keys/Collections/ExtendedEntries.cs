namespace Mesh.Keys;

/// <summary>
/// The entries with unknown members that one request has read, so that the request keeps those members when it sets such an entry.
/// </summary>
/// <remarks>A request can enumerate a collection of any size, so only the latest values stay in memory.</remarks>
internal sealed class ExtendedEntries
{
    private const int MaxBytes = 16 * 1024 * 1024;

    private readonly Dictionary<(string Collection, string Key), byte[]?> _values = []; // null for a value that was dropped
    private readonly Queue<(string Collection, string Key)> _order = [];
    private long _bytes;

    public bool Contains(string collection, string key) => _values.ContainsKey((collection, key));

    public void Add(string collection, string key, byte[] value)
    {
        if (_values.GetValueOrDefault((collection, key)) is not null)
        {
            return;
        }

        _values[(collection, key)] = value;
        _order.Enqueue((collection, key));
        _bytes += value.Length;
        while (_bytes > MaxBytes)
        {
            var oldest = _order.Dequeue();
            _bytes -= _values[oldest]!.Length;
            _values[oldest] = null;
        }
    }

    /// <summary>Returns the value of an entry that was added.</summary>
    /// <exception cref="MeshException">The value is no longer in memory.</exception>
    public byte[] Get(string collection, string key) => _values[(collection, key)] ?? throw MeshException.Refused(
        "too-many-reads",
        $"Cannot set the entry '{key}' of the collection '{collection}' without losing members that another version has stored, because the "
        + $"request has read more than {MaxBytes} bytes of such entries since. Call GetAsync for the entry directly before Set.");
}
