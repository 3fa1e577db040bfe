namespace Mesh.Storage;

/// <summary>The columns that a write gives to a row. See <see cref="StoredMessage"/> for their meaning.</summary>
internal readonly record struct RowUpdate(WorkState State, int Failures, int Crashes, DateTimeOffset? Due)
{
    public DateTimeOffset? LeaseUntil { get; init; }

    public bool IsRefused { get; init; }

    /// <summary>Null keeps the row's error.</summary>
    public byte[]? Error { get; init; }

    /// <summary>Null keeps the row's envelope.</summary>
    public byte[]? Envelope { get; init; }

    /// <summary>Truncates a time to the precision that all stores have, so that a later write can compare the time.</summary>
    public static DateTimeOffset ToMilliseconds(DateTimeOffset time) => DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());
}
