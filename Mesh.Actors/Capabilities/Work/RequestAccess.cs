namespace Mesh.Capabilities;

/// <summary>Whether a service may still use what it got for a request. Thread-safe.</summary>
/// <param name="isReadOnly">Whether the method of the request only reads.</param>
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

    /// <param name="what">What is about to be done, for example "Reminders cannot be changed".</param>
    /// <exception cref="InvalidOperationException">The request has ended, or only reads.</exception>
    public void ThrowIfReadOnly(string what)
    {
        ThrowIfEnded();
        if (isReadOnly)
        {
            throw new InvalidOperationException(
                $"{what} by a [ReadOnly] method. Remove [ReadOnly] from the method in the contract, or use another method.");
        }
    }
}
