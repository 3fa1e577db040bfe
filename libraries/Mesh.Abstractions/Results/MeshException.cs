using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Contracts;

namespace Mesh;

/// <summary>
/// The exception that is thrown when a call to a typed service does not return a result. <see cref="Outcome"/> and <see cref="Reason"/>
/// describe the failure.
/// </summary>
/// <remarks>
/// <para>
/// To refuse a request, a service throws the exception that <see cref="Refused(string, string)"/> creates. The caller receives the same code and message.
/// </para>
/// <para>
/// If a service calls another service and does not catch the exception of that call, the service's own request ends as
/// <see cref="Outcome.HandlerFailed"/>. To pass refusals on unchanged, add <see cref="ForwardRefusalsAttribute"/> to the service.
/// </para>
/// </remarks>
public class MeshException : Exception
{
    private static readonly JsonSerializerOptions DefaultJson =
        new(JsonSerializerOptions.Web) { Converters = { new JsonStringEnumConverter() } };

    private object? _details; // the object that the service passed; null in an exception that a caller receives
    private ReadOnlyMemory<byte> _detailsJson;
    private JsonSerializerOptions _json = DefaultJson;
    private bool _isLateRefusal;

    /// <summary>Creates an exception like the one that a caller receives. Use this constructor in tests that replace a service.</summary>
    /// <param name="code">The error code: 1 to 63 lowercase letters, digits and hyphens, starting with a letter.</param>
    /// <param name="text">The error message.</param>
    /// <param name="outcome">The outcome of the call.</param>
    /// <param name="reason">The reason for the outcome.</param>
    /// <param name="innerException">The exception that caused this exception, or null.</param>
    /// <exception cref="ArgumentException">The code is invalid, or the message is empty.</exception>
    public MeshException(string code, string text, Outcome outcome, Reason reason, Exception? innerException = null)
        : base(text, innerException)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(text);
        if (!ErrorText.IsCode(code))
        {
            throw new ArgumentException($"Invalid error code \"{code}\". The code must be {ErrorText.WantedCode}.", nameof(code));
        }

        (Code, Outcome, Reason) = (code, outcome, reason);
    }

    /// <summary>
    /// The error code, for use in program logic. This is the code that the service passed to <see cref="Refused(string, string)"/>, or otherwise the name
    /// of the <see cref="Reason"/>, such as <c>deadline-exceeded</c>.
    /// </summary>
    public string Code { get; }

    /// <summary>The outcome of the call. It is <see cref="Outcome.Refused"/> if the service refused the request.</summary>
    public Outcome Outcome { get; private set; }

    /// <summary>The reason for the outcome.</summary>
    public Reason Reason { get; }

    /// <summary>How long to wait before a retry after an overload, an outage of the store or <see cref="RetryLater"/>; otherwise null.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>The data that the service attached to its refusal, as JSON; null if there is none.</summary>
    public JsonElement? Details => SerializeDetails(_json) is { IsEmpty: false } json ? JsonElement.Parse(json.Span) : null;

    /// <summary>The call that failed, as SERVICE/KEY/METHOD; null if this exception comes from no call.</summary>
    internal string? Call { get; private init; }

    /// <summary>Whether a service refuses its own request with it; false for the exception of a nested call.</summary>
    internal bool IsRefusal => Call is null && WasRefusal;

    /// <summary>Whether it is a refusal, or was one until <see cref="WithOutcome"/> has corrected its outcome.</summary>
    private bool WasRefusal => Outcome == Outcome.Refused || _isLateRefusal;

    /// <summary>
    /// Whether the application has chosen to refuse. Arguments or state that a node cannot read are a fault of the code or of its deployment,
    /// and another version may run the same request.
    /// </summary>
    internal bool IsDeliberateRefusal => WasRefusal && Reason != Reason.Malformed && Code is not ("state-unreadable" or "restart-required");

    /// <summary>The delay of <see cref="RetryLater"/>, also from a nested call; null for any other exception.</summary>
    internal TimeSpan? RetryLaterDelay =>
        this is { Code: RetryLaterRules.Code, Outcome: Outcome.Rejected or Outcome.Unknown, RetryAfter: { } delay }
            ? RetryLaterRules.Clamp(delay)
            : null;

    /// <summary>The reason with which a service's caller receives this refusal.</summary>
    internal Reason RefusalReason => Reason is Reason.Unauthenticated or Reason.Forbidden ? Reason : Reason.Unprocessable;

    /// <summary>
    /// Creates the exception that a service throws to refuse a request. A .NET caller receives a <see cref="MeshException"/> with the same
    /// code and message. An HTTP caller receives status 422.
    /// </summary>
    /// <param name="code">
    /// The error code that callers compare: 1 to 63 lowercase letters, digits and hyphens, starting with a letter. Keep the code stable
    /// when you change the message.
    /// </param>
    /// <param name="text">
    /// The error message. It should name the invalid value and the allowed values. Keep it within 400 characters, because a longer message
    /// may be truncated.
    /// </param>
    /// <exception cref="ArgumentException">The code is invalid, or the message is empty.</exception>
    public static MeshException Refused(string code, string text) => new(code, text, Outcome.Refused, Reason.Unprocessable);

    /// <summary>Creates a refusal that carries data, such as the number of items that are still in stock.</summary>
    /// <param name="code">The error code: 1 to 63 lowercase letters, digits and hyphens, starting with a letter.</param>
    /// <param name="text">The error message.</param>
    /// <param name="details">
    /// The data, which is sent as JSON. A .NET caller reads it with <see cref="GetDetails{T}"/>. An HTTP caller finds it in the member
    /// <c>details</c> of the response.
    /// </param>
    /// <exception cref="ArgumentException">The code is invalid, or the message is empty.</exception>
    public static MeshException Refused(string code, string text, object details)
    {
        ArgumentNullException.ThrowIfNull(details);
        return new(code, text, Outcome.Refused, Reason.Unprocessable) { _details = details };
    }

    /// <summary>Creates a refusal with the code <c>forbidden</c>. An HTTP caller receives status 403.</summary>
    /// <param name="text">The error message.</param>
    public static MeshException Forbidden(string text) => new("forbidden", text, Outcome.Refused, Reason.Forbidden);

    /// <summary>Creates a refusal with the code <c>unauthenticated</c>. An HTTP caller receives status 401.</summary>
    /// <param name="text">The error message.</param>
    public static MeshException Unauthenticated(string text) => new("unauthenticated", text, Outcome.Refused, Reason.Unauthenticated);

    /// <summary>
    /// Creates the exception with which a method or a step names the time of its next try, as after status 429. Mesh discards the changes,
    /// and frees the worker and the slot of a limit.
    /// </summary>
    /// <param name="delay">The time until the next try. Less than 1 second counts as 1 second, and more than 30 days as 30 days.</param>
    /// <param name="text">The reason, which operators and callers see.</param>
    /// <remarks>
    /// <para>
    /// A message, an event, a reminder or a step runs again after the delay. The try uses no attempt during the first 24 hours after the
    /// work first asked. Afterward, each try counts as a failure, and waits at least the usual retry delay. With strict order, and for
    /// events without a store, the later messages of the key wait too.
    /// </para>
    /// <para>
    /// A call is not retried. Its caller gets the code <c>retry-later</c> and <see cref="RetryAfter"/>, or HTTP status 429. The outcome is
    /// <see cref="Outcome.Rejected"/>, or <see cref="Outcome.Unknown"/> if an earlier attempt of the call may have run. If a message, an
    /// event, a reminder or a step does not catch that exception, it is postponed too. A call passes the exception on only with
    /// <see cref="ForwardRefusalsAttribute"/>.
    /// </para>
    /// </remarks>
    /// <exception cref="ArgumentException">The text is empty.</exception>
    public static MeshException RetryLater(TimeSpan delay, string text) =>
        new(RetryLaterRules.Code, text, Outcome.Rejected, Reason.Overloaded) { RetryAfter = RetryLaterRules.Clamp(delay) };

    /// <summary>Returns the data that the service attached to its refusal, or the default value if there is none.</summary>
    /// <typeparam name="T">The type of the data.</typeparam>
    /// <exception cref="JsonException">The data does not match the type.</exception>
    public T? GetDetails<T>()
    {
        if (_details is T details)
        {
            return details;
        }

        var json = SerializeDetails(_json);
        return json.IsEmpty ? default : JsonSerializer.Deserialize<T>(json.Span, _json);
    }

    /// <summary>Creates the exception of a call that ended without a reply.</summary>
    /// <param name="call">The call, as SERVICE/KEY/METHOD.</param>
    /// <param name="result">How the call ended.</param>
    /// <param name="json">The contract's JSON options, for the details of a refusal.</param>
    /// <param name="code">A code that a gateway has reported; null for the code in the result.</param>
    internal static MeshException Of(string call, in RequestResult result, JsonSerializerOptions? json = null, string? code = null)
    {
        var error = ErrorText.Of(result);
        return new(
            code ?? error.Code,
            result.Outcome == Outcome.Refused
                ? error.Text
                : $"Call to {call} failed ({result.Outcome}, {result.Reason}): {error.Text}",
            result.Outcome,
            result.Reason)
        {
            Call = call,
            RetryAfter = result.RetryAfter,
            _detailsJson = result.Outcome == Outcome.Refused ? result.Payload : default,
            _json = json ?? DefaultJson,
        };
    }

    /// <summary>Creates the exception for a reply that the caller can't read.</summary>
    internal static MeshException Unreadable(string call, Exception fault) => new(
        "unreadable-reply",
        $"Cannot read the reply of {call}. The method ran, but its result does not match the caller's contract. Check that caller and "
        + $"service use compatible versions of the contract. Cause: {fault.ReadMessage()}",
        Outcome.Replied,
        Reason.Malformed,
        fault)
    {
        Call = call,
    };

    /// <summary>
    /// Returns a copy of the same type with another outcome. The copy of a refusal still refuses the request of a service that does not
    /// catch it, because that service's own changes are discarded.
    /// </summary>
    internal MeshException WithOutcome(Outcome outcome)
    {
        var copy = (MeshException)MemberwiseClone();
        (copy._isLateRefusal, copy.Outcome) = (WasRefusal, outcome);
        return copy;
    }

    /// <summary>Gives a refusal that reaches its caller without a reply the same JSON that a reply would have.</summary>
    internal void UseJson(JsonSerializerOptions json) => _json = json;

    /// <summary>Returns the details as JSON; empty if there are none.</summary>
    internal ReadOnlyMemory<byte> SerializeDetails(JsonSerializerOptions json) =>
        _details is null ? _detailsJson : JsonSerializer.SerializeToUtf8Bytes(_details, _details.GetType(), json);

    /// <summary>Creates a refusal from its stored parts.</summary>
    internal static MeshException FromRecord(string code, string text, ReadOnlyMemory<byte> details, JsonSerializerOptions json) =>
        new(code, text, Outcome.Refused, Reason.Unprocessable) { _detailsJson = details, _json = json };
}
