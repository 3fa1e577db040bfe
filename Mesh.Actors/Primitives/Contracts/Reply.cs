using System.Text.Json;
using Mesh.Contracts;

namespace Mesh;

/// <summary>The reply of a handler. A reply either contains a payload or refuses the request.</summary>
public readonly record struct Reply
{
    private Reply(Reason reason, ReadOnlyMemory<byte> payload, string? detail)
    {
        Reason = reason;
        Payload = payload;
        Detail = detail;
    }

    /// <summary>
    /// The outcome if the request was rejected, or if a retry may end differently; otherwise null, and the reason implies it.
    /// </summary>
    internal Outcome? Outcome { get; init; }

    /// <summary>A successful reply without a payload.</summary>
    public static Reply Empty => default;

    /// <summary>The reason why the request was refused, or <see cref="Mesh.Reason.None"/> for a successful reply.</summary>
    public Reason Reason { get; }

    /// <summary>The bytes of the reply. Do not modify them after the handler has returned.</summary>
    public ReadOnlyMemory<byte> Payload { get; }

    /// <summary>The error message of a refusal, or null. It should name the invalid value and the allowed values.</summary>
    public string? Detail { get; }

    /// <summary>How long to wait before trying again; zero where that doesn't help.</summary>
    internal TimeSpan RetryAfter { get; private init; }

    /// <summary>Creates a successful reply with a payload.</summary>
    public static Reply With(ReadOnlyMemory<byte> payload) => new(Reason.None, payload, null);

    /// <summary>Creates a reply that refuses a payload that cannot be parsed. An HTTP caller receives status 400.</summary>
    public static Reply Malformed(string detail) => new(Reason.Malformed, default, detail);

    /// <summary>
    /// Creates a reply that refuses a well-formed payload that the handler cannot process. An HTTP caller receives status 422.
    /// </summary>
    public static Reply Unprocessable(string detail) => new(Reason.Unprocessable, default, detail);

    /// <summary>Creates the reply for a refusal that a service has thrown.</summary>
    /// <param name="refusal">The exception.</param>
    /// <param name="json">The JSON options for its details.</param>
    internal static Reply Refusal(MeshException refusal, JsonSerializerOptions json) =>
        Refusal(refusal.RefusalReason, ErrorText.Join(refusal.Code, refusal.ReadMessage()), refusal.SerializeDetails(json));

    /// <summary>Creates a reply that refuses the request. Its payload is the JSON of the refusal's details.</summary>
    internal static Reply Refusal(Reason reason, string detail, ReadOnlyMemory<byte> details) => new(reason, details, detail);

    /// <summary>Creates a reply that rejects the request. The service may have run, but its changes were not kept.</summary>
    internal static Reply Rejected(Reason reason, string detail, TimeSpan retryAfter = default) =>
        new(reason, default, detail) { Outcome = Mesh.Outcome.Rejected, RetryAfter = retryAfter };

    /// <summary>Says that nobody knows whether the service's changes took effect.</summary>
    internal static Reply Unknown(Reason reason, string detail) => new(reason, default, detail) { Outcome = Mesh.Outcome.Unknown };
}
