namespace Mesh.Keys;

/// <summary>Tracks whether a service may still use the objects that it received for a request. Thread-safe.</summary>
/// <param name="isReadOnly">Whether the request's method is read-only.</param>
internal sealed class RequestAccess(bool isReadOnly)
{
    private volatile bool _hasEnded;

    public bool IsReadOnly => isReadOnly;

    /// <summary>Called when the request's changes are taken, and when it has ended.</summary>
    public void End() => _hasEnded = true;

    /// <exception cref="InvalidOperationException">The request has ended.</exception>
    public void ThrowIfEnded()
    {
        if (_hasEnded)
        {
            throw new InvalidOperationException(
                "Cannot use collections, messages, reminders, events, timers or live objects after their request has ended. Each request "
                + "receives its own objects, so do not keep them or pass them to background work.");
        }
    }

    /// <param name="errorPrefix">The start of the error message, for example "Reminders cannot be changed".</param>
    /// <exception cref="InvalidOperationException">The request has ended, or is read-only.</exception>
    public void ThrowIfReadOnly(string errorPrefix)
    {
        ThrowIfEnded();
        if (isReadOnly)
        {
            throw new InvalidOperationException(
                $"{errorPrefix} by a [ReadOnly] method. Remove [ReadOnly] from the method in the contract, or use another method.");
        }
    }
}
