using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>What the rollbacks of one call have done to the state. Finds later changes that Mesh must refuse.</summary>
/// <param name="codec">Serializes the state.</param>
/// <param name="writeState">Returns the JSON of the call's current state.</param>
internal sealed class RestoredState<T>(ValueJson<T> codec, Func<byte[]> writeState)
    where T : class
{
    private Dictionary<T, byte[]> _replaced = []; // mutable objects that the method may still hold, with their JSON at the rollback
    private byte[] _restored = []; // the state after the latest rollback

    /// <summary>Why the call must fail; null if it need not. A rollback resets this to the value that it had at the savepoint.</summary>
    public string? Refusal { get; set; }

    /// <summary>Returns the object for a restored mutable state. An object of the method stays in use if it has that JSON.</summary>
    public T ChooseObject(byte[] json, params T?[] held)
    {
        var objects = held.OfType<T>().Concat(_replaced.Keys).Distinct<T>(ReferenceEqualityComparer.Instance);
        _replaced = objects.ToDictionary<T, T, byte[]>(one => one, one => codec.Write(one), ReferenceEqualityComparer.Instance);
        var chosen = Array.Find(held, one => one is not null && AreEqual(_replaced[one], json)) ?? codec.Read(json);
        _replaced.Remove(chosen);
        return chosen;
    }

    /// <summary>Records the JSON of the state after a rollback.</summary>
    public void OnRolledBack(byte[] restored) => _restored = restored;

    /// <summary>Checks the changes since the latest rollback, at a savepoint or the call's end. Returns <see cref="Refusal"/>.</summary>
    public string? Check()
    {
        if (_replaced.Count == 0)
        {
            return Refusal;
        }

        // Nothing is lost if the method has undone its changes on the old object too, or has assigned that object again.
        var current = writeState();
        if (_replaced.Any(pair => codec.Write(pair.Key) is var json
            && !AreEqual(json, pair.Value) && !AreEqual(json, _restored) && !AreEqual(json, current)))
        {
            Refusal = "Cannot store the state, because the method has changed an object that a rollback has replaced. Read IState.Value "
                + "again after the rollback.";
        }

        return Refusal;
    }

    private static bool AreEqual(byte[] left, byte[] right) => left.AsSpan().SequenceEqual(right);
}
