using System.Text;
using System.Text.Json.Serialization;

namespace Mesh.Contracts;

/// <summary>Why an attempt of a message, a reminder or a step has failed. A stored format, which only operators may see.</summary>
/// <param name="Summary">One line with the type and the message of the root cause.</param>
internal sealed record StoredFailure(string Summary)
{
    public const int MaxSummaryBytes = 300;
    public const int MaxDetailsBytes = 4_096;

    private const int MaxMessageBytes = 512;
    private const string RetryLaterPrefix = "Retry later: ";

    /// <summary>Of a longer chain of exceptions, the outermost and the innermost exceptions are kept.</summary>
    private const int MaxExceptions = 5;

    /// <summary>The messages of the exceptions, followed by their stack traces; null if the summary is all that is known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Details { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? At { get; init; }

    /// <summary>The name of a workflow's step; null for other work.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Step { get; init; }

    /// <summary>When the work first asked for a later try, without another failure since; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? PostponedSince { get; init; }

    /// <summary>The inbox IDs that the failed attempts of a message have sent with; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Guid>? SentIds { get; init; }

    /// <summary>The nodes that cannot run a job, while other nodes have not tried it; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? DeclinedBy { get; init; }

    /// <summary>The failed attempts of a message, including those before an operator's retry.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int AllFailures { get; init; }

    /// <summary>Whether this attempt or an earlier attempt has exceeded its time limit.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasTimedOut { get; init; }

    /// <summary>Whether an earlier attempt may have run without a recorded outcome, as in a crash.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasUnknownEnd { get; init; }

    /// <summary>The due time of the reminder that has become this message; null for other work.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? ReminderDue { get; init; }

    /// <summary>Whether no failure handler may see the work, for example because its sender has no access.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SkipsHandler { get; init; }

    [JsonIgnore]
    public int Bytes => Encoding.UTF8.GetByteCount(Summary) + Encoding.UTF8.GetByteCount(Details ?? "");

    /// <summary>Whether the work has thrown <see cref="MeshException.RetryLater"/>, so that it may have run without a failure.</summary>
    [JsonIgnore]
    public bool IsRetryLater => Summary.StartsWith(RetryLaterPrefix, StringComparison.Ordinal);

    /// <summary>The type that the summary begins with; null if the failure is not an exception.</summary>
    [JsonIgnore]
    public string? ExceptionType => Summary.Split(':', 2)[0] is var type
        && type.EndsWith(nameof(Exception), StringComparison.Ordinal) && !type.Contains(' ', StringComparison.Ordinal) ? type : null;

    public static string DescribeRetryLater(string reason) => RetryLaterPrefix + reason;

    /// <summary>Applies <c>mesh.state.store-exceptions</c>. If it is off, the exception's type is the only text that remains.</summary>
    public StoredFailure Restrict(bool storesExceptions)
    {
        if (storesExceptions)
        {
            return this;
        }

        var prefix = IsRetryLater ? RetryLaterPrefix : ExceptionType is { } type ? $"{type}: " : "";
        return this with { Summary = $"{prefix}See the log, because mesh.state.store-exceptions is off.", Details = null };
    }

    /// <summary>Keeps what a failure handler must know of the earlier attempts.</summary>
    /// <param name="earlier">The failure that this failure replaces; null for none.</param>
    /// <param name="hasUnknownEnd">Whether an attempt has ended without an outcome since that failure.</param>
    public StoredFailure After(StoredFailure? earlier, bool hasUnknownEnd) => this with
    {
        HasTimedOut = HasTimedOut || earlier?.HasTimedOut == true,
        HasUnknownEnd = hasUnknownEnd || earlier?.HasUnknownEnd == true,
        ReminderDue = earlier?.ReminderDue,
        AllFailures = earlier?.AllFailures ?? 0,
    };

    /// <summary>Adds the error of a failure handler. The summary stays, so that messages are still grouped by their own errors.</summary>
    public StoredFailure WithHandlerFailure(StoredFailure handler) => this with
    {
        Details = $"{Shorten(Details ?? Summary, MaxDetailsBytes / 2)}\n"
            + Shorten(
                $"The failure handler {(handler.SkipsHandler ? "could not run" : "has failed too")}: {handler.Details ?? handler.Summary}",
                (MaxDetailsBytes / 2) - 1),
        At = handler.At,
    };

    /// <param name="description">Mesh's explanation. It is the summary if there is no exception other than a cancellation.</param>
    /// <param name="exception">The exception; null if there is none.</param>
    /// <param name="isDescriptionTheCause">Whether the exception is only a consequence of what the description says.</param>
    public static StoredFailure Create(string description, Exception? exception, bool isDescriptionTheCause = false)
    {
        List<Exception> chain = [.. exception.GetChain()];
        var cause = isDescriptionTheCause ? description : RootCause.Describe(chain) ?? description;
        var summary = Shorten(cause.Split('\n', 2)[0].TrimEnd(), MaxSummaryBytes);
        if (chain.Count > MaxExceptions)
        {
            chain.RemoveRange(1, chain.Count - MaxExceptions);
        }

        var details = chain.Count == 0 ? description : Describe(chain);
        return new(summary) { Details = details == summary ? null : Shorten(details, MaxDetailsBytes) };
    }

    /// <summary>All messages come first, and the innermost stack trace is next, so the size limit cuts what matters least.</summary>
    private static string Describe(List<Exception> chain)
    {
        var text = new StringBuilder();
        text.AppendJoin("\n ---> ", chain.Select(link => $"{link.GetType().FullName}: {Shorten(link.ReadMessage(), MaxMessageBytes)}"));
        foreach (var link in Enumerable.Reverse(chain))
        {
            if (link.ReadStackTrace() is { } trace)
            {
                text.Append("\nStack trace of ").Append(link.GetType().Name).Append(":\n").Append(trace);
            }
        }

        return text.ToString();
    }

    /// <summary>Cuts a text to a size in UTF-8. Replaces what a database may refuse: control characters, and invalid UTF-16.</summary>
    private static string Shorten(string text, int maxBytes)
    {
        const string Ellipsis = "...";
        var result = new StringBuilder();
        var bytes = 0;
        foreach (var rune in text.EnumerateRunes())
        {
            bytes += rune.Utf8SequenceLength;
            if (bytes > maxBytes - Ellipsis.Length)
            {
                return result.Append(Ellipsis).ToString();
            }

            if (rune.Value != '\r')
            {
                result.Append(Rune.IsControl(rune) && rune.Value != '\n' ? " " : rune.ToString());
            }
        }

        return result.ToString();
    }
}
