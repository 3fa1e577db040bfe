namespace Mesh;

/// <summary>A handler's reply: a payload, or a refusal of the input.</summary>
public readonly record struct Reply
{
    private Reply(Reason reason, ReadOnlyMemory<byte> payload, string? detail)
    {
        Reason = reason;
        Payload = payload;
        Detail = detail;
    }

    /// <summary>
    /// The outcome if the service didn't run, or if a retry may end differently; otherwise null, and the reason implies it.
    /// </summary>
    internal Outcome? Outcome { get; init; }

    /// <summary>A reply without a payload.</summary>
    public static Reply Empty => default;

    /// <summary><see cref="Mesh.Reason.None"/> for a payload, otherwise why the input was refused.</summary>
    public Reason Reason { get; }

    /// <summary>The reply's bytes. They must not change after the handler has returned them.</summary>
    public ReadOnlyMemory<byte> Payload { get; }

    /// <summary>An explanation for people: the refused value, what was found and what was expected.</summary>
    public string? Detail { get; }

    /// <summary>How long to wait before trying again; zero where that doesn't help.</summary>
    internal TimeSpan RetryAfter { get; private init; }

    /// <summary>Creates a reply with a payload.</summary>
    public static Reply With(ReadOnlyMemory<byte> payload) => new(Reason.None, payload, null);

    /// <summary>Refuses a payload that does not parse (400 over HTTP).</summary>
    public static Reply Malformed(string detail) => new(Reason.Malformed, default, detail);

    /// <summary>Refuses a payload that parses but asks for something that can't be done (422 over HTTP).</summary>
    public static Reply Unprocessable(string detail) => new(Reason.Unprocessable, default, detail);

    /// <summary>Says that the service did not run.</summary>
    internal static Reply Rejected(Reason reason, string detail, TimeSpan retryAfter = default) =>
        new(reason, default, detail) { Outcome = Mesh.Outcome.Rejected, RetryAfter = retryAfter };

    /// <summary>Says that nobody knows whether the service's changes took effect.</summary>
    internal static Reply Unknown(Reason reason, string detail) => new(reason, default, detail) { Outcome = Mesh.Outcome.Unknown };
}
