using Akka.Actor;
using Akka.Actor.Internal;

namespace Mesh.Primitives;

/// <summary>
/// Hides the caller's ambient context (<see cref="AsyncLocal{T}"/> values, culture, <see cref="SynchronizationContext"/>, the current actor)
/// from service code that runs on the caller's thread, until disposed. So a service sees the same context for local and remote callers, and
/// can't change its caller's. Allocates nothing.
/// </summary>
internal readonly ref struct CallersContext
{
    private readonly ExecutionContext _context;
    private readonly SynchronizationContext? _synchronization;
    private readonly bool _isSuppressed;

    private CallersContext(ExecutionContext context, bool isSuppressed) =>
        (_context, _synchronization, _isSuppressed) = (context, SynchronizationContext.Current, isSuppressed);

    /// <summary>The actor that was hidden. Akka.NET makes the current actor the sender of each <c>Tell</c>.</summary>
    private ActorCell? Actor { get; init; }

    /// <summary>Hides the context of the current thread.</summary>
    public static CallersContext Hide()
    {
        var actor = InternalCurrentActorCellKeeper.Current;
        if (actor is not null)
        {
            InternalCurrentActorCellKeeper.Current = null;
        }

        return Enter(WorkPool.NoContext) with { Actor = actor };
    }

    /// <summary>
    /// Hides the context of the current thread behind another one; null for that of a new thread. The current actor stays, because a keyed
    /// actor enters the context of each call.
    /// </summary>
    public static CallersContext Enter(ExecutionContext? context)
    {
        var hidden = ExecutionContext.Capture() is { } current ? new CallersContext(current, isSuppressed: false) : OfSuppressed();
        ExecutionContext.Restore(context ?? WorkPool.NoContext);
        if (hidden._synchronization is not null)
        {
            SynchronizationContext.SetSynchronizationContext(null);
        }

        return hidden;
    }

    /// <summary>Restores it, on the same thread.</summary>
    public void Dispose()
    {
        if (Actor is not null)
        {
            InternalCurrentActorCellKeeper.Current = Actor;
        }

        if (_synchronization is not null)
        {
            SynchronizationContext.SetSynchronizationContext(_synchronization);
        }

        ExecutionContext.Restore(_context);
        if (_isSuppressed)
        {
            ExecutionContext.SuppressFlow();
        }
    }

    /// <summary>A context whose flow is suppressed can't be captured.</summary>
    private static CallersContext OfSuppressed()
    {
        ExecutionContext.RestoreFlow();
        return new CallersContext(ExecutionContext.Capture()!, isSuppressed: true);
    }
}
