using Mesh.Contracts;

namespace Mesh;

/// <summary>
/// A call of a typed service that ended without its result: with an error of the service, or as <see cref="Outcome"/> and
/// <see cref="Reason"/> say.
/// </summary>
/// <remarks>
/// A service throws <see cref="Refused"/>, and its caller gets the same code and text. An exception of a call that a service doesn't catch
/// ends its own request as <see cref="Outcome.HandlerFailed"/>: that service has run, whatever became of the call.
/// </remarks>
public class MeshException : Exception
{
    /// <summary>Creates an exception as a caller gets it, for tests that replace a service.</summary>
    /// <param name="code">See <see cref="Code"/>.</param>
    /// <param name="text">The message.</param>
    /// <param name="outcome">How the call ended.</param>
    /// <param name="reason">Why it ended that way.</param>
    /// <param name="innerException">What caused it; null for nothing.</param>
    /// <exception cref="ArgumentException">The code is invalid, or the text is empty.</exception>
    public MeshException(string code, string text, Outcome outcome, Reason reason, Exception? innerException = null)
        : base(text, innerException)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(text);
        if (!ErrorText.IsCode(code))
        {
            throw new ArgumentException($"The code is \"{code}\"; {ErrorText.WantedCode} are wanted.", nameof(code));
        }

        (Code, Outcome, Reason) = (code, outcome, reason);
    }

    /// <summary>
    /// What programs compare: the code that the service gave, or the name of <see cref="Reason"/>, such as <c>deadline-exceeded</c>.
    /// </summary>
    public string Code { get; }

    /// <summary>How the call ended. <see cref="Outcome.Refused"/> for an error of the service.</summary>
    public Outcome Outcome { get; }

    /// <summary>Why it ended that way.</summary>
    public Reason Reason { get; }

    /// <summary>How long to wait before trying again, if the service had too much to do.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>The call that failed, as SERVICE/KEY/METHOD; null if this exception comes from no call.</summary>
    internal string? Call { get; private init; }

    /// <summary>Whether a service refuses its own request with it; false for the exception of a nested call.</summary>
    internal bool IsRefusal => Call is null && Outcome == Outcome.Refused;

    /// <summary>Creates the exception by which a service refuses what it was asked: 422 over HTTP, and the same exception in C#.</summary>
    /// <param name="code">What programs compare: 1 to 63 lower-case letters, digits and hyphens, a letter first. It stays the same when the
    /// text changes.</param>
    /// <param name="text">What people read: the value found and the value wanted. Callers get the first 400 characters.</param>
    /// <exception cref="ArgumentException">The code is invalid, or the text is empty.</exception>
    public static MeshException Refused(string code, string text) => new(code, text, Outcome.Refused, Reason.Unprocessable);

    /// <summary>Creates the exception of a call that ended without a reply.</summary>
    internal static MeshException Of(string call, in RequestResult result)
    {
        var error = ErrorText.Of(result);
        return new(
            error.Code,
            result.Outcome == Outcome.Refused
                ? error.Text
                : $"{call} ended as {result.Outcome}, {result.Reason}: {error.Text}",
            result.Outcome,
            result.Reason)
        {
            Call = call,
            RetryAfter = result.RetryAfter,
        };
    }

    /// <summary>Creates the exception for a reply that the caller can't read.</summary>
    internal static MeshException Unreadable(string call, Exception fault) => new(
        "unreadable-reply",
        $"{call} was answered, but not with a result of this contract: {fault.Message}",
        Outcome.Replied,
        Reason.Malformed,
        fault)
    {
        Call = call,
    };

    /// <summary>The reply to the request that it refuses.</summary>
    internal Reply ToReply() => Reply.Unprocessable(ErrorText.Join(Code, Message));
}
