using System.Runtime.CompilerServices;
using Mesh.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Storage;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>The application's changes that a save has tried to store. Decides whether a later save repeats that save.</summary>
internal sealed class SaveAttempt(List<EntityEntry> changes)
{
    private readonly Dictionary<object, EntitySnapshot> _snapshots = EntitySnapshot.TakeAll(changes);
    private readonly ExecutionStrategy? _strategy = ExecutionStrategy.Current;
    private readonly int _failures = ExecutionStrategy.Current is { } strategy ? GetFailures(strategy).Count : 0;

    public int Count => _snapshots.Count;

    public bool Includes(EntityEntry entry) => _snapshots.ContainsKey(entry.Entity);

    /// <summary>The values can differ only if an execution strategy repeats the same code, which may set a timestamp.</summary>
    public bool IsRepeatedBy(List<EntityEntry> later)
    {
        var isRetry = _strategy is not null && _strategy == ExecutionStrategy.Current && GetFailures(_strategy).Count > _failures;
        return Count > 0 && later.Count(entry => isRetry ? Includes(entry) : EntitySnapshot.Matches(_snapshots, entry)) == Count;
    }

    /// <summary>Reads a protected property of EF Core's documented API. Throws if that property is missing.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_ExceptionsEncountered")]
    private static extern List<Exception> GetFailures(ExecutionStrategy strategy);
}
