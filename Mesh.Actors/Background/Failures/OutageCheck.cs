using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Finds out whether the database was unavailable during one attempt of a message or a reminder that uses tables.</summary>
/// <remarks>The attempt's own connection is no evidence, because the method itself may be what breaks it each time.</remarks>
internal readonly struct OutageCheck(IApplicationTables? tables)
{
    private readonly long _knownOutages = tables?.KnownOutages ?? 0;

    /// <summary>Begins the check. Call this before the method starts.</summary>
    public static OutageCheck Begin(IAttemptScope context) =>
        new(context.UsesTables ? context.Store.ApplicationTables : null);

    public Task<bool> HasOccurredAsync() => tables?.HasOutageSinceAsync(_knownOutages) ?? Task.FromResult(false);
}
