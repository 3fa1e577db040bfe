namespace Mesh.Transport;

/// <summary>
/// Lets a thread that completes several requests write their replies together afterwards. Otherwise each connection's write would wait for
/// another thread.
/// </summary>
internal static class PostponedWrites
{
    [ThreadStatic]
    private static List<IPostponedWrite>? _ofThisThread; // null outside Run

    /// <summary>Runs code that completes requests without blocking, and then writes what it has posted.</summary>
    public static void Run(Action ends)
    {
        if (_ofThisThread is not null)
        {
            ends();
            return;
        }

        var postponed = _ofThisThread = [];
        try
        {
            ends();
        }
        finally
        {
            _ofThisThread = null;
            foreach (var outbox in postponed)
            {
                outbox.WriteNow();
            }
        }
    }

    /// <summary>Called when entries are posted to an outbox; false if the caller must schedule the write itself.</summary>
    public static bool TryAdd(IPostponedWrite outbox)
    {
        if (_ofThisThread is not { } postponed)
        {
            return false;
        }

        if (!postponed.Contains(outbox))
        {
            postponed.Add(outbox);
        }

        return true;
    }
}
