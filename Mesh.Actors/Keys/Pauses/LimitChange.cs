using System.Globalization;

namespace Mesh;

/// <summary>The settings of a limit that replace those of <c>AddLimit</c>. A setting that is null keeps its value.</summary>
public sealed record LimitSize
{
    /// <summary>The owner of a limit keeps all its holders in memory.</summary>
    internal const int MaxConcurrency = 10_000;

    /// <summary>The number of steps that can run at a time, from 1 to 10,000.</summary>
    public int? Concurrency { get; init; }

    /// <summary>The number of steps of one partition that can run at a time, from 1 to 10,000.</summary>
    public int? ConcurrencyPerPartition { get; init; }

    /// <summary>The number of attempts that can begin within <see cref="RatePeriod"/>, of at least 1.</summary>
    public int? RateCount { get; init; }

    /// <summary>The period of <see cref="RateCount"/>, from one second to 31 days. Set both or neither.</summary>
    public TimeSpan? RatePeriod { get; init; }

    /// <summary>Returns what is invalid; null if nothing is.</summary>
    internal string? Validate()
    {
        if (this == new LimitSize())
        {
            return "no setting is given. Set the concurrency, the concurrency per partition or the rate";
        }

        if (new[] { Concurrency, ConcurrencyPerPartition }.FirstOrDefault(count => count is < 1 or > MaxConcurrency) is { } wrong)
        {
            return $"the concurrency is {wrong}; it must be from 1 to {MaxConcurrency}. To let no step begin, pause the limit";
        }

        var isValidRate = RateCount >= 1 && RatePeriod >= TimeSpan.FromSeconds(1) && RatePeriod <= TimeSpan.FromDays(31);
        return isValidRate || (RateCount is null && RatePeriod is null)
            ? null
            : "the rate needs a count of at least 1, and a period from one second to 31 days";
    }

    /// <summary>Returns these settings, completed by those of an earlier change.</summary>
    internal LimitSize After(LimitSize? earlier) => new()
    {
        Concurrency = Concurrency ?? earlier?.Concurrency,
        ConcurrencyPerPartition = ConcurrencyPerPartition ?? earlier?.ConcurrencyPerPartition,
        RateCount = RateCount ?? earlier?.RateCount,
        RatePeriod = RatePeriod ?? earlier?.RatePeriod,
    };

    internal string Describe()
    {
        string?[] parts =
        [
            Concurrency is { } all ? string.Create(CultureInfo.InvariantCulture, $"{all} at a time") : null,
            ConcurrencyPerPartition is { } each
                ? string.Create(CultureInfo.InvariantCulture, $"{each} at a time for each partition")
                : null,
            RatePeriod is { } period ? string.Create(CultureInfo.InvariantCulture, $"{RateCount} in {period.TotalSeconds} s") : null,
        ];
        return string.Join(", ", parts.OfType<string>());
    }
}

/// <summary>A change of a limit's size. It applies to the whole cluster until it is reset.</summary>
public sealed record LimitChange
{
    /// <summary>The name of the limit.</summary>
    public required string Limit { get; init; }

    /// <summary>The settings that were changed.</summary>
    public required LimitSize Size { get; init; }

    /// <summary>When the limit was last changed.</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>The operator or the node that has last changed the limit.</summary>
    public required string By { get; init; }

    /// <summary>The reason that was given; null for none.</summary>
    public string? Reason { get; init; }
}
