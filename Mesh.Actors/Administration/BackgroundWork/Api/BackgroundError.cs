using Mesh.Administration;
using Mesh.Contracts;

namespace Mesh;

/// <summary>Represents the error that is stored with background work. Show it only to people who may see stored state.</summary>
public sealed record BackgroundError
{
    /// <summary>Gets one line with the root cause: the type and the message of a timeout, or else of the innermost exception.</summary>
    public required string Summary { get; init; }

    /// <summary>Gets the messages of the exception and its inner exceptions, and their stack traces, as far as they are stored.</summary>
    public required string Details { get; init; }

    /// <summary>Gets the time of the failure. Null means that the time is unknown.</summary>
    public DateTimeOffset? FailedAt { get; init; }

    /// <summary>Gets the name of the error's group: the summary, in which <c>#</c> replaces each word that has a digit.</summary>
    /// <remarks>Errors with different HTTP statuses from 400 to 599 have different groups.</remarks>
    public string Group => ErrorGroups.GetName(Summary);

    internal static BackgroundError? From(StoredFailure? failure) =>
        failure is null ? null : new() { Summary = failure.Summary, Details = failure.Details ?? failure.Summary, FailedAt = failure.At };
}

/// <summary>Represents the items that have the same <see cref="BackgroundError.Group"/>.</summary>
public sealed record BackgroundErrorGroup
{
    /// <summary>Gets the name, which selects the items in <see cref="BackgroundFilter.ErrorGroup"/>.</summary>
    public required string Name { get; init; }

    /// <summary>Gets the number of items.</summary>
    public required long Count { get; init; }

    /// <summary>Gets one of the items.</summary>
    public required BackgroundItem Example { get; init; }
}

/// <summary>Represents background work, grouped by its errors.</summary>
public sealed record BackgroundErrors
{
    /// <summary>Gets the groups, largest first.</summary>
    public required IReadOnlyList<BackgroundErrorGroup> Groups { get; init; }

    /// <summary>Gets a value that indicates whether only the first 10,000 items were read.</summary>
    public bool IsCapped { get; init; }
}
