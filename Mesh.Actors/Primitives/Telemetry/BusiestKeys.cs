using System.Collections.Immutable;

namespace Mesh.Telemetry;

/// <summary>Finds the most frequent keys, in memory that does not grow with the number of keys.</summary>
/// <remarks>
/// Space-Saving: Metwally, Agrawal, El Abbadi, "Efficient Computation of Frequent and Top-k Elements in Data Streams", 2005. A
/// key without a counter takes over the smallest counter and adds to it. So each key that came more often than total / capacity
/// has a counter, and a count is too high by at most its error. Not thread-safe.
/// </remarks>
/// <param name="capacity">The number of counters; at least 1.</param>
internal sealed class BusiestKeys(int capacity)
{
    private readonly Dictionary<string, Counter> _counters = new(capacity, StringComparer.Ordinal);

    // A min-heap by count: a new key finds the smallest counter at once.
    private readonly Counter[] _heap = new Counter[capacity];
    private int _size;

    /// <summary>The sum of all that was counted.</summary>
    public long Total { get; private set; }

    /// <summary>Counts a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="weight">How many occurrences to count: a sampled key represents several; 1 or more.</param>
    public void Count(string key, int weight = 1)
    {
        Total += weight;
        if (_counters.TryGetValue(key, out var counter))
        {
            counter.Count += weight;
        }
        else if (_size < _heap.Length)
        {
            Set(_size++, _counters[key] = counter = new Counter { Key = key, Count = weight });
            SiftUp(counter.Place);
            return;
        }
        else
        {
            counter = _heap[0];
            _counters.Remove(counter.Key);
            (counter.Key, counter.Count, counter.Error) = (key, counter.Count + weight, counter.Count);
            _counters[key] = counter;
        }

        SiftDown(counter.Place);
    }

    /// <summary>Returns the most frequent keys, by falling count, then by key.</summary>
    public ImmutableArray<KeyCount> Top(int count) =>
    [
        .. _heap[.._size]
            .OrderByDescending(one => one.Count)
            .ThenBy(one => one.Key, StringComparer.Ordinal)
            .Take(count)
            .Select(one => new KeyCount(one.Key, one.Count, one.Error)),
    ];

    /// <summary>Halves all counts, so that old keys make room for new ones, and removes keys whose count reaches 0.</summary>
    public void Age()
    {
        Total /= 2;
        var kept = 0;
        for (var i = 0; i < _size; i++)
        {
            var one = _heap[i];
            (one.Count, one.Error) = (one.Count / 2, one.Error / 2);
            if (one.Count > 0)
            {
                Set(kept++, one);
            }
            else
            {
                _counters.Remove(one.Key);
            }
        }

        Array.Clear(_heap, kept, _size - kept); // releases the removed keys
        _size = kept;
        for (var place = (_size / 2) - 1; place >= 0; place--)
        {
            SiftDown(place); // the removals may have broken the heap order
        }
    }

    private void SiftUp(int place)
    {
        for (var above = (place - 1) / 2; place > 0 && _heap[place].Count < _heap[above].Count; above = (place - 1) / 2)
        {
            Swap(place, above);
            place = above;
        }
    }

    private void SiftDown(int place)
    {
        while (SmallestOf(place) is var below && below != place)
        {
            Swap(place, below);
            place = below;
        }
    }

    private int SmallestOf(int place)
    {
        var least = place;
        for (var below = (2 * place) + 1; below <= (2 * place) + 2 && below < _size; below++)
        {
            least = _heap[below].Count < _heap[least].Count ? below : least;
        }

        return least;
    }

    private void Swap(int one, int other)
    {
        var kept = _heap[one];
        Set(one, _heap[other]);
        Set(other, kept);
    }

    private void Set(int place, Counter counter) => (_heap[place], counter.Place) = (counter, place);

    /// <summary>Knows its place in the heap, so that moving it needs no lookup of its key.</summary>
    private sealed class Counter
    {
        public required string Key { get; set; }

        public long Count { get; set; }

        public long Error { get; set; }

        public int Place { get; set; }
    }
}
