using System.Collections.Immutable;

namespace Mesh.Workflows;

/// <summary>The checked <see cref="LimitOptions"/> of one limit. A stored format.</summary>
internal sealed record LimitSettings(int? Concurrency, int? ConcurrencyPerPartition, LimitRate? Rate)
{
    /// <inheritdoc cref="LimitSize.MaxConcurrency"/>
    public const int MaxConcurrency = LimitSize.MaxConcurrency;

    public static ImmutableDictionary<string, RawJson> ToJson(IReadOnlyDictionary<string, LimitSettings> limits) =>
        limits.ToImmutableDictionary(limit => limit.Key, limit => RawJson.FromRecord(limit.Value));

    /// <summary>Returns what is invalid; null if nothing is.</summary>
    public string? Validate()
    {
        if (Concurrency is null && ConcurrencyPerPartition is null && Rate is null)
        {
            return "it has no effect. Set Concurrency, ConcurrencyPerPartition or Rate";
        }

        if (Concurrency is < 1 or > MaxConcurrency)
        {
            return $"Concurrency is {Concurrency}; it must be from 1 to {MaxConcurrency}";
        }

        if (ConcurrencyPerPartition < 1 || ConcurrencyPerPartition > (Concurrency ?? MaxConcurrency))
        {
            return $"ConcurrencyPerPartition is {ConcurrencyPerPartition}; it must be from 1 to {Concurrency ?? MaxConcurrency}";
        }

        return Rate is not null && (Rate.Count < 1 || Rate.Period < TimeSpan.FromSeconds(1) || Rate.Period > TimeSpan.FromDays(31))
            ? $"Rate is {Rate.Count} in {Rate.Period}; the count must be at least 1, and the period from one second to 31 days"
            : null;
    }

    /// <summary>Returns the settings after an operator's change.</summary>
    public LimitSettings With(LimitSize? size) => size is null ? this : new(
        size.Concurrency ?? Concurrency,
        size.ConcurrencyPerPartition ?? ConcurrencyPerPartition,
        size is { RateCount: { } count, RatePeriod: { } period } ? new(count, period) : Rate);

    public string Describe() => new LimitSize
    {
        Concurrency = Concurrency,
        ConcurrencyPerPartition = ConcurrencyPerPartition,
        RateCount = Rate?.Count,
        RatePeriod = Rate?.Period,
    }.Describe();
}
