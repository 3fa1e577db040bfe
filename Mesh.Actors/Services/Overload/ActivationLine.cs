using System.Runtime.InteropServices;

namespace Mesh.Services;

/// <summary>
/// Counts the requests of each key that wait in the mailbox of its <see cref="KeyedServiceActor"/>. The first of them activates the key.
/// A later request must take the same way until all have arrived, or it would overtake them. Thread-safe.
/// </summary>
internal sealed class ActivationLine
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _counts = [];
    private volatile bool _isEmpty = true; // spares the requests of active keys the lock

    public bool Contains(string key)
    {
        if (_isEmpty)
        {
            return false;
        }

        lock (_gate)
        {
            return _counts.ContainsKey(key);
        }
    }

    public void Enter(string key)
    {
        lock (_gate)
        {
            CollectionsMarshal.GetValueRefOrAddDefault(_counts, key, out _)++;
            _isEmpty = false;
        }
    }

    public void Clear()
    {
        lock (_gate)
        {
            _counts.Clear();
            _isEmpty = true;
        }
    }

    public void Leave(string key)
    {
        lock (_gate)
        {
            if (_counts.Remove(key, out var count) && count > 1)
            {
                _counts[key] = count - 1;
            }

            _isEmpty = _counts.Count == 0;
        }
    }
}
