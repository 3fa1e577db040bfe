using System.Collections.Immutable;
using System.Globalization;

namespace Mesh.Workflows;

/// <summary>The checked <see cref="LimitOptions"/> of one limit. A stored format.</summary>
internal sealed record LimitSettings(int? Concurrency, int? ConcurrencyPerPartition, LimitRate? Rate)
{
    /// <summary>The owner of a limit keeps all its holders in memory.</summary>
    public const int MaxConcurrency = 10_000;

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

    public string Describe()
    {
        string?[] parts =
        [
            Concurrency is { } all ? string.Create(CultureInfo.InvariantCulture, $"{all} at a time") : null,
            ConcurrencyPerPartition is { } each
                ? string.Create(CultureInfo.InvariantCulture, $"{each} at a time for each partition")
                : null,
            Rate is { } rate ? string.Create(CultureInfo.InvariantCulture, $"{rate.Count} in {rate.Period.TotalSeconds} s") : null,
        ];
        return string.Join(", ", parts.OfType<string>());
    }
}
