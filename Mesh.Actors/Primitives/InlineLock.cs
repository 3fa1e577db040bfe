using System.Diagnostics.CodeAnalysis;

namespace Mesh.Primitives;

/// <summary>
/// A lock within the object that it guards, for objects of which there are millions: a <see cref="Lock"/> of its own would be one more miss
/// of the processor's cache for each use. Not reentrant, and only for code that waits for nothing. Its field must not be read-only.
/// </summary>
internal struct InlineLock
{
    private int _isHeld;

    /// <summary>Takes the lock until the result is disposed of.</summary>
    [UnscopedRef]
    public Scope Enter()
    {
        for (var wait = default(SpinWait); Interlocked.CompareExchange(ref _isHeld, 1, 0) != 0;)
        {
            wait.SpinOnce(sleep1Threshold: -1);
        }

        return new(ref _isHeld);
    }

    internal readonly ref struct Scope(ref int isHeld)
    {
        private readonly ref int _isHeld = ref isHeld;

        public void Dispose() => Volatile.Write(ref _isHeld, 0);
    }
}
