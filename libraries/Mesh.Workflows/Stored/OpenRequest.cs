using System.Globalization;
using Mesh.Keys;

namespace Mesh.Workflows;

/// <summary>A request that has no answer yet. Its value waits among the signals. A stored format.</summary>
/// <param name="Id">Begins with the time of its arrival, so that the stored answers are ordered by age.</param>
internal sealed record OpenRequest(string Id)
{
    /// <summary>
    /// The name of the collection with the answers that callers fetch, as <see cref="OperationOutcome"/> by their IDs. After those, it
    /// has the IDs of the requests whose callers have chosen a request ID, under <see cref="GetCallKey"/>.
    /// </summary>
    public const string Collection = "answers";

    private const char CallSeparator = '-';

    /// <summary>The workflow that awaits the answer; null if the request is a call or a one-way message.</summary>
    public ReplyAddress? ReplyTo { get; init; }

    /// <summary>Whether the request is a call, whose caller fetches the answer.</summary>
    public bool IsCall { get; init; }

    /// <summary>Returns the start of the IDs of the requests that arrive at a time.</summary>
    public static string GetIdPrefix(DateTimeOffset time) => time.ToUnixTimeMilliseconds().ToString("x12", CultureInfo.InvariantCulture);

    /// <summary>Returns the ID of a request whose caller has chosen a request ID.</summary>
    public static string CreateId(DateTimeOffset time, string callId) => $"{GetIdPrefix(time)}{CallSeparator}{callId}";

    /// <summary>Returns the call's part of an ID from <see cref="CreateId"/>; null for any other ID.</summary>
    public static string? FindCallId(string id) => id.Split(CallSeparator) is [_, var callId] ? callId : null;

    public static string GetCallKey(string callId) => $"id{CallSeparator}{callId}";
}

/// <summary>The method's answer to a request.</summary>
internal sealed record RequestAnswer(string Id, OperationOutcome Outcome);
