using System.Collections.Immutable;

namespace Mesh.Keys;

/// <summary>The pauses and the changed limits of a cluster. Immutable and pure.</summary>
internal sealed class PauseTable
{
    /// <summary>The maximum number of pauses and changed limits together. Each node reads all of them once a second.</summary>
    public const int MaxEntries = 1_000;

    /// <summary>A pause that covers this share of a requested time is not extended, so that many failing steps cost one commit.</summary>
    private const double SufficientShare = 0.9;

    private readonly Dictionary<(PauseTargetKind Kind, string Name, string? Partition), BackgroundPause> _byTarget = [];

    public PauseTable(ImmutableArray<BackgroundPause> pauses, ImmutableArray<LimitChange> limits)
    {
        (Pauses, Limits) = (pauses, limits);
        foreach (var pause in pauses)
        {
            _byTarget[(pause.Target.Kind, pause.Target.Name, pause.Target.Partition)] = pause;
        }
    }

    public static PauseTable Empty { get; } = new([], []);

    /// <summary>The table of a node that has not read the store yet. It holds all work.</summary>
    public static PauseTable Unknown { get; } = new([], []) { IsUnknown = true };

    public ImmutableArray<BackgroundPause> Pauses { get; }

    public ImmutableArray<LimitChange> Limits { get; }

    public int Count => Pauses.Length + Limits.Length;

    /// <summary>False if no work is held at any time, so that a caller need not read its clock.</summary>
    public bool MayHoldWork => IsUnknown || !Pauses.IsEmpty;

    /// <summary>The earliest end of a pause; null if no pause has an end.</summary>
    public DateTimeOffset? NextEnd => Pauses.Min(pause => pause.Until);

    private bool IsUnknown { get; init; }

    public BackgroundPause? Find(PauseTarget target, DateTimeOffset now) => Find(target.Kind, target.Name, target.Partition, now);

    public LimitChange? FindChange(string limit) => Limits.IsEmpty ? null : Limits.FirstOrDefault(change => change.Limit == limit);

    public bool HoldsService(string service, DateTimeOffset now) =>
        IsUnknown || Find(PauseTargetKind.Service, service, partition: null, now) is not null;

    /// <summary>Returns whether a whole limit is paused.</summary>
    public bool HoldsLimit(string limit, DateTimeOffset now) => IsUnknown || Find(PauseTargetKind.Limit, limit, partition: null, now) is not null;

    /// <summary>Returns whether a limit or a step's partition of that limit is paused.</summary>
    public bool HoldsSlot(string limit, string? partition, DateTimeOffset now) =>
        HoldsLimit(limit, now) || Find(PauseTargetKind.Limit, limit, partition ?? "", now) is not null;

    public string[] ListPausedPartitions(string limit, DateTimeOffset now) => Pauses.IsEmpty
        ? []
        : [.. Pauses.Where(pause => pause.Target.Name == limit && pause.IsInForce(now)).Select(pause => pause.Target.Partition).OfType<string>()];

    /// <summary>Adds a pause. Returns this table if the target already has a pause that ends later, or nearly as late.</summary>
    public PauseTable With(BackgroundPause pause)
    {
        var current = Find(pause.Target, pause.Since);
        var isCovered = current is not null
            && (current.Until is null || current.Until >= pause.Since + ((pause.Until - pause.Since) * SufficientShare));
        return isCovered ? this : new(Without(pause.Target).Pauses.Add(pause), Limits);
    }

    /// <summary>Changes a limit. The settings of an earlier change remain unless the new change has them too.</summary>
    public PauseTable With(LimitChange change)
    {
        var current = FindChange(change.Limit);
        var size = change.Size.After(current?.Size);
        return size == current?.Size ? this : new(Pauses, WithoutChange(change.Limit).Limits.Add(change with { Size = size }));
    }

    public PauseTable Without(PauseTarget target) => WithoutPauses(pause => pause.Target == target);

    public PauseTable WithoutEnded(DateTimeOffset now) => WithoutPauses(pause => !pause.IsInForce(now));

    public PauseTable WithoutChange(string limit) => FindChange(limit) is { } change ? new(Pauses, Limits.Remove(change)) : this;

    private PauseTable WithoutPauses(Func<BackgroundPause, bool> isRemoved) =>
        Pauses.Any(isRemoved) ? new([.. Pauses.Where(pause => !isRemoved(pause))], Limits) : this;

    private BackgroundPause? Find(PauseTargetKind kind, string name, string? partition, DateTimeOffset now) =>
        !Pauses.IsEmpty && _byTarget.TryGetValue((kind, name, partition), out var pause) && pause.IsInForce(now) ? pause : null;
}
