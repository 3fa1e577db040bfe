using System.Collections.Frozen;

namespace Mesh.Keys;

/// <summary>Tells the work of a node whether it may begin. Without a pause, each question is one read of a field. Thread-safe.</summary>
/// <param name="clock">Determines whether a pause has ended.</param>
internal sealed class PauseGate(TimeProvider clock)
{
    private volatile PauseTable _table = PauseTable.Empty;
    private volatile PauseTable _stored = PauseTable.Empty;

    /// <summary>Raised with the targets that were paused or resumed, and with the limits that were changed. A handler must not block.</summary>
    public event Action<IReadOnlyCollection<PauseTarget>>? Changed;

    /// <summary>The workflows of the node. Their mail is never held, because it carries their starts, grants and timeouts.</summary>
    public IReadOnlySet<string> Workflows { get; init; } = FrozenSet<string>.Empty;

    public PauseTable Table => _table;

    /// <summary>The table in the store. It keeps a pause whose time has ended until the next change of any pause or limit.</summary>
    public PauseTable Stored { get => _stored; set => _stored = value; }

    /// <summary>Returns whether the messages, events and reminders of a service must not begin.</summary>
    public bool HoldsMail(string service) => HoldsService(service) && !Workflows.Contains(service);

    /// <summary>Returns whether a service or a workflow is paused.</summary>
    public bool HoldsService(string service) => _table is { MayHoldWork: true } table && table.HoldsService(service, clock.GetUtcNow());

    /// <inheritdoc cref="PauseTable.HoldsSlot"/>
    public bool HoldsSlot(string? limit, string? partition) =>
        _table is { MayHoldWork: true } table && limit is not null && table.HoldsSlot(limit, partition, clock.GetUtcNow());

    public void Update(PauseTable table, IReadOnlyCollection<PauseTarget> changed)
    {
        _table = table;
        if (changed.Count > 0)
        {
            Changed?.Invoke(changed);
        }
    }
}
