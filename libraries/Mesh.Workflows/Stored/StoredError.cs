using System.Text;
using System.Text.Json;
using Mesh.Contracts;

namespace Mesh.Workflows;

/// <summary>An error of an instance or of an operation. A stored format.</summary>
/// <param name="Code">The code that programs compare.</param>
/// <param name="Message">The text that callers may see.</param>
internal sealed record StoredError(string Code, string Message)
{
    public const string CancelledCode = "workflow-cancelled";
    public const string StepFailedCode = "step-failed";
    public const string TimedOutCode = "workflow-timed-out";

    private const int MaxMessageChars = 2_000;
    private const int MaxCauseChars = 500;
    private const int MaxDetailsBytes = 16 * 1024;

    public RawJson? Details { get; init; }

    /// <summary>The message of an exception. Only operators see it, because it may contain what callers must not see.</summary>
    public string? Cause { get; init; }

    /// <summary>The exception, for operators. See <see cref="Instance.Failures"/>.</summary>
    public StoredFailure? Failure { get; init; }

    public int Bytes =>
        Encoding.UTF8.GetByteCount(Message) + Encoding.UTF8.GetByteCount(Cause ?? "") + (Details?.Bytes ?? 0) + (Failure?.Bytes ?? 0);

    public static StoredError Create(string code, string message, Exception? cause = null) => new(code, Shorten(message, MaxMessageChars))
    {
        Cause = cause is null ? null : Shorten(cause.ReadMessage(), MaxCauseChars),
        Failure = cause is null ? null : StoredFailure.Create(message, cause),
    };

    /// <summary>Keeps the details of a refusal if they can be stored.</summary>
    public static StoredError FromRefusal(MeshException refusal, JsonSerializerOptions json)
    {
        var error = Create(refusal.Code, refusal.ReadMessage());
        try
        {
            var details = refusal.SerializeDetails(json);
            return error.WithDetails(Encoding.UTF8.GetString(details.Span));
        }
        catch (Exception exception) // converters and getters may throw anything
        {
            return error with { Cause = Shorten($"The details cannot be serialized: {exception.ReadMessage()}", MaxCauseChars) };
        }
    }

    public StoredError WithDetails(string? json) =>
        RawJson.FromText(json) is { Bytes: <= MaxDetailsBytes } details
        && !WorkflowArguments.IsTooDeep(details.Text, WorkflowArguments.DefaultMaxDepth)
            ? this with { Details = details }
            : this;

    /// <summary>Returns a copy that is small enough to be kept for each of a thousand open operations.</summary>
    public StoredError ToBrief() => new(Code, Shorten(Message, 60));

    /// <summary>Returns a copy that has only the summary of its exception.</summary>
    public StoredError WithoutStackTrace() => Failure?.Details is null ? this : this with { Failure = Failure with { Details = null } };

    /// <inheritdoc cref="StoredFailure.Restrict"/>
    public StoredError Restrict(bool storesExceptions) => this with { Failure = Failure?.Restrict(storesExceptions) };

    /// <summary>Whether both errors can come from one exception.</summary>
    public bool IsSameAs(StoredError other) => Code == other.Code && Message == other.Message;

    /// <summary>Names the child that has ended with this error. The message of an application's refusal stays as it is.</summary>
    public StoredError WithChild(string child) => Code is StepFailedCode or "workflow-terminated" or TimedOutCode or CancelledCode
        ? this with { Message = Shorten($"Child workflow {child}: {Message}", MaxMessageChars) }
        : this with { Cause = Shorten($"The child workflow {child} has failed.", MaxCauseChars) };

    public MeshException ToException(JsonSerializerOptions json) => MeshException.FromRecord(Code, Message, Details?.ToUtf8(), json);

    public WorkflowError ToPublic(bool showsCause) =>
        new(Code, showsCause && Cause is not null ? $"{Message} Cause: {Cause}" : Message) { Details = Details?.ToElement() };

    private static string Shorten(string text, int maxChars) =>
        text.Length <= maxChars ? text : $"{text.AsSpan(0, char.IsLowSurrogate(text[maxChars]) ? maxChars - 1 : maxChars)}…";
}
